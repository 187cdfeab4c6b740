import type { OffsetRun } from '../groups/offset-index.ts';

/** A message to deliver: its offset, and the offset after the previous message of its group. */
export interface DeliveryCandidate {
  readonly offset: number;
  readonly from: number;
}

/**
 * A candidate with a shape of its own. As an object literal it shares one with others, and V8 never
 * optimises its users.
 */
class WindowCandidate implements DeliveryCandidate {
  readonly offset: number;
  readonly from: number;

  constructor(offset: number, from: number) {
    this.offset = offset;
    this.from = from;
  }
}

/** A buffer of the next message offsets of a group, read from its index in log order. */
export class NextOffsetsBuffer {
  /**
   * Buffered batches of message offsets from the index. Kept apart, because consumed messages may
   * lie between two.
   */
  readonly #runs: OffsetRun[] = [];
  /** The position of the next message offset in the first buffered batch. */
  #index = 0;
  /** The number of buffered message offsets that are not taken yet. */
  left = 0;
  /** The log offset at which the next read of the message index must continue. */
  end = 0;

  /** Buffers the next batch of message offsets from the index. It must not be empty. */
  add(run: OffsetRun): void {
    this.#runs.push(run);
    this.left += run.offsets.length;
    this.end = run.offsets.at(-1)! + 1;
  }

  nothingBelow(offset: number): void {
    this.end = Math.max(this.end, offset);
  }

  take(): DeliveryCandidate | undefined {
    const run = this.#runs[0];
    if (run === undefined) {
      return undefined;
    }
    const index = this.#index++;
    this.left -= 1;
    if (this.#index === run.offsets.length) {
      this.#runs.shift();
      this.#index = 0;
    }
    return new WindowCandidate(
      run.offsets[index]!,
      index === 0 ? run.from : run.offsets[index - 1]! + 1,
    );
  }
}
