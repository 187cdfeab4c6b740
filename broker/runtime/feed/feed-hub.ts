import { randomUUID } from 'node:crypto';
import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Budget } from '../../core/memory/budget.ts';
import type { EffectOf, InputOf } from '../../core/partition/partition-input.ts';
import { formatLevels, type Levels } from '../../core/routing/filter.ts';
import { FilterTrie } from '../../core/routing/filter-trie.ts';
import type { Clock } from '../time/clock.ts';
import { FeedBuffer, type FeedEntry, type FeedSubject, feedEntry } from './feed-buffer.ts';

/**
 * Holds this node's live feeds: in-memory buffers of new messages that clients watch without
 * consuming them. Readers of the same queue or filter share one feed, which closes when nobody
 * polls it. Feeds cover only partitions led here.
 */
export class FeedHub {
  readonly #clock: Pick<Clock, 'steady'>;
  readonly #tellPartitions: (input: InputOf<'watch'>) => void;
  /** Open feeds by id, least recently polled first. */
  readonly #feeds = new Map<string, FeedBuffer>();
  readonly #byGroup = new Map<number, FeedBuffer>();
  readonly #byFilter = new Map<string, FeedBuffer>();
  readonly #filters = new FilterTrie<FeedBuffer>();
  readonly #budget: Budget;

  constructor(
    clock: Pick<Clock, 'steady'>,
    budget: Budget,
    tellPartitions: (input: InputOf<'watch'>) => void,
  ) {
    this.#clock = clock;
    this.#budget = budget;
    this.#tellPartitions = tellPartitions;
  }

  /** The number of open feeds. */
  get size(): number {
    return this.#feeds.size;
  }

  /**
   * Returns the live message feed of a queue, subscription or filter, and starts one if there is
   * none. Throws `limit_reached` if too many are open.
   */
  open(user: string, subject: FeedSubject): FeedBuffer {
    const known =
      subject.kind === 'filter'
        ? this.#byFilter.get(formatLevels(subject.levels))
        : this.#byGroup.get(subject.group);
    if (known !== undefined) {
      return known;
    }
    this.#makeRoomFor(user);
    const feed = new FeedBuffer(randomUUID(), user, subject);
    this.touch(feed);
    if (subject.kind === 'filter') {
      this.#watchFilter(subject.levels, feed);
    } else {
      this.#watchGroup(subject.group, feed);
    }
    return feed;
  }

  /** The feed of this id, if it is still open. */
  find(id: string): FeedBuffer | undefined {
    return this.#feeds.get(id);
  }

  /** Marks a live message feed as just polled, so that it is not closed as idle. */
  touch(feed: FeedBuffer): void {
    feed.usedAt = this.#clock.steady();
    this.#feeds.delete(feed.id);
    this.#feeds.set(feed.id, feed);
  }

  /**
   * The commands that make a new partition leader on this node report its messages to the open live
   * feeds.
   */
  watched(): InputOf<'watch'>[] {
    const addresses = this.#filters.size > 0 ? (['addresses'] as const) : [];
    return [...this.#byGroup.keys(), ...addresses].map((what) => ({
      type: 'watch',
      what,
      on: true,
    }));
  }

  accepted(partition: number, { offset, entry, groups }: EffectOf<'accepted'>): void {
    const shown = feedEntry(partition, offset, entry);
    for (const group of groups) {
      this.#add(this.#byGroup.get(group), shown);
    }
    const { address } = entry.message!;
    if (!address || this.#filters.size === 0) {
      return;
    }
    for (const feed of this.#filters.matches(address.split('/'))) {
      this.#add(feed, shown);
    }
  }

  /** Ends the live feed of a deleted group. Its remaining messages can still be read. */
  groupRemoved(group: number): void {
    this.#byGroup.get(group)?.finish();
  }

  closeAll(): void {
    for (const feed of [...this.#feeds.values()]) {
      this.#close(feed);
    }
  }

  /** Closes feeds that were not polled for `feedKeepMs`. */
  tick(): void {
    const old = this.#clock.steady() - limits.feedKeepMs;
    for (const feed of this.#feeds.values()) {
      if (feed.usedAt > old) {
        return;
      }
      if (feed.waiting > 0) {
        this.touch(feed);
      } else {
        this.#close(feed);
      }
    }
  }

  /**
   * Adds a message to a feed. Users who are over their share of memory lose their least recently
   * polled feeds' messages.
   */
  #add(feed: FeedBuffer | undefined, shown: FeedEntry): void {
    if (feed === undefined) {
      return;
    }
    const before = feed.bytes;
    feed.add(shown);
    this.#budget.add(feed.user, feed.bytes - before);
    if (this.#budget.hasRoom(feed.user)) {
      return;
    }
    for (const oldest of this.#feeds.values()) {
      if (!this.#budget.hasRoom(oldest.user)) {
        this.#empty(oldest);
      }
      if (this.#budget.hasRoom(feed.user)) {
        return;
      }
    }
  }

  #empty(feed: FeedBuffer): void {
    this.#budget.add(feed.user, -feed.bytes);
    feed.dropAll();
  }

  #watchGroup(group: number, feed: FeedBuffer): void {
    this.#byGroup.set(group, feed);
    this.#tellPartitions({ type: 'watch', what: group, on: true });
  }

  #watchFilter(levels: Levels, feed: FeedBuffer): void {
    this.#byFilter.set(formatLevels(levels), feed);
    this.#filters.add(levels, feed);
    if (this.#filters.size === 1) {
      this.#tellPartitions({ type: 'watch', what: 'addresses', on: true });
    }
  }

  #close(feed: FeedBuffer): void {
    this.#feeds.delete(feed.id);
    this.#empty(feed);
    const { subject } = feed;
    if (subject.kind === 'filter') {
      this.#byFilter.delete(formatLevels(subject.levels));
      this.#filters.remove(subject.levels, feed);
      if (this.#filters.size === 0) {
        this.#tellPartitions({ type: 'watch', what: 'addresses', on: false });
      }
    } else {
      this.#byGroup.delete(subject.group);
      this.#tellPartitions({ type: 'watch', what: subject.group, on: false });
    }
    feed.wake();
  }

  /**
   * At a feed limit, closes the user's longest idle feed, which was probably abandoned. Throws if
   * none is idle.
   */
  #makeRoomFor(user: string): void {
    const own = [...this.#feeds.values()].filter((feed) => feed.user === user);
    const isFull = this.#feeds.size >= limits.feedsMax;
    if (own.length < limits.feedsPerUserMax && !isFull) {
      return;
    }
    const idle = own.find((feed) => feed.waiting === 0);
    if (idle !== undefined) {
      this.#close(idle);
      return;
    }
    const detail = isFull
      ? `The node has ${limits.feedsMax} feeds (feedsMax).`
      : `The user has ${limits.feedsPerUserMax} feeds that are in use (feedsPerUserMax).`;
    throw new BrokerError('limit_reached', { detail, retryAfterMs: 1_000 });
  }
}
