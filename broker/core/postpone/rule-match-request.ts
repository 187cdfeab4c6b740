import type { DeliveryCandidate } from '../dispatch/next-offsets-buffer.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { postponedAt, waitedUnder } from './postponed-state-lookups.ts';
import type { PostponeRule } from './stored-postpone-rule.ts';

/** A message that is to be tested against a rule of postponement. */
interface UncheckedMessage extends DeliveryCandidate {
  readonly attempts: number;
  /** The due time of a message that is postponed already. */
  readonly dueAt: number | undefined;
}

/**
 * The request to test messages while they are read. The runtime does that, because it may take many
 * time slices.
 */
export interface RuleMatchRequest {
  readonly rule: Pick<PostponeRule, 'offset' | 'search' | 'or' | 'kind' | 'id' | 'since'>;
  readonly messages: readonly UncheckedMessage[];
}

export interface CheckedMessage extends UncheckedMessage {
  readonly isMatch: boolean;
  readonly size: number;
  readonly publishedAt: number;
}

export interface RuleMatchResult {
  /** The offset of the rule's entry. */
  readonly rule: number;
  /** The messages that were read, and match or are postponed, in ascending order. */
  readonly messages: readonly CheckedMessage[];
}

/** Whether a message has waited under its group's present rule. It then needs no test. */
export const hasWaited = (group: DeliveryGroup, offset: number): boolean =>
  waitedUnder(group, offset) === group.postponeRule;

/**
 * The test that ready messages need before they are delivered. Undefined if no rule covers them.
 */
export function readyMatchRequestOf(
  group: DeliveryGroup,
  candidates: readonly DeliveryCandidate[],
  now: number,
): RuleMatchRequest | undefined {
  if (group.postponeRule === undefined || group.postponeRule.until <= now) {
    return undefined;
  }
  const untested = candidates.filter(({ offset }) => !hasWaited(group, offset));
  return untested.length > 0 ? matchRequestOf(group, untested) : undefined;
}

/** The test of these messages against their group's rule, whether they are ready or postponed. */
export function matchRequestOf(
  group: DeliveryGroup,
  candidates: readonly DeliveryCandidate[],
): RuleMatchRequest {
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
