// Draws payloads. JSON is never parsed into values, because that would round long numbers.

import { prettyJson } from '../../../proto/shared/text/json/json-format.ts';
import { jsonTokensOf } from '../../../proto/shared/text/json/json-scan.ts';
import { type DecodedPayload, decodingText } from '../../payloads/decode-payload.ts';
import { isJsonDocument, isText } from '../../payloads/detect-text.ts';
import { deletedPayloadText } from '../../text/payload-text.ts';
import { celeryTaskOf, unwrapPayload } from '../../text/unwrap-base64-json.ts';
import type { LazyLines } from '../lists/text-pane.ts';
import type { Size } from '../terminal/areas-and-borders.ts';
import {
  fitLine,
  type Line,
  lineText,
  lineWidth,
  paragraph,
  span,
} from '../terminal/styled-line.ts';
import { truncateText, wrapText, wrapWords } from '../terminal/text-width.ts';
import type { StyleToken } from '../terminal/theme.ts';
import { type DecodedRow, pendingRow } from './decoding-cache.ts';
import type { ShownMessage } from './message-model.ts';

type PlainFormat = 'JSON' | 'JSON from base64' | 'text' | 'bytes';
export type PayloadFormat = PlainFormat | 'decoded';

/** The bytes of a payload, either as they are stored or after decoding. */
type Content = Pick<ShownMessage, 'bytes' | 'isJson'>;

/** Whether a payload has a compression or a binary format. This does not decode it. */
export const isEncoded = (message: ShownMessage): boolean =>
  message.decodings?.isEncoded(message) ?? false;

/** Decodes the whole payload of the selected message. Undefined if there is nothing to decode. */
export const decodedOf = (message: ShownMessage): DecodedPayload | undefined =>
  message.decodings?.whole(message);

/** The decoded payload of the selected message, or else its stored one. */
export const contentOf = (message: ShownMessage): Content => decodedOf(message)?.content ?? message;

/** The label and the fields of a decoded payload. Undefined if there is nothing to decode. */
export function decodedRowOf(message: ShownMessage): DecodedRow | undefined {
  return message.decodings?.row(message, ({ label, content }) => ({
    label: content === undefined ? `✖ ${label}` : label,
    hasFailed: content === undefined,
    fields: plainFieldsOf(content ?? message),
  }));
}

/** Whether the fields of a payload are known, and do not wait for a later frame. */
export const hasFields = (message: ShownMessage): boolean => decodedRowOf(message) !== pendingRow;

const recognised = new WeakMap<Buffer, boolean>();

/** Whether a payload is JSON by its type, or is a JSON object or list. */
function hasJson({ bytes, isJson }: Content): boolean {
  if (isJson) {
    return true;
  }
  return recognised.getOrInsertComputed(bytes, isJsonDocument);
}

const unwrapped = new WeakMap<Buffer, Buffer | undefined>();

/** The JSON that a payload is, or holds in base64. Undefined for other payloads. */
export function jsonOf(content: Content): Buffer | undefined {
  const { bytes } = content;
  if (hasJson(content)) {
    return bytes;
  }
  return unwrapped.getOrInsertComputed(bytes, () => {
    const json = unwrapPayload(bytes);
    return json && Buffer.from(json);
  });
}

/** The formats in which bytes can be shown without decoding, the best first. */
export function formatsOf(content: Content): readonly [PlainFormat, ...PlainFormat[]] {
  if (hasJson(content)) {
    return ['JSON', 'text', 'bytes'];
  }
  if (jsonOf(content) !== undefined) {
    return ['JSON from base64', 'text', 'bytes'];
  }
  return isText(content.bytes) ? ['text', 'bytes'] : ['bytes', 'text'];
}

/** The formats in which a message can be shown, the best first. */
export const shownFormatsOf = (
  message: ShownMessage,
): readonly [PayloadFormat, ...PayloadFormat[]] =>
  decodedOf(message)?.content ? ['decoded', 'bytes'] : formatsOf(message);

