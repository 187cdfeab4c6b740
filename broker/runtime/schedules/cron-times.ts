import { Cron } from 'croner';
import { BrokerError } from '../../core/broker-error.ts';
import type { NextCronTime } from '../../core/schedules/plan-run.ts';
import type { Recurrence, ScheduleRecord } from '../../core/schedules/schedule-record.ts';

/**
 * The cron dialect. As in Vixie cron, a fixed time such as `30 2 * * *` runs once when daylight
 * saving changes.
 */
const dialect = { mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' } as const;

/**
 * Computes a cron time with this node's time zone data. Throws if the expression or the zone is
 * invalid.
 */
export const nextCronTime: NextCronTime = (cron, timezone, after) =>
  new Cron(cron, { ...dialect, timezone }).nextRun(new Date(after))?.getTime() ?? 0;

/**
 * Returns the first time of a user's cron expression. @throws BrokerError `invalid_timezone`,
 * `invalid_cron`
 */
export function firstCronTime(cron: string, timezone: string, now: number): number {
  if (resolveZone(timezone) === undefined) {
    throw new BrokerError('invalid_timezone');
  }
  // Croner would read a text with a colon as the date of a single run.
  if (!/^[\w \t@*,/?#+-]+$/.test(cron)) {
    throw new BrokerError('invalid_cron', { detail: syntaxHelp });
  }
  const checked = Cron.validate(cron, dialect);
  if (!checked.valid) {
    const { field, value } = checked;
    const detail = field ? `The ${fieldNames[field] ?? field} cannot be ${value}.` : syntaxHelp;
    throw new BrokerError('invalid_cron', { detail: otherDialect(cron) ?? detail });
  }
  const first = nextCronTime(cron, timezone, now);
  if (first === 0) {
    throw new BrokerError('invalid_cron', { detail: 'No date matches it.' });
  }
  return first;
}

const syntaxHelp = 'Write minute, hour, day of month, month and day of week, such as "0 3 * * *".';
const fieldNames: Readonly<Record<string, string>> = {
  day: 'day of the month',
  dayOfWeek: 'day of the week',
};

/**
 * Lists three times of a schedule, from `nextAt` on. Fewer if there are no more, or this node lacks
 * the zone.
 */
export function nextThreeTimes({ cron, timezone, everyMs, nextAt }: ScheduleRecord): number[] {
  const after = (time: number) =>
    everyMs > 0 ? time + everyMs : time && nextCronTime(cron, timezone, time);
  const second = everyMs > 0 || resolveZone(timezone) ? after(nextAt) : 0;
  return [nextAt, second, after(second)].filter(Boolean);
}

/**
 * The error for a timing that people read in different ways. Undefined if it has only one meaning.
 */
export function ambiguityOf({ cron, timezone }: Recurrence): BrokerError | undefined {
  const help = otherDialect(cron);
  if (help) {
    return new BrokerError('invalid_cron', { detail: help });
  }
  // These are IANA's names of three letters. `Intl` takes others from Java.
  if (!/^(?![CEMW]ET|[EMH]ST|GMT|UTC|UCT|PRC|ROC|ROK)[a-z]{3}$/i.test(timezone)) {
    return undefined;
  }
  const detail = `${timezone} is read as ${resolveZone(timezone)}. Write the IANA name of your zone, such as Europe/London.`;
  return new BrokerError('invalid_timezone', { detail });
}

function resolveZone(timeZone: string): string | undefined {
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone;
  } catch {
    return undefined;
  }
}

/**
 * Recognises a cron expression that another scheduler reads differently, and says what to write.
 * Otherwise undefined.
 */
function otherDialect(cron: string): string | undefined {
  const fields = cron.trim().split(/\s+/);
  if (fields.length < 5 || fields.length > 7) {
    return undefined;
  }
  const [day, month, weekday] = fields.slice(-3) as [string, string, string];
  if (fields.length === 7 || (fields.length === 6 && [fields[2], month].includes('?'))) {
    return `This looks like the cron of Amazon or Quartz, with a year. Write ${spelled(named(fields.slice(0, -1)))}.`;
  }
  if (fields.length === 6 && day === '?' && named(fields)[5] !== weekday) {
    return `Weekday 1 is Sunday in Quartz, and Monday in others. Use names. Quartz means ${spelled(named(fields))}.`;
  }
  if ([...fields.slice(0, -3), month].includes('?') || /[\s,]\d+\//.test(` ${cron}`)) {
    return `A step needs * or a range before it, and ? is only for days. Write ${spelled(fields)}.`;
  }
  if (
    /^[*?]$/.test(day) ||
    /^(?:[*?]$|\+)/.test(weekday) ||
    (day[0] !== '*' && weekday[0] !== '*')
  ) {
    return undefined;
  }
  const both = spelled(fields.with(-1, `+${weekday}`));
  const either = spelled(
    fields.with(-3, day.replace('*', '1-31')).with(-1, weekday.replace('*', '0-6')),
  );
  return `Versions of cron disagree on these day fields. Write ${both} if both must match, or ${either} if one is enough.`;
}

/** Replaces the weekday numbers of Amazon and Quartz, where 1 is Sunday, by names. */
const named = (fields: string[]) =>
  fields.with(-1, fields.at(-1)!.replace(/(?<![#/\d])[1-7](?!\d)/g, weekdayName));
const weekdayName = (digit: string) =>
  ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'][Number(digit) - 1]!;

/**
 * Writes five or six fields as a quoted expression, without `?` and without steps such as `5/15`.
 */
function spelled(fields: readonly string[]): string {
  const last = [59, 59, 23, 31, 12, 6].slice(-fields.length);
  const own = fields.map((field, at) =>
    field.replace(/^0\//, '*/').replace(/(?<=^|,)\d+(?=\/)/g, `$&-${last[at]}`),
  );
  return `"${own.join(' ').replaceAll('?', '*')}"`;
}
