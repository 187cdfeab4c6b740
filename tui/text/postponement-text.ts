import type { Queue } from '../client/client.ts';

type Rule = NonNullable<Queue['postponeRule']> & { readonly search?: string | undefined };

/** A local time such as `14:41`. It has the date too, unless that is today. */
export function clockText(instant: string): string {
  const [date, time] = new Date(instant).toLocaleString('sv').split(' ') as [string, string];
  const isToday = date === new Date().toLocaleDateString('sv');
  return isToday ? time.slice(0, 5) : `${date} ${time.slice(0, 5)}`;
}

/**
 * A rule of postponement: `json.project:88213 at 5/s, set by ana, until 15:06`. Only readers know
 * its search.
 */
export function ruleText({ search = 'a hidden search', rate, by, until }: Rule): string {
  return `${search}${rate ? ` at ${rate}` : ''}, set by ${by}, until ${clockText(until)}`;
}

/** The state of a message as a user reads it. The node reports a postponed one as `scheduled`. */
export const stateWord = ({ state, postponed }: { state: string; postponed?: boolean }): string =>
  postponed ? 'postponed' : state;
