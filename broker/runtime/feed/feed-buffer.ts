import { limits } from '../../../proto/limits.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import type { Levels } from '../../core/routing/topic-filter.ts';

/**
 * The messages that a live feed shows: those of a group, or of all addresses that match a filter. A
 * filter's `name` is its canonical form.
 */
export type FeedSubject =
  | { readonly kind: 'queue' | 'subscription'; readonly name: string; readonly group: number }
  | { readonly kind: 'filter'; readonly name: string; readonly levels: Levels };

/** A published message with its log position, buffered for the readers of a live feed. */
export interface FeedEntry {
  readonly partition: number;
  readonly offset: number;
  readonly entry: IEntry;
  readonly bytes: number;
}

/** The estimated memory that a buffered message needs on top of its own size. */
const overheadBytes = 256;

/** The entry that stands in a buffer where messages may be missing. */
export const gapMarker: FeedEntry = { partition: 0, offset: 0, entry: {}, bytes: overheadBytes };

export function feedEntry(partition: number, offset: number, entry: IEntry): FeedEntry {
  // The payload is copied, because it may be a slice that keeps its whole request in memory.
  const message = { ...entry.message, payload: new Uint8Array(entry.message!.payload ?? []) };
  return {
    partition,
    offset,
    entry: { ...entry, message },
    bytes: messageSize(message) + overheadBytes,
  };
}

export interface BufferedPage {
  readonly entries: readonly FeedEntry[];
  /** The position in the live feed from which the reader's next poll continues. */
  readonly next: number;
  /** The number of messages that were dropped before the reader got them. */
  readonly dropped: number;
}

/**
 * A ring buffer of the newest messages of one queue, subscription or filter, for clients that watch
 * it live. Each reader keeps its own position, so it can repeat a poll and can tell how many
 * messages it missed.
 */
export class FeedBuffer {
  readonly id: string;
  /** The user who opened the feed. */
  readonly user: string;
  readonly subject: FeedSubject;
  /** The time of the last poll, in ms. */
  usedAt = 0;
  /** The total size of the messages in the feed. */
  bytes = 0;
  /** Whether the group was deleted. */
  hasEnded = false;
  readonly #entries: FeedEntry[] = [];
  /** The index of the oldest message in `#entries`. Earlier slots are dropped. */
  #head = 0;
  /** The sequence number of the oldest message that the live feed still buffers. */
  #first = 0;
  #waiting = new Set<() => void>();

  constructor(id: string, user: string, subject: FeedSubject) {
    this.id = id;
    this.user = user;
    this.subject = subject;
  }

  get first(): number {
    return this.#first;
  }

  /** The sequence number that the live feed's next message will get. */
  get end(): number {
    return this.#first + this.#entries.length - this.#head;
  }

  /** The number of waiting polls. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Adds a message to the live feed's buffer, and drops the oldest ones over its limits. The newest
   * always stays.
   */
  add(entry: FeedEntry): void {
    this.#entries.push(entry);
    this.bytes += entry.bytes;
    const { feedMessagesMax, feedBytesMax } = limits;
    let count = this.end - this.#first;
    while (count > feedMessagesMax || (this.bytes > feedBytesMax && count > 1)) {
      this.dropFirst();
      count -= 1;
    }
    this.wake();
  }

  dropAll(): void {
    while (this.#first < this.end) {
      this.dropFirst();
    }
  }

  read(position: number): BufferedPage {
    const from = Math.max(position, this.#first);
    const start = this.#head + from - this.#first;
    const entries = this.#entries.slice(start, start + limits.feedPageMax);
    return { entries, next: from + entries.length, dropped: from - position };
  }

  /**
   * Calls back once, at the next message or the end of the feed. Returns a function that cancels.
   */
  onMore(callback: () => void): () => void {
    this.#waiting.add(callback);
    return () => this.#waiting.delete(callback);
  }

  /** Ends the feed and wakes its readers. */
  finish(): void {
    this.hasEnded = true;
    this.wake();
  }

  wake(): void {
    if (this.#waiting.size === 0) {
      return;
    }
    const waiting = this.#waiting;
    this.#waiting = new Set();
    for (const callback of waiting) {
      callback();
    }
  }

  dropFirst(): void {
    this.bytes -= this.#entries[this.#head]!.bytes;
    this.#entries[this.#head] = gone;
    this.#head += 1;
    this.#first += 1;
    // Compact the array only occasionally, because that moves all entries.
    if (2 * this.#head < this.#entries.length) {
      return;
    }
    this.#entries.splice(0, this.#head);
    this.#head = 0;
  }
}

/**
 * A placeholder for a message dropped from a live feed's buffer, so that the message can be garbage
 * collected.
 */
const gone: FeedEntry = { partition: 0, offset: 0, entry: {}, bytes: 0 };
