// Finds the messages of a group in the history of the log. The message index cannot, because it forgets ended messages.
import type { IMessage } from '../../../proto/log/log-messages.ts';
import { firstLevel } from '../../../proto/text/mqtt-names.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { firstKept, type QuerySource } from './query-source.ts';

/** The offset from which the log has every message of a group, and the fold knows how each ended. */
export const historyFrom = ({ log }: QuerySource, group: DeliveryGroup): number =>
  Math.max(firstKept(log), group.start);

/** The offsets in [from, until) with a message of the queue, or of a topic that the subscription may read. */
export async function candidatesIn(source: QuerySource, group: DeliveryGroup, from: number, until: number) {
  const rows = await source.storage.readStreams(source.partition, from, until, until - from);
  const name = firstLevel(group.definition.filter);
  const mayBelong = (stream: number): boolean => {
    if (!group.isSubscription) return stream === group.id;
    const topic = source.log.fold.topics.get(stream);
    return topic !== undefined && (topic.definition.name === name || /[*+#$]/.test(name));
  };
  return rows.filter(({ stream }) => mayBelong(stream)).map(({ offset }) => offset);
}

/** Whether a message from `candidatesIn` belongs to the group. */
export const belongsTo = ({ log }: QuerySource, group: DeliveryGroup, { address }: IMessage): boolean =>
  !group.isSubscription || log.fold.subscriptionsOf(address ?? '').includes(group);
