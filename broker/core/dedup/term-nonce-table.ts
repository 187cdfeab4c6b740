/**
 * The number of leaders' terms whose nonces are kept. A retry or a duplicate rarely comes more than
 * one term late.
 */
const noncesMax = 256;

/**
 * Maps offsets to the nonces of their messages. A duplicate gets a response with the nonce of its
 * original, which may have been deleted. All messages of a leader's term have one nonce, so the
 * table is small.
 */
export class TermNonceTable {
  /** Pairs of first offset and nonce, oldest first. */
  #pairs: number[] = [];
  /** The nonce of the newest message, or 0. */
  newest = 0;

  record(offset: number, termNonce: number): void {
    if (termNonce === this.newest) {
      return;
    }
    this.newest = termNonce;
    this.#pairs.push(offset, termNonce);
    if (this.#pairs.length > 2 * noncesMax) {
      this.#pairs.splice(0, 2);
    }
  }

  /** The nonce of the message at this offset. 0 if it has none, or if its term is forgotten. */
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
