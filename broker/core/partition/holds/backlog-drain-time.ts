import { parseRate } from '../../../../proto/shared/text/parse-rate.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { meanAgeOf, safetyFactor } from '../../postpone/overdue-messages.ts';
import type { LeaderContext } from '../leader-context.ts';

/**
 * Estimates the time in which the workers would finish the backlog of a held group. They have at
 * least `slotsMin` slots. The messages at the offsets `sample` show which keys are long.
 */
export function backlogDrainMs(
  leader: LeaderContext,
  group: DeliveryGroup,
  slotsMin: number,
  sample: readonly number[],
): number {
  const { now } = leader;
  const { maxLeased, rate } = group.definition;
  const leases = leader.dispatchers.get(group.id)?.leases;
  const count = group.live - group.scheduled.unpostponed + group.retrying.count;

  // Refused calls are quick, so they must not lower the run time of the jobs that succeed.
  const { meanRunMs = 0, meanAckedRunMs = meanRunMs } = leader.timings.of(group.id) ?? {};
  const runMs = Math.max(meanAckedRunMs, meanAgeOf([...(leases?.values() ?? [])], now));

  const offered = Math.max(slotsMin, (leases?.size ?? 0) + leader.waitingFor(group.id).length);
  const slots = Math.min(offered, maxLeased ?? offered);
  const keys = new Set(sample.map((offset) => group.index?.get(offset)?.key ?? 0));
  // The longest key may be the last one to begin.
  const longestLine = Math.max(0, ...Array.from(keys, (key) => lineLengthOf(group, key)));
  const byWorkers = (count / slots + longestLine) * runMs;

  const limit = parseRate(rate ?? '');
  const beyondRate = count - leader.rateLimits.leftOfRate(group, now);
  const byRate = limit ? Math.ceil(beyondRate / limit.count) * limit.periodMs : 0;
  const byKeyRates = Array.from(keys, (key) =>
    leader.rateLimits.keys.timeFor(group, key, waitingOfKey(group, key), now),
  );
  return Math.ceil(Math.max(byWorkers, byRate, ...byKeyRates) * safetyFactor);
}

/** The number of a key's jobs that must run one after another. */
function lineLengthOf(group: DeliveryGroup, key: number): number {
  const { ordered, maxLeasedPerKey = Number.POSITIVE_INFINITY } = group.definition;
  return waitingOfKey(group, key) / (ordered === 'key' ? 1 : maxLeasedPerKey);
}

function waitingOfKey({ definition, index }: DeliveryGroup, key: number): number {
  if (key === 0) {
    return 0;
  }
  const { order } = index!;
  return definition.ordered === 'key' ? order.lengthOf(key) : order.main.countOfKey(key);
}
