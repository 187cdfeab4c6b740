import { isStall } from '../../core/cluster/node-health/store-monitor.ts';
import type { FinishedSync, TimedSync } from '../../core/cluster/replica/slow-store-detector.ts';
import type { Clock } from '../time/clock.ts';

/**
 * The number of finished writes whose median is the typical one. A single outlier then changes
 * nothing.
 */
const keptMax = 3;
/** An older write counts only if it is the last one. */
const keptMs = 2_000;

interface Begun {
  readonly at: number;
  readonly busyMs: number;
  readonly bytes: number;
}

/** Times the synced writes to a node's store. */
export class SyncLatencyMeter {
  /** The last finished write during which the store stalled. */
  lastStall: FinishedSync | undefined;
  readonly #clock: Pick<Clock, 'steady'>;
  readonly #busyMs: () => number;
  /** The running writes, oldest first. */
  readonly #running: Begun[] = [];
  readonly #finished: FinishedSync[] = [];

  /** `busyMs` returns the total time that the node's thread has spent working. */
  constructor(clock: Pick<Clock, 'steady'>, busyMs: () => number = () => 0) {
    this.#clock = clock;
    this.#busyMs = busyMs;
  }

  /** The time since the last write ended, or 0 while one is running. */
  get restedMs(): number {
    if (this.#running.length > 0) {
      return 0;
    }
    return this.#clock.steady() - (this.#finished.at(-1)?.endedAt ?? Number.NEGATIVE_INFINITY);
  }

  /**
   * A typical recent write, or the running one if that has taken longer already. Undefined before
   * the first write.
   */
  get typical(): TimedSync | undefined {
    const now = this.#clock.steady();
    const last = this.#finished.at(-1);
    const recent = this.#finished.filter((sync) => sync === last || now - sync.endedAt < keptMs);
    const median = recent.sort((a, b) => a.ms - b.ms)[Math.floor((recent.length - 1) / 2)];
    const running = this.#running[0] && this.#until(now, this.#running[0]);
    return running !== undefined && running.ms > (median?.ms ?? 0) ? running : median;
  }

  /** Starts timing a write. Returns the function to call when the write has ended. */
  begin(bytes: number): () => void {
    const begun = { at: this.#clock.steady(), busyMs: this.#busyMs(), bytes };
    this.#running.push(begun);
    return () => {
      const endedAt = this.#clock.steady();
      this.#running.splice(this.#running.indexOf(begun), 1);

      const sync = this.#until(endedAt, begun);
      if (isStall(sync)) {
        this.lastStall = sync;
      }
      this.#finished.push(sync);
      if (this.#finished.length > keptMax) {
        this.#finished.shift();
      }
    };
  }

  #until(endedAt: number, { at, busyMs, bytes }: Begun) {
    const ms = endedAt - at;
    return { ms, idleMs: ms - (this.#busyMs() - busyMs), bytes, endedAt };
  }
}
