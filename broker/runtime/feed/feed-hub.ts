import { randomUUID } from 'node:crypto';
import { limits } from '../../../proto/limits.ts';
import type { MemoryBudget } from '../../core/memory/memory-budget.ts';
import type { EffectOf, InputOf } from '../../core/partition/input-and-effect-types.ts';
import { FilterTrie, filterBytes } from '../../core/routing/filter-trie.ts';
import { formatLevels, type Levels } from '../../core/routing/topic-filter.ts';
import type { Clock } from '../time/clock.ts';
import { FeedBuffer, type FeedSubject, feedEntry, gapMarker } from './feed-buffer.ts';
import { FeedMemoryLimiter } from './feed-memory-limiter.ts';

/** How often the hub looks for feeds without readers. */
const sweepMs = 1_000;

/** The heap that an open feed takes without its messages, roughly. */
const bytesOf = ({ name }: FeedSubject): number => 1_000 + filterBytes(name);

/**
 * Holds this node's live feeds: in-memory buffers of new messages that clients watch without
 * consuming them. Readers of the same queue or filter share one feed, which closes when nobody
 * polls it, and never to free memory. Feeds cover only partitions led here.
 */
export class FeedHub {
  readonly #clock: Pick<Clock, 'steady'>;
  readonly #notifyPartitions: (input: InputOf<'watch'>) => void;
  /** Open feeds by id. */
  readonly #feeds = new Map<string, FeedBuffer>();
  readonly #byGroup = new Map<number, FeedBuffer>();
  readonly #byFilter = new Map<string, FeedBuffer>();
  readonly #filters = new FilterTrie<FeedBuffer>();
  readonly #budget: MemoryBudget;
  readonly #messages: FeedMemoryLimiter;
  #sweepAt = 0;

  constructor(
    clock: Pick<Clock, 'steady'>,
    memory: { readonly openFeeds: MemoryBudget; readonly feeds: MemoryBudget },
    notifyPartitions: (input: InputOf<'watch'>) => void,
  ) {
    this.#clock = clock;
    this.#budget = memory.openFeeds;
    this.#messages = new FeedMemoryLimiter(memory.feeds);
    this.#notifyPartitions = notifyPartitions;
  }

  /** The number of open feeds. */
  get size(): number {
    return this.#feeds.size;
  }

  /**
   * Returns the live message feed of a queue, subscription or filter, and starts one if there is
   * none. Throws `limit_reached` if the user's share of memory has no capacity for it.
   */
  open(user: string, subject: FeedSubject): FeedBuffer {
    const known =
      subject.kind === 'filter'
        ? this.#byFilter.get(formatLevels(subject.levels))
        : this.#byGroup.get(subject.group);
    if (known !== undefined) {
      return known;
    }

    const bytes = bytesOf(subject);
    if (!this.#budget.hasRoom(user, bytes)) {
      throw this.#budget.refuse(user, bytes, 'limit_reached');
    }
    this.#budget.add(user, bytes);

    const feed = new FeedBuffer(randomUUID(), user, subject);
    this.#feeds.set(feed.id, feed);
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
    const { address } = entry.message!;
    const matching = address ? this.#filters.matches(address.split('/')) : [];
    const feeds = groups.flatMap((group) => this.#byGroup.get(group) ?? []).concat(matching);
    if (feeds.length === 0) {
      return;
    }

    const shown = feedEntry(partition, offset, entry);
    for (const feed of feeds) {
      this.#messages.add(feed, shown);
    }
  }

  markGap({ groups, addresses }: EffectOf<'feedGap'>): void {
    const ofGroups = groups.flatMap((group) => this.#byGroup.get(group) ?? []);
    const matching = addresses.flatMap((address) => this.#filters.matches(address.split('/')));
    for (const feed of new Set([...ofGroups, ...matching])) {
      this.#messages.add(feed, gapMarker);
    }
  }

  /** Ends the live feed of a deleted group. Its remaining messages are still listed. */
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
    const now = this.#clock.steady();
    if (now < this.#sweepAt) {
      return;
    }
    this.#sweepAt = now + sweepMs;

    for (const feed of this.#feeds.values()) {
      if (feed.waiting === 0 && now - feed.usedAt >= limits.feedKeepMs) {
        this.#close(feed);
      }
    }
  }

  #watchGroup(group: number, feed: FeedBuffer): void {
    this.#byGroup.set(group, feed);
    this.#notifyPartitions({ type: 'watch', what: group, on: true });
  }

  #watchFilter(levels: Levels, feed: FeedBuffer): void {
    this.#byFilter.set(formatLevels(levels), feed);
    this.#filters.add(levels, feed);
    if (this.#filters.size === 1) {
      this.#notifyPartitions({ type: 'watch', what: 'addresses', on: true });
    }
  }

  #close(feed: FeedBuffer): void {
    this.#feeds.delete(feed.id);
    this.#messages.dropAll(feed);
    const { user, subject } = feed;
    this.#budget.add(user, -bytesOf(subject));

    if (subject.kind === 'filter') {
      this.#byFilter.delete(formatLevels(subject.levels));
      this.#filters.remove(subject.levels, feed);
      if (this.#filters.size === 0) {
        this.#notifyPartitions({ type: 'watch', what: 'addresses', on: false });
      }
    } else {
      this.#byGroup.delete(subject.group);
      this.#notifyPartitions({ type: 'watch', what: subject.group, on: false });
    }
    feed.wake();
  }
}
