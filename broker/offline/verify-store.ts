import { catalogPartition } from '../../proto/partition-hash.ts';
import { type PartitionState, type StorageAdapter, StorageError } from '../../storage-adapters/storage-adapter.ts';
import { CatalogFold } from '../core/catalog/catalog-fold.ts';
import { GroupFold } from '../core/group/group-fold.ts';
import type { Fold } from '../core/log/fold.ts';
import { PartitionLog } from '../core/log/partition-log.ts';
import { noteOf } from '../runtime/store/store-guard.ts';
import { addRows, noRows, storedLog, storedRows } from '../runtime/store/stored-rows.ts';
import { withExistingStore } from './with-existing-store.ts';

export interface VerifiedPartition {
  readonly partition: number;
  readonly rows: number;
  readonly bytes: number;
  /** Entries that were folded again to compare the newest checkpoint; undefined: no older state is kept to begin with. */
  readonly replayed: number | undefined;
  /** What is wrong, in one sentence; undefined when all is well. */
  readonly damage: string | undefined;
}

/**
 * Reads every row of a stopped node's store, which checks their checksums, and replays the log from the checkpoint before the
 * newest one, or from its beginning, to see that both come to the same. Rejects with `StorageError` when it cannot be read at all.
 */
export function verifyStore(
  url: string,
  onPartition: (verified: VerifiedPartition, of: number) => void,
  signal: AbortSignal,
): Promise<void> {
  return withExistingStore(url, async (storage, { partitions }) => {
    for (const state of partitions) onPartition(await verify(storage, state, signal), partitions.length);
  });
}

export interface StoreFailure {
  readonly reason: string;
  /** Accepts the store as it is. */
  readonly code: string;
}

/** Why the node of this data folder does not begin with its store; undefined: it has not failed. */
export async function failureOf(store: string, data: string): Promise<StoreFailure | undefined> {
  const { failure, code } = (await noteOf(store, data)) ?? {};
  return failure === undefined || code === undefined ? undefined : { reason: failure, code };
}

async function verify(storage: StorageAdapter, state: PartitionState, signal: AbortSignal): Promise<VerifiedPartition> {
  const { partition } = state;
  let sum = noRows;
  let replayed: number | undefined;
  let damage: string | undefined;
  try {
    for await (const rows of storedRows(storage, state)) {
      signal.throwIfAborted();
      sum = addRows(sum, rows);
    }
    replayed = await replay(storage, state);
  } catch (error) {
    if (!(error instanceof StorageError) || error.code !== 'corrupt') throw error;
    damage = error.message;
  }
  return { partition, rows: sum.rows, bytes: sum.bytes, replayed, damage };
}

/** The entries between two states that were compared. Rejects with `corrupt` when they are not the same. */
async function replay(storage: StorageAdapter, state: PartitionState): Promise<number | undefined> {
  const { partition, floor } = state;
  const newest = await storage.loadCheckpoint(partition, 'newest');
  const previous = await storage.loadCheckpoint(partition, 'previous');
  const from = previous?.offset ?? 0;
  if (newest === undefined || from < floor) return undefined;
  const restored = emptyLog(partition);
  restored.restoreCheckpoint(newest.offset, newest.header, newest.parts);
  const log = emptyLog(partition);
  if (previous !== undefined) log.restoreCheckpoint(previous.offset, previous.header, previous.parts);
  for await (const rows of storedLog(storage, partition, from, newest.offset)) {
    for (const { offset, bytes } of rows) log.replay(offset, bytes);
  }
  if (log.fold.hash() === restored.fold.hash()) return newest.offset - from;
  throw new StorageError(
    'corrupt',
    `The checkpoint of partition ${partition} at ${newest.offset} is not what its log says.`,
  );
}

function emptyLog(partition: number): PartitionLog<Fold> {
  return new PartitionLog<Fold>(partition === catalogPartition ? new CatalogFold() : new GroupFold());
}
