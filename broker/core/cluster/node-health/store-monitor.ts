import type { NodeProblem } from '../../../../proto/shared/diagnosis/cluster/node-problems.ts';
import {
  type FinishedSync,
  type SlowStore,
  storeMsOf,
  type TimedSync,
} from '../replica/slow-store-detector.ts';
import { outageMsMin, RepeatedOutages } from './repeated-outages.ts';

/** A store hangs if a write takes this long, while the process runs. */
const hungMs = 5_000;
/** The longest error of a database that a node reports. Each heartbeat carries it. */
const errorLengthMax = 400;
/**
 * A store is slow by itself if its writes take `writeMs` for `forMs`. The node must spend `idleMs`
 * of each write just waiting, because a busy node notices the end of a write late.
 */
const slow = { writeMs: 200, idleMs: 100, forMs: 15_000 };
/** The last write says how slow the store is for this long, and is forgotten after `forgetMs`. */
const resting = { freshMs: 5_000, forgetMs: 60_000 };

/** The state of a node's store at one moment. */
export interface StoreState {
  /** The time for which the store has not responded, or 0. */
  readonly waitedMs: number;
  /** The error of the store's database server during an outage. */
  readonly outage: string | undefined;
  /** A typical recent write, and the time since the last one. */
  readonly typical: TimedSync | undefined;
  readonly restedMs: number;
  /** The last finished write during which the store stalled. */
  readonly lastStall: FinishedSync | undefined;
  /** Set if the store is much slower than those of the other nodes. */
  readonly compared: SlowStore | undefined;
}

/**
 * Finds out whether a node's store hangs or is slow. A comparison with the other nodes finds a slow
 * store within seconds. A single node has nothing to compare with, and all stores of a cluster may
 * be slow. So there is also a fixed limit. A store that is mostly fast, but stalls again and again,
 * is found by the rule for repeated outages.
 */
export class StoreMonitor {
  #slowForMs = 0;
  #checkedAt: number | undefined;
  #stalls = new RepeatedOutages();
  #stallEndedAt = Number.NEGATIVE_INFINITY;

  /**
   * `runningMs` is the time since the process last paused. A write that spans a pause says nothing
   * about the store.
   */
  check(
    { waitedMs, outage, typical, restedMs, lastStall, compared }: StoreState,
    runningMs: number,
    now: number,
  ): NodeProblem | undefined {
    const passedMs = Math.min(now - (this.#checkedAt ?? now), runningMs);
    this.#checkedAt = now;
    this.#recordStall(lastStall, now - runningMs);
    if (outage !== undefined) {
      const databaseError = outage.replace(/\s+/g, ' ').slice(0, errorLengthMax).toWellFormed();
      return { kind: 'store_hung', waitedMs: Math.round(waitedMs), databaseError };
    }
    if (Math.min(waitedMs, runningMs) >= hungMs) {
      return { kind: 'store_hung', waitedMs: Math.round(waitedMs) };
    }
    if (typical === undefined || !isSlow(typical) || restedMs > resting.forgetMs) {
      this.#slowForMs = 0;
    } else if (restedMs < resting.freshMs) {
      this.#slowForMs += passedMs;
    }

    const isAlwaysSlow = this.#slowForMs >= slow.forMs;
    // The stalls of such a store are no series, which would outlast its repair.
    if (isAlwaysSlow) {
      this.#stalls = new RepeatedOutages();
    }
    if (compared !== undefined) {
      return problemOf(compared);
    }
    return isAlwaysSlow
      ? { kind: 'store_slow', writeMs: Math.round(typical!.ms) }
      : this.#repeatedStalls(now);
  }

  /** Counts a stall once, also if several writes have waited for its end. */
  #recordStall(stall: FinishedSync | undefined, runningSince: number): void {
    if (stall === undefined) {
      return;
    }
    const begunAt = stall.endedAt - stall.ms;
    if (begunAt >= runningSince) {
      this.#stalls.add(Math.max(begunAt, this.#stallEndedAt), stall.endedAt);
    }
    this.#stallEndedAt = stall.endedAt;
  }

  #repeatedStalls(now: number): NodeProblem | undefined {
    const series = this.#stalls.seriesAt(now);
    if (series === undefined) {
      return undefined;
    }
    return { kind: 'store_slow', writeMs: Math.round(series.lostMs / series.outages), ...series };
  }
}

/** Whether a write took so long that the store has stalled. */
export const isStall = (sync: TimedSync): boolean => storeMsOf(sync) >= outageMsMin;

function isSlow(sync: TimedSync): boolean {
  return sync.ms >= slow.writeMs && storeMsOf(sync) >= slow.idleMs;
}

function problemOf({ syncMs, othersMs, returnsInMs }: SlowStore): NodeProblem {
  return {
    kind: 'store_slow',
    writeMs: Math.round(syncMs),
    ...(othersMs !== undefined && { othersMs: Math.round(othersMs) }),
    ...(returnsInMs !== undefined && { returnsInMs: Math.max(0, Math.round(returnsInMs)) }),
  };
}
