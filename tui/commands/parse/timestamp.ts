import { parseTimeOrAge } from '../../../proto/shared/text/parse-time.ts';

/**
 * Converts user input, such as a date or `2h` (two hours before `now`), to RFC 3339. Undefined if
 * it is not a time.
 */
export function parseTimestamp(typed: string, now: number): string | undefined {
  const ms = parseTimeOrAge(typed, now);
  return ms === undefined ? undefined : new Date(ms).toISOString();
}

const earliestMs = Date.UTC(2000, 0);
const yearMs = 366 * 24 * 3_600_000;

/**
 * Converts a Unix time in seconds or ms to RFC 3339. Returns `undefined` unless it lies between
 * 2000 and a year from now.
 */
export function parseUnixTime(digits: string, now = Date.now()): string | undefined {
  const ms = [Number(digits) * 1000, Number(digits)].find(
    (each) => each >= earliestMs && each <= now + yearMs,
  );
  return ms === undefined ? undefined : new Date(ms).toISOString().replace('.000Z', 'Z');
}
