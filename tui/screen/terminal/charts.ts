import type { ChartMeasure, TimeMeasure } from '../../../proto/shared/diagnosis/chart-spans.ts';
import { formatRunTime } from '../../../proto/shared/diagnosis/format-text.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { shortNumberText, shortRateText } from '../../text/number-text.ts';
import { clamp, type Size } from './areas-and-borders.ts';
import {
  type AxisLabel,
  curveRows,
  labelLine,
  type Stroke,
  scaleLabel,
  timeTicks,
  unknownSign,
  zoneName,
} from './chart-curves.ts';
import { fitLine, type Line, span } from './styled-line.ts';
import { textWidth, truncateText } from './text-width.ts';

/**
 * The number of messages in each second, oldest first. `null` is a second about which nothing is
 * known.
 */
export type Samples = readonly (number | null)[];

/** One direction of traffic. */
interface ChartSeries {
  readonly name: 'in' | 'out';
  readonly perSecond: number;
  readonly samples: Samples;
}

const highest = (samples: Samples): number => Math.max(0, ...samples.map((sample) => sample ?? 0));
const lastOf = (samples: Samples, count: number): Samples =>
  Array.from({ length: count }, (_, index) => samples[samples.length - count + index] ?? null);

const topOf = (series: readonly ChartSeries[], seconds: number): number =>
  highest(series.flatMap(({ samples }) => lastOf(samples, seconds)));

/**
 * The height of a sample, from 0 to `highestLevel`. Only zero is at the bottom, so that any traffic
 * shows.
 */
const levelOf = (sample: number, top: number, highestLevel: number): number =>
  sample > 0 ? clamp(Math.round((sample / top) * highestLevel), 1, highestLevel) : 0;

/**
 * Draws a bar for each sample in one row. Blocks have more heights than Braille. A full one would
 * touch the row above.
 */
const bars = (samples: Samples, top: number): string =>
  samples
    .map((sample) => (sample === null ? unknownSign : '▁▂▂▃▄▅▆▇'[levelOf(sample, top, 7)]))
    .join('');

/**
 * The last minute in twelve bars. Each shows the busiest of its five seconds. Empty if nothing
 * came.
 */
export function minuteSparkline(samples: Samples): string {
  const minute = lastOf(samples, 60);
  const parts = Array.from({ length: 12 }, (_, index) => minute.slice(5 * index, 5 * index + 5));
  const peaks = parts.map((part) =>
    part.every((sample) => sample === null) ? null : highest(part),
  );
  return highest(minute) === 0 ? '' : bars(peaks, highest(minute));
}

/** Rates in one row, each with a chart of `seconds` bars. The charts share one scale. */
export function rateLine(series: readonly ChartSeries[], seconds: number): Line {
  const top = topOf(series, seconds);
  return series.flatMap(({ name, perSecond, samples }) => [
    span(`  ${name} `, 'muted'),
    span(seconds === 0 ? '' : `${bars(lastOf(samples, seconds), top)} `, `chart-${name}`),
    span(`${shortRateText(perSecond)}/s`),
  ]);
}

/**
 * The stats of a period. `from` is in ms since 1970. The samples are messages per second, the
 * backlog, or ms.
 */
export interface Chart {
  readonly from: number;
  readonly stepSeconds: number;
  readonly series: readonly {
    readonly name: ChartMeasure | TimeMeasure;
    readonly samples: Samples;
  }[];
  readonly markers: readonly { readonly at: number; readonly text: string }[];
  /**
   * The number beside the backlog's curve, if the pane has its own count. The last sample is up to
   * a step older.
   */
  readonly waitingText?: string | undefined;
}

type Series = Chart['series'][number];

const tokens = {
  backlog: 'chart-backlog',
  in: 'chart-in',
  done: 'chart-out',
  failed: 'chart-failed',
} as const;
const timeStyles = {
  waitMs: { label: 'wait', token: 'chart-backlog' },
  runMs: { label: 'run', token: 'chart-out' },
} as const;
/** The lowest top of a backlog's scale, so that a few messages do not fill a chart. */
const backlogTopMin = 20;
const timeUnits = [3_600_000, 60_000, 1_000, 1];
/**
 * The columns beside a curve: before it for its name and present value, and after it for its scale.
 */
const labelWidth = 15;
const scaleWidth = 8;
/** The width from which four or more curves stand in two columns, and so are twice as tall. */
const twoColumnsMin = 108;

/** Whether a series is one of the two that share their scale and their height. */
const isThroughput = ({ name }: Series): boolean => name === 'in' || name === 'done';

function mean(samples: Samples): number | null {
  const known = samples.filter((sample) => sample !== null);
  return known.length === 0 ? null : sumOf(known) / known.length;
}

/**
 * The period of a chart, cut into equal slots. Slots are fixed in time, so a curve keeps its shape
 * while it moves.
 */
function slotsOf({ from, stepSeconds, series }: Chart, count: number) {
  const periodMs = series[0]!.samples.length * stepSeconds * 1_000;
  const slotMs = periodMs / count;
  const until = Math.ceil((from + periodMs) / slotMs) * slotMs;
  return { from: until - periodMs, until, slotMs };
}

