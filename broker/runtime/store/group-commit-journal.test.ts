import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { AppendBatch } from '../../../storage-adapters/storage-adapter.ts';
import { Journal, type JournalOwner } from './group-commit-journal.ts';

/** Records the partitions and sizes of each transaction. */
class RecordingStorage extends MemoryStorageAdapter {
  readonly transactions: string[] = [];

  override async append(batches: readonly AppendBatch[]): Promise<void> {
    this.transactions.push(
      batches.map(({ partition, entries }) => `${partition}:${entries[0]!.length}`).join(' '),
    );
  }
}

const batchOf = (partition: number, bytes: number): AppendBatch => {
  return {
    partition,
    baseOffset: 0,
    leaderEpoch: 1,
    streams: [1],
    crcs: [0],
    entries: [new Uint8Array(bytes)],
  };
};

test('small writes overtake the large ones of another partition, and each partition keeps its order', async () => {
  const storage = new RecordingStorage();
  const journal = new Journal(storage, assert.unreachable);
  const written: number[] = [];
  const owners = [1, 2, 3].map((partition): JournalOwner => {
    return { partition, written: () => written.push(partition), notWritten: assert.unreachable };
  });
  const write = (partition: number, bytes: number) =>
    journal.write(owners[partition - 1]!, { type: 'append', batches: [batchOf(partition, bytes)] });
  const large = 1_000_000;
  for (let count = 0; count < 3; count++) {
    write(1, large);
  }
  write(1, 10);
  write(2, 20);
  write(3, 30);
  write(2, 21);
  await journal.drained();
  assert.equal(storage.transactions, [
    `1:${large} 2:20 3:30 2:21`,
    `1:${large}`,
    `1:${large} 1:10`,
  ]);
  assert.equal(written, [1, 2, 3, 2, 1, 1, 1]);
});

test.run();
