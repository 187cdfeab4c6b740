import type { AddressRow } from '../../../client/client.ts';
import { bytesText, shortDurationText, timeOfDayText } from '../../../text/number-text.ts';
import type { ShownMessage } from '../../messages/message-model.ts';
import {
  contentOf,
  decodedRowOf,
  formatsOf,
  isTime,
  labelLines,
  previewLines,
  summaryOf,
} from '../../messages/payload-rendering.ts';
import type { Size } from '../../terminal/areas-and-borders.ts';
import { type Line, span } from '../../terminal/styled-line.ts';
import { longestUsualGap, plotLines } from './value-plots.ts';

/** A message of an address. If `size` is more than its bytes, the node has cut the payload. */
export type AddressValue = ShownMessage & { readonly size: number };

const decoded = new WeakMap<AddressRow, AddressValue[]>();

/** The latest messages of a row, newest first. */
export function valuesOf(row: AddressRow): AddressValue[] {
  const { address, values } = row;
  const decode = ({ payloadBase64, ...fields }: (typeof values)[number]): AddressValue => ({
    contentType: '',
    ...fields,
    address,
    isJson: false,
    bytes: Buffer.from(payloadBase64, 'base64'),
  });
  return decoded.getOrInsertComputed(row, () => values.map(decode));
}

const fieldsMax = 200;
const knownFields = new WeakMap<AddressValue, Map<string, string>>();

/**
 * The first fields of a JSON payload by their paths, such as `ENERGY.Power`. Another payload is the
 * field `value`.
 */
function fieldsOf(value: AddressValue): ReadonlyMap<string, string> {
  const row = decodedRowOf(value);
  if (row !== undefined) {
    return row.fields.has('') ? new Map([['value', row.fields.get('')!]]) : row.fields;
  }
  if (knownFields.has(value)) {
    return knownFields.get(value)!;
  }
  const fields = new Map<string, string>();
  const add = (part: unknown, path: string): void => {
    if (typeof part === 'string') {
      fields.set(path.slice(1) || 'value', part);
    } else {
      for (const [name, inner] of Object.entries(part!)) {
        if (fields.size < fieldsMax) {
          add(inner, `${path}.${name}`);
        }
      }
    }
  };
  // Each number stays the text that was sent.
  const asText = (_: string, part: unknown, { source }: { source?: string } = {}) =>
    typeof part === 'string' ? part : (source ?? part);
  add(
    formatsOf(value)[0] === 'JSON'
      ? JSON.parse(value.bytes.toString(), asText)
      : summaryOf(value).trim(),
    '',
  );
  knownFields.set(value, fields);
  return fields;
}

/** Whether a field's text is a date, or a count of seconds or milliseconds since 1970. */
const isTimestamp = (name: string, text: string): boolean =>
  isTime(text) ||
  (/(time|stamp|ts|at|seen)$/i.test(name) && /^[12]\d{9}(\d{3}|\.\d+)?$/.test(text));

/** The fields that are worth a plot or a row of changes. */
const readingsOf = (value: AddressValue): [name: string, text: string][] =>
  [...fieldsOf(value)].filter(([name, text]) => !isTimestamp(name, text));

const timesOf = (values: readonly { readonly publishedAt: string }[]): number[] =>
  values.map(({ publishedAt }) => Date.parse(publishedAt)).sort((a, b) => a - b);

/** Says for how long an address has been silent, if it has missed its usual rhythm. */
export function silenceText(row: AddressRow, now: number): string | undefined {
  const times = timesOf(row.values);
  const silentMs = now - times.at(-1)!;
  return silentMs > (longestUsualGap(times) ?? Infinity)
    ? `silent for ${shortDurationText(silentMs)}`
    : undefined;
}

function plotsOf(values: readonly AddressValue[], size: Size, now: number): Line[] {
  const series = readingsOf(values[0]!).map(([name]) => ({
    name,
    texts: values.map((value) => fieldsOf(value).get(name) ?? '').reverse(),
  }));
  return plotLines(series, timesOf(values), size, now);
}

/** Says what a message changed: `temperature 21.4 → 23.1`. Empty if only its timestamps differ. */
function changeText(value: AddressValue, before: AddressValue | undefined): string {
  if (value.bytes.length === 0) {
    return '(empty)';
  }
  if (before === undefined) {
    return summaryOf(value);
  }
  const changes = readingsOf(value).filter(([name, text]) => text !== fieldsOf(before).get(name));
  return changes
    .map(([name, text]) => `${name} ${fieldsOf(before).get(name) ?? '–'} → ${text}`)
    .join(', ');
}

/** Draws the values of an address: the plots, the latest payload, and the changes, newest first. */
export function valueLines(
  values: readonly AddressValue[],
  { width, height }: Size,
  now: number,
): Line[] {
  const latest = values[0]!;
  const { size, bytes } = latest;
  const plots = plotsOf(values, { width, height: Math.floor(0.55 * height) }, now);
  const rowsMax = Math.max(4, Math.floor((height - plots.length) / 2));
  const isPlotted = plots.length > 0 && formatsOf(contentOf(latest))[0] !== 'JSON';
  const payload = isPlotted
    ? labelLines(latest, width)
    : previewLines(latest, { width, height: rowsMax });
  if (size > bytes.length) {
    payload.push([span(` The start of ${bytesText(size)}. f shows whole messages.`, 'muted')]);
  }
  const changes = values.flatMap((value, index) => {
    const text = changeText(value, values[index + 1]);
    return text === ''
      ? []
      : [[span(` ${timeOfDayText(Date.parse(value.publishedAt))}  `, 'muted'), span(text)]];
  });
  return [plots, payload, changes].flatMap((lines) =>
    lines.length > 0 && height > 8 ? [[], ...lines] : lines,
  );
}
