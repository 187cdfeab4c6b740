const durationUnits = [
  ['d', 24 * 3600_000],
  ['h', 3600_000],
  ['m', 60_000],
  ['s', 1000],
  ['ms', 1],
] as const;

/** Formats milliseconds as a user would type them: `90000` → `1m30s`. */
export function durationText(ms: number): string {
  let rest = Math.round(ms);
  let text = '';
  for (const [unit, size] of durationUnits) {
    const amount = Math.floor(rest / size);
    rest -= amount * size;
    if (amount > 0) text += `${amount}${unit}`;
  }
  return text === '' ? '0s' : text;
}

/** Formats the time since an instant for a table, or with `sign` -1 until it. From an hour on, it has no seconds. */
export function ageText(instant: string | undefined, sign: 1 | -1 = 1): string {
  const ms = Math.max(0, sign * (Date.now() - Date.parse(instant ?? '')));
  const unit = ms < 3600_000 ? 1000 : 60_000;
  return instant === undefined ? '' : durationText(Math.round(ms / unit) * unit);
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

/** Formats a rate, with one decimal below 10. */
export function rateText(perSecond: number): string {
  const text = perSecond.toFixed(perSecond < 10 ? 1 : 0);
  return text === '0.0' ? '0' : text;
}

/** Formats a count with its noun in singular or plural: `1 message`, `3 messages`. */
export const countText = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Formats an ISO time. Commands print it unchanged, and the screen shows it relative to now. */
export type TimeText = (instant: string) => string;

/** A rate that suits slow devices too: `12/s`, `3/min`. Empty below one message in two minutes. */
export function paceText(perSecond: number): string {
  if (perSecond >= 0.95) return `${Math.round(perSecond)}/s`;
  return perSecond * 60 < 0.5 ? '' : `${Math.round(perSecond * 60)}/min`;
}

/** Formats the time from send to ack: `median 12ms, p99 1.5s`. */
export const ackTimeText = ({ medianMs, p99Ms }: Record<'medianMs' | 'p99Ms', number>): string =>
  `median ${roughDuration(medianMs)}, p99 ${roughDuration(p99Ms)}`;

const roughDuration = (ms: number) => (ms >= 1000 && ms < 60_000 ? `${ms / 1000}s` : durationText(ms));
