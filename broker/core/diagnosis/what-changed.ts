// Finds what changed when a queue got into trouble: its arrivals, its run time or its workers.
//
// The backlog says when to look. The period in which most of the present backlog piled up is
// compared with the minutes before it. That still finds a flood of five seconds an hour later, and
// it ignores changes that left no backlog. Run time and workers are also compared for the latest
// jobs, because they decide which advice is right now.
import type { Changes } from '../../../proto/diagnosis/changes.ts';
import { instantOf } from '../../../proto/diagnosis/words.ts';
import {
  mergeTimelines,
  type PackedReadings,
  type Reading,
  readingAt,
  workBetween,
} from './timeline.ts';

/** The jobs that run now. `ageMs` is the sum of their ages. */
export interface Running {
  readonly count: number;
  readonly ageMs: number;
}

/** A group's work in one partition. The last reading is the present. */
export interface Work {
  readonly readings: PackedReadings;
  readonly running: Running;
}

/** A period lasts at least `ms`, and longer in a slow queue, until it has so many finished jobs. */
interface Span {
  readonly ms: number;
  readonly jobs: number;
}

const spanBefore: Span = { ms: 300_000, jobs: 200 };
const latestSpan: Span = { ms: 20_000, jobs: 20 };
/** The fewest jobs before the trouble that allow a comparison. */
const jobsBeforeMin = 5;
/** A smaller factor is no change. */
const factorMin = { arrivals: 1.25, runTime: 1.5, workers: 1.25 };
/**
 * A rise must be this many standard deviations large. That is strict, because the period was chosen
 * for its trouble.
 */
const deviationsMin = 4;

interface Period {
  readonly from: Reading;
  readonly to: Reading;
}

/** A figure before and after, and the start of the period after. */
interface Trend {
  readonly before: number;
  readonly after: number;
  readonly changedAt: number | undefined;
}

/**
 * Compares a group's trouble with the time before it. `since` is the start of a trouble that needs
 * no backlog, such as a job that hangs. Undefined if nothing is known of the time before.
 */
export function whatChanged(parts: readonly Work[], since?: number): Changes | undefined {
  const readings = mergeTimelines(parts.map((part) => part.readings));
  const sum = (field: keyof Running) =>
    parts.reduce((total, part) => total + part.running[field], 0);
  const running = { count: sum('count'), ageMs: sum('ageMs') };
  const present = readings.at(-1);
  if (present === undefined) {
    return undefined;
  }
  const trouble =
    since === undefined ? pileUp(readings) : { from: readingAt(readings, since), to: present };
  if (trouble === undefined || trouble.to.at <= trouble.from.at) {
    return undefined;
  }
  const calm = periodBefore(readings, trouble.from, spanBefore);
  const before = workBetween(calm.from, calm.to);
  if (before.finished < jobsBeforeMin) {
    return undefined;
  }
  const latest = periodBefore(readings, present, latestSpan);
  const periods = [trouble, { from: trouble.from, to: present }];
  if (latest.from.at > trouble.from.at) {
    periods.push(latest);
  }
  const runningIn = ({ to }: Period) => (to === present ? running : { count: 0, ageMs: 0 });
  const arrivals = arrivalTrend(before, trouble, swingOf(readings, calm));
  const runTime = clearest(
    periods.map((period) => runTimeTrend(before, period, runningIn(period))),
  );
  const workers = clearest(periods.map((period) => workerTrend(before, period)));
  return {
    arrivalsBefore: rounded(arrivals.before),
    arrivalsAfter: rounded(arrivals.after),
    arrivalsRoseAt: dateOf(arrivals),
    runMsBefore: Math.round(runTime.before),
    runMsAfter: Math.round(runTime.after),
    runTimeRoseAt: dateOf(runTime),
    workersBefore: Math.round(workers.before),
    workersAfter: Math.round(workers.after),
    workersFellAt: dateOf(workers),
  };
}

