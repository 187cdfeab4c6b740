import type { Values } from '../../commands/verb.ts';
import { parseDuration } from '../../commands/verbs.ts';
import { defined } from '../../operations/defined.ts';
import type { PollCall, Reading } from '../polls.ts';
import type { Screen } from '../screen.ts';

/** Asks the node for the next runs of the schedule in a form, and formats them in the schedule's time zone. */
export function nextRuns(screen: Screen, typed: Values, before: Values): Reading<string> {
  // A new interval replaces the old cron expression with its zone, and the other way round.
  const isReplaced = (name: string, by: string) =>
    typed[name] === before[name] && typed[by] && typed[by] !== before[by];
  const read = (name: string, by: string) => (!isReplaced(name, by) && typed[name]?.trim()) || undefined;
  const cron = read('cron', 'every');
  const timezone = read('timezone', 'every');
  const every = read('every', 'cron');
  if (!cron && !every) return { value: 'Fill in Cron or Every to see the next runs.' };
  const fetch = async (call: PollCall) => {
    const timing = defined({ cron, timezone, everyMs: every ? parseDuration(every) : undefined });
    const { nextTimes } = await screen.client.schedules.times(timing, call);
    const timeZone = timezone ?? 'UTC';
    const hasSeconds = nextTimes.some((instant) => !instant.endsWith(':00.000Z'));
    const format = (date: Date, time = date.toLocaleString('sv', { timeZone })) =>
      hasSeconds ? time : `${date.toLocaleString('en', { timeZone, weekday: 'short' })} ${time.slice(0, -3)}`;
    return `Next runs in ${timeZone}:\n${nextTimes.map((instant) => format(new Date(instant))).join(', ')}`;
  };
  return screen.read(`next runs ${[cron, timezone, every].join('\n')}`, fetch, { delayMs: 100, everyMs: 5_000 });
}
