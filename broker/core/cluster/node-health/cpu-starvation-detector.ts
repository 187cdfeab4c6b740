/** A starved node waits this many times as long before it gives up on a peer. */
const starvedTimerFactor = 5;
/** A tick counts as late from this delay on. */
const lateMsMin = 25;
/** A late tick counts as starved if the process got less than this share of a core meanwhile. */
const cpuShareMin = 1 / 3;
/** Each starved tick adds `perTick` to the score, and each other tick takes 1 off. */
const scores = { perTick: 10, starved: 200, max: 600 };

/**
 * Finds out whether this node is starved of CPU (docs/internals/replication.md, rule 62).
 *
 * With a tenth of a core, 150 ms of work look like a silence of 1.5 s. An election then adds work
 * to all nodes, and so causes the next one. A node cannot measure a silent peer, but it can measure
 * itself, and the nodes of a cluster mostly have equal machines.
 *
 * The sign is a timer that keeps firing late although the process hardly ran. A busy node on a
 * healthy machine is late too, but has used the time. A freeze delays only one tick.
 */
export class CpuStarvationDetector {
  isStarved = false;
  #last: { readonly at: number; readonly cpuMs: number } | undefined;
  #score = 0;

  /** Whether a recent tick was starved. The verdict needs many ticks, so they must be fast. */
  get isSuspected(): boolean {
    return this.#score > 0;
  }

  /** The factor for the timers by which this node decides that a peer has failed. */
  get timerFactor(): number {
    return this.isStarved ? starvedTimerFactor : 1;
  }

  /** Judges the time since the last tick. `cpuMs` is the total CPU time of the process. */
  tick(cpuMs: number, now: number, lateMs: number): void {
    const passedMs = now - (this.#last?.at ?? now);
    const usedMs = cpuMs - (this.#last?.cpuMs ?? cpuMs);
    this.#last = { at: now, cpuMs };

    if (lateMs >= lateMsMin && usedMs < cpuShareMin * passedMs) {
      this.#score = Math.min(this.#score + scores.perTick, scores.max);
    } else {
      this.#score = Math.max(this.#score - 1, 0);
    }

    this.isStarved = this.isStarved ? this.#score > 0 : this.#score >= scores.starved;
  }
}
