import assert from 'node:assert/strict';
import { emptySlice, sampleBatch } from './sample-rows.ts';
import { assertCode, type Suite } from './suite-harness.ts';

export function registerState(suite: Suite): void {
  suite.testStore('state: readState agrees with the next open', async (store) => {
    const { adapter } = store;
    const states = () => Promise.all([1, 2, 3, 4].map((partition) => adapter.readState(partition)));
    await adapter.append([
      sampleBatch({ partition: 1, from: 0, count: 20, leaderEpoch: 2 }),
      sampleBatch({ partition: 1, from: 20, count: 20, leaderEpoch: 5 }),
      sampleBatch({ partition: 2, from: 0, count: 9 }),
      { partition: 3, baseOffset: 0, leaderEpoch: 7, streams: [], entries: [], crcs: [] },
    ]);
    await adapter.completeCheckpoint(1, 15, new Uint8Array(1));
    await adapter.prune(1, { ...emptySlice, rows: [3], floor: 10 });
    await adapter.truncate(1, 20);
    await adapter.beginInstall(2);
    const before = await states();
    assert.deepEqual(before, [
      {
        partition: 1,
        floor: 10,
        end: 20,
        currentEpoch: 5,
        epochs: [{ leaderEpoch: 2, startOffset: 0 }],
      },
      { partition: 2, floor: 0, end: 0, currentEpoch: 1, epochs: [] },
      { partition: 3, floor: 0, end: 0, currentEpoch: 7, epochs: [] },
      undefined,
    ]);
    await store.reopen();
    assert.deepEqual(store.identity.partitions, before.slice(0, 3));
  });

  suite.test(
    'state: it follows each append, also where every row is pruned',
    async (adapter, partition) => {
      for (const end of [1, 2, 3]) {
        await adapter.append([sampleBatch({ partition, from: end - 1 })]);
        assert.equal((await adapter.readState(partition))?.end, end);
      }
      await adapter.completeCheckpoint(partition, 3, new Uint8Array(1));
      await adapter.prune(partition, { ...emptySlice, rows: [0, 1, 2], floor: 3 });
      assert.deepEqual(await adapter.readState(partition), {
        partition,
        floor: 3,
        end: 3,
        currentEpoch: 1,
        epochs: [{ leaderEpoch: 1, startOffset: 0 }],
      });
    },
  );

  suite.test('state: a bad partition is invalid', async (adapter) => {
    await assertCode(adapter.readState(-1), 'invalid');
    await assertCode(adapter.removePartition(0.5), 'invalid');
  });
}

export function registerStats(suite: Suite): void {
  suite.testStore(
    'stats: the size grows with the data, and the durability settings are reported',
    async ({ adapter }) => {
      const before = await adapter.stats();
      await adapter.append([sampleBatch({ partition: 1, from: 0, count: 100, size: 10_000 })]);
      const after = await adapter.stats();
      const growth = adapter.supports.exactBytes ? 900_000 : 0;
      assert.ok(
        before.bytes >= 0 && after.bytes >= before.bytes + growth,
        `${before.bytes} → ${after.bytes}`,
      );
      assert.ok(Object.keys(after.durability).length > 0);
      if (adapter.supports.freeBytes) {
        assert.ok((after.freeBytes ?? 0) > 0);
      }
    },
  );
}
