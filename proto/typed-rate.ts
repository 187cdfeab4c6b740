const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 };

/** Parses `100/s`, `30/m` or `5/h` into a count and a period. Undefined if the text is invalid. */
export function parseRate(typed: string): { readonly count: number; readonly periodMs: number } | undefined {
  const [, count, unit] = /^(\d{1,9})\/([smh])$/.exec(typed) ?? [];
  return Number(count) > 0 ? { count: Number(count), periodMs: unitSeconds[unit!]! * 1000 } : undefined;
}

/** Parses the same texts as `parseRate` into a rate per second. */
export function rateOf(typed: string): number | undefined {
  const rate = parseRate(typed);
  return rate && rate.count / (rate.periodMs / 1000);
}
