/** The clocks of a node. */
export interface Clock {
  /** Wall-clock time, in ms since 1970. It can jump, so do not measure durations with it. */
  now(): number;
  /**
   * Monotonic time in ms, for measuring durations. It ignores changes of the machine's clock, and is valid only in this
   * process.
   */
  steady(): number;
  /** Wall-clock time minus monotonic time, in ms. It changes when the clock is set. */
  readonly setBy: number;
  /** Calls back every `intervalMs` until the returned function is called. */
  every(intervalMs: number, callback: () => void): () => void;
}

/** The operating system's clocks, uncorrected. */
export interface MachineClock extends Pick<Clock, 'steady' | 'every'> {
  /** The machine's date, ms since 1970. It can jump at any time. */
  date(): number;
}

/** The operating system's real clocks. This is the only place outside tests that asks the system for the date. */
export const machineClock: MachineClock = {
  date: () => Date.now(),
  steady: () => performance.timeOrigin + performance.now(),
  every(intervalMs, callback) {
    const timer = setInterval(callback, intervalMs);
    return () => clearInterval(timer);
  },
};

/** Calls back once after `delayMs`. Returns a function that cancels the timer. */
export type After = (delayMs: number, callback: () => void) => () => void;

export function afterOn(clock: Pick<Clock, 'every'>): After {
  return (delayMs, callback) => {
    const stop = clock.every(delayMs, () => {
      stop();
      callback();
    });
    return stop;
  };
}

/** Runs a callback-style operation with a timeout. Resolves with its result, or with undefined after `patienceMs`. */
export function withinTime<T>(
  after: After,
  patienceMs: number,
  begin: (answer: (value: T) => void) => unknown,
): Promise<T | undefined> {
  return new Promise((resolve) => {
    const stopTimer = after(patienceMs, () => resolve(undefined));
    begin((value) => {
      stopTimer();
      resolve(value);
    });
  });
}

/** Waits for a notification, a timeout or an abort signal, whichever comes first, and then unsubscribes. */
export function waitFor(
  after: After,
  waitMs: number,
  signal: AbortSignal,
  listen: (callback: () => void) => () => void,
): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      stopTimer();
      stop();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const stopTimer = after(waitMs, end);
    const stop = listen(end);
    signal.addEventListener('abort', end, { once: true });
    if (signal.aborted) end();
  });
}
