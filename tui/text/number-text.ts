// Formats counts, rates, sizes, durations and times. The `short…` forms fit the narrow columns of
// the screen.

import { formatCount } from '../../proto/shared/diagnosis/format-text.ts';
import { unitMs } from '../../proto/shared/text/parse-time.ts';

const nounFor = (count: number, noun: string): string => (count === 1 ? noun : `${noun}s`);

/** Formats a count with its noun: `1 message`, `2004 messages`. */
export const countText = (count: number, noun: string): string =>
  `${count} ${nounFor(count, noun)}`;

/** Formats a count with commas and its noun: `1 queue`, `2,004 queues`. */
export const commaCountText = (count: number, noun: string): string =>
  `${thousandsText(count)} ${nounFor(count, noun)}`;

/** Formats a count with commas: `12,345`. Loading a locale for that would slow a command's start. */
export const thousandsText = (count: number): string => formatCount(Math.round(count));

const steps = ['', 'k', 'M', 'G', 'T', 'P'] as const;

/** Formats a number in at most four columns: `999`, `1.2k`, `34k`, `5.6M`. */
export function shortNumberText(value: number, decimalsBelowTen = false): string {
  let scaled = Math.max(0, value);
  let step = 0;
  while (scaled >= 999.5 && step < steps.length - 1) {
    scaled /= 1000;
    step += 1;
  }
  const decimals = scaled < 9.95 && (step > 0 || (decimalsBelowTen && scaled >= 0.05)) ? 1 : 0;
  return `${scaled.toFixed(decimals)}${steps[step]}`;
}

/** Formats a rate, with one decimal below 10. */
export function rateText(perSecond: number): string {
  const text = perSecond.toFixed(perSecond < 10 ? 1 : 0);
  return text === '0.0' ? '0' : text;
}

/** Formats messages per second: `0`, `0.4`, `12`, `1.0k`. */
export function shortRateText(perSecond: number): string {
  return shortNumberText(perSecond, true).replace(/^0\.0$/, '0');
}

/**
 * Formats a rate that suits slow devices too: `12/s`, `3/min`. Empty below one message in two
 * minutes.
 */
export function slowRateText(perSecond: number): string {
  if (perSecond >= 0.95) {
    return `${Math.round(perSecond)}/s`;
  }
  return perSecond * 60 < 0.5 ? '' : `${Math.round(perSecond * 60)}/min`;
}

const byteUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;

/** Formats a byte count for display: `1536` → `1.5 KiB`; never longer than seven characters. */
export function bytesText(bytes: number): string {
  let amount = bytes;
  let power = 0;
  while (amount >= (power === 0 ? 1024 : 999.5) && power < byteUnits.length - 1) {
    amount /= 1024;
    power += 1;
  }
  return `${amount.toFixed(power > 0 && amount < 9.95 ? 1 : 0)} ${byteUnits[power]}`;
}

/** Formats an exact size as a user would type it: `65536` → `64KiB`. */
export function sizeText(bytes: number): string {
  const power = [4, 3, 2, 1].find((each) => bytes > 0 && bytes % 1024 ** each === 0);
  return power === undefined ? String(bytes) : `${bytes / 1024 ** power}${byteUnits[power]}`;
}

/** Formats milliseconds as a user would type them: `90000` → `1m30s`. */
export function durationText(ms: number): string {
  let rest = Math.round(ms);
  let text = '';
  for (const [unit, size] of Object.entries(unitMs)) {
    const amount = Math.floor(rest / size);
    rest -= amount * size;
    if (amount > 0) {
      text += `${amount}${unit}`;
    }
  }
  return text === '' ? '0s' : text;
}

/** Formats a duration in its largest unit that occurs at least twice: `119s`, `3m`, `5h`, `12d`. */
export function shortDurationText(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 120) {
    return `${seconds}s`;
  }
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) {
    return `${minutes}m`;
  }
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours}h` : `${Math.floor(hours / 24)}d`;
}

/** Formats a remaining time. It shows `1s` until the time is over. */
export function timeLeftText(ms: number): string {
  return ms <= 0 ? '0s' : shortDurationText(Math.max(1000, Math.round(ms / 1000) * 1000));
}

const roughDuration = (ms: number) =>
  ms >= 1000 && ms < 60_000 ? `${ms / 1000}s` : durationText(ms);

/** Formats the time from send to ack: `median 12ms, p99 1.5s`. */
export const ackTimeText = ({ medianMs, p99Ms }: Record<'medianMs' | 'p99Ms', number>): string =>
  `median ${roughDuration(medianMs)}, p99 ${roughDuration(p99Ms)}`;

/** Formats an ISO time. Commands print it unchanged, and the screen shows it relative to now. */
export type TimeText = (instant: string) => string;

/**
 * Formats the time since an instant for a table, or with `sign` -1 until it. From an hour on, it
 * has no seconds.
 */
export function ageText(instant: string | undefined, sign: 1 | -1 = 1): string {
  const ms = Math.max(0, sign * (Date.now() - Date.parse(instant ?? '')));
  const unit = ms < 3600_000 ? 1000 : 60_000;
  return instant === undefined ? '' : durationText(Math.round(ms / unit) * unit);
}

/**
 * Formats the distance of an ISO time from `now`: `in 5h` or `12s ago`. Less than a second ahead
 * counts as now.
 */
export function relativeText(instant: string, now: number): string {
  const ms = Date.parse(instant) - now;
  return ms >= 1_000 ? `in ${shortDurationText(ms)}` : `${shortDurationText(-ms)} ago`;
}

/** Formats the local time of day: `14:05:09`. */
export const timeOfDayText = (ms: number): string => new Date(ms).toTimeString().slice(0, 8);

/** Formats the local day of an ISO time: `2030-01-31`. */
export const dayText = (instant: string): string => new Date(instant).toLocaleDateString('sv');

/** Formats the local hour and minute of an ISO time: `14:05`. */
export const minuteText = (instant: string): string =>
  timeOfDayText(Date.parse(instant)).slice(0, 5);

/** Formats an ISO time as a local one: `14:41`. It has the day too, unless that is today. */
export function clockText(instant: string): string {
  const isToday = dayText(instant) === dayText(new Date().toISOString());
  return isToday ? minuteText(instant) : `${dayText(instant)} ${minuteText(instant)}`;
}

/** Formats the local zone, to follow a time or a heading: ` UTC+2`, ` UTC-3:30`. Empty in UTC. */
export function zoneSuffix(at = new Date()): string {
  const minutesAhead = -at.getTimezoneOffset();
  if (minutesAhead === 0) {
    return '';
  }
  const distance = Math.abs(minutesAhead);
  const minutes = distance % 60 === 0 ? '' : `:${distance % 60}`;
  return ` UTC${minutesAhead > 0 ? '+' : '-'}${Math.floor(distance / 60)}${minutes}`;
}
