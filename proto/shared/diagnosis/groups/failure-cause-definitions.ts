// The failures of a queue or subscription: messages are refused, or their delivery fails. The worst
// comes first. cause-definition.ts explains a row.

import { limits } from '../../../limits.ts';
import { fillerText } from '../../../quotas.ts';
import {
  type Advice,
  type AdviceInput,
  type CauseFacts,
  defineQueueCause,
} from '../cause-definition.ts';
import { noLeaderRow, tooFewReplicasRow } from '../cluster/replica-causes.ts';
import { checkNodesAdvice } from '../cluster/unhealthy-node-causes.ts';
import { commonestError, isThrottling } from '../error-pattern.ts';
import {
  capitalized,
  deadLetterCountText,
  errorPhrase,
  formatAge,
  formatCount,
  fullQuotaText,
  splitFirstSentence,
  webhookStopText,
} from '../format-text.ts';
import { deliverableCounts, waitingFacts, waitingText } from './count-waiting-messages.ts';
import { deadLettersFullRow } from './dead-letter-limit-causes.ts';
import {
  deadErrorOf,
  failedPercent,
  hasFailures,
  isLeaseExpiryError,
  lateAcksEndedMs,
  lateAcksOf,
  movedCount,
  recentDeadMs,
} from './failed-attempt-rules.ts';
import { adviseOnFailures, throttlingAdvice } from './failure-advice.ts';
import { allowedFailures } from './finding-tolerances.ts';
import { changeFacts } from './load-change-facts.ts';
import { allowedLosses } from './lost-messages.ts';
import { adviseOnNotMoved, notMovedText } from './unmoved-dead-letter-advice.ts';

/**
 * A time with a tenth of a second, because two times that differ by less than a second may stand
 * side by side.
 */
const secondsWords = (ms: number): string =>
  ms < 600_000 ? `${Math.round(ms / 100) / 10}s` : formatAge(ms);

/** A part of some messages. Of fewer than 100, it is a count and no percentage. */
const partWords = (percent: number, total: number): string =>
  total < 100 ? `${Math.round((percent * total) / 100)}` : `${percent}%`;

type Full = {
  since: number | undefined;
  facts: { limit: string; used?: number; max?: number; overflow?: string };
};

function leaderlessText({ partition, elected }: CauseFacts): string {
  return elected
    ? `${elected} is elected, but partition ${partition} has too few replicas.`
    : `partition ${partition} cannot accept or deliver messages.`;
}

function fullText({ limit, used = 0, max = 0, overflow }: Full['facts']): string {
  if (limit === 'disk') {
    return 'new messages are refused.';
  }
  const amount = `${formatCount(used)} of ${formatCount(max)} ${limit === 'maxBytes' ? 'bytes' : 'messages'}`;
  const effect = overflow === 'reject' ? 'new messages are refused' : 'the oldest are dropped';
  return `${amount}, so ${effect}.`;
}

function lateAcksText({
  lateAcks,
  runMs,
  leaseMs,
}: Record<'lateAcks' | 'runMs' | 'leaseMs', number>): string {
  const times = `take up to ${secondsWords(runMs)}, but the lease ends after ${secondsWords(leaseMs)}`;
  return `${times}, so ${formatCount(lateAcks)} acks came late.`;
}

function failingText({ retrying, failedPercent, error }: CauseFacts): string {
  const amounts = [
    failedPercent && `${failedPercent}% of recent attempts failed`,
    retrying && `${formatCount(Number(retrying))} waiting for a retry`,
  ];
  return `${error ? `${errorPhrase(String(error))}. ` : ''}${amounts.filter(Boolean).join(', ')}.`;
}

const isRedirect = (error = ''): boolean => /^HTTP 30[12378]$/.test(error);

function outageText({ error, location }: { error: string; location?: string | undefined }): string {
  return isRedirect(error) ? `${error}, a redirect${location ? ` to ${location}` : ''}` : error;
}

function adviseOnOutage({ facts, own }: AdviceInput): Advice {
  const look = own('info');
  const error = String(facts.error);
  if (isRedirect(error)) {
    return {
      look,
      text: 'Set the new URL with --webhook, because webhooks follow no redirects.',
      key: ['options', 'sets the new URL', 'webhook'],
      keyHint: 'Webhooks follow no redirects.',
    };
  }
  if (isThrottling(error)) {
    return { ...throttlingAdvice, look, more: undefined };
  }
  return { look, text: 'Repair the target, and delivery continues by itself.' };
}

