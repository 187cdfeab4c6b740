/** The earliest and the latest time at which a message can have been published. */
export interface PublishedBetween {
  readonly offset: number;
  readonly earliest: number;
  readonly latest: number;
}

/**
 * The publish times of some messages, as read from the log. A newer message has no earlier time, so
 * a few reads narrow down the times of all messages between them.
 */
export class PublishTimeBounds {
  #known = new Map<number, number>();

  set(offset: number, publishedAt: number): void {
    this.#known.set(offset, publishedAt);
  }

  /** Narrows down the times of these messages, oldest first, and forgets those of all others. */
  narrowDown(unsorted: readonly number[], now: number): PublishedBetween[] {
    const offsets = unsorted.toSorted((a, b) => a - b);
    const kept = offsets.filter((offset) => this.#known.has(offset));
    this.#known = new Map(kept.map((offset) => [offset, this.#known.get(offset)!]));

    let passed = 0;
    return offsets.map((offset) => {
      const latest = this.#known.get(kept[passed]!) ?? now;
      if (kept[passed] === offset) {
        passed += 1;
      }

      const earliest = this.#known.get(kept[passed - 1]!) ?? 0;
      // After the clock was set back, an older message proves nothing.
      return { offset, earliest: earliest > latest ? 0 : earliest, latest };
    });
  }
}
