import { encodeUtf8 } from '../../bytes.ts';
import { jsonTokensOf } from './json-scan.ts';

/**
 * Formats JSON text by changing only white space. Parsing it would round long numbers, drop
 * repeated names and change escapes.
 */

/**
 * Replaces line breaks with spaces. In valid JSON they occur only between tokens, so the meaning
 * stays.
 */
export function onOneLine(json: string): string {
  return json.replace(/[\r\n]/g, ' ');
}

/** Removes white space between JSON tokens. */
export function compactJson(json: string): string {
  return [...jsonTokensOf(encodeUtf8(json))].join('');
}

const isOpening = (token: string | undefined): boolean => token === '{' || token === '[';
const isClosing = (token: string | undefined): boolean => token === '}' || token === ']';

/** Indents JSON text. An array or object deeper than `depth` is shown as its size: `{…3}`. */
export function prettyJson(json: string, depth = Number.POSITIVE_INFINITY): string {
  const tokens = [...jsonTokensOf(encodeUtf8(json))];
  const lineBreak = (level: number): string => `\n${'  '.repeat(level)}`;
  let text = '';
  let level = 0;
  for (let at = 0; at < tokens.length; at++) {
    const token = tokens[at]!;
    if (isOpening(token) && !isClosing(tokens[at + 1])) {
      if (level < depth) {
        text += token + lineBreak(++level);
      } else {
        const { end, size } = measure(tokens, at);
        text += `${token}…${size}${tokens[end]}`;
        at = end;
      }
    } else if (isOpening(token)) {
      text += token + tokens[++at];
    } else if (isClosing(token)) {
      text += lineBreak(--level) + token;
    } else if (token === ',') {
      text += token + lineBreak(level);
    } else {
      text += token === ':' ? ': ' : token;
    }
  }
  return text;
}

/** The end and the number of members of the array or object that begins at `start`. */
function measure(
  tokens: readonly string[],
  start: number,
): { readonly end: number; readonly size: number } {
  let end = start;
  let size = 1;
  let depth = 0;
  for (; end < tokens.length; end++) {
    const token = tokens[end];
    if (isOpening(token)) {
      depth += 1;
    } else if (isClosing(token) && --depth === 0) {
      break;
    } else if (token === ',' && depth === 1) {
      size += 1;
    }
  }
  return { end, size };
}

/** A reviver for `JSON.parse`. Integers that a number cannot hold exactly become `bigint`. */
export function reviveBigint(
  _name: string,
  value: unknown,
  context?: { source?: string },
): unknown {
  const source = context?.source ?? '';
  return !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value;
}
