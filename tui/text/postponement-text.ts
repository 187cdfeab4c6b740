import { conditionsText } from '../../proto/shared/diagnosis/groups/postponed-messages.ts';
import type { Queue } from '../client/client.ts';
import { clockText } from './number-text.ts';

type Rule = NonNullable<Queue['postponeRule']> & {
  readonly search?: string | undefined;
  readonly or?: readonly string[] | undefined;
};

/**
 * A rule of postponement: `json.project:88213 when idle, set by ana, until 15:06`. Only readers
 * know its searches.
 */
export function ruleText(rule: Rule, now = Date.now()): string {
  const { search = 'a hidden search', or = [], by, until } = rule;
  const searches = [search, ...or].join(' or ');
  const subject = [searches, conditionsText(rule, 'when idle')].filter(Boolean).join(' ');
  const end = hasEnded(rule, now)
    ? `ended at ${clockText(until)}, and keeps only the messages from before`
    : `until ${clockText(until)}`;
  return `${subject}, set by ${by}, ${end}`;
}

/** Whether a rule covers no further messages. It stays while it has postponed ones. */
export const hasEnded = ({ until }: Rule, now = Date.now()): boolean => Date.parse(until) <= now;

/** The state of a message as a user reads it. The node reports a postponed one as `scheduled`. */
export const stateWord = ({ state, postponed }: { state: string; postponed?: boolean }): string =>
  postponed ? 'postponed' : state;
