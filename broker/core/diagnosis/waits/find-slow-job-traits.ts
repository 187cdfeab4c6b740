// Finds the traits of the jobs that have become slow, or hang.
//
// The jobs since the rise are split into slow and quick ones, and the traits of the slow ones are
// the suspects. A job that was always slow is a suspect too, so each is then compared with its own
// earlier jobs. It is named only if it has slowed down much more than the other jobs, or has become
// much more common.

import { noiseMs } from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { medianOf } from '../traits/find-separating-ranges.ts';
import { failuresMin } from '../traits/significance.ts';
import {
  correlatedTermsOf,
  coverageMin,
  findingsMax,
  findSuspectTraits,
  isBeyondChance,
  type SuspectTrait,
} from '../traits/suspect-traits.ts';
import {
  hasTrait,
  isValueTerm,
  lacksTrait,
  type MessageTerms,
} from '../traits/trait-predicates.ts';
import type { SampledRun } from './waiting-and-running-sample.ts';

export type ComparedRun = MessageTerms & SampledRun;

/** The usual run times of some jobs, in ms. `before` is undefined if none of them had succeeded. */
export interface RunTimes {
  readonly before: number | undefined;
  readonly now: number;
}

export interface SlowJobs {
  readonly term: string;
  readonly twins: readonly string[];
  /** `commoner` jobs were always slow, but have become a much larger part of all jobs. */
  readonly change: 'slower' | 'new' | 'commoner';
  readonly times: RunTimes;
  /** Whether most of the slow ones have not ended, so that `times.now` is only their age. */
  readonly areRunning: boolean;
  /** The times of the other jobs. They are not known while those are `waiting` in a prefetch. */
  readonly others: RunTimes | 'waiting';
}

/**
 * `alone` is a trait of the slow jobs, while too few other jobs have run to tell whether those are
 * slow too. `few` is a new value that the slow jobs share, while they are too few to prove
 * anything.
 */
export type RunVerdict =
  | { readonly kind: 'slow'; readonly culprits: readonly SlowJobs[] }
  | { readonly kind: 'alone' | 'few'; readonly term: string }
  | { readonly kind: 'alike' | 'spread' | 'uncompared' };

/** Fewer slow jobs, or other jobs beside them, prove nothing. */
const jobsMin = 3;
/**
 * The fewest successes before a rise to compare with. Below that, all successes count as earlier.
 */
const earlierMin = 10;
/** A suspect must be this many times as common among the slow jobs as among the quick ones. */
const contrastMin = 3;
/** A culprit must have slowed down this many times as much as the other jobs. */
const slowdownMin = 2.5;
/** The slowing of the other jobs from which a slow kind need not be the cause. */
const unchangedBelow = 2;
/** All jobs are slower if this share of them takes longer than the earlier median. */
const alikeShareMin = 0.75;
/**
 * The limits under prefetch. A job is quick if it ends within `soon` usual run times of another. A
 * culprit needs a smaller lead.
 */
const prefetch = { soon: 3, slowdownMin: 1.5 };

/** The jobs of one comparison. The jobs of each trait that was judged are taken out. */
interface Jobs {
  readonly earlier: readonly ComparedRun[];
  readonly later: readonly ComparedRun[];
  /** A job is slow from this time on. */
  readonly slowMs: number;
}

/**
 * Compares the running and the finished jobs with the successes before `roseAt`, or else with all
 * successes.
 */
export function* compareRunTimes(
  runs: readonly ComparedRun[],
  roseAt: number | undefined,
): Steps<RunVerdict> {
  const isLater = ({ startedAt, ms, outcome }: SampledRun) =>
    outcome === 'running' || startedAt + ms > (roseAt ?? 0);
  const successes = runs.filter(({ outcome }) => outcome === 'acked');
  const before = successes.filter((run) => !isLater(run));
  const earlier = before.length >= earlierMin ? before : successes;
  const later = runs.filter(isLater);
  if (earlier.length < failuresMin || later.length === 0) {
    return { kind: 'uncompared' };
  }
  const jobs = { earlier, later, slowMs: Math.sqrt(typicalMs(earlier) * heavyMs(later)) };
  const shared = yield* sharedByFew(jobs);
  if (shared !== undefined) {
    return { kind: 'few', term: shared };
  }
  if (later.length < jobsMin) {
    return { kind: 'uncompared' };
  }
  const verdict = (yield* slowTraits(jobs)) ?? (yield* behindPrefetch(jobs));
  if (verdict !== undefined) {
    return verdict;
  }
  const usualMs = medianMs(earlier);
  const recent = sinceOnset(jobs);
  const isAlike = recent.filter(({ ms }) => ms > usualMs).length >= alikeShareMin * recent.length;
  return { kind: isAlike ? 'alike' : 'spread' };
}

/**
 * A value that all slow jobs have and no earlier success had, if they still run and are too few for
 * a test.
 */
