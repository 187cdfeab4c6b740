import { catalogPartition } from '../../proto/log/partition-hash.ts';
import { addRows, emptyRowSummary } from '../../storage-adapters/retained-checksum.ts';
import {
  type Checkpoint,
  type PartitionState,
  type StorageAdapter,
  StorageError,
} from '../../storage-adapters/storage-adapter.ts';
import { fail } from '../core/assert.ts';
import { CatalogState } from '../core/catalog/catalog-state.ts';
import { DataPartitionState } from '../core/groups/data-partition-state.ts';
import { PartitionLog } from '../core/log/partition-log.ts';
import type { StateMachine } from '../core/log/state-machine.ts';
import { storedLog, storedRows } from '../runtime/store/read-stored-log.ts';
import { storedBlocks } from '../runtime/store/snapshot.ts';
import { storeRecordOf } from '../runtime/store/store-identity-guard.ts';
import { heldReplicasOf } from '../runtime/store/store-metadata.ts';
import { readStoppedStore } from './open-stopped-store.ts';

export interface VerifiedPartition {
  readonly partition: number;
  readonly rows: number;
  readonly bytes: number;
  /** The number of entries that were replayed. Undefined if the partition is damaged. */
  readonly replayed: number | undefined;
  /** One sentence about the damage. Undefined if the partition is intact. */
  readonly damage: string | undefined;
}

/**
 * Verifies the checksum of every row in a stopped node's store. Also replays each log from the
 * previous checkpoint, or from its start, to its end. Changes nothing. Rejects with `StorageError`
 * if the store cannot be read at all.
 */
export function verifyStore(
  url: string,
  onPartition: (verified: VerifiedPartition, of: number) => void,
  signal: AbortSignal,
): Promise<void> {
  return readStoppedStore(url, async (storage, identity) => {
    const partitions = heldReplicasOf(identity);
    for (const state of partitions) {
      onPartition(await verify(storage, state, signal), partitions.length);
    }
  });
}

/**
 * The recorded failure or loss that keeps the node of this data directory from starting, with its
 * code for `--accept-storage`.
 */
export async function recordedFailureOf(store: string, data: string) {
  const loss = await readStoppedStore(store, async (_, { loss }) => loss);
  if (loss !== undefined) {
    return { reason: loss.reason, code: loss.code, isLoss: true };
  }
  const { failure: reason, code } = (await storeRecordOf(store, data)) ?? {};
  return reason === undefined || code === undefined ? undefined : { reason, code, isLoss: false };
}

async function verify(
  storage: StorageAdapter,
  state: PartitionState,
  signal: AbortSignal,
): Promise<VerifiedPartition> {
  const { partition } = state;
  let sum = emptyRowSummary;
  let replayed: number | undefined;
  let damage: string | undefined;
  try {
    for await (const rows of storedRows(storage, state)) {
      signal.throwIfAborted();
      sum = addRows(sum, rows);
    }
    replayed = await replay(storage, state, signal);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof StorageError && error.code !== 'corrupt') {
      throw error;
    }
    const { message } = error as Error;
    damage =
      error instanceof StorageError
        ? message
        : `The log of partition ${partition} cannot be replayed: ${message}`;
  }
  return { partition, rows: sum.rows, bytes: sum.bytes, replayed, damage };
}

/**
 * Loads a partition as a starting node does, and returns the number of replayed entries. If the
 * entries before the newest checkpoint are still there, they must give the state of that
 * checkpoint.
 */
async function replay(
  storage: StorageAdapter,
  state: PartitionState,
  signal: AbortSignal,
): Promise<number> {
  const { partition, floor, end } = state;
  const replayUntil = async (log: PartitionLog<StateMachine>, until: number) => {
    const from = log.highWatermark;
    for await (const rows of storedLog(storage, partition, from, until)) {
      signal.throwIfAborted();
      for (const { offset, bytes } of rows) {
        log.replay(offset, bytes);
      }
    }
    if (log.highWatermark < until) {
      fail(`the entry at ${log.highWatermark} is missing`);
    }
    return until - from;
  };
  const newest = logAt(partition, await storage.loadCheckpoint(partition, 'newest'));
  const previous = logAt(partition, await storage.loadCheckpoint(partition, 'previous'));
  const { state: partitionState, highWatermark: offset } = newest;
  let replayed = 0;
  if (previous.highWatermark >= floor) {
    replayed = await replayUntil(previous, offset);
    if (previous.state.hash() !== partitionState.hash()) {
      throw new StorageError(
        'corrupt',
        `The checkpoint of partition ${partition} at ${offset} does not match its log.`,
      );
    }
  }
  // Reading an index block verifies its checksum.
  if (partitionState instanceof DataPartitionState) {
    for await (const _ of storedBlocks(storage, partition, partitionState, offset)) {
      signal.throwIfAborted();
    }
  }
  return replayed + (await replayUntil(newest, end));
}

function logAt(partition: number, checkpoint: Checkpoint | undefined): PartitionLog<StateMachine> {
  const log = new PartitionLog<StateMachine>(
    partition === catalogPartition ? new CatalogState() : new DataPartitionState(),
  );
  if (checkpoint !== undefined) {
    log.restoreCheckpoint(checkpoint.offset, checkpoint.header, checkpoint.parts);
  }
  return log;
}
