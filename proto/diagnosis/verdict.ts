// The rules that say why a queue or subscription is stuck. Causes and the names of facts are the contract.

import { type Filler, fillerText } from '../quotas.ts';
import { commonestError } from './error-pattern.ts';
import type { FailureCause } from './failure-causes.ts';

/** One finding about a queue or subscription. */
export interface Reason {
  /** A `Cause`. Newer nodes may know more. */
  readonly cause: string;
  /** When it began (RFC 3339), or null if that is not known. */
  readonly since: string | null;
  readonly facts: Readonly<Record<string, string | number>>;
  readonly sentence: string;
  /** For `failing` and `dead_letters`, if a comparison was asked for: the failures by cause, the commonest first. */
  readonly causes?: readonly FailureCause[];
}

/** Signs of trouble that the counts do not show. Each comes from one partition. Times are ms since 1970. */
export interface Symptoms {
  /** `elected` is a node that is up, but cannot begin to lead before enough copies answer. */
  noLeader?: { readonly partition: number; readonly elected?: string };
  lacksCopies?: { readonly partition: number; readonly since: number };
  diskFull?: { readonly since: number };
  full?: Fullness & { readonly since?: number | undefined };
  /** The full quota of the owner, or of the owner of a subscription's topic. The asked node adds it. */
  quotaFull?: FullQuota | undefined;
  webhookStopped?: WebhookStop;
  /** The webhook's target fails. `error` describes the latest failure. */
  webhookDown?: { readonly host: string; readonly error: string; readonly since: number };
  /** The webhook waits for a connection, because its node allows only `max` for all webhooks. */
  webhookWaiting?: { readonly node: string; readonly max: number };
  /** The oldest lease. `hiddenMs` is an SQS worker's visibility timeout, which is also its only way to pause a retry. */
  held?: { readonly consumer: string; readonly message: string; readonly since: number; readonly hiddenMs?: number };
  /** The workers that hold messages, by id. They stand apart from `held`, which every caller may see. */
  holders?: Readonly<Record<string, string>>;
  /** A ready message whose end a caller waits for. */
  awaited?: { readonly message: string };
  /** A failed message that holds back `blocks` later messages of its key. */
  blocked?: { readonly message: string; readonly attempts: number; readonly blocks: number };
  /** A leased message whose key has reached `maxLeasedPerKey`, while more messages of that key are ready. */
  fullKey?: { readonly message: string; readonly max: number; readonly hasIdleConsumers?: boolean };
  /** The keys of these two messages, by id. They stand apart, because an older node shows `blocked` to every caller. */
  keys?: Readonly<Record<string, string>>;
  /** For each partition: the recent rates of failed and acked tries, whether a failed message is ready, some errors. */
  tries?: readonly { failed: number; acked: number; isReturned: boolean; errors: readonly string[] }[];
  rateUsedUp?: true;
  /** Dedup ids were last forgotten at `since`, `earlyMs` before their window ended. */
  forgetsIds?: { readonly partition: number; readonly since: number; readonly earlyMs: number };
  /** The newest dead letter. `error` is empty if the caller may not read messages. */
  lastDead?: { readonly since: number; readonly error: string };
  /** Dead letters cannot move to the queue that `deadTo` names. `reason` is a code such as `queue_full`. */
  notMoved?: { readonly target: string; readonly reason: string };
  lastSend?: { readonly since: number };
  lastAck?: { readonly since: number };
}

/** The reason why a webhook pushes nothing. Without `setBy`, the owner may not receive the messages. */
export type WebhookStop = { readonly owner: string; readonly setBy?: string; readonly endedToken?: string };

/** Explains a stopped webhook and names the way out, as the end of a sentence. */
export function webhookStopText({ owner, setBy, endedToken }: WebhookStop): string {
  if (setBy === undefined) return `the owner ${owner} is disabled or may not read the messages.`;
  const cause = endedToken
    ? ' with a token that was deleted or has expired'
    : ', and is disabled or has lost the right';
  return `${setBy} set its URL${cause}. Check the URL, and set it again with --webhook.`;
}

/** A user's full quota of bytes. */
export interface FullQuota {
  /** Set if the quota pays for this `$share` group: the messages that the group has dropped so far. */
  readonly dropped?: number;
  readonly user: string;
  readonly max: number;
  readonly since: number;
  readonly filler: Filler | undefined;
}

