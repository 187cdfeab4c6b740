import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  sampleBatch,
  sampleRows,
  unlimited,
} from '../../../storage-adapters/conformance/sample-rows.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { ReadLimit } from '../../../storage-adapters/storage-adapter.ts';
import { packOffsets } from '../../core/packed/offset-delta-codec.ts';
import { ReadAhead } from './read-ahead.ts';

const rowBytes = 100;
const rowCount = 5_000;
const groups = Array.from({ length: 20 }, (_, i) => i + 1);
const offsetsFrom = (from: number, count: number) =>
  Array.from({ length: count }, (_, i) => from + i);

/** A store whose rows are messages of each of twenty groups, and a prefetch buffer for it. */
class Backlog {
  readonly storage = new MemoryStorageAdapter();
  readonly ahead: ReadAhead;
  /** The number of rows that each prefetch has read. */
  readonly reads: number[] = [];
  indexReads = 0;
  /** The number of requests that the prefetched rows did not serve. */
  misses = 0;
  now = 0;

  constructor(bytesMax = 1_000_000) {
    this.ahead = new ReadAhead(this, { steady: () => this.now }, bytesMax);
  }

  /** Stores the rows. The last one, at `largeAt`, has 100 times the size. */
  async open(largeAt = rowCount - 1): Promise<this> {
    await this.storage.open();
    await this.storage.append([
      sampleBatch({ partition: 1, from: 0, count: largeAt, size: rowBytes }),
      sampleBatch({ partition: 1, from: largeAt, size: 100 * rowBytes }),
    ]);
    const end = largeAt + 1;
    const offsets = packOffsets(offsetsFrom(0, end));
    const block = { lane: 0, from: 0, firstOffset: 0, lastOffset: end - 1, offsets };
    const blocks = groups.map((group) => ({ ...block, group }));
    await this.storage.saveCheckpointSlice(1, end, [], blocks);
    await this.storage.completeCheckpoint(1, end, new Uint8Array());
    return this;
  }

  readBlocks(partition: number, group: number, lane: number, from: number, limit: number) {
    this.indexReads += 1;
    return this.storage.readBlocks(partition, group, lane, from, limit);
  }

  async readOffsets(partition: number, offsets: readonly number[], limit: ReadLimit) {
    const rows = await this.storage.readOffsets(partition, offsets, limit);
    this.reads.push(rows.length);
    return rows;
  }

  /** Serves a request as a leader does, and waits for the prefetch that it starts. */
  async serve(offsets: readonly number[], group = 1): Promise<number[]> {
    const taken = await this.ahead.take(1, group, offsets);
    if (taken === undefined) {
      this.misses += 1;
    }

    const rows = taken ?? (await this.storage.readOffsets(1, offsets, unlimited));
    await this.ahead.readOn(1, group, rows);
    return found(rows)!;
  }

  /** Serves the rows of [from, until) in requests of `size`, and expects each request whole. */
  async drain(from: number, until: number, size: number): Promise<void> {
    for (let next = from; next < until; next += size) {
      assert.equal(await this.serve(offsetsFrom(next, size)), offsetsFrom(next, size));
    }
  }
}

const found = (rows: readonly { readonly offset: number }[] | undefined) =>
  rows?.map(({ offset }) => offset);

const servedRows = (from: number, count: number) =>
  sampleRows({ partition: 1, from, count, size: rowBytes });

test('the next rows are ready without another read', async () => {
  const backlog = await new Backlog().open();
  await backlog.serve(offsetsFrom(0, 10));
  assert.equal(found(await backlog.ahead.take(1, 1, offsetsFrom(10, 10))), offsetsFrom(10, 10));
  assert.equal(backlog.reads, [10]);
  assert.is(backlog.ahead.bytes, 0);
});

test('a request waits for a running read', async () => {
  const { ahead } = await new Backlog().open();
  const reading = ahead.readOn(1, 1, servedRows(0, 4));
  assert.equal(found(await ahead.take(1, 1, [4, 5, 6, 7])), [4, 5, 6, 7]);
  await reading;
});

test('the next read runs while the last rows are served, and does not hold them up', async () => {
  const backlog = await new Backlog().open();
  await backlog.serve(offsetsFrom(0, 4));
  backlog.readOffsets = () => new Promise(() => {});

  void backlog.ahead.readOn(1, 1, (await backlog.ahead.take(1, 1, [4]))!);
  assert.is(backlog.indexReads, 2);
  assert.equal(found(await backlog.ahead.take(1, 1, [5, 6, 7])), [5, 6, 7]);
});

test('rows that nobody wants any more are passed over, the others stay for the next receiver', async () => {
  const backlog = await new Backlog().open();
  await backlog.serve(offsetsFrom(0, 10));
  assert.equal(found(await backlog.ahead.take(1, 1, [11, 13])), [11, 13]);
  assert.equal(found(await backlog.ahead.take(1, 1, [14, 15, 16])), [14, 15, 16]);
});

