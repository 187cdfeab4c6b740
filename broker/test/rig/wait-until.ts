import { setTimeout as pause } from 'node:timers/promises';

/** The default timeout in tests. It is long enough for a busy machine, and a passing test never waits for it. */
export const patienceMs = 300_000;

interface WaitOptions {
  readonly deadlineMs?: number;
  readonly everyMs?: number;
}

/** The pause between two checks. It grows during a long wait, because checks take CPU from the process under test. */
const defaultPauseMs = (waitedMs: number) => Math.min(20 + waitedMs / 20, 100);

/**
 * Calls `condition` until it returns something other than `undefined` or `false`, and resolves with that. A condition that throws is called
 * again: the server may not be up yet. Fails at the deadline, with `what` and the last error.
 */
export async function waitUntil<T>(
  what: string,
  condition: () => T | Promise<T>,
  options: WaitOptions = {},
): Promise<Exclude<T, undefined | false>> {
  const { deadlineMs = patienceMs, everyMs } = options;
  const startedAt = performance.now();
  const deadline = startedAt + deadlineMs;
  let cause: unknown;
  while (performance.now() < deadline) {
    try {
      const value = await condition();
      cause = undefined;
      if (value !== undefined && value !== false) return value as Exclude<T, undefined | false>;
    } catch (error) {
      cause = error;
    }
    await pause(everyMs ?? defaultPauseMs(performance.now() - startedAt));
  }
  const why = cause instanceof Error ? `: ${cause.message}` : '';
  throw new Error(`gave up after ${deadlineMs} ms waiting until ${what}${why}`, { cause });
}
