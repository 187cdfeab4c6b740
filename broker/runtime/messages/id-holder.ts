import { Entry } from '../../../proto/log/log-messages.ts';
import type { ReadRow } from '../../core/dispatch/read-rows.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type { KeyOrder } from '../queries/partition-query.ts';

/**
 * Names the other job that holds the unique id of a waiting message or a dead letter, if there is
 * one.
 */
export function idHolderOf(
  partition: number,
  group: DeliveryGroup,
  { offset, bytes }: ReadRow,
): KeyOrder | undefined {
  if (!group.uniqueIds?.count || !group.isRetained(offset)) {
    return undefined;
  }
  const dedupId = Entry.decode(bytes).message?.dedupId;
  const holder = dedupId ? group.uniqueIds.holdersOf(dedupId).at(-1) : undefined;
  return holder && holder.offset !== offset
    ? { idHeldBy: formatMessageId(partition, holder.offset) }
    : undefined;
}
