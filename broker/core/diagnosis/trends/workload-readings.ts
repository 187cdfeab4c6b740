// The work of one queue or subscription over time. The leader only counts, and records its totals
// every few seconds. The work of any period is then the difference of two readings, so old readings
// can be thinned out without merging them.

import { sumOf } from '../../../../proto/shared/sum.ts';

/** The totals of a group at one time, counted from the start of its series. */
export interface WorkReading {
  /** The time, in ms since 1970. */
  at: number;
  /** The ready messages at that time. It is the only value that is no total. */
  ready: number;
  /**
   * The messages that became ready for their first attempt, and the sum of the squares of their
   * batches' sizes.
   */
  arrived: number;
  batchSquares: number;
  /** The first attempts that began, and the sum of their waiting times. */
  started: number;
  waitMs: number;
  /**
   * The attempts that a worker ended, the sum of their run times, and the sum of the squares of
   * these.
   */
  finished: number;
  runMs: number;
  runSquares: number;
  /** The sum of the times for which each worker was there. */
  workerMs: number;
}

const fields = [
  'at',
  'ready',
  'arrived',
  'batchSquares',
  'started',
  'waitMs',
  'finished',
  'runMs',
  'runSquares',
  'workerMs',
] as const;
const width = fields.length;
const workerField = fields.indexOf('workerMs');

/** The most readings of one series. They take about 4 KB. */
const readingsMax = 48;
/** A series of readings reaches at least this far back, unless its leader is newer. */
const keptMs = 24 * 3_600_000;
/**
 * A reading at a bend of the backlog is kept up to this many times as long as others, for each
 * factor e of the bend.
 */
const bendWeight = 30;
/** Backlogs below this size are about equal. */
const smallBacklog = 5;

export function emptyReading(at: number): WorkReading {
  return {
    at,
    ready: 0,
    arrived: 0,
    batchSquares: 0,
    started: 0,
    waitMs: 0,
    finished: 0,
    runMs: 0,
    runSquares: 0,
    workerMs: 0,
  };
}

/** Readings as one list of numbers, oldest first. A leader keeps and sends them in this form. */
export type PackedReadings = readonly number[];

export const packReading = (reading: WorkReading): number[] =>
  fields.map((field) => reading[field]);

function unpackReadings(packed: PackedReadings): WorkReading[] {
  return Array.from({ length: packed.length / width }, (_, row) => {
    const reading = emptyReading(0);
    for (const [column, field] of fields.entries()) {
      reading[field] = packed[row * width + column]!;
    }
    return reading;
  });
}

/**
 * The readings of one group in one partition. They get sparser with age, except where the backlog
 * bends. So the start of an incident, and the time before it, are still known after hours.
 */
export class ReadingSeries {
  readonly packed: number[] = [];

  add(reading: WorkReading): void {
    this.packed.push(...packReading(reading));
    if (this.packed.length > readingsMax * width) {
      this.packed.splice(this.#leastNeeded(reading.at) * width, width);
    }
  }

  /**
   * Adds a worker to the readings after `since`, or takes one out. Only later calls show whether a
   * silent worker was there.
   */
  correctWorkers(by: 1 | -1, since: number): void {
    for (let row = 0; row < this.packed.length / width; row++) {
      this.packed[row * width + workerField]! += by * Math.max(0, this.#timeOf(row) - since);
    }
  }

  /** The reading whose loss leaves the smallest gap for its age. */
  #leastNeeded(now: number): number {
    if (now - this.#timeOf(1) > keptMs) {
      return 0;
    }
    let least = { row: 1, need: Number.POSITIVE_INFINITY };
    for (let row = 1; row < readingsMax; row++) {
      const gapMs = this.#timeOf(row + 1) - this.#timeOf(row - 1);
      const need =
        (gapMs / (now - this.#timeOf(row))) * (1 + bendWeight * this.#bendAt(row, gapMs));
      if (need < least.need) {
        least = { row, need };
      }
    }
    return least.row;
  }

  /**
   * How far a reading's backlog is from the straight line between its neighbours, as the logarithm
   * of a factor.
   */
  #bendAt(row: number, gapMs: number): number {
    const share = (this.#timeOf(row) - this.#timeOf(row - 1)) / gapMs;
    const onLine = between(this.#readyOf(row - 1), this.#readyOf(row + 1), share);
    return Math.abs(Math.log((smallBacklog + this.#readyOf(row)) / (smallBacklog + onLine)));
  }

  #timeOf(row: number): number {
    return this.packed[row * width]!;
  }

  #readyOf(row: number): number {
    return this.packed[row * width + 1]!;
  }
}

const between = (from: number, to: number, share: number): number => from + (to - from) * share;

/** The totals at any time. Between two readings they grow evenly. */
export function readingAt(readings: readonly WorkReading[], at: number): WorkReading {
  const next = readings.findIndex((reading) => reading.at >= at);
  if (next <= 0) {
    return { ...readings.at(next)!, at };
  }
  const from = readings[next - 1]!;
  const to = readings[next]!;
  const share = (at - from.at) / (to.at - from.at);
  const reading = emptyReading(at);
  for (const field of fields.slice(1)) {
    reading[field] = between(from[field], to[field], share);
  }
  return reading;
}

/** The readings of a group over all its partitions, for the time that each of them knows. */
export function mergeSeries(series: readonly PackedReadings[]): WorkReading[] {
  const parts = series.map(unpackReadings);
  if (parts.length <= 1) {
    return parts[0] ?? [];
  }
  const since = Math.max(...parts.map((part) => part[0]!.at));
  const until = Math.min(...parts.map((part) => part.at(-1)!.at));
  // Each partition keeps the bends of the same incident, so the times of the busiest one are
  // enough.
  const busiest = parts.reduce((a, b) => (b.at(-1)!.arrived > a.at(-1)!.arrived ? b : a));
  const inner = busiest.map(({ at }) => at).filter((at) => at > since && at < until);
  const merged: WorkReading[] = [];
  let earlier: WorkReading[] = [];
  for (const at of until > since ? [since, ...inner, until] : []) {
    const present = parts.map((part) => readingAt(part, at));
    const sum = emptyReading(at);
    for (const field of fields.slice(1)) {
      sum[field] = sumOf(present, (one) => one[field]);
    }
    // A worker waits in all partitions at once, and counts once.
    const added = present.map(
      ({ workerMs }, index) => workerMs - (earlier[index]?.workerMs ?? workerMs),
    );
    sum.workerMs = (merged.at(-1)?.workerMs ?? 0) + Math.max(...added);
    merged.push(sum);
    earlier = present;
  }
  return merged;
}

/**
 * The work between two readings. `at` is the length of the period, and `ready` the growth of the
 * backlog.
 */
export function workBetween(from: WorkReading, to: WorkReading): WorkReading {
  const work = emptyReading(0);
  for (const field of fields) {
    work[field] = to[field] - from[field];
  }
  return work;
}
