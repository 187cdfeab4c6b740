import { pruneBytesMax } from '../queries/store-writer.ts';

/** The smallest step. */
const stepBytesMin = 128 * 1024;
/** A store without an append for this long counts as idle. */
const idleMs = 200;

/**
 * Sizes the transactions that prune. They are small while appends would wait for them, but stay
 * ahead of those appends.
 */
export class PruneStepSizer {
  #appendedBytes = 0;
  #appendedAt = Number.NEGATIVE_INFINITY;

  appended(bytes: number, now: number): void {
    this.#appendedBytes += bytes;
    this.#appendedAt = now;
  }

  /** Returns the bytes that the next transaction may delete. */
  next(now: number): number {
    const busyBytes = Math.min(pruneBytesMax, stepBytesMin + 2 * this.#appendedBytes);
    this.#appendedBytes = 0;
    return now - this.#appendedAt >= idleMs ? pruneBytesMax : busyBytes;
  }
}
