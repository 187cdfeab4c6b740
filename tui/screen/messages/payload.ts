// Draws payloads. JSON is never parsed into values, because that would round long numbers.
import { isUtf8 } from 'node:buffer';
import { prettyJson } from '../../../proto/json-format.ts';
import { isNestedDeeper, tokensOf } from '../../../proto/json-text.ts';
import { limits } from '../../../proto/limits.ts';
import { isJson as isJsonText } from '../../commands/parse/payload.ts';
import type { LazyLines } from '../lists/text-pane.ts';
import type { Size } from '../terminal/box.ts';
import { type Line, span } from '../terminal/line.ts';
import { wrapText, wrapWords } from '../terminal/text.ts';
import type { Token } from '../terminal/theme.ts';
import type { Message } from './message.ts';

export type Format = 'JSON' | 'text' | 'bytes';

const recognised = new WeakMap<Buffer, boolean>();

/** Whether a payload is JSON by its type, or is a JSON object or list. MQTT 3.1.1 has no content types. */
function hasJson({ bytes, isJson }: Message): boolean {
  if (isJson || !/^\s*[[{]/.test(bytes.toString('latin1', 0, 64))) return isJson;
  if (!recognised.has(bytes))
    recognised.set(bytes, isUtf8(bytes) && !isNestedDeeper(bytes, limits.jsonDepthMax) && isJsonText(bytes.toString()));
  return recognised.get(bytes)!;
}

/** The formats in which a payload can be shown, the best first. */
export function formatsOf(message: Message): readonly [Format, ...Format[]] {
  const { bytes } = message;
  if (hasJson(message)) return ['JSON', 'text', 'bytes'];
  const hasControlBytes = bytes.subarray(0, 1024).some((byte) => byte < 9 || (byte > 13 && byte < 32));
  return hasControlBytes || !isUtf8(bytes) ? ['bytes', 'text'] : ['text', 'bytes'];
}

/** The JSON tokens in about the first `length` characters. A long string is cut, but stays a valid token. */
function firstTokens(json: Buffer, length: number): string[] {
  const tokens: string[] = [];
  let left = length;
  for (const token of tokensOf(json)) {
    const isCut = token.length > length && token.startsWith('"');
    tokens.push(isCut ? `${token.slice(0, length).replace(/\\+(u\w{0,3})?$/, '')}…"` : token.slice(0, length));
    left -= token.length;
    if (left <= 0) break;
  }
  return tokens;
}

const summaryLength = 600;
const summaries = new WeakMap<Buffer, string>();

/** A payload in one row. JSON shows its values without their field names: `2748 · Ada Lovelace · 216`. */
export function summaryOf(message: Message): string {
  const summary = summaries.get(message.bytes) ?? summarize(message);
  summaries.set(message.bytes, summary);
  return summary;
}

function summarize(message: Message): string {
  const { bytes } = message;
  if (!hasJson(message))
    return formatsOf(message)[0] === 'text' ? bytes.toString('utf8', 0, summaryLength) : hex(bytes.subarray(0, 64));
  const tokens = firstTokens(bytes, summaryLength);
  const values = tokens.filter((token, index) => !'{}[],:'.includes(token) && tokens[index + 1] !== ':');
  return values.map((token) => (/^"../s.test(token) ? JSON.parse(token) : token)).join(' · ') || tokens.join('');
}

/** The start of a payload. JSON is indented if all of it fits, and fills the rows otherwise. */
export function previewLines(message: Message, { width, height }: Size): Line[] {
  const { bytes } = message;
  const room = width * height;
  if (!hasJson(message))
    return payloadLines(bytes.subarray(0, 4 * room), formatsOf(message)[0], width).slice(0, height);
  const pretty = prettyJson(firstTokens(bytes, room).join(''));
  const indented = rowsOf(pretty, width);
  const rows = indented.length <= height ? indented : wrapWords(pretty.replace(/\n */g, ' '), width - 2);
  return jsonLines(rows).slice(0, height);
}

/** A whole payload. It may have half a million lines, so only the visible ones are drawn. */
export function payloadLines(bytes: Buffer, format: Format, width: number): LazyLines {
  if (format === 'JSON') return jsonLines(rowsOf(prettyJson(bytes.toString()), width));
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

const rowsOf = (text: string, width: number): string[] => wrapText(text, width - 2).map((row) => row.text);

const lazyLines = (length: number, line: (row: number) => Line): LazyLines => ({
  length,
  slice: (from, to) =>
    Array.from({ length: Math.min(to, length) - from }, (_, row) => [span(' '), ...line(from + row)]),
});

/** Colours rows of JSON. A string may continue over several rows. */
function jsonLines(rows: readonly string[]): LazyLines {
  // Each row gets a prefix that restores the state of the row before: inside a string, and after a backslash.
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

function jsonToken(part: string, next = ''): Token | undefined {
  if (part.startsWith('"')) return next.startsWith(':') ? 'json-name' : 'json-string';
  if (/^[-\d]/.test(part)) return 'json-number';
  return /^\w/.test(part) ? 'json-literal' : undefined;
}
