// The jobs whose latest nack has asked for a hold.
//
// A service that stays throttled causes many short holds. Between two of them a worker tries the
// next job, and the delay of a nacked job may outlast its hold, because repeated nacks back off. To
// its owner, all of that is one wait. So the diagnosis follows the jobs, and not the single holds.
import { workerName } from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { type Hold, holdEndOf } from '../../dispatch/limits/worker-requested-holds.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';

/** The time in which a worker tries a job after a hold, and asks for the next hold. */
export const probeMs = 5_000;
/** The most jobs that are followed in a group. The one that was nacked first is evicted. */
const jobsMax = 10_000;

/** A job on hold. Times are ms since 1970. */
export interface HeldJob {
  readonly offset: number;
  readonly worker: string;
  /** The time of its first nack with a hold in a row. */
  readonly since: number;
  /** The end of its nack's delay. */
  readonly dueAt: number;
  /** The key and the end of its hold. */
  readonly key: number;
  readonly heldUntil: number;
}

export class JobsOnHold {
  readonly #byGroup = new WeakMap<DeliveryGroup, Map<number, HeldJob>>();

  /** Records a failed delivery. `hold` is the one that its nack has asked for, if any. */
  recordFailure(
    group: DeliveryGroup,
    { lease, dueAt = 0 }: { readonly lease: Lease; readonly dueAt?: number },
    hold: Hold | undefined,
    now: number,
  ): void {
    const { offset } = lease;
    const known = this.#byGroup.get(group);
    const since = known?.get(offset)?.since ?? now;
    known?.delete(offset);
    if (hold === undefined) {
      return;
    }

    const jobs = known ?? new Map<number, HeldJob>();
    const worker = workerName(lease);
    jobs.set(offset, { offset, worker, since, dueAt, key: hold.key, heldUntil: holdEndOf(hold) });
    this.#byGroup.set(group, jobs);

    if (jobs.size > jobsMax) {
      jobs.delete(jobs.keys().next().value!);
    }
  }

  /** The jobs that wait for the end of their nack's delay, or are just being tried again. */
  waiting(group: DeliveryGroup, now: number): HeldJob[] {
    const jobs = this.#byGroup.get(group) ?? new Map<number, HeldJob>();
    for (const offset of jobs.keys()) {
      if (group.attemptsOfLive(offset) === undefined) {
        jobs.delete(offset);
      }
    }

    return [...jobs.values()].filter(
      ({ offset, dueAt }) => group.retrying.has(offset) || Math.abs(now - dueAt) < probeMs,
    );
  }

  /** Forgets the jobs of a hold that was ended early. */
  forget(group: DeliveryGroup, offsets: Iterable<number>): void {
    for (const offset of offsets) {
      this.#byGroup.get(group)?.delete(offset);
    }
  }
}
