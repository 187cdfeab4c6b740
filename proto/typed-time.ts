const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3600_000, d: 24 * 3600_000 };
const part = /(\d+(?:\.\d+)?)(ms|s|m|h|d)/g;
const whole = /^(?:\d+(?:\.\d+)?(?:ms|s|m|h|d))+$/;
const instant = /^\d{4}-\d\d-\d\d(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d))?$/;

/** Parses `30s`, `1h30m`, `250ms`, `2d` or `0` into milliseconds. Undefined if invalid, Infinity if too long. */
export function durationOf(typed: string): number | undefined {
  if (typed === '0') return 0;
  if (!whole.test(typed)) return undefined;
  let ms = 0;
  for (const [, amount, unit] of typed.matchAll(part)) ms += Number(amount) * unitMs[unit!]!;
  return Number.isSafeInteger(Math.round(ms)) ? Math.round(ms) : Number.POSITIVE_INFINITY;
}

/** Whether a text starts with a day that its month does not have. `Date` would read 31 February as a day in March. */
export function hasImpossibleDay(text: string): boolean {
  const day = /^\d{4}-\d\d-(\d\d)/.exec(text);
  return day !== null && new Date(day[0]).getUTCDate() !== Number(day[1]);
}

/** Parses a date-time with a zone, a day (UTC), or a duration meaning "that long ago", into ms. Undefined if invalid. */
export function timeOf(typed: string, now: number): number | undefined {
  if (hasImpossibleDay(typed)) return undefined;
  const ms = new Date(instant.test(typed) ? typed : now - (durationOf(typed) ?? Number.NaN)).getTime();
  return Number.isNaN(ms) ? undefined : ms;
}
