// The facts by which a queue or subscription is judged. Its leaders report them, and `healthOf`
// puts them together.

import type { Filler } from '../../../quotas.ts';
import { mergePartitionRules, type PartitionRule } from '../../merge-postpone-rules.ts';
import { sumOf } from '../../sum.ts';
import type { HealthProblem } from '../cluster/node-problems.ts';
import type { AttemptStats } from './attempt-stats-types.ts';
import { type LimitSymptoms, mergeLimits } from './delivery-limits.ts';
import {
  type BacklogWait,
  type ConsumerContact,
  mergeBacklogWaits,
  mergeContacts,
} from './lateness.ts';
import type { LeaseTrend } from './lease-count-growth.ts';
import type { LoadChanges } from './load-change-facts.ts';

/**
 * Signs of trouble that the counts do not show. Each comes from one partition. Times are ms
 * since 1970.
 */
export interface Symptoms extends LimitSymptoms {
  /** `elected` is a node that is up, but cannot begin to lead before enough replicas respond. */
  noLeader?: { readonly partition: number; readonly elected?: string };
  lacksCopies?: { readonly partition: number; readonly since: number };
  diskFull?: { readonly since: number };
  /** An unhealthy node for which the partition's sends and acks wait. */
  sickness?: HealthProblem;
  full?: Fullness & { readonly since?: number | undefined };
  /**
   * The full quota of the owner, or of the owner of a subscription's topic. The asked node adds it.
   */
  quotaFull?: FullQuota | undefined;
  webhookStopped?: WebhookStop;
  /** The webhook's target fails. `error` describes the latest failure. */
  webhookDown?: {
    readonly host: string;
    readonly error: string;
    readonly since: number;
    /** The address to which the target redirects. */
    readonly location?: string | undefined;
  };
  /** The webhook waits for a connection, because its node allows only `max` for all webhooks. */
  webhookWaiting?: { readonly node: string; readonly max: number };
  /**
   * The oldest lease. `hiddenMs` is an SQS worker's visibility timeout, which is also its only way
   * to delay a retry.
   */
  held?: {
    readonly consumer: string;
    readonly message: string;
    readonly since: number;
    readonly hiddenMs?: number;
    /** Set if `consumer` is only the name of the user, as after a failover. */
    readonly user?: string;
  };
  /** Messages are leased, and no consumer waits for more. */
  areConsumersBusy?: true;
  /** The workers that have leased messages, by id. */
  holders?: Readonly<Record<string, string>>;
  /** For each partition that has had leases lately. */
  leaseTrends?: readonly LeaseTrend[];
  /** A ready message whose end a caller waits for. */
  awaited?: { readonly message: string };
  /** The number of ready jobs that wait for their own cancelled runs. */
  awaitingCancelled?: number;
  /** The attempts in each partition. */
  tries?: readonly AttemptStats[];
  /**
   * For each partition: the acks that came after their leases had run out, and the times of the
   * slowest such job.
   */
  lateAcks?: readonly {
    readonly count: number;
    readonly runMs: number;
    readonly leaseMs: number;
  }[];
  /** For each partition: the messages that expired or were dropped lately. */
  lost?: readonly RecentLoss[];
  /** The latest loss of a message that was no dead letter. */
  lastLoss?: { readonly since: number };
  /** The next expiry of a message that has its own time to live. `since` lies in the future. */
  nextExpiry?: { readonly since: number };
  postponeRule?: PartitionRule & {
    readonly search: string;
    readonly or?: readonly string[];
    readonly whenIdle?: true;
    readonly by: string;
    readonly until: number;
  };
  /** Dedup ids were last forgotten at `since`, `earlyMs` before their window ended. */
  forgetsIds?: { readonly partition: number; readonly since: number; readonly earlyMs: number };
  /** The early end of results in a queue with kept ids. */
  keptIdsCut?: ResultsCutSymptom;
  /** The early end of results in any other queue. */
  resultsCut?: ResultsCutSymptom;
  /** The newest dead letter. */
  lastDead?: { readonly since: number; readonly error: string };
  /**
   * The commonest errors of each partition's dead letters. The counts are fractions if they come
   * from a sample.
   */
  deadErrors?: readonly { readonly error: string; readonly count: number }[];
  /** For each partition: the dead letters that have left for the queue that `deadTo` names. */
  moved?: readonly { readonly target: string; readonly count: number }[];
  /** The oldest message is a dead letter that has moved here. */
  holdsDeadLetters?: true;
  /**
   * Dead letters cannot move to the queue that `deadTo` names. `reason` is a code such as
   * `queue_full`.
   */
  notMoved?: { readonly target: string; readonly reason: string };
  lastSend?: { readonly since: number };
  lastAck?: { readonly since: number };
  /** Set if messages are ready. */
  waiting?: BacklogWait | undefined;
  /** The oldest postponed message that lacks only a worker. */
  oldestRunnable?: { readonly since: number };
  contact?: ConsumerContact | undefined;
  /**
   * What changed when the backlog piled up, and since the oldest lease began. The asked node adds
   * both.
   */
  changes?: LoadChanges | undefined;
  changesSinceHeld?: LoadChanges | undefined;
}

