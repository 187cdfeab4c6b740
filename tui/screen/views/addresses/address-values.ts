import type { AddressRow } from '../../../client/client.ts';
import { bytesText, timeOfDayText } from '../../../text/numbers.ts';
import type { Message } from '../../messages/message.ts';
import { formatsOf, previewLines, summaryOf } from '../../messages/payload.ts';
import { clamp, type Size } from '../../terminal/box.ts';
import { curveRows, labelLine, type Stroke, scaleLabel, timeTicks, zoneName } from '../../terminal/curves.ts';
import { type Line, span } from '../../terminal/line.ts';
import { fitText, textWidth } from '../../terminal/text-width.ts';

/** A message of an address. If `size` is more than its bytes, the node has cut the payload. */
export type AddressValue = Message & { readonly size: number };

const decoded = new WeakMap<AddressRow, AddressValue[]>();

/** The latest messages of a row, newest first. */
export function valuesOf(row: AddressRow): AddressValue[] {
  const { address, values } = row;
  const decode = ({ payloadBase64, ...fields }: (typeof values)[number]): AddressValue => ({
    ...fields,
    address,
    contentType: '',
    isJson: false,
    bytes: Buffer.from(payloadBase64, 'base64'),
  });
  if (!decoded.has(row)) decoded.set(row, values.map(decode));
  return decoded.get(row)!;
}

const fieldsMax = 200;
const knownFields = new WeakMap<AddressValue, Map<string, string>>();

/** The first fields of a JSON payload by their paths, such as `ENERGY.Power`. Another payload is the field `value`. */
function fieldsOf(value: AddressValue): Map<string, string> {
  if (knownFields.has(value)) return knownFields.get(value)!;
  const fields = new Map<string, string>();
  const add = (part: unknown, path: string): void => {
    if (typeof part === 'string') fields.set(path.slice(1) || 'value', part);
    else for (const [name, inner] of Object.entries(part!)) if (fields.size < fieldsMax) add(inner, `${path}.${name}`);
  };
  // Each number stays the text that was sent.
  const asText = (_: string, part: unknown, { source }: { source?: string } = {}) => source ?? part;
  add(formatsOf(value)[0] === 'JSON' ? JSON.parse(value.bytes.toString(), asText) : summaryOf(value).trim(), '');
  knownFields.set(value, fields);
  return fields;
}

const numberOf = (text = ''): number => (/^-?\d+(\.\d+)?(e[-+]?\d{1,2})?$/i.test(text) ? Number(text) : Number.NaN);

/** A number of a payload in each of the messages, oldest first. */
interface FieldSeries {
  readonly numbers: readonly number[];
  readonly low: number;
  readonly high: number;
}

/** Draws a line through numbers at their `places`, which count dots from the left. A missing number is a gap. */
function plot({ numbers, low, high }: FieldSeries, places: readonly number[], height: number): string[] {
  // The highest dots stay empty, as a gap to the plot above.
  const levels = numbers.map((number) => (high > low ? ((4 * height - 2) * (number - low)) / (high - low) : 1));
  const strokes = new Array<Stroke>(places.at(-1)! + 1).fill(null);
  for (const [index, level] of levels.entries()) {
    if (Number.isNaN(numbers[index])) continue;
    const start = Number.isFinite(numbers[index - 1]) ? index - 1 : index;
    const levelAt = (x: number) => {
      const share = clamp((x - places[start]!) / (places[index]! - places[start]!), 0, 1);
      return Math.round(levels[start]! + (level - levels[start]!) * share);
    };
    for (let x = places[start]!; x <= places[index]!; x++) {
      const ends = [levelAt(x - 0.5), levelAt(x + 0.5), ...(strokes[x] ?? [])];
      strokes[x] = [Math.min(...ends), Math.max(...ends)];
    }
  }
  return curveRows(strokes, height);
}

/** The numbers of the latest payload, each with its earlier values. */
function seriesOf(values: readonly AddressValue[]) {
  return [...fieldsOf(values[0]!)].flatMap(([name, text]) => {
    const numbers = values.map((value) => numberOf(fieldsOf(value).get(name))).reverse();
    const known = numbers.filter(Number.isFinite);
    const low = Math.min(...known);
    const high = Math.max(...known);
    const range = low < high ? `${low}${low < 0 ? ' to ' : '–'}${high}` : '';
    return Number.isFinite(numbers.at(-1)) ? [{ name, text, numbers, low, high, range }] : [];
  });
}

