import type { FailureCause } from '../../../proto/diagnosis/failure-causes.ts';
import { errorWords, type Reason, rankOf } from '../../../proto/diagnosis/verdict.ts';
import type { CausesByState } from './compare-failures.ts';
import { sumOf } from './merge-workers.ts';
import type { Sickness } from './sick-workers.ts';

/** A dead letter without an error has the reason `attempts_exhausted`, whichever of these ended its last attempt. */
const lastAttemptReasons = ['nacked', 'lease_expired'];

const explains = (sickness: Sickness, { id, error }: FailureCause): boolean =>
  sickness.id === id || (error === 'attempts_exhausted' && lastAttemptReasons.includes(sickness.error));

/**
 * Adds the causes to the reasons `failing` and `dead_letters`. A sick worker is a reason even if no message waits,
 * because the other workers may take its messages at once.
 */
export function withCauses(reasons: readonly Reason[], found: CausesByState, sick: readonly Sickness[]): Reason[] {
  const withWorkers = (cause: FailureCause): FailureCause => {
    const { note: _note, ...rest } = cause;
    const workers = sick.find((sickness) => explains(sickness, cause))?.workers;
    return workers ? { ...rest, workers } : cause;
  };
  const current = sick.filter(({ workers }) => workers.some(({ isFailing }) => isFailing));
  const listed = [...found.dead, ...found.retrying];
  const unlisted = current.filter((sickness) => !listed.some((cause) => explains(sickness, cause)));
  const retrying = [...found.retrying.map(withWorkers), ...unlisted.map(causeWithoutMessages)];
  const all = reasons.map((reason) => {
    if (reason.cause === 'dead_letters') return { ...reason, causes: found.dead.map(withWorkers) };
    return reason.cause === 'failing' ? { ...reason, causes: retrying } : reason;
  });
  const worst = retrying.find(({ workers }) => workers.some(({ isFailing }) => isFailing));
  if (worst === undefined || reasons.some(({ cause }) => cause === 'failing')) return all;
  const facts = { retrying: sumOf(retrying, ({ count }) => count), error: worst.error };
  const failing = { cause: 'failing', since: null, facts, sentence: worst.sentence, causes: retrying };
  return [failing, ...all.filter(({ cause }) => cause !== 'keeping_up')].sort((a, b) => rankOf(a) - rankOf(b));
}

const causeWithoutMessages = ({ id, error, workers }: Sickness): FailureCause => ({
  id,
  error,
  count: 0,
  isEstimate: false,
  sentence: `Failing: ${errorWords(error)}.`,
  compared: { failed: 0, acked: 0, isSample: false },
  shared: [],
  workers,
});
