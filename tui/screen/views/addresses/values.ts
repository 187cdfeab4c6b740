import type { AddressRow } from '../../../client/client.ts';
import { bytesText } from '../../../commands/print/units.ts';
import type { Message } from '../../messages/message.ts';
import { formatsOf, previewLines, summaryOf } from '../../messages/payload.ts';
import type { Size } from '../../terminal/box.ts';
import { type Line, span } from '../../terminal/line.ts';
import { clamp, formatTime } from '../../terminal/numbers.ts';
import { fitText, textWidth } from '../../terminal/text.ts';

/** A message of an address. If `size` is more than its bytes, the node has cut the payload. */
export type Value = Message & { readonly size: number };

const decoded = new WeakMap<AddressRow, Value[]>();

/** The latest messages of a row, newest first. */
export function valuesOf(row: AddressRow): Value[] {
  const { address, values } = row;
  const decode = ({ payloadBase64, ...fields }: (typeof values)[number]): Value => ({
    ...{ ...fields, address, contentType: '', isJson: false },
    bytes: Buffer.from(payloadBase64, 'base64'),
  });
  if (!decoded.has(row)) decoded.set(row, values.map(decode));
  return decoded.get(row)!;
}

const fieldsMax = 200;
const knownFields = new WeakMap<Value, Map<string, string>>();

/** The first fields of a JSON payload by their paths, such as `ENERGY.Power`. Another payload is the field `value`. */
function fieldsOf(value: Value): Map<string, string> {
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

/** Plots numbers between their lowest and highest. A missing number is a gap. */
function plot(numbers: readonly number[], low: number, high: number, height: number): string[] {
  // A full block would touch the plot above.
  const steps = 8 * height - 2;
  const levels = numbers.map(
    (number) => 1 + Math.round(steps * (high > low ? (number - low) / (high - low) : 0.4 / height)),
  );
  return Array.from({ length: height }, (_, row) =>
    levels.map((level) => ' ▁▂▃▄▅▆▇█'[clamp(level - 8 * (height - 1 - row), 0, 8)] ?? ' ').join(''),
  );
}

/** Draws each number of the latest payload with its plot and range. The plots grow with the space. */
function plotLines(values: readonly Value[], { width, height }: Size): Line[] {
  const series = [...fieldsOf(values[0]!)].flatMap(([name, text]) => {
    const numbers = values.map((value) => numberOf(fieldsOf(value).get(name))).reverse();
    const known = numbers.filter(Number.isFinite);
    const [low, high] = [Math.min(...known), Math.max(...known)];
    return Number.isFinite(numbers.at(-1))
      ? [{ name, text, numbers, low, high, range: low < high ? `${low}${low < 0 ? ' to ' : '–'}${high}` : '' }]
      : [];
  });
  const [nameWidth = 0, textWide = 0, rangeWidth = 0] = (['name', 'text', 'range'] as const).map((field) =>
    Math.min(Math.floor(width / 3.5), Math.max(0, ...series.map((one) => textWidth(one[field])))),
  );
  const room = Math.max(4, width - nameWidth - textWide - rangeWidth - 8);
  const barWidth = clamp(Math.floor(room / values.length), 1, 2);
  const rows = clamp(Math.floor(height / series.length), 1, 4);
  return series.flatMap(({ name, text, numbers, low, high, range }) => {
    const bars = numbers.flatMap((number) => Array<number>(barWidth).fill(number)).slice(-room);
    return plot(bars, low, high, low < high ? rows : 1).map((row, index, { length }) => {
      const only = (label: string) => (index === length - 1 ? label : '');
      return [
        span(` ${fitText(only(name), nameWidth)}  `, 'json-name'),
        span(`${fitText(only(text), textWide, 'right')}  `, 'title'),
        span(row, 'chart-in'),
        span(`  ${only(range)}`, 'muted'),
      ];
    });
  });
}

/** Says what a message changed: `temperature 21.4 → 23.1`. */
function changeText(value: Value, before: Value | undefined): string {
  if (before === undefined || value.bytes.length === 0) return summaryOf(value) || '(empty)';
  const changes = [...fieldsOf(value)].filter(([name, text]) => text !== fieldsOf(before).get(name));
  return (
    changes.map(([name, text]) => `${name} ${fieldsOf(before).get(name) ?? '–'} → ${text}`).join(', ') || 'no change'
  );
}

/** Draws the values of an address: the plots, the latest payload, and the changes, newest first. */
export function valueLines(values: readonly Value[], { width, height }: Size): Line[] {
  const latest = values[0]!;
  const { size, bytes } = latest;
  const plots = plotLines(values, { width, height: Math.floor(0.4 * height) });
  const room = Math.max(4, Math.floor((height - plots.length) / 2));
  const isPlotted = plots.length > 0 && formatsOf(latest)[0] !== 'JSON';
  const payload = isPlotted ? [] : previewLines(latest, { width, height: room });
  if (size > bytes.length) payload.push([span(` The start of ${bytesText(size)}. f shows whole messages.`, 'muted')]);
  const changes = values.map((value, index) => [
    span(` ${formatTime(Date.parse(value.publishedAt))}  `, 'muted'),
    span(changeText(value, values[index + 1])),
  ]);
  return [plots, payload, changes].flatMap((lines) => (lines.length > 0 && height > 8 ? [[], ...lines] : lines));
}
