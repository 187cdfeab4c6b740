import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import type { StoreKind } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';

/** Flips a bit directly in the file. SQLite has no checksums and does not notice. */
async function flipBit(path: string, bytes: Uint8Array): Promise<number> {
  const file = readFileSync(path);
  let count = 0;
  for (let at = file.indexOf(bytes); at >= 0; at = file.indexOf(bytes, at + 1)) {
    file[at + (bytes.length >> 1)]! ^= 4;
    count += 1;
  }
  writeFileSync(path, file);
  return count;
}

export const sqliteStore: StoreKind = {
  name: 'sqlite',
  open: (body) =>
    withTemporaryDirectory((directory) => {
      const path = join(directory, 'store.db');
      return body({
        createAdapter: () => openStorage(`sqlite:${path}`),
        flipBit: (bytes) => flipBit(path, bytes),
      });
    }),
};
