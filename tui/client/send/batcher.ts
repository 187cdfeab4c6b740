import { nextTurn, soon } from '../transport/timers.ts';

/**
 * Collects items into batches without a timer. When idle, it sends at the end of the current event loop turn. Items
 * added while a batch is in flight form the next batch. Batches go one at a time, in order.
 */
export class Batcher<Item> {
  readonly #sizeOf: (waiting: readonly Item[]) => number;
  readonly #deliver: (batch: Item[]) => Promise<void>;
  #waiting: Item[] = [];
  #busy = false;
  #idle: (() => void)[] = [];

  /**
   * Creates a batcher, which delivers queued items one batch at a time.
   * @param sizeOf returns how many of the waiting items form the next batch, at least one.
   * @param deliver processes a batch completely. It must not reject.
   */
  constructor(sizeOf: (waiting: readonly Item[]) => number, deliver: (batch: Item[]) => Promise<void>) {
    this.#sizeOf = sizeOf;
    this.#deliver = deliver;
  }

  add(item: Item): void {
    this.#waiting.push(item);
    if (this.#busy) return;
    this.#busy = true;
    soon(() => void this.#run());
  }

  /** Queues items for a retry, ahead of all items that wait for a batch. */
  putBack(items: readonly Item[]): void {
    this.#waiting = [...items, ...this.#waiting];
  }

  /** Resolves when no item is waiting or in flight. */
  async idle(): Promise<void> {
    if (this.#busy) await new Promise<void>((resolve) => this.#idle.push(resolve));
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0) {
      await this.#deliver(this.#waiting.splice(0, this.#sizeOf(this.#waiting)));
      // Callers that just got their result can add their next item before the batch is formed.
      await nextTurn();
    }
    this.#busy = false;
    for (const resolve of this.#idle.splice(0)) resolve();
  }
}
