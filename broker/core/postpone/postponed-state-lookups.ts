// The postponed messages of a group. Most are marked in its set `scheduled`. The next few are
// *staged*: they are marked in `returned`, so that the leader can lease them without an entry. To
// users, a staged message is scheduled and postponed like the others, until it is leased.
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { StateRow } from '../groups/message-state-table.ts';
import type { PostponeRule } from './stored-postpone-rule.ts';

/** A leader's leases of one group. */
export interface LeasedOffsets {
  readonly size: number;
  /** The leased matches of rules of postponement: offset → id of the rule. */
  readonly matches: ReadonlyMap<number, number>;
}

export const isStaged = ({ returned }: DeliveryGroup, offset: number): boolean =>
  returned.ruleIdAt(offset) !== undefined;

/** Whether an unleased message is delayed, waits for a retry or is postponed. */
export const isScheduled = (group: DeliveryGroup, offset: number): boolean =>
  group.scheduled.has(offset) || isStaged(group, offset);

/** The message at this offset, if it counts as scheduled. A staged one may be leased. */
export const scheduledAt = (group: DeliveryGroup, offset: number): StateRow | undefined =>
  group.scheduled.get(offset) ?? postponedAt(group, offset);

/** The message at this offset, if it is postponed. A staged one may be leased. */
export function postponedAt(group: DeliveryGroup, offset: number): StateRow | undefined {
  const message = group.scheduled.get(offset) ?? group.returned.get(offset);
  return message?.isPostponed ? message : undefined;
}

/**
 * The ascending offsets of up to `limit` postponed messages from the offset `from` on. The staged
 * ones may be leased.
 */
export function postponedFrom(group: DeliveryGroup, from: number, limit: number): number[] {
  const staged = group.returned.postponedFrom(from, limit);
  const scheduled = group.scheduled.postponedFrom(from, limit);
  return [...staged, ...scheduled].sort((a, b) => a - b).slice(0, limit);
}

/** The present or earlier rule with this id. A rule of the kind `turns` may have ended. */
export function ruleById(
  { postponeRule, earlierRules }: DeliveryGroup,
  id = 0,
): PostponeRule | undefined {
  return postponeRule?.id === id ? postponeRule : earlierRules.find((rule) => rule.id === id);
}

/** The rule under which a requeued message is staged, or has had its wait. */
export function waitedUnder(group: DeliveryGroup, offset: number): PostponeRule | undefined {
  const message = group.returned.get(offset);
  const rule = message && ruleById(group, message.ruleId);
  return rule && (message.isPostponed || message.at > rule.offset) ? rule : undefined;
}

/** The number of staged messages that are leased: of one rule, or of all. */
function leasedCount(
  group: DeliveryGroup,
  leases: LeasedOffsets | undefined,
  ruleId?: number,
): number {
  if (group.returned.postponed === 0 || leases === undefined) {
    return 0;
  }

  let count = 0;
  for (const offset of leases.matches.keys()) {
    const own = group.returned.ruleIdAt(offset);
    if (own !== undefined && own === (ruleId ?? own)) {
      count += 1;
    }
  }
  return count;
}

/** The number of staged messages that are not leased. */
export const stagedCount = (group: DeliveryGroup, leases: LeasedOffsets | undefined): number =>
  group.returned.postponed - leasedCount(group, leases);

/** The number of unleased messages that one rule postpones. */
export const waitingUnder = (
  group: DeliveryGroup,
  leases: LeasedOffsets | undefined,
  ruleId: number,
): number => group.countOfRule(ruleId) - leasedCount(group, leases, ruleId);

export const postponedCount = (group: DeliveryGroup, leases: LeasedOffsets | undefined): number =>
  group.scheduled.postponed + stagedCount(group, leases);

/** The number of unleased messages that wait under another rule than the group's present one. */
export function earlierCount(group: DeliveryGroup, leases: LeasedOffsets | undefined): number {
  const rule = group.postponeRule;
  return rule ? postponedCount(group, leases) - waitingUnder(group, leases, rule.id) : 0;
}

/** The number of messages that are delayed, wait for a retry or are postponed. */
export const scheduledCount = (group: DeliveryGroup, leases: LeasedOffsets | undefined): number =>
  group.scheduled.count + stagedCount(group, leases);

export const readyCount = (group: DeliveryGroup, leases: LeasedOffsets | undefined): number =>
  group.live - scheduledCount(group, leases) - (leases?.size ?? 0);

/** Whether a group's oldest requeued message has failed, and is ready again. */
export function hasReadyRetry({ returned }: DeliveryGroup): boolean {
  const oldest = returned.isEmpty ? undefined : returned.at(0);
  return oldest !== undefined && oldest.attempts > 0 && !oldest.isPostponed;
}
