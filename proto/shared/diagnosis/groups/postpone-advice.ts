// The cure for a wait that has culprits: one command that postpones all of them.
//
// A queue has one rule, and a second one replaces it. So an offer repeats the searches and the
// conditions of the present rule, and only adds to them.
//
// A postponed message loses the lead of its priority, and may not run at all while others wait. So
// where priorities are in use, an offer covers only the messages that rank no higher than the
// others.

import { limits } from '../../../limits.ts';
import { sumOf } from '../../sum.ts';
import { parseRatePerSecond } from '../../text/parse-rate.ts';
import { type Advice, type AdviceInput, fullAdviceText } from '../cause-definition.ts';
import {
  culpritsIn,
  priorityTerm,
  starvationIn,
  type WaitCulprit,
} from '../comparison/wait-findings.ts';
import {
  type PostponeConditions,
  postponeRuleIn,
  type ReportedRule,
} from './postponed-messages.ts';

const hourMs = 3_600_000;

const separateQueue =
  'To keep the jobs of lower priority moving, give them their own queue and workers.';

/** Adds the offer to the advice for a wait, if postponing its culprits would help the others. */
export function withPostponeOffer(advice: Advice, { facts, verdict, own }: AdviceInput): Advice {
  const found = culpritsIn(verdict);
  const ceiling = ceilingOf(found);
  const culprits = found
    .filter(({ isUrgent }) => !isUrgent)
    .map((culprit) => ({ ...culprit, search: upTo(ceiling, culprit.search) }));
  if (starvationIn(verdict) || (found.length > 0 && culprits.length === 0)) {
    return { ...advice, more: [advice.more, separateQueue].filter(Boolean).join(' ') };
  }

  const rule = postponeRuleIn(verdict);
  // Slow jobs also need a repair of their own.
  const more = culprits.some(isSlow) ? fullAdviceText(advice) : undefined;

  const inTheWay = culprits.filter(isInTheWay);
  if (rule && culprits.length > 0 && isAtWork(rule, inTheWay, facts)) {
    return { look: advice.look, text: 'Wait: a rule already postpones these messages.', more };
  }
  if (inTheWay.length === 0 || mayStopUrgentMatches(rule, ceiling)) {
    return advice;
  }

  const options = postponeOptions(inTheWay, rule);
  if (options === undefined) {
    return advice;
  }
  return {
    look: advice.look,
    text: 'Check that these messages may wait.',
    more,
    // The culprits wait longer, so a person must decide.
    repair: { command: own('postpone', ...options), isSafe: false },
    key: ['postpone', 'postpones these messages, to let the others through'],
    keyHint: 'First check that they may wait.',
  };
}

const isSlow = ({ kind }: WaitCulprit): boolean => kind === 'slow';

/** The highest priority that an offer may cover. Undefined if the queue uses no priorities. */
function ceilingOf(culprits: readonly WaitCulprit[]): number | undefined {
  const known = culprits.flatMap(({ othersPriority }) => othersPriority ?? []);
  return known.length > 0 ? Math.min(...known) : undefined;
}

const upTo = (ceiling: number | undefined, search: string): string =>
  ceiling === undefined ? search : `${search} ${priorityTerm(ceiling)}`;

/** Whether an offer would add `--when-idle` to searches of the rule that may match urgent jobs. */
function mayStopUrgentMatches(
  rule: ReportedRule | undefined,
  ceiling: number | undefined,
): boolean {
  if (rule === undefined || ceiling === undefined) {
    return false;
  }
  const areStopped = rule.endsInMs !== 0 && (rule.whenIdle || !hasConditions(rule));
  return !areStopped && !rule.searches.every((search) => search.endsWith(upTo(ceiling, '')));
}

/** Whether other messages wait behind a culprit. A flood may be gone, or have the queue alone. */
const isInTheWay = (culprit: WaitCulprit): boolean =>
  isSlow(culprit) || (!culprit.isAlone && (culprit.having !== 0 || culprit.goesOn === true));

/** Whether a rule covers new messages of all culprits, and its conditions restrain them. */
function isAtWork(
  rule: ReportedRule,
  culprits: readonly WaitCulprit[],
  facts: AdviceInput['facts'],
): boolean {
  const isCovered = ({ search, kind, having }: WaitCulprit) =>
    // A rule may lack the term for the priority, or select a flood in other words. Then none of the
    // flood is ready.
    rule.searches.some((own) => `${search} `.startsWith(`${own} `)) ||
    (kind === 'flood' && having === 0);
  if (rule.endsInMs === 0 || !culprits.every(isCovered)) {
    return false;
  }
  if (!hasConditions(rule)) {
    return true;
  }

  const slotsMax = halfOfSlots(culprits);
  const isRateLow =
    (parseRatePerSecond(rule.rate ?? '') ?? Infinity) < Number(facts.outPerSecond ?? Infinity);
  if (slotsMax === undefined) {
    return rule.whenIdle || rule.maxLeased !== undefined || isRateLow;
  }
  const usedSlots = sumOf(culprits.filter(isSlow), ({ having = 0 }) => having);
  return rule.maxLeased !== undefined || (isRateLow && usedSlots <= slotsMax);
}

const hasConditions = ({ rate, whenIdle, maxLeased }: PostponeConditions): boolean =>
  Boolean(rate || whenIdle || maxLeased);

/** Half of the workers' slots, if a culprit is slow. */
function halfOfSlots(culprits: readonly WaitCulprit[]): number | undefined {
  const slow = culprits.find(isSlow);
  return slow && Math.max(1, Math.floor((slow.slots ?? slow.of) / 2));
}

/** The options that postpone all culprits. Undefined if the rule cannot hold their searches. */
function postponeOptions(
  culprits: readonly WaitCulprit[],
  rule: ReportedRule | undefined,
): string[] | undefined {
  const searches = [...(rule?.searches ?? []), ...culprits.map(({ search }) => search)];
  const [first, ...others] = new Set(searches);
  if (others.length > limits.postponeOrMax) {
    return undefined;
  }

  const { whenIdle, maxLeased, rate } = conditionsFor(culprits, rule);
  const leftMs = rule?.endsInMs ?? 0;
  return [
    ['--search', first!],
    others.flatMap((search) => ['--or', search]),
    whenIdle ? ['--when-idle'] : [],
    maxLeased ? ['--max-leased', String(maxLeased)] : [],
    rate ? ['--rate', rate] : [],
    leftMs > limits.postponeMsDefault ? ['--for', `${Math.ceil(leftMs / hourMs)}h`] : [],
  ].flat();
}

function conditionsFor(
  culprits: readonly WaitCulprit[],
  rule: ReportedRule | undefined,
): PostponeConditions {
  // A rule without conditions stops all its matches. Any condition would let them run.
  if (rule?.endsInMs && !hasConditions(rule)) {
    return {};
  }
  return { whenIdle: true, maxLeased: rule?.maxLeased ?? halfOfSlots(culprits), rate: rule?.rate };
}
