/** The size of a batch, and when the first batch starts. */
interface BatchRules {
  readonly itemsMax: number;
  /** A larger item forms a batch of its own. */
  readonly bytesMax: number;
  readonly defer: (run: () => void) => void;
}

/** These limits keep a batch small enough for a call to another node. */
const defaultRules: BatchRules = {
  itemsMax: 1_000,
  bytesMax: 4 * 1024 * 1024,
  defer: (run) => queueMicrotask(run),
};

/**
 * Runs a task for the items of many callers, one batch at a time. Items that arrive during a run
 * share the next one.
 */
export class BatchedTask<Item, Result> {
  readonly #work: (items: Item[]) => Promise<readonly Result[]>;
  readonly #rules: BatchRules;
  #waiting: { item: Item; bytes: number; result: PromiseWithResolvers<Result> | undefined }[] = [];
  #isRunning = false;

  /**
   * `work` processes one batch and returns a result for each item. If it rejects, the whole batch
   * fails.
   */
  constructor(work: (items: Item[]) => Promise<readonly Result[]>, rules = defaultRules) {
    this.#work = work;
    this.#rules = rules;
  }

  /** Adds an item of size `bytes` to the next batch, and resolves with its result. */
  add(item: Item, bytes = 0): Promise<Result> {
    const result = Promise.withResolvers<Result>();
    this.push(item, bytes, result);
    return result.promise;
  }

  /** Like `add`, without the cost of a promise. A failed batch is then an unhandled rejection. */
  push(item: Item, bytes: number, result?: PromiseWithResolvers<Result>): void {
    this.#waiting.push({ item, bytes, result });
    if (!this.#isRunning) {
      this.#rules.defer(() => this.#run());
    }
    this.#isRunning = true;
  }

  /**
   * Removes and returns the matching items that are in no batch yet. Only for items that came by
   * `push`.
   */
  remove(matches: (item: Item) => boolean): Item[] {
    const removed = this.#waiting.map(({ item }) => item).filter(matches);
    this.#waiting = this.#waiting.filter(({ item }) => !matches(item));
    return removed;
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0) {
      const batch = this.#take();
      try {
        const results = await this.#work(batch.map(({ item }) => item));
        for (let index = 0; index < batch.length; index++) {
          batch[index]!.result?.resolve(results[index]!);
        }
      } catch (error) {
        // An item without a promise gets one here, so that the error is not lost.
        for (const { result = Promise.withResolvers() } of batch) {
          result.reject(error);
        }
      }
    }
    this.#isRunning = false;
  }

  #take() {
    let total = 0;
    const end = this.#waiting.findIndex(({ bytes }, index) => {
      total += bytes;
      return index > 0 && (index === this.#rules.itemsMax || total > this.#rules.bytesMax);
    });
    return this.#waiting.splice(0, end < 0 ? this.#waiting.length : end);
  }
}
