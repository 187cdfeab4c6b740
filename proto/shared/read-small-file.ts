// Reads a file that a user names, such as settings, a secret or a certificate.
import { closeSync, openSync, readSync } from 'node:fs';

const mebibytesMax = 16;
const chunkBytes = 64 * 1024;

/**
 * Reads a whole file of at most 16 MiB. It counts the bytes as they arrive, because a pipe or a
 * device has no size.
 * @throws the errors of `readFileSync`, and one like them with the code `EFBIG`
 */
export function readSmallFile(path: string): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const chunk = Buffer.alloc(chunkBytes);
    const chunks: Buffer[] = [];
    let size = 0;
    while (size <= mebibytesMax * 1024 * 1024) {
      const length = readSync(descriptor, chunk);
      if (length === 0) {
        return Buffer.concat(chunks);
      }
      chunks.push(Buffer.from(chunk.subarray(0, length)));
      size += length;
    }
  } finally {
    closeSync(descriptor);
  }
  const message = `${path} is larger than ${mebibytesMax} MiB, so it is probably the wrong file`;
  throw Object.assign(new Error(message), { code: 'EFBIG', syscall: 'read', path });
}
