import type { StorageAdapter, StorageStats } from '../../../storage-adapters/storage-adapter.ts';
import { lacksRoom } from '../../core/partition/admission.ts';
import type { Journal } from './journal.ts';

/** Another program may fill the disk, or make room, while nothing is appended here. */
const idleMs = 1_000;
/** Appends that fill less than this part of what was free cannot have filled it: asking costs more than a message. */
const tellingPart = 1 / 64;

/** A store that takes longer to answer is away. */
const awayMs = 2_000;

/** Asks the store for its figures, above all how much it can still take: now and then, and sooner the less there is. */
export class RoomWatch {
  readonly #storage: StorageAdapter;
  readonly #journal: Journal;
  #isMeasuring = false;
  #measuredAt = Number.NEGATIVE_INFINITY;
  /** What the journal had been handed then, and what the store could take. */
  #measuredBytes = 0;
  #isFull = false;
  #stats: StorageStats = { bytes: 0, freeBytes: undefined, durability: {} };

  /** The last answer of the store, which may be away by now. */
  get stats(): StorageStats {
    return this.#stats;
  }

  /** What the store could take when it was asked last; undefined: it does not know, or has not answered yet. */
  get freeBytes(): number | undefined {
    return this.#stats.freeBytes;
  }

  /** Whether the disk is too full for new messages. It ends only with clearly more room, because leaders move each time. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** The store does not answer. One on the disk of this machine may only be busy with other reads, so there writes alone count. */
  isAway(now: number): boolean {
    const isServer = !this.#storage.supports.freeBytes;
    return this.#journal.writingMs > awayMs || (isServer && this.#isMeasuring && now - this.#measuredAt > awayMs);
  }

  constructor(storage: StorageAdapter, journal: Journal) {
    this.#storage = storage;
    this.#journal = journal;
  }

  /** `undefined`: nothing new. A store that does not know has room for everything. */
  async measure(now: number): Promise<number | undefined> {
    const { handedInBytes } = this.#journal;
    const appended = handedInBytes - this.#measuredBytes;
    const isDue = appended > this.#room * tellingPart || now - this.#measuredAt >= idleMs;
    if (!isDue || this.#isMeasuring) return undefined;
    this.#isMeasuring = true;
    this.#measuredAt = now;
    this.#measuredBytes = handedInBytes;
    try {
      this.#stats = await this.#storage.stats();
      this.#isFull = lacksRoom(this.#isFull ? this.#room / 2 : this.#room);
      return this.#room;
    } finally {
      this.#isMeasuring = false;
    }
  }

  get #room(): number {
    return this.freeBytes ?? Number.POSITIVE_INFINITY;
  }
}
