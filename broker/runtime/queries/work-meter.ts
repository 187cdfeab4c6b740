/** The factor for the work that a meter cannot see: store calls, and the steps right after them. */
const unseenFactor = 2;

/**
 * Estimates the time that the node's thread spends on one task, although other work runs during its
 * waits. Each paced step opens a stretch, which ends when the thread has no promise left to continue.
 */
export class WorkMeter {
  static readonly #bySignal = new WeakMap<AbortSignal, WorkMeter>();
  readonly #busyMs: () => number;
  readonly #beganAt: number;
  #stretchBeganAt: number | undefined;
  #stretchesMs = 0;

  /** Measures all paced work with this signal. `busyMs` returns the thread's total working time. */
  constructor(signal: AbortSignal, busyMs: () => number) {
    this.#busyMs = busyMs;
    this.#beganAt = busyMs();
    WorkMeter.#bySignal.set(signal, this);
  }

  static of(signal: AbortSignal | undefined): WorkMeter | undefined {
    return signal && WorkMeter.#bySignal.get(signal);
  }

  /** The estimate. On a node that does nothing else, it is exact. */
  get ms(): number {
    this.#endStretch();
    return Math.min(this.#busyMs() - this.#beganAt, unseenFactor * this.#stretchesMs);
  }

  /** Notes that the task runs now. It must be called from the continuation of a promise. */
  step(): void {
    if (this.#stretchBeganAt === undefined) {
      this.#stretchBeganAt = this.#busyMs();
      process.nextTick(() => this.#endStretch());
    }
  }

  #endStretch(): void {
    if (this.#stretchBeganAt !== undefined) {
      this.#stretchesMs += this.#busyMs() - this.#stretchBeganAt;
      this.#stretchBeganAt = undefined;
    }
  }
}
