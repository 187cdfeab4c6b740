import { deferInOrder } from './znode-types-and-errors.ts';

/**
 * Repeats a read whenever its znodes change. A ZooKeeper watch fires only once, carries no data and
 * may merge quick changes, so everything is read again each time.
 */
export class WatchedRead {
  readonly #read: (changed: () => void) => Promise<void>;
  readonly #failed: (error: unknown) => void;
  #isReading = false;
  #isStale = false;

  /**
   * `read` reads znodes and must set watches that call `changed`, which runs it again. `changed` is
   * always the same function, so repeated reads add no duplicate watches.
   */
  constructor(read: (changed: () => void) => Promise<void>, failed: (error: unknown) => void) {
    this.#read = read;
    this.#failed = failed;
  }

  readonly #changed = () => deferInOrder(() => this.refresh());

  /** Reads the watched znodes again: now, or after the read that is in progress. */
  refresh(): void {
    this.#isStale = true;
    if (!this.#isReading) {
      void this.#catchUp();
    }
  }

  async #catchUp(): Promise<void> {
    this.#isReading = true;
    while (this.#isStale) {
      this.#isStale = false;
      await this.#read(this.#changed).catch(this.#failed);
    }
    this.#isReading = false;
  }
}