export function fullQuotaText({ user, filler, dropped }: FullQuota): string {
  if (dropped !== undefined)
    return `Full quota: ${user} pays for this group, and no member has room. It drops its oldest messages: ${dropped} so far.`;
  return `Full quota: the queues and topics of ${user} take no new messages. Largest part: ${fillerText(filler)}.`;
}

interface Fullness {
  readonly limit: 'maxLength' | 'maxBytes';
  readonly used: number;
  readonly max: number;
}

/** Everything that the rules know about a queue or subscription. */
export interface Health {
  readonly now: number;
  readonly counts: { readonly ready: number; readonly dead: number };
  readonly retrying?: number | undefined;
  readonly rates: { readonly inPerSecond: number; readonly outPerSecond: number };
  readonly options: {
    readonly leaseMs: number;
    readonly overflow?: string;
    readonly rate?: string;
    readonly maxLeased?: number;
    readonly webhook?: unknown;
  };
  readonly consumers: number;
  readonly paused: boolean;
  readonly oldestAt?: number | undefined;
  readonly symptoms: Symptoms;
}

/** A consumer that polls is invisible between its calls, so an ack counts as a consumer for this long. */
const consumerGraceMs = 5_000;
const deadlockMs = 5_000;
const sendingMs = 5_000;
/** Older dead letters are no failure. */
export const recentDeadMs = 3_600_000;
/** A smaller backlog is normal: so many messages, or so many seconds of work. */
const backlogMin = { messages: 10, seconds: 5 };
/** Fewer failures are normal: so many retrying messages, or this share of the recent attempts. */
export const failingMin = { messages: 10, percent: 10 };

export const hasConsumers = ({ consumers, symptoms: { lastAck }, now }: Health): boolean =>
  consumers > 0 || (lastAck !== undefined && now - lastAck.since < consumerGraceMs);

const hasBacklog = ({ counts: { ready }, rates }: Health, blocked = 0): boolean =>
  ready - blocked >= backlogMin.messages && ready - blocked > backlogMin.seconds * rates.outPerSecond;

/** The share of the recent attempts that failed, in percent. NaN if the leaders have seen no attempt. */
function failedPercent({ tries = [] }: Symptoms): number {
  const sum = (name: 'failed' | 'acked') => tries.reduce((total, one) => total + one[name], 0);
  return Math.round((100 * sum('failed')) / (sum('failed') + sum('acked')));
}

/** The limit that one more message of average size would exceed. `count` and `bytes` are those of one partition. */
export function fullness(
  { maxLength, maxBytes }: Record<Fullness['limit'], number>,
  count: number,
  bytes: number,
): Fullness | undefined {
  if (maxLength > 0 && count >= maxLength) return { limit: 'maxLength', used: count, max: maxLength };
  if (maxBytes > 0 && bytes + bytes / count > maxBytes) return { limit: 'maxBytes', used: bytes, max: maxBytes };
  return undefined;
}

interface Rule {
  readonly cause: string;
  applies(health: Health): boolean;
  explain(health: Health): Pick<Reason, 'facts' | 'sentence'> & { readonly since?: number | undefined };
}

