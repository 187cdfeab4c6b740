// Finds what changed when a queue got into trouble: its arrivals, its run time or its workers.
//
// The backlog says when to look. The period in which most of the present backlog piled up is
// compared with the minutes before the backlog was last small. That still finds a flood of five
// seconds an hour later, and it ignores changes that left no backlog. Run time and workers are also
// compared for the latest jobs, because they decide which advice is right now.

import { instantOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import {
  changeDates,
  type LoadChanges,
} from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import {
  backlogGrowthPeriod,
  backlogSwingOf,
  baselineBefore,
  beforeEarlierBacklogs,
  lastSmallBacklog,
  periodBefore,
  type ReadingPeriod,
  startOfLoad,
} from './comparison-periods.ts';
import {
  mergeSeries,
  type PackedReadings,
  readingAt,
  type WorkReading,
  workBetween,
} from './workload-readings.ts';

/** The jobs that run now. `ageMs` is the sum of their ages. */
export interface RunningJobs {
  readonly count: number;
  readonly ageMs: number;
}

/** A group's work in one partition. The last reading is the present. */
export interface PartitionWork {
  readonly readings: PackedReadings;
  readonly running: RunningJobs;
}

/** The fewest jobs before the trouble that allow a comparison. */
const jobsBeforeMin = 5;
/** A smaller factor is no change. */
const factorMin = { arrivals: 1.25, runTime: 1.5, workers: 1.25 };
/**
 * A rise must be this many standard deviations large. That is strict, because the period was chosen
 * for its trouble.
 */
const deviationsMin = 4;

/** A change of this factor explains a backlog alone. A smaller one may end a gradual rise. */
const suddenFactor = 2;
/** A backlog stood if it was this share of its size, five minutes earlier. */
const standingShare = 0.9;
/**
 * A burst has at least `contrast` times the arrivals before and after it. It lasts while they keep
 * a `share` of their rate. One of more than `shortMs` must have been over for that share of its
 * time, because arrivals that go on have gaps too.
 */
const burst = { contrast: 4, share: 0.1, shortMs: 10_000 };

/** A stat before and after, and the start of the period after. */
interface Trend {
  readonly before: number;
  readonly after: number;
  readonly changedAt: number | undefined;
}

/** A group's trouble in the readings of all its partitions. */
interface Trouble extends ReadingPeriod {
  readonly readings: readonly WorkReading[];
  readonly running: RunningJobs;
}

/**
 * Compares a group's trouble with the time before it. `since` is the start of a trouble that needs
 * no backlog, such as a job that hangs. Undefined if nothing is known of the time before.
 */
export function detectChanges(
  parts: readonly PartitionWork[],
  since?: number,
): LoadChanges | undefined {
  const readings = mergeSeries(parts.map((part) => part.readings));
  const sum = (field: keyof RunningJobs) => sumOf(parts, (part) => part.running[field]);
  const running = { count: sum('count'), ageMs: sum('ageMs') };
  const present = readings.at(-1);
  if (present === undefined) {
    return undefined;
  }

  const period =
    since === undefined
      ? backlogGrowthPeriod(readings)
      : { from: readingAt(readings, since), to: present };
  if (period === undefined || period.to.at <= period.from.at) {
    return undefined;
  }

  const { from, to } = period;
  return since === undefined
    ? changesOf({ from: startOfRise(readings, from), to, readings, running }, compareWithUsual)
    : changesOf({ from, to, readings, running }, compare);
}

/** Compares a trouble with the time before the backlog was last small, if that is known. */
function changesOf(
  trouble: Trouble,
  compareWith: (trouble: Trouble, end: WorkReading) => LoadChanges | undefined,
): LoadChanges | undefined {
  const { readings, from } = trouble;
  const end = lastSmallBacklog(readings, from);
  if (end === undefined) {
    return changesOnBacklog(trouble);
  }
  const hasStood =
    end !== from && baselineBefore(readings, from).from.ready >= standingShare * from.ready;
  return (hasStood ? changesOnBacklog(trouble) : undefined) ?? compareWith(trouble, end);
}

/** Searches further back than `end` if the minutes before it were not usual. */
function compareWithUsual(trouble: Trouble, end: WorkReading): LoadChanges | undefined {
  const { readings } = trouble;
  const changes = compare(trouble, end);
  if (changes === undefined) {
    return undefined;
  }

  // A flood of a few minutes ago would make the next one look usual.
  const earlier = hasChange(changes) ? [] : beforeEarlierBacklogs(readings, end);
  const sinceEarlier = earlier.map((reading) => compare(trouble, reading, end)).find(hasChange);
  if (sinceEarlier !== undefined) {
    return sinceEarlier;
  }
  return isSudden(changes) ? changes : (compare(trouble, startOfLoad(readings, end)) ?? changes);
}

const hasChange = (changes: LoadChanges | undefined): boolean =>
  changeDates.some((name) => changes?.[name]);

/** The run time and the workers of the latest jobs. They need no time before the trouble. */
export function presentStats(parts: readonly PartitionWork[]): Partial<LoadChanges> {
  const readings = mergeSeries(parts.map((part) => part.readings));
  if (readings.length < 2) {
    return { jobsAfter: 0, workersAfter: undefined };
  }
  const { from, to } = periodBefore(readings, readings.at(-1)!);
  const { at: ms, finished, runMs, workerMs } = workBetween(from, to);
  return {
    ...(finished > 0 && { runMsAfter: Math.round(runMs / finished) }),
    jobsAfter: Math.ceil(finished),
    workersAfter: Math.round(workerMs / ms),
  };
}

const isSudden = (changes: LoadChanges): boolean =>
  changes.workersFellAt !== undefined ||
  changes.arrivalsAfter >= suddenFactor * changes.arrivalsBefore ||
  changes.runMsAfter >= suddenFactor * changes.runMsBefore;

/**
 * The changes of a trouble that began on top of a backlog. The time before it may have been
 * troubled too, as after a restart. So a comparison that finds no change proves nothing.
 */
function changesOnBacklog(trouble: Trouble): LoadChanges | undefined {
  const changes = compare(trouble, trouble.from);
  return hasChange(changes)
    ? { ...changes!, backlogBefore: Math.round(trouble.from.ready) }
    : undefined;
}

/** Compares a trouble, which began after `start`, with the period that ends at `end`. */
function compare(trouble: Trouble, end: WorkReading, start = end): LoadChanges | undefined {
  const { readings, running } = trouble;
  const calm = baselineBefore(readings, end);
  const before = workBetween(calm.from, calm.to);
  if (before.finished < jobsBeforeMin) {
    return undefined;
  }

  const present = readings.at(-1)!;
  const latest = periodBefore(readings, present);
  const periods = [trouble, { from: trouble.from, to: present }];
  if (latest.from.at > trouble.from.at) {
    periods.push(latest);
  }
  const runningIn = ({ to }: ReadingPeriod) => (to === present ? running : { count: 0, ageMs: 0 });
  const arrivals = arrivalTrend(before, trouble, backlogSwingOf(readings, calm));
  const runTime = clearest(
    periods.map((period) => runTimeTrend(before, period, runningIn(period))),
  );
  const workers = clearest(periods.map((period) => workerTrend(before, period)));

  // A change that was there when the backlog piled up has begun at some time since `start`.
  const dateOf = ({ changedAt }: Trend) =>
    changedAt === undefined
      ? undefined
      : instantOf(changedAt === trouble.from.at ? start.at : changedAt);
  return {
    troubleSince: instantOf(start.at),
    arrivalsBefore: rounded(arrivals.before),
    arrivalsAfter: rounded(arrivals.after),
    arrivalsRoseAt: dateOf(arrivals),
    ...burstOf(trouble, arrivals),
    runMsBefore: Math.round(runTime.before),
    runMsAfter: Math.round(runTime.after),
    runTimeRoseAt: dateOf(runTime),
    jobsAfter: Math.round(present.finished - trouble.from.finished),
    workersBefore: Math.round(workers.before),
    workersAfter: Math.round(workers.after),
    workersFellAt: dateOf(workers),
  };
}

const rounded = (value: number): number => Number(value.toPrecision(3));

function arrivalRate(from: WorkReading, to: WorkReading): number {
  const { arrived, at: ms } = workBetween(from, to);
  return (1_000 * arrived) / ms;
}

/** The size and the time of a burst, if arrivals rose in one. A rate would misdescribe it. */
function burstOf({ readings, from, to }: Trouble, { before, after, changedAt }: Trend) {
  if (changedAt === undefined || after < burst.contrast * before) {
    return undefined;
  }

  const isQuiet = (row: number) =>
    arrivalRate(readings[row]!, readings[row + 1]!) <= before + burst.share * (after - before);
  const steps = [...readings.keys()].slice(0, -1);
  const quietBefore = steps.findLast((row) => readings[row + 1]!.at <= from.at && isQuiet(row));
  const quietAfter = steps.find((row) => readings[row]!.at >= to.at && isQuiet(row));
  const first = readings[(quietBefore ?? -1) + 1]!;
  const last = readings.at(quietAfter ?? -1)!;

  const { arrived, at: burstMs } = workBetween(first, last);
  const present = readings.at(-1)!;
  const isOver =
    present.at - last.at >= burst.share * burstMs &&
    burst.contrast * arrivalRate(last, present) <= after;
  return isOver || present.at - first.at <= burst.shortMs
    ? { burstMessages: Math.round(arrived), burstMs, burstAt: instantOf(first.at) }
    : undefined;
}

/**
 * The first change of the periods, with the value of the last period that has it. Without a
 * change, the last value.
 */
function clearest(trends: readonly Trend[]): Trend {
  const changed = trends.filter(({ changedAt }) => changedAt !== undefined);
  if (changed.length === 0) {
    return trends.at(-1)!;
  }
  const isLasting = changed.at(-1) === trends.at(-1);
  return { ...(isLasting ? changed.at(-1)! : changed[0]!), changedAt: changed[0]!.changedAt };
}

/**
 * The reading before a pile-up, if arrivals had already risen after it. A flood seldom begins at a
 * reading, and its first messages would otherwise count as the usual arrivals.
 */
function startOfRise(readings: readonly WorkReading[], start: WorkReading): WorkReading {
  const previous = readings[readings.indexOf(start) - 1];
  if (previous === undefined) {
    return start;
  }
  const calm = baselineBefore(readings, previous);
  const before = workBetween(calm.from, calm.to);
  if (before.finished < jobsBeforeMin) {
    return start;
  }
  const { changedAt } = arrivalTrend(
    before,
    { from: previous, to: start },
    backlogSwingOf(readings, calm),
  );
  return changedAt === undefined ? start : previous;
}

/**
 * By how many standard deviations a count exceeds what the same rate would give for its share of
 * both periods.
 */
function excessOf(count: number, otherCount: number, share: number): number {
  const total = count + otherCount;
  return (count - total * share) / Math.sqrt(total * share * (1 - share));
}

/**
 * Arrivals rose if there are more than chance explains, and more than the bursts that the queue had
 * before.
 */
function arrivalTrend(before: WorkReading, { from, to }: ReadingPeriod, usualBurst: number): Trend {
  const after = workBetween(from, to);
  const expected = (before.arrived * after.at) / before.at;
  // Messages that come in batches vary more by chance.
  const batchSize = Math.max(1, before.batchSquares / Math.max(1, before.arrived));
  const excess =
    excessOf(after.arrived, before.arrived, after.at / (after.at + before.at)) /
    Math.sqrt(batchSize);
  const hasRisen =
    after.arrived >= factorMin.arrivals * expected &&
    after.arrived - expected > 2 * usualBurst &&
    excess >= deviationsMin;
  const perSecond = ({ arrived, at }: WorkReading) => (1000 * arrived) / at;
  return {
    before: perSecond(before),
    after: perSecond(after),
    changedAt: hasRisen ? from.at : undefined,
  };
}

/**
 * The run time rose if leases last longer, and each worker finishes fewer jobs. Longer leases alone
 * prove nothing: in a backlog, a worker with prefetch or SQS batches holds messages that it has not
 * begun.
 */
function runTimeTrend(
  before: WorkReading,
  { from, to }: ReadingPeriod,
  running: RunningJobs,
): Trend {
  const after = workBetween(from, to);
  const jobs = after.finished + running.count;
  const meanBefore = before.runMs / before.finished;
  const meanAfter = jobs === 0 ? meanBefore : (after.runMs + running.ageMs) / jobs;
  const variance = Math.max(0, before.runSquares / before.finished - meanBefore ** 2);
  // The second part allows for one of the long jobs that the queue has always had, which matters
  // among few jobs.
  const deviation =
    Math.sqrt(variance / jobs + variance / before.finished) +
    variance / Math.max(1, meanBefore) / jobs;
  const areLonger =
    meanAfter >= factorMin.runTime * Math.max(1, meanBefore) &&
    meanAfter - meanBefore >= deviationsMin * deviation;
  const workerShare = after.workerMs / (after.workerMs + before.workerMs);
  // This is the second of two signs, so it need not be as strict.
  const areFewer = excessOf(after.finished, before.finished, workerShare) <= -deviationsMin / 2;
  return {
    before: meanBefore,
    // Jobs that have only just begun would make the others look quick.
    after: Math.max(meanAfter, after.runMs / Math.max(1, after.finished)),
    changedAt: areLonger && areFewer ? from.at : undefined,
  };
}

function workerTrend(before: WorkReading, { from, to }: ReadingPeriod): Trend {
  const meanBefore = before.workerMs / before.at;
  const meanAfter = (to.workerMs - from.workerMs) / (to.at - from.at);
  const hasFallen =
    meanBefore >= factorMin.workers * meanAfter && Math.round(meanAfter) < Math.round(meanBefore);
  return { before: meanBefore, after: meanAfter, changedAt: hasFallen ? from.at : undefined };
}
