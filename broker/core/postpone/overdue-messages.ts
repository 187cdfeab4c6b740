// Which postponed messages can wait no longer.
//
// A due time leaves a message half of its life. That is enough for one message, but a flood shares
// one deadline: 3,000 jobs at 4/s need 12.5 of their 15 minutes. So a rule with conditions also
// frees a message once the workers could not finish it and the newer ones that expire, in the time
// that it has left. A timed rule never does, because its messages must not run.
import { undatedAt } from '../../../proto/shared/merge-postpone-rules.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { parseRate } from '../../../proto/shared/text/parse-rate.ts';
import type { Lease } from '../dispatch/leases/lease.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { usesKeys } from '../groups/order/delivery-lane.ts';
import type { LeaderContext } from '../partition/leader-context.ts';
import { postponedShare } from './due-times.ts';
import { hasConditions } from './stored-postpone-rule.ts';

/** The run time that is assumed until a job has ended. */
const assumedRunMs = 1_000;
/** The workers may be slower than measured by this factor. */
export const safetyFactor = 1.2;
/**
 * The workers get overdue messages for this time at once. Their throughput is then measured again.
 */
const supplyMs = 2_000;
/** The least share of the deliveries that ready matches are assumed to get. */
const shareMin = 1 / 20;
/** The number of matches whose keys show the longest line. */
const sampleSize = 256;

type IsFree = (offset: number) => boolean;

/** The offsets of overdue messages for which `isFree` is true. Some may be listed twice. */
export function overdueMessages(
  leader: LeaderContext,
  group: DeliveryGroup,
  isFree: IsFree,
): number[] {
  const canExpire = group.definition.ttlMs > 0 || !group.expiries.isEmpty;
  const pressing = canExpire ? pressingMatches(leader, group, isFree) : [];
  return [...dueMatches(leader, group, isFree), ...pressing];
}

/** The messages that are due, although no timer says so. */
function dueMatches({ earliest, sliceMax }: LeaderContext, group: DeliveryGroup, isFree: IsFree) {
  return group.rules.flatMap(({ id, kind, until }) => {
    // A timed rule without an id may have messages that it took over, with no new date yet.
    const isOver = id === 0 && kind === 'timed' && until <= earliest;
    const sets = isOver ? [group.returned, group.scheduled] : [group.returned];
    const isDue = (offset: number, dueAt: number) =>
      (isOver || dueAt <= earliest) && isFree(offset);
    return sets.flatMap((set) => set.oldestOfRule(id, sliceMax, isDue));
  });
}

/**
 * Calls `visit` for each message that can expire under a rule with conditions, while it is true.
 */
function visitExpiring(group: DeliveryGroup, visit: (offset: number, dueAt: number) => boolean) {
  for (const { id } of group.rules.filter(hasConditions)) {
    for (const set of [group.returned, group.scheduled]) {
      set.visitPostponed(id, (offset, dueAt) => dueAt === undatedAt || visit(offset, dueAt));
    }
  }
}

/** The messages that the workers must begin now, so that none expires. */
function pressingMatches(leader: LeaderContext, group: DeliveryGroup, isFree: IsFree): number[] {
  let rest = 0;
  visitExpiring(group, () => {
    rest += 1;
    return true;
  });
  if (rest === 0) {
    return [];
  }

  const { timeFor, headroom } = throughputOf(leader, group, rest);
  const pressing: number[] = [];
  visitExpiring(group, (offset, dueAt) => {
    // The message lives at least this long.
    const lifeMs = (dueAt - leader.now) / postponedShare;
    if (timeFor(rest) * safetyFactor >= lifeMs && pressing.length < headroom && isFree(offset)) {
      pressing.push(offset);
    }
    rest -= 1;
    return pressing.length < headroom;
  });
  return pressing;
}

interface Throughput {
  /** The time in which the workers would finish so many matches, if these were ready. */
  timeFor(count: number): number;
  /** The number of further ready matches that keep the workers busy. */
  readonly headroom: number;
}

/**
 * Estimates the throughput of a group that has `expiring` matches. Idle workers show fewer slots
 * than they have, so this errs on the early side.
 */
