import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { backoffMs } from '../../core/backoff.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import { sleepOn } from '../../runtime/time/clock.ts';

/**
 * Whether an error ends without anybody's help, such as a missing leader. A reached limit or quota
 * may last for ever.
 */
export function isTemporary(code: ErrorCode): boolean {
  return errorCatalogue[code].retryable && code !== 'limit_reached' && code !== 'quota_exceeded';
}

export const asBrokerError = (error: unknown): BrokerError =>
  error instanceof BrokerError ? error : new BrokerError('internal', { detail: String(error) });

/**
 * Swallows an expected broker error in background work that is retried later. Rethrows errors
 * caused by bugs.
 */
export function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof BrokerError)) {
    throw error;
  }
}

/**
 * Waits before a retry: not at all after the first failure in a row, then from 20 ms up to half a
 * second.
 */
export async function backOff({ after }: NodeRuntime, failures: number): Promise<void> {
  if (failures > 1) {
    await sleepOn(after, backoffMs(20, failures - 2, 500));
  }
}

/**
 * Runs `attempt` again after each temporary error, as long as `isWanted` holds and the node serves.
 */
export async function retryWhileTemporary<T>(
  runtime: NodeRuntime,
  isWanted: () => boolean,
  attempt: () => Promise<T>,
): Promise<T> {
  for (let failures = 1; ; failures++) {
    try {
      return await attempt();
    } catch (error) {
      if (
        !isTemporary(asBrokerError(error).code) ||
        runtime.notServing !== undefined ||
        !isWanted()
      ) {
        throw error;
      }
    }
    await backOff(runtime, failures);
  }
}
