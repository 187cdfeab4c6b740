import type { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { LeaderState } from './leader-state.ts';
import type { SettleItem, SettleOutcome } from './partition-input.ts';

const stale = { refused: 'stale_lease' } as const;

/**
 * Refuses a token whose lease has ended, and says whether its job was cancelled. Any action but an
 * extension shows that the job has ended, and frees its place.
 */
export function refuseStale(
  leader: LeaderState,
  dispatcher: GroupDispatcher,
  { claim, action }: SettleItem,
): SettleOutcome {
  const { group, leases } = dispatcher;
  if (claim?.group !== group.id) {
    return stale;
  }

  // The fold also knows the messages that an earlier leader has deleted.
  const cancelled = leases.cancelled?.has(claim) || group.stateOf(claim.offset) === 'dropped';
  if (action.kind === 'extend') {
    const isForgotten = claim.offset < leader.fold.trimmed && !group.isRetained(claim.offset);
    return isForgotten && !cancelled ? stale : { ...stale, cancelled };
  }

  const freed = dispatcher.freePlace(claim);
  if (freed !== undefined) {
    leader.leaseDeadlines.remove(freed, freed.deadline);
  }
  return cancelled ? { ...stale, cancelled } : stale;
}
