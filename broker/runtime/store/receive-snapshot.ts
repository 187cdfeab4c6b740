import { sumOf } from '../../../proto/shared/sum.ts';
import { type StorageAdapter, StorageError } from '../../../storage-adapters/storage-adapter.ts';
import {
  emergencyBytes,
  emergencyFloorBytes,
} from '../../core/cluster/replica/partition-disk-space.ts';
import { emptyLog, type StoredLog } from '../../core/log/partition-log.ts';
import { type After, sleepOn } from '../time/clock.ts';
import { type DiskSpaceMonitor, remeasureFraction } from './disk-space-monitor.ts';
import { ignoreFullDisk } from './group-commit-journal.ts';
import { type SnapshotChunk, storeChunks } from './snapshot.ts';

/** The most bytes between two measurements. Other writers may fill a large disk meanwhile. */
const unmeasuredBytesMax = 8 * 1024 * 1024;
const cancelAgainMs = 1_000;

type WatchedSpace = Pick<DiskSpaceMonitor, 'freeBytes' | 'recordWritten'>;

/** The log that a snapshot has left in the store. It is empty if the snapshot was incomplete. */
export interface InstalledLog extends StoredLog {
  /** The free space before the copy, if the snapshot was cancelled because it did not fit. */
  readonly cancelledFreeBytes?: number | undefined;
}

/**
 * Installs a snapshot received from another node. Resolves with undefined if a full disk has left
 * the old replica untouched. Rejects only if the store fails.
 */
export async function receiveSnapshot(
  storage: StorageAdapter,
  partition: number,
  chunks: AsyncIterable<SnapshotChunk>,
  space: WatchedSpace,
  after: After,
): Promise<InstalledLog | undefined> {
  const guard = new SpaceGuard(storage, space);
  let isDeleted = false;
  let cancelledFreeBytes: number | undefined;
  try {
    await storage.beginInstall(partition);
    isDeleted = true;

    const { floor, end, epochs } = await storeChunks(storage, partition, guard.whileItFits(chunks));
    return { floor, end, highWatermark: end, starts: epochs };
  } catch (error) {
    const code = error instanceof StorageError ? error.code : 'invalid';
    if (code !== 'invalid' && code !== 'full') {
      throw error;
    }
    // A deletion that a full disk has stopped says nothing about the snapshot's size.
    if (code === 'full' && isDeleted) {
      cancelledFreeBytes = guard.freeBytesAtStart;
    }
  }

  const { end = 0 } = (await storage.readState(partition)) ?? {};
  if (end > 0) {
    return undefined;
  }

  // The store refuses other writes to the partition until the installation is cancelled.
  while (!(await storage.truncate(partition, 0).then(() => true, ignoreFullDisk))) {
    await sleepOn(after, cancelAgainMs);
  }
  return { ...emptyLog, ...(cancelledFreeBytes !== undefined && { cancelledFreeBytes }) };
}

/**
 * Cancels a snapshot that takes space which its follower must keep (docs/internals/replication.md,
 * rule 66). It trusts no estimate: the store says how much the old replica's deletion has freed.
 */
class SpaceGuard {
  readonly #storage: StorageAdapter;
  readonly #space: WatchedSpace;
  readonly #freeBeforeDeletion: number;
  #freeAfterDeletion: number | undefined;

  /** Call this before the old replica is deleted. */
  constructor(storage: StorageAdapter, space: WatchedSpace) {
    this.#storage = storage;
    this.#space = space;
    this.#freeBeforeDeletion = space.freeBytes ?? Number.POSITIVE_INFINITY;
  }

  /**
   * The free space before the copy, if known. A deletion that goes into a binary log lowers it,
   * and the next attempt has nothing to delete.
   */
  get freeBytesAtStart(): number | undefined {
    const freeBytes = Math.min(this.#freeBeforeDeletion, this.#freeAfterDeletion ?? Infinity);
    return Number.isFinite(freeBytes) ? freeBytes : undefined;
  }

  /** Passes a snapshot on. Throws `full` if it must be cancelled. */
  async *whileItFits(chunks: AsyncIterable<SnapshotChunk>): AsyncGenerator<SnapshotChunk> {
    let allowedBytes = emergencyBytes;
    for await (const chunk of chunks) {
      // Only rows count, and the catalog's snapshot has none.
      const bytes = chunk.type === 'rows' ? sumOf(chunk.rows, (row) => row.bytes.length) : 0;
      if (bytes > 0 && bytes > allowedBytes) {
        allowedBytes = await this.#measure();
      }

      yield chunk;
      allowedBytes -= bytes;
      this.#space.recordWritten(bytes);
    }
  }

  /** Returns the bytes that may be written before the next measurement. */
  async #measure(): Promise<number> {
    const { freeBytes = Number.POSITIVE_INFINITY } = await this.#storage.stats();
    this.#freeAfterDeletion ??= freeBytes;

    // A disk that was already below the floor may give the snapshot what the deletion has freed.
    const keptBytes = Math.min(emergencyFloorBytes, this.#freeBeforeDeletion - emergencyBytes);
    if (freeBytes <= Math.max(keptBytes, 0)) {
      throw new StorageError('full', 'The snapshot does not fit.');
    }
    return Math.min(freeBytes * remeasureFraction, unmeasuredBytesMax);
  }
}
