// The counts of one queue, subscription or topic over a day. Only seconds with a change take
// memory, and older seconds are merged into longer steps. A series is plain data, because it is
// saved and sent to other nodes.

import { crc32 } from 'node:zlib';
import { chartSpans } from '../../../proto/shared/diagnosis/chart-spans.ts';
import {
  errorLine,
  errorPattern,
  mergeErrors,
} from '../../../proto/shared/diagnosis/error-pattern.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { VarintReader } from '../../core/packed/varint.ts';

/**
 * The counts of one step. `second` is its start since 1970, and `growth` the change of the backlog.
 */
export type StepCounts = Record<'second' | 'in' | 'done' | 'failed' | 'growth', number>;

/** The failed attempts with one cause. `error` has `#` where their errors differ. */
export interface FailureCause {
  readonly key: number;
  error: string;
  count: number;
  readonly firstAt: number;
  lastAt: number;
}

/** The newest row, and the earlier ones as packed numbers. */
export interface TimeSeries extends StepCounts {
  packed: Uint8Array;
  length: number;
  /** The second of the last packed row. */
  packedUntil: number;
  /**
   * The `length` and `packedUntil` after the last merged row. A reader of recent seconds begins
   * there.
   */
  oldLength: number;
  oldUntil: number;
  marks: readonly { readonly at: number; readonly what: string }[];
  causes: readonly FailureCause[];
}

const noBytes = new Uint8Array();
const none = [] as const;
/** Five numbers of up to eight bytes. */
const rowBytesMax = 40;
/**
 * The steps in which rows are kept, finest first. The extra seconds are for a node that asks late.
 */
const tiers = Object.values(chartSpans).map(({ steps, stepSeconds }) => ({
  stepSeconds,
  keptSeconds: steps * stepSeconds + 10,
}));
export const keptSeconds = tiers.at(-1)!.keptSeconds;

export function newSeries(second: number): TimeSeries {
  return {
    second,
    in: 0,
    done: 0,
    failed: 0,
    growth: 0,
    packed: noBytes,
    length: 0,
    packedUntil: 0,
    oldLength: 0,
    oldUntil: 0,
    marks: none,
    causes: none,
  };
}

const toUnsigned = (value: number): number => (value < 0 ? -2 * value - 1 : 2 * value);
const toSigned = (value: number): number => (value % 2 === 0 ? value / 2 : (-1 - value) / 2);

/**
 * Calls `visit` with each row from the second `from` on, oldest first. The row's object is used
 * again.
 */
export function eachRow(series: TimeSeries, visit: (row: StepCounts) => void, from = 0): void {
  const { packed, length, oldLength, oldUntil } = series;
  const row = { second: from > oldUntil ? oldUntil : 0, in: 0, done: 0, failed: 0, growth: 0 };
  let position = from > oldUntil ? oldLength : 0;
  // Several times as fast as `VarintReader`, whose checks these bytes do not need.
  const read = (): number => {
    const byte = packed[position++]!;
    return byte < 0x80 ? byte : byte - 0x80 + 0x80 * read();
  };
  while (position < length) {
    row.second += read();
    row.in = read();
    row.failed = read();
    row.growth = toSigned(read());
    row.done = row.in - row.growth - toSigned(read());
    if (row.second >= from) {
      visit(row);
    }
  }
  if (series.second >= from) {
    visit(series);
  }
}

/** Makes `second` the newest row. It must not lie before the present one. */
export function advanceSeries(series: TimeSeries, second: number): TimeSeries {
  if (second === series.second) {
    return series;
  }
  if (series.length + rowBytesMax > series.packed.length) {
    repack(series, second, (visit) => eachRow(series, visit));
  }
  pack(series, second);
  return series;
}

/** Adds the rows of `other` to a series, with or without their accepted messages. */
export function addSeries(series: TimeSeries, other: TimeSeries, withIn: boolean): void {
  const rows: StepCounts[] = [];
  for (const one of [series, other]) {
    eachRow(one, (row) => rows.push({ ...row, in: withIn || one === series ? row.in : 0 }));
  }
  rows.sort((a, b) => a.second - b.second);
  repack(series, rows.at(-1)!.second, (visit) => rows.forEach(visit));
}

/** The memory of a series, as measured: its objects, its rows, its markers and its causes. */
export const seriesBytes = ({ packed, marks, causes }: TimeSeries): number =>
  440 + packed.length + 80 * marks.length + 280 * causes.length;

