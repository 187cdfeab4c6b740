import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { ReplicaState } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { addRows, emptyRowSummary } from '../../../storage-adapters/retained-checksum.ts';
import {
  type Checkpoint,
  type IndexBlock,
  type LogRow,
  type SnapshotManifest,
  type StorageAdapter,
  StorageError,
} from '../../../storage-adapters/storage-adapter.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import { isRowRetained } from './prune.ts';
import { storedLog } from './read-stored-log.ts';

/**
 * A part of a snapshot. The order is: checkpoint, index blocks, retained rows, and the manifest
 * that verifies them.
 */
export type SnapshotChunk =
  | { readonly type: 'checkpoint'; readonly checkpoint: Checkpoint }
  | { readonly type: 'blocks'; readonly blocks: readonly IndexBlock[] }
  | { readonly type: 'rows'; readonly rows: readonly LogRow[] }
  | { readonly type: 'manifest'; readonly manifest: SnapshotManifest };

/** A chunk that only shows that the sender is alive. The receiver stores nothing. */
export const emptyChunk: SnapshotChunk = { type: 'blocks', blocks: [] };

const chunkLimit = { rows: 1_000, bytes: 512 * 1024 };
const blocksAtOnce = 32;

/**
 * Streams a partition's newest checkpoint and every earlier log entry that is still needed. Pruning
 * must be paused. Each read of the log yields a chunk, even an empty one, and gives its size to
 * `onRead`.
 */
export async function* exportSnapshot(
  storage: StorageAdapter,
  partition: number,
  origin: Pick<PartitionLog, 'leaderEpoch' | 'epochs'>,
  onRead: (bytes: number) => void,
): AsyncGenerator<SnapshotChunk> {
  const checkpoint = await storage.loadCheckpoint(partition, 'newest');
  if (checkpoint === undefined) {
    throw new StorageError('invalid', `Partition ${partition} has no checkpoint to export.`);
  }
  yield { type: 'checkpoint', checkpoint };
  const end = checkpoint.offset;
  let retained = emptyRowSummary;
  // The catalog retains no rows: its checkpoint has all its state.
  const state = restorePartitionState(partition, checkpoint);
  if (state !== undefined) {
    for await (const blocks of storedBlocks(storage, partition, state, end)) {
      yield { type: 'blocks', blocks };
    }
    for await (const stored of storedLog(storage, partition, 0, end, chunkLimit)) {
      const rows = stored.filter((row) => isRowRetained(state, row));
      onRead(sumOf(stored, ({ bytes }) => bytes.length));
      retained = addRows(retained, rows);
      yield rows.length > 0 ? { type: 'rows', rows } : emptyChunk;
    }
  }
  const epochs = origin.epochs.starts.filter(({ startOffset }) => startOffset < end);
  yield {
    type: 'manifest',
    manifest: { floor: end, end, currentEpoch: origin.leaderEpoch, epochs, retained },
  };
}

/**
 * Replaces a partition with a snapshot and returns its manifest. An interruption leaves the
 * partition empty. Rejects with `invalid` if the snapshot is incomplete.
 */
export async function installSnapshot(
  storage: StorageAdapter,
  partition: number,
  chunks: AsyncIterable<SnapshotChunk>,
): Promise<SnapshotManifest> {
  await storage.beginInstall(partition);
  return storeChunks(storage, partition, chunks);
}

/** Stores a snapshot in a partition whose installation has begun. */
export async function storeChunks(
  storage: StorageAdapter,
  partition: number,
  chunks: AsyncIterable<SnapshotChunk>,
): Promise<SnapshotManifest> {
  const blocks: IndexBlock[] = [];
  let checkpoint: Checkpoint | undefined;
  for await (const chunk of chunks) {
    if (chunk.type === 'checkpoint') {
      checkpoint = chunk.checkpoint;
    } else if (chunk.type === 'blocks') {
      blocks.push(...chunk.blocks);
    } else if (chunk.type === 'rows') {
      await storage.installRows(partition, chunk.rows);
    } else if (checkpoint) {
      await storage.finishInstall(partition, chunk.manifest, checkpoint, blocks);
      return chunk.manifest;
    }
  }
  throw new StorageError(
    'invalid',
    `The snapshot of partition ${partition} ended before its manifest.`,
  );
}

/** Reads a partition's stored index blocks, which list the message offsets of each group. */
export async function* storedBlocks(
  storage: StorageAdapter,
  partition: number,
  state: DataPartitionState,
  end: number,
): AsyncGenerator<IndexBlock[]> {
  for (const group of state.offsetIndex.groupsWithBlocks()) {
    let from = 0;
    while (from < end) {
      const blocks = await storage.readBlocks(partition, group, 0, from, blocksAtOnce);
      if (blocks.length > 0) {
        yield blocks;
      }
      if (blocks.length < blocksAtOnce) {
        break;
      }
      from = blocks.at(-1)!.lastOffset + 1;
    }
  }
}

/** Restores the state of a partition's groups from a checkpoint. Undefined for the catalog. */
export function restorePartitionState(
  partition: number,
  { header, parts }: Checkpoint,
): DataPartitionState | undefined {
  if (partition === catalogPartition) {
    return undefined;
  }
  const state = new DataPartitionState();
  state.restore(ReplicaState.decode(header).fold, parts);
  return state;
}
