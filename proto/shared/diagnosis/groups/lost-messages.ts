// The findings about messages that expire or are dropped. cause-definition.ts explains a row.

import { sumOf } from '../../sum.ts';
import { defineQueueCause } from '../cause-definition.ts';
import { formatAge, formatCount } from '../format-text.ts';
import {
  isMoving,
  unservedCounts,
  unservedWait,
  waitingCount,
  waitingFacts,
  waitingText,
} from './count-waiting-messages.ts';
import { isLosingMessages } from './failed-attempt-rules.ts';
import { allowedFailures } from './finding-tolerances.ts';

/** A leader forgets its counts of expired and dropped messages this long after the last one. */
export const lossRememberedMs = 3_600_000;

const messages = (count: number) => `${formatCount(count)} message${count === 1 ? '' : 's'}`;

/** A message is about to expire once it has waited for this share of its time. */
export const expiringShare = 0.8;

/** While no worker takes messages, all waiting ones are at risk. */
export const allowedLosses = allowedFailures((health) =>
  isMoving(health) ? 0 : waitingCount(unservedCounts(health)),
);

export const expiringRow = defineQueueCause({
  cause: 'expiring',
  meaning:
    'A ready message expires soon: with a TTL of ten minutes, the oldest has waited for eight.',
  since: 'the oldest ready message',
  find(health) {
    const { options, symptoms, now } = health;
    const since = unservedWait(health)?.since;
    if (since === undefined) {
      return undefined;
    }

    const byOption = options.ttlMs ? since + options.ttlMs : Infinity;
    const expiresAt = Math.min(byOption, symptoms.nextExpiry?.since ?? Infinity);
    if (now - since < expiringShare * (expiresAt - since)) {
      return undefined;
    }
    return {
      since,
      facts: { ...unservedCounts(health), expiresInMs: Math.max(0, expiresAt - now) },
    };
  },
  facts: { ...waitingFacts, expiresInMs: 'public' },
  allowance: () => allowedLosses,
  countedBy: 'ready',
  sentence: (facts) =>
    `About to expire: ${waitingText(facts)}, the first expires in ${formatAge(facts.expiresInMs)}.`,
  title: 'About to expire',
  short: (facts) => `${waitingText(facts)}, the first expires in ${formatAge(facts.expiresInMs)}.`,
  summary: () => 'messages reach their time to live',
  effect: 'expiring',
  role: 'overflow',
  advise: ({ own }) => ({
    look: own('info'),
    text: 'Consume the messages, or raise the time to live.',
    key: ['options', 'raises the time to live', 'ttl'],
  }),
});

const isMostlyDropped = ({ expired = 0, dropped = 0 }): boolean => dropped > expired;

export const lostMessagesRow = defineQueueCause({
  cause: 'messages_lost',
  meaning:
    'Messages or dead letters expired, or a size limit dropped them, within the last hour. The counts reset after an hour without a loss, and with a new leader. For a minute after a waiting message was lost, the cause warns and `ongoing` is 1, unless `full` or `expiring` is reported.',
  since: 'the latest loss',
  find(health) {
    const { lost = [], full } = health.symptoms;
    if (lost.length === 0) {
      return undefined;
    }
    const sum = (name: 'expired' | 'dropped') => sumOf(lost, (one) => one[name]);
    const since = Math.max(...lost.map(({ lastAt }) => lastAt));
    const ongoing = isLosingMessages(health) && !full && !expiringRow.find(health) ? 1 : undefined;
    return { since, facts: { expired: sum('expired'), dropped: sum('dropped'), ongoing } };
  },
  facts: { expired: 'public', dropped: 'public', ongoing: 'public' },
  isHarmless: ({ ongoing }) => !ongoing,
  allowance: () => allowedFailures(),
  sentence({ expired, dropped }, { ageMs = 0 }) {
    const parts = [
      expired > 0 && `${messages(expired)} expired`,
      dropped > 0 && `${messages(dropped)} dropped at a size limit`,
    ];
    return `Deleted: ${parts.filter(Boolean).join(' and ')}, the last ${formatAge(ageMs)} ago.`;
  },
  title: 'Messages expired or were dropped',
  summary: (facts) =>
    isMostlyDropped(facts) ? 'at a size limit' : 'messages reach their time to live',
  effect: (facts) => (isMostlyDropped(facts) ? 'dropping' : 'expiring'),
  role: 'overflow',
  advise({ facts, own }) {
    const limit = isMostlyDropped(facts) ? 'size limit' : 'time to live';
    return {
      look: own('info'),
      text: `If messages must wait longer, as in an outage, raise the ${limit}.`,
      key: ['options', `raises the ${limit}`, isMostlyDropped(facts) ? 'maxLength' : 'ttl'],
    };
  },
});
