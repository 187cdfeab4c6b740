import type { DataPartitionState } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { topicOfFilter, withoutPrivatePrefix } from '../routing/topic-filter.ts';
import type { TopicStream } from './topic-stream.ts';

/** Lets a read of the log skip the entries before the topics' first message at or after `time`. */
export interface SkippableMessages {
  readonly time: number;
  /** The read skips nothing from this offset on. */
  readonly below: number;
  readonly topics: readonly TopicStream[];
  readonly state: Pick<DataPartitionState, 'offsetIndex'>;
}

/** The messages that a subscription's backfill or seek may skip. Undefined without a time. */
export function skippableMessages(
  state: DataPartitionState,
  { definition }: DeliveryGroup,
  time: number,
  below: number,
): SkippableMessages | undefined {
  if (time === 0) {
    return undefined;
  }

  const name = topicOfFilter(withoutPrivatePrefix(definition.filter).split('/'));
  const all = [...state.topics.values()];
  const named = all.filter((topic) => topic.definition.name === name);
  return { time, below, topics: named.length > 0 ? named : all, state };
}