/** Whether a payload is not text. The bytes of a binary format may look like text. */
export const isBinary = (message: ShownMessage): boolean =>
  ['bytes', 'decoded'].includes(shownFormatsOf(message)[0]);

/** Cuts a JSON token to about `length` characters. A string stays a valid token. */
function cutToken(token: string, length: number): string {
  const isCut = token.length > length && token.startsWith('"');
  return isCut
    ? `${token.slice(0, length).replace(/\\+(u\w{0,3})?$/, '')}…"`
    : token.slice(0, length);
}

/** The JSON tokens in about the first `length` characters. */
function firstTokens(json: Buffer, length: number): string[] {
  const tokens: string[] = [];
  let left = length;
  for (const token of jsonTokensOf(json)) {
    tokens.push(cutToken(token, length));
    left -= token.length;
    if (left <= 0) {
      break;
    }
  }
  return tokens;
}

/**
 * The values of a payload by their paths, such as `ENERGY.Power`. A payload that is no JSON object
 * has the path ''.
 */
type PayloadFields = ReadonlyMap<string, string>;

const fieldsMax = 24;
const tokensMax = 2_000;
const valueLengthMax = 600;
const knownFields = new WeakMap<Buffer, PayloadFields>();

const deletedFields: PayloadFields = new Map([['', deletedPayloadText]]);

export const fieldsOf = (message: ShownMessage): PayloadFields =>
  message.payloadDeleted
    ? deletedFields
    : (decodedRowOf(message)?.fields ?? plainFieldsOf(message));

function plainFieldsOf(content: Content): PayloadFields {
  const { bytes } = content;
  if (knownFields.has(bytes)) {
    return knownFields.get(bytes)!;
  }
  const [format] = formatsOf(content);
  const plain = () =>
    format === 'text' ? bytes.toString('utf8', 0, valueLengthMax) : hex(bytes.subarray(0, 64));
  const fields = jsonOf(content) ? jsonFieldsOf(content) : [{ name: '', value: plain() }];
  knownFields.set(bytes, new Map(fields.map(({ name, value }) => [name, value])));
  return knownFields.get(bytes)!;
}

