/**
 * Characters that a terminal would execute or hide: controls, bidi controls, invisible characters and line separators.
 * Variation selectors are allowed, because they only choose a glyph.
 */
const unsafe = /[\p{Cc}\p{Bidi_Control}\u2028\u2029\ufff9-\ufffb[\p{Default_Ignorable_Code_Point}--[\ufe00-\ufe0f]]]/gv;

/** A visible symbol for an unsafe character: its control picture (␀ … ␟, ␡) or the replacement character. */
function symbolOf(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x20) return String.fromCodePoint(0x2400 + code);
  return code === 0x7f ? '␡' : '�';
}

/**
 * Makes text safe for a terminal. Each control character, invisible character or lone surrogate becomes a visible
 * symbol of one column. Line feeds and tabs are replaced too, so split the text first or use `safeLines`.
 */
export function safeText(text: string): string {
  return text.toWellFormed().replace(unsafe, symbolOf);
}

const lineOrTab = /(\n|\t)/;

/** Replaces control and invisible characters with visible symbols for a terminal, but keeps line feeds and tabs. */
export function safeLines(text: string): string {
  return text
    .split(lineOrTab)
    .map((piece) => (lineOrTab.test(piece) ? piece : safeText(piece)))
    .join('');
}

/**
 * Characters that JSON does not escape but that can mislead a terminal or a reader: DEL, C1, separators, bidi and
 * invisible characters.
 */
const bare = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\u200b\u2060-\u206f\ufeff\ufff9-\ufffb\u{e0000}-\u{e007f}]/gu;

function escapeUnits(character: string): string {
  let escaped = '';
  for (let index = 0; index < character.length; index += 1) {
    escaped += `\\u${character.charCodeAt(index).toString(16).padStart(4, '0')}`;
  }
  return escaped;
}

/** Escapes the characters in JSON text that are unsafe on a terminal. The parsed value stays the same. */
export const escapeBare = (json: string): string => json.replace(bare, escapeUnits);

/** Encodes a value as one JSON line that is safe on a terminal. */
export function safeJson(value: unknown): string {
  return escapeBare(JSON.stringify(value) ?? 'null');
}
