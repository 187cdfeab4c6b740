// The findings about `--rate-per-key`. cause-definition.ts explains a row.

import { defineQueueCause } from '../cause-definition.ts';
import { formatAge, formatCount, keyWords } from '../format-text.ts';
import { deliveryLimitOf } from './delivery-limits.ts';
import { allowedWait } from './finding-tolerances.ts';

/** A forgotten key is reported for this long. */
const forgottenMs = 3_600_000;

function waitingText({ keyReady, ready }: { keyReady: number; ready: number }): string {
  const all = ready > keyReady ? ` (${formatCount(ready)} of all keys)` : '';
  return `${formatCount(keyReady)} waiting${all}`;
}

export const keyRateLimitedRow = defineQueueCause({
  cause: 'key_rate_limited',
  meaning:
    '`--rate-per-key` keeps ready messages back. `key` is the key with the most such messages among up to 1,000 keys, and `keyReady` is their number.',
  find(health) {
    const { symptoms, counts, options } = health;
    if (!symptoms.exhaustedKey || deliveryLimitOf(health) !== 'ratePerKey') {
      return undefined;
    }
    const { message, keyReady, opensInMs } = symptoms.exhaustedKey;
    const key = symptoms.keys?.[message] || undefined;
    const ratePerKey = options.ratePerKey ?? '';
    return { facts: { ready: counts.ready, ratePerKey, message, key, keyReady, opensInMs } };
  },
  facts: {
    ready: 'public',
    ratePerKey: 'public',
    message: 'public',
    key: 'private',
    keyReady: 'public',
    opensInMs: 'public',
  },
  countedBy: 'ready',
  allowance: () => allowedWait,
  sentence: (facts) =>
    `${keyWords(facts)} has used up --rate-per-key ${facts.ratePerKey}, ${waitingText(facts)}.`,
  details: ({ opensInMs = 0 }) =>
    opensInMs < 1_000 ? [] : [`Its next message can be delivered in ${formatAge(opensInMs)}.`],
  title: 'A key has used up its rate',
  short: (facts) => `${keyWords(facts)} is limited to ${facts.ratePerKey}, ${waitingText(facts)}.`,
  summary: ({ key }) => `${key ? `key "${key}"` : 'a key'} has used up its rate`,
  effect: 'late',
  advise: ({ own }) => ({
    look: own('info'),
    text: 'Wait, or raise --rate-per-key.',
    key: ['options', 'raises the rate per key', 'ratePerKey'],
  }),
});

export const keyRatesCutRow = defineQueueCause({
  cause: 'key_rates_cut',
  meaning:
    'Within the last hour, the partition had more than `max` keys with a [rate per key](../queues.md#limit-a-customer), and forgot the deliveries of a key of this queue.',
  since: 'the last such key',
  find({ symptoms: { keyRatesCut: cut }, now }) {
    if (!cut || now - cut.since >= forgottenMs) {
      return undefined;
    }
    return { since: cut.since, facts: { partition: cut.partition, max: cut.max } };
  },
  facts: { partition: 'public', max: 'public' },
  sentence: ({ max }) =>
    `Over ${formatCount(max)} keys in one partition: the least recently used can exceed --rate-per-key.`,
  details: () => ['The keys of other queues and subscriptions in that partition count too.'],
  title: 'Too many keys with a rate',
  effect: 'forgettingRates',
  advise: ({ own }) => ({
    look: own('info'),
    text: 'Shorten the period of --rate-per-key, or use fewer keys.',
    key: ['options', 'shortens the period of the rate per key', 'ratePerKey'],
  }),
});
