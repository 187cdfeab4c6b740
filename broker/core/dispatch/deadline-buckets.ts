import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';

/**
 * Items with a deadline, in buckets of `bucketMs`. Adding and removing take constant time. An item
 * becomes due up to one bucket late, never early.
 */
export class DeadlineBuckets<T> {
  readonly #buckets = new HighChurnMap<number, Set<T>>();
  readonly #bucketMs: number;
  #earliest = Number.POSITIVE_INFINITY;

  constructor(bucketMs: number) {
    this.#bucketMs = bucketMs;
  }

  /**
   * When `takeDue` should be called next, ms; Infinity when nothing waits. May be earlier than
   * needed.
   */
  get next(): number {
    return this.#earliest * this.#bucketMs;
  }

  add(item: T, deadline: number): void {
    const key = this.#key(deadline);
    let bucket = this.#buckets.get(key);
    if (bucket === undefined) {
      bucket = new Set();
      this.#buckets.set(key, bucket);
    }
    bucket.add(item);
    if (key < this.#earliest) {
      this.#earliest = key;
    }
  }

  /** Cancels an item's timeout. Pass the same `deadline` as to `add`. */
  remove(item: T, deadline: number): void {
    const key = this.#key(deadline);
    const bucket = this.#buckets.get(key);
    if (bucket === undefined) {
      return;
    }
    bucket.delete(item);
    if (bucket.size === 0) {
      this.#buckets.delete(key);
    }
  }

  /** Cancels all timeouts, due or not, and returns their items. */
  takeAll(): T[] {
    return this.takeDue(Number.POSITIVE_INFINITY);
  }

  /**
   * Removes and returns up to `max` items whose deadline has passed, bucket by bucket. The others
   * stay due.
   */
  takeDue(now: number, max = Number.POSITIVE_INFINITY): T[] {
    if (this.next > now) {
      return [];
    }
    const due: T[] = [];
    const keys = [...this.#buckets.keys()]
      .filter((key) => key * this.#bucketMs <= now)
      .sort((a, b) => a - b);
    for (const key of keys) {
      const bucket = this.#buckets.get(key)!;
      for (const item of bucket) {
        if (due.length >= max) {
          break;
        }
        bucket.delete(item);
        due.push(item);
      }
      if (bucket.size === 0) {
        this.#buckets.delete(key);
      }
    }
    this.#earliest = Number.POSITIVE_INFINITY;
    for (const key of this.#buckets.keys()) {
      if (key < this.#earliest) {
        this.#earliest = key;
      }
    }
    return due;
  }

  #key(deadline: number): number {
    return Math.ceil(deadline / this.#bucketMs);
  }
}
