import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { plainRows, sampleBatch, sampleRows, unlimited } from '../conformance/sample-rows.ts';
import { openStorage } from '../open-storage.ts';
import { withStore } from '../test/with-store.ts';
import { ReaderPool } from './sqlite-reader-pool.ts';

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

test('a store has one reader thread, and starts a second one when that is overloaded', () =>
  withTemporaryDirectory((directory) =>
    withStore(`sqlite:${directory}/store.db`, async () => {
      const pool = new ReaderPool(`${directory}/store.db`);
      try {
        await pool.startFirst();
        pool.idlest();
        await pool.started();
        assert.is(pool.threads.length, 1);

        // A long queue of calls keeps the thread busy, however late this thread gets a core.
        const isOverloaded = async () => {
          const calls = Array.from({ length: 5_000 }, () => pool.idlest()!.call('space', []));
          await Promise.all(calls);
          return pool.threads.length === 2;
        };
        await waitUntil('the second reader has started', isOverloaded, { everyMs: 0 });
      } finally {
        await pool.started();
        await Promise.all(pool.threads.map(({ worker }) => worker.terminate()));
      }
    }),
  ));

test('a large entry comes from the thread in a buffer of its own, and in its order among small ones', () =>
  withTemporaryDirectory(async (directory) => {
    const store = openStorage(`sqlite:${directory}/store.db`);
    await store.open();
    try {
      const batches = [10, 50_000, 20, 60_000].map((size, from) => ({ partition: 1, from, size }));
      await store.append(batches.map((batch) => sampleBatch(batch)));

      const rows = await store.read(1, 0, 4, unlimited);

      const isIntact = ({ bytes }: (typeof rows)[number], index: number) =>
        Buffer.compare(bytes, sampleRows(batches[index]!)[0]!.bytes) === 0;
      assert.ok(rows.every(isIntact));
      assert.equal(
        rows.map(({ bytes }) => bytes.buffer.byteLength),
        [30, 50_000, 30, 60_000],
      );
    } finally {
      await store.close();
    }
  }));

test.run();
