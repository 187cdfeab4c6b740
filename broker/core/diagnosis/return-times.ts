const marksMax = 16;
/** Messages that return within this time share a mark. */
const markMs = 1_000;

/**
 * The times at which messages of a group became ready again, or came due. The log has no such time
 * with the message. It keeps counts and no offsets: if n of these messages wait, the oldest has
 * waited at least since the nth latest one.
 */
export class ReturnTimes {
  /** Each mark says that `total` messages had returned by the time `at`. The oldest comes first. */
  #marks: { at: number; total: number; readonly since: number }[] = [];

  add(count: number, now: number): void {
    const last = this.#marks.at(-1);
    const total = (last?.total ?? 0) + count;
    if (last !== undefined && now - last.since < markMs) {
      Object.assign(last, { at: now, total });
    } else {
      this.#marks.push({ at: now, total, since: now });
    }
    if (this.#marks.length > marksMax) {
      this.#marks.splice(this.#leastNeeded(now), 1);
    }
  }

  /**
   * A time at which the oldest of so many waiting messages was ready. Undefined if it is from an
   * earlier leader.
   */
  readyBy(waiting: number): number | undefined {
    const position = (this.#marks.at(-1)?.total ?? 0) - waiting + 1;
    return position < 1 ? undefined : this.#marks.find(({ total }) => total >= position)!.at;
  }

  /** The mark whose messages would lose the smallest share of their age to the next mark. */
  #leastNeeded(now: number): number {
    const losses = this.#marks.slice(0, -1).map(({ at }, index) => {
      const earlier = this.#marks[index - 1]?.at ?? at;
      return (this.#marks[index + 1]!.at - earlier) / Math.max(1, now - earlier);
    });
    return losses.indexOf(Math.min(...losses));
  }
}
