// The warnings about a queue or subscription: messages wait, or a limit is reached. The worst comes
// first, and the limit of the whole backlog stands before the waits of single keys.
// cause-definition.ts explains a row.

import { type Advice, defineQueueCause } from '../cause-definition.ts';
import type { HealthProblem } from '../cluster/node-problems.ts';
import { formatAge, formatCount, formatRunTime, keyWords } from '../format-text.ts';
import { blockedKeyRow } from './blocked-key-cause.ts';
import {
  deliverableCounts,
  unservedCounts,
  waitingCount,
  waitingFacts,
  waitingText,
} from './count-waiting-messages.ts';
import { deadLettersFillingRow } from './dead-letter-limit-causes.ts';
import { deliveryLimitOf, isDeliveryStopped, isRateLimited } from './delivery-limits.ts';
import { allowedWait, chosenWait } from './finding-tolerances.ts';
import { isConsumed } from './health-facts.ts';
import { keyRateLimitedRow, keyRatesCutRow } from './key-rate-causes.ts';
import { changeFacts } from './load-change-facts.ts';
import { changeLines } from './load-change-text.ts';
import { expiringRow } from './lost-messages.ts';
import { onHoldRow } from './on-hold-cause.ts';
import { withPostponeOffer } from './postpone-advice.ts';
import { keptIdsCutRow, resultsCutRow } from './results-cut-causes.ts';
import { fallingBehindRow, waitsForNodeRow } from './throughput-causes.ts';
import { adviseOnLongLease, adviseOnNoConsumers, freeSlotsOf } from './wait-advice.ts';

const deadlockMs = 5_000;

/** Only a store that hangs can keep a worker waiting for longer than its lease. */
const hangs = ({ kind }: HealthProblem): boolean => kind === 'store_hung';

function keyLimitText({ max, cancelled }: { max: number; cancelled?: number | undefined }): string {
  const jobs = cancelled
    ? ` leased, with ${formatCount(cancelled)} cancelled but not stopped yet`
    : ' leased';
  return `${formatCount(max)}${jobs}, so its other messages wait.`;
}

