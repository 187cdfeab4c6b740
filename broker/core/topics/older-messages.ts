import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { GroupFold } from '../groups/group-fold.ts';
import { topicOfFilter, withoutPrivatePrefix } from '../routing/filter.ts';
import type { TopicStream } from './topic-stream.ts';

/** Lets a read of the log skip the entries before the topics' first message at or after `time`. */
export interface OlderMessages {
  readonly time: number;
  /** The read skips nothing from this offset on. */
  readonly below: number;
  readonly topics: readonly TopicStream[];
  readonly fold: Pick<GroupFold, 'knownOffsets'>;
}

/** The messages that a subscription's backfill or seek may skip. Undefined without a time. */
export function olderMessages(
  fold: GroupFold,
  { definition }: DeliveryGroup,
  time: number,
  below: number,
): OlderMessages | undefined {
  if (time === 0) {
    return undefined;
  }

  const name = topicOfFilter(withoutPrivatePrefix(definition.filter).split('/'));
  const all = [...fold.topics.values()];
  const named = all.filter((topic) => topic.definition.name === name);
  return { time, below, topics: named.length > 0 ? named : all, fold };
}