const rounded = (value: number): number => Number(value.toPrecision(3));
const dateOf = ({ changedAt }: Trend) =>
  changedAt === undefined ? undefined : instantOf(changedAt);

/**
 * The first change of the periods, with the figure of the last period that has it. Without a
 * change, the last figure.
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
 * The period in which the present backlog grew most clearly, from below a quarter of its size to
 * over three quarters.
 */
function pileUp(readings: readonly Reading[]): Period | undefined {
  // Growth that has drained again does not count: each level is the smallest backlog from that
  // reading on.
  const levels = readings.map(({ ready }) => ready);
  for (let row = levels.length - 2; row >= 0; row--) {
    levels[row] = Math.min(levels[row]!, levels[row + 1]!);
  }
  const lowest = levels[0]!;
  const growth = levels.at(-1)! - lowest;
  if (growth <= 0) {
    return undefined;
  }
  const rows = [...readings.keys()];
  const starts = rows.filter((row) => levels[row]! <= lowest + growth / 4);
  const ends = rows.filter((row) => levels[row]! >= lowest + (growth * 3) / 4);
  let best: (Period & { readonly clarity: number }) | undefined;
  for (const start of starts) {
    for (const end of ends) {
      const period = { from: readings[start]!, to: readings[end]! };
      // Chance moves a backlog by the square root of the time.
      const clarity = (levels[end]! - levels[start]!) / Math.sqrt(period.to.at - period.from.at);
      if (best === undefined || clarity > best.clarity) {
        best = { ...period, clarity };
      }
    }
  }
  return best && { from: startOfRise(readings, best.from), to: best.to };
}

/**
 * The reading before a pile-up, if arrivals had already risen after it. A flood seldom begins at a
 * reading, and its first messages would otherwise count as the usual arrivals.
 */
function startOfRise(readings: readonly Reading[], start: Reading): Reading {
  const previous = readings[readings.indexOf(start) - 1];
  if (previous === undefined) {
    return start;
  }
  const calm = periodBefore(readings, previous, spanBefore);
  const before = workBetween(calm.from, calm.to);
  if (before.finished < jobsBeforeMin) {
    return start;
  }
  const { changedAt } = arrivalTrend(
    before,
    { from: previous, to: start },
    swingOf(readings, calm),
  );
  return changedAt === undefined ? start : previous;
}

/**
 * The period of a span that ends at a reading. It is shorter if the readings do not reach back so
 * far.
 */
export function periodBefore(
  readings: readonly Reading[],
  to: Reading,
  span: Span = latestSpan,
): Period {
  const isEnough = ({ at, finished }: Reading) =>
    to.at - at >= span.ms && to.finished - finished >= span.jobs;
  return { from: readings.findLast(isEnough) ?? readings[0]!, to };
}

/** The difference between the largest and the smallest backlog of a period. */
function swingOf(readings: readonly Reading[], { from, to }: Period): number {
  const backlogs = readings
    .filter(({ at }) => at >= from.at && at <= to.at)
    .map(({ ready }) => ready);
  return Math.max(...backlogs) - Math.min(...backlogs);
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
function arrivalTrend(before: Reading, { from, to }: Period, usualBurst: number): Trend {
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
  const perSecond = ({ arrived, at }: Reading) => (1000 * arrived) / at;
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
function runTimeTrend(before: Reading, { from, to }: Period, running: Running): Trend {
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
    after: meanAfter,
    changedAt: areLonger && areFewer ? from.at : undefined,
  };
}

function workerTrend(before: Reading, { from, to }: Period): Trend {
  const meanBefore = before.workerMs / before.at;
  const meanAfter = (to.workerMs - from.workerMs) / (to.at - from.at);
  const hasFallen =
    meanBefore >= factorMin.workers * meanAfter && Math.round(meanAfter) < Math.round(meanBefore);
  return { before: meanBefore, after: meanAfter, changedAt: hasFallen ? from.at : undefined };
}
