import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type {
  AppendBatch,
  DiskFacts,
  LogRow,
  StorageAdapter,
  StorageIdentity,
  StorageStats,
} from '../../../storage-adapters/storage-adapter.ts';
import type { Random } from './random.ts';

export interface CommittedRow {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly stream: number;
  readonly bytes: Uint8Array;
}

/** A point-in-time copy of a disk's store and log. */
export interface DiskCopy {
  readonly store: MemoryStorageAdapter;
  readonly logs: ReadonlyMap<number, readonly CommittedRow[]>;
  readonly installedAt: ReadonlyMap<number, number>;
  readonly emptied: ReadonlySet<number>;
  readonly isDamaged: boolean;
}

/**
 * The state that survives a crash: the store, and an unpruned copy of the log for the checks. After
 * a snapshot install, that copy starts with the retained rows.
 */
export class SimulatedDisk {
  store: MemoryStorageAdapter;
  /** The bytes that may still be written, whatever is deleted. More are refused as `full`. */
  freeBytes = Number.POSITIVE_INFINITY;
  /**
   * The size of the disk, less what other programs take. Stored entries use it up, and deleting
   * them gives it back.
   */
  #capacity = Number.POSITIVE_INFINITY;
  #storedBytes = 0;
  /** Whether deleted entries keep their space until `purgeBinaryLog`. */
  hasBinaryLog = false;
  #binaryLogBytes = 0;
  /** The number of times that a log was removed, for a snapshot or after a move. */
  deletions = 0;
  /** The least space that was left since the last `fill`. */
  leastSpace = Number.POSITIVE_INFINITY;
  /** The extra time that each write takes. */
  slowMs = 0;
  /** Whether the seed makes this disk slow, all the time or in bursts. */
  isFaulty = false;
  /** The storage id that the last `open` read. */
  storageId = '';
  /** Makes the next append fail with an unknown outcome. */
  failsNext = false;
  /** Whether data acknowledged under this storage id may be lost or damaged. */
  hasLost = false;
  #hasRenewed = false;
  /** Whether a bit was flipped. */
  isDamaged = false;
  /** Partition → offset from which the log is complete after a snapshot. */
  readonly installedAt = new Map<number, number>();
  /** Partitions whose log was removed, for example to install a snapshot. */
  readonly emptied = new Set<number>();
  /** Partitions whose log has the rows of an unfinished snapshot. */
  readonly #installing = new Set<number>();
  /**
   * The unpruned logs. `replace` creates a new map, so writes in progress do not reach the new
   * disk.
   */
  #logs = new Map<number, CommittedRow[]>();
  readonly #onCommit: (partition: number, rows: readonly CommittedRow[]) => void;
  readonly #onTruncate: (partition: number, end: number) => void;
  readonly #onInstall: (partition: number) => void;
  readonly #onRenew: () => void;

  constructor(
    store: MemoryStorageAdapter,
    watch: {
      readonly onCommit: (partition: number, rows: readonly CommittedRow[]) => void;
      readonly onTruncate: (partition: number, end: number) => void;
      readonly onInstall: (partition: number) => void;
      readonly onRenew: () => void;
    },
  ) {
    this.store = store;
    this.#onCommit = watch.onCommit;
    this.#onTruncate = watch.onTruncate;
    this.#onInstall = watch.onInstall;
    this.#onRenew = watch.onRenew;
  }

