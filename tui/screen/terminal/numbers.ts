const thousands = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const steps = ['', 'k', 'M', 'G', 'T', 'P'] as const;

/** A count in full: `12,345`. */
export function formatCount(count: number): string {
  return thousands.format(count);
}

/** A number in at most four columns and a letter: `999`, `1.2k`, `34k`, `5.6M`. Rates below ten keep one decimal. */
export function formatShort(value: number, decimalsBelowTen = false): string {
  let scaled = Math.max(0, value);
  let step = 0;
  while (scaled >= 999.5 && step < steps.length - 1) {
    scaled /= 1000;
    step += 1;
  }
  const decimals = scaled < 9.95 && (step > 0 || (decimalsBelowTen && scaled >= 0.05)) ? 1 : 0;
  return `${scaled.toFixed(decimals)}${steps[step]}`;
}

/** Messages per second: `0`, `0.4`, `12`, `1.0k`. */
export function formatRate(perSecond: number): string {
  return formatShort(perSecond, true).replace(/^0\.0$/, '0');
}

/** A duration in its largest unit that occurs at least twice: `119s`, `3m`, `5h`, `12d`. */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours}h` : `${Math.floor(hours / 24)}d`;
}

/** The distance of an ISO time from `now`: `in 5h` or `12s ago`. Less than a second ahead counts as now. */
export function formatRelative(instant: string, now: number): string {
  const ms = Date.parse(instant) - now;
  return ms >= 1_000 ? `in ${formatAge(ms)}` : `${formatAge(-ms)} ago`;
}

/** A remaining time. It shows `1s` until the time is over. */
export function formatLeft(ms: number): string {
  return ms <= 0 ? '0s' : formatAge(Math.max(1000, Math.round(ms / 1000) * 1000));
}

/** A count with its noun: `1 queue`, `2,004 queues`. */
export const counted = (count: number, noun: string): string =>
  `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;

/** The local time of day: `14:05:09`. */
export const formatTime = (ms: number): string => new Date(ms).toTimeString().slice(0, 8);

/** The local zone, to follow a time or a heading: ` UTC+2`, ` UTC-3:30`. Empty in UTC, which commands print too. */
export function zoneSuffix(at = new Date()): string {
  const minutesAhead = -at.getTimezoneOffset();
  if (minutesAhead === 0) return '';
  const distance = Math.abs(minutesAhead);
  const minutes = distance % 60 === 0 ? '' : `:${distance % 60}`;
  return ` UTC${minutesAhead > 0 ? '+' : '-'}${Math.floor(distance / 60)}${minutes}`;
}

/** Limits a value to a range. `min` wins if the range is empty. */
export const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));
