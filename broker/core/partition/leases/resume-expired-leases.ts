import { limits } from '../../../../proto/limits.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import type { InputOf, SettleItem } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { returnedEntry } from '../settle-entries.ts';
import { adoptLease } from './lease-handover.ts';

/**
 * Resumes the expired leases that a late request acks or extends. A log entry takes back their
 * failed attempts and ends their retry delays. After its commit the leases hold again, and the
 * request is handled once more like any other. Returns whether the request must wait for that.
 */
export function resumeLeases(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  input: InputOf<'settle'>,
): boolean {
  const { group, leases, ending } = dispatcher;
  const { maxLeased = limits.leasedMax } = group.definition;
  const hasCapacity = ({ action, claim }: SettleItem) =>
    action.kind === 'ack' ||
    (action.kind === 'extend' &&
      leases.running < maxLeased &&
      leases.hasCapacityFor(claim!.offset));
  const resumed = new Map<Lease, SettleItem>();
  for (const item of input.items) {
    const expired = item.claim?.group === group.id && leader.failureStreaks.expired(item.claim);
    if (!expired) {
      continue;
    }
    const { offset, attempt } = expired.lease;
    // An uncommitted entry decides what becomes of the message.
    if (ending.has(offset) || leases.get(offset)?.settling?.action === 'expire') {
      leader.locks.defer(input);
      return true;
    }
    const isWithdrawn =
      Math.max(dispatcher.purgedBelow, group.movedAt) >= expired.at ||
      leader.locks.isDeleting(group.id, offset);
    // A dead letter is not live, and a redriven one has no attempts.
    const isWaiting = group.attemptsOfLive(offset) === attempt && !leases.has(offset);
    if (isWaiting && !isWithdrawn && hasCapacity(item)) {
      resumed.set(expired.lease, item);
    }
  }
  if (resumed.size === 0) {
    return false;
  }
  const copies = Array.from(resumed.keys(), (lease) => ({ ...lease, isReturned: true }));
  const undone = copies.map(
    (lease) => ({ lease, dueAt: 0, reason: 'resumed', error: '', isFree: true }) as const,
  );
  const entryOffset = leader.endUnleased(
    dispatcher,
    copies,
    returnedEntry(group.id, undone, input.by),
  );
  leader.afterCommit(input.id, entryOffset, () => {
    for (const [index, item] of [...resumed.values()].entries()) {
      // A purge, a seek or other deliveries may have come in between.
      if (dispatcher.purgedBelow > entryOffset || !hasCapacity(item)) {
        continue;
      }
      adoptLease(leader, dispatcher, {
        ...copies[index]!,
        deadline: leader.now + group.definition.leaseMs,
      });
    }
    leader.locks.defer(input);
  });
  return true;
}
