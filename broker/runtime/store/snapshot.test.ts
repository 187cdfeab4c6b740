import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import { contents, maintenance, makeHistory } from '../test/pruned-history.ts';
import { withRuntime } from '../test/with-runtime.ts';
import type { After } from '../time/clock.ts';
import { receiveSnapshot } from './receive-snapshot.ts';
import { installSnapshot, type SnapshotChunk } from './snapshot.ts';

const MiB = 1024 * 1024;
const full = new StorageError('full', 'The disk is full.');

const atOnce: After = (_, callback) => {
  queueMicrotask(callback);
  return () => {};
};

const withFree = (freeBytes?: number) => ({ freeBytes, recordWritten() {} });

test('a store filled from snapshots holds what the first one held: every retained row, dead letters with their reasons', async () => {
  const copy = new MemoryStorageAdapter();
  await copy.open();
  const original = await withRuntime(
    async (rig) => {
      await makeHistory(rig);
      await installSnapshot(copy, 0, rig.runtime.snapshot(0));
      for (const { partition } of rig.runtime.queueRunners) {
        await installSnapshot(copy, partition, rig.runtime.snapshot(partition));
      }
      assert.ok(
        rig.runtime.queueRunners.some(({ log }) => log.floor > 50),
        'history was pruned',
      );
      return contents(rig);
    },
    { maintenance },
  );
  await copy.close();
  const copied = await withRuntime(
    (rig) => {
      // The snapshots are of a running node, so they look like a crash.
      rig.clock.tick(limits.leaseGraceMs);
      return contents(rig);
    },
    { storage: copy, maintenance },
  );
  assert.equal(copied, original);
});

test('a snapshot that lacks one retained row is refused, and the partition stays empty', () =>
  withRuntime(
    async (rig) => {
      await makeHistory(rig);
      const copy = new MemoryStorageAdapter();
      await copy.open();
      const partition = rig.runtime.queueRunners.find(
        ({ log }) => log.state.liveTotal > 5,
      )!.partition;
      async function* withoutOneRow(
        chunks: AsyncGenerator<SnapshotChunk>,
      ): AsyncGenerator<SnapshotChunk> {
        for await (const chunk of chunks) {
          yield chunk.type === 'rows' ? { ...chunk, rows: chunk.rows.slice(1) } : chunk;
        }
      }
      try {
        await installSnapshot(copy, partition, withoutOneRow(rig.runtime.snapshot(partition)));
        assert.unreachable();
      } catch (error) {
        assert.instance(error, StorageError);
      }
      assert.equal(await copy.read(partition, 0, 1_000, { rows: 10, bytes: 1_000 }), []);
    },
    { maintenance },
  ));

/** Yields the first `count` chunks, then fails like a lost connection. */
async function* brokenOff(
  chunks: AsyncGenerator<SnapshotChunk>,
  count: number,
): AsyncGenerator<SnapshotChunk> {
  let left = count;
  for await (const chunk of chunks) {
    if (left-- === 0) {
      throw new Error('the connection is lost');
    }
    yield chunk;
  }
}

test('an interrupted snapshot leaves the partition empty, and a later one is installed', () =>
  withRuntime(
    async (rig) => {
      await makeHistory(rig);
      const copy = new MemoryStorageAdapter();
      await copy.open();
      const partition = rig.runtime.queueRunners.find(
        ({ log }) => log.state.liveTotal > 5,
      )!.partition;
      const take = (count: number) =>
        receiveSnapshot(
          copy,
          partition,
          brokenOff(rig.runtime.snapshot(partition), count),
          withFree(),
          atOnce,
        );
      const whole = await take(Number.POSITIVE_INFINITY);
      assert.ok(whole!.end > 50);
      for (const count of [0, 1, 2, 3]) {
        assert.equal(await take(count), { floor: 0, end: 0, highWatermark: 0, starts: [] });
        assert.is((await copy.readState(partition))?.end ?? 0, 0);
        await copy.append([
          { partition, baseOffset: 0, leaderEpoch: 9, streams: [], entries: [], crcs: [] },
        ]);
      }
      assert.equal(await take(Number.POSITIVE_INFINITY), whole);
    },
    { maintenance },
  ));

async function storeWithOneEntry(): Promise<MemoryStorageAdapter> {
  const store = new MemoryStorageAdapter();
  await store.open();
  const rows = { streams: [0], entries: [new Uint8Array()], crcs: [0] };
  await store.append([{ partition: 1, baseOffset: 0, leaderEpoch: 1, ...rows }]);
  return store;
}

/** Yields chunks with one row of 1 MiB each. */
async function* largeRows(count: number): AsyncGenerator<SnapshotChunk> {
  for (let offset = 0; offset < count; offset++) {
    const row = { offset, leaderEpoch: 1, stream: 1, crc: 0, bytes: new Uint8Array(MiB) };
    yield { type: 'rows', rows: [row] };
  }
}

