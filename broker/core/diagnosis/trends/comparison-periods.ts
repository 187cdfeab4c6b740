// The periods of a series of readings that are compared: the trouble, and the time before it.
import { isBacklog } from '../../../../proto/shared/diagnosis/groups/lateness.ts';
import { readingAt, type WorkReading, workBetween } from './workload-readings.ts';

export interface ReadingPeriod {
  readonly from: WorkReading;
  readonly to: WorkReading;
}

/** A period lasts at least `ms`, and longer in a slow queue, until it has so many finished jobs. */
interface Span {
  readonly ms: number;
  readonly jobs: number;
}

const spanBefore: Span = { ms: 300_000, jobs: 200 };
const latestSpan: Span = { ms: 20_000, jobs: 20 };
/** A gradual rise is followed back for at most this time. */
const riseMsMax = 2 * 3_600_000;
/** The load has risen if it was `factorMin` times lower. It was usual within `slack` of that. */
const load = { factorMin: 1.25, slack: 1.05 };

/**
 * The period of a span that ends at a reading. It is shorter if the readings do not reach back so
 * far.
 */
export function periodBefore(
  readings: readonly WorkReading[],
  to: WorkReading,
  span: Span = latestSpan,
): ReadingPeriod {
  const isEnough = ({ at, finished }: WorkReading) =>
    to.at - at >= span.ms && to.finished - finished >= span.jobs;
  return { from: readings.findLast(isEnough) ?? readings[0]!, to };
}

/** The period whose stats count as "before", if it ends at this reading. */
export const baselineBefore = (readings: readonly WorkReading[], end: WorkReading): ReadingPeriod =>
  periodBefore(readings, end, spanBefore);

/**
 * The period in which the present backlog grew most clearly, from below a quarter of its size to
 * over three quarters.
 */
export function backlogGrowthPeriod(readings: readonly WorkReading[]): ReadingPeriod | undefined {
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
  let best: (ReadingPeriod & { readonly clarity: number }) | undefined;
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
  return best && { from: best.from, to: best.to };
}

/** The last reading up to `end` at which the backlog was small. */
export function lastSmallBacklog(
  readings: readonly WorkReading[],
  end: WorkReading,
): WorkReading | undefined {
  const earlier = readings.filter(({ at }) => at < end.at);
  return [...earlier, end].findLast((reading) => isSmall(readings, reading));
}

/** The last small readings before each backlog in the period before `end`, oldest first. */
export function beforeEarlierBacklogs(
  readings: readonly WorkReading[],
  end: WorkReading,
): WorkReading[] {
  const { from } = baselineBefore(readings, end);
  const backlogs = readings.filter(
    (reading) => reading.at >= from.at && reading.at < end.at && !isSmall(readings, reading),
  );
  return [...new Set(backlogs.flatMap((backlog) => lastSmallBacklog(readings, backlog) ?? []))];
}

function isSmall(readings: readonly WorkReading[], reading: WorkReading): boolean {
  const { at: ms, finished } = workBetween(periodBefore(readings, reading).from, reading);
  return !isBacklog(reading.ready, ms > 0 ? (1_000 * finished) / ms : 0);
}

/**
 * The reading at which a gradual rise began. A backlog stays small until the workers are full, so
 * its start at `end` may lie far inside the rise. The workers' load shows the real start.
 */
export function startOfLoad(readings: readonly WorkReading[], end: WorkReading): WorkReading {
  const workUntil = (reading: WorkReading) =>
    workBetween(baselineBefore(readings, reading).from, reading);
  const loadUntil = (reading: WorkReading) => workUntil(reading).runMs / workUntil(reading).at;
  const candidates = readings
    .filter(({ at }) => at < end.at && at >= end.at - riseMsMax)
    .filter((reading) => workUntil(reading).finished >= spanBefore.jobs)
    .filter((reading) => isSmall(readings, reading));

  const lowest = Math.min(...candidates.map(loadUntil));
  if (loadUntil(end) < load.factorMin * lowest) {
    return end;
  }

  // Old readings are far apart, so the last calm period may reach into the rise.
  const { from, to } = baselineBefore(
    readings,
    candidates.findLast((one) => loadUntil(one) <= load.slack * lowest)!,
  );
  return readingAt(readings, Math.min(to.at, from.at + spanBefore.ms));
}

/** The difference between the largest and the smallest backlog of a period. */
export function backlogSwingOf(
  readings: readonly WorkReading[],
  { from, to }: ReadingPeriod,
): number {
  const backlogs = readings
    .filter(({ at }) => at >= from.at && at <= to.at)
    .map(({ ready }) => ready);
  return Math.max(...backlogs) - Math.min(...backlogs);
}
