/**
 * Characters that JSON does not escape but that can mislead a terminal or a reader: DEL, C1,
 * separators, bidi and invisible characters.
 */
const bare =
  /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\u200b\u2060-\u206f\ufeff\ufff9-\ufffb\u{e0000}-\u{e007f}]/gu;

function escapeUnits(character: string): string {
  let escaped = '';
  for (let index = 0; index < character.length; index += 1) {
    escaped += `\\u${character.charCodeAt(index).toString(16).padStart(4, '0')}`;
  }
  return escaped;
}

/**
 * Escapes the characters in JSON text that are unsafe on a terminal. The parsed value stays the
 * same.
 */
export const escapeForTerminal = (json: string): string => json.replace(bare, escapeUnits);
