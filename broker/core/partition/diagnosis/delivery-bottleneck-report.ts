// A leader's report on the limits and the held jobs of a group, for the diagnosis.
import type { DeliveryLimit } from '../../../../proto/shared/diagnosis/groups/delivery-limits.ts';
import { type HeldJob, probeMs } from '../../diagnosis/attempts/jobs-on-hold.ts';
import { LeaseTable } from '../../dispatch/leases/lease-table.ts';
import { dropsDeadLetters } from '../../dispatch/limits/dead-letter-limit.ts';
import {
  heldCount,
  type KeyExcess,
  keysOverLimit,
  keysOverRate,
} from '../../dispatch/limits/delivery-limits.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { readyCount } from '../../postpone/postponed-state-lookups.ts';
import type { LeaderContext } from '../leader-context.ts';

export interface LimitReport {
  readonly limit: DeliveryLimit;
  /** Whether a limit has just turned a polling consumer away. */
  readonly isPolled: boolean;
  /** Whether messages are leased, and no consumer asks for more. */
  readonly areConsumersBusy: boolean;
  /** The key with the most messages kept back, if the limit is `maxLeasedPerKey` or `ratePerKey`. */
  readonly fullKey: KeyExcess | undefined;
  readonly heldJobs: readonly HeldJob[];
  /** The number of ready messages on hold. */
  readonly heldReady: number;
  /** The number of dead letters at which delivery stops. Undefined if the oldest are dropped. */
  readonly deadMax: number | undefined;
}

const keysOver: Partial<Record<DeliveryLimit, typeof keysOverLimit>> = {
  maxLeasedPerKey: keysOverLimit,
  ratePerKey: keysOverRate,
};

export function reportLimits(
  leader: LeaderContext,
  group: DeliveryGroup,
  now: number,
): LimitReport {
  const { bottleneckTracker, locks, rateLimits, deadMax } = leader;
  const limited = leader.dispatchers.get(group.id) ?? { group, leases: new LeaseTable(group) };

  const heldJobs = leader.heldJobs.waiting(group, now);
  const justHeld = heldJobs.filter(
    ({ heldUntil, dueAt }) => now - heldUntil < probeMs || dueAt <= now,
  );
  const heldKeys = new Set(justHeld.map(({ key }) => key));
  const context = { now, locks, rateLimits, deadMax, justHeld: heldKeys };

  rateLimits.keys.resumeOpened(group, now);
  const isOnHold = heldJobs.length > 0 || rateLimits.holds.byGroup.has(group.id);
  const waitsOnlyForHold = isOnHold && readyCount(group, limited.leases) === 0;
  const limit = waitsOnlyForHold ? 'hold' : bottleneckTracker.limitOf(limited, context);

  const overLimit = keysOver[limit]?.(limited, context) ?? [];
  const [fullest] = overLimit.sort((a, b) => b.excess - a.excess);
  const isAsked =
    leader.waitingFor(group.id).length > 0 || bottleneckTracker.isBetweenPolls(group, now);

  return {
    limit,
    isPolled: bottleneckTracker.isPolled(group, now),
    areConsumersBusy: limited.leases.size > 0 && !isAsked,
    fullKey: fullest,
    heldJobs,
    heldReady: heldCount(limited, context),
    deadMax: dropsDeadLetters(group.definition) ? undefined : deadMax,
  };
}
