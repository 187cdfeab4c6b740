import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { AppendBatch, StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';

/** Whoever hands in writes hears of each of them, in order. */
export interface JournalOwner {
  readonly partition: number;
  /** The oldest write is on the disk. */
  written(): void;
  /** None of the writes that were not answered is, nor will be, known for certain. */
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

/** Everybody waits for the transaction that is under way, so it takes no more than this, or one larger write. */
const transactionBytesMax = 2 * 1024 * 1024;
/** Larger writes share half of a transaction, so that there is room for small ones in each. */
const smallBytesMax = 64 * 1024;

/**
 * The one writer for all partitions of a node: what arrives while a transaction is in flight forms the next one (group
 * commit), so an fsync is shared by everything that waits for it.
 */
export class Journal {
  readonly #storage: StorageAdapter;
  readonly #onFailure: (error: Error) => void;
  readonly #onWritten: (seconds: number, bytes: number) => void;
  #waiting: Item[] = [];
  #writing: Promise<void> | undefined;
  #failed = false;
  /** When the transaction that is under way began. */
  #writingSince: number | undefined;
  /** Bytes handed in and not durable yet. */
  inFlightBytes = 0;
  /** Bytes ever handed in. */
  handedInBytes = 0;

  /** `onWritten` hears how long each transaction took, and how much was in it. */
  constructor(
    storage: StorageAdapter,
    onFailure: (error: Error) => void,
    onWritten: (seconds: number, bytes: number) => void = () => {},
  ) {
    this.#storage = storage;
    this.#onFailure = onFailure;
    this.#onWritten = onWritten;
  }

  /** How long the transaction that is under way has taken; 0 without one. */
  get writingMs(): number {
    return this.#writingSince === undefined ? 0 : performance.now() - this.#writingSince;
  }

  write(owner: JournalOwner, write: JournalWrite): void {
    const bytes = bytesOf(write);
    this.#waiting.push({ owner, write, bytes });
    this.inFlightBytes += bytes;
    this.handedInBytes += bytes;
    // A microtask later: what other partitions hand in for the same request goes into the same transaction.
    this.#writing ??= Promise.resolve().then(() => this.#write());
  }

  /** Resolves when nothing waits any more. */
  async drained(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  async #write(): Promise<void> {
    while (this.#waiting.length > 0 && !this.#failed) {
      const items = this.#takeTransaction();
      const since = performance.now();
      this.#writingSince = since;
      try {
        await this.#perform(items);
        const size = items.reduce((sum, { bytes }) => sum + bytes, 0);
        this.#onWritten((performance.now() - since) / 1000, size);
      } catch (error) {
        this.#refuse(items, error);
        continue;
      } finally {
        this.#writingSince = undefined;
      }
      for (const { owner, bytes } of items) {
        this.inFlightBytes -= bytes;
        owner.written();
      }
    }
    this.#writing = undefined;
  }

  async #perform(items: readonly Item[]): Promise<void> {
    const [{ owner, write }] = items as [Item];
    if (write.type === 'truncate') await this.#storage.truncate(owner.partition, write.end);
    else await this.#storage.append(items.flatMap(({ write }) => (write.type === 'append' ? write.batches : [])));
  }

  /**
   * The oldest write and those that fit beside it: small ones of other partitions overtake large ones. The order within a partition
   * stays. A truncation goes by itself.
   */
  #takeTransaction(): Item[] {
    const taken = this.#waiting.splice(0, 1);
    let { bytes } = taken[0]!;
    if (taken[0]!.write.type === 'truncate') return taken;
    const left: Item[] = [];
    const passedOver = new Set<JournalOwner>();
    for (const item of this.#waiting) {
      const room = (item.bytes > smallBytesMax ? transactionBytesMax / 2 : transactionBytesMax) - bytes;
      if (item.write.type === 'truncate' || item.bytes > room || passedOver.has(item.owner)) {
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

  /** Nothing of the transaction was stored, so nothing that follows it can be: whoever waits hears the same. */
  #refuse(items: readonly Item[], error: unknown): void {
    if (!(error instanceof StorageError && error.code === 'full')) {
      this.#failed = true;
      this.#onFailure(error instanceof Error ? error : new Error(String(error)));
      return;
    }
    const owners = new Set<JournalOwner>();
    for (const { owner, bytes } of [...items, ...this.#waiting.splice(0)]) {
      this.inFlightBytes -= bytes;
      owners.add(owner);
    }
    for (const owner of owners) owner.notWritten('storage_full');
  }
}

function bytesOf(write: JournalWrite): number {
  if (write.type === 'truncate') return 0;
  let bytes = 0;
  for (const { entries } of write.batches) for (const entry of entries) bytes += entry.length;
  return bytes;
}