/** The numbers of messages that expired or that a size limit dropped, and the time of the last. */
export type RecentLoss = Readonly<Record<'expired' | 'dropped' | 'lastAt', number>>;

/**
 * The reason why a webhook pushes nothing. Without `setBy`, the owner may not receive the messages.
 */
export type WebhookStop = {
  readonly owner: string;
  readonly setBy?: string;
  readonly endedToken?: string;
};

/** A user's full quota of bytes. */
interface FullQuota {
  /**
   * Set if the quota pays for this `$share` group: the messages that the group has dropped so far.
   */
  readonly dropped?: number;
  readonly user: string;
  readonly max: number;
  readonly since: number;
  readonly filler: Filler | undefined;
}

interface Fullness {
  readonly limit: 'maxLength' | 'maxBytes';
  readonly used: number;
  readonly max: number;
}

/** The settings of a queue or subscription that the rules need. */
interface Settings extends Record<Fullness['limit'], number> {
  readonly paused: boolean;
  readonly leaseMs: number;
  readonly dropOldest?: boolean | undefined;
  readonly rate?: string | undefined;
  readonly ratePerKey?: string | undefined;
  readonly maxLeased?: number | undefined;
  readonly lateAfterMs?: number | undefined;
  readonly allowFailuresPercent?: number | undefined;
  readonly ttlMs?: number | undefined;
  readonly webhook?: unknown;
}

/** A queue or subscription that is judged. */
interface Judged {
  readonly options: Settings;
  readonly isSubscription: boolean;
}

/** The report of one partition's leader on a queue or subscription. */
export interface HealthReport {
  readonly counts: Readonly<Record<'ready' | 'leased' | 'scheduled' | 'dead', number>>;
  readonly retrying?: number | undefined;
  readonly postponed?: number | undefined;
  readonly postponedEarlier?: number | undefined;
  readonly runnable?: number | undefined;
  readonly bytes: number;
  readonly inPerSecond: number;
  readonly outPerSecond: number;
  readonly consumers: readonly string[];
  /** The publish time of the oldest unsettled message. */
  readonly oldestAt?: number | undefined;
  readonly symptoms?: Symptoms;
}

/** Everything that the rules know about a queue or subscription. */
export interface GroupHealth {
  readonly now: number;
  readonly counts: { readonly ready: number; readonly leased?: number; readonly dead: number };
  readonly retrying?: number | undefined;
  readonly postponed?: number;
  readonly postponedEarlier?: number;
  /** The postponed messages that are known to lack only a worker. */
  readonly runnable?: number;
  readonly rates: { readonly inPerSecond: number; readonly outPerSecond: number };
  readonly options: Omit<Settings, 'paused' | Fullness['limit']>;
  readonly isSubscription?: boolean;
  readonly consumers: number;
  readonly paused: boolean;
  readonly oldestAt?: number | undefined;
  /** The cluster's feature level. Clients of 0.9.0 choose their advice by this fact. */
  readonly featureLevel?: number;
  readonly symptoms: Symptoms;
}

/**
 * Puts the reports of all partitions together. Every verdict, search and ranking gets its facts
 * from here.
 */
