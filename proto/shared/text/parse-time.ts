/** The milliseconds in each unit of a duration. The largest unit comes first. */
export const unitMs: Readonly<Record<string, number>> = {
  d: 24 * 3600_000,
  h: 3600_000,
  m: 60_000,
  s: 1000,
  ms: 1,
};

const part = /(\d+(?:\.\d+)?)(ms|s|m|h|d)/g;
const whole = /^(?:\d+(?:\.\d+)?(?:ms|s|m|h|d))+$/;
const dateTime =
  /^(\d{4}-\d\d-(\d\d))(?:[T\s](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:(Z)|([+-]\d\d)(?::?(\d\d))?)?)?$/i;

/**
 * Parses `30s`, `1h30m`, `250ms`, `2d` or `0` into milliseconds. Undefined if invalid, Infinity if
 * too long.
 */
export function parseDurationMs(typed: string): number | undefined {
  if (typed === '0') {
    return 0;
  }
  if (!whole.test(typed)) {
    return undefined;
  }
  let ms = 0;
  for (const [, amount, unit] of typed.matchAll(part)) {
    ms += Number(amount) * unitMs[unit!]!;
  }
  return Number.isSafeInteger(Math.round(ms)) ? Math.round(ms) : Number.POSITIVE_INFINITY;
}

/**
 * Parses an ISO 8601 day or time into ms since 1970. NaN for any other text, and for a day that
 * does not exist. Without a zone, a day is in UTC and a time is local. Both are NaN unless
 * `allowsNoZone` returns true.
 */
export function parseTime(text: string, allowsNoZone?: (isDay: boolean) => boolean): number {
  const [, date, day, time, utc, hours, minutes = '00'] = dateTime.exec(text) ?? [];
  // `Date` would read 31 February as a day in March.
  if (date === undefined || new Date(date).getUTCDate() !== Number(day)) {
    return Number.NaN;
  }
  const zone = utc ? 'Z' : hours ? `${hours}:${minutes}` : '';
  const ms = Date.parse(time ? `${date}T${time}${zone}` : date);
  return zone || Number.isNaN(ms) || allowsNoZone?.(!time) ? ms : Number.NaN;
}

/**
 * Parses a date-time with a zone, a day (UTC), or a duration meaning "that long ago", into ms.
 * Undefined if invalid.
 */
export function parseTimeOrAge(typed: string, now: number): number | undefined {
  const ago = parseDurationMs(typed);
  const ms = ago === undefined ? parseTime(typed, (isDay) => isDay) : new Date(now - ago).getTime();
  return Number.isNaN(ms) ? undefined : ms;
}
