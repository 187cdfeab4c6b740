const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 };

/** Parses `100/s`, `30/m` or `5/h` into a rate per second. Undefined if the text is invalid. */
export function rateOf(typed: string): number | undefined {
  const [, count, unit] = /^(\d{1,9})\/([smh])$/.exec(typed) ?? [];
  return count === undefined || Number(count) === 0 ? undefined : Number(count) / unitSeconds[unit!]!;
}
