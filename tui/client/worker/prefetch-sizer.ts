import { SettleRate, windowMs } from '../receive/prefetcher.ts';
import { callAfter } from '../transport/timers.ts';

/** The longest time that a quick job counts, and that a watched buffer may need to drain. */
export const staleMs = 1_000;

/**
 * Sizes the buffer of a worker whose broker is far away.
 *
 * Such a worker mostly waits for a receive, so it settles few messages in `windowMs` however quick
 * its handlers are. This class counts quick jobs on a clock of work instead, whose speed is the
 * share of the worker's slots that are taken. A wait for the broker then hardly counts, but a job
 * that still runs does. The clock never stands still, so an idle worker forgets its jobs. Past jobs
 * cannot show that the next ones will hang, so the class also watches the buffer that it has
 * filled, and gives it back when the handlers have become slow.
 */
export class PrefetchSizer {
  readonly #buffer: readonly unknown[];
  readonly #giveBack: () => void;
  readonly #settleRate = new SettleRate(() => this.#workMsAt(performance.now()));
  /** The clock of work when its speed last changed, at the real time `#changedAt`. */
  #workMs = 0;
  #changedAt = performance.now();
  #load = 0;
  #cancelWatch: (() => void) | undefined;

  /** `giveBack` releases the messages of `buffer`. */
  constructor(buffer: readonly unknown[], giveBack: () => void) {
    this.#buffer = buffer;
    this.#giveBack = giveBack;
  }

  /**
   * The number of messages that the buffer lacks for `windowMs` of work. Undefined while
   * `usualSize` is enough: working ahead begins only when it more than doubles a fetch.
   */
  lacking(usualSize: number): number | undefined {
    const lacking = this.#settleRate.recent - this.#buffer.length;
    const isWorkingAhead = this.#cancelWatch !== undefined;
    return isWorkingAhead || lacking > 2 * usualSize ? lacking : undefined;
  }

  /** Records the start of a job, and returns its time. `load` is the share of taken slots now. */
  started(load: number): number {
    return this.#setLoad(load);
  }

  /** Records that a job has freed its slot. `load` is the share of taken slots now. */
  ended(startedAt: number, load: number): void {
    const runMs = this.#setLoad(load) - startedAt;
    if (runMs < windowMs) {
      this.#settleRate.settled();
    }
  }

  /** Checks the buffer every `staleMs`, until it is given back or the quick jobs have ended. */
  watch(): void {
    this.#cancelWatch ??= callAfter(staleMs, () => this.#check());
  }

  stopWatching(): void {
    this.#cancelWatch?.();
    this.#cancelWatch = undefined;
  }

  #check(): void {
    this.stopWatching();

    const startedInTime = this.#settleRate.recent * (staleMs / windowMs);
    if (this.#buffer.length > startedInTime) {
      this.#giveBack();
    } else if (startedInTime > 0) {
      this.watch();
    }
  }

  /** Changes the speed of the clock of work. Returns the real time. */
  #setLoad(load: number): number {
    const now = performance.now();
    this.#workMs = this.#workMsAt(now);
    this.#changedAt = now;
    this.#load = load;
    return now;
  }

  #workMsAt(now: number): number {
    const speed = Math.max(this.#load, windowMs / staleMs);
    return this.#workMs + (now - this.#changedAt) * speed;
  }
}
