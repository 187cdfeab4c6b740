/** The factor for the work that a meter cannot see: store calls, and the steps right after them. */
const unseenFactor = 2;

export function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/**
 * Estimates the CPU time of one task, although other work runs during its waits. Each time-sliced
 * step opens a stretch, which ends when the thread has no promise left to continue.
 */
export class CpuMeter {
  static readonly #bySignal = new WeakMap<AbortSignal, CpuMeter>();
  readonly #cpuMs: () => number;
  readonly #beganAt: number;
  #stretchBeganAt: number | undefined;
  #stretchesMs = 0;

  /** Measures all time-sliced work with this signal. `cpuMs` returns the process's CPU time. */
  constructor(signal: AbortSignal, cpuMs: () => number) {
    this.#cpuMs = cpuMs;
    this.#beganAt = cpuMs();
    CpuMeter.#bySignal.set(signal, this);
  }

  static of(signal: AbortSignal | undefined): CpuMeter | undefined {
    return signal && CpuMeter.#bySignal.get(signal);
  }

  /** The estimate. It is never above the time that the whole process has used meanwhile. */
  get ms(): number {
    this.#endStretch();
    return Math.min(this.#cpuMs() - this.#beganAt, unseenFactor * this.#stretchesMs);
  }

  /** Records that the task runs now. It must be called from the continuation of a promise. */
  step(): void {
    if (this.#stretchBeganAt === undefined) {
      this.#stretchBeganAt = this.#cpuMs();
      process.nextTick(() => this.#endStretch());
    }
  }

  #endStretch(): void {
    if (this.#stretchBeganAt !== undefined) {
      this.#stretchesMs += this.#cpuMs() - this.#stretchBeganAt;
      this.#stretchBeganAt = undefined;
    }
  }
}
