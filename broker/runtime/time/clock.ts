/** The clocks of a node. */
export interface Clock {
  /** The date, ms since 1970. It may be set back or ahead: compare it with dates only. */
  now(): number;
  /** Runs evenly, whatever is done to the machine's clock, ms: measure spans with it. Means nothing to another process. */
  steady(): number;
  /** How far `now()` is ahead of `steady()`, ms: changes when the date is set. */
  readonly setBy: number;
  /** Calls back every `intervalMs` until the returned function is called. */
  every(intervalMs: number, callback: () => void): () => void;
}

/** The clocks of the machine, as it has them. */
export interface MachineClock extends Pick<Clock, 'steady' | 'every'> {
  /** ms since 1970. Anybody may set it, at any time. */
  date(): number;
}

/** The only place outside tests that asks the system for the date. */
export const machineClock: MachineClock = {
  date: () => Date.now(),
  steady: () => performance.timeOrigin + performance.now(),
  every(intervalMs, callback) {
    const timer = setInterval(callback, intervalMs);
    return () => clearInterval(timer);
  },
};
