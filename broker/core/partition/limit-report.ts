// What a leader tells the diagnosis about the limits of a group.
import type { Limit } from '../../../proto/diagnosis/limits-reached.ts';
import { heldCount, keysOverLimit } from '../dispatch/delivery-limits.ts';
import { LeaseTable } from '../dispatch/lease-table.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { LeaderState } from './leader-state.ts';

export interface LimitReport {
  readonly limit: Limit;
  /** Whether a limit has just turned a polling consumer away. */
  readonly isPolled: boolean;
  /** The hash of the key of which `maxLeasedPerKey` keeps back the most, if that is the limit. */
  readonly fullKey: number | undefined;
  readonly held: {
    /** The number of ready messages on hold. */
    readonly ready: number;
    /** The number of retrying messages whose nacks have asked for a hold. */
    readonly retrying: number;
    /** The time of the first of their temporary nacks in a row. It may precede the present holds. */
    readonly nackedSince: number | undefined;
  };
}

export function reportLimits(leader: LeaderState, group: DeliveryGroup, now: number): LimitReport {
  const { limitWatch, locks, rateLimits, lastEnds } = leader;
  const limited = leader.dispatchers.get(group.id) ?? { group, leases: new LeaseTable(group) };
  const context = { now, locks, rateLimits };

  const limit = limitWatch.limitOf(limited, context);
  const overLimit = limit === 'maxLeasedPerKey' ? keysOverLimit(limited, context) : [];
  const [fullest] = overLimit.sort((a, b) => b.excess - a.excess);

  const holds = [...(rateLimits.holds.byGroup.get(group.id)?.values() ?? [])];
  const nacked = holds.flatMap((hold) => [...hold.nacked]);
  const retrying = nacked.filter((offset) => group.retrying.has(offset));
  const times = retrying.map((offset) => lastEnds.nackedSince({ group: group.id, offset }) ?? now);
  const [nackedSince] = times.sort((a, b) => a - b);

  return {
    limit,
    isPolled: limitWatch.isPolled(group, now),
    fullKey: fullest?.key,
    held: { ready: heldCount(limited, context), retrying: retrying.length, nackedSince },
  };
}
