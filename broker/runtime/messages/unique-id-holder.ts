import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { keeperOfId } from '../../core/results/keeper-of-id.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type { KeyOrder } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';

/**
 * Names the other job that holds or keeps the unique id of a waiting message or a dead letter, if
 * there is one.
 */
export function idHolderOf(
  { partition, log }: QuerySource,
  group: DeliveryGroup,
  { offset, bytes }: ReadRow,
): KeyOrder | undefined {
  const hasIds = group.uniqueJobIds?.count || group.definition.keepAckedIds;
  const dedupId = hasIds && group.isRetained(offset) && Entry.decode(bytes).message?.dedupId;
  if (!dedupId) {
    return undefined;
  }

  const holder = group.uniqueJobIds?.holdersOf(dedupId).at(-1);
  if (holder !== undefined && holder.offset !== offset) {
    return { idHeldBy: formatMessageId(partition, holder.offset) };
  }

  const acked = keeperOfId(log, group, dedupId);
  return acked && { idKeptBy: formatMessageId(partition, acked.offset) };
}
