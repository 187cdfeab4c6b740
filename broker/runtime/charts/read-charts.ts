import type { ChartMeasure } from '../../../proto/shared/diagnosis/chart-spans.ts';
import type { PackedReadings } from '../../core/diagnosis/trends/workload-readings.ts';
import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { ChartedPartitionState, encodeCharts, type PartitionCharts } from './partition-charts.ts';
import { eachRow, type FailureCause, type StepCounts, type TimeSeries } from './time-series.ts';

/**
 * Selects one queue, subscription or topic, or else the whole partition without the `hidden` ones.
 */
interface Selection {
  readonly id?: number | undefined;
  readonly hidden?: readonly number[] | undefined;
}
type Period = Readonly<Record<'from' | 'until', number>>;

/** Asks for the steps of the period [from, until), in seconds since 1970. */
export interface ChartRead extends Selection, Period {
  readonly stepSeconds: number;
}

/** One partition's share of chart data. A step about which nothing is known is null. */
export interface ChartPart extends Record<ChartMeasure, (number | null)[]> {
  readonly marks: readonly { readonly id: number; readonly at: number; readonly what: string }[];
  readonly causes: readonly FailureCause[];
  /** The leader's series, if one queue or subscription was selected. */
  readonly readings?: PackedReadings | undefined;
}

export const chartsOf = (state: DataPartitionState | undefined) =>
  state instanceof ChartedPartitionState ? state.charts : undefined;
export const copyOfCharts = (state: DataPartitionState) =>
  state instanceof ChartedPartitionState ? encodeCharts(state.charts) : undefined;

/**
 * Sums up the selected rows by step. `growth` has one more element, for everything after the
 * period.
 */
function countSteps(state: DataPartitionState, { total, byId }: PartitionCharts, read: ChartRead) {
  const { id, hidden = [], from, until, stepSeconds } = read;
  const length = Math.ceil((until - from) / stepSeconds);
  const zeros = () => new Array<number>(length + 1).fill(0);
  const sums = { in: zeros(), done: zeros(), failed: zeros(), growth: zeros() };
  const add = (series: TimeSeries | undefined, sign: number, inSign = sign) => {
    const count = (row: StepCounts) => {
      const step = row.second < until ? Math.floor((row.second - from) / stepSeconds) : length;
      sums.in[step]! += inSign * row.in;
      sums.done[step]! += sign * row.done;
      sums.failed[step]! += sign * row.failed;
      sums.growth[step]! += sign * row.growth;
    };
    if (series !== undefined && series.second >= from) {
      eachRow(series, count, from);
    }
  };
  add(id === undefined ? total : byId.get(id), 1);
  // A published message is counted once, for its topic.
  for (const other of hidden) {
    add(byId.get(other), -1, state.groups.get(other)?.isSubscription ? 0 : -1);
  }
  return { ...sums, length };
}

/** Reads chart data from a replica that is complete until the time `knownUntil`. */
export function chartPart(
  state: DataPartitionState,
  read: ChartRead,
  knownUntil: number,
): ChartPart | undefined {
  const charts = chartsOf(state);
  if (charts === undefined) {
    return undefined;
  }
  const { id, hidden = [], from, stepSeconds } = read;
  const { length, growth, ...sums } = countSteps(state, charts, read);
  const liveOf = (group: number) => state.groups.get(group)?.live ?? 0;
  // The backlog is worked out backwards from the present one, so a backlog that never changes needs
  // no rows.
  const backlog = growth.map(() => 0);
  backlog[length] =
    id === undefined
      ? hidden.reduce((live, other) => live - liveOf(other), state.liveTotal)
      : liveOf(id);
  for (let step = length - 1; step >= 0; step--) {
    backlog[step] = backlog[step + 1]! - growth[step + 1]!;
  }
  const gaps = [
    [Number.NEGATIVE_INFINITY, charts.since],
    ...charts.gaps,
    [knownUntil, Number.POSITIVE_INFINITY],
  ];
  const isKnown = Array.from({ length }, (_, step) => {
    const start = (from + step * stepSeconds) * 1000;
    return !gaps.some(([first, last]) => first! < start && start + stepSeconds * 1000 <= last!);
  });
  const known = (counts: number[]) => isKnown.map((is, step) => (is ? counts[step]! : null));
  const skipped = new Set(hidden);
  const marks: ChartPart['marks'][number][] = [];
  for (const one of id === undefined ? charts.byId.keys() : [id]) {
    for (const marker of charts.byId.get(one)?.marks ?? []) {
      if (marker.at >= from * 1000 && !skipped.has(one)) {
        marks.push({ id: one, ...marker });
      }
    }
  }
  return {
    backlog: known(backlog),
    in: known(sums.in),
    done: known(sums.done),
    failed: known(sums.failed),
    marks: marks.sort((a, b) => a.at - b.at).slice(-markersMax),
    causes: charts.byId.get(id ?? -1)?.causes ?? [],
  };
}

/** The most markers in one response. */
export const markersMax = 100;

/** The messages in and out of each second, for lists and totals. An empty list stands for zeros. */
export function trafficOf(
  { log, now }: { log: { state: DataPartitionState }; now: number },
  span: Period,
  of: Selection,
) {
  const charts = chartsOf(log.state);
  const since = Math.min(now, charts?.gaps.at(-1)?.[1] ?? charts?.since ?? now);
  const known = { from: Math.ceil(since / 1000), until: Math.floor(now / 1000) };
  if (charts === undefined || (of.id !== undefined && !charts.byId.has(of.id))) {
    return { known, in: [], out: [] };
  }
  const sums = countSteps(log.state, charts, { ...span, ...of, stepSeconds: 1 });
  return { known, in: sums.in.slice(0, -1), out: sums.done.slice(0, -1) };
}
