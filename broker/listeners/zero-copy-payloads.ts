import { ownBufferBytes } from '../../proto/log/encode-entries.ts';

/** From this size on, it pays to avoid copies of a payload that is converted for a client. */
export const largePayloadBytes = 256 * 1024;

/**
 * Whether clients can share these bytes. A small part of a buffer is copied, or it would keep the
 * rest in memory.
 */
const isShared = ({ length, buffer }: Uint8Array): boolean =>
  length >= ownBufferBytes && 2 * length > buffer.byteLength;

/**
 * Joins the parts of a response, but leaves large payloads as they are. The first and last piece
 * may be empty.
 */
export function joinSmallParts(parts: readonly Uint8Array[]): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  const copied: Uint8Array[] = [];
  for (const part of parts) {
    if (isShared(part)) {
      pieces.push(Buffer.concat(copied.splice(0)), part);
    } else {
      copied.push(part);
    }
  }
  pieces.push(Buffer.concat(copied));
  return pieces;
}
