const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 24 * 3600 };
const ratePattern = /^(\d{1,9})\/([1-9]\d{0,3})?([smhd])$/;
export const rateRule = 'a rate such as 10/s, 100/10m or 1000/d, with a period of at most 31d';

/**
 * Parses `100/s`, `100/10m` or `1000/d` into a count and a period. Undefined if the text is
 * invalid.
 */
export function parseRate(
  typed: string,
): { readonly count: number; readonly periodMs: number } | undefined {
  const [, count, units, unit] = ratePattern.exec(typed) ?? [];
  const seconds = Number(units ?? 1) * unitSeconds[unit!]!;
  const isValid = Number(count) > 0 && seconds <= 31 * unitSeconds.d!;
  return isValid ? { count: Number(count), periodMs: seconds * 1000 } : undefined;
}

/**
 * Multiplies a valid rate by a fraction: 4/3 of `1/m` is `4/3m`. The count is rounded up if the
 * exact period would be too long.
 */
export function scaleRate(rate: string, numerator: number, denominator: number): string {
  const [, count, units = '', unit] = ratePattern.exec(rate)!;
  const total = Number(count) * numerator;
  const exact = `${total}/${Number(units || 1) * denominator}${unit}`;
  if (total % denominator !== 0 && parseRate(exact) !== undefined) {
    return exact;
  }
  return `${Math.ceil(total / denominator)}/${units}${unit}`;
}

/**
 * Shortens the period of a valid rate, so that it allows the smallest bursts: `600/h` becomes
 * `1/6s`. The result is up to 5 % slower, and never faster.
 */
export function smoothRate(rate: string): string {
  const { count, periodMs } = parseRate(rate)!;
  const periodSeconds = periodMs / 1000;

  for (let seconds = Math.ceil(periodSeconds / count); seconds < periodSeconds; seconds++) {
    const exactCount = (count * seconds) / periodSeconds;
    if (Math.floor(exactCount) >= 0.95 * exactCount) {
      return `${Math.floor(exactCount)}/${periodText(seconds)}`;
    }
  }
  return rate;
}

/** Writes a period in its largest whole unit. One with too many digits is rounded up. */
function periodText(seconds: number): string {
  const fitting = Object.entries(unitSeconds).filter(([, size]) => seconds / size <= 9_999);
  const [unit, size] = fitting.findLast(([, size]) => seconds % size === 0) ?? fitting[0]!;
  const units = Math.ceil(seconds / size);
  return units === 1 ? unit : `${units}${unit}`;
}

/** Parses the same texts as `parseRate` into a rate per second. */
export function parseRatePerSecond(typed: string): number | undefined {
  const rate = parseRate(typed);
  return rate && rate.count / (rate.periodMs / 1000);
}
