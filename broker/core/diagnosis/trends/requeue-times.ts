const bucketsMax = 16;
/** Messages that return within this time share a bucket. */
const bucketMs = 1_000;

/**
 * The times at which messages of a group became ready again, or came due. The log has no such time
 * with the message. It keeps counts and no offsets: if n of these messages wait, the oldest has
 * waited at least since the nth latest one.
 */
export class RequeueTimes {
  /**
   * Each bucket says that `total` messages had returned by the time `at`. The oldest comes first.
   */
  #buckets: { at: number; total: number; readonly since: number }[] = [];

  add(count: number, now: number): void {
    const last = this.#buckets.at(-1);
    const total = (last?.total ?? 0) + count;
    if (last !== undefined && now - last.since < bucketMs) {
      Object.assign(last, { at: now, total });
    } else {
      this.#buckets.push({ at: now, total, since: now });
    }
    if (this.#buckets.length > bucketsMax) {
      this.#buckets.splice(this.#leastNeeded(now), 1);
    }
  }

  /**
   * A time at which the oldest of so many waiting messages was ready. Undefined if it is from an
   * earlier leader.
   */
  readyBy(waiting: number): number | undefined {
    const position = (this.#buckets.at(-1)?.total ?? 0) - waiting + 1;
    return position < 1 ? undefined : this.#buckets.find(({ total }) => total >= position)!.at;
  }

  /** The bucket whose messages would lose the smallest share of their age to the next bucket. */
  #leastNeeded(now: number): number {
    const losses = this.#buckets.slice(0, -1).map(({ at }, index) => {
      const earlier = this.#buckets[index - 1]?.at ?? at;
      return (this.#buckets[index + 1]!.at - earlier) / Math.max(1, now - earlier);
    });
    return losses.indexOf(Math.min(...losses));
  }
}
