import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { emptySlice, sampleBatch } from '../conformance/sample-rows.ts';
import { KnexStorageAdapter } from '../knex-storage-adapter.ts';
import { SqliteDialect } from './sqlite-dialect.ts';

for (const size of [100, 50_000]) {
  test(`a deleted row of ${size} bytes leaves the store's file and its write-ahead log`, () =>
    withTemporaryDirectory(async (directory) => {
      const path = join(directory, 'store.db');
      const isOnDisk = () =>
        [path, `${path}-wal`].some((file) => readFileSync(file).includes('a secret'));
      const adapter = new KnexStorageAdapter(new SqliteDialect(path, 0));
      await adapter.open();
      try {
        const batch = sampleBatch({ partition: 1, from: 0, count: 50, size });
        Buffer.from(batch.entries[20]!.buffer, batch.entries[20]!.byteOffset, size).fill(
          'a secret',
        );
        await adapter.append([{ ...batch, crcs: batch.entries.map((bytes) => crc32(bytes)) }]);
        await adapter.completeCheckpoint(1, 50, new Uint8Array(8));
        assert.ok(isOnDisk());
        await adapter.prune(1, { ...emptySlice, rows: [20], floor: 30 });
        await waitUntil(
          'the row is gone from both files',
          async () => (await adapter.stats()) && !isOnDisk(),
        );
      } finally {
        await adapter.close();
      }
    }));
}

test.run();
