import type { NodeProblem } from '../../../proto/diagnosis/node-problems.ts';
import { paceSettings, type SlowStore, type Sync } from '../replica/store-pace.ts';

/** A store hangs if a write takes this long, while the process runs. */
const hungMs = 5_000;
/**
 * A store is slow by itself if its writes take `writeMs` for `forMs`. The node must spend `idleMs`
 * of each write just waiting, because a busy node notices the end of a write late.
 */
const slow = { writeMs: 200, idleMs: 100, forMs: 15_000 };
/** The last write says how slow the store is for this long, and is forgotten after `forgetMs`. */
const resting = { freshMs: 5_000, forgetMs: 60_000 };

/** The state of a node's store at one moment. */
export interface StoreState {
  /** The time for which the store has not answered, or 0. */
  readonly waitedMs: number;
  /** A typical recent write, and the time since the last one. */
  readonly typical: Sync | undefined;
  readonly restedMs: number;
  /** Set if the store is much slower than those of the other nodes. */
  readonly compared: SlowStore | undefined;
}

/**
 * Finds out whether a node's store hangs or is slow. A comparison with the other nodes finds a slow
 * store within seconds. A single node has nothing to compare with, and all stores of a cluster may
 * be slow. So there is also a fixed limit.
 */
export class StoreWatch {
  #slowForMs = 0;
  #lookedAt: number | undefined;

  /**
   * `runningMs` is the time since the process last paused. A write that spans a pause says nothing
   * about the store.
   */
  look(
    { waitedMs, typical, restedMs, compared }: StoreState,
    runningMs: number,
    now: number,
  ): NodeProblem | undefined {
    const passedMs = Math.min(now - (this.#lookedAt ?? now), runningMs);
    this.#lookedAt = now;
    if (Math.min(waitedMs, runningMs) >= hungMs) {
      return { kind: 'store_hung', waitedMs: Math.round(waitedMs) };
    }
    if (typical === undefined || !isSlow(typical) || restedMs > resting.forgetMs) {
      this.#slowForMs = 0;
    } else if (restedMs < resting.freshMs) {
      this.#slowForMs += passedMs;
    }
    if (compared !== undefined) {
      return problemOf(compared);
    }
    return this.#slowForMs >= slow.forMs
      ? { kind: 'store_slow', writeMs: Math.round(typical!.ms) }
      : undefined;
  }
}

function isSlow({ ms, idleMs, bytes }: Sync): boolean {
  return ms >= slow.writeMs && idleMs - bytes / paceSettings.bytesPerMs >= slow.idleMs;
}

function problemOf({ syncMs, othersMs, returnsInMs }: SlowStore): NodeProblem {
  return {
    kind: 'store_slow',
    writeMs: Math.round(syncMs),
    ...(othersMs !== undefined && { othersMs: Math.round(othersMs) }),
    ...(returnsInMs !== undefined && { returnsInMs: Math.max(0, Math.round(returnsInMs)) }),
  };
}
