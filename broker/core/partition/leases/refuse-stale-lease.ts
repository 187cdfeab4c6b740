import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import { isSameLease } from '../../dispatch/leases/lease-nonce.ts';
import type { LeaseClaim } from '../../dispatch/leases/lease-token.ts';
import { lastTakenBackAttempt } from '../../groups/taken-back-messages.ts';
import type { SettleItem, SettleOutcome } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';

const stale = { refused: 'stale_lease' } as const;

/**
 * Refuses a token whose lease has ended, and says whether its job was cancelled. Any action but an
 * extension shows that the job has ended, and frees its slot.
 */
export function refuseStaleLease(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  { claim, action }: SettleItem,
): SettleOutcome {
  const { group, leases } = dispatcher;
  if (claim?.group !== group.id) {
    return stale;
  }

  // The partition state also knows the messages that an earlier leader has deleted.
  const cancelled = leases.cancelled?.has(claim) || group.stateOf(claim.offset) === 'dropped';
  if (action.kind === 'extend') {
    const isForgotten = claim.offset < leader.state.trimmed && !group.isRetained(claim.offset);
    if (isForgotten && !cancelled) {
      return stale;
    }
    const acked = !cancelled && isAckedByHolder(leader, dispatcher, claim);
    return { ...stale, cancelled, ...(acked && { acked }) };
  }

  const freed = dispatcher.freeSlot(claim);
  if (freed !== undefined) {
    leader.leaseDeadlines.remove(freed, freed.deadline);
  }
  return cancelled ? { ...stale, cancelled } : stale;
}

/**
 * Whether a lease's message is acked, and neither a take-back nor a leader change can have given it
 * to another consumer. Only the holder knows whether the lease had expired before.
 */
function isAckedByHolder(
  leader: LeaderContext,
  { group, leases }: GroupDispatcher,
  claim: LeaseClaim,
): boolean {
  const lease = leases.get(claim.offset);
  if (lease !== undefined) {
    return isSameLease(lease, claim) && lease.settling?.action === 'ack';
  }

  const wasTakenBack = claim.attempt <= lastTakenBackAttempt(group.takeBackOutcome, claim.offset);
  const isOfThisLeader = claim.leaderEpoch === leader.leaderEpoch;
  return group.stateOf(claim.offset) === 'acked' && isOfThisLeader && !wasTakenBack;
}
