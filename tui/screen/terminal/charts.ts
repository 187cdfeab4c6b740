import { trafficSecondsMax } from '../../../proto/list-search.ts';
import type { Size } from './box.ts';
import { type Line, span, spread } from './line.ts';
import { formatCount, formatRate } from './numbers.ts';

/** The number of messages in each second, oldest first. `null` is a second about which nothing is known. */
export type Samples = readonly (number | null)[];

/** One direction of traffic. */
export interface Series {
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

export const scaledRateLine = (series: readonly Series[], seconds: number): Line => [
  span(`top ${formatCount(topOf(series, seconds))}/s`, 'muted'),
  ...rateLine(series, seconds),
];

/** A heading, then a chart for each series. A bar is one second, and the heading gives the top of the common scale. */
export function chartLines(series: readonly Series[], { width, height }: Size): Line[] {
  const seconds = Math.min(trafficSecondsMax, width - 6);
  const top = roundUp(topOf(series, seconds));
  const rates = series.map(({ name, perSecond }) => span(` ${name} ${formatRate(perSecond)}/s `, `chart-${name}`));
  const rows = Math.max(1, Math.floor((height - 1) / series.length));
  return [
    spread(rates, [span(`${seconds} s, top ${formatCount(top)}/s`, 'muted')], seconds + 5),
    ...series.flatMap(({ name, samples }) =>
      bars(lastOf(samples, seconds), top, rows).map((text, row) => [
        span(` ${row === rows - 1 ? name : ''}`.padEnd(5), 'muted'),
        span(text, `chart-${name}`),
      ]),
    ),
  ];
}

/** Rounds up to 1, 2, 5, 10, 20 and so on, which keeps a scale steady. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, value)));
  return power * [1, 2, 5, 10].find((step) => step * power >= value)!;
}

interface Rates {
  readonly inPerSecond: number;
  readonly outPerSecond: number;
}

export const inAndOut = (rates: Rates, traffic: Record<'in' | 'out', Samples> | undefined): Series[] => [
  { name: 'in', perSecond: rates.inPerSecond, samples: traffic?.in ?? [] },
  { name: 'out', perSecond: rates.outPerSecond, samples: traffic?.out ?? [] },
];
