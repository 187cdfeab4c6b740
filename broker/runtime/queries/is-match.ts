import type { IMessage } from '../../../proto/log-messages.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import type { GroupFold } from '../../core/group/group-fold.ts';
import { matchesFrom } from './find-matches.ts';
import type { QuerySource } from './query-source.ts';

/** Whether the message at this offset belongs to the queue or subscription. */
export async function isMatch(
  source: QuerySource,
  group: DeliveryGroup,
  offset: number,
  message: IMessage,
): Promise<boolean> {
  const { fold } = source.log;
  if (!message.address) return group.id === message.stream;
  if (!fold.subscriptionsOf(message.address).includes(group)) return false;
  if (group.returned.has(offset) || group.scheduled.has(offset) || group.dead.has(offset)) return true;
  if (group.live > 0 && group.isWaitingInOrder(offset)) {
    return (await matchesFrom(source, group.id, offset, 1))?.offsets[0] === offset;
  }
  return hasEndedIn(fold, group, offset, message);
}

/**
 * Whether the message is known to have ended in this subscription. That is forgotten with the history, even if the
 * topic keeps the message. A backfilled subscription got only the messages that its topics kept then, so nothing is
 * known about messages that they no longer keep.
 */
function hasEndedIn(fold: GroupFold, group: DeliveryGroup, offset: number, { stream }: IMessage): boolean {
  if (offset < fold.trimmed || offset < group.start || offset >= group.nextMatchFrom) return false;
  const keptFrom = fold.topics.get(stream ?? 0)?.trimmed ?? Number.POSITIVE_INFINITY;
  return group.definition.fill === undefined || offset >= keptFrom;
}
