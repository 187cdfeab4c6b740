import { join } from 'node:path';
import { catalogPartition } from '../../proto/log/partition-hash.ts';
import { openStorage } from '../../storage-adapters/open-storage.ts';
import {
  addRows,
  emptyRowSummary,
  type RowSummary,
} from '../../storage-adapters/retained-checksum.ts';
import {
  type IndexBlock,
  type PartitionState,
  type StorageAdapter,
  StorageError,
} from '../../storage-adapters/storage-adapter.ts';
import { toBatches } from '../core/log/columnar-entry-batch.ts';
import { storedRows } from '../runtime/store/read-stored-log.ts';
import { restorePartitionState, storedBlocks } from '../runtime/store/snapshot.ts';
import { recordCopy } from '../runtime/store/store-identity-guard.ts';
import { heldReplicasOf } from '../runtime/store/store-metadata.ts';
import { readStoppedStore, readStorageId } from './open-stopped-store.ts';
import { giveToOwner } from './set-store-aside.ts';

export interface CopiedStore {
  readonly partitions: number;
  readonly rows: number;
  readonly bytes: number;
}

export interface CopyOptions {
  readonly signal: AbortSignal;
  /** Reports the partitions done, their total, and the rows copied so far. */
  readonly onProgress: (done: number, of: number, rows: number) => void;
  /** Accepts a target database whose settings may lose confirmed writes. */
  readonly acceptWeakDurability?: boolean;
}

/**
 * Copies the store of a stopped node into an empty store of any kind, then reads the copy back to
 * compare. An interrupted copy has no catalog, so no node starts on it, and the next attempt
 * empties it first. Rejects with `invalid` if the target already holds a node's data.
 */
export function copyStore(from: string, to: string, options: CopyOptions): Promise<CopiedStore> {
  const { signal, onProgress } = options;
  return readStoppedStore(from, async (source, { partitions, loss }) => {
    if (loss !== undefined) {
      throw new StorageError(
        'invalid',
        `A copy would hide a loss (${loss.reason}). First start the node once with --accept-storage ${loss.code}.`,
      );
    }

    const target = openStorage(to, options);
    const { partitions: there } = await target.open();
    try {
      await empty(target, there);
      let total = emptyRowSummary;
      // Copy the catalog last: a node can start on the copy as soon as it has one.
      const inOrder = partitions.toSorted((a, b) => b.partition - a.partition);
      for (const [index, state] of inOrder.entries()) {
        const copied = await copyPartition(source, target, state, signal);
        total = { ...total, rows: total.rows + copied.rows, bytes: total.bytes + copied.bytes };
        onProgress(index + 1, inOrder.length, total.rows);
      }
      return {
        partitions: heldReplicasOf({ partitions }).length,
        rows: total.rows,
        bytes: total.bytes,
      };
    } finally {
      await target.close();
    }
  });
}

/** Tells the node of a data directory that its store has a copy, which may fall behind. */
export async function rememberCopy(from: string, to: string, data: string): Promise<void> {
  try {
    await recordCopy(from, data, { store: to, storageId: await readStorageId(to) });
    giveToOwner(data, [join(data, 'store.json')]);
  } catch {
    // The directory may be missing or read-only, and then no node writes newer data there.
  }
}

async function empty(target: StorageAdapter, partitions: readonly PartitionState[]): Promise<void> {
  if (partitions.some(({ partition, end }) => partition === catalogPartition && end > 0)) {
    throw new StorageError(
      'invalid',
      'The store to copy to holds the data of a node already: name an empty one.',
    );
  }
  for (const { partition } of partitions) {
    await target.removePartition(partition);
  }
}

/** Copies one partition into a store that lacks it, and reads the copy back to compare. */
export async function copyPartition(
  source: StorageAdapter,
  target: StorageAdapter,
  state: PartitionState,
  signal?: AbortSignal,
): Promise<RowSummary> {
  const { partition, floor, end, currentEpoch, epochs } = state;
  const checkpoint = await source.loadCheckpoint(partition, 'newest');
  let sum = emptyRowSummary;
  let retained = emptyRowSummary;
  if (checkpoint !== undefined) {
    await target.beginInstall(partition);
  }
  for await (const rows of storedRows(source, state)) {
    signal?.throwIfAborted();
    sum = addRows(sum, rows);
    retained = addRows(
      retained,
      rows.filter(({ offset }) => offset < floor),
    );
    if (checkpoint !== undefined) {
      await target.installRows(partition, rows);
    } else {
      await target.append(
        toBatches(rows, rows[0]!.offset).map((batch) => ({ ...batch, partition })),
      );
    }
  }
  if (checkpoint !== undefined) {
    const partitionState = restorePartitionState(partition, checkpoint);
    const blocks: IndexBlock[] = [];
    if (partitionState) {
      for await (const some of storedBlocks(source, partition, partitionState, checkpoint.offset)) {
        blocks.push(...some);
      }
    }
    await target.finishInstall(
      partition,
      { floor, end, currentEpoch, epochs, retained },
      checkpoint,
      blocks,
    );
  } else if (currentEpoch > (epochs.at(-1)?.leaderEpoch ?? 0)) {
    const nothing = { streams: [], entries: [], crcs: [] };
    await target.append([{ ...nothing, partition, baseOffset: end, leaderEpoch: currentEpoch }]);
  }
  await compare(target, state, sum);
  return sum;
}

async function compare(
  target: StorageAdapter,
  state: PartitionState,
  expected: RowSummary,
): Promise<void> {
  let found = emptyRowSummary;
  for await (const rows of storedRows(target, state)) {
    found = addRows(found, rows);
  }
  const isSame = found.rows === expected.rows && found.checksum === expected.checksum;
  if (!isSame) {
    throw new StorageError('corrupt', `Partition ${state.partition} is not the same in the copy.`);
  }
}
