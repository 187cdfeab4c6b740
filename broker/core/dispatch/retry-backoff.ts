import { limits } from '../../../proto/limits.ts';
import { hashText } from '../../../proto/log/partition-hash.ts';
import type { IRetry } from '../../../proto/log/protobuf-types.ts';
import { isSqsConsumer } from '../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { backoffMs } from '../backoff.ts';
import type { GroupOptions } from '../groups/group-options.ts';
import type { Lease } from './leases/lease.ts';
import type { LeaseClaim } from './leases/lease-token.ts';

/**
 * The delay after a failed delivery in ms, or 0 if no retry delay is set. A message with its `own`
 * retry delay ignores the delays of its group.
 */
export function retryBackoffMs(
  shared: IRetry,
  own: IRetry | null | undefined,
  delivery: LeaseClaim,
): number {
  const { retryDelayMs, retryMaxDelayMs, retryJitter } = own?.retryDelayMs ? own : shared;
  if (!retryDelayMs) {
    return 0;
  }
  const { group, offset, attempt } = delivery;
  const delayMs = backoffMs(retryDelayMs, attempt - 1, retryMaxDelayMs || retryDelayMs);
  if (!retryJitter) {
    return delayMs;
  }
  // A hash spreads retries as well as a random number does, and lets a delivery announce its delay.
  const fraction = hashText(`${group}/${offset}/${attempt}`) / 2 ** 32;
  return Math.ceil(delayMs * (1 - (fraction * retryJitter) / 100));
}

const orderedDelayMs = { first: 1_000, max: 300_000 };

/**
 * The delay in ms after a failure that has no other delay. It lets the attempts of an ordered group
 * outlast an outage, and is 0 for any other group. SQS knows no delay after a visibility timeout.
 */
export function orderedBackoffMs(
  { ordered, maxAttempts }: GroupOptions,
  { attempt, consumer }: Lease,
): number {
  if (ordered !== 'key' || maxAttempts < limits.maxAttemptsMax || isSqsConsumer(consumer)) {
    return 0;
  }
  return backoffMs(orderedDelayMs.first, attempt - 1, orderedDelayMs.max);
}
