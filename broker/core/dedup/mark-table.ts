/**
 * The number of leaders' terms whose marks are kept. A retry or a duplicate rarely comes more than
 * one term late.
 */
const marksMax = 256;

/**
 * Maps offsets to the marks of their messages. A duplicate is answered with the mark of its
 * original, which may have been deleted. All messages of a leader's term have one mark, so the
 * table is small.
 */
export class MarkTable {
  /** Pairs of first offset and mark, oldest first. */
  #pairs: number[] = [];
  /** The mark of the newest message, or 0. */
  newest = 0;

  record(offset: number, mark: number): void {
    if (mark === this.newest) {
      return;
    }
    this.newest = mark;
    this.#pairs.push(offset, mark);
    if (this.#pairs.length > 2 * marksMax) {
      this.#pairs.splice(0, 2);
    }
  }

  /** The mark of the message at this offset. 0 if it has none, or if its term is forgotten. */
  at(offset: number): number {
    for (let index = this.#pairs.length - 2; index >= 0; index -= 2) {
      if (this.#pairs[index]! <= offset) {
        return this.#pairs[index + 1]!;
      }
    }
    return 0;
  }

  encode(): number[] {
    return [...this.#pairs];
  }

  restore(pairs: readonly number[]): void {
    this.#pairs = [...pairs];
    this.newest = pairs.at(-1) ?? 0;
  }
}