/**
 * Fits a series into `count` slots. A slot shows its highest sample. Between two samples, the curve
 * is straight.
 */
function fitted(chart: Chart, samples: Samples, count: number): Samples {
  const { from, slotMs } = slotsOf(chart, count);
  const indexAt = (slot: number) =>
    (from + slot * slotMs - chart.from) / (1_000 * chart.stepSeconds) - 0.5;
  return Array.from({ length: count }, (_, slot) => {
    const inside = samples.slice(
      Math.max(0, Math.ceil(indexAt(slot))),
      Math.ceil(indexAt(slot + 1)),
    );
    if (inside.length > 0) {
      return mean(inside) === null ? null : highest(inside);
    }
    const index = clamp(indexAt(slot + 0.5), 0, samples.length - 1);
    const before = samples[Math.floor(index)] ?? null;
    const after = samples[Math.ceil(index)] ?? null;
    return before === null || after === null
      ? samples[Math.round(index)]!
      : before + (after - before) * (index % 1);
  });
}

/** The name, the present value, the top and the colour of a series. */
function describe(chart: Chart, series: Series) {
  const { stepSeconds, waitingText } = chart;
  const { name, samples } = series;
  if (name === 'waitMs' || name === 'runMs') {
    return describeTimes(name, samples);
  }
  const isRate = name !== 'backlog';
  const unit = isRate ? '/s' : '';
  const now = mean(samples.slice(isRate && stepSeconds === 1 ? -5 : -1));
  const onScale = isThroughput(series) ? chart.series.filter(isThroughput) : [series];
  const peak = highest(onScale.flatMap((each) => each.samples));
  const top = roundUp(Math.max(peak, isRate ? 0 : backlogTopMin) || 1);
  const nowText = now === null ? '?' : shortNumberText(now, isRate) + unit;
  return {
    label: isRate ? name : 'backlog',
    now: isRate ? nowText : (waitingText ?? nowText),
    top,
    topText: (top < 1 ? String(top) : shortNumberText(top).replace('.0', '')) + unit,
    token: highest(samples) === 0 ? 'muted' : tokens[name],
  } as const;
}

/** The same for a series of times. Its present value is that of the latest jobs. */
function describeTimes(name: TimeMeasure, samples: Samples) {
  const latest = samples.findLast((sample) => sample !== null) ?? null;
  const longest = Math.max(1, highest(samples));
  const unit = timeUnits.find((size) => longest >= size)!;
  const top = unit * roundUp(longest / unit);
  return {
    ...timeStyles[name],
    now: latest === null ? '?' : formatRunTime(latest),
    top,
    topText: formatRunTime(top),
  };
}

/** Rounds up to a round number, which keeps a scale steady. */
function roundUp(value: number): number {
  const power = Math.max(-2, Math.floor(Math.log10(value)));
  const steps = power > 0 ? [1, 1.5, 2, 3, 4, 5, 6, 8, 10] : [1, 2, 3, 4, 5, 6, 8, 10];
  return steps.map((step) => Number(`${step}e${power}`)).find((top) => top >= value)!;
}

/** All series in one row, each with its present value. */
export function sparkLine(chart: Chart, width: number): Line {
  const columns = clamp(Math.floor(width / chart.series.length) - 13, 0, 40);
  return chart.series.flatMap((series, index) => {
    const { label, now, top, token } = describe(chart, series);
    return [
      span(`${index === 0 ? '' : '  '}${label} `, 'muted'),
      span(bars(fitted(chart, series.samples, columns), top), token),
      span(` ${now}`),
    ];
  });
}

/** The series in each column of a chart. In stands above done, so that their times line up. */
function columnsOf({ series }: Chart, width: number): (readonly Series[])[] {
  if (width < twoColumnsMin || series.length < 4) {
    return [series];
  }
  const rates = series.filter((each) => isThroughput(each) || each.name === 'failed');
  const right = rates.slice(0, series.length / 2);
  return [series.filter((each) => !right.includes(each)), right];
}

const hasMarkerRow = ({ series }: Chart, height: number): boolean => height > 2 * series.length;

/** The rows that the markers and the time axis leave to the curves of a column. */
const rowsForCurves = (chart: Chart, height: number): number =>
  height - (hasMarkerRow(chart, height) ? 2 : 1);

/** The rows of a chart's lowest curve. */
export const lowestCurveRows = (chart: Chart, { width, height }: Size): number =>
  Math.floor(rowsForCurves(chart, height) / columnsOf(chart, width)[0]!.length);

/** Shares out rows. Spare rows go to in and done if both can have one, and then to the others. */
function curveHeights(column: readonly Series[], rows: number): number[] {
  const least = Math.max(1, Math.floor(rows / column.length));
  const spare = Math.max(0, rows - least * column.length);
  const pair = column.filter(isThroughput);
  const others = column.filter((series) => !pair.includes(series));
  const taller = [...(spare >= pair.length ? pair : []), ...others].slice(0, spare);
  return column.map((series) => (taller.includes(series) ? least + 1 : least));
}

