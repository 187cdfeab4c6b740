import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { DiskSpaceMonitor } from './disk-space-monitor.ts';
import type { Journal } from './group-commit-journal.ts';

const mebibyte = 1024 * 1024;

/** A store with this much free space, which counts how often it is measured. */
function withSpace(freeBytes: number | undefined) {
  const journal = { handedInBytes: 0 };
  const supports = { freeBytes: freeBytes !== undefined };
  const asked = { times: 0 };
  const stats = () => {
    asked.times += 1;
    return Promise.resolve({ bytes: 0, freeBytes, durability: {} });
  };
  const watch = new DiskSpaceMonitor(
    { stats, supports } as unknown as StorageAdapter,
    journal as Journal,
  );
  return { journal, asked, watch };
}

test('the store is asked at first, and then once a second while little is appended', async () => {
  const { journal, asked, watch } = withSpace(640 * mebibyte);
  assert.is(await watch.measure(1_000), 640 * mebibyte);
  journal.handedInBytes = 9 * mebibyte;
  assert.is(await watch.measure(1_050), undefined);
  assert.is(await watch.measure(2_000), 640 * mebibyte);
  assert.is(asked.times, 2);
});

test('a disk with plenty of space is asked every five seconds until something is appended', async () => {
  const { journal, asked, watch } = withSpace(2_048 * mebibyte);
  for (let now = 1_000; now <= 6_000; now += 1_000) {
    await watch.measure(now);
  }
  assert.is(asked.times, 2);
  journal.handedInBytes = 1;
  assert.is(await watch.measure(7_000), 2_048 * mebibyte);
});

test('free space is measured sooner after large appends', async () => {
  const { journal, watch } = withSpace(64 * mebibyte);
  await watch.measure(1_000);
  journal.handedInBytes = 0.9 * mebibyte;
  assert.is(await watch.measure(1_050), undefined);
  journal.handedInBytes = 1.1 * mebibyte;
  assert.is(await watch.measure(1_100), 64 * mebibyte);
});

test('the rows of a snapshot bring the next measurement forward, as appends do', async () => {
  const { watch } = withSpace(64 * mebibyte);
  await watch.measure(1_000);
  watch.recordWritten(1.1 * mebibyte);
  assert.is(await watch.measure(1_050), 64 * mebibyte);
  assert.is(await watch.measure(1_100), undefined);
});

test('a store that cannot report its free space is never full, and is still polled every second', async () => {
  const { journal, watch } = withSpace(undefined);
  assert.is(await watch.measure(1_000), Number.POSITIVE_INFINITY);
  journal.handedInBytes = 10_000 * mebibyte;
  assert.is(await watch.measure(1_100), undefined);
  assert.is(await watch.measure(2_000), Number.POSITIVE_INFINITY);
});

test('the space that a low disk has freed for a snapshot counts only after the copy', async () => {
  const duringAndAfter = async (startMiB: number) => {
    let freeBytes = startMiB * mebibyte;
    const storage = { stats: async () => ({ bytes: 0, freeBytes, durability: {} }) };
    const watch = new DiskSpaceMonitor(storage as StorageAdapter, { handedInBytes: 0 } as Journal);
    const measure = async (now: number) => [(await watch.measure(now))! / mebibyte, watch.isFull];
    await measure(1_000);

    freeBytes = 300 * mebibyte;
    return [await watch.reservingFreedSpace(() => measure(2_000)), await measure(3_000)].flat();
  };

  assert.equal(await duringAndAfter(60), [60, true, 300, false]);
  assert.equal(await duringAndAfter(128), [300, false, 300, false]);
});

test('a disk counts as full until clearly more space is free', async () => {
  const space = { freeBytes: 0 };
  const stats = () => Promise.resolve({ bytes: 0, ...space, durability: {} });
  const watch = new DiskSpaceMonitor(
    { stats } as unknown as StorageAdapter,
    { handedInBytes: 0 } as Journal,
  );
  const isFullWith = async (mebibytes: number, now: number) => {
    space.freeBytes = mebibytes * mebibyte;
    await watch.measure(now);
    return watch.isFull;
  };
  assert.is(await isFullWith(100, 1_000), false);
  assert.is(await isFullWith(60, 2_000), true);
  assert.is(await isFullWith(100, 3_000), true);
  assert.is(await isFullWith(130, 4_000), false);
});

test('a database is unavailable when it does not respond, a local store when it takes no writes', () => {
  const silent = (freeBytes: boolean, writingMs: number) => {
    const storage = { supports: { freeBytes }, stats: () => new Promise(() => {}) };
    const journal = { handedInBytes: 0, writingMs };
    const watch = new DiskSpaceMonitor(storage as unknown as StorageAdapter, journal as Journal);
    watch.measure(1_000);
    return [2_000, 4_000].map((now) => watch.isUnavailable(now));
  };
  assert.equal(silent(false, 0), [false, true]);
  assert.equal(silent(true, 0), [false, false], 'it may only be busy with other reads');
  assert.equal(silent(true, 5_000), [true, true]);
});

test('an overloaded node does not blame its store for a write of 3 s, but for one that hangs', () => {
  const isUnavailableAfter = (writingMs: number) => {
    const watch = new DiskSpaceMonitor(
      { supports: {} } as StorageAdapter,
      { writingMs } as Journal,
    );
    return watch.isUnavailable(0, true);
  };
  assert.equal([3_000, 6_000].map(isUnavailableAfter), [false, true]);
});

test.run();
