import type { SubscriptionStart } from '../../http/subscriptions.ts';
import { parseTimeOrAge } from './parse-time.ts';

const offsets = /^\d+:\d+(?:,\d+:\d+)*$/;

export const startRule =
  'latest, earliest, a time like 2030-01-31T12:00:00Z, 2h for two hours ago, or offsets like 3:1200,4:0';

/** Parses a subscription's start position, as `startRule` describes it. Undefined if invalid. */
export function parseStartPosition(typed: string, now: number): SubscriptionStart | undefined {
  if (typed === 'latest' || typed === 'earliest') {
    return typed;
  }
  if (offsets.test(typed)) {
    const pairs = typed.split(',').map((pair) => pair.split(':') as [string, string]);
    return {
      offsets: Object.fromEntries(pairs.map(([partition, offset]) => [partition, Number(offset)])),
    };
  }

  const ms = parseTimeOrAge(typed, now);
  return ms === undefined ? undefined : { time: new Date(ms).toISOString() };
}
