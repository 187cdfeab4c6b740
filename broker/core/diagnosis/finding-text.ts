// The sentences of a comparison. They say "all" only after a full count.

import {
  failuresText,
  percentText,
  type SampledState,
  type SampleShare,
  type SampleSize,
  sampleShareText,
  sampleSizeText,
} from '../../../proto/shared/diagnosis/comparison/sample-proportion-text.ts';
import {
  capitalized,
  errorPhrase,
  formatAge,
  formatCount,
  formatRunTime,
} from '../../../proto/shared/diagnosis/format-text.ts';
import { runTimesAgree } from '../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import { isIdentified } from '../../../proto/shared/diagnosis/worker-name.ts';
import { joinWords } from '../../../proto/shared/text/join-words.ts';
import type { CausePart } from './failures/failure-sample-types.ts';
import { valueIn } from './traits/trait-predicates.ts';
import { describeTrait, withTraitPhrase } from './traits/trait-text.ts';
import type { Starvation } from './waits/compare-priorities.ts';
import type { Flood } from './waits/find-arrival-floods.ts';
import { isWorker, type RunTimes, type SlowJobs } from './waits/find-slow-job-traits.ts';
import type { Shortage } from './waits/waiting-and-running-sample.ts';
import type { StuckWorkers } from './workers/stuck-workers.ts';

export function causeText({ state, error, count, isEstimate }: Omit<CausePart, 'id'>): string {
  const amount = isEstimate
    ? `About ${formatCount(Number(count.toPrecision(2)))}`
    : formatCount(count);
  if (state === 'dead') {
    return `${amount} dead letter${count === 1 ? '' : 's'}: ${errorPhrase(error)}.`;
  }
  return `Failing: ${errorPhrase(error)}. ${amount} waiting for a retry.`;
}

export function sharedText(term: string, failed: SampleShare, acked: SampleShare): string {
  const count = acked.having === 0 ? 'none' : `only ${formatCount(acked.having)}`;
  const others = acked.isAll ? `${formatCount(acked.of)} that succeeded` : successesText(acked);
  return `${shareText(term, failed, 'failed')}, but ${count} of the ${others} did.`;
}

/** Says how many messages have a trait, and which other values they share. */
export const commonText = (
  term: string,
  twins: readonly string[],
  share: SampleShare,
  state: SampledState,
): string => `${shareText(term, share, state)}.${twinsText(twins)}`;

export function floodText(
  { term, twins, earlierShare, goesOn, sender }: Flood,
  ready: SampleShare,
): string {
  const now =
    2 * ready.having > ready.of
      ? ''
      : `Much of the rise came from messages ${withTraitPhrase(term)}. `;
  const waiting = now
    ? `They are ${sampleShareText(ready, 'ready')}`
    : shareText(term, ready, 'ready');
  const share = earlierShare === 0 ? 'none' : percentText(earlierShare);
  const isSenderNamed = [term, ...twins].some((one) => one.startsWith('sender:'));
  const from = sender === undefined || isSenderNamed ? '' : ` from ${sender}`;
  const state = goesOn ? `More keep arriving${from}.` : 'The flood has ended.';
  return `${now}${waiting}, against ${share} before the rise.${twinsText(twins)} ${state}`;
}

export function starvationText(
  { priority, hasHigher, share }: Starvation,
  shortage: Shortage,
): string {
  const jobs = `Jobs of priority ${priority}${hasHigher ? ' and higher' : ''}`;
  const use =
    shortage === 'rate'
      ? `get ${percentText(share)} of the deliveries`
      : `take ${percentText(share)} of the workers' time`;
  return `${jobs} keep jobs of lower priority waiting. They ${use}.`;
}

/** The end of the sentence about a culprit that outranks the other messages. */
export const urgentText = 'These jobs have a higher priority than others.';

export function slowText(
  { term, twins, change, times, areRunning, others }: SlowJobs,
  leased: SampleShare,
): string {
  const jobs = `Jobs ${isWorker(term) ? `on ${valueIn(term)}` : withTraitPhrase(term)}`;
  const take = `${jobs} ${areRunning ? 'have run for' : 'take'}`;
  const asBefore = agree(times)
    ? `${formatRunTime(times.now)} as before, but`
    : `${timesText(times)}, and`;
  const what = {
    slower: `${take} ${timesText(times)}.`,
    new: `${take} ${timesText(times)}. No job like that was seen before.`,
    commoner: `${take} ${asBefore} have become much more common.`,
  }[change];
  const count = `${formatCount(leased.having)} of ${sampleSizeText(leased)} worker slot${leased.of === 1 ? '' : 's'}`;
  const slots = leased.having === 0 ? '' : ` They use ${count}.`;
  return `${what}${slots}${twinsText(twins)} ${othersText(others)}`;
}

