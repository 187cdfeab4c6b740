import { timeOfDayText } from '../../../text/number-text.ts';
import { clamp, type Size } from '../../terminal/areas-and-borders.ts';
import {
  curveRows,
  labelLine,
  type Stroke,
  scaleLabel,
  timeTicks,
  zoneName,
} from '../../terminal/chart-curves.ts';
import { type Line, span } from '../../terminal/styled-line.ts';
import { fitText, textWidth } from '../../terminal/text-width.ts';

/** The least number of messages that shows a rhythm. */
export const rhythmMessages = 5;

/**
 * The longest time between two messages that is no silence: three usual gaps, and at least ten
 * seconds. Undefined if the ascending `times` have no rhythm, as with a door's sensor or a burst.
 */
export function longestUsualGap(times: readonly number[]): number | undefined {
  const gaps = times.slice(1).map((at, index) => at - times[index]!);
  const median = gaps.toSorted((a, b) => a - b)[gaps.length >> 1] ?? 0;
  const usual = gaps.filter((gap) => gap > median / 2 && gap < 2 * median);
  const hasRhythm =
    times.length >= rhythmMessages && median >= 50 && usual.length >= 0.75 * gaps.length;
  return hasRhythm ? Math.max(3 * median, 10_000) : undefined;
}

/** A field's text in each of the messages, oldest first. */
interface FieldTexts {
  readonly name: string;
  readonly texts: readonly string[];
}

const switchStates = new Map(Object.entries({ true: 1, on: 1, false: 0, off: 0 }));
/** A number, perhaps with a unit: `21.5`, `80%`, `230 V`. */
const numberPattern =
  /^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d{1,2})?)(?:\s*(?:%|°[CF]?)|\s+[\p{L}/]{0,5})?$/iu;
const numberOf = (text: string): number =>
  switchStates.get(text.toLowerCase()) ?? Number(numberPattern.exec(text)?.[1]);

/**
 * The ends of a scale. It leaves out the few values that lie far from all others, so that they
 * flatten nothing.
 */
function scaleOf(numbers: readonly number[]): {
  low: number;
  high: number;
  least: number;
  most: number;
} {
  const sorted = numbers.filter(Number.isFinite).sort((a, b) => a - b);
  const least = sorted[0]!;
  const most = sorted.at(-1)!;
  const spared = sorted.length < 8 ? 0 : Math.ceil(sorted.length / 20);
  const low = sorted[spared]!;
  const high = sorted.at(-1 - spared)!;
  const far = high > low ? 4 * (high - low) : Infinity;
  return {
    low: low - least > far ? low : least,
    high: most - high > far ? high : most,
    least,
    most,
  };
}

function seriesOf({ name, texts }: FieldTexts) {
  const numbers = texts.map(numberOf);
  const text = texts.at(-1)!;
  const isSwitch = switchStates.has(text.toLowerCase());
  const { low, high, least, most } = scaleOf(numbers);
  const label = (end: number, extreme: number): string =>
    isSwitch
      ? texts[numbers.indexOf(end)]!
      : `${end}${end === extreme ? '' : `, spike ${extreme}`}`;
  const top = label(high, most);
  const bottom = label(low, least);
  const range =
    low < high ? `${bottom}${isSwitch || low < 0 || least < low ? ' to ' : '–'}${top}` : '';
  // A spike gets a quarter of the scale beyond its end.
  const margin = (high - low) / 4;
  const from = least < low ? low - margin : low;
  const until = most > high ? high + margin : high;
  return { name, text, numbers, isSwitch, from, until, top, bottom, range };
}

/**
 * The position of a message in dots from the left, and whether a line leads to it from the message
 * before.
 */
interface Point {
  readonly x: number;
  readonly isJoined: boolean;
}

/**
 * Draws a line through a series. A missing number is a gap, and a switch keeps its state until the
 * next message.
 */
