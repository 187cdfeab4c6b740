import type { LeaseTrend } from '../../../../proto/shared/diagnosis/groups/lease-count-growth.ts';
import {
  type WorkerIdentity,
  workerLabel,
  workerName,
} from '../../../../proto/shared/diagnosis/worker-name.ts';

type Leases = { readonly size: number; values(): Iterable<WorkerIdentity> };

/** The readings of about a minute. */
const readingsMax = 30;
/** The readings at each end that are compared. One of each would take noise for growth. */
const compared = 8;

/** The number of a group's leases at each of the latest readings. */
export class LeaseCounts {
  readonly #counts: number[] = [];

  add(count: number): void {
    if (this.#counts.push(count) > readingsMax) {
      this.#counts.shift();
    }
  }

  /** Undefined until there are enough readings. */
  trend(leases: Leases): LeaseTrend | undefined {
    if (this.#counts.length < 2 * compared) {
      return undefined;
    }

    return {
      earlierMax: Math.max(...this.#counts.slice(0, compared)),
      recentMin: Math.min(...this.#counts.slice(-compared), leases.size),
      holder: majorityHolder(leases),
    };
  }
}

const isSameWorker = (a: WorkerIdentity, b: WorkerIdentity): boolean =>
  a.user === b.user && workerName(a) === workerName(b);

/** Finds the holder of most leases by the Boyer-Moore majority vote, which needs no table. */
function majorityHolder(leases: Leases): LeaseTrend['holder'] {
  let candidate: WorkerIdentity | undefined;
  let votes = 0;
  for (const lease of leases.values()) {
    candidate = votes === 0 ? lease : candidate;
    votes += isSameWorker(candidate!, lease) ? 1 : -1;
  }

  let leased = 0;
  for (const lease of leases.values()) {
    leased += Number(isSameWorker(candidate!, lease));
  }
  return leased > leases.size / 2 ? { name: workerLabel(candidate!), leased } : undefined;
}
