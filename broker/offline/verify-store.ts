import { catalogPartition } from '../../proto/partition-hash.ts';
import { addRows, noRows } from '../../storage-adapters/retained-checksum.ts';
import { type PartitionState, type StorageAdapter, StorageError } from '../../storage-adapters/storage-adapter.ts';
import { CatalogFold } from '../core/catalog/catalog-fold.ts';
import { GroupFold } from '../core/group/group-fold.ts';
import type { Fold } from '../core/log/fold.ts';
import { PartitionLog } from '../core/log/partition-log.ts';
import { noteOf } from '../runtime/store/store-guard.ts';
import { replicasOf } from '../runtime/store/store-notes.ts';
import { storedLog, storedRows } from '../runtime/store/stored-rows.ts';
import { withExistingStore } from './stopped-store.ts';

export interface VerifiedPartition {
  readonly partition: number;
  readonly rows: number;
  readonly bytes: number;
  /** The number of entries replayed to check the newest checkpoint. Undefined if no older state is left. */
  readonly replayed: number | undefined;
  /** One sentence about the damage. Undefined if the partition is intact. */
  readonly damage: string | undefined;
}

/**
 * Verifies the checksum of every row in a stopped node's store. Also replays each log from the previous checkpoint, or
 * from its start, and compares the result with the newest checkpoint. Rejects with `StorageError` if the store cannot
 * be read at all.
 */
export function verifyStore(
  url: string,
  onPartition: (verified: VerifiedPartition, of: number) => void,
  signal: AbortSignal,
): Promise<void> {
  return withExistingStore(url, async (storage, identity) => {
    const partitions = replicasOf(identity);
    for (const state of partitions) onPartition(await verify(storage, state, signal), partitions.length);
  });
}

/** The recorded failure that keeps the node of this data folder from starting, with its code for `--accept-storage`. */
export async function failureOf(store: string, data: string) {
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

/** Replays the log up to the newest checkpoint and returns the entry count. Rejects with `corrupt` on a mismatch. */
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
    `The checkpoint of partition ${partition} at ${newest.offset} does not match its log.`,
  );
}

function emptyLog(partition: number): PartitionLog<Fold> {
  return new PartitionLog<Fold>(partition === catalogPartition ? new CatalogFold() : new GroupFold());
}
