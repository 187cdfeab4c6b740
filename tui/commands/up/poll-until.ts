import { setTimeout as sleep } from 'node:timers/promises';

interface PollUntilOptions {
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

const everyMs = 50;

/**
 * Polls until `find` returns a value, or returns `undefined` at the deadline. Used for other
 * processes, which send no notification.
 */
export async function pollUntil<T>(
  find: () => Promise<T | undefined>,
  options: PollUntilOptions,
): Promise<T | undefined> {
  const deadline = performance.now() + options.deadlineMs;
  for (;;) {
    options.signal.throwIfAborted();
    const found = await find();
    if (found !== undefined || performance.now() >= deadline) {
      return found;
    }
    await sleep(everyMs, undefined, { signal: options.signal });
  }
}