function throughputOf(leader: LeaderContext, group: DeliveryGroup, expiring: number): Throughput {
  const { now } = leader;
  const { throughput } = leader.gates.get(group.id)!;
  const leases = leader.dispatchers.get(group.id)?.leases;
  const { meanRunMs = assumedRunMs, workedAt = 0 } = leader.timings.of(group.id) ?? {};

  const leased = leases?.size ?? 0;
  const offered = Math.max(1, leased + leader.waitingFor(group.id).length);
  const slots = Math.min(offered, group.definition.maxLeased ?? offered);
  const matches = Array.from(leases?.matches.keys() ?? [], (offset) => leases!.get(offset)!);
  const runMs = Math.max(meanRunMs, throughput.matchRunMs.value, meanAgeOf(matches, now), 1);
  const jobMs = Math.max(runMs / slots, throughput.askMs);

  const overtakingPerMs = throughput.overtaking.rate(now) / 1_000;
  const byRate = timeByRate(leader, group, overtakingPerMs);
  const matchMs = jobMs / Math.max(shareMin, 1 - overtakingPerMs * jobMs);
  // The longest key may be the last one to begin.
  const keyMs = longestKeyMs(leader, group, expiring, runMs);

  // The freed messages may all have one key. So their number doubles while workers are there.
  const supplied = Math.max(0, group.returned.unpostponed - leased);
  const doubles = usesKeys(group.definition) && (leased > 0 || now - workedAt < supplyMs);
  const headroom = slots + supplyMs / jobMs + (doubles ? supplied : -supplied);

  return {
    timeFor: (count) => Math.max(count * matchMs + keyMs, byRate(count)),
    headroom: Math.min(headroom, leader.sliceMax),
  };
}

/** Computes how long the group's own rate takes to allow a number of matches. */
function timeByRate(
  { rateLimits, now }: LeaderContext,
  group: DeliveryGroup,
  overtakingPerMs: number,
): Throughput['timeFor'] {
  const rate = parseRate(group.definition.rate ?? '');
  if (rate === undefined) {
    return () => 0;
  }

  const allowedNow = rateLimits.allowance(group, now);
  const inPeriod = Math.max(shareMin * rate.count, rate.count - overtakingPerMs * rate.periodMs);
  return (count) => Math.ceil((count - allowedNow) / inPeriod) * rate.periodMs;
}

/** The longest time that the limits of a key need for its jobs. 0 if keys limit nothing. */
function longestKeyMs(
  { rateLimits, now }: LeaderContext,
  group: DeliveryGroup,
  expiring: number,
  runMs: number,
): number {
  const { ordered, maxLeasedPerKey, ratePerKey } = group.definition;
  if (ordered !== 'key' && maxLeasedPerKey === undefined && ratePerKey === undefined) {
    return 0;
  }

  // The steps are uneven, so that keys which take turns are all met.
  const step = Math.ceil(expiring / sampleSize);
  const keys: number[] = [];
  let position = 0;
  visitExpiring(group, (offset) => {
    if (position === keys.length * step + (keys.length % step)) {
      keys.push(group.index!.get(offset)!.key);
    }
    position += 1;
    return true;
  });

  const sampled = Map.groupBy(keys.filter(Boolean), (key) => key);
  const slots = ordered === 'key' ? 1 : (maxLeasedPerKey ?? Number.POSITIVE_INFINITY);
  const times = Array.from(sampled, ([key, { length }]) => {
    const count = ordered === 'key' ? group.index!.order.lengthOf(key) : (length - 1) * step;
    const byRate = rateLimits.keys.timeFor(group, key, count + 1, now);
    return Math.max((count / slots) * runMs, byRate);
  });
  return Math.max(0, ...times);
}

/** The mean time for which these jobs have run. 0 if there is none. */
export function meanAgeOf(leases: readonly Lease[], now: number): number {
  const totalMs = sumOf(leases, ({ grantedAt = now }) => now - grantedAt);
  return totalMs / Math.max(1, leases.length);
}