/** Drops the older half of a partition's time since `since`, in ms. Returns the new start. */
export function dropOlderHalf(
  total: TimeSeries,
  byId: Map<number, TimeSeries>,
  since: number,
): number {
  const kept = Math.ceil(Math.min(keptSeconds, total.second - Math.floor(since / 1000)) / 2) - 1;
  // No merged row may reach across the cut, because a user's sums are the total without the series
  // hidden from them.
  const { stepSeconds } = tiers.find((tier) => kept < tier.keptSeconds)!;
  const from = Math.ceil((total.second - kept) / stepSeconds) * stepSeconds;
  for (const [id, { second }] of byId) {
    if (second < from) {
      byId.delete(id);
    }
  }
  for (const series of [advanceSeries(total, Math.max(from, total.second)), ...byId.values()]) {
    if (series.length > 0 && new VarintReader(series.packed).read() < from) {
      repack(series, series.second, (visit) => eachRow(series, visit, from));
    }
    if (series.marks.length > 0) {
      series.marks = series.marks.filter(({ at }) => at >= from * 1000);
    }
    if (series.causes.length > 0) {
      series.causes = series.causes.filter(({ lastAt }) => lastAt >= from * 1000);
    }
  }
  return from * 1000;
}

/** Packs the newest row, and begins an empty one. */
function pack(series: TimeSeries, next: number): void {
  const { second, packedUntil, failed, growth } = series;
  // The messages that ended without an ack are few, so their number is shorter than `done`.
  const unacked = series.in - series.done - growth;
  for (let rest of [
    second - packedUntil,
    series.in,
    failed,
    toUnsigned(growth),
    toUnsigned(unacked),
  ]) {
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) {
      series.packed[series.length++] = (rest % 0x80) + 0x80;
    }
    series.packed[series.length++] = rest;
  }
  series.packedUntil = second;
  series.second = next;
  series.in = series.done = series.failed = series.growth = 0;
}

const scratch = new Uint8Array(
  rowBytesMax * sumOf(tiers, (one) => one.keptSeconds / one.stepSeconds + 3),
);

/**
 * Replaces the rows of a series, merged into the steps that their age allows. It leaves space for
 * more rows.
 */
function repack(
  series: TimeSeries,
  now: number,
  rows: (visit: (row: StepCounts) => void) => void,
): void {
  const merged = Object.assign(newSeries(0), { packed: scratch });
  rows((row) => {
    const step = tiers.find((tier) => now - row.second < tier.keptSeconds)?.stepSeconds;
    if (step === undefined) {
      return;
    }
    const second = row.second - (row.second % step);
    if (merged.second === 0) {
      merged.second = second;
    } else if (second > merged.second) {
      pack(merged, second);
    }
    if (step > 1) {
      merged.oldLength = merged.length;
      merged.oldUntil = merged.packedUntil;
    }
    merged.in += row.in;
    merged.done += row.done;
    merged.failed += row.failed;
    merged.growth += row.growth;
  });
  // The spare space varies, so that equally busy queues are not all repacked in the same second.
  const packed = new Uint8Array(
    merged.length + 64 + Math.floor((Math.random() * merged.length) / 8),
  );
  packed.set(scratch.subarray(0, merged.length));
  Object.assign(series, { ...merged, packed, marks: series.marks, causes: series.causes });
}

const markersMax = 8;
/** An operation may take several entries or partitions. Equal markers within this time are one. */
export const sameMarkerMs = 5_000;

export function addMarker(series: TimeSeries, what: string, at: number): void {
  const last = series.marks.at(-1);
  if (last?.what !== what || at - last.at > sameMarkerMs) {
    series.marks = [...series.marks.slice(1 - markersMax), { at, what }];
  }
}

export const causesMax = 5;
/** A cause that returns after this time is a new incident. */
const quietMs = 3_600_000;

/** Counts a failed attempt. Errors of the same pattern have one cause. */
export function addFailure(series: TimeSeries, text: string, at: number): void {
  let cause = series.causes.find(({ error }) => error === text);
  // The copy lets go of the whole text, which may be a long stack trace.
  const error = cause?.error ?? Buffer.from(errorLine(text)).toString();
  const key = cause?.key ?? crc32(errorPattern(text)) >> 2;
  cause ??= series.causes.find((one) => one.key === key);
  if (cause === undefined || at - cause.lastAt > quietMs) {
    const weight = ({ count, lastAt }: FailureCause) => (at - lastAt > quietMs ? 0 : count);
    const others = series.causes
      .filter((one) => one.key !== key)
      .sort((a, b) => weight(b) - weight(a));
    if (others.every((one) => weight(one) === 0)) {
      addMarker(series, 'failing', at);
    }
    cause = { key, error, count: 0, firstAt: at, lastAt: at };
    series.causes = others.slice(0, causesMax - 1).concat(cause);
  }
  if (cause.error !== error) {
    cause.error = mergeErrors(cause.error, error);
  }
  cause.count += 1;
  cause.lastAt = at;
}
