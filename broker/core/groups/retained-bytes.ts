import { sumOf } from '../../../proto/shared/sum.ts';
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
  for (const group of groups) {
    if (group.isSubscription) {
      inLargestSubscription = Math.max(inLargestSubscription, bytesOfGroup(group));
    } else {
      inQueues += bytesOfGroup(group);
    }
  }

  const inTopics = sumOf([...topics], bytesOfTopic);
  return inQueues + Math.max(inTopics, inLargestSubscription);
}

/**
 * Estimates the same bytes as if no message were shared. This may be far too high, but it falls
 * with every backlog.
 */
export function retainedBytesMaxOf(
  groups: Iterable<DeliveryGroup>,
  topics: Iterable<TopicStream>,
): number {
  return sumOf([...groups], bytesOfGroup) + sumOf([...topics], bytesOfTopic);
}

const bytesOfGroup = ({ live, liveBytes, dead }: DeliveryGroup): number =>
  liveBytes + dead.bytes + (live + dead.count) * entryOverheadBytes;

const bytesOfTopic = ({ kept, keptBytes }: TopicStream): number =>
  keptBytes + kept * entryOverheadBytes;
