import type { MemoryBudget } from '../../core/memory/memory-budget.ts';
import type { FeedBuffer, FeedEntry } from './feed-buffer.ts';

/**
 * Keeps the messages of all feeds within their memory budget. When it is short, the users who hold
 * the most lose their oldest messages, which readers have most likely fetched. The time for this
 * does not depend on the number of feeds or users.
 */
export class FeedMemoryLimiter {
  readonly #budget: MemoryBudget;
  readonly #arrivals = new Map<string, Arrivals>();
  /** The users who have messages, by the `sizeClassOf` their bytes. */
  readonly #usersBySize = Array.from({ length: 33 }, () => new Set<string>());

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
  }

  add(feed: FeedBuffer, entry: FeedEntry): void {
    const { user } = feed;
    const arrivals = this.#arrivals.getOrInsertComputed(user, () => new Arrivals());
    arrivals.add({ feed, position: feed.end });
    this.#count(feed, () => feed.add(entry));

    while (this.#budget.total > 0 && !this.#budget.hasRoom(user)) {
      const oldest = this.#arrivals.get(this.#userToTrim(user))!.takeOldest();
      this.#count(oldest, () => oldest.dropFirst());
    }
  }

  dropAll(feed: FeedBuffer): void {
    this.#count(feed, () => feed.dropAll());
  }

  /** Chooses a user of the largest size class, and prefers the one who needs the space. */
  #userToTrim(user: string): string {
    const largest = this.#usersBySize.findLast(({ size }) => size > 0)!;
    return largest.has(user) ? user : largest.values().next().value!;
  }

  /** Runs a change of a feed's buffer, and counts the difference in bytes. */
  #count(feed: FeedBuffer, change: () => void): void {
    const { user, bytes } = feed;
    const classBefore = sizeClassOf(this.#budget.of(user));
    change();
    this.#budget.add(user, feed.bytes - bytes);

    const sizeClass = sizeClassOf(this.#budget.of(user));
    if (sizeClass === classBefore) {
      return;
    }
    this.#usersBySize[classBefore]!.delete(user);
    if (sizeClass === 0) {
      this.#arrivals.delete(user);
    } else {
      this.#usersBySize[sizeClass]!.add(user);
    }
  }
}

/** The number of binary digits of a size. */
const sizeClassOf = (bytes: number): number => 32 - Math.clz32(bytes);

interface Arrival {
  readonly feed: FeedBuffer;
  readonly position: number;
}

const isBuffered = ({ feed, position }: Arrival): boolean => position >= feed.first;

/**
 * The messages of one user's feeds, oldest first. Dropped ones are removed when the list doubles.
 */
class Arrivals {
  #list: Arrival[] = [];
  #head = 0;
  #compactAt = 0;

  add(arrival: Arrival): void {
    if (this.#list.length > this.#compactAt) {
      this.#list = this.#list.filter(isBuffered);
      this.#head = 0;
      this.#compactAt = 2 * this.#list.length;
    }
    this.#list.push(arrival);
  }

  /** Returns the feed that has the oldest message. There must be one. */
  takeOldest(): FeedBuffer {
    while (!isBuffered(this.#list[this.#head]!)) {
      this.#head += 1;
    }
    return this.#list[this.#head++]!.feed;
  }
}
