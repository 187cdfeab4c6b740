import { backoffMs } from '../../backoff.ts';

/** The latency of a node's store, as the node reports it in each heartbeat. */
export interface StoreLatency {
  /** The time that a synced write takes now. It grows without end while the store hangs. */
  readonly syncMs: number;
  /**
   * Whether the cluster should not wait for this node. It stays true until the store has been fast
   * for a while.
   */
  readonly isSlow: boolean;
}

/** One synced write to a store, finished or still running. */
export interface TimedSync {
  readonly ms: number;
  /** The part of `ms` in which the node had nothing else to do. */
  readonly idleMs: number;
  readonly bytes: number;
}

export interface FinishedSync extends TimedSync {
  readonly endedAt: number;
}

/** The facts about a store that counts as slow. */
export interface SlowStore {
  readonly syncMs: number;
  /** The usual time at the other nodes. Undefined while none has reported. */
  readonly othersMs: number | undefined;
  /** The time since the store was found slow. */
  readonly forMs: number;
  /** The time until the node returns. Undefined unless the store is fast again. */
  readonly returnsInMs: number | undefined;
}

export const slowStoreSettings = {
  /** A sync is slow if it takes this many times as long as at the other nodes. */
  slowFactor: 4,
  /** A sync that takes less is never slow. */
  slowMsMin: 50,
  /**
   * The throughput that any healthy store has. The time for a write's bytes is not held against the
   * store.
   */
  bytesPerMs: 5_000,
  /** The debt at which a store counts as slow. */
  debtMsMax: 3_000,
  /** The debt from which a slow store begins its wait anew. Less is noise. */
  relapseDebtMs: 1_000,
  /** The share of fast time that pays off debt. */
  payOffShare: 1 / 4,
  /**
   * A longer time between two checks means that the process stood still, which says nothing about
   * its store.
   */
  checkGapMsMax: 500,
  /** How long a slow store must be fast before its node returns. Each relapse doubles the time. */
  returnAfterMs: 20_000,
  returnAfterMsMax: 600_000,
  /** Relapses are forgotten when the node has been back for this long. */
  forgetAfterMs: 1_800_000,
} as const;

/**
 * Decides whether this node's store is slow (docs/internals/replication.md, rules 48 and 51).
 *
 * A commit waits for every member of the in-sync set, so one slow disk sets the speed of the whole
 * cluster. A leader cannot find that disk by lag: the clients wait for each commit, so the slow
 * follower is never more than one write behind. Instead, each node times its own syncs, and
 * compares them with the times in its peers' heartbeats. That gives one verdict for the node, on
 * which all leaders and the controller act together.
 *
 * A wrong verdict costs a replica, so three things must not look like a slow disk. Load on the
 * whole cluster does not, because only the ratio to the other nodes counts. A node that is short of
 * CPU, or that catches up with large writes, does not either. A write counts against the store only
 * for the time in which the node was idle, less the time that its bytes may take. And a single
 * stall does not, because slow time first adds up as a *debt*. Fast time pays the debt off at a
 * quarter of that rate. So a disk that is always slow is found in three seconds, and one that is
 * slow in bursts is found if they fill more than a fifth of the time.
 *
 * The way back is stricter. A node that has left gets larger writes, because the cluster no longer
 * waits for it, and the allowances would then hide its slow disk. So the whole time of each write
 * counts now. The node returns when its store has been fast for a while, and each relapse doubles
 * that while. A disk that keeps relapsing therefore soon waits longer than its good periods last,
 * and stays out.
 */
export class SlowStoreDetector {
  #debtMs = 0;
  #checkedAt: number | undefined;
  /** When the store was found slow. Undefined unless it counts as slow. */
  #slowSince: number | undefined;
  /** When the wait for the return last began. */
  #waitsSince = 0;
  #returnedAt = Number.NEGATIVE_INFINITY;
  #relapses = 0;
  #times: Pick<SlowStore, 'syncMs' | 'othersMs'> = { syncMs: 0, othersMs: undefined };

