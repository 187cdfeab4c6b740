// Which postponed messages can wait no longer.
//
// A due time leaves a message half of its life. That is enough for one message, but a flood shares
// one deadline: 3,000 jobs at 4/s need 12.5 of their 15 minutes. So a message is also overdue once
// the workers could not finish it and the newer ones that expire, in the time that it has left.
import { undatedAt } from '../../../proto/postponement.ts';
import type { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { hasConditions } from '../groups/postpone-rule.ts';
import { postponedShare } from './due-times.ts';
import type { LeaderState } from './leader-state.ts';

/** The run time that is assumed until a job has ended. */
const assumedRunMs = 1_000;
/** The workers may be slower than measured by this factor. */
const safety = 1.2;
/** The workers get overdue messages for this time at once. Their pace is then measured again. */
const supplyMs = 2_000;

/** The offsets of up to `sliceMax` overdue messages for which `isFree` holds. */
export function overdueMatches(
  leader: LeaderState,
  group: DeliveryGroup,
  isFree: (offset: number) => boolean,
): number[] {
  const { now, earliest, sliceMax } = leader;
  const rule = group.postponeRule!;
  const end = hasConditions(rule) ? undatedAt : rule.until;
  const canExpire = group.definition.ttlMs > 0 || !group.expiries.isEmpty;
  // The other scheduled messages have timers, and a search among them can take milliseconds.
  const sets = canExpire || end <= earliest ? [group.returned, group.scheduled] : [group.returned];

  /** The least time until a message with this due time expires. */
  const lifeOf = (dueAt: number) => {
    if (!canExpire) {
      return Number.POSITIVE_INFINITY;
    }
    const deadline = rule.firstExpiry ?? Number.POSITIVE_INFINITY;
    return dueAt < end ? (dueAt - now) / postponedShare : deadline - now;
  };

  let rest = 0;
  for (const set of sets) {
    set.visitPostponed((_offset, dueAt) => {
      rest += Number(Number.isFinite(lifeOf(dueAt)));
    });
  }

  const { jobMs, room } = paceOf(leader, group);
  const due: number[] = [];
  const pressing: number[] = [];
  for (const set of sets) {
    set.visitPostponed((offset, dueAt) => {
      const lifeMs = lifeOf(dueAt);
      if (Math.min(dueAt, end) <= earliest && due.length < sliceMax && isFree(offset)) {
        due.push(offset);
      } else if (rest * jobMs * safety >= lifeMs && pressing.length < room && isFree(offset)) {
        pressing.push(offset);
      }
      rest -= Number(Number.isFinite(lifeMs));
    });
  }
  return [...due, ...pressing].slice(0, sliceMax);
}

/**
 * The time that each further job adds to the workers' total, and the number of messages that they
 * need to stay busy. Idle workers show fewer slots than they have, so this errs on the early side.
 */
function paceOf(leader: LeaderState, group: DeliveryGroup): { jobMs: number; room: number } {
  const dispatcher = leader.dispatchers.get(group.id);
  const leased = dispatcher?.leases.size ?? 0;
  const slots = Math.max(1, leased + (dispatcher?.waiters.size ?? 0));

  // The matches may be slower than the jobs that have ended lately.
  const meanRunMs = leader.timings.of(group.id)?.meanRunMs ?? assumedRunMs;
  const jobMs = Math.max(meanRunMs, meanAgeOfMatches(dispatcher, leader.now), 1) / slots;

  const requeued = group.returned.count - group.returned.postponed;
  const supplied = Math.max(0, requeued - leased);
  return { jobMs, room: slots + supplyMs / jobMs - supplied };
}

/** The mean time for which the leased matches have run. 0 if there is none. */
function meanAgeOfMatches(dispatcher: GroupDispatcher | undefined, now: number): number {
  if (!dispatcher?.leases.matches.size) {
    return 0;
  }

  const { leases } = dispatcher;
  let totalMs = 0;
  for (const offset of leases.matches) {
    totalMs += now - (leases.get(offset)!.grantedAt ?? now);
  }
  return totalMs / leases.matches.size;
}
