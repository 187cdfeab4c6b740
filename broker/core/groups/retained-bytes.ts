import { sumOf } from '../../../proto/sum.ts';
import type { TopicStream } from '../topics/topic-stream.ts';
import type { DeliveryGroup } from './delivery-group.ts';

/** The usual size of a message's entry, without its payload, key and headers. */
const entryOverheadBytes = 40;

/**
 * Estimates the bytes of the messages that a partition still needs. Topics and subscriptions share
 * their messages, so the estimate may be too low.
 */
export function retainedBytesOf(
  groups: Iterable<DeliveryGroup>,
  topics: Iterable<TopicStream>,
): number {
  let inQueues = 0;
  let inLargestSubscription = 0;
  for (const { isSubscription, live, liveBytes, dead } of groups) {
    const bytes = liveBytes + dead.bytes + (live + dead.count) * entryOverheadBytes;
    if (isSubscription) {
      inLargestSubscription = Math.max(inLargestSubscription, bytes);
    } else {
      inQueues += bytes;
    }
  }

  const inTopics = sumOf(
    [...topics],
    ({ kept, keptBytes }) => keptBytes + kept * entryOverheadBytes,
  );
  return inQueues + Math.max(inTopics, inLargestSubscription);
}
