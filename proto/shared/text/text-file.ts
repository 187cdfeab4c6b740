// Reads text files as editors save them: UTF-8, or UTF-16 with a byte order mark, and with any line
// end. The SDK's builds inline this module's imports, so it must import none of our modules.
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/** Bytes are not text. The message names the cause and the fix, and has no final period. */
export class NotTextError extends Error {
  override readonly name = 'NotTextError';
}

/** The error for a NUL. UTF-16 without its mark is often valid UTF-8, with a NUL for each letter. */
export const nulError = (line: number): NotTextError =>
  new NotTextError(
    `line ${line} has a NUL byte, as in UTF-16 without a byte order mark; save the text as UTF-8`,
  );

/** The encoding that the byte order mark names. Text without a mark is UTF-8. */
export const encodingOf = (bytes: Uint8Array) => getBOMEncoding(bytes) ?? 'utf-8';

/**
 * The text of a file with its own line ends, which may belong to a secret.
 * @throws NotTextError
 */
export function exactFileTextOf(bytes: Uint8Array): string {
  let text: string;
  try {
    text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw errorOf(bytes);
  }
  if (text.includes('\0')) {
    throw errorOf(bytes);
  }
  return text;
}

/**
 * The text of a file, with a line feed for each line end.
 * @throws NotTextError
 */
export const fileTextOf = (bytes: Uint8Array): string =>
  exactFileTextOf(bytes).replace(/\r\n?/g, '\n');

/** Finds the first line that is not text. */
function errorOf(bytes: Uint8Array): NotTextError {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes);
  if (text.includes('\0')) {
    return nulError(lineMatching(text, /\0/));
  }
  const line = lineMatching(text, /\ufffd/);
  return new NotTextError(
    `line ${line} is not valid ${encoding.toUpperCase()}; save the text as UTF-8`,
  );
}

/** The number of the first line that matches, or 0. */
export const lineMatching = (text: string, pattern: RegExp): number =>
  text.split(/\r\n?|\n/).findIndex((line) => pattern.test(line)) + 1;
