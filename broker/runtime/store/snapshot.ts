import { ReplicaState } from '../../../proto/log/log-messages.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { sumOf } from '../../../proto/sum.ts';
import { addRows, noRows } from '../../../storage-adapters/retained-checksum.ts';
import {
  type Checkpoint,
  type IndexBlock,
  type LogRow,
  type SnapshotManifest,
  type StorageAdapter,
  StorageError,
} from '../../../storage-adapters/storage-adapter.ts';
import { GroupFold } from '../../core/groups/group-fold.ts';
import type { PartitionLog, StoredLog } from '../../core/log/partition-log.ts';
import { emergencyBytes, emergencyFloorBytes } from '../../core/replica/room-for-entries.ts';
import { type After, pause } from '../time/clock.ts';
import { ignoreFullDisk } from './journal.ts';
import { isRowRetained } from './prune.ts';
import type { SpaceWatch } from './space-watch.ts';
import { storedLog } from './stored-rows.ts';

/**
 * A part of a snapshot. The order is: checkpoint, index blocks, retained rows, and the manifest
 * that verifies them.
 */
export type SnapshotChunk =
  | { readonly type: 'checkpoint'; readonly checkpoint: Checkpoint }
  | { readonly type: 'blocks'; readonly blocks: readonly IndexBlock[] }
  | { readonly type: 'rows'; readonly rows: readonly LogRow[] }
  | { readonly type: 'manifest'; readonly manifest: SnapshotManifest };

/** A chunk that only shows that the sender is alive. Receivers of all releases store nothing. */
export const emptyChunk: SnapshotChunk = { type: 'blocks', blocks: [] };

const chunkLimit = { rows: 1_000, bytes: 512 * 1024 };
const blocksAtOnce = 32;
const cancelAgainMs = 1_000;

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
  let retained = noRows;
  // The catalog retains no rows: its checkpoint has all its state.
  const fold = groupsAt(partition, checkpoint);
  if (fold !== undefined) {
    for await (const blocks of storedBlocks(storage, partition, fold, end)) {
      yield { type: 'blocks', blocks };
    }
    for await (const stored of storedLog(storage, partition, 0, end, chunkLimit)) {
      const rows = stored.filter((row) => isRowRetained(fold, row));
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

/**
 * Installs a snapshot received from another node, and returns the new log's offsets and epochs. The
 * log is empty if the snapshot was incomplete or the disk is full. Resolves with undefined if a full
 * disk has left the old replica untouched. Rejects only if the store fails.
 */
export async function takeSnapshot(
  storage: StorageAdapter,
  partition: number,
  chunks: AsyncIterable<SnapshotChunk>,
  after: After,
): Promise<StoredLog | undefined> {
  try {
    const { floor, end, epochs } = await installSnapshot(storage, partition, chunks);
    return { floor, end, highWatermark: end, starts: epochs };
  } catch (error) {
    if (error instanceof StorageError && error.code !== 'invalid' && error.code !== 'full') {
      throw error;
    }
  }

  const { end = 0 } = (await storage.readState(partition)) ?? {};
  if (end > 0) {
    return undefined;
  }

  // The store refuses other writes to the partition until the installation is cancelled.
  while (!(await storage.truncate(partition, 0).then(() => true, ignoreFullDisk))) {
    await pause(after, cancelAgainMs);
  }
  return { floor: 0, end: 0, highWatermark: 0, starts: [] };
}

/**
 * Passes a snapshot on, and fails it when it takes space that the follower must keep
 * (docs/internals/replication.md, rule 66). `replacedBytes` is the size of the old replica.
 */
export async function* whileItFits(
  chunks: AsyncIterable<SnapshotChunk>,
  replacedBytes: number,
  space: Pick<SpaceWatch, 'freeBytes' | 'noteWritten'>,
): AsyncGenerator<SnapshotChunk> {
  let grownBytes = -replacedBytes;
  for await (const chunk of chunks) {
    const bytes = chunk.type === 'rows' ? sumOf(chunk.rows, (row) => row.bytes.length) : 0;
    const isShort = (space.freeBytes ?? Number.POSITIVE_INFINITY) < emergencyFloorBytes;
    grownBytes += bytes;
    if (bytes > 0 && isShort && grownBytes > emergencyBytes) {
      throw new StorageError('full', 'The snapshot does not fit.');
    }

    yield chunk;
    space.noteWritten(bytes);
  }
}

/** Reads a partition's stored index blocks, which list the message offsets of each group. */
export async function* storedBlocks(
  storage: StorageAdapter,
  partition: number,
  fold: GroupFold,
  end: number,
): AsyncGenerator<IndexBlock[]> {
  for (const group of fold.knownOffsets.groupsWithBlocks()) {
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
export function groupsAt(partition: number, { header, parts }: Checkpoint): GroupFold | undefined {
  if (partition === catalogPartition) {
    return undefined;
  }
  const fold = new GroupFold();
  fold.restore(ReplicaState.decode(header).fold, parts);
  return fold;
}