  get isSlow(): boolean {
    return this.#slowSince !== undefined;
  }

  /** The facts as of the last check. Undefined unless the store counts as slow. */
  get slowStore(): SlowStore | undefined {
    if (this.#slowSince === undefined) {
      return undefined;
    }

    const now = this.#checkedAt!;
    const returnsInMs = this.#waitsSince === now ? undefined : this.#returnsAt - now;
    return { ...this.#times, forMs: now - this.#slowSince, returnsInMs };
  }

  /**
   * Judges the time since the last check. `own` is a typical sync of this store, and `peersMs` has
   * the peers' sync times.
   */
  check(own: TimedSync, peersMs: readonly number[], now: number): void {
    const { debtMsMax, relapseDebtMs, payOffShare, checkGapMsMax } = slowStoreSettings;
    const passedMs = Math.min(now - (this.#checkedAt ?? now), checkGapMsMax);
    this.#checkedAt = now;

    const othersMs = usualOf(peersMs);
    this.#times = { syncMs: own.ms, othersMs };
    const countedMs = this.isSlow ? own.ms : storeMsOf(own);
    const isSlowNow = othersMs !== undefined && isMuchSlower(countedMs, othersMs);

    if (isSlowNow) {
      this.#debtMs = Math.min(this.#debtMs + passedMs, debtMsMax);
    } else {
      this.#debtMs = Math.max(this.#debtMs - passedMs * payOffShare, 0);
    }
    if (isSlowNow && this.#debtMs >= relapseDebtMs) {
      this.#waitsSince = now;
    }

    if (!this.isSlow && this.#debtMs === debtMsMax) {
      this.#leave(now);
    } else if (this.isSlow && now >= this.#returnsAt) {
      this.#return(now);
    }
  }

  get #returnsAt(): number {
    const { returnAfterMs, returnAfterMsMax } = slowStoreSettings;
    return this.#waitsSince + backoffMs(returnAfterMs, this.#relapses, returnAfterMsMax);
  }

  #leave(now: number): void {
    const isRelapse = now - this.#returnedAt < slowStoreSettings.forgetAfterMs;
    this.#slowSince = now;
    this.#relapses = isRelapse ? this.#relapses + 1 : 0;
  }

  #return(now: number): void {
    this.#slowSince = undefined;
    this.#returnedAt = now;
  }
}

/** The part of a write's time that counts against the store. */
export function storeMsOf({ idleMs, bytes }: TimedSync): number {
  return idleMs - bytes / slowStoreSettings.bytesPerMs;
}

/** Whether some store is slow, or may be. All stores must then be timed, also the idle ones. */
export function needsFreshTimes(latencies: readonly StoreLatency[]): boolean {
  if (latencies.some(({ isSlow }) => isSlow)) {
    return true;
  }

  const times = latencies.map(({ syncMs }) => syncMs);
  return isMuchSlower(Math.max(...times), Math.min(...times));
}

/**
 * The slow nodes that are much slower now than another slow node. A node still counts as slow while
 * it waits for its return, so its store may be the better one to wait for.
 */
export function slowestOf(latencies: ReadonlyMap<string, StoreLatency>): Set<string> {
  const slow = [...latencies].filter(([, { isSlow }]) => isSlow);
  const fastestMs = Math.min(...slow.map(([, { syncMs }]) => syncMs));
  const slowest = slow.filter(([, { syncMs }]) => isMuchSlower(syncMs, fastestMs));
  return new Set(slowest.map(([node]) => node));
}

function isMuchSlower(ms: number, thanMs: number): boolean {
  return ms >= slowStoreSettings.slowMsMin && ms >= slowStoreSettings.slowFactor * thanMs;
}

/**
 * The median, and the longer of two middle times. So a store is slow only if most other stores are
 * much faster.
 */
function usualOf(times: readonly number[]): number | undefined {
  return times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)];
}
