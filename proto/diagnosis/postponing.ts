// The cure for a wait that has a culprit: the offer to postpone it, and the row of a queue that
// postpones.

import { type Advice, type Asked, queueRow } from './cause-row.ts';
import { type Culprit, culpritOf } from './wait-findings.ts';
import { ageWords, countWords, instantOf } from './words.ts';

/** The share of the workers' time that the offer leaves to the culprit. */
const culpritShare = 1 / 4;

/**
 * Adds the offer to postpone the culprit to the advice for a wait. Without a culprit, the advice
 * stays as it is.
 */
export function withPostponeOffer(advice: Advice, { reason, own }: Asked): Advice {
  const culprit = culpritOf(reason);
  if (culprit === undefined) {
    return advice;
  }
  const rate = rateText(culpritShare * sparePerSecond(culprit, reason.facts));
  const first = culprit.kind === 'slow' ? `${advice.text} ` : '';
  return {
    ...advice,
    text: `${first}To let the others through, check that these messages may wait.`,
    // Fewer messages are acked for a while, so a person must decide.
    repair: { command: own('postpone', '--search', culprit.search, '--rate', rate), isSafe: false },
    key: ['postpone', 'postpones them'],
  };
}

/** The rate at which the workers could finish the culprit's jobs beside the others. */
function sparePerSecond({ runMs, having }: Culprit, facts: Asked['facts']): number {
  const out = Number(facts.outPerSecond ?? 0);
  // Slow jobs finish more seldom than the queue's rate suggests. `having` is the number of places
  // that they hold.
  if (runMs) {
    return (1_000 * (having || 1)) / runMs;
  }
  return Math.max(out - Number(facts.arrivalsBefore ?? 0), out * culpritShare);
}

/** A rate as a command takes it, rounded down. It is at least one a minute. */
function rateText(perSecond: number): string {
  return perSecond >= 1
    ? `${Math.floor(perSecond)}/s`
    : `${Math.max(1, Math.floor(60 * perSecond))}/m`;
}

export const postponedRow = queueRow({
  cause: 'postponed',
  meaning:
    'The queue has [postponed](#postponing) messages, or a rule that postpones them. This is no problem.',
  since: 'the rule',
  find({ postponed = 0, symptoms: { postponeRule: rule } }) {
    if (rule === undefined && postponed === 0) {
      return undefined;
    }
    const until = rule && instantOf(rule.until);
    const facts = {
      postponed,
      search: rule?.search,
      rate: rule?.rate || undefined,
      by: rule?.by,
      until,
    };
    return { since: rule?.since, facts };
  },
  facts: { postponed: 'public', search: 'private', rate: 'public', by: 'public', until: 'public' },
  isHarmless: () => true,
  countedBy: 'postponed',
  sentence({ postponed, search = 'a search', rate, by, until }, { now }) {
    const count = `${countWords(postponed)} postponed`;
    if (until === undefined) {
      return `${count} by a rule that has ended.`;
    }
    const fate = rate ? `run at ${rate}` : 'wait';
    return `${count}: matches of ${search} ${fate}. ${by} set this rule. It ends in ${ageWords(Math.max(0, Date.parse(until) - now))}.`;
  },
  title: 'Postponed',
  advise: ({ own }) => ({
    look: own('browse', '--state', 'scheduled'),
    text: 'To undo this, check that the workers can take all of them.',
    repair: { command: own('retry', '--postponed'), isSafe: false },
    key: ['undoPostpone', 'undoes it'],
  }),
});
