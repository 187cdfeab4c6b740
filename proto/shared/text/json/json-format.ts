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

/**
 * The value of JSON text; integers that a number cannot hold exactly become `bigint`. @throws
 * SyntaxError
 */
export function parseWithBigints(json: string): unknown {
  const value = JSON.parse(json);
  if (!/\d{16}/.test(json)) {
    return value;
  }
  // Node 20 does not tell a reviver how a number was written: long integers go through the parser
  // as strings with a prefix.
  const prefix = `bigint ${Math.random()} `;
  const isLong = (token: string): boolean =>
    /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));
  const prefixed = [...jsonTokensOf(encodeUtf8(json))].map((token) =>
    isLong(token) ? `"${prefix}${token}"` : token,
  );
  return JSON.parse(prefixed.join(''), (_name, each) =>
    typeof each === 'string' && each.startsWith(prefix) ? BigInt(each.slice(prefix.length)) : each,
  );
}
