import type { Gunzip } from 'node:zlib';
import { decodingLimits, failureReasons } from './decoding-limits.ts';

/** Decompresses gzip. It stops at the size limit, so a compression bomb takes no more than that. */
export function gunzip(bytes: Buffer): Buffer {
  const { gunzipSync } = process.getBuiltinModule('node:zlib');
  const result: unknown = gunzipSync(bytes, { maxOutputLength: decodingLimits.bytes, info: true });
  const { buffer, engine } = result as { buffer: Buffer; engine: Gunzip };

  if (engine.bytesWritten < bytes.length) {
    throw new Error(failureReasons.wrongSize);
  }
  return buffer;
}
