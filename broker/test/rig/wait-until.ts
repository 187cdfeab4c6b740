import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

/**
 * How long a test waits for anything. A passing test never waits for it. CI may be very busy, and
 * nobody waits for its failures. `CHASQUI_TEST_PATIENCE_MS` sets another time.
 */
export const patienceMs = Number(
  process.env.CHASQUI_TEST_PATIENCE_MS ?? (process.env.CI === 'true' ? 300_000 : 30_000),
);

/**
 * How long a test waits for work that takes many seconds even on a quiet machine, such as starting
 * a cluster.
 */
export const longPatienceMs = Math.max(300_000, 2 * patienceMs);

/** The options of a wait for such work. */
export const slowly = { deadlineMs: longPatienceMs } as const;

interface WaitOptions {
  readonly deadlineMs?: number;
  readonly everyMs?: number;
  /** Describes the state that the condition checks, for the failure. */
  readonly seen?: () => unknown;
}

/**
 * The delay between two checks. It grows during a long wait, because checks take CPU from the
 * process under test. After a costly check, such as a command, it grows further.
 */
function defaultDelayMs(waitedMs: number, checkMs: number): number {
  const afterCheapCheck = Math.min(20 + waitedMs / 20, 100);
  const afterCostlyCheck = Math.min(3 * checkMs, waitedMs / 5, 1_000);
  return Math.max(afterCheapCheck, afterCostlyCheck);
}

/**
 * Calls `condition` until it returns something other than `undefined` or `false`, and resolves with
 * that. A condition that throws is called again: the server may not be up yet. Fails at the
 * deadline, with `what` and the last thing it saw.
 */
export async function waitUntil<T>(
  what: string,
  condition: () => T | Promise<T>,
  options: WaitOptions = {},
): Promise<Exclude<T, undefined | false>> {
  const { deadlineMs = patienceMs, everyMs, seen } = options;
  const startedAt = performance.now();
  const deadline = startedAt + deadlineMs;
  let cause: unknown;
  for (;;) {
    // A check that began before the deadline does not count as the last: this process may have been
    // stalled meanwhile.
    const checkedAt = performance.now();
    const isLast = checkedAt >= deadline;
    try {
      const value = await condition();
      cause = undefined;
      if (value !== undefined && value !== false) {
        return value as Exclude<T, undefined | false>;
      }
    } catch (error) {
      cause = error;
    }
    if (isLast) {
      break;
    }
    const now = performance.now();
    await sleep(everyMs ?? defaultDelayMs(now - startedAt, now - checkedAt));
  }
  const why = cause instanceof Error ? cause.message : `still false: ${condition}`;
  const state =
    seen === undefined
      ? ''
      : `\nlast seen: ${inspect(await Promise.resolve().then(seen).catch(String), { depth: 6 })}`;
  throw new Error(`gave up after ${deadlineMs} ms waiting until ${what}: ${why}${state}`, {
    cause,
  });
}

/** Waits until a count is zero, or has not fallen for `deadlineMs`. Returns the last count. */
export async function waitWhileFalling(count: () => number, deadlineMs: number): Promise<number> {
  let lowest = count();
  while (lowest > 0) {
    const hasFallen = () => count() < lowest;
    const isFalling = await waitUntil('the count falls', hasFallen, { deadlineMs }).catch(
      () => false,
    );
    if (!isFalling) {
      break;
    }
    lowest = count();
  }
  return count();
}