/** Draws a curve for each series. Only the first column has the markers. */
export function chartLines(chart: Chart, { width, height }: Size): Line[] {
  const [first, second] = columnsOf(chart, width);
  if (second === undefined) {
    return columnLines(chart, first!, { width, height });
  }

  const half = { width: Math.floor(width / 2), height };
  const left = columnLines(chart, first!, half);
  const right = columnLines({ ...chart, markers: [] }, second, half);
  return left.map((line, row) => [...fitLine(line, half.width), ...right[row]!]);
}

/** Draws the markers, some curves and the time axis. A low chart has its markers on the axis. */
function columnLines(chart: Chart, column: readonly Series[], { width, height }: Size): Line[] {
  const columns = Math.max(1, width - labelWidth - scaleWidth);
  const rows = rowsForCurves(chart, height);
  // Curves that stand side by side are equally tall.
  const unused = column.length < chart.series.length ? rows % column.length : 0;
  const heights = curveHeights(column, rows - unused);
  const blanks = Array.from({ length: rows - sumOf(heights) }, (): Line => []);
  const curves = column.flatMap((series, index) =>
    curveLines(chart, series, { width: columns, height: heights[index]! }),
  );

  const { from, until } = slotsOf(chart, 2 * columns);
  const columnOf = (at: number) =>
    clamp(Math.floor(((at - from) / (until - from)) * columns), 0, columns - 1);
  const markers = markerLabels(
    chart.markers.map(({ at, text }) => ({ column: labelWidth + columnOf(at), text })),
    width - 1,
  );
  const axis = [
    { text: span(`time ${zoneName(until)}`, 'muted'), column: 1 },
    { text: span('now', 'muted'), column: labelWidth + columns },
    ...timeTicks(from, until, columns).map(({ text, column }) => ({
      text,
      column: labelWidth + column,
    })),
  ];
  if (!hasMarkerRow(chart, height)) {
    return [...blanks, ...curves, labelLine([...markers, ...axis], width)];
  }
  return [labelLine(markers, width), ...blanks, ...curves, labelLine(axis, width)];
}

/** Draws one series as a filled curve. `width` is that of the curve alone. */
function curveLines(chart: Chart, series: Series, { width, height }: Size): Line[] {
  const { label, now, top, topText, token } = describe(chart, series);
  // The two highest dots stay empty, as a gap to the curve above. A single row can spare only one.
  const highestLevel = Math.max(2, 4 * height - 3);
  const strokes = fitted(chart, series.samples, 2 * width).map(
    (sample): Stroke => (sample === null ? null : [0, levelOf(sample, top, highestLevel)]),
  );
  const name = [
    span(` ${label}`, token),
    span(`${now} `.padStart(labelWidth - label.length - 1), 'title'),
  ];
  return curveRows(strokes, height).map((dots, row) => [
    ...(row === 0 ? name : [span(' '.repeat(labelWidth))]),
    { ...span(dots, token), shade: 1 - (row + 0.5) / height },
    scaleLabel(row, height, topText, '0'),
  ]);
}

/** The blanks between two markers, which show to which arrow the words belong. */
const markerGap = 3;

/**
 * Gives each arrow its words. A marker that lies under the words of a newer one joins that one's
 * arrow.
 */
function markerLabels(
  markers: readonly { column: number; text: string }[],
  width: number,
): AxisLabel[] {
  const older = markers.toSorted((a, b) => a.column - b.column);
  const labels: AxisLabel[] = [];
  while (older.length > 0) {
    const { column, text } = older.pop()!;
    const end = labels.length === 0 ? width : labels.at(-1)!.column - markerGap;
    const texts = [text];
    let label = markerLabel(texts, column, end);
    while (older.length > 0 && older.at(-1)!.column >= label.column - markerGap) {
      texts.unshift(older.pop()!.text);
      label = markerLabel(texts, column, end);
    }
    labels.push(label);
  }
  return labels;
}

/**
 * An arrow at `column` with the words of its markers: after it if they end before `end`, else
 * before it.
 */
function markerLabel(texts: readonly string[], column: number, end: number): AxisLabel {
  const freeWidth = Math.min(40, Math.max(end - column, column) - 2);
  const all = texts.join(', ');
  const more = texts.length > 1 ? ` +${texts.length - 1} more` : '';
  const words =
    textWidth(all) <= freeWidth ? all : truncateText(texts.at(-1)!, freeWidth - more.length) + more;
  const wide = textWidth(words);
  if (column + 2 + wide <= end) {
    return { text: span(`▼ ${words}`), column };
  }
  return { text: span(`${words} ▼`), column: column - wide - 1 };
}

interface Rates {
  readonly inPerSecond: number;
  readonly outPerSecond: number;
}

export const inAndOutSeries = (
  rates: Rates,
  traffic: Record<'in' | 'out', Samples> | undefined,
): ChartSeries[] => [
  { name: 'in', perSecond: rates.inPerSecond, samples: traffic?.in ?? [] },
  { name: 'out', perSecond: rates.outPerSecond, samples: traffic?.out ?? [] },
];
