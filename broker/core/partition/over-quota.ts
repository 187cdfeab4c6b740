import type { IMessage } from '../../../proto/log-messages.ts';
import { type Identity, shareOwner } from '../group/group-definition.ts';
import type { GroupFold } from '../group/group-fold.ts';
import type { OverQuota, Refused } from './partition-input.ts';

/** The owner's name, or the id of an automatic topic or a `$share` group. Only the catalog knows who pays for these. */
export type Payer = string | number;

export const payerKey = ({ owner, id }: Identity): Payer => (owner === shareOwner ? id : owner || id);

/** Refuses a message for a queue or topic whose owner's quota is full. Clearing a retained message is allowed. */
export function refuseOverQuota(full: OverQuota, fold: GroupFold, message: IMessage): Refused | undefined {
  if (full.size === 0) return undefined;
  const id = message.stream ?? 0;
  const target = fold.groups.get(id) ?? fold.topics.get(id);
  if (message.retain && !message.payload?.length && fold.retained.get(id, message.address ?? '')) return undefined;
  return target && full.get(payerKey(target.definition));
}
