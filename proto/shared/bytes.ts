/**
 * Conversions between text and bytes for code that also runs in browsers. They use `Buffer` where
 * it exists, because it is several times as fast as the web's functions for short texts.
 */

import { sumOf } from './sum.ts';

const native: typeof Buffer | undefined = globalThis.Buffer;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

function asBuffer(bytes: Uint8Array): Buffer | undefined {
  return native?.isBuffer(bytes)
    ? bytes
    : native?.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export const encodeUtf8 = (text: string): Uint8Array => native?.from(text) ?? encoder.encode(text);

/** Reads the bytes from `start` to `end` (exclusive) as UTF-8. Invalid bytes become U+FFFD. */
export function decodeUtf8(bytes: Uint8Array, start?: number, end?: number): string {
  return (
    asBuffer(bytes)?.toString('utf8', start, end) ?? decoder.decode(bytes.subarray(start, end))
  );
}

/** The number of bytes of a text in UTF-8. */
export const utf8Length = (text: string): number =>
  native?.byteLength(text) ?? encoder.encode(text).length;

export function encodeBase64({ buffer, byteOffset, byteLength }: ArrayBufferView): string {
  if (native !== undefined) {
    return native.from(buffer, byteOffset, byteLength).toString('base64');
  }
  return btoa(
    Array.from(new Uint8Array(buffer, byteOffset, byteLength), (byte) =>
      String.fromCharCode(byte),
    ).join(''),
  );
}

export function decodeBase64(text: string): Uint8Array {
  return (
    native?.from(text, 'base64') ?? Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0))
  );
}

/** Copies the chunks into one new array. */
export function joinBytes(chunks: readonly Uint8Array[]): Uint8Array {
  if (native !== undefined) {
    return native.concat(chunks);
  }
  const joined = new Uint8Array(sumOf(chunks, ({ length }) => length));
  let at = 0;
  for (const chunk of chunks) {
    joined.set(chunk, at);
    at += chunk.length;
  }
  return joined;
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
  const text = encodeBase64(crypto.getRandomValues(new Uint8Array(16)));
  return text.slice(0, 22).replaceAll('+', '-').replaceAll('/', '_');
}
