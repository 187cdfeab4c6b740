import type { Measure } from '../../../proto/history-spans.ts';
import type { Size } from './box.ts';
import { type Line, overlayLine, type Span, span } from './line.ts';
import { clamp, formatRate, formatShort, formatTime } from './numbers.ts';
import { truncateText } from './text.ts';

/** The number of messages in each second, oldest first. `null` is a second about which nothing is known. */
export type Samples = readonly (number | null)[];

/** One direction of traffic. */
interface Series {
  readonly name: 'in' | 'out';
  readonly perSecond: number;
  readonly samples: Samples;
}

const eighths = ' ▁▂▃▄▅▆▇█';
const unknown = '·';

const highest = (samples: Samples): number => Math.max(0, ...samples.map((sample) => sample ?? 0));
const lastOf = (samples: Samples, count: number): Samples =>
  Array.from({ length: count }, (_, index) => samples[samples.length - count + index] ?? null);

const topOf = (series: readonly Series[], seconds: number): number =>
  highest(series.flatMap(({ samples }) => lastOf(samples, seconds)));

/** Draws a bar for each sample, the top row first. Zero is a thin line, and any traffic is higher than that. */
function bars(samples: Samples, top: number, height: number): string[] {
  // A full block in a one-row chart would touch the row above.
  const steps = height === 1 ? 7 : 8 * height;
  return Array.from({ length: height }, (_, row) => {
    const below = (height - 1 - row) * 8;
    const cell = (sample: number | null): string => {
      if (sample === null) return below === 0 ? unknown : ' ';
      const level = sample === 0 ? 1 : Math.max(2, Math.round((sample / top) * steps));
      return eighths[Math.max(0, Math.min(8, level - below))]!;
    };
    return samples.map(cell).join('');
  });
}

/** The last minute in twelve bars. Each shows the busiest of its five seconds. Empty if nothing came. */
export function minuteSparkline(samples: Samples): string {
  const minute = lastOf(samples, 60);
  const parts = Array.from({ length: 12 }, (_, index) => minute.slice(5 * index, 5 * index + 5));
  const peaks = parts.map((part) => (part.every((sample) => sample === null) ? null : highest(part)));
  return highest(minute) === 0 ? '' : bars(peaks, highest(minute), 1)[0]!;
}

/** Rates in one row, each with a chart of `seconds` bars. The charts share one scale. */
export function rateLine(series: readonly Series[], seconds: number): Line {
  const top = topOf(series, seconds);
  return series.flatMap(({ name, perSecond, samples }) => [
    span(`  ${name} `, 'muted'),
    span(seconds === 0 ? '' : `${bars(lastOf(samples, seconds), top, 1)[0]} `, `chart-${name}`),
    span(`${formatRate(perSecond)}/s`),
  ]);
}

/** The figures of a period. `from` is in ms since 1970. The samples are messages per second, except the backlog. */
export interface Chart {
  readonly from: number;
  readonly stepSeconds: number;
  readonly series: readonly { readonly name: Measure; readonly samples: Samples }[];
  readonly marks: readonly { readonly at: number; readonly text: string }[];
}

const tokens = { backlog: 'accent', in: 'chart-in', done: 'chart-out', failed: 'danger' } as const;
const labelWidth = 16;

function mean(samples: Samples): number | null {
  const known = samples.filter((sample) => sample !== null);
  return known.length === 0 ? null : known.reduce((sum, sample) => sum + sample) / known.length;
}

/** Stretches or squeezes each series to `columns` bars. The rates share one scale, so that they can be compared. */
function plots({ series, stepSeconds }: Chart, columns: number) {
  const fitted = series.map(({ name, samples }) => {
    const stepAt = (column: number) => Math.floor((column * samples.length) / columns);
    const parts = Array.from({ length: columns }, (_, x) =>
      samples.slice(stepAt(x), Math.max(stepAt(x) + 1, stepAt(x + 1))),
    );
    const isRate = name !== 'backlog';
    const text = (value: number | null) =>
      value === null ? '?' : isRate ? `${formatRate(value)}/s` : formatShort(value);
    const now = text(mean(samples.slice(isRate && stepSeconds === 1 ? -5 : -1)));
    return {
      label: isRate ? name : 'waiting',
      isRate,
      now,
      peak: text(highest(samples)),
      values: parts.map(mean),
      token: tokens[name],
    };
  });
  return fitted.map((plot) => {
    const top = highest(fitted.flatMap(({ isRate, values }) => (isRate === plot.isRate ? values : [])));
    const isFlat = highest(plot.values) === 0;
    return {
      ...plot,
      isFlat,
      token: isFlat ? 'muted' : plot.token,
      draw: (rows: number) => bars(plot.values, roundUp(top), rows),
    } as const;
  });
}

