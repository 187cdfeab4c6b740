import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  type AppendBatch,
  type StorageAdapter,
  StorageError,
} from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { SyncLatencyMeter } from './sync-latency-meter.ts';

/**
 * A partition that writes through the journal. It is notified of the result of each write, in
 * order.
 */
export interface JournalOwner {
  readonly partition: number;
  /** Called when the partition's oldest pending write is durable. */
  written(): void;
  /**
   * Called when all of the partition's pending writes have failed. None of them was stored or will
   * be.
   */
  notWritten(code: ErrorCode): void;
}

export type JournalWrite =
  | { readonly type: 'append'; readonly batches: readonly AppendBatch[] }
  | { readonly type: 'truncate'; readonly end: number };

interface Item {
  readonly owner: JournalOwner;
  readonly write: JournalWrite;
  readonly bytes: number;
}

/**
 * The size limit of a transaction, because all other writes wait for it. A single write may be
 * larger.
 */
const transactionBytesMax = 2 * 1024 * 1024;
/** Writes above this size may fill only half of a transaction, so small writes always fit in. */
const smallBytesMax = 64 * 1024;

/**
 * The single writer for all partitions of a node. Writes that arrive during a transaction form the
 * next one and share its fsync (group commit).
 */
export class Journal {
  readonly #storage: StorageAdapter;
  readonly #onFailure: (error: Error) => void;
  readonly #onWritten: (seconds: number, bytes: number) => void;
  readonly #syncs: SyncLatencyMeter | undefined;
  #waiting: Item[] = [];
  #writing: Promise<void> | undefined;
  #failed = false;
  /** The start time of the running transaction. */
  #writingSince: number | undefined;
  /** Bytes of log entries that were submitted for writing and are not durable yet. */
  inFlightBytes = 0;
  /** Bytes of log entries submitted for writing since the process started. */
  handedInBytes = 0;
  /** Callbacks that submit the writes which only wait for a transaction to share, by owner. */
  readonly beforeTransaction = new HighChurnMap<object, () => void>();

  /**
   * Creates the node's group-commit writer. `onWritten` receives the duration and size of each
   * transaction.
   */
  constructor(
    storage: StorageAdapter,
    onFailure: (error: Error) => void,
    onWritten: (seconds: number, bytes: number) => void = () => {},
    syncs?: SyncLatencyMeter,
  ) {
    this.#storage = storage;
    this.#onFailure = onFailure;
    this.#onWritten = onWritten;
    this.#syncs = syncs;
  }

  /** The age of the running transaction, or 0 if none is running. */
  get writingMs(): number {
    return this.#writingSince === undefined ? 0 : performance.now() - this.#writingSince;
  }

  write(owner: JournalOwner, write: JournalWrite): void {
    const bytes = bytesOf(write);
    this.#waiting.push({ owner, write, bytes });
    this.inFlightBytes += bytes;
    this.handedInBytes += bytes;

    // Start a microtask later, so that the writes of other partitions for the same request join the
    // transaction.
    this.#writing ??= Promise.resolve().then(() => this.#write());
  }

  /** Resolves when no write is pending. */
  async drained(): Promise<void> {
    this.#collectHeldWrites();
    while (this.#writing !== undefined) {
      await this.#writing;
    }
  }

  async #write(): Promise<void> {
    while (this.#waiting.length > 0 && !this.#failed) {
      this.#collectHeldWrites();
      const items = this.#takeTransaction();
      const size = sumOf(items, ({ bytes }) => bytes);

      const endSync = this.#syncs?.begin(size);
      const since = performance.now();
      this.#writingSince = since;
      try {
        await this.#perform(items);
        this.#onWritten((performance.now() - since) / 1000, size);
      } catch (error) {
        this.#refuse(items, error);
        continue;
      } finally {
        this.#writingSince = undefined;
        endSync?.();
      }

      for (const { owner, bytes } of items) {
        this.inFlightBytes -= bytes;
        owner.written();
      }
    }

    this.#writing = undefined;
  }

  #collectHeldWrites(): void {
    for (const submit of [...this.beforeTransaction.values()]) {
      submit();
    }
  }

  #perform(items: readonly Item[]): Promise<void> {
    const { owner, write } = items[0]!;
    if (write.type === 'truncate') {
      return this.#storage.truncate(owner.partition, write.end);
    }

    const batches: AppendBatch[] = [];
    for (const item of items) {
      if (item.write.type === 'append') {
        for (const batch of item.write.batches) {
          batches.push(batch);
        }
      }
    }
    return this.#storage.append(batches);
  }

  /**
   * Takes the waiting writes for the next transaction: the oldest, and all others that fit. Small
   * writes may overtake large ones of other partitions, never of their own. A truncation gets its
   * own transaction.
   */
  #takeTransaction(): Item[] {
    const taken = this.#waiting.splice(0, 1);
    let { bytes } = taken[0]!;
    if (taken[0]!.write.type === 'truncate' || this.#waiting.length === 0) {
      return taken;
    }

    const left: Item[] = [];
    const passedOver = new Set<JournalOwner>();
    for (const item of this.#waiting) {
      const bytesMax = item.bytes > smallBytesMax ? transactionBytesMax / 2 : transactionBytesMax;
      const fits = bytes + item.bytes <= bytesMax;
      if (item.write.type === 'truncate' || !fits || passedOver.has(item.owner)) {
        passedOver.add(item.owner);
        left.push(item);
      } else {
        taken.push(item);
        bytes += item.bytes;
      }
    }

    this.#waiting = left;
    return taken;
  }

  /**
   * Handles a failed transaction. On a full disk all waiting writes fail too, because they may
   * build on it.
   */
  #refuse(items: readonly Item[], error: unknown): void {
    if (!isFullDisk(error)) {
      this.#failed = true;
      this.#onFailure(error instanceof Error ? error : new Error(String(error)));
      return;
    }

    const refused = [...items, ...this.#waiting.splice(0)];
    const owners = new Set<JournalOwner>();
    for (const { owner, bytes } of refused) {
      this.inFlightBytes -= bytes;
      owners.add(owner);
    }

    for (const owner of owners) {
      owner.notWritten('storage_full');
    }
  }
}

function bytesOf(write: JournalWrite): number {
  if (write.type === 'truncate') {
    return 0;
  }

  let bytes = 0;
  for (const { entries } of write.batches) {
    for (const entry of entries) {
      bytes += entry.length;
    }
  }
  return bytes;
}

/**
 * Throws `too_many_requests` while too many bytes wait for the disk. Only sends are checked: acks
 * free disk space.
 */
export function requireJournalCapacity({
  inFlightBytes,
}: {
  readonly inFlightBytes: number;
}): void {
  if (inFlightBytes <= limits.inFlightBytesMax) {
    return;
  }
  throw new BrokerError('too_many_requests', {
    detail: 'Too many bytes wait for the disk.',
    retryAfterMs: 250,
  });
}

/** Swallows a full-disk error and rethrows all others. For writes that can be repeated later. */
export function ignoreFullDisk(error: unknown): void {
  if (!isFullDisk(error)) {
    throw error;
  }
}

function isFullDisk(error: unknown): boolean {
  return error instanceof StorageError && error.code === 'full';
}