/** The rules for failures: messages are refused, or their delivery fails. The worst comes first. */
const failures = [
  {
    cause: 'no_leader',
    applies: ({ symptoms }) => symptoms.noLeader !== undefined,
    explain: ({ symptoms: { noLeader } }) => ({
      facts: noLeader!,
      sentence: noLeader!.elected
        ? `No leader yet: ${noLeader!.elected} is elected, but partition ${noLeader!.partition} has too few copies.`
        : `No leader: partition ${noLeader!.partition} cannot accept or deliver messages.`,
    }),
  },
  {
    cause: 'not_enough_copies',
    applies: ({ symptoms }) => symptoms.lacksCopies !== undefined,
    explain({ symptoms }) {
      const { since, partition } = symptoms.lacksCopies!;
      return {
        since,
        facts: { partition },
        sentence: `Not enough copies: partition ${partition} refuses new messages.`,
      };
    },
  },
  {
    cause: 'full',
    applies: ({ symptoms }) => (symptoms.diskFull ?? symptoms.full) !== undefined,
    explain({ symptoms: { diskFull, full }, options: { overflow = 'reject' } }): ReturnType<Rule['explain']> {
      if (diskFull) return { ...diskFull, facts: { limit: 'disk' }, sentence: 'Full disk: refuses new messages.' };
      const { since, limit, used, max } = full!;
      const amount = `${count(used)} of ${count(max)}${limit === 'maxBytes' ? ' bytes' : ''}`;
      const effect = overflow === 'reject' ? 'refuses new messages' : 'drops the oldest messages';
      return { since, facts: { limit, used, max, overflow }, sentence: `Full: ${amount}, ${effect}.` };
    },
  },
  {
    cause: 'quota_full',
    applies: ({ symptoms }) => symptoms.quotaFull !== undefined,
    explain({ symptoms: { quotaFull } }) {
      const { since, user, max, filler } = quotaFull!;
      return {
        since,
        facts: { user, max, ...(filler && { stored: filler.stored }) },
        sentence: fullQuotaText(quotaFull!),
      };
    },
  },
  {
    cause: 'webhook_stopped',
    applies: ({ symptoms }) => symptoms.webhookStopped !== undefined,
    explain: ({ symptoms: { webhookStopped } }) => ({
      facts: webhookStopped!,
      sentence: `Webhook stopped: ${webhookStopText(webhookStopped!)}`,
    }),
  },
  {
    cause: 'webhook_down',
    applies: ({ symptoms }) => symptoms.webhookDown !== undefined,
    explain({ symptoms, counts: { ready } }) {
      const { since, host, error } = symptoms.webhookDown!;
      const sentence = `Webhook down: ${error}. ${count(ready)} waiting for ${host}.`;
      return { since, facts: { host, error, ready }, sentence };
    },
  },
  {
    cause: 'dead_not_moved',
    applies: ({ symptoms }) => symptoms.notMoved !== undefined,
    explain: ({ symptoms: { notMoved: facts } }) => ({
      facts: facts!,
      sentence: `Dead letters cannot move to ${facts!.target}: ${facts!.reason.replaceAll('_', ' ')}.`,
    }),
  },
  {
    cause: 'failing',
    applies({ retrying = 0, symptoms }) {
      const percent = failedPercent(symptoms);
      if (retrying > 0) return retrying >= failingMin.messages || !(percent < failingMin.percent);
      return percent >= failingMin.percent && symptoms.tries!.some(({ isReturned }) => isReturned);
    },
    explain({ retrying = 0, symptoms }) {
      const percent = failedPercent(symptoms);
      const error = commonestError(symptoms.tries?.flatMap((one) => one.errors).filter(Boolean) ?? []);
      const share = percent >= 0 && `${percent}% of recent attempts failed`;
      const amount = [percent > 0 && share, retrying && `${count(retrying)} waiting for a retry`]
        .filter(Boolean)
        .join(', ');
      const sentence = `Failing: ${error ? `${errorWords(error)}. ` : ''}${amount}.`;
      return { facts: { retrying, ...(share && { failedPercent: percent }), ...(error && { error }) }, sentence };
    },
  },
  {
    cause: 'dead_letters',
    applies: ({ counts, symptoms: { lastDead }, now }) =>
      counts.dead > 0 && now - (lastDead?.since ?? now) < recentDeadMs,
    explain({ counts: { dead }, symptoms, now }) {
      const { since, error } = symptoms.lastDead ?? {};
      const ageMs = now - (since ?? now);
      const letters = `${count(dead)} dead letter${dead === 1 ? '' : 's'}`;
      const sentence = error ? `${letters}: ${errorWords(error)}.` : `${letters}.`;
      return { since, facts: { dead, ...(error && { error }), ...(ageMs >= recentDeadMs && { ageMs }) }, sentence };
    },
  },
] as const satisfies readonly Rule[];