/** All series in one row, each with its present value. */
export function sparkLine(chart: Chart, width: number): Line {
  const columns = Math.max(0, Math.floor(width / chart.series.length) - 13);
  return plots(chart, Math.min(40, columns)).flatMap(({ label, now, token, draw }, index) => [
    span(`${index === 0 ? '' : '  '}${label} `, 'muted'),
    span(draw(1)[0]!, token),
    span(` ${now}`),
  ]);
}

/** Draws the marks, the series with their present and highest values, and the time axis. Zeros take only one row. */
export function chartLines(chart: Chart, { width, height }: Size): Line[] {
  const columns = width - labelWidth - 1;
  const all = plots(chart, columns);
  const hasMarkRow = height > 2 * all.length;
  const tall = all.some(({ isFlat }) => !isFlat) ? all.filter(({ isFlat }) => !isFlat) : all;
  const spare = Math.max(0, height - all.length - (hasMarkRow ? 2 : 1));
  const lines = all.flatMap((plot) => {
    const place = tall.indexOf(plot);
    const rows = 1 + (place < 0 ? 0 : Math.ceil((spare - place) / tall.length));
    const now = [span(` ${plot.label}`.padEnd(8), plot.token), span(`${plot.now} `.padStart(8), 'title')];
    const peak = (row: number) => (row === rows - 2 && !plot.isFlat ? `peak ${plot.peak} ` : '').padStart(labelWidth);
    const label = (row: number) => (row === rows - 1 ? now : [span(peak(row), 'muted')]);
    return plot.draw(rows).map((text, row) => [...label(row), span(text, plot.token)]);
  });
  const [marks, times] = axisTexts(chart, columns);
  if (!hasMarkRow) return [...lines, placeTexts([...marks, ...times], width)];
  return [placeTexts(marks, width), ...lines, placeTexts(times, width)];
}

/** A text, and the columns at which it may begin. */
type Floating = readonly [text: Span, ...columns: number[]];

/** The marks and the times of the axis, most important first: the arrows, then the texts of the newest marks. */
function axisTexts({ from, stepSeconds, series, marks }: Chart, columns: number): [Floating[], Floating[]] {
  const columnMs = (series[0]!.samples.length * stepSeconds * 1000) / columns;
  const columnOf = (at: number) => labelWidth + clamp(Math.floor((at - from) / columnMs), 0, columns - 1);
  const arrows = marks.map(({ at }): Floating => [span('▼', 'warn'), columnOf(at)]);
  const texts = marks.toReversed().map(({ at, text }): Floating => {
    const words = ` ${truncateText(text, 30)} `;
    return [span(words, 'warn'), columnOf(at) + 1, columnOf(at) - words.length];
  });
  const times = Array.from({ length: Math.ceil(columns / 16) }, (_, index): Floating => {
    const time = formatTime(from + 16 * index * columnMs).slice(0, stepSeconds === 1 ? 8 : 5);
    return [span(`└${time} `, 'muted'), labelWidth + 16 * index];
  });
  return [arrows.concat(texts), [[span('now', 'muted'), labelWidth + columns - 3], ...times]];
}

/** Puts each text at the first of its columns where it covers no earlier text. Without one, the text is left out. */
function placeTexts(texts: readonly Floating[], width: number): Line {
  const taken = new Array<boolean>(width).fill(false);
  let line: Line = [span(' '.repeat(width))];
  for (const [text, ...columns] of texts) {
    const start = columns.find((first) => [...text.text].every((_, index) => taken[first + index] === false));
    if (start === undefined) continue;
    taken.fill(true, start, start + text.text.length);
    line = overlayLine(line, start, [text]);
  }
  return line;
}

/** Rounds up to a round number, which keeps a scale steady and leaves some space above the bars. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value || 1));
  return power * [1.2, 1.5, 2, 3, 4, 6, 8, 12].find((step) => step * power > 1.1 * value)!;
}

interface Rates {
  readonly inPerSecond: number;
  readonly outPerSecond: number;
}

export const inAndOut = (rates: Rates, traffic: Record<'in' | 'out', Samples> | undefined): Series[] => [
  { name: 'in', perSecond: rates.inPerSecond, samples: traffic?.in ?? [] },
  { name: 'out', perSecond: rates.outPerSecond, samples: traffic?.out ?? [] },
];
