import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { PostponeRule } from '../groups/postpone-rule.ts';
import { postponedAt, waitedUnder } from '../groups/postponed-messages.ts';
import type { Candidate } from './offset-window.ts';

/** A message that is to be tested against a rule of postponement. */
interface Untested extends Candidate {
  readonly attempts: number;
  /** The due time of a message that is postponed already. */
  readonly dueAt: number | undefined;
}

/**
 * The request to test messages while they are read. The runtime does that, because it may take many
 * time slices.
 */
export interface RuleTest {
  readonly rule: Pick<PostponeRule, 'offset' | 'search' | 'or' | 'kind' | 'id' | 'since'>;
  readonly messages: readonly Untested[];
}

export interface Tested extends Untested {
  readonly isMatch: boolean;
  readonly size: number;
  readonly publishedAt: number;
}

export interface RuleResult {
  /** The offset of the rule's entry. */
  readonly rule: number;
  /** The messages that were read, and match or are postponed, in ascending order. */
  readonly messages: readonly Tested[];
}

/** Whether a message has waited under its group's present rule. It then needs no test. */
export const hasWaited = (group: DeliveryGroup, offset: number): boolean =>
  waitedUnder(group, offset) === group.postponeRule;

/**
 * The test that ready messages need before they are delivered. Undefined if no rule covers them.
 */
export function ruleTestOf(
  group: DeliveryGroup,
  candidates: readonly Candidate[],
  now: number,
): RuleTest | undefined {
  if (group.postponeRule === undefined || group.postponeRule.until <= now) {
    return undefined;
  }
  const untested = candidates.filter(({ offset }) => !hasWaited(group, offset));
  return untested.length > 0 ? testOf(group, untested) : undefined;
}

/** The test of these messages against their group's rule, whether they are ready or postponed. */
export function testOf(group: DeliveryGroup, candidates: readonly Candidate[]): RuleTest {
  const messages = candidates.map(({ offset, from }) => {
    return {
      offset,
      from,
      attempts: group.attemptsOfLive(offset) ?? 0,
      dueAt: postponedAt(group, offset)?.at,
    };
  });
  return { rule: group.postponeRule!, messages };
}