function* sharedByFew(jobs: Jobs): Steps<string | undefined> {
  const slow = slowOf(jobs);
  if (slow.length >= jobsMin || slow.some(({ outcome }) => outcome !== 'running')) {
    return undefined;
  }
  const isStrong = (share: number, earlierShare: number) => share === 1 && earlierShare === 0;
  // A single job has many values that no other job has.
  const suspects = yield* findSuspectTraits(slow, jobs.earlier, { countMin: 2, isStrong });
  return suspects.find(({ term }) => isValueTerm(term) && !isWorker(term))?.term;
}

/**
 * Finds the slow jobs if quick ones wait behind them in a worker's prefetch, and so have long
 * leases too. A job that ended soon after another one of its worker may have begun only then, and
 * counts as quick. A running job may not have begun at all, and is left out.
 */
function* behindPrefetch(jobs: Jobs): Steps<RunVerdict | undefined> {
  const soonMs = prefetch.soon * typicalMs(jobs.earlier);
  const finished = jobs.later.filter(({ outcome }) => outcome !== 'running');
  const later = finished.map((run) =>
    run.gapMs !== undefined && run.gapMs <= soonMs
      ? { ...run, ms: Math.min(run.ms, run.gapMs) }
      : run,
  );
  const verdict = yield* slowTraits({ ...jobs, later });
  if (verdict?.kind !== 'slow') {
    return undefined;
  }
  // Jobs that run side by side also end soon after each other. So the leases themselves must
  // confirm the culprit.
  const slowdownOf = (test: (run: ComparedRun) => boolean) => {
    const earlier = jobs.earlier.filter(test);
    return (
      typicalMs(finished.filter(test)) / typicalMs(earlier.length > 0 ? earlier : jobs.earlier)
    );
  };
  const culprits = verdict.culprits
    .filter(
      ({ term }) =>
        slowdownOf(hasTrait(term)) >= prefetch.slowdownMin * slowdownOf(lacksTrait(term)),
    )
    .map((culprit) => ({ ...culprit, others: 'waiting' as const }));
  return culprits.length > 0 ? { kind: 'slow', culprits } : undefined;
}

/**
 * Judges the strongest trait, takes its jobs out, and repeats that. The culprits must explain most
 * of the slow time.
 */
function* slowTraits(all: Jobs): Steps<RunVerdict | undefined> {
  const found: { suspect: SuspectTrait; twins: string[]; jobs: Jobs }[] = [];
  let left = all;
  while (found.length <= findingsMax) {
    const suspects = yield* suspectsOf(left);
    const [suspect] = suspects;
    if (suspect === undefined) {
      break;
    }
    const jobs = only(left, hasTrait(suspect.term));
    found.push({ suspect, twins: correlatedTermsOf(suspect, suspects, slowOf(jobs)), jobs });
    left = only(left, lacksTrait(suspect.term));
  }
  const culprits: SlowJobs[] = [];
  let explainedMs = 0;
  for (const { suspect, twins, jobs } of found) {
    const others = { ...left, later: sinceOnset(left, onsetOf(jobs)) };
    const isUsual = changeOf(suspect, jobs, all, 1) === undefined;
    if (isUsual) {
      continue;
    }
    if (others.later.length < jobsMin) {
      return { kind: 'alone', term: suspect.term };
    }
    const slowdown =
      others.earlier.length === 0 ? 1 : typicalMs(others.later) / typicalMs(others.earlier);
    const change = changeOf(suspect, jobs, all, Math.max(1, slowdown));
    if (change === undefined) {
      continue;
    }
    const slow = slowOf(jobs);
    explainedMs += sumMs(slow);
    culprits.push({
      term: suspect.term,
      twins,
      change,
      times: timesOf(jobs.earlier, slow),
      areRunning: 2 * slow.filter(({ outcome }) => outcome === 'running').length > slow.length,
      others: timesOf(others.earlier, others.later, plainTypicalMs),
    });
  }
  return explainedMs > sumMs(slowOf(left))
    ? { kind: 'slow', culprits: culprits.slice(0, findingsMax) }
    : undefined;
}

/**
 * The traits that set the slow jobs apart from the quick ones of the same time, or else from all
 * quick ones.
 */
function* suspectsOf(jobs: Jobs): Steps<SuspectTrait[]> {
  const slow = slowOf(jobs);
  if (slow.length < jobsMin) {
    return [];
  }
  const isQuick = ({ ms, outcome }: SampledRun) => outcome !== 'running' && ms < jobs.slowMs;
  const isStrong = (share: number, quickShare: number) =>
    share >= Math.max(coverageMin, contrastMin * quickShare);
  for (const others of [sinceOnset(jobs), sinceOnset(jobs, 0)]) {
    const quick = others.filter(isQuick);
    const suspects =
      quick.length > 0
        ? yield* findSuspectTraits(slow, quick, { countMin: jobsMin, isStrong })
        : [];
    const proven = suspects.filter((suspect) => isBeyondChance(suspect, slow, quick));
    // If a worker explains the slow jobs, the traits of the messages that it happens to have are
    // not accused.
    const workers = proven.filter(({ term, share }) => isWorker(term) && share >= proven[0]!.share);
    if (proven.length > 0) {
      return workers.length > 0 ? workers : proven;
    }
  }
  return [];
}

