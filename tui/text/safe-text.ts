import { escapeForTerminal } from '../../proto/shared/text/json/escape-for-terminal.ts';
import { stringifyExactJson } from '../../proto/shared/text/json/exact-json.ts';

/**
 * Characters that a terminal would execute or hide: controls, bidi controls, invisible characters
 * and line separators. Variation selectors are allowed, because they only choose a glyph.
 */
const unsafe =
  /[\p{Cc}\p{Bidi_Control}\u2028\u2029\ufff9-\ufffb[\p{Default_Ignorable_Code_Point}--[\ufe00-\ufe0f]]]/gv;

/**
 * A visible symbol for an unsafe character: its control picture (␀ … ␟, ␡) or the replacement
 * character.
 */
function symbolOf(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x20) {
    return String.fromCodePoint(0x2400 + code);
  }
  return code === 0x7f ? '␡' : '�';
}

/**
 * Makes text safe for a terminal. Each control character, invisible character or lone surrogate
 * becomes a visible symbol of one column. Line feeds and tabs are replaced too, so split the text
 * first or use `safeLines`.
 */
export function safeText(text: string): string {
  return text.toWellFormed().replace(unsafe, symbolOf);
}

const lineOrTab = /(\n|\t)/;

/**
 * Replaces control and invisible characters with visible symbols for a terminal, but keeps line
 * feeds and tabs.
 */
export function safeLines(text: string): string {
  return text
    .split(lineOrTab)
    .map((piece) => (lineOrTab.test(piece) ? piece : safeText(piece)))
    .join('');
}

/** Encodes a value as one JSON line that is safe on a terminal. */
export function safeJson(value: unknown): string {
  return escapeForTerminal(stringifyExactJson(value) ?? 'null');
}