export function healthOf(
  { options, isSubscription }: Judged,
  reports: readonly HealthReport[],
  now: number,
): GroupHealth {
  const rate = (name: keyof GroupHealth['rates']) =>
    Math.round(100 * sumOf(reports, (report) => report[name])) / 100;
  const oldestAt = reports.reduce(
    (oldest, report) => Math.min(oldest, report.oldestAt ?? Infinity),
    Infinity,
  );
  return {
    now,
    counts: {
      ready: sumOf(reports, ({ counts }) => counts.ready),
      leased: sumOf(reports, ({ counts }) => counts.leased),
      dead: sumOf(reports, ({ counts }) => counts.dead),
    },
    retrying: sumOf(reports, (report) => report.retrying ?? 0),
    postponed: sumOf(reports, (report) => report.postponed ?? 0),
    postponedEarlier: sumOf(reports, (report) => report.postponedEarlier ?? 0),
    runnable: sumOf(reports, (report) => report.runnable ?? 0),
    rates: { inPerSecond: rate('inPerSecond'), outPerSecond: rate('outPerSecond') },
    options,
    isSubscription,
    // A consumer that uses several partitions counts once.
    consumers:
      reports.length === 1
        ? reports[0]!.consumers.length
        : new Set(reports.flatMap((one) => one.consumers)).size,
    paused: options.paused,
    oldestAt: oldestAt < Infinity ? oldestAt : undefined,
    symptoms: mergeSymptoms(reports),
  };
}

function mergeSymptoms(reports: readonly HealthReport[]): Symptoms {
  const all = reports.map((report) => report.symptoms ?? {});
  if (all.length === 1) {
    return all[0]!;
  }
  const symptoms: Symptoms = Object.assign({}, ...all);
  const earliest = ['held', 'oldestRunnable', 'nextExpiry'] as const;
  for (const name of [...earliest, 'lastDead', 'lastSend', 'lastAck', 'lastLoss'] as const) {
    const found = all.flatMap((one) => one[name] ?? []).sort((a, b) => a.since - b.since);
    if (found.length > 1) {
      Object.assign(symptoms, { [name]: found.at(earliest.some((one) => one === name) ? 0 : -1) });
    }
  }
  const lists = [
    'tries',
    'lateAcks',
    'deadErrors',
    'moved',
    'lost',
    'leaseTrends',
    'deadLetterUse',
  ] as const;
  for (const name of lists) {
    Object.assign(symptoms, { [name]: all.flatMap((one): readonly unknown[] => one[name] ?? []) });
  }
  symptoms.limit = mergeLimits(reports);
  symptoms.hotKey = all.find((one) => one.hotKey)?.hotKey;
  symptoms.waiting = mergeBacklogWaits(all.flatMap((one) => one.waiting ?? []));
  symptoms.contact = mergeContacts(all.flatMap((one) => one.contact ?? []));
  symptoms.holders = Object.assign({}, ...all.map((one) => one.holders));
  symptoms.keys = Object.assign({}, ...all.map((one) => one.keys));

  const postponeRule = mergePartitionRules(all.flatMap((one) => one.postponeRule ?? []));
  return postponeRule ? { ...symptoms, postponeRule } : symptoms;
}

/**
 * The limit that one more message of average size would exceed. `count` and `bytes` are those of
 * one partition.
 */
export function reachedSizeLimitOf(
  { maxLength, maxBytes }: Record<Fullness['limit'], number>,
  count: number,
  bytes: number,
): Fullness | undefined {
  if (maxLength > 0 && count >= maxLength) {
    return { limit: 'maxLength', used: count, max: maxLength };
  }
  if (maxBytes > 0 && bytes + bytes / count > maxBytes) {
    return { limit: 'maxBytes', used: bytes, max: maxBytes };
  }
  return undefined;
}

/** The age of the oldest lease, if that is far more than the recent jobs have taken. */
export function overdueMs({ symptoms: { held, contact }, now }: GroupHealth): number | undefined {
  return held && contact && now - held.since >= contact.silentMs ? now - held.since : undefined;
}

/**
 * A consumer that polls is invisible between its calls, so an ack counts as a consumer for this
 * long.
 */
export const consumerGraceMs = 5_000;

export function hasConsumers({
  consumers,
  symptoms: { lastAck, isPolled },
  now,
}: GroupHealth): boolean {
  const hasJustAcked = lastAck !== undefined && now - lastAck.since < consumerGraceMs;
  return consumers > 0 || hasJustAcked || isPolled === true;
}

export const isConsumed = (health: GroupHealth): boolean =>
  hasConsumers(health) || health.options.webhook !== undefined;

/** Results last ended early at `since`, when they were only `keptMs` old. */
export interface ResultsCutSymptom {
  readonly partition: number;
  readonly since: number;
  readonly keptMs: number;
  /** `historyBytes` ends only the ids that were acked below feature level 12. */
  readonly limit: 'queueResults' | 'queueBytes' | 'partitionResults' | 'disk' | 'historyBytes';
  /** The number of jobs that have lost their result at this limit. Absent if it is not known. */
  readonly count?: number | undefined;
  /** The other limits that have ended results recently, separated by spaces. */
  readonly otherLimits?: string | undefined;
}
