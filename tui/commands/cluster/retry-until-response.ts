import { setTimeout as wait } from 'node:timers/promises';
import type { CallOptions } from '../../client/client.ts';
import { retryDuringOutage } from '../../client/internal.ts';
import type { CommandContext } from '../command.ts';

/**
 * Default timeout of each call of a command that watches the cluster. The call is then repeated.
 */
const responseTimeoutMs = 5_000;

/**
 * Repeats a call while nodes are slow, down or starting, for commands that watch a cluster in
 * trouble.
 */
export function retryUntilResponse<T>(
  { common, call, signal }: CommandContext,
  ask: (options: CallOptions) => Promise<T>,
): Promise<T> {
  const timeoutMs = common.timeout ?? responseTimeoutMs;
  const clock = {
    now: () => performance.now(),
    wait: (ms: number) => wait(ms, undefined, { signal }),
    isWanted: () => !signal.aborted,
  };
  return retryDuringOutage(clock, () => ask({ ...call, timeoutMs }));
}