  get partitions(): readonly number[] {
    return [...this.#logs.keys()].sort((a, b) => a - b);
  }

  /** Whether this node has ever lost data, or given up a store. */
  get hasEverLost(): boolean {
    return this.hasLost || this.#hasRenewed;
  }

  /** The unused part of the disk's capacity. */
  get space(): number {
    return Math.max(0, this.#capacity - this.#storedBytes - this.#binaryLogBytes);
  }

  /** The facts that a database server with a binary log reports. */
  get facts(): DiskFacts | undefined {
    if (!this.hasBinaryLog || !Number.isFinite(this.#capacity)) {
      return undefined;
    }
    const sizes = { totalBytes: this.#capacity, freeBytes: this.space, reusableBytes: 0 };
    return { ...sizes, usedBytes: this.#storedBytes, hasBinaryLog: true };
  }

  purgeBinaryLog(): void {
    this.#binaryLogBytes = 0;
  }

  /** Lets another program take all but `space` bytes. Infinity makes the disk unlimited again. */
  async fill(space: number): Promise<void> {
    // The store of a node that is down is closed.
    const copy = this.store.copy();
    await copy.open();
    this.#storedBytes = (await copy.stats()).bytes;
    this.#capacity = this.#storedBytes + this.#binaryLogBytes + space;
    this.leastSpace = space;
  }

  /** Updates `space` after a write. */
  measure(): void {
    if (Number.isFinite(this.#capacity)) {
      const record = ({ bytes }: StorageStats) => {
        if (this.hasBinaryLog) {
          this.#binaryLogBytes += Math.max(0, this.#storedBytes - bytes);
        }
        this.#storedBytes = bytes;
        this.leastSpace = Math.min(this.leastSpace, this.space);
      };
      this.store.stats().then(record, () => {});
    }
  }

  log(partition: number): readonly CommittedRow[] {
    return this.#logs.get(partition) ?? [];
  }

  async append(batches: readonly AppendBatch[]): Promise<void> {
    const logs = this.#logs;
    await this.store.append(batches);
    for (const batch of batches) {
      this.#record(logs, batch);
    }
  }

  async truncate(partition: number, end: number): Promise<void> {
    const log = this.#logs.get(partition);
    await this.store.truncate(partition, end);
    if (log !== undefined) {
      log.length = Math.min(log.length, end);
    }
    this.#installing.delete(partition);
    this.#onTruncate(partition, end);
  }

  async open(): Promise<StorageIdentity> {
    const { store } = this;
    const identity = await store.open();
    if (store === this.store) {
      this.storageId = identity.storageId;
      this.measure();
      this.#forgetUnfinished();
    }
    return identity;
  }

  async renewStorageId(): Promise<string> {
    const { store } = this;
    const storageId = await store.renewStorageId();
    if (store !== this.store) {
      return storageId;
    }
    this.storageId = storageId;
    this.hasLost = false;
    this.#hasRenewed = true;
    this.#onRenew();
    return storageId;
  }

  copy(): DiskCopy {
    const logs = new Map([...this.#logs].map(([partition, log]) => [partition, [...log]]));
    const { store, installedAt, emptied, isDamaged } = this;
    return {
      store: store.copy(),
      logs,
      installedAt: new Map(installedAt),
      emptied: new Set(emptied),
      isDamaged,
    };
  }

  /** Replaces the contents with an old copy or an empty disk. The store must be closed. */
  replace({ store, logs, installedAt, emptied, isDamaged }: DiskCopy): void {
    this.store = store.copy();
    this.#installing.clear();
    this.storageId = '';
    this.hasLost = true;
    this.isDamaged = isDamaged;
    this.#logs = new Map([...logs].map(([partition, log]) => [partition, [...log]]));
    this.installedAt.clear();
    for (const [partition, offset] of installedAt) {
      this.installedAt.set(partition, offset);
    }
    this.emptied.clear();
    for (const partition of emptied) {
      this.emptied.add(partition);
    }
  }

  /** Flips a bit in a random entry or checkpoint part. Returns false if there is none. */
  async damage(random: Random): Promise<boolean> {
    const partition = random.pick([0, ...this.partitions]);
    // The checkpoint may already be damaged.
    const loaded = this.store.loadCheckpoint(partition, random.pick(['newest', 'previous']));
    const checkpoint = await loaded.catch(() => undefined);
    const states = checkpoint?.parts.map(({ state }) => state!) ?? [];
    const entries = this.log(partition).flatMap((row) => (row.bytes.length > 0 ? [row.bytes] : []));
    const pieces = random.chance(0.5) && states.length > 0 ? states : entries;
    return pieces.length > 0 && this.damageBytes(random.pick(pieces));
  }

  /** Flips a bit in these bytes. Returns false if they are not stored. */
  damageBytes(bytes: Uint8Array): boolean {
    if (this.store.flipBit(bytes) === 0) {
      return false;
    }
    this.isDamaged = true;
    this.hasLost = true;
    return true;
  }

  /** Removes a partition's log. */
  empty(partition: number): void {
    this.#logs.set(partition, []);
    this.installedAt.delete(partition);
    this.emptied.add(partition);
    this.deletions += 1;
  }

  installed(partition: number, rows: readonly LogRow[]): void {
    const log = this.#logs.get(partition)!;
    this.#installing.add(partition);
    for (const { offset, leaderEpoch, stream, bytes } of rows) {
      log[offset] = { offset, leaderEpoch, stream, bytes };
    }
  }

  async finishInstall(...install: Parameters<StorageAdapter['finishInstall']>): Promise<void> {
    const { store } = this;
    const [partition, { end }] = install;
    await store.finishInstall(...install);
    if (store !== this.store) {
      return;
    }
    this.#logs.get(partition)!.length = end;
    this.#installing.delete(partition);
    this.installedAt.set(partition, end);
    this.#onInstall(partition);
  }

  /** Drops the rows of the snapshots that a crash has interrupted, as the store does. */
  #forgetUnfinished(): void {
    for (const partition of this.#installing) {
      this.#logs.set(partition, []);
    }
    this.#installing.clear();
  }

  #record(logs: Map<number, CommittedRow[]>, batch: AppendBatch): void {
    const log = logs.getOrInsert(batch.partition, []);
    const rows = batch.entries.map((bytes, index) => ({
      offset: batch.baseOffset + index,
      leaderEpoch: batch.leaderEpoch,
      stream: batch.streams[index]!,
      bytes: new Uint8Array(bytes),
    }));
    log.push(...rows);
    if (rows.length > 0) {
      this.#onCommit(batch.partition, rows);
    }
  }
}

export function emptyDisk(): DiskCopy {
  const store = new MemoryStorageAdapter();
  return { store, logs: new Map(), installedAt: new Map(), emptied: new Set(), isDamaged: false };
}
