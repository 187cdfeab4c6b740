// The row of a queue that postpones messages, and its rule as other advice reads it.

import { defineQueueCause, type Reason } from '../cause-definition.ts';
import { formatAge, formatCount, instantOf } from '../format-text.ts';

/** The conditions under which a postponed message is delivered. */
export interface PostponeConditions {
  readonly rate?: string | undefined;
  readonly whenIdle?: boolean | undefined;
  readonly maxLeased?: number | undefined;
}

/** A rule of postponement, as the facts of its row report it. */
export interface ReportedRule extends PostponeConditions {
  /** Empty for a user who may not read the messages. */
  readonly searches: readonly string[];
  /** The time for which it still covers new messages. */
  readonly endsInMs: number;
}

type RuleFacts = {
  readonly search?: string | undefined;
  /** The further searches, as a JSON list. */
  readonly or?: string | undefined;
  readonly rate?: string | undefined;
  readonly whenIdle?: number | undefined;
  readonly maxLeased?: number | undefined;
  readonly until?: string | undefined;
  readonly endsInMs?: number | undefined;
};

/** The rule among the findings about a queue or subscription, if it has one. */
export function postponeRuleIn(verdict: readonly Reason[]): ReportedRule | undefined {
  return ruleOf(verdict.find(({ cause }) => cause === 'postponed')?.facts ?? {});
}

function ruleOf(facts: RuleFacts): ReportedRule | undefined {
  const { search, or = '[]', rate, whenIdle, maxLeased, until, endsInMs = 0 } = facts;
  if (until === undefined) {
    return undefined;
  }
  const searches = search === undefined ? [] : [search, ...JSON.parse(or)];
  return { searches, rate, whenIdle: whenIdle === 1, maxLeased, endsInMs };
}

/** Says when the matches of a rule run: "at most 4 at once, at 5/s". Empty without a condition. */
export function conditionsText(
  { rate, whenIdle, maxLeased }: PostponeConditions,
  idleWords = 'when no other message can be delivered',
): string {
  const conditions = [
    whenIdle && idleWords,
    maxLeased && `at most ${formatCount(maxLeased)} at once`,
    rate && `at ${rate}`,
  ];
  return conditions.filter(Boolean).join(', ');
}

/** The words after a number of postponed messages, if earlier rules have some of them. */
export const earlierRulesText = (count: number | undefined): string =>
  count ? ` (${formatCount(count)} by earlier rules)` : '';

/** Says what a rule does with its matches: "run at 5/s". */
function fateText(rule: PostponeConditions): string {
  const conditions = conditionsText(rule);
  return conditions === '' ? 'wait' : `run ${conditions}`;
}

function endText({ endsInMs, whenIdle }: ReportedRule): string {
  if (endsInMs > 0) {
    return `It ends in ${formatAge(endsInMs)}.`;
  }
  const rest = whenIdle ? ' The postponed ones get at least every tenth delivery.' : '';
  return `It covers no new messages.${rest}`;
}

export const postponedRow = defineQueueCause({
  cause: 'postponed',
  meaning:
    'The queue has [postponed](../postponing-and-holds.md#postponing) messages, or a rule that postpones them. This is normal. `or` is a JSON list of further searches, and `whenIdle` is 1 if set. `endsInMs` is 0 once the rule covers no new messages.',
  since: 'the rule',
  find({ postponed = 0, postponedEarlier, symptoms: { postponeRule: rule }, featureLevel, now }) {
    if (rule === undefined && postponed === 0) {
      return undefined;
    }
    const facts = {
      postponed,
      postponedEarlier: postponedEarlier || undefined,
      search: rule?.search,
      or: rule?.or?.length ? JSON.stringify(rule.or) : undefined,
      rate: rule?.rate || undefined,
      whenIdle: rule?.whenIdle ? 1 : undefined,
      maxLeased: rule?.maxLeased || undefined,
      by: rule?.by,
      until: rule && instantOf(rule.until),
      endsInMs: rule && Math.max(0, rule.until - now),
      featureLevel,
    };
    return { since: rule?.since, facts };
  },
  facts: {
    postponed: 'public',
    postponedEarlier: 'public',
    search: 'private',
    or: 'private',
    rate: 'public',
    whenIdle: 'public',
    maxLeased: 'public',
    by: 'public',
    until: 'public',
    endsInMs: 'public',
    featureLevel: 'public',
  },
  isHarmless: () => true,
  countedBy: 'postponed',
  sentence(facts) {
    const count = `${formatCount(facts.postponed)} postponed`;
    const rule = ruleOf(facts);
    if (rule === undefined) {
      return `${count} by a rule that has ended.`;
    }
    const earlier = facts.postponedEarlier;
    if (earlier === facts.postponed && rule.endsInMs === 0) {
      return `${count} by earlier rules.`;
    }

    const searches = rule.searches.join(' or ') || 'a search';
    return `${count}${earlierRulesText(earlier)}: matches of ${searches} ${fateText(rule)}. ${facts.by} set this rule. ${endText(rule)}`;
  },
  title: 'Postponed',
  effect: 'none',
  advise: ({ own }) => ({
    look: own('browse', '--state', 'postponed'),
    text: 'Check that the workers can take all postponed messages.',
    repair: { command: own('retry', '--postponed'), isSafe: false },
    key: ['undoPostpone', 'makes them ready again'],
    keyHint: 'First check that the workers can take all of them.',
  }),
});