export const warningRows = [
  waitsForNodeRow,
  defineQueueCause({
    cause: 'paused',
    meaning:
      'The queue is paused, and messages are ready or [runnable](../postponing-and-holds.md#postponing).',
    since: 'the oldest message',
    find(health) {
      const facts = deliverableCounts(health);
      return health.paused && waitingCount(facts) > 0
        ? { since: health.oldestAt, facts }
        : undefined;
    },
    facts: waitingFacts,
    countedBy: 'ready',
    allowance: () => allowedWait,
    sentence: (facts) => `Paused, ${waitingText(facts)}.`,
    title: 'Paused',
    short: (facts) => `${waitingText(facts)}.`,
    effect: 'late',
    role: 'afterFailures',
    advise: ({ own }) => ({
      look: own('info'),
      // A queue is often paused because its workers fail.
      text: 'Check that the workers are ready.',
      repair: { command: own('resume'), isSafe: false, isForScripts: true },
      key: ['resume', 'resumes delivery'],
    }),
  }),
  defineQueueCause({
    cause: 'webhook_waiting',
    meaning:
      'The node has no free [connection](../webhooks.md#connections-of-a-node) for the webhook.',
    find(health) {
      const { webhookWaiting } = health.symptoms;
      const waiting = deliverableCounts(health);
      return webhookWaiting && waitingCount(waiting) > 0
        ? { facts: { ...webhookWaiting, ...waiting } }
        : undefined;
    },
    facts: { node: 'public', max: 'public', ...waitingFacts },
    countedBy: 'ready',
    allowance: () => allowedWait,
    sentence: ({ node, max, ...facts }) =>
      `Webhook waits for a connection: all ${formatCount(max)} on ${node} are in use. ${waitingText(facts)}.`,
    title: 'Webhooks wait for a connection',
    short: (facts) =>
      `${waitingText(facts)}: all ${formatCount(facts.max)} webhook connections of ${facts.node} are in use.`,
    effect: 'late',
    role: 'shared',
    advise: ({ own }) => ({
      look: ['cluster', 'events'],
      alsoLook: own('info'),
      text: 'Repair the slow targets, or raise --webhook-connections.',
    }),
  }),
  defineQueueCause({
    cause: 'dead_letters_wait',
    meaning:
      'The queue has no consumers, and its oldest message is a dead letter of another queue. The cause is listed last while that queue reports the dead letters.',
    since: 'the oldest message',
    find(health) {
      const { oldestAt, symptoms } = health;
      const waiting = unservedCounts(health);
      if (!symptoms.holdsDeadLetters || waitingCount(waiting) === 0 || isConsumed(health)) {
        return undefined;
      }
      // Only a leader that has seen the letters move reports them. After a restart, this queue must
      // do that.
      return {
        since: oldestAt,
        facts: { ...waiting, arrivedAt: symptoms.lastSend?.since },
      };
    },
    facts: { ...waitingFacts, arrivedAt: 'public' },
    isHarmless: ({ arrivedAt }) => arrivedAt !== undefined,
    allowance: () => chosenWait,
    countedBy: 'ready',
    sentence: (facts) => `Holds dead letters of other queues: ${waitingText(facts)}.`,
    title: 'Moved dead letters wait',
    short: (facts) => `${waitingText(facts)}.`,
    effect: 'parked',
    advise: ({ own }) => ({
      look: own('browse'),
      text: 'Fix the error that their headers name, and then move them back to their source.',
    }),
  }),
  defineQueueCause({
    cause: 'no_consumers',
    meaning:
      'Messages are ready or [runnable](../postponing-and-holds.md#postponing), but no consumer waits, has a lease, or has acked within 5 s. Leases do not count after all workers have been silent for 30 s, or for twice the longest recent job if that is longer.',
    since: 'the oldest message',
    find(health) {
      const { counts, oldestAt, symptoms, now } = health;
      if (symptoms.holdsDeadLetters || deliveryLimitOf(health) === 'hold') {
        return undefined;
      }
      const waiting = unservedCounts(health);
      if (waitingCount(waiting) === 0 || isConsumed(health)) {
        return undefined;
      }
      const { leased } = counts;
      const silence =
        leased && symptoms.contact ? { leased, silentMs: now - symptoms.contact.since } : undefined;
      return { since: oldestAt, facts: { ...waiting, ...silence } };
    },
    facts: { ...waitingFacts, leased: 'public', silentMs: 'public' },
    countedBy: 'ready',
    allowance: () => allowedWait,
    sentence: (facts, { ageMs }) =>
      `No consumers, ${waitingText(facts)}${ageMs === undefined ? '' : `, oldest ${formatAge(ageMs)}`}.`,
    details({ leased, silentMs }) {
      if (leased === undefined) {
        return [];
      }
      const messages = leased === 1 ? '1 message is' : `${formatCount(leased)} messages are`;
      return [
        `${messages} leased, but no worker has polled or settled for ${formatAge(silentMs!)}.`,
      ];
    },
    namesCulprit: ({ leased }) => leased !== undefined,
    title: 'No consumers',
    short: (facts) => `${waitingText(facts)}.`,
    effect: 'late',
    role: 'shared',
    advise: adviseOnNoConsumers,
    mayFollowFrom: (problem, { leased }) => hangs(problem) && leased !== undefined,
  }),
  defineQueueCause({
    cause: 'deadlock',
    meaning:
      'A sender waits for a ready message, while others are leased and none was acked for 5 s. The workers are slow, or their [jobs wait for other jobs](../results.md#flows).',
    since: 'the oldest delivery',
    find(health) {
      const { symptoms, now } = health;
      const { awaited, held, lastAck } = symptoms;
      if (!awaited || !held || isDeliveryStopped(health) || isRateLimited(health)) {
        return undefined;
      }
      if (now - Math.max(held.since, lastAck?.since ?? 0) < deadlockMs) {
        return undefined;
      }
      return {
        since: held.since,
        facts: { awaited: awaited.message, consumer: held.consumer, message: held.message },
      };
    },
    facts: { awaited: 'public', consumer: 'public', message: 'public' },
    allowance: () => allowedWait,
    sentence: ({ awaited, message }, { ageMs }) =>
      `Possible deadlock: a caller waits for job ${awaited}, while job ${message} has run for ${formatAge(ageMs!)}.`,
    title: 'Possible deadlock',
    short: ({ awaited, message }) =>
      `A caller waits for job ${awaited}, while job ${message} still runs.`,
    effect: 'late',
    role: 'longJob',
    advise: ({ own }) => ({
      look: own('browse', '--state', 'leased'),
      text: 'If jobs wait for other jobs, use two queues.',
    }),
    example: 'leased',
    mayFollowFrom: () => true,
  }),
  defineQueueCause({
    cause: 'held_too_long',
    meaning:
      'A consumer has kept a message for twice the longest of these times: the lease, an SQS visibility timeout, and a recent job. `user` is set if the name of the worker is unknown. `freeSlots` is 0 if no consumer polls, and acks have stopped.',
    since: 'the delivery',
    find(health) {
      const { symptoms, options, now } = health;
      const { held, holders, contact, changesSinceHeld } = symptoms;
      const longestRunMs = contact?.longestRunMs || undefined;
      const usualMs = Math.max(options.leaseMs, held?.hiddenMs ?? 0, longestRunMs ?? 0);
      if (!held || now - held.since <= 2 * usualMs) {
        return undefined;
      }
      const { since, consumer, user, message, hiddenMs } = held;
      return {
        since,
        facts: {
          consumer,
          message,
          worker: holders?.[message],
          user,
          freeSlots: freeSlotsOf(health),
          hiddenMs,
          longestRunMs,
          ...changesSinceHeld,
        },
      };
    },
    facts: {
      consumer: 'public',
      message: 'public',
      worker: 'private',
      user: 'public',
      freeSlots: 'public',
      hiddenMs: 'public',
      longestRunMs: 'public',
      ...changeFacts,
    },
    allowance: () => chosenWait,
    sentence({ worker, user, consumer, message }, { ageMs }) {
      const holder = worker ?? (user ? `A worker of user ${user}` : consumer);
      return `${holder} has held ${message} for ${formatAge(ageMs!)}.`;
    },
    details(facts, { now }) {
      const usual = facts.longestRunMs
        ? [`The longest recent job took ${formatRunTime(facts.longestRunMs)}.`]
        : [];
      return [...usual, ...changeLines(facts, now, true)];
    },
    title: 'A worker holds a message too long',
    summary: ({ worker, user, consumer }) =>
      `${worker ?? (user || !consumer ? 'a worker' : consumer)} holds a message too long`,
    effect: 'late',
    role: 'longJob',
    advise: adviseOnLongLease,
    example: 'leased',
    mayFollowFrom: hangs,
  }),
  defineQueueCause({
    cause: 'key_at_limit',
    meaning:
      '`--max-leased-per-key` keeps messages back. `key` is the key with the most such messages.',
    find(health) {
      const { fullKey, keys, changes } = health.symptoms;
      if (!fullKey || deliveryLimitOf(health) !== 'maxLeasedPerKey') {
        return undefined;
      }
      const { message, max, cancelled } = fullKey;
      return { facts: { message, max, cancelled, key: keys?.[message] || undefined, ...changes } };
    },
    facts: {
      message: 'public',
      max: 'public',
      cancelled: 'public',
      key: 'private',
      ...changeFacts,
    },
    allowance: () => allowedWait,
    sentence: (facts) => `${keyWords(facts)} is at its limit of ${keyLimitText(facts)}`,
    details: (facts, { now }) => changeLines(facts, now),
    title: 'A key is at its limit',
    short: (facts) => `${keyWords(facts)} has ${keyLimitText(facts)}`,
    summary: ({ key }) => `${key ? `key "${key}"` : 'a key'} is at its limit`,
    effect: 'late',
    advise: ({ facts: { max }, own }) => ({
      look: own('browse', '--state', 'leased'),
      text: 'Check that more jobs of one key may run at once.',
      repair: {
        command: own('update', '--max-leased-per-key', String(2 * max)),
        isSafe: false,
        isForScripts: true,
      },
      key: ['options', 'raises the limit per key', 'maxLeasedPerKey'],
    }),
    mayFollowFrom: hangs,
  }),
  defineQueueCause({
    cause: 'rate_limited',
    meaning: '`--rate` keeps ready messages back.',
    find(health) {
      const { symptoms, counts, options, featureLevel } = health;
      const { ready } = counts;
      return deliveryLimitOf(health) === 'rate' && ready > 0
        ? { facts: { ready, rate: options.rate ?? '', ...symptoms.changes, featureLevel } }
        : undefined;
    },
    facts: { ready: 'public', rate: 'public', ...changeFacts, featureLevel: 'public' },
    countedBy: 'ready',
    allowance: () => allowedWait,
    sentence: ({ ready, rate }) => `Rate limit ${rate} is used up, ${formatCount(ready)} waiting.`,
    details: (facts, { now }) => changeLines(facts, now),
    title: 'Rate limit used up',
    short: ({ ready, rate }) => `The rate is limited to ${rate}, ${formatCount(ready)} waiting.`,
    effect: 'late',
    advise(input) {
      const advice: Advice = {
        look: input.own('info'),
        text: 'Wait, or raise the rate.',
        key: ['options', 'raises the rate', 'rate'],
      };
      return withPostponeOffer(advice, input);
    },
  }),
  keyRateLimitedRow,
  fallingBehindRow,
  onHoldRow,
  blockedKeyRow,
  expiringRow,
  deadLettersFillingRow,
  keyRatesCutRow,
  defineQueueCause({
    cause: 'dedup_full',
    meaning:
      'The partition has [forgotten dedup ids early](../unique-jobs.md#dedup-windows). `chasqui why` also reports this for a topic, with the facts `topic`, `keptMs` and `mayChange`.',
    since: 'the last such id',
    find: ({ symptoms: { forgetsIds: cut } }) =>
      cut && { since: cut.since, facts: { partition: cut.partition, earlyMs: cut.earlyMs } },
    facts: { partition: 'public', earlyMs: 'public' },
    sentence: ({ earlyMs }) =>
      `Too many dedup ids: they are forgotten ${formatAge(earlyMs)} early.`,
    title: 'Too many dedup ids',
    short: ({ earlyMs }) => `Dedup ids are forgotten ${formatAge(earlyMs)} early.`,
    effect: 'forgettingIds',
    advise: ({ own }) => ({
      look: own('info'),
      text: 'Shorten --dedup-window.',
      key: ['options', 'shortens the dedup window', 'dedupWindow'],
    }),
    edge: 'in',
  }),
  keptIdsCutRow,
  resultsCutRow,
];