test('a response has at least the first half of the rows, and no gap', async () => {
  const { ahead } = await new Backlog().open();
  await ahead.readOn(1, 1, servedRows(0, 4));
  assert.equal(found(await ahead.take(1, 1, offsetsFrom(4, 8))), [4, 5, 6, 7]);

  await ahead.readOn(1, 2, servedRows(0, 4));
  assert.is(await ahead.take(1, 2, offsetsFrom(4, 9)), undefined);

  await ahead.readOn(1, 3, servedRows(0, 4));
  assert.is(await ahead.take(1, 3, [2, 4, 5]), undefined, 'offset 2 was not read ahead');
  assert.is(ahead.bytes, 0);
});

for (const size of [1, 50]) {
  test(`reads double up to 1,000 rows, and each request of ${size} is whole`, async () => {
    const backlog = await new Backlog().open();
    await backlog.drain(0, 1_900, size);
    const doubling = size === 1 ? [1, 64, 128, 256, 512] : [50, 100, 200, 400, 800];
    assert.equal(backlog.reads, [...doubling, 1_000, 1_000]);
    assert.is(backlog.misses, 1);
  });
}

test('after a seek the rows of the new position are served, and reads start small again', async () => {
  const backlog = await new Backlog().open();
  await backlog.drain(1_000, 2_000, 10);
  backlog.reads.length = 0;

  await backlog.drain(0, 20, 10);
  assert.equal(backlog.reads, [10, 64]);
});

test('the end of the index is looked up once while the last rows are served', async () => {
  const backlog = await new Backlog().open(60);
  await backlog.drain(0, 60, 1);
  assert.is(backlog.indexReads, 3);
});

test('a batch counts until its last row is taken, because its rows may share a buffer', async () => {
  const { ahead } = await new Backlog().open();
  await ahead.readOn(1, 1, servedRows(0, 10));
  await ahead.take(1, 1, offsetsFrom(10, 9));
  assert.is(ahead.bytes, 10 * rowBytes);
});

test('many groups that drain at once stay within the allowed bytes, and no row is read in vain', async () => {
  const bytesMax = 1_000 * rowBytes;
  const backlog = await new Backlog(bytesMax).open();
  const draining = groups.slice(0, 10);
  const rowsPerGroup = 2_000;

  const drained = draining.map(async (group) => {
    for (let next = 0; next < rowsPerGroup;) {
      next += (await backlog.serve(offsetsFrom(next, 5), group)).length;
      assert.ok(backlog.ahead.bytes <= bytesMax);
    }
  });
  await Promise.all(drained);

  const served = draining.length * rowsPerGroup;
  assert.ok(sumOf(backlog.reads, (count) => count) <= served + bytesMax / rowBytes);
  assert.ok(backlog.misses + backlog.reads.length < served / 20, 'a read has 20 rows or more');
});

test('running reads count towards the allowed bytes, and at most 16 run at once', async () => {
  const started = async (bytesMax: number) => {
    const backlog = await new Backlog(bytesMax).open();
    await Promise.all(groups.map((group) => backlog.ahead.readOn(1, group, servedRows(0, 10))));
    return sumOf(backlog.reads, (count) => count);
  };
  assert.ok((await started(50 * rowBytes)) <= 50);
  assert.is(await started(1_000_000), 16 * 10);
});

test('a read has at most a quarter of the allowed bytes', async () => {
  const backlog = await new Backlog(400 * rowBytes).open();
  await backlog.drain(0, 1_000, 10);
  assert.is(Math.max(...backlog.reads), 100);
});

test('a row beyond the allowed bytes is not kept, and nothing is read ahead after it', async () => {
  const backlog = await new Backlog(50 * rowBytes).open(6);
  await backlog.serve(offsetsFrom(0, 4));
  assert.is(backlog.ahead.bytes, 0);

  await backlog.serve([4, 5, 6]);
  assert.is(backlog.indexReads, 1);
});

test('a group loses the rows that it has not taken after ten seconds', async () => {
  const backlog = await new Backlog().open();
  await backlog.serve(offsetsFrom(0, 10), 1);
  backlog.now = 10_000;
  await backlog.serve(offsetsFrom(0, 4), 2);
  assert.is(backlog.ahead.bytes, 4 * rowBytes);
});

test('a subscription has separate rows in each partition, even at the same offsets', async () => {
  const { ahead } = await new Backlog().open();
  await ahead.readOn(1, 1, servedRows(0, 4));
  assert.is(await ahead.take(2, 1, [4]), undefined);
  assert.equal(found(await ahead.take(1, 1, [4])), [4]);
});

test('a failed read rejects its caller and all waiting requests', async () => {
  const backlog = await new Backlog().open();
  backlog.readBlocks = () => Promise.reject(new Error('the disk is gone'));

  const { ahead } = backlog;
  const [begun, taken] = await Promise.allSettled([
    ahead.readOn(1, 1, servedRows(0, 1)),
    ahead.take(1, 1, [1]),
  ]);
  assert.is(begun.status, 'rejected');
  assert.is(taken.status, 'rejected');
  assert.is(await ahead.take(1, 1, [1]), undefined);
  assert.is(ahead.bytes, 0);
});

test.run();
