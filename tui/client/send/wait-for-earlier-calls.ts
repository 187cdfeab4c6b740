import { ChasquiError } from '../chasqui-error.ts';
import type { CallOptions } from '../transport/rest-call-types.ts';
import { withTimeout } from '../transport/timers.ts';

/** The calls that must end before another call starts. */
export interface EarlierCalls {
  readonly ended: Promise<unknown>;
  /** The detail of the error if they do not end in time. */
  readonly detail: string;
}

/**
 * Waits for earlier calls, within the timeout of the waiting call. Returns its options with the
 * time that is left.
 * @throws ChasquiError `timed_out`, or the reason of the signal.
 */
export async function waitForEarlierCalls(
  { ended, detail }: EarlierCalls,
  options: CallOptions,
  defaultTimeoutMs: number,
): Promise<CallOptions> {
  const { signal, timeoutMs = defaultTimeoutMs } = options;
  const deadline = performance.now() + timeoutMs;

  const endedInTime = ended.then(() => true);
  const isInTime = await withTimeout(timeoutMs, endedInTime, signal);
  signal?.throwIfAborted();
  if (!isInTime) {
    throw new ChasquiError('timed_out', { detail });
  }
  return { ...options, timeoutMs: msUntil(deadline) };
}

/** The timeout that ends at a deadline in `performance.now()` ms. It is at least 1 ms. */
export function msUntil(deadline: number): number {
  return Math.max(1, Math.ceil(deadline - performance.now()));
}
