import type { FailureCause } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { causeIdOf } from '../../../../proto/shared/diagnosis/error-pattern.ts';
import { errorPhrase } from '../../../../proto/shared/diagnosis/format-text.ts';
import { findingRankOf, type Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { MergedWorkers } from '../workers/merge-worker-reports.ts';
import type { WorkerProblem } from '../workers/unhealthy-workers.ts';
import type { CausesByState } from './compare-failures.ts';
import { succeedsAgain } from './failure-periods.ts';
import type { FailedState } from './shared-traits.ts';

/**
 * The id that the record of attempts has for a cause. A dead letter calls a last nack without an
 * error otherwise.
 */
const recordedId = ({ id, error }: FailureCause): string =>
  error === 'attempts_exhausted' ? causeIdOf('nacked') : id;

const explains = (problem: WorkerProblem, cause: FailureCause): boolean =>
  recordedId(cause) === problem.id;

const isFailing = ({ workers }: Pick<WorkerProblem, 'workers'>): boolean =>
  workers.some((worker) => worker.isFailing);

/** Adds the unhealthy workers to a cause, and the evidence that its messages would succeed now. */
export function withWorkerEvidence(
  cause: FailureCause,
  state: FailedState,
  unhealthy: readonly WorkerProblem[],
  record: MergedWorkers,
): FailureCause {
  const problem = unhealthy.find((one) => explains(one, cause));
  const hasSucceeded = succeedsAgain(record, recordedId(cause), state);
  if (problem === undefined) {
    return { ...cause, succeedsAgain: hasSucceeded };
  }

  // A worker that lacks something fails the messages that need it. These messages are not at fault.
  const { note: _note, ...rest } = cause;
  const { workers } = problem;
  return { ...rest, shared: [], workers, succeedsAgain: hasSucceeded && !isFailing(problem) };
}

/** Says in a cause's sentence where its dead letters are now. */
export function withDeadLetterTarget(
  cause: FailureCause,
  { facts: { deadTo } }: Reason,
): FailureCause {
  return deadTo
    ? {
        ...cause,
        sentence: cause.sentence.replace(
          /dead letters?/,
          (letters) => `${letters} moved to ${deadTo}`,
        ),
      }
    : cause;
}

/**
 * Adds the causes to the reasons `failing` and `dead_letters`. An unhealthy worker is a reason even
 * if no message waits, because the other workers may take its messages at once. That new
 * reason gets `severity`.
 */
export function withFailureCauses(
  reasons: readonly Reason[],
  found: CausesByState,
  unhealthy: readonly WorkerProblem[],
  record: MergedWorkers,
  severity: Reason['severity'],
): Reason[] {
  const causesOf = (state: FailedState) =>
    found[state].map((cause) => withWorkerEvidence(cause, state, unhealthy, record));
  const listed = [...found.dead, ...found.retrying];
  const problemGroups = [
    ...Map.groupBy(unhealthy.filter(isFailing), ({ workers }) => workers[0]!.name).values(),
  ];
  const isListed = (problem: WorkerProblem) => listed.some((cause) => explains(problem, cause));
  const unlisted = problemGroups
    .filter((same) => !same.some(isListed))
    .map(([commonest]) => commonest!);
  const retrying = [...causesOf('retrying'), ...unlisted.map(causeWithoutMessages)];
  const all = reasons.map((reason) => {
    if (reason.cause === 'dead_letters') {
      return {
        ...reason,
        causes: causesOf('dead').map((cause) => withDeadLetterTarget(cause, reason)),
      };
    }
    if (reason.cause === 'failing') {
      return { ...reason, causes: retrying.length > 0 ? retrying : unlistedError(reason, listed) };
    }
    return reason;
  });
  const worst = retrying.find(isFailing);
  if (worst === undefined || reasons.some(({ cause }) => cause === 'failing')) {
    return all;
  }
  const facts = { retrying: sumOf(retrying, ({ count }) => count), error: worst.error };
  const failing = {
    cause: 'failing',
    severity,
    since: null,
    facts,
    sentence: worst.sentence,
    causes: retrying,
  };
  return [failing, ...all.filter(({ cause }) => cause !== 'keeping_up')].sort(
    (a, b) => findingRankOf(a) - findingRankOf(b),
  );
}

/** The error of a failure whose messages are all gone, so that its record can name it. */
function unlistedError({ facts }: Reason, listed: readonly FailureCause[]): FailureCause[] {
  const { error, retrying } = facts;
  if (typeof error !== 'string' || retrying !== 0) {
    return [];
  }

  const unlisted = { id: causeIdOf(error), error, workers: [] };
  return listed.some((cause) => explains(unlisted, cause)) ? [] : [causeWithoutMessages(unlisted)];
}

const causeWithoutMessages = ({ id, error, workers }: WorkerProblem): FailureCause => ({
  id,
  error,
  count: 0,
  isEstimate: false,
  sentence: `Failing: ${errorPhrase(error)}.`,
  compared: { failed: 0, acked: 0, isSample: false },
  shared: [],
  workers,
  succeedsAgain: false,
});
