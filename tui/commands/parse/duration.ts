import { parseDurationMs } from '../../../proto/shared/text/parse-time.ts';
import { usageError } from '../command-error.ts';

/** Parses a duration such as `30s`, `5m`, `1h30m`, `250ms`, `2d` or `0` to whole milliseconds. */
export function parseDuration(text: string): number {
  const ms = parseDurationMs(text);
  if (ms === undefined) {
    throw usageError(`"${text}" is not a duration; write it like 30s, 5m, 2h or 250ms.`);
  }
  if (ms === Number.POSITIVE_INFINITY) {
    throw usageError(`"${text}" is too long.`);
  }
  return ms;
}