export const failureRows = [
  defineQueueCause({
    cause: 'no_leader',
    meaning:
      'No partition leader responds within 3 s. `elected` names a leader that waits for replicas.',
    find: ({ symptoms: { noLeader } }) => noLeader && { facts: { ...noLeader } },
    facts: { partition: 'public', elected: 'public' },
    sentence: (facts) => `No leader${facts.elected ? ' yet' : ''}: ${leaderlessText(facts)}`,
    title: 'No leader',
    short: (facts) => (facts.elected ? leaderlessText(facts) : capitalized(leaderlessText(facts))),
    effect: 'unavailable',
    advise: () => noLeaderRow.advise({}),
    edge: 'in',
    lacks: () => 'copies',
  }),
  defineQueueCause({
    cause: 'not_enough_copies',
    meaning: 'Too few replicas are in sync.',
    since: 'the loss of a replica',
    find: ({ symptoms: { lacksCopies } }) =>
      lacksCopies && { since: lacksCopies.since, facts: { partition: lacksCopies.partition } },
    facts: { partition: 'public' },
    sentence: ({ partition }) =>
      `Not enough replicas: partition ${partition} refuses new messages.`,
    title: 'Not enough replicas',
    short: ({ partition }) => `Partition ${partition} refuses new messages.`,
    effect: 'unavailable',
    advise: () => tooFewReplicasRow.advise({}),
    edge: 'in',
    lacks: () => 'copies',
  }),
  defineQueueCause({
    cause: 'full',
    meaning: "The disk is full, or an average message would exceed the queue's limit.",
    since: 'the last accepted message, or the full disk',
    find({ symptoms: { diskFull, full }, options, isSubscription }): Full | undefined {
      if (diskFull) {
        return { since: diskFull.since, facts: { limit: 'disk' } };
      }
      if (full === undefined) {
        return undefined;
      }
      const { since, limit, used, max } = full;
      const overflow = isSubscription || options.dropOldest ? 'drop-oldest' : 'reject';
      return { since, facts: { limit, used, max, overflow } };
    },
    facts: { limit: 'public', used: 'public', max: 'public', overflow: 'public' },
    allowance: ({ overflow }) => (overflow === 'drop-oldest' ? allowedLosses : undefined),
    sentence: (facts) => `Full${facts.limit === 'disk' ? ' disk' : ''}: ${fullText(facts)}`,
    title: 'Full',
    short: (facts) =>
      facts.limit === 'disk' ? capitalized(fullText(facts)) : `It holds ${fullText(facts)}`,
    summary: ({ limit }) =>
      limit && `at the limit of --max-${limit === 'maxBytes' ? 'bytes' : 'length'}`,
    effect({ limit, overflow }) {
      if (limit === 'disk') {
        return 'unavailable';
      }
      return overflow === 'drop-oldest' ? 'dropping' : 'full';
    },
    role: 'overflow',
    heading: ({ limit }) =>
      limit === 'disk' ? { kind: 'disk_full', title: 'A disk is full' } : undefined,
    advise({ facts: { limit, used = 0, max = 0 }, own }) {
      if (limit === 'disk') {
        const text = 'Make room on the disk: chasqui cluster status says what fills it.';
        return { ...checkNodesAdvice(text), alsoLook: ['cluster', 'events'] };
      }
      const isBytes = limit === 'maxBytes';
      const doubled = Math.min(
        2 * Math.max(max, used),
        isBytes ? limits.maxBytesMax : limits.maxLengthMax,
      );
      const command = own('update', isBytes ? '--max-bytes' : '--max-length', String(doubled));
      return {
        look: own('info'),
        text: 'Raise the limit, or work off the backlog.',
        repair: { command, isSafe: true, isForScripts: true },
        key: ['options', 'raises the limit', isBytes ? 'maxBytes' : 'maxLength'],
      };
    },
    edge: 'in',
    lacks: ({ limit }) => (limit === 'disk' ? 'disk' : undefined),
  }),
  defineQueueCause({
    cause: 'quota_full',
    meaning:
      "The [quota](../quotas.md) of the queue's or topic's owner is full. `--sort trouble` ignores this cause.",
    since: 'the full quota',
    find({ symptoms: { quotaFull } }) {
      if (quotaFull === undefined) {
        return undefined;
      }
      const { since, user, max, filler, dropped } = quotaFull;
      return {
        since,
        facts: { user, max, stored: filler?.stored, largest: fillerText(filler), dropped },
      };
    },
    facts: {
      user: 'public',
      max: 'public',
      stored: 'public',
      largest: 'public',
      dropped: 'public',
    },
    sentence: ({ user, largest, dropped }) => fullQuotaText(user, largest, dropped),
    title: 'A quota is full',
    short: ({ largest, dropped }) =>
      dropped === undefined
        ? `New messages are refused (largest part of the quota: ${largest}).`
        : `The quotas of all members are full, so the group has dropped its ${dropped} oldest messages.`,
    effect: 'overQuota',
    heading: ({ user }) => ({ title: `The quota of ${user} is full`, names: { user } }),
    advise: ({ facts: { user, stored } }) => ({
      look: ['user', 'info', user],
      text:
        stored === 'results'
          ? 'Lower the --keep-results of the queue that fills the quota, or raise the quota.'
          : 'Consume or purge the messages that fill the quota, or raise it.',
    }),
  }),
  deadLettersFullRow,
  defineQueueCause({
    cause: 'webhook_stopped',
    meaning: 'The webhook has [lost its permissions](../webhooks.md#keep-a-webhook-running).',
    find: ({ symptoms: { webhookStopped } }) => webhookStopped && { facts: webhookStopped },
    facts: { owner: 'public', setBy: 'public', endedToken: 'public' },
    sentence: (facts) => `Webhook stopped: ${webhookStopText(facts)}`,
    title: 'Webhook stopped',
    short(facts) {
      const [problem] = splitFirstSentence(webhookStopText(facts));
      return facts.setBy ? problem : capitalized(problem);
    },
    effect: 'notPushed',
    advise: ({ own }) => ({
      look: own('info'),
      text: 'Restore the permission that the webhook needs, or set its URL again.',
      key: ['options', 'sets the URL again', 'webhook'],
      keyHint: 'First check that you trust it.',
    }),
  }),
  defineQueueCause({
    cause: 'webhook_down',
    meaning: "The webhook's [target is down](../webhooks.md#while-the-target-is-down).",
    since: 'the start of the outage',
    find(health) {
      const { webhookDown, changes } = health.symptoms;
      if (webhookDown === undefined) {
        return undefined;
      }
      const { since, host, error, location } = webhookDown;
      return { since, facts: { host, error, location, ...deliverableCounts(health), ...changes } };
    },
    facts: {
      host: 'public',
      error: 'public',
      location: 'private',
      ...waitingFacts,
      ...changeFacts,
    },
    countedBy: 'ready',
    sentence: (facts) =>
      `Webhook down: ${outageText(facts)}. ${waitingText(facts)} for ${facts.host}.`,
    title: 'A webhook target is down',
    short: (facts) => `${waitingText(facts)}, because the requests fail: ${outageText(facts)}.`,
    effect: 'notPushed',
    role: 'shared',
    heading: ({ host, error }) => ({
      title: `The webhook target ${host} ${isRedirect(error) ? 'redirects' : 'is down'}`,
      names: { host },
    }),
    advise: adviseOnOutage,
  }),
  defineQueueCause({
    cause: 'dead_not_moved',
    meaning:
      'Dead letters [cannot be moved](../dead-letters.md#when-dead-letters-cannot-be-moved).',
    find: ({ symptoms: { notMoved } }) => notMoved && { facts: { ...notMoved } },
    facts: { target: 'public', reason: 'public' },
    sentence: ({ target, reason }) =>
      `Dead letters cannot move to ${target}: ${notMovedText(reason)}.`,
    title: 'Dead letters cannot move',
    short: ({ target, reason }) => `They cannot move to ${target}: ${notMovedText(reason)}.`,
    effect: 'failing',
    advise: adviseOnNotMoved,
    edge: 'dead',
  }),
  defineQueueCause({
    cause: 'lease_too_short',
    meaning:
      'Leases expire before their acks or SQS deletes arrive. `runMs` is the slowest of these jobs. The cause is fine after a minute without a late ack or a retry.',
    find(health) {
      const facts = lateAcksOf(health);
      const extraFacts = { queueLeaseMs: health.options.leaseMs, ageMs: lateAcksEndedMs(health) };
      return facts && { facts: { ...facts, ...extraFacts } };
    },
    facts: {
      lateAcks: 'public',
      runMs: 'public',
      leaseMs: 'public',
      queueLeaseMs: 'public',
      ageMs: 'public',
    },
    isHarmless: ({ ageMs }) => ageMs !== undefined,
    allowance: () => allowedFailures(),
    sentence: (facts) => `Jobs outlast their lease: they ${lateAcksText(facts)}`,
    title: 'Jobs outlast their lease',
    short: (facts) => `Jobs ${lateAcksText(facts)}`,
    effect: 'failing',
    role: 'longJob',
    advise({ facts: { runMs = 0, queueLeaseMs = 0 }, own }) {
      if (queueLeaseMs > runMs) {
        const text = 'Raise the lease or visibility timeout in the workers that set their own.';
        return { look: own('info'), text, more: "The queue's lease is long enough." };
      }

      const seconds = Math.ceil(Math.min(2 * runMs, limits.leaseMsMax) / 1_000);
      return {
        look: own('info'),
        text: 'Raise the lease or visibility timeout, also in workers that set their own.',
        more: 'Until then, such jobs may run twice.',
        repair: { command: own('update', '--lease', `${seconds}s`), isSafe: true },
        key: ['options', 'raises the lease', 'lease'],
        keyHint: 'Workers that set their own lease or visibility timeout must raise it too.',
      };
    },
    mayFollowFrom: () => true,
  }),
  defineQueueCause({
    cause: 'failing',
    meaning:
      'At least 10 % of the [recent attempts](../why.md#samples-and-counts) failed, or more than `--allow-failures`. The cause lasts while a failed message waits, and for a minute after the last retry was scheduled. `error` is the most common error of 20 messages.',
    find(health) {
      if (!hasFailures(health)) {
        return undefined;
      }
      const { retrying = 0, symptoms } = health;
      const percent = failedPercent(symptoms);
      const error = commonestError(
        symptoms.tries?.flatMap((one) => one.errors).filter(Boolean) ?? [],
      );
      if (isLeaseExpiryError(error) && lateAcksOf(health)) {
        return undefined;
      }
      return {
        facts: {
          retrying,
          failedPercent: percent >= 0 ? percent : undefined,
          error: error || undefined,
        },
      };
    },
    facts: { retrying: 'public', failedPercent: 'public', error: 'private' },
    countedBy: 'retrying',
    allowance: () => allowedFailures(),
    sentence: (facts) => `Failing: ${failingText(facts)}`,
    title: 'Failing',
    short: (facts) => failingText(facts),
    summary: () => undefined,
    effect: 'failing',
    advise: (input) => adviseOnFailures('retrying', input),
    mayFollowFrom: (_, { error }) => isLeaseExpiryError(error),
  }),
  defineQueueCause({
    cause: 'dead_letters',
    meaning:
      'The queue has dead letters, or has moved some to the queue `deadTo`. `error` is the most common error of 100 dead letters, and `errorPercent` is its share if there are others. The cause is fine once the newest is an hour old.',
    since: 'the newest dead letter',
    find(health) {
      const { counts, symptoms, now } = health;
      const moved = movedCount(symptoms);
      const dead = counts.dead + moved;
      if (dead === 0) {
        return undefined;
      }
      const since = symptoms.lastDead?.since;
      const ageMs = now - (since ?? now);
      const { error, errorPercent, lastError } = deadErrorOf(symptoms, dead);
      const left = { moved: moved || undefined, deadTo: symptoms.moved?.[0]?.target };
      const extraFacts = {
        ageMs: ageMs >= recentDeadMs ? ageMs : undefined,
        lateAcks: lateAcksOf(health)?.lateAcks,
      };
      return { since, facts: { dead, error, errorPercent, lastError, ...left, ...extraFacts } };
    },
    facts: {
      dead: 'public',
      error: 'private',
      errorPercent: 'private',
      lastError: 'private',
      moved: 'public',
      deadTo: 'public',
      ageMs: 'public',
      lateAcks: 'public',
    },
    isHarmless: ({ ageMs }) => ageMs !== undefined,
    countedBy: 'dead',
    allowance: () => allowedFailures(),
    sentence({ dead, error, errorPercent, lastError, deadTo }) {
      const letters = deadLetterCountText(dead, deadTo);
      const newest = lastError ? ` The newest error: ${errorPhrase(lastError)}.` : '';
      const share = errorPercent
        ? `, ${partWords(errorPercent, dead)} of them with this error`
        : '';
      return `${error ? `${letters}${share}: ${errorPhrase(error)}` : letters}.${newest}`;
    },
    title: 'Dead letters',
    effect: 'failing',
    advise: (input) => adviseOnFailures('dead', input),
    edge: 'dead',
    example: 'dead',
  }),
];