/**
 * The term that stands for a worker or a pool of workers among the traits of a job. No search knows
 * it.
 */
export const workerTerm = (name: string): string => `worker:${name}`;

export const isWorker = (term: string): boolean => term.startsWith(workerTerm(''));

/**
 * How the jobs of a trait have changed, if the other jobs have slowed down by `slowdown`. Undefined
 * if they have not.
 */
function changeOf(
  suspect: SuspectTrait,
  jobs: Jobs,
  all: Jobs,
  slowdown: number,
): SlowJobs['change'] | undefined {
  const slow = slowOf(jobs);
  const judged = jobs.later.filter(isDecided(jobs));
  const isSlowKind =
    slowdown < unchangedBelow && typicalMs(judged) >= slowdownMin * typicalMs(all.earlier);
  if (jobs.earlier.length === 0) {
    return isSlowKind ? 'new' : undefined;
  }
  // The slow jobs are the slowest part of their kind, so they are compared with the same part of
  // its earlier jobs.
  const part = slow.length / judged.length;
  const slowest = jobs.earlier
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, Math.ceil(part * jobs.earlier.length));
  if (typicalMs(slow) >= slowdownMin * slowdown * typicalMs(slowest)) {
    return 'slower';
  }
  // Slow jobs are always a large part of the running ones, so only finished jobs tell how common
  // they are.
  const finished = all.later.filter(({ outcome }) => outcome !== 'running');
  const share = finished.filter(hasTrait(suspect.term)).length / finished.length;
  const isCommoner = share >= (contrastMin * jobs.earlier.length) / all.earlier.length;
  return isSlowKind && isCommoner && isBeyondChance(suspect, finished, all.earlier)
    ? 'commoner'
    : undefined;
}

const only = ({ earlier, later, slowMs }: Jobs, test: (run: ComparedRun) => boolean): Jobs => ({
  earlier: earlier.filter(test),
  later: later.filter(test),
  slowMs,
});

const slowOf = ({ later, slowMs }: Jobs): ComparedRun[] => later.filter(({ ms }) => ms >= slowMs);

/**
 * The time by which a quarter of the slow jobs had begun. The very first may have been slow by
 * chance.
 */
function onsetOf(jobs: Jobs): number {
  const starts = slowOf(jobs).map(({ startedAt }) => startedAt);
  return starts.sort((a, b) => a - b)[starts.length >> 2] ?? 0;
}

/**
 * Tests that a job is known to be slow or quick. A running job that is not slow yet may be either.
 */
const isDecided =
  ({ slowMs }: Jobs) =>
  ({ ms, outcome }: SampledRun): boolean =>
    outcome !== 'running' || ms >= slowMs;

/**
 * The jobs that began from `onset` on. That may be before the rise, which shows only once the
 * workers are full.
 */
const sinceOnset = (jobs: Jobs, onset = onsetOf(jobs)): ComparedRun[] =>
  [...new Set([...jobs.earlier, ...jobs.later])]
    .filter(({ startedAt }) => startedAt >= onset)
    .filter(isDecided(jobs));

const timesOf = (
  earlier: readonly SampledRun[],
  later: readonly SampledRun[],
  msOf = medianMs,
): RunTimes => ({
  before: earlier.length > 0 ? msOf(earlier) : undefined,
  now: msOf(later),
});

const sumMs = (runs: readonly SampledRun[]): number => sumOf(runs, ({ ms }) => ms);

const medianMs = (runs: readonly SampledRun[]): number => medianOf(runs.map(({ ms }) => ms));

/**
 * The geometric mean. One job that hangs hardly moves it, and it does not jump between two kinds of
 * jobs as a median does.
 */
const typicalMs = (runs: readonly SampledRun[]): number =>
  Math.exp(sumOf(runs, ({ ms }) => Math.log(ms + noiseMs)) / runs.length);

const plainTypicalMs = (runs: readonly SampledRun[]): number =>
  Math.max(0, typicalMs(runs) - noiseMs);

/** The run time from which on the jobs take half of the workers' time. */
function heavyMs(runs: readonly SampledRun[]): number {
  let left = sumMs(runs) / 2;
  for (const { ms } of runs.toSorted((a, b) => b.ms - a.ms)) {
    left -= ms;
    if (left <= 0) {
      return ms + noiseMs;
    }
  }
  return noiseMs;
}
