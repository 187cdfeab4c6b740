/** An escape of JSON, or the beginning of one at the end of the text. */
const escapePattern = /\\(?:u([\da-fA-F]{4})|(["\\/bfnrt])|(?:u[\da-fA-F]{0,3})?$)/g;

const controls: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };

/** Replaces JSON's escapes, such as `\u0026` and `\/`, in a text that arrives piece by piece. */
export class JsonUnescaper {
  /** The beginning of an escape that the last piece has cut off. */
  #begun = '';

  read(piece: string): string {
    const text = this.#begun + piece;
    this.#begun = '';

    return text.replace(escapePattern, (found, code?: string, letter?: string) => {
      if (code !== undefined) {
        return String.fromCharCode(Number.parseInt(code, 16));
      }
      if (letter !== undefined) {
        return controls[letter] ?? letter;
      }
      this.#begun = found;
      return '';
    });
  }
}