/** Draws each number of the latest payload with its plot and scale, above one time axis. The plots grow with the space. */
function plotLines(values: readonly AddressValue[], { width, height }: Size): Line[] {
  const series = seriesOf(values);
  if (series.length === 0) return [];
  const [nameWidth = 0, textWide = 0, rangeWidth = 0] = (['name', 'text', 'range'] as const).map((field) =>
    Math.min(Math.floor(width / 3.5), Math.max(...series.map((one) => textWidth(one[field])))),
  );
  const left = nameWidth + textWide + 5;
  const columns = Math.max(4, width - left - rangeWidth - 2);
  const times = values.map(({ publishedAt }) => Date.parse(publishedAt)).sort((a, b) => a - b);
  const from = times[0]!;
  const until = times.at(-1)!;
  // Messages of one instant are spread evenly.
  const evenShare = (index: number) => (times.length > 1 ? index / (times.length - 1) : 1);
  const shares = times.map((at, index) => (until > from ? (at - from) / (until - from) : evenShare(index)));
  const places = shares.map((share) => Math.round(share * (2 * columns - 1)));
  const changing = series.filter(({ range }) => range !== '').length;
  const rows = clamp(Math.floor((height - 2 * (series.length - changing) - 1) / Math.max(1, changing)), 1, 5);
  const plots = series.flatMap((one) => {
    const { name, text, low, high, range } = one;
    const drawn = plot(one, places, range === '' ? 1 : Math.min(rows, Math.max(2, rows - 1)));
    const lines = drawn.map((dots, row) => [
      span(` ${fitText(row === 0 ? name : '', nameWidth)}  `, 'json-name'),
      span(`${fitText(row === 0 ? text : '', textWide, 'right')}  `, 'title'),
      span(dots, 'chart-in'),
      drawn.length === 1 ? span(` ${range}`, 'muted') : scaleLabel(row, drawn.length, `${high}`, `${low}`),
    ]);
    return rows > 2 ? [...lines, []] : lines;
  });
  const ticks = until - from < 2_000 ? [] : timeTicks(from, until, columns);
  const shown = ticks.length > 0 ? ticks : [{ text: span(`└${timeOfDayText(from)}`, 'muted'), column: 0 }];
  const axis = shown.map(({ text, column }) => ({ text, column: left + column }));
  const zone = { text: span(zoneName(until), 'muted'), column: 1 };
  return [...(plots.at(-1)!.length === 0 ? plots.slice(0, -1) : plots), labelLine([zone, ...axis], width)];
}

/** Says what a message changed: `temperature 21.4 → 23.1`. */
function changeText(value: AddressValue, before: AddressValue | undefined): string {
  if (before === undefined || value.bytes.length === 0) return summaryOf(value) || '(empty)';
  const changes = [...fieldsOf(value)].filter(([name, text]) => text !== fieldsOf(before).get(name));
  return (
    changes.map(([name, text]) => `${name} ${fieldsOf(before).get(name) ?? '–'} → ${text}`).join(', ') || 'no change'
  );
}

/** Draws the values of an address: the plots, the latest payload, and the changes, newest first. */
export function valueLines(values: readonly AddressValue[], { width, height }: Size): Line[] {
  const latest = values[0]!;
  const { size, bytes } = latest;
  const plots = plotLines(values, { width, height: Math.floor(0.55 * height) });
  const room = Math.max(4, Math.floor((height - plots.length) / 2));
  const isPlotted = plots.length > 0 && formatsOf(latest)[0] !== 'JSON';
  const payload = isPlotted ? [] : previewLines(latest, { width, height: room });
  if (size > bytes.length) payload.push([span(` The start of ${bytesText(size)}. f shows whole messages.`, 'muted')]);
  const changes = values.map((value, index) => [
    span(` ${timeOfDayText(Date.parse(value.publishedAt))}  `, 'muted'),
    span(changeText(value, values[index + 1])),
  ]);
  return [plots, payload, changes].flatMap((lines) => (lines.length > 0 && height > 8 ? [[], ...lines] : lines));
}