export const isTime = (value: string): boolean => /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d/.test(value);
const unquoted = (token: string): string => (/^"../s.test(token) ? JSON.parse(token) : token);

/**
 * A field of a JSON payload. `name` and `value` are for people, and `path` and `json` for a search.
 */
interface JsonField {
  readonly name: string;
  readonly value: string;
  readonly path: readonly string[];
  readonly json: string;
}

/**
 * The fields of a payload that a list shows. For a Celery message, these are its task and its
 * arguments.
 */
export function jsonFieldsOf(content: Content): JsonField[] {
  const json = jsonOf(content);
  if (json === undefined) {
    return [];
  }
  const task = celeryTaskOf(content.bytes);
  if (task === undefined) {
    return jsonFields(json);
  }
  const under = (label: string, path: readonly string[], value: string) =>
    jsonFields(Buffer.from(value)).map((field) => {
      return {
        ...field,
        name: field.name ? `${label}.${field.name}` : label,
        path: [...path, ...field.path],
      };
    });
  return [
    ...under('task', ['headers', 'task'], JSON.stringify(task.name)),
    ...under('args', ['body', '0'], task.args),
    ...under('kwargs', ['body', '1'], task.kwargs),
  ];
}

/**
 * The first fields of JSON text. A list is one value. Times come last, because the row already has
 * one.
 */
function jsonFields(json: Buffer): JsonField[] {
  const tokens: string[] = [];
  for (const token of jsonTokensOf(json)) {
    if (tokens.push(cutToken(token, valueLengthMax)) === tokensMax) {
      break;
    }
  }
  const fields: JsonField[] = [];
  const path: string[] = [];
  for (let at = 0; at < tokens.length && fields.length < fieldsMax; at++) {
    const token = tokens[at]!;
    if (token === '{' && tokens[at + 1] !== '}') {
      path.push('');
    } else if (token === '}') {
      path.pop();
    } else if (tokens[at + 1] === ':') {
      path[path.length - 1] = unquoted(token);
    } else if (token !== ',' && token !== ':') {
      const end = endOfValue(tokens, at);
      const text = tokens.slice(at, end + 1).join('');
      const name = path.map((step) => truncateText(step, 40)).join('.');
      fields.push({ name, value: unquoted(text), path: [...path], json: text });
      at = end;
    }
  }
  return fields.sort((a, b) => Number(isTime(a.value)) - Number(isTime(b.value)));
}

/** The index of the last token of the value that begins at `start`. */
function endOfValue(tokens: readonly string[], start: number): number {
  let depth = 0;
  for (let at = start; at < tokens.length; at++) {
    depth += Number('[{'.includes(tokens[at]!)) - Number(']}'.includes(tokens[at]!));
    if (depth === 0) {
      return at;
    }
  }
  return tokens.length;
}

/**
 * The names to show for paths. Neighbours in one object name it once: `ENERGY.Power`, `.Voltage`.
 */
export function labelsOf(paths: readonly string[]): string[] {
  const parentOf = (path = '') => path.slice(0, Math.max(0, path.lastIndexOf('.')));
  return paths.map((path, at) =>
    parentOf(path) === parentOf(paths[at - 1]) ? path.slice(parentOf(path).length) : path,
  );
}

/** A `name value` pair for each field. Values that differ from those of `before` stand out. */
function pairsOf(message: ShownMessage, valueWidth: number, before = message): Line[] {
  const fields = fieldsOf(message);
  const labels = labelsOf([...fields.keys()]);
  return Array.from(fields, ([path, value], at) => [
    span(at === 0 ? '' : ' · ', 'muted'),
    span(path && `${labels[at]} `, 'json-name'),
    span(
      truncateText(value, valueWidth),
      fieldsOf(before).get(path) === value ? undefined : 'changed',
    ),
  ]);
}

/** A payload as text: `order 2748 · customer Ada Lovelace · total 216`. */
export const summaryOf = (message: ShownMessage): string =>
  lineText(pairsOf(message, valueLengthMax).flat());

/**
 * A payload in at most `width` columns. It ends with the number of fields that do not fit, such as
 * `+3`.
 */
export function summaryLine(message: ShownMessage, width: number, before?: ShownMessage): Line {
  const whole = pairsOf(message, width, before);
  if (lineWidth(whole.flat()) <= width) {
    return whole.flat();
  }
  // One long value must not hide the other fields.
  const pairs =
    whole.length === 1 ? whole : pairsOf(message, Math.max(16, Math.floor(width / 3)), before);
  const first = (count: number): Line => [
    ...pairs.slice(0, count).flat(),
    span(count < pairs.length ? ` +${pairs.length - count}` : '', 'muted'),
  ];
  let count = 1;
  while (count < pairs.length && lineWidth(first(count + 1)) <= width) {
    count += 1;
  }
  return lineWidth(first(count)) <= width ? first(count) : fitLine(whole[0]!, width);
}

/** The start of a payload. A decoded or damaged one has its label above it, if there is space. */
export function previewLines(message: ShownMessage, { width, height }: Size): Line[] {
  const label = labelLines(message, width).slice(0, Math.max(0, height - 1));
  return [...label, ...startLines(contentOf(message), { width, height: height - label.length })];
}

/** Says from which format a payload is decoded, or why it is not. Empty for a plain payload. */
export function labelLines(message: ShownMessage, width: number): Line[] {
  const decoded = decodedOf(message);
  if (decoded === undefined) {
    return [];
  }
  return decoded.content === undefined
    ? paragraph(`✖ ${decodingText(decoded)}`, width, 'danger')
    : paragraph(`decoded from ${decodingText(decoded)}`, width, 'muted');
}

/** The start of some bytes. JSON is indented if all of it fits, and fills the rows otherwise. */
function startLines(content: Content, { width, height }: Size): Line[] {
  const { bytes } = content;
  const cellCount = width * height;
  const json = jsonOf(content);
  if (json === undefined) {
    return payloadLines(bytes.subarray(0, 4 * cellCount), formatsOf(content)[0], width).slice(
      0,
      height,
    );
  }
  const pretty = prettyJson(firstTokens(json, cellCount).join(''));
  const indented = rowsOf(pretty, width);
  const rows =
    indented.length <= height ? indented : wrapWords(pretty.replace(/\n */g, ' '), width - 2);
  return jsonLines(rows).slice(0, height);
}

/** The whole payload of a message in one of its `shownFormatsOf`. */
export function linesShownAs(
  message: ShownMessage,
  format: PayloadFormat,
  width: number,
): LazyLines {
  const content = format === 'decoded' ? contentOf(message) : message;
  const plainFormat = format === 'decoded' ? formatsOf(content)[0] : format;
  const bytes = plainFormat === 'JSON from base64' ? jsonOf(content)! : content.bytes;
  return payloadLines(bytes, plainFormat, width);
}

/** A whole payload. It may have half a million lines, so only the visible ones are drawn. */
export function payloadLines(bytes: Buffer, format: PlainFormat, width: number): LazyLines {
  if (format === 'JSON' || format === 'JSON from base64') {
    return jsonLines(rowsOf(prettyJson(bytes.toString()), width));
  }
  if (format === 'text') {
    const rows = rowsOf(bytes.toString(), width);
    return lazyLines(rows.length, (row) => [span(rows[row]!)]);
  }
  const perRow = width >= 76 ? 16 : 8;
  return lazyLines(Math.ceil(bytes.length / perRow), (row) => {
    const part = bytes.subarray(row * perRow, (row + 1) * perRow);
    return [
      span(`${(row * perRow).toString(16).padStart(8, '0')}  `, 'muted'),
      span(hex(part).padEnd(3 * perRow + 1)),
      span(part.toString('latin1').replace(/[^ -~]/g, '·'), 'accent'),
    ];
  });
}

const hex = (bytes: Buffer): string => bytes.toString('hex').replace(/..(?!$)/g, '$& ');

const rowsOf = (text: string, width: number): string[] =>
  wrapText(text, width - 2).map((row) => row.text);

const lazyLines = (length: number, line: (row: number) => Line): LazyLines => ({
  length,
  slice: (from, to) =>
    Array.from({ length: Math.min(to, length) - from }, (_, row) => [
      span(' '),
      ...line(from + row),
    ]),
});

/** Colours rows of JSON. A string may continue over several rows. */
function jsonLines(rows: readonly string[]): LazyLines {
  // Each row gets a prefix that restores the state of the row before: inside a string, and after a
  // backslash.
  const prefixes = [''];
  for (const row of rows) {
    const text = prefixes.at(-1) + row;
    const rest = text.includes('"') ? text.replace(/\\./g, '').replace(/"[^"]*"/g, '') : '';
    prefixes.push((rest.includes('"') ? '"' : '') + (rest.endsWith('\\') ? '\\' : ''));
  }
  return lazyLines(rows.length, (row) => {
    const prefix = prefixes[row]!;
    const parts = (prefix + rows[row]).match(/"(?:[^"\\]|\\.?)*"?|[\w.+-]+|[^"\w.+-]+/g) ?? [];
    return parts.map((part, index) =>
      span(part.slice(index === 0 ? prefix.length : 0), jsonToken(part, parts[index + 1])),
    );
  });
}

function jsonToken(part: string, next = ''): StyleToken | undefined {
  if (part.startsWith('"')) {
    return next.startsWith(':') ? 'json-name' : 'json-string';
  }
  if (/^[-\d]/.test(part)) {
    return 'json-number';
  }
  return /^\w/.test(part) ? 'json-literal' : undefined;
}
