/** The clocks of a node. */
export interface Clock {
  /** Wall-clock time, in ms since 1970. It can jump, so do not measure durations with it. */
  now(): number;
  /**
   * The latest date that has certainly passed: `now` minus `doubtMs`, or 0. Messages expire and
   * come due by it.
   */
  earliest(): number;
  /**
   * How far `now` may be ahead of the true time, in ms. It is 0 for a confirmed clock, and can be
   * infinite.
   */
  readonly doubtMs: number;
  /**
   * Monotonic time in ms, for measuring durations. It ignores changes of the machine's clock, and
   * is valid only in this process.
   */
  steady(): number;
  /** Wall-clock time minus monotonic time, in ms. It changes when the clock is set. */
  readonly setBy: number;
  /** Calls back every `intervalMs` until the returned function is called. */
  every(intervalMs: number, callback: () => void): () => void;
  /**
   * Like `every`, but callbacks with the same interval share one timer. So the first call may come
   * early.
   */
  everyShared(intervalMs: number, callback: () => void): () => void;
}

/** The operating system's clocks, uncorrected. */
export interface MachineClock extends Pick<Clock, 'steady' | 'every'> {
  /** The machine's date, ms since 1970. It can jump at any time. */
  date(): number;
}

/**
 * The operating system's real clocks. This is the only place outside tests that asks the system for
 * the date.
 */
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

/** An `After` on the system's timers, for code that has no node clock. */
export const systemAfter: After = (delayMs, callback) => {
  const timer = setTimeout(callback, delayMs);
  return () => clearTimeout(timer);
};

/**
 * Waits for `work`. Resolves with undefined once `timeoutMs` have passed or `signal` aborts. The
 * work itself goes on, and its late result or error is ignored.
 *
 * `work` is a promise, or a function that passes its result to `callback`. Such a function may
 * return a function that unsubscribes, which is called once when the wait ends.
 */
export function withinTime<T>(
  after: After,
  timeoutMs: number,
  work: Promise<T> | ((callback: (value: T) => void) => unknown),
  signal?: AbortSignal,
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    let isOver = false;
    let unsubscribe: unknown;
    const cleanUp = () => {
      if (isOver) {
        return;
      }
      isOver = true;
      stopTimer();
      signal?.removeEventListener('abort', giveUp);
      if (typeof unsubscribe === 'function') {
        unsubscribe();
      }
    };
    const finish = (value: T | undefined) => {
      cleanUp();
      resolve(value);
    };
    const fail = (error: unknown) => {
      cleanUp();
      reject(error);
    };
    const giveUp = () => finish(undefined);
    const stopTimer = after(timeoutMs, giveUp);
    signal?.addEventListener('abort', giveUp);
    try {
      unsubscribe = typeof work === 'function' ? work(finish) : work.then(finish, fail);
    } catch (error) {
      fail(error);
    }
    // The work may have called back before it returned its function.
    if (isOver && typeof unsubscribe === 'function') {
      unsubscribe();
    }
    if (signal?.aborted) {
      giveUp();
    }
  });
}

/** Resolves after `delayMs`, or as soon as `signal` aborts. */
export function sleepOn(after: After, delayMs: number, signal?: AbortSignal): Promise<void> {
  return withinTime(after, delayMs, () => {}, signal);
}
