import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lacksDiskSpace } from '../../../proto/limits.ts';
import { freeBytesOn } from './server-disk.ts';

const mebibyte = 1024 * 1024;

interface Disk {
  readonly free: number;
  readonly reusable?: number;
  readonly used?: number;
  readonly walMax?: number;
  readonly hasBinaryLog?: boolean;
}

/** The space that a store may fill. All sizes are in MiB. */
function usableBytesOn({
  free,
  reusable = 0,
  used = 0,
  walMax,
  hasBinaryLog = false,
}: Disk): number {
  const bytes = freeBytesOn({
    totalBytes: 100_000 * mebibyte,
    freeBytes: free * mebibyte,
    reusableBytes: reusable * mebibyte,
    usedBytes: used * mebibyte,
    ...(walMax !== undefined && { walBytesMax: walMax * mebibyte }),
    hasBinaryLog,
  });
  return bytes / mebibyte;
}

const refusesSends = (disk: Disk) => lacksDiskSpace(usableBytesOn(disk) * mebibyte);

test('a store that has only grown refuses sends below 192 MiB of free disk space', () => {
  assert.equal([refusesSends({ free: 192 }), refusesSends({ free: 191 })], [false, true]);
});

test('after a purge, the space in the files counts, also if the undo log has grown meanwhile', () => {
  assert.is(usableBytesOn({ free: 170, reusable: 5_000 }), 5_042);
  assert.is(usableBytesOn({ free: 170 - 64, reusable: 5_000 }), 4_978);
});

test('below the floor, sends are refused however much space the files have', () => {
  assert.ok(refusesSends({ free: 63, reusable: 5_000 }));
});

test('a nearly full disk keeps some space for a replica that must catch up with a purge', () => {
  assert.equal(
    [96, 40, 0].map((free) => usableBytesOn({ free })),
    [24, 10, 0],
  );
});

test('with a binary log, the space in the files counts only as far as the log can follow', () => {
  assert.is(usableBytesOn({ free: 300, reusable: 5_000, hasBinaryLog: true }), 300);
});

test('PostgreSQL keeps space in its write-ahead log for deleting what the store holds', () => {
  assert.is(usableBytesOn({ free: 2_000, used: 100, walMax: 1_024 }), 1_772);
  assert.is(usableBytesOn({ free: 2_000, used: 50_000, walMax: 1_024 }), 848);
});

test('InnoDB keeps space in its undo log for deleting a large store', () => {
  assert.is(usableBytesOn({ free: 2_000, used: 64_000 }), 872);
});

test.run();
