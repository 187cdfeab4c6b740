import { crc32 } from 'node:zlib';
import {
  type PartitionState,
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../../storage-adapters/storage-adapter.ts';
import { emptyMetadata, type MemberMetadata } from '../../core/cluster/recovery/member-metadata.ts';

/**
 * Metadata values are kept in logs with these partition numbers and above, so that every store and
 * every release can hold them.
 */
export const firstMetadataPartition = 1_000_000;
/** A metadata value's log is used for this many versions. Then its other log takes over. */
const versionsPerLog = 16;

/** Partition → its known commit position, and the leader epoch of the entry before that. */
export type CommitMetadata = Readonly<Record<number, readonly [end: number, leaderEpoch: number]>>;

/** The replicas in a store, without the logs that hold metadata. */
export function replicasOf({ partitions }: Pick<StorageIdentity, 'partitions'>): PartitionState[] {
  return partitions.filter(({ partition }) => partition < firstMetadataPartition);
}

/** The replicas that have entries. A deleted replica leaves only its epoch in the store. */
export function heldReplicasOf(identity: Pick<StorageIdentity, 'partitions'>): PartitionState[] {
  return replicasOf(identity).filter(({ end }) => end > 0);
}

/**
 * A small JSON value that a node keeps in its store (docs/internals/format.md). Each version is
 * appended to one of two logs. A log is emptied only while the other has the newest version, so a
 * crash never loses the value.
 */
export class StoreMetadata<T> {
  /** Whether `read` met a damaged version, so that its result may be outdated. */
  isDamaged = false;
  readonly #storage: StorageAdapter;
  readonly #first: number;
  readonly #ends = [0, 0];
  #current = 0;
  #version = 0;
  #last: Promise<unknown> = Promise.resolve();

  private constructor(storage: StorageAdapter, first: number) {
    this.#storage = storage;
    this.#first = first;
  }

  static ofMember(storage: StorageAdapter): StoreMetadata<MemberMetadata> {
    return new StoreMetadata(storage, firstMetadataPartition);
  }

  static ofCommits(storage: StorageAdapter): StoreMetadata<CommitMetadata> {
    return new StoreMetadata(storage, firstMetadataPartition + 2);
  }

  /** Whether the store was put back from a copy, and no single node has started on it since. */
  static ofGoingBack(storage: StorageAdapter): StoreMetadata<boolean> {
    return new StoreMetadata(storage, firstMetadataPartition + 4);
  }

  /** Reads the newest readable version. Call it once, before the first write. */
  async read({ partitions }: StorageIdentity): Promise<T | undefined> {
    let newest: T | undefined;
    for (const log of [0, 1]) {
      this.#ends[log] =
        partitions.find(({ partition }) => partition === this.#first + log)?.end ?? 0;
      const found = await this.#readLast(log);
      if (found === undefined || found.version <= this.#version) {
        continue;
      }
      this.#version = found.version;
      this.#current = log;
      newest = found.value;
    }
    return newest;
  }

  /** Stores a new version, after all earlier ones. Rejects with `StorageError`. */
  write(value: T): Promise<void> {
    const written = this.#last.then(() => this.#append(value));
    this.#last = written.catch(() => {});
    return written;
  }

  async #readLast(
    log: number,
  ): Promise<{ readonly version: number; readonly value: T } | undefined> {
    for (let end = this.#ends[log]!; end > 0; end--) {
      try {
        const [row] = await this.#storage.read(this.#first + log, end - 1, end, {
          rows: 1,
          bytes: 1,
        });
        return JSON.parse(Buffer.from(row!.bytes).toString());
      } catch (error) {
        if (!(error instanceof StorageError && error.code === 'corrupt')) {
          throw error;
        }
        this.isDamaged = true;
      }
    }
    return undefined;
  }

  async #append(value: T): Promise<void> {
    const isFull = this.#ends[this.#current]! >= versionsPerLog || this.isDamaged;
    const log = isFull ? 1 - this.#current : this.#current;
    const partition = this.#first + log;
    if (isFull && this.#ends[log]! > 0) {
      await this.#storage.truncate(partition, 0);
      this.#ends[log] = 0;
    }
    const bytes = Buffer.from(JSON.stringify({ version: this.#version + 1, value }));
    const rows = { streams: [0], entries: [bytes], crcs: [crc32(bytes)] };
    await this.#storage.append([
      { partition, baseOffset: this.#ends[log]!, leaderEpoch: 1, ...rows },
    ]);
    this.#ends[log]! += 1;
    this.#version += 1;
    this.#current = log;
    if (!this.isDamaged) {
      return;
    }
    // The damaged version must go, or each start would distrust the metadata again.
    await this.#storage.truncate(this.#first + 1 - log, 0);
    this.#ends[1 - log] = 0;
    this.isDamaged = false;
  }
}

/** Marks a copy of a member's store as a backup. A store that is no member stays as it is. */
export async function markAsBackup(
  storage: StorageAdapter,
  identity: StorageIdentity,
  now?: number,
): Promise<void> {
  const stored = StoreMetadata.ofMember(storage);
  const metadata = (await stored.read(identity)) ?? emptyMetadata;
  // A copy of a backup is as old as that backup.
  const backupAt = metadata.backupAt ?? (metadata.isBackup ? undefined : now);
  if (metadata.place !== undefined) {
    await stored.write({ ...metadata, isBackup: true, backupAt, token: undefined });
  }
}

/** Marks a store that was put back from a copy. A single node then begins a new timeline on it. */
export async function markAsRolledBack(
  storage: StorageAdapter,
  identity: StorageIdentity,
): Promise<void> {
  const stored = StoreMetadata.ofGoingBack(storage);
  if (replicasOf(identity).length > 0 && !(await stored.read(identity))) {
    await stored.write(true);
  }
}
