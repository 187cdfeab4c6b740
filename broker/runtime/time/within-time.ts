import type { Clock } from './clock.ts';

/** Calls back once after `delayMs`. Returns a function that cancels the timer. */
export type After = (delayMs: number, callback: () => void) => () => void;

export function afterOn(clock: Clock): After {
  return (delayMs, callback) => {
    const stop = clock.every(delayMs, () => {
      stop();
      callback();
    });
    return stop;
  };
}

/** Resolves with what `begin` answers, or with undefined when that takes longer than `patienceMs`. */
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