/** The rules for warnings: messages wait, or a limit is reached. The worst comes first. */
const warnings = [
  {
    cause: 'paused',
    applies: ({ paused, counts }) => paused && counts.ready > 0,
    explain: ({ counts: { ready }, oldestAt }) => ({
      since: oldestAt,
      facts: { ready },
      sentence: `Paused, ${count(ready)} waiting.`,
    }),
  },
  {
    cause: 'webhook_waiting',
    applies: ({ symptoms, counts }) => symptoms.webhookWaiting !== undefined && counts.ready > 0,
    explain({ symptoms, counts: { ready } }) {
      const { node, max } = symptoms.webhookWaiting!;
      const sentence = `Webhook waits for a connection: all webhooks of ${node} share ${count(max)}. ${count(ready)} waiting.`;
      return { facts: { node, max, ready }, sentence };
    },
  },
  {
    cause: 'no_consumers',
    applies: (health) => health.counts.ready > 0 && !hasConsumers(health) && health.options.webhook === undefined,
    explain: ({ counts: { ready }, oldestAt, now }) => ({
      since: oldestAt,
      facts: { ready },
      sentence: `No consumers, ${count(ready)} waiting${oldestAt === undefined ? '' : `, oldest ${age(now - oldestAt)}`}.`,
    }),
  },
  {
    cause: 'deadlock',
    applies: ({ symptoms: { awaited, held, lastAck, rateUsedUp }, paused, now }) =>
      Boolean(awaited && held && !paused && !rateUsedUp) &&
      now - Math.max(held!.since, lastAck?.since ?? 0) >= deadlockMs,
    explain({ symptoms: { awaited, held }, now }) {
      const { since, consumer, message } = held!;
      const sentence = `Possible deadlock: a caller waits for ${awaited!.message}, while ${message} has run for ${age(now - since)}. If jobs wait for other jobs, use two queues.`;
      return { since, facts: { awaited: awaited!.message, consumer, message }, sentence };
    },
  },
  {
    cause: 'held_too_long',
    applies: ({ symptoms: { held }, options, now }) =>
      held !== undefined && now - held.since > 2 * Math.max(options.leaseMs, held.hiddenMs ?? 0),
    explain({ symptoms, now }) {
      const { since, ...facts } = symptoms.held!;
      const worker = symptoms.holders?.[facts.message];
      const sentence = `${worker ?? facts.consumer} has held ${facts.message} for ${age(now - since)}.`;
      return { since, facts: { ...facts, ...(worker && { worker }) }, sentence };
    },
  },
  {
    cause: 'blocked_key',
    applies: ({ symptoms }) => symptoms.blocked !== undefined,
    explain({ symptoms: { blocked, keys } }) {
      const key = keys?.[blocked!.message];
      const sentence = `Blocked key${key ? ` "${key}"` : ''}: ${blocked!.message} failed and is retried, ${count(blocked!.blocks)} waiting behind it.`;
      return { facts: { ...blocked!, ...(key && { key }) }, sentence };
    },
  },
  {
    cause: 'key_at_limit',
    applies: ({ symptoms, paused }) => symptoms.fullKey !== undefined && !paused,
    explain({ symptoms: { fullKey, keys } }) {
      const key = keys?.[fullKey!.message];
      const sentence = `${key ? `Key "${key}"` : 'A key'} is at its limit of ${count(fullKey!.max)} leased. Its other messages wait.`;
      return { facts: { message: fullKey!.message, max: fullKey!.max, ...(key && { key }) }, sentence };
    },
  },
  {
    cause: 'rate_limited',
    applies: ({ symptoms, counts, paused }) => symptoms.rateUsedUp === true && counts.ready > 0 && !paused,
    explain: ({ counts: { ready }, options: { rate = '' } }) => ({
      facts: { ready, rate },
      sentence: `Rate limit ${rate} is used up, ${count(ready)} waiting.`,
    }),
  },
  {
    cause: 'falling_behind',
    applies: (health) =>
      health.rates.inPerSecond >= health.rates.outPerSecond + 0.1 &&
      // The rate of a burst that has ended takes half a minute to fade.
      health.now - (health.symptoms.lastSend?.since ?? health.now) < sendingMs &&
      !health.paused &&
      // More consumers would not help a webhook whose target is down, or the messages behind a blocked or full key.
      health.symptoms.webhookDown === undefined &&
      !health.symptoms.fullKey?.hasIdleConsumers &&
      hasBacklog(health, health.symptoms.blocked?.blocks) &&
      hasConsumers(health),
    explain: ({ counts: { ready }, rates, oldestAt, options }) => ({
      since: oldestAt,
      facts: { ready, ...rates },
      sentence: `Falling behind: in ${rate(rates.inPerSecond)}, out ${rate(rates.outPerSecond)}${limitNote(options)}.`,
    }),
  },
  {
    cause: 'dedup_full',
    applies: ({ symptoms }) => symptoms.forgetsIds !== undefined,
    explain({ symptoms }) {
      const { since, ...facts } = symptoms.forgetsIds!;
      const sentence = `Too many dedup ids: they are forgotten ${age(facts.earlyMs)} early. Shorten --dedup-window.`;
      return { since, facts, sentence };
    },
  },
] as const satisfies readonly Rule[];