test('a snapshot that a full disk does not let begin leaves the replica as it was', async () => {
  const store = await storeWithOneEntry();
  store.beginInstall = () => Promise.reject(full);

  assert.is(await receiveSnapshot(store, 1, largeRows(0), withFree(), atOnce), undefined);
  assert.is((await store.readState(1))!.end, 1);
});

test('an interrupted snapshot is cancelled as soon as a full disk allows that', async () => {
  const store = await storeWithOneEntry();
  const truncate = store.truncate.bind(store);
  let refusals = 2;
  store.truncate = (...call) => (refusals-- > 0 ? Promise.reject(full) : truncate(...call));

  assert.is((await receiveSnapshot(store, 1, largeRows(0), withFree(), atOnce))!.end, 0);
  assert.is(refusals, -1);
});

/** Offers 20 MiB to a store whose deletion frees `freedMiB`. Returns what happened, in MiB. */
async function copyOnto(freeMiB: number, freedMiB: number, totalMiB = 20) {
  const store = await storeWithOneEntry();
  let writtenMiB = 0;
  store.installRows = async () => void writtenMiB++;
  const freeBytes = () => Math.max(0, freeMiB + freedMiB - writtenMiB) * MiB;
  store.stats = async () => ({ bytes: 0, freeBytes: freeBytes(), durability: {} });

  const space = withFree(freeMiB * MiB);
  const installed = await receiveSnapshot(store, 1, largeRows(totalMiB), space, atOnce);
  const { cancelledFreeBytes } = installed!;
  return { writtenMiB, cancelledAt: cancelledFreeBytes && cancelledFreeBytes / MiB };
}

test('a snapshot is cancelled at half the minimum, whatever its deletion should have freed', async () => {
  assert.equal(await copyOnto(100, 0), { writtenMiB: 20, cancelledAt: undefined });
  assert.equal(await copyOnto(40, 0), { writtenMiB: 8, cancelledAt: 40 });
  assert.equal(await copyOnto(40, 5), { writtenMiB: 13, cancelledAt: 40 });
});

test('below half the minimum, a snapshot may take what its deletion has freed', async () => {
  assert.equal(await copyOnto(10, 5), { writtenMiB: 6, cancelledAt: 10 });
  assert.equal(await copyOnto(0, 5), { writtenMiB: 5, cancelledAt: 0 });
  assert.equal(await copyOnto(10, 20), { writtenMiB: 20, cancelledAt: undefined });
});

test('a deletion that takes space lowers the free space that a retry must exceed', async () => {
  assert.equal(await copyOnto(140, -100), { writtenMiB: 8, cancelledAt: 40 });
});

test('a snapshot without rows, such as that of the catalog, is not cancelled on any disk', async () => {
  assert.equal(await copyOnto(0, 0, 0), { writtenMiB: 0, cancelledAt: undefined });
});

test('a deletion that a full disk has stopped does not count as a cancelled snapshot', async () => {
  const store = await storeWithOneEntry();
  const beginInstall = store.beginInstall.bind(store);
  store.beginInstall = (partition) => beginInstall(partition).then(() => Promise.reject(full));

  const installed = await receiveSnapshot(store, 1, largeRows(1), withFree(0), atOnce);
  assert.equal([installed!.end, installed!.cancelledFreeBytes], [0, undefined]);
});

test('a snapshot stops the pruning of its own partition only, and fails when it is not read for five minutes', () =>
  withRuntime(
    async (rig) => {
      const pass = async (seconds: number) => {
        for (let second = 0; second < seconds; second++) {
          rig.clock.tick(1_000);
          await new Promise(setImmediate);
        }
      };
      const partition = partitionOfQueue('a', rig.runtime.cluster.partitions);
      const { log } = rig.runtime.runner(partition)!;
      const chunks = rig.runtime.snapshot(partition);
      await chunks.next();

      await makeHistory(rig);
      await pass(290);
      assert.is(log.floor, 0);
      assert.ok(rig.runtime.queueRunners.some((other) => other.log.floor > 0));

      await pass(20);
      assert.ok(log.floor > 0);
      assert.is(await chunks.next().catch((error) => error.code), 'timed_out');
    },
    { maintenance },
  ));

test("a follower's snapshot that is not read stops no pruning once a trim has passed it", () =>
  withRuntime(
    async (rig) => {
      const partition = partitionOfQueue('a', rig.runtime.cluster.partitions);
      const { log } = rig.runtime.runner(partition)!;
      const chunks = rig.runtime.snapshot(partition, 'n2');
      await chunks.next();

      await makeHistory(rig);
      for (let second = 0; second < 20; second++) {
        rig.clock.tick(1_000);
        await new Promise(setImmediate);
      }

      assert.ok(log.floor > 0);
      assert.is(await chunks.next().catch((error) => error.code), 'timed_out');
    },
    { maintenance },
  ));

test.run();
