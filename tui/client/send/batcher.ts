import { atEndOfTick } from '../transport/timers.ts';

/**
 * Collects items into batches without a timer. It sends at the end of the current event loop tick.
 * Items added while a batch is in flight form the next batch.
 */
export class Batcher<Item> {
  readonly #sizeOf: (waiting: readonly Item[], open: number) => number;
  readonly #deliver: (batch: Item[], open: number) => Promise<void>;
  #waiting: Item[] = [];
  #open = 0;
  #isWaking = false;
  #idle: (() => void)[] = [];

  /**
   * Creates a batcher.
   * @param sizeOf returns how many of the waiting items form the next batch, beside `open` batches
   * in flight. At least one if none is in flight.
   * @param deliver processes a batch completely. `open` includes this batch. It must not reject.
   */
  constructor(
    sizeOf: (waiting: readonly Item[], open: number) => number,
    deliver: (batch: Item[], open: number) => Promise<void>,
  ) {
    this.#sizeOf = sizeOf;
    this.#deliver = deliver;
  }

  add(item: Item): void {
    this.#waiting.push(item);
    this.#wake();
  }

  /** Resolves when no item is waiting or in flight. */
  async idle(): Promise<void> {
    if (this.#isWaking || this.#open > 0) {
      await new Promise<void>((resolve) => this.#idle.push(resolve));
    }
  }

  /**
   * Forms batches later in this tick, so that callers that just got their result can add their next
   * item.
   */
  #wake(): void {
    if (!this.#isWaking) {
      atEndOfTick(this.#run);
    }
    this.#isWaking = true;
  }

  readonly #run = (): void => {
    this.#isWaking = false;

    while (this.#waiting.length > 0) {
      const size = this.#sizeOf(this.#waiting, this.#open);
      if (size === 0) {
        break;
      }
      this.#open += 1;
      const batch = this.#waiting.splice(0, size);
      void this.#deliver(batch, this.#open).then(this.#ended);
    }

    if (this.#open === 0) {
      for (const resolve of this.#idle.splice(0)) {
        resolve();
      }
    }
  };

  readonly #ended = (): void => {
    this.#open -= 1;
    this.#wake();
  };
}
