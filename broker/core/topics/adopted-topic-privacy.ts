// A message's logged address says whether its topic was private when it was published. An automatic
// topic can be adopted as private later, and only the catalog knows that. So each reader of earlier
// messages asks the catalog. A leader writes its decision into the entry, and a replay asks nothing.
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import type { CatalogReplica } from '../catalog/partition-definition-updates.ts';
import type { DataPartitionState } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { withoutPrivatePrefix, withPrivatePrefix } from '../routing/topic-filter.ts';

/** Whether a subscription's filter matches a message only because its topic was still public. */
export function isHiddenByAdoption(
  state: DataPartitionState,
  catalog: CatalogReplica | undefined,
  subscription: DeliveryGroup,
  { stream, address }: IMessage,
): boolean {
  if (!catalog || !address || address !== withoutPrivatePrefix(address)) {
    return false;
  }
  // Filters that can change name their topic, although they may no longer match the message.
  if (subscription.definition.filterPeriods) {
    return false;
  }
  // A topic that only the partition knows may be private.
  const id = stream ?? 0;
  const isPrivate = catalog.state.topicById(id)?.options.private ?? state.topics.has(id);
  return isPrivate && !state.subscriptionsOf(withPrivatePrefix(address)).includes(subscription);
}

/**
 * Whether an earlier leader has copied a change of a topic that this node's catalog lacks. That
 * change may be an adoption.
 */
export function lacksTopicChange(
  { topics }: DataPartitionState,
  catalog: CatalogReplica | undefined,
): boolean {
  const end = catalog?.highWatermark ?? Number.POSITIVE_INFINITY;
  return topics.values().some(({ definition }) => definition.catalogOffset >= end);
}
