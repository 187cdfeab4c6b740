// Runs work on several servers at once, and ends work that hangs.
import { addAbortListener } from 'node:events';
import { durationText } from '../../../tui/text/number-text.ts';
import { ProvisionError } from '../errors.ts';

/** Runs `work` for all items at once. The first failure stops the others, and is thrown. */
export async function runInParallel<T, R>(
  items: readonly T[],
  signal: AbortSignal,
  work: (item: T, signal: AbortSignal) => Promise<R>,
): Promise<R[]> {
  const failed = new AbortController();
  const stop = AbortSignal.any([signal, failed.signal]);

  const tasks = items.map((item) => work(item, stop));
  await Promise.all(tasks.map((task) => task.catch((error) => failed.abort(error))));

  stop.throwIfAborted();
  return Promise.all(tasks);
}

export interface WatchedTask {
  /** The server's name. */
  readonly name: string;
  /** The work, as the subject of a sentence. */
  readonly what: string;
  readonly signal: AbortSignal;
  /** How long the work may take without progress. */
  readonly patienceMs?: number;
}

/** Runs `work` until it ends, the signal aborts, or it has not called `onProgress` for too long. */
export async function runWithWatchdog<T>(
  { name, what, signal, patienceMs = 300_000 }: WatchedTask,
  work: (signal: AbortSignal, onProgress: () => void) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const hung = new AbortController();
  const stop = AbortSignal.any([signal, hung.signal]);

  const failure = `${name}: ${what} has made no progress for ${durationText(patienceMs)}.`;
  const timer = setTimeout(() => hung.abort(new ProvisionError(failure)), patienceMs);
  const stopped = Promise.withResolvers<never>();
  using _abort = addAbortListener(stop, () => stopped.reject(stop.reason));

  try {
    return await Promise.race([stopped.promise, work(stop, () => timer.refresh())]);
  } finally {
    clearTimeout(timer);
  }
}
