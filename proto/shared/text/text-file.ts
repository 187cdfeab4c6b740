// Reads text files as editors save them: UTF-8 or UTF-16, with or without a byte order mark, and
// with any line end.

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const printable = '[\\t\\n\\r -~]';
const utf16 = {
  'utf-16le': new RegExp(`^(?:\\xff\\xfe|(?:${printable}\\0){2})`),
  'utf-16be': new RegExp(`^(?:\\xfe\\xff|(?:\\0${printable}){2})`),
};
/** Bytes at the start of a file that tell its encoding. */
export const signatureBytes = 4;
export const notTextMessage = 'This is neither UTF-8 nor UTF-16. Save the file as UTF-8.';

/**
 * Detects the encoding by the byte order mark, or by the zero bytes between the first letters of
 * UTF-16.
 */
export function encodingOf(bytes: Uint8Array): Encoding {
  const start = String.fromCharCode(...bytes.subarray(0, signatureBytes));
  return (
    (['utf-16le', 'utf-16be'] as const).find((encoding) => utf16[encoding].test(start)) ?? 'utf-8'
  );
}

function decodeStrictly(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** The text of a file in UTF-16. Undefined for any other file. */
export function utf16TextOf(bytes: Uint8Array): string | undefined {
  const text = encodingOf(bytes) === 'utf-8' ? undefined : decodeStrictly(bytes);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what tells text from other bytes
  return /[\0-\x08\x0e-\x1f]/.test(text ?? '') ? undefined : text;
}

/**
 * The text of a file with its own line ends, which may belong to a secret. An invalid byte becomes
 * U+FFFD.
 */
export const exactFileTextOf = (bytes: Uint8Array): string =>
  utf16TextOf(bytes) ?? new TextDecoder().decode(bytes);

/** The text of a file, with a line feed for each line end. An invalid byte becomes U+FFFD. */
export const fileTextOf = (bytes: Uint8Array): string =>
  exactFileTextOf(bytes).replace(/\r\n?/g, '\n');

/** The number of the first line that is not text. 0 if the whole file is text. */
export function invalidLineOf(bytes: Uint8Array): number {
  const invalid = decodeStrictly(bytes) === undefined ? /[\0\ufffd]/ : /\0/;
  return lineMatching(fileTextOf(bytes), invalid);
}

/** The number of the first line that matches, or 0. */
export const lineMatching = (text: string, pattern: RegExp): number =>
  text.split('\n').findIndex((line) => pattern.test(line)) + 1;
