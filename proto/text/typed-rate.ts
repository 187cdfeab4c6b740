const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 24 * 3600 };
export const rateRule = 'a rate such as 10/s, 100/10m or 1000/d, with a period of at most 31d';

/**
 * Parses `100/s`, `100/10m` or `1000/d` into a count and a period. Undefined if the text is
 * invalid.
 */
export function parseRate(
  typed: string,
): { readonly count: number; readonly periodMs: number } | undefined {
  const [, count, units, unit] = /^(\d{1,9})\/([1-9]\d{0,3})?([smhd])$/.exec(typed) ?? [];
  const seconds = Number(units ?? 1) * unitSeconds[unit!]!;
  const isValid = Number(count) > 0 && seconds <= 31 * unitSeconds.d!;
  return isValid ? { count: Number(count), periodMs: seconds * 1000 } : undefined;
}

/** Whether a rate has a period that nodes below feature level 5 cannot parse. */
export const hasFreePeriod = (rate: string): boolean => /\/[\dd]/.test(rate);

/** Parses the same texts as `parseRate` into a rate per second. */
export function rateOf(typed: string): number | undefined {
  const rate = parseRate(typed);
  return rate && rate.count / (rate.periodMs / 1000);
}
