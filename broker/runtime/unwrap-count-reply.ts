import { BrokerError } from '../core/broker-error.ts';
import type { ReplyValue } from '../core/partition/input-and-effect-types.ts';

/**
 * Returns the number in a partition's reply: an item count, or an offset. Throws a refusal as a
 * `BrokerError`.
 */
export function unwrapCountReply(value: ReplyValue): number {
  if (value.type === 'done') {
    return value.count;
  }
  if (value.type === 'refused') {
    throw new BrokerError(value.refused, { detail: value.detail });
  }
  throw new BrokerError('internal', {
    detail: `Expected a count, but the reply was ${value.type}.`,
  });
}
