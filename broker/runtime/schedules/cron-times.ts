import { Cron } from 'croner';
import { BrokerError } from '../../core/broker-error.ts';
import type { NextCronTime } from '../../core/schedule/plan-run.ts';
import type { ScheduleRecord, Timing } from '../../core/schedule/schedule-record.ts';
import { otherDialect } from './cron-dialects.ts';

/** The cron dialect. As in Vixie cron, a fixed time such as `30 2 * * *` runs once when daylight saving changes. */
const dialect = { mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' } as const;

/** Computes a cron time with this node's time zone data. Throws if the expression or the zone is invalid. */
export const nextCronTime: NextCronTime = (cron, timezone, after) =>
  new Cron(cron, { ...dialect, timezone }).nextRun(new Date(after))?.getTime() ?? 0;

/** Returns the first time of a user's cron expression. @throws BrokerError `invalid_timezone`, `invalid_cron` */
export function firstCronTime(cron: string, timezone: string, now: number): number {
  if (resolveZone(timezone) === undefined) throw new BrokerError('invalid_timezone');
  // Croner would read a text with a colon as the date of a single run.
  if (!/^[\w \t@*,/?#+-]+$/.test(cron)) throw new BrokerError('invalid_cron', { detail: syntaxHelp });
  const checked = Cron.validate(cron, dialect);
  if (!checked.valid) {
    const { field, value } = checked;
    const detail = field ? `The ${fieldNames[field] ?? field} cannot be ${value}.` : syntaxHelp;
    throw new BrokerError('invalid_cron', { detail: otherDialect(cron) ?? detail });
  }
  const first = nextCronTime(cron, timezone, now);
  if (first === 0) throw new BrokerError('invalid_cron', { detail: 'No date matches it.' });
  return first;
}

const syntaxHelp = 'Write minute, hour, day of month, month and day of week, such as "0 3 * * *".';
const fieldNames: Readonly<Record<string, string>> = { day: 'day of the month', dayOfWeek: 'day of the week' };

/** Lists three times of a schedule, from `nextAt` on. Fewer if there are no more, or this node lacks the zone. */
export function threeTimes({ cron, timezone, everyMs, nextAt }: ScheduleRecord): number[] {
  const after = (time: number) => (everyMs > 0 ? time + everyMs : time && nextCronTime(cron, timezone, time));
  const second = everyMs > 0 || resolveZone(timezone) ? after(nextAt) : 0;
  return [nextAt, second, after(second)].filter(Boolean);
}

/** The error for a timing that people read in different ways. Undefined if it has only one meaning. */
export function ambiguityOf({ cron, timezone }: Timing): BrokerError | undefined {
  const help = otherDialect(cron);
  if (help) return new BrokerError('invalid_cron', { detail: help });
  // These are IANA's names of three letters. `Intl` takes others from Java.
  if (!/^(?![CEMW]ET|[EMH]ST|GMT|UTC|UCT|PRC|ROC|ROK)[a-z]{3}$/i.test(timezone)) return undefined;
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
