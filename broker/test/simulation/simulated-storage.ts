import { sumOf } from '../../../proto/shared/sum.ts';
import {
  type AppendBatch,
  type Checkpoint,
  type CheckpointPart,
  type IndexBlock,
  type LogRow,
  type PartitionState,
  type PruneSlice,
  type ReadLimit,
  type SnapshotManifest,
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
  type StorageStats,
} from '../../../storage-adapters/storage-adapter.ts';
import type { Random } from './random.ts';
import type { SimulatedDisk } from './simulated-disk.ts';
import type { VirtualTime } from './virtual-time.ts';

export interface StorageFaults {
  /** Upper bounds of the time an operation takes. */
  readonly writeMs: number;
  readonly readMs: number;
  /** Probability that a read takes a hundred times as long. */
  readonly slowRead: number;
  /** Probability that an append fails with an unknown outcome: half of those took effect. */
  readonly failedAppend: number;
  /** Maximum number of rows that one read of the log returns. */
  readonly readRows: number;
}

interface Write {
  /** Performs the write. A rejection means that it had no effect. */
  readonly commit: () => Promise<unknown>;
  readonly bytes: number;
  /** The bytes of the entries that the write adds to the store. */
  readonly entryBytes: number;
  readonly isAppend: boolean;
  readonly resolve: (value: never) => void;
  readonly reject: (reason: unknown) => void;
}

interface PendingResponse {
  readonly give: () => void;
}

/**
 * One boot's view of a disk. Writes take effect in call order and are confirmed later, also in
 * order. Reads see the disk at some instant between call and response, and may overtake each other.
 */
export class SimulatedStorage implements StorageAdapter {
  readonly supports = { durable: true, freeBytes: true, exactBytes: true } as const;
  readonly #disk: SimulatedDisk;
  readonly #time: Pick<VirtualTime, 'plan'>;
  readonly #random: Random;
  readonly #faults: () => StorageFaults;
  readonly #count: (fault: string) => void;
  readonly #writes: Write[] = [];
  readonly #responses: PendingResponse[] = [];
  #isWriting = false;
  #isDead = false;

  constructor(
    disk: SimulatedDisk,
    time: Pick<VirtualTime, 'plan'>,
    random: Random,
    faults: () => StorageFaults,
    count: (fault: string) => void,
  ) {
    this.#disk = disk;
    this.#time = time;
    this.#random = random;
    this.#faults = faults;
    this.#count = count;
  }

  /**
   * Keeps a random prefix of the pending writes, each whole, and stops responding. Returns how many
   * were kept and lost.
   */
  crash(): { readonly kept: number; readonly lost: number } {
    this.#isDead = true;
    const kept = this.#random.between(0, this.#writes.length);
    const lost = this.#writes.length - kept;
    if (kept > 0) {
      this.#count('write kept, answer lost');
    }
    if (lost > 0) {
      this.#count('write lost');
    }
    // The memory store applies a write synchronously.
    for (const write of this.#writes.splice(0).slice(0, kept)) {
      write.commit().catch(() => undefined);
    }
    void this.#disk.store.close();
    return { kept, lost };
  }

  open(): Promise<StorageIdentity> {
    return this.#read(() => this.#disk.open());
  }

  close(): Promise<void> {
    return this.#write(0, () => this.#disk.store.close());
  }

  renewStorageId(): Promise<string> {
    return this.#write(0, () => this.#disk.renewStorageId());
  }

  forgetOlderBoots(): Promise<void> {
    return this.#write(64, () => this.#disk.store.forgetOlderBoots());
  }

  readState(partition: number): Promise<PartitionState | undefined> {
    return this.#read(() => this.#disk.store.readState(partition));
  }

  append(batches: readonly AppendBatch[]): Promise<void> {
    const bytes = batches.reduce(
      (sum, { entries }) => sum + entries.reduce((all, entry) => all + entry.length, 0),
      0,
    );
    return this.#write(bytes, () => this.#disk.append(batches), bytes, true);
  }

  truncate(partition: number, end: number): Promise<void> {
    return this.#write(0, () => this.#disk.truncate(partition, end));
  }

  read(partition: number, from: number, until: number, limit: ReadLimit): Promise<LogRow[]> {
    const rows = Math.min(limit.rows, this.#faults().readRows);
    return this.#read(() => this.#disk.store.read(partition, from, until, { ...limit, rows }));
  }

  readOffsets(partition: number, offsets: readonly number[], limit: ReadLimit): Promise<LogRow[]> {
    return this.#read(() => this.#disk.store.readOffsets(partition, offsets, limit));
  }

  readStreams(
    partition: number,
    from: number,
    until: number,
    rows: number,
  ): Promise<{ offset: number; stream: number }[]> {
    return this.#read(() => this.#disk.store.readStreams(partition, from, until, rows));
  }

  saveCheckpointSlice(
    partition: number,
    offset: number,
    parts: readonly CheckpointPart[],
    blocks: readonly IndexBlock[],
  ): Promise<void> {
    const bytes = parts.reduce((sum, { state }) => sum + (state?.length ?? 0), 0);
    return this.#write(bytes, () =>
      this.#disk.store.saveCheckpointSlice(partition, offset, parts, blocks),
    );
  }

