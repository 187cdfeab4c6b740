import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { PostponeRule } from '../groups/postpone-rule.ts';
import type { Candidate } from './match-window.ts';

/** A message that is to be tested against a rule of postponement. */
export interface Untested extends Candidate {
  readonly attempts: number;
  /** The due time of a message that an earlier rule has postponed. */
  readonly dueAt: number | undefined;
}

/**
 * The order to test messages while they are read. The runtime does that, because it may take many
 * turns.
 */
export interface RuleTest {
  readonly rule: Pick<PostponeRule, 'offset' | 'search' | 'isCorrected' | 'since'>;
  readonly messages: readonly Untested[];
}

export interface RuleMatch extends Untested {
  readonly size: number;
  readonly publishedAt: number;
}

export interface RuleResult {
  /** The offset of the rule's entry. */
  readonly rule: number;
  /** The messages that were read and match, in ascending order. */
  readonly matches: readonly RuleMatch[];
}

/**
 * Whether a ready message has waited under its group's present rule. It is then delivered although
 * it matches.
 */
export function hasWaited({ postponeRule, returned }: DeliveryGroup, offset: number): boolean {
  return (returned.get(offset)?.at ?? 0) > postponeRule!.offset;
}

/** The test that messages need before they are delivered. Undefined if their group has no rule. */
export function ruleTestOf(
  group: DeliveryGroup,
  candidates: readonly Candidate[],
): RuleTest | undefined {
  if (group.postponeRule === undefined) {
    return undefined;
  }
  const messages = candidates
    .filter(({ offset }) => !hasWaited(group, offset))
    .map(({ offset, from }) => {
      return {
        offset,
        from,
        attempts: group.attemptsOfLive(offset) ?? 0,
        dueAt: group.scheduled.get(offset)?.at,
      };
    });
  return { rule: group.postponeRule, messages };
}
