// Finds the workers that hold jobs and finish none. That is a fact, and needs no test against
// chance. It does not say whether they hang, were killed, or run long jobs.
import { stuckAfter } from '../../../../proto/shared/diagnosis/groups/wait-advice.ts';
import {
  type WorkerIdentity,
  workerKey,
  workerLabel,
} from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { findSuspectTraits, type SuspectTrait } from '../traits/suspect-traits.ts';
import { fieldOf, isValueTerm } from '../traits/trait-predicates.ts';
import type { ComparedRun } from '../waits/find-slow-job-traits.ts';

/** A worker with the time at which its last attempt ended, in any partition. */
export type WorkerLastAttempt = WorkerIdentity & { readonly lastAt: number };

export interface StuckWorkers {
  readonly names: readonly string[];
  readonly jobs: readonly ComparedRun[];
  /** The time for which none of the workers has begun or ended a job. */
  readonly forMs: number;
  /** A value that all their jobs have, and that most finished jobs lack. */
  readonly shared: SuspectTrait | undefined;
  /** The number of successes that the jobs were compared with. */
  readonly successes: number;
}

/** A value that this share of the finished jobs has says nothing about the stuck ones. */
const usualShare = 0.5;

export function* findStuckWorkers(
  running: readonly ComparedRun[],
  finished: readonly ComparedRun[],
  lastEnds: readonly WorkerLastAttempt[],
  now: number,
): Steps<StuckWorkers | undefined> {
  const acked = finished.filter(({ outcome }) => outcome === 'acked');
  const limitMs = Math.max(stuckAfter.ms, ...acked.map(({ ms }) => stuckAfter.runs * ms));
  const endOf = new Map(lastEnds.map((worker) => [workerKey(worker), worker.lastAt]));

  const holders = Array.from(
    Map.groupBy(running, ({ worker }) => workerKey(worker)),
    ([key, jobs]) => ({
      name: workerLabel(jobs[0]!.worker),
      jobs,
      forMs: Math.min(now - (endOf.get(key) ?? 0), ...jobs.map(({ ms }) => ms)),
    }),
  );
  const stuck = holders.filter(({ forMs }) => forMs >= limitMs);
  if (stuck.length === 0) {
    return undefined;
  }

  const jobs = stuck.flatMap((one) => one.jobs);
  const isStrong = (share: number, ackedShare: number) => share === 1 && ackedShare < usualShare;
  // A single job has many values that no other job has.
  const suspects = yield* findSuspectTraits(jobs, acked, { countMin: 2, isStrong });
  return {
    names: stuck.map(({ name }) => name).sort(),
    jobs,
    forMs: Math.min(...stuck.map(({ forMs }) => forMs)),
    shared: suspects.find(({ term }) => isValueTerm(term) && fieldOf(term) !== 'sender'),
    successes: acked.length,
  };
}