const rules = [...failures, ...warnings];

const keepingUp: Omit<Rule, 'applies'> = {
  cause: 'keeping_up',
  explain(health) {
    const { counts, rates, paused, options } = health;
    const working = `Catching up: ${count(counts.ready)} waiting, out ${rate(rates.outPerSecond)}${limitNote(options)}.`;
    const sentence = paused ? 'Paused, nothing waiting.' : hasBacklog(health) ? working : 'Keeps up.';
    return { facts: { ready: counts.ready, ...rates }, sentence };
  },
};

export type Cause = (typeof rules)[number]['cause'] | 'keeping_up';

/** All findings, worst first. Never empty. Dead letters that are older than an hour come last. */
export function verdict(health: Health): Reason[] {
  const found: Omit<Rule, 'applies'>[] = rules.filter((rule) => rule.applies(health));
  const deadLetters = rules.find(({ cause }) => cause === 'dead_letters')!;
  if (found.length === 0) found.push(keepingUp);
  if (health.counts.dead > 0 && !found.includes(deadLetters)) found.push(deadLetters);
  return found.map(({ cause, explain }) => {
    const { since, facts, sentence } = explain(health);
    return { cause, since: since === undefined ? null : instantOf(since), facts, sentence };
  });
}

/** All causes, the worst first. */
export const causes: readonly string[] = [...rules.map(({ cause }) => cause), 'keeping_up'];

/** The weight of a finding. It decides the order, the sign and the colour. */
export type Severity = 'failure' | 'warning' | 'fine';

/** The severity of a finding. Old dead letters are fine, and a cause from a newer node is a warning. */
export function severityOf({ cause, facts }: Reason): Severity {
  if (cause === 'keeping_up' || (cause === 'dead_letters' && 'ageMs' in facts)) return 'fine';
  return failures.some((rule) => rule.cause === cause) ? 'failure' : 'warning';
}

/** The place of a finding among all, from 0 for the worst. A cause from a newer node is the last warning. */
export function rankOf(reason: Reason): number {
  if (severityOf(reason) === 'fine') return causes.length;
  return causes.includes(reason.cause) ? causes.indexOf(reason.cause) : rules.length;
}

/** A number that sorts by the worst cause, then by `backlog`. */
export function troubleScore(health: Health, backlog: number): number {
  const worst = rules.findIndex((rule) => rule.applies(health));
  return (worst < 0 ? 0 : rules.length - worst) * 2 ** 40 + backlog;
}

const reasonWords = new Map([
  ['attempts_exhausted', 'no attempts left'],
  ['lease_expired', 'the lease ran out'],
  ['taken_back', 'taken back from a worker'],
  ['nacked', 'nacked without an error'],
  ['rejected', 'rejected without a reason'],
]);

/** A consumer's error without its full stop. If there was none, the broker's code for the failure is put in words. */
export const errorWords = (error: string): string => reasonWords.get(error) ?? error.replace(/\.$/, '');

export const instantOf = (ms: number): string => new Date(ms).toISOString();

const count = (value: number): string => String(value).replace(/\B(?=(\d{3})+$)/g, ',');

export { age as ageWords, count as countWords };

const rate = (perSecond: number): string =>
  `${perSecond < 10 ? Number(perSecond.toFixed(1)) : count(Math.round(perSecond))}/s`;

/** Names the options that limit delivery, because more consumers would then not help. */
function limitNote(options: Health['options']): string {
  const set = [options.rate, options.maxLeased && `${count(options.maxLeased)} at once`].filter(Boolean);
  return set.length === 0 ? '' : `, limited to ${set.join(' and ')}`;
}

function age(ms: number): string {
  const seconds = Math.max(0, ms / 1000);
  const [unit, size] = Object.entries({ d: 86_400, h: 3_600, m: 60 }).find(([, size]) => seconds >= size) ?? ['s', 1];
  return `${Math.floor(seconds / size)}${unit}`;
}
