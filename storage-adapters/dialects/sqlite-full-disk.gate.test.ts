import { statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import * as assert from 'uvu/assert';
import {
  missingSmallDisk,
  resizeDisk,
  withSmallDisk,
} from '../../broker/test/rig/disks/small-disk.ts';
import { testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import {
  emptySlice,
  plainRows,
  sampleBatch,
  sampleRows,
  unlimited,
} from '../conformance/sample-rows.ts';
import { assertCode, OpenStore } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';
import type { WriteOperation } from '../queries/store-writer.ts';
import { walBytesOf } from './sqlite-connection.ts';
import { SqliteThread, type WriterThread } from './sqlite-thread.ts';

/** An open store on a disk of a few MiB. */
const withSmallStore = (body: (store: OpenStore, directory: string) => Promise<void>) =>
  withSmallDisk('6m', (directory) => withStore(directory, (store) => body(store, directory)));

async function withStore(
  directory: string,
  body: (store: OpenStore) => Promise<void>,
): Promise<void> {
  const store = await OpenStore.on({
    createAdapter: () => openStorage(`sqlite:${join(directory, 'store.db')}`),
  });
  try {
    await body(store);
  } finally {
    await store.adapter.close();
  }
}

const test = testUnless(await missingSmallDisk());
const batch = (from: number) => sampleBatch({ partition: 1, from, count: 50, size: 1_000 });

async function fillDisk(store: OpenStore): Promise<number> {
  for (let end = 0; ; end += 50) {
    const outcome = await store.adapter.append([batch(end)]).then(
      () => undefined,
      (error: { code: string }) => error.code,
    );
    if (outcome === undefined) {
      continue;
    }
    assert.is(outcome, 'full');
    return end;
  }
}

test('a full disk is `full`: nothing was written, reading goes on, and so does writing once there is space', () =>
  withSmallStore(async (store, directory) => {
    const end = await fillDisk(store);
    assert.ok(end > 500);
    assert.ok((await store.adapter.stats()).freeBytes! < 1024 * 1024);
    const expected = sampleRows({ partition: 1, from: 0, count: end, size: 1_000 });
    assert.equal(plainRows(await store.adapter.read(1, 0, 1e9, unlimited)), expected);
    await assertCode(store.adapter.append([batch(end)]), 'full');
    await assertCode(store.adapter.append([batch(end + 50)]), 'invalid');
    resizeDisk(directory, '64m');
    await store.adapter.append([batch(end)]);
    await store.reopen();
    assert.is(store.state(1).end, end + 50);
  }));

/** Stores and deletes 1 MB. Returns the free space that the deletion adds. */
async function gainOfPruning({ adapter }: OpenStore): Promise<number> {
  await adapter.append([sampleBatch({ partition: 1, from: 0, count: 1_000, size: 1_000 })]);
  await adapter.completeCheckpoint(1, 1_000, new Uint8Array(8));
  await adapter.stats(); // The first check fills the reserve.
  const before = (await adapter.stats()).freeBytes!;
  const rows = Array.from({ length: 1_000 }, (_, offset) => offset);
  await adapter.prune(1, { ...emptySlice, rows, floor: 1_000 });
  return (await adapter.stats()).freeBytes! - before;
}

test('free pages inside the file count as free space only while the write-ahead log has space', async () => {
  await withSmallDisk('40m', (directory) =>
    withStore(directory, async (store) => assert.ok((await gainOfPruning(store)) > 500_000)),
  );
  await withSmallStore(async (store) => assert.ok((await gainOfPruning(store)) <= 0));
});

test('a write-ahead log that has taken all free space is used again from its start', () =>
  withSmallStore(async (store, directory) => {
    await gainOfPruning(store);
    await store.reopen();
    resizeDisk(directory, '1536k');
    for (let from = 0; from < 100; from++) {
      await store.adapter.append([sampleBatch({ partition: 2, from })]);
    }
    assert.is((await store.adapter.readState(2))?.end, 100);
  }));

test('a store that cannot open for lack of space says that the disk is full', () =>
  withSmallDisk('1m', async (directory) => {
    await withStore(directory, async () => {});
    assert.throws(() => writeFileSync(join(directory, 'other'), new Uint8Array(2 ** 20)), /ENOSPC/);
    const opening = () => openStorage(`sqlite:${join(directory, 'store.db')}`).open();
    await assertCode(opening(), 'full');
    assert.match(await opening().then(String, String), /The disk of .*store\.db is full/);
  }));

test('writes queued behind one that hit a full disk fail with it', () =>
  withSmallStore(async (store) => {
    const large = sampleBatch({ partition: 1, from: 0, count: 10, size: 1_000_000 });
    for (let round = 0; round < 2; round++) {
      const outcomes = await Promise.allSettled([
        store.adapter.append([large]),
        store.adapter.append([sampleBatch({ partition: 1, from: 10 })]),
        store.adapter.append([sampleBatch({ partition: 2, from: 0 })]),
      ]);
      assert.equal(
        outcomes.map((outcome) => outcome.status === 'rejected' && outcome.reason.code),
        ['full', 'full', 'full'],
      );
    }
    await store.adapter.append([
      sampleBatch({ partition: 1, from: 0 }),
      sampleBatch({ partition: 2, from: 0 }),
    ]);
    await store.reopen();
    assert.equal([store.state(1).end, store.state(2).end], [1, 1]);
  }));

test('a log that a backup has made long returns its space without a further write if the disk is short', () =>
  withSmallDisk('200m', async (disk) => {
    const path = join(disk, 'store.db');
    const adapter = openStorage(`sqlite:${path}`);
    await adapter.open();
    try {
      const batch = sampleBatch({ partition: 1, from: 0, size: 1_000_000 });
      const backup = new Database(path, { readonly: true });
      backup.exec('begin; select count(*) from partitions');
      for (let baseOffset = 0; baseOffset < 80; baseOffset++) {
        await adapter.append([{ ...batch, baseOffset }]);
      }
      backup.close();
      await waitUntil('the log is empty', () => adapter.stats().then(() => walBytesOf(path) === 0));
    } finally {
      await adapter.close();
    }
  }));

test('a store that is low on space returns the space of its write-ahead log without a further write', () =>
  withSmallDisk('100m', (disk) =>
    withStore(disk, async ({ adapter }) => {
      await adapter.append([sampleBatch({ partition: 1, from: 0, count: 10, size: 1_000_000 })]);
      const isEmpty = () => walBytesOf(join(disk, 'store.db')) === 0;
      await waitUntil('the log is empty', () => adapter.stats().then(isEmpty));
    }),
  ));

const freeBytesOf = (disk: string) => statfsSync(disk).bavail * statfsSync(disk).bsize;

/**
 * Leaves a closed store with 50 rows of 1 MB, which are all in its write-ahead log, and fills the
 * rest of the disk.
 */
async function strandLog(disk: string, path: string): Promise<void> {
  const adapter = openStorage(`sqlite:${path}`);
  await adapter.open();
  const backup = new Database(path, { readonly: true });
  backup.exec('begin; select count(*) from partitions');
  const batch = sampleBatch({ partition: 1, from: 0, size: 1_000_000 });
  for (let baseOffset = 0; baseOffset < 50; baseOffset++) {
    await adapter.append([{ ...batch, baseOffset }]);
  }
  await adapter.completeCheckpoint(1, 50, new Uint8Array(8));
  await adapter.stats(); // The first check fills the reserve.
  await adapter.close();
  backup.close();
  writeFileSync(join(disk, 'other'), new Uint8Array(freeBytesOf(disk)));
}

for (const floors of [[50], [25, 50], [10, 20, 30, 40, 45, 47, 48, 49, 50]]) {
  test(`a log that is too long to be copied returns its space after deletions up to the rows ${floors.join(', ')}`, () =>
    withSmallDisk('200m', async (disk) => {
      const path = join(disk, 'store.db');
      await strandLog(disk, path);
      const writer: WriterThread = new SqliteThread('writer');
      try {
        await writer.call('open', [path, new SharedArrayBuffer(0)]);
        for (const [stage, floor] of floors.entries()) {
          const rows = Array.from({ length: floor }, (_, offset) => offset).slice(
            floors[stage - 1],
          );
          let operation: WriteOperation | undefined = {
            kind: 'prune',
            partition: 1,
            slice: { ...emptySlice, rows, floor },
          };
          while (operation) {
            operation = (await writer.call('write', [operation, 0])).continueWith;
          }
          for (let pages = 1; pages > 0;) {
            pages = (await writer.call('releasePages', [100_000])).pages;
          }
        }
        await writer.call('giveUpLog', []);
        assert.ok(freeBytesOf(disk) > 45_000_000);
      } finally {
        await writer.call('close', []).finally(() => writer.worker.terminate());
      }
    }));
}

/** Appends to four partitions round robin, until not even the smallest entry fits. */
async function fillWithReplicas({ adapter }: OpenStore): Promise<void> {
  const ends = await Promise.all(
    [0, 1, 2, 3].map(async (partition) => (await adapter.readState(partition))?.end ?? 0),
  );

  for (const count of [30, 1]) {
    const entries = sampleBatch({ partition: 0, from: 0, count, size: 1_000 });
    for (let round = 0, fits = true; fits; round++) {
      const partition = round % ends.length;
      const append = adapter.append([{ ...entries, partition, baseOffset: ends[partition]! }]);
      fits = await append.then(
        () => true,
        () => false,
      );
      ends[partition]! += fits ? count : 0;
      if (round % 20 === 0) {
        await adapter.stats(); // This fills the reserve.
      }
    }
  }
}

test('after appends have taken the last byte, a store restarts, and one replica less frees space', () =>
  withSmallDisk('48m', (disk) =>
    withStore(disk, async (store) => {
      const untilFree = (bytes: number) =>
        waitUntil('the space is free', async () => {
          const { freeBytes = 0 } = await store.adapter.stats();
          return freeBytes > bytes && freeBytesOf(disk) > bytes;
        });

      for (let starts = 0; starts < 3; starts++) {
        await fillWithReplicas(store);
        assert.ok(freeBytesOf(disk) < 64 * 1024);
        await store.reopen();
      }

      await store.adapter.removePartition(1);
      await untilFree(5_000_000);

      await store.adapter.beginInstall(2);
      await store.adapter.installRows(2, sampleRows({ partition: 2, from: 0, count: 10 }));
      await untilFree(12_000_000);
    }),
  ));

test.run();