function plot(
  series: ReturnType<typeof seriesOf>,
  points: readonly Point[],
  height: number,
): string[] {
  const { from, until, isSwitch } = series;
  // The last point is the present, and has the last number.
  const numbers = [
    ...series.numbers,
    points.at(-1)!.isJoined ? series.numbers.at(-1)! : Number.NaN,
  ];
  // The highest dots stay empty, as a gap to the plot above.
  const levels = numbers.map((number) =>
    until > from ? (4 * height - 2) * clamp((number - from) / (until - from), 0, 1) : 1,
  );
  const strokes = new Array<Stroke>(points.at(-1)!.x + 1).fill(null);
  for (const [index, { x: endX, isJoined }] of points.entries()) {
    if (Number.isNaN(numbers[index])) {
      continue;
    }
    const start = isJoined && Number.isFinite(numbers[index - 1]) ? index - 1 : index;
    const startX = points[start]!.x;
    const levelAt = (x: number) => {
      const share = isSwitch ? Number(x > endX) : clamp((x - startX) / (endX - startX), 0, 1);
      return Math.round(levels[start]! + (levels[index]! - levels[start]!) * share);
    };
    for (let x = startX; x <= endX; x++) {
      const ends = [levelAt(x - 0.5), levelAt(x + 0.5), ...(strokes[x] ?? [])];
      strokes[x] = [Math.min(...ends), Math.max(...ends)];
    }
  }
  return curveRows(strokes, height);
}

/**
 * Places the messages, and then the present. Without a rhythm, nothing is known about the time
 * after the last one.
 */
function pointsOf(times: readonly number[], until: number, columns: number): Point[] {
  const gapMax = longestUsualGap(times);
  const from = times[0]!;
  return [...times, until].map((at, index) => ({
    x: Math.round(((at - from) / (until - from)) * (2 * columns - 1)),
    isJoined: gapMax === undefined ? index < times.length : at - times[index - 1]! <= gapMax,
  }));
}

/**
 * Draws each field whose latest text is a number or a switch, above one time axis that ends now.
 */
export function plotLines(
  fields: readonly FieldTexts[],
  times: readonly number[],
  { width, height }: Size,
  now: number,
): Line[] {
  const series = fields
    .filter(({ texts }) => Number.isFinite(numberOf(texts.at(-1)!)))
    .map(seriesOf);
  if (series.length === 0) {
    return [];
  }
  const [nameWidth = 0, textWide = 0, rangeWidth = 0] = (['name', 'text', 'range'] as const).map(
    (field) =>
      Math.min(Math.floor(width / 3.5), Math.max(...series.map((one) => textWidth(one[field])))),
  );
  const left = nameWidth + textWide + 5;
  const columns = Math.max(4, width - left - rangeWidth - 2);
  const from = times[0]!;
  const until = Math.max(now, times.at(-1)! + 1);
  const points = pointsOf(times, until, columns);
  const changing = series.filter(({ range }) => range !== '').length;
  const rows = clamp(
    Math.floor((height - 2 * (series.length - changing) - 1) / Math.max(1, changing)),
    1,
    5,
  );
  const plots = series.flatMap((one) => {
    const { name, text, top, bottom, range, isSwitch } = one;
    const drawn = plot(
      one,
      points,
      range === '' ? 1 : Math.min(rows, isSwitch ? 2 : Math.max(2, rows - 1)),
    );
    const lines = drawn.map((dots, row) => [
      span(` ${fitText(row === 0 ? name : '', nameWidth)}  `, 'json-name'),
      span(`${fitText(row === 0 ? text : '', textWide, 'right')}  `, 'title'),
      span(dots, 'chart-in'),
      drawn.length === 1 ? span(` ${range}`, 'muted') : scaleLabel(row, drawn.length, top, bottom),
    ]);
    return rows > 2 ? [...lines, []] : lines;
  });
  const ticks = until - from < 2_000 ? [] : timeTicks(from, until, columns);
  const shown =
    ticks.length > 0 ? ticks : [{ text: span(`└${timeOfDayText(from)}`, 'muted'), column: 0 }];
  const axis = [
    { text: span(zoneName(until), 'muted'), column: 1 },
    { text: span('now', 'muted'), column: left + columns - 3 },
    ...shown.map(({ text, column }) => ({ text, column: left + column })),
  ];
  return [...(plots.at(-1)!.length === 0 ? plots.slice(0, -1) : plots), labelLine(axis, width)];
}
