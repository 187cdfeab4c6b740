import { setTimeout as pause } from 'node:timers/promises';

/** The default timeout in tests. It is long enough for a busy machine, and a passing test never waits for it. */
export const patienceMs = 300_000;

interface WaitOptions {
  readonly deadlineMs?: number;
  readonly everyMs?: number;
}

/**
 * Calls `condition` until it returns something other than `undefined` or `false`, and resolves with that. A condition that throws is called
 * again: the server may not be up yet. Fails at the deadline, with `what` and the last error.
 */
export async function waitUntil<T>(
  what: string,
  condition: () => T | Promise<T>,
  options: WaitOptions = {},
): Promise<Exclude<T, undefined | false>> {
  const { deadlineMs = patienceMs, everyMs = 20 } = options;
  const deadline = performance.now() + deadlineMs;
  let cause: unknown;
  while (performance.now() < deadline) {
    try {
      const value = await condition();
      cause = undefined;
      if (value !== undefined && value !== false) return value as Exclude<T, undefined | false>;
    } catch (error) {
      cause = error;
    }
    await pause(everyMs);
  }
  const why = cause instanceof Error ? `: ${cause.message}` : '';
  throw new Error(`gave up after ${deadlineMs} ms waiting until ${what}${why}`, { cause });
}
