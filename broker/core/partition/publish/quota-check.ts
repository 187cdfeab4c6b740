import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import { reservedTopic } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import type { DataPartitionState } from '../../groups/data-partition-state.ts';
import { type DefinitionIdentity, shareOwner } from '../../groups/group-definition.ts';
import type { OverQuota, RefusedOutcome } from '../input-and-effect-types.ts';

/**
 * The owner's name, or the id of an automatic topic, a `$share` group or a session. The catalog
 * knows who pays for it.
 */
export type Payer = string | number;

export const payerKey = ({ owner, id }: Pick<DefinitionIdentity, 'id' | 'owner'>): Payer =>
  owner === shareOwner ? id : owner || id;

/**
 * The publisher who pays for a message in place of its topic's payer. The built-in topic may have
 * no owner, and only its retained messages outlast its retention.
 */
export function payingPublisher(
  { name, owner }: DefinitionIdentity,
  { retain, publishedBy }: IMessage,
): string | undefined {
  return retain && owner === '' && name === reservedTopic ? (publishedBy ?? undefined) : undefined;
}

/**
 * Refuses a message for a queue or topic whose owner's quota is full. Clearing a retained message
 * is allowed.
 */
export function refuseOverQuota(
  full: OverQuota,
  state: DataPartitionState,
  message: IMessage,
): RefusedOutcome | undefined {
  if (full.size === 0) {
    return undefined;
  }
  const id = message.stream ?? 0;
  const target = state.groups.get(id) ?? state.topics.get(id);
  if (message.retain && !message.payload?.length && state.retained.get(id, message.address ?? '')) {
    return undefined;
  }
  return (
    target && full.get(payingPublisher(target.definition, message) ?? payerKey(target.definition))
  );
}
