import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { plainRows, sampleBatch, sampleRows, unlimited } from '../conformance/sample-rows.ts';
import { openStorage } from '../open-storage.ts';

test('concurrent appends keep their bytes, and reads see them before and after the reader threads start', () =>
  withTemporaryDirectory(async (directory) => {
    const store = openStorage(`sqlite:${directory}/store.db`);
    await store.open();
    try {
      for (let from = 0; from < 80; from++) {
        const batches = [1, 2, 3].map((partition) => ({ partition, from, size: 4_096 }));
        await Promise.all(batches.map((batch) => store.append([sampleBatch(batch)])));
        for (const batch of batches) {
          const [row] = plainRows(await store.read(batch.partition, from, from + 1, unlimited));
          assert.is(Buffer.compare(row!.bytes, sampleRows(batch)[0]!.bytes), 0);
        }
      }
    } finally {
      await store.close();
    }
  }));

test.run();