  completeCheckpoint(partition: number, offset: number, header: Uint8Array): Promise<void> {
    return this.#write(header.length, () =>
      this.#disk.store.completeCheckpoint(partition, offset, header),
    );
  }

  loadCheckpoint(partition: number, which: 'newest' | 'previous'): Promise<Checkpoint | undefined> {
    return this.#read(() => this.#disk.store.loadCheckpoint(partition, which));
  }

  readBlocks(
    partition: number,
    group: number,
    lane: number,
    from: number,
    limit: number,
  ): Promise<IndexBlock[]> {
    return this.#read(() => this.#disk.store.readBlocks(partition, group, lane, from, limit));
  }

  prune(partition: number, slice: PruneSlice): Promise<void> {
    return this.#write(64, () => this.#disk.store.prune(partition, slice));
  }

  readRetained(partition: number, from: number, limit: ReadLimit): Promise<LogRow[]> {
    return this.#read(() => this.#disk.store.readRetained(partition, from, limit));
  }

  beginInstall(partition: number): Promise<void> {
    return this.#write(0, () => {
      this.#disk.empty(partition);
      return this.#disk.store.beginInstall(partition);
    });
  }

  installRows(partition: number, rows: readonly LogRow[]): Promise<void> {
    const install = () => {
      this.#disk.installed(partition, rows);
      return this.#disk.store.installRows(partition, rows);
    };
    return this.#write(
      0,
      install,
      sumOf(rows, ({ bytes }) => bytes.length),
    );
  }

  finishInstall(
    partition: number,
    manifest: SnapshotManifest,
    checkpoint: Checkpoint,
    blocks: readonly IndexBlock[],
  ): Promise<void> {
    return this.#write(0, () => this.#disk.finishInstall(partition, manifest, checkpoint, blocks));
  }

  removePartition(partition: number): Promise<void> {
    return this.#write(0, () => {
      this.#disk.empty(partition);
      this.#count('replica removed');
      return this.#disk.store.removePartition(partition);
    });
  }

  stats(): Promise<StorageStats> {
    return this.#read(async () => {
      const stats = await this.#disk.store.stats();
      const freeBytes = Math.min(this.#disk.freeBytes, this.#disk.space);
      const disk = this.#disk.facts;
      return { ...stats, disk, freeBytes: Number.isFinite(freeBytes) ? freeBytes : undefined };
    });
  }

  #read<T>(read: () => Promise<T>): Promise<T> {
    const isSlow = this.#random.chance(this.#faults().slowRead);
    if (isSlow) {
      this.#count('slow read');
    }
    const draw = () => this.#random.between(0, this.#faults().readMs * (isSlow ? 100 : 1));
    return new Promise((resolve, reject) => {
      this.#plan(draw(), () => {
        const seen = read();
        // Avoids an unhandled rejection if the process dies first.
        seen.catch(() => undefined);
        this.#plan(draw(), () => seen.then(resolve, reject));
      });
    });
  }

  #write<T>(bytes: number, commit: () => Promise<T>, entryBytes = 0, isAppend = false): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#writes.push({ commit, bytes, entryBytes, isAppend, resolve, reject });
      this.#writeNext();
    });
  }

  #writeNext(): void {
    if (this.#isWriting || this.#writes.length === 0) {
      return;
    }
    this.#isWriting = true;
    this.#plan(this.#random.between(0, this.#faults().writeMs) + this.#disk.slowMs, () => {
      const write = this.#writes.shift()!;
      this.#isWriting = false;
      this.#respond(write, this.#takeEffect(write));
      this.#disk.measure();
      this.#writeNext();
    });
  }

  #takeEffect(write: Write): Promise<unknown> {
    if (write.bytes > this.#disk.freeBytes || write.entryBytes > this.#disk.space) {
      this.#count('disk full');
      return Promise.reject(new StorageError('full', 'the simulated disk is full'));
    }
    this.#disk.freeBytes -= write.bytes;
    if (!write.isAppend || !this.#fails()) {
      return write.commit();
    }
    this.#count('append failed, outcome unknown');
    const done = this.#random.chance(0.5) ? write.commit() : Promise.resolve();
    return done.then(() => {
      throw new StorageError('failed', 'the simulated disk failed');
    });
  }

  #fails(): boolean {
    const fails = this.#random.chance(this.#faults().failedAppend) || this.#disk.failsNext;
    this.#disk.failsNext = false;
    return fails;
  }

  /** Responses are given in the order of the writes. */
  #respond(write: Write, effect: Promise<unknown>): void {
    effect.catch(() => undefined);
    const response: PendingResponse = {
      give: () => effect.then(write.resolve as (value: unknown) => void, write.reject),
    };
    this.#responses.push(response);
    this.#plan(this.#random.between(0, this.#faults().writeMs), () => {
      const index = this.#responses.indexOf(response);
      for (const due of this.#responses.splice(0, index + 1)) {
        due.give();
      }
    });
  }

  #plan(delayMs: number, happen: () => void): void {
    this.#time.plan(delayMs, () => {
      if (!this.#isDead) {
        happen();
      }
    });
  }
}
