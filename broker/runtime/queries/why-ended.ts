import { Outcome } from '../../../proto/log-messages.ts';
import type { DeliveryGroup } from '../../core/group/delivery-group.ts';
import { type CauseOfDeath, causesOfDeath } from './causes-of-death.ts';
import type { MessageState } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';

export const droppedReasons: Readonly<Record<number, string>> = {
  [Outcome.DROPPED_OVERFLOW]: 'overflow',
  [Outcome.DROPPED_PURGED]: 'purged',
  [Outcome.DROPPED_CANCELLED]: 'cancelled',
  [Outcome.DROPPED_SEEK]: 'seek',
  [Outcome.DROPPED_DELETED]: 'deleted',
};

/** Why a message became a dead letter or was dropped. Undefined in other states. */
export async function whyEnded(
  source: QuerySource,
  group: DeliveryGroup,
  offset: number,
  state: MessageState,
): Promise<CauseOfDeath | undefined> {
  if (state === 'dropped') {
    return { reason: droppedReasons[group.ended.outcomeAt(offset) ?? 0] ?? 'dropped', error: '' };
  }
  return state === 'dead' ? (await causesOfDeath(source, group, [offset])).get(offset) : undefined;
}