function othersText(others: SlowJobs['others']): string {
  if (others === 'waiting') {
    return "The other jobs seem to wait behind them in the workers' prefetch.";
  }
  return agree(others)
    ? 'The other jobs are as before.'
    : `The other jobs take ${timesText(others)}.`;
}

const agree = ({ before, now }: RunTimes): boolean =>
  before !== undefined && runTimesAgree(before, now);

const timesText = ({ before, now }: RunTimes): string =>
  `${formatRunTime(now)}${before === undefined ? '' : ` instead of ${formatRunTime(before)}`}`;

/** The most workers that a sentence names. */
const namesMax = 5;

/** `isAll` says whether every running job was counted. */
export function stuckText(stuck: StuckWorkers, isAll: boolean): string {
  const { names, jobs, forMs, shared, successes } = stuck;
  const unnamed = names.length - namesMax;
  const who = joinWords(
    unnamed > 1 ? [...names.slice(0, namesMax), `${formatCount(unnamed)} more`] : names,
  );
  const count = `${formatCount(jobs.length)} job${jobs.length === 1 ? '' : 's'}`;
  const leased = isAll ? count : `at least ${count}`;
  const areIdentified = jobs.some(({ worker }) => isIdentified(worker));
  const verbs =
    names.length === 1 && areIdentified ? `runs ${leased}, and has` : `run ${leased}, and have`;
  const fact = `${areIdentified ? who : capitalized(who)} ${verbs} finished none for ${formatAge(forMs)}.`;
  if (shared === undefined) {
    return fact;
  }

  const these = isAll ? 'These jobs' : 'The sampled ones';
  const all = `${fact} ${these} all have ${describeTrait(shared.term).object}`;
  if (successes === 0) {
    return `${all}.`;
  }

  const having = Math.round(shared.otherShare * successes);
  const others = successesText({ of: successes, isAll: false });
  return `${all}, but ${having === 0 ? 'none' : `only ${formatCount(having)}`} of ${others} did.`;
}

/** The sentences of a comparison that names nobody. */
export const nobodyText = {
  ready: {
    alike: 'No kind of message stands out.',
    spread: 'No kind of message explains most of the rise.',
    uncompared: 'Too few earlier messages are known, so nothing could be compared.',
    alone: 'The earlier kinds of messages have stopped, so nothing could be compared.',
  },
  leased: {
    alike: 'All kinds of jobs have slowed down.',
    spread: 'Only some jobs are slow, and nothing in their messages sets them apart.',
    alone: 'Hardly any other job has run since they got slow, so nothing could be compared.',
    few: 'No job like that was seen before, but there are too few of them to be sure.',
  },
} as const;

/** The remark on a comparison that found nothing. Undefined after a full count. */
export function remarkText(failed: SampleSize, acked: SampleSize): string | undefined {
  if (acked.of === 0) {
    return 'No message from that time is known to have succeeded, so nothing could be compared.';
  }
  if (failed.isAll && acked.isAll) {
    return undefined;
  }
  return `Compared ${failuresText(failed)} with ${successesText(acked)} from the same time.`;
}

const successesText = (acked: SampleSize): string =>
  `${sampleSizeText(acked)} success${acked.of === 1 ? '' : 'es'}`;

const verbFor = (verb: 'have' | 'lack', { having }: SampleShare): string =>
  having > 1 ? verb : { have: 'has', lack: 'lacks' }[verb];

function shareText(term: string, share: SampleShare, state: SampledState): string {
  const { verb, object } = describeTrait(term);
  return `${capitalized(sampleShareText(share, state))} ${verbFor(verb, share)} ${object}`;
}

const twinsText = (twins: readonly string[]): string =>
  twins.length === 0
    ? ''
    : ` They also share ${twins.map((twin) => describeTrait(twin).object).join(' and ')}.`;
