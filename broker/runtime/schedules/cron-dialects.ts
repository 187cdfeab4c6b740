/** Recognises a cron expression that another scheduler reads differently, and says what to write. Otherwise undefined. */
export function otherDialect(cron: string): string | undefined {
  const fields = cron.trim().split(/\s+/);
  if (fields.length < 5 || fields.length > 7) return undefined;
  const [day, month, weekday] = fields.slice(-3) as [string, string, string];
  if (fields.length === 7 || (fields.length === 6 && [fields[2], month].includes('?')))
    return `This looks like the cron of Amazon or Quartz, with a year. Write ${spelled(named(fields.slice(0, -1)))}.`;
  if (fields.length === 6 && day === '?' && named(fields)[5] !== weekday)
    return `Weekday 1 is Sunday in Quartz, and Monday in others. Use names. Quartz means ${spelled(named(fields))}.`;
  if ([...fields.slice(0, -3), month].includes('?') || /[\s,]\d+\//.test(` ${cron}`))
    return `A step needs * or a range before it, and ? is only for days. Write ${spelled(fields)}.`;
  if (/^[*?]$/.test(day) || /^(?:[*?]$|\+)/.test(weekday) || (day[0] !== '*' && weekday[0] !== '*')) return undefined;
  const both = spelled(fields.with(-1, `+${weekday}`));
  const either = spelled(fields.with(-3, day.replace('*', '1-31')).with(-1, weekday.replace('*', '0-6')));
  return `Versions of cron disagree on these day fields. Write ${both} if both must match, or ${either} if one is enough.`;
}

/** Replaces the weekday numbers of Amazon and Quartz, where 1 is Sunday, by names. */
const named = (fields: string[]) => fields.with(-1, fields.at(-1)!.replace(/(?<![#/\d])[1-7](?!\d)/g, weekdayName));
const weekdayName = (digit: string) => ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'][Number(digit) - 1]!;

/** Writes five or six fields as a quoted expression, without `?` and without steps such as `5/15`. */
function spelled(fields: readonly string[]): string {
  const last = [59, 59, 23, 31, 12, 6].slice(-fields.length);
  const own = fields.map((field, at) => field.replace(/^0\//, '*/').replace(/(?<=^|,)\d+(?=\/)/g, `$&-${last[at]}`));
  return `"${own.join(' ').replaceAll('?', '*')}"`;
}
