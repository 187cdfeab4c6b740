const itemsMax = 1_000;
const bytesMax = 4 * 1024 * 1024;

interface Waiting<Item, Result> extends PromiseWithResolvers<Result> {
  readonly item: Item;
  readonly bytes: number;
}

/** Runs a task for the items of many callers, one batch at a time. Items that arrive during a run share the next one. */
export class Batched<Item, Result> {
  readonly #work: (items: Item[]) => Promise<readonly Result[]>;
  readonly #waiting: Waiting<Item, Result>[] = [];
  #isRunning = false;

  /** `work` processes one batch and returns a result for each item. If it rejects, the whole batch fails. */
  constructor(work: (items: Item[]) => Promise<readonly Result[]>) {
    this.#work = work;
  }

  /**
   * Adds an item to the next batch, and resolves with its result. Its size `bytes` keeps batches fit for peer calls.
   */
  add(item: Item, bytes = 0): Promise<Result> {
    const result = Promise.withResolvers<Result>();
    this.#waiting.push({ item, bytes, ...result });
    if (!this.#isRunning) queueMicrotask(() => this.#run());
    this.#isRunning = true;
    return result.promise;
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0) {
      const batch = this.#take();
      try {
        const results = await this.#work(batch.map(({ item }) => item));
        for (const [index, { resolve }] of batch.entries()) resolve(results[index]!);
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    this.#isRunning = false;
  }

  #take(): Waiting<Item, Result>[] {
    let count = 0;
    for (let bytes = 0; count < Math.min(itemsMax, this.#waiting.length) && bytes < bytesMax; count++) {
      bytes += this.#waiting[count]!.bytes;
    }
    return this.#waiting.splice(0, count);
  }
}
