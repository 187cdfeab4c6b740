/** Conversions between text and bytes for code that also runs in browsers. */

import { sumOf } from './sum.ts';

const native: typeof Buffer | undefined = globalThis.Buffer;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Gives new bytes the type that a socket's payloads have. A program on Node then gets a `Buffer`,
 * however its message arrived.
 */
const asPayload = (bytes: Uint8Array): Uint8Array =>
  native?.from(bytes.buffer, bytes.byteOffset, bytes.byteLength) ?? bytes;

export const encodeUtf8 = (text: string): Uint8Array => asPayload(encoder.encode(text));

/**
 * Reads the bytes from `start` to `end` (exclusive) as UTF-8. Invalid bytes become U+FFFD, and a
 * byte order mark is kept.
 */
export const decodeUtf8 = (bytes: Uint8Array, start?: number, end?: number): string =>
  decoder.decode(start === undefined && end === undefined ? bytes : bytes.subarray(start, end));

/**
 * The number of bytes of a text in UTF-8. Each send needs several, and the web can only encode the
 * text, which takes 20 times as long.
 */
export const utf8Length = (text: string): number =>
  native?.byteLength(text) ?? encoder.encode(text).length;

export const encodeBase64 = ({ buffer, byteOffset, byteLength }: ArrayBufferView): string =>
  new Uint8Array(buffer, byteOffset, byteLength).toBase64();

/** Decodes base64 of either alphabet up to its padding, and skips other characters. */
export function decodeBase64(text: string): Uint8Array {
  const digits = text
    .replace(/=.*|[^\w+/-]/gs, '')
    .replaceAll('-', '+')
    .replaceAll('_', '/');
  // A single last digit holds no whole byte.
  return asPayload(Uint8Array.fromBase64(digits.length % 4 === 1 ? digits.slice(0, -1) : digits));
}

/** Copies the chunks into one new array. */
export function joinBytes(chunks: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(sumOf(chunks, ({ length }) => length));
  let at = 0;
  for (const chunk of chunks) {
    joined.set(chunk, at);
    at += chunk.length;
  }
  return asPayload(joined);
}

/**
 * Joins texts and bytes that have `size` bytes in all. Small texts stay a text, which is faster for
 * many of them.
 */
export function joinPieces(
  pieces: readonly (string | Uint8Array)[],
  size: number,
): string | Uint8Array {
  if (size < pieces.length * 1024 && pieces.every((piece) => typeof piece === 'string')) {
    return pieces.join('');
  }
  const joined = native?.allocUnsafe(size) ?? new Uint8Array(size);
  let at = 0;
  for (const piece of pieces) {
    if (typeof piece !== 'string') {
      joined.set(piece, at);
    }
    at +=
      typeof piece === 'string'
        ? encoder.encodeInto(piece, joined.subarray(at)).written
        : piece.length;
  }
  return joined;
}

/**
 * Whether a value is an ArrayBuffer or a SharedArrayBuffer, also one of another frame or context.
 */
export function isAnyArrayBuffer(value: unknown): value is ArrayBufferLike {
  const tag = (value as Partial<ArrayBufferLike> | null | undefined)?.[Symbol.toStringTag];
  return tag === 'ArrayBuffer' || tag === 'SharedArrayBuffer';
}

/** Returns 16 random bytes as 22 characters that are safe in a URL. */
export function randomId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}
