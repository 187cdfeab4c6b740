import type { RecentLoss } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import { lossRememberedMs } from '../../../../proto/shared/diagnosis/groups/lost-messages.ts';
import { sqsGivenBack } from '../../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { FailureRatio } from '../../diagnosis/attempts/failure-ratio.ts';
import { AckLatencyHistogram } from '../../dispatch/ack-latency.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import { RateMeter } from '../../dispatch/rate-meter.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { SettleItem } from '../input-and-effect-types.ts';

/** A queue or topic without traffic for this long is idle: its message rate has decayed to 0. */
const idleMs = 150_000;
const acksSampled = 16;

type Failure = {
  readonly reason?: string | null;
  readonly error?: string | null;
  readonly attempts?: number | null;
};

/**
 * An SQS worker gives a message back alike when it fails and when it stops. Only a repetition
 * counts as a failure.
 */
const mayBeStop = ({ reason, error, attempts }: Failure) =>
  reason === 'nacked' && error === sqsGivenBack && attempts === 1;

/** Whether a message returned or became a dead letter because an attempt failed. */
export const isFailedAttempt = (one: Failure): boolean =>
  Boolean(one.reason) && one.reason !== 'expired' && one.reason !== 'resumed' && !mayBeStop(one);

/** The failed tries among the returned or dead messages of an entry. */
export const failedAttemptsOf = (messages: readonly Failure[] | null | undefined): Failure[] =>
  messages?.filter(isFailedAttempt) ?? [];

export interface TrafficMeters {
  readonly in: RateMeter;
  readonly out: RateMeter;
  /** The number of messages that became dead letters. */
  died: number;
  /** Counts failed deliveries. Absent until the first one. */
  failed?: RateMeter;
  share?: FailureRatio;
  /**
   * Counts the sends that were ignored because of their dedup ids, from `TrafficStats.since` on.
   */
  duplicates?: RateMeter | undefined;
  /** The latest failed attempt whose message was returned for a retry. */
  lastRetry?: { readonly at: number; readonly error: string };
  lost?: RecentLoss;
  /** When a waiting message last expired or was dropped. */
  lostAt?: number;
  ackLatencyHistogram?: AckLatencyHistogram;
  /**
   * Whether the queue, subscription or topic is already listed as active. This saves a set lookup
   * per message.
   */
  isActive?: boolean;
}

const lastUseOf = (meters: TrafficMeters): number =>
  Math.max(meters.in.lastAt, meters.out.lastAt, meters.lostAt ?? 0, meters.lastRetry?.at ?? 0);

/**
 * A partition leader's traffic statistics, for rates, health reports and events. Delivery never
 * uses them.
 */
export class TrafficStats {
  /** When this leader began, or when the clock last jumped, in ms since 1970. */
  since = 0;
  lacksReplicasSince: number | undefined;
  diskFullSince: number | undefined;
  /** The meters of the queues, subscriptions and topics that had traffic, by id. */
  readonly meters = new Map<number, TrafficMeters>();
  /**
   * Queue or subscription id → its number of new dead letters, until the check for bursts collects
   * them.
   */
  readonly newDeadLetters = new Map<number, number>();
  /**
   * For groups with `deadTo`: the reason why dead letters stay, and the monotonic time of the next
   * try.
   */
  readonly moves = new WeakMap<
    DeliveryGroup,
    { readonly reason?: string | undefined; readonly resumeAt: number }
  >();
  /**
   * After a restore or a recovery: the same for moved letters that are sent again, and the next
   * offset to read.
   */
  readonly movesAgain = { reason: undefined as string | undefined, resumeAt: 0, from: 0 };

  readonly #active = new Set<number>();
  #knowsBacklogs = false;

  /**
   * Ids of queues, subscriptions and topics that may have a backlog or recent traffic. Statistics
   * skip the rest.
   */
  activeIds(groups: ReadonlyMap<number, DeliveryGroup>): ReadonlySet<number> {
    // Messages from the time of an earlier leader have passed no meter.
    if (!this.#knowsBacklogs) {
      for (const { id, live, dead } of groups.values()) {
        if (live + dead.count > 0) {
          this.#active.add(id);
        }
      }
    }
    this.#knowsBacklogs = true;
    return this.#active;
  }

  of(id: number): TrafficMeters {
    let meters = this.meters.get(id);
    if (meters === undefined) {
      meters = { in: new RateMeter(), out: new RateMeter(), died: 0, isActive: false };
      this.meters.set(id, meters);
    }
    if (!meters.isActive) {
      meters.isActive = true;
      this.#active.add(id);
    }
    return meters;
  }

  addDeadLetters(id: number, count: number): void {
    this.of(id).died += count;
    this.newDeadLetters.set(id, (this.newDeadLetters.get(id) ?? 0) + count);
  }

  addLoss(id: number, kind: 'expired' | 'dropped', count: number, now: number): void {
    const before = this.recentLossOf(id, now) ?? { expired: 0, dropped: 0 };
    this.of(id).lost = { ...before, [kind]: before[kind] + count, lastAt: now };
  }

  /** Counts waiting messages that have expired or were dropped. */
  addUndelivered(id: number, count: number, now: number): void {
    if (count > 0) {
      this.of(id).lostAt = now;
      this.#shareOf(id, now).add(0, 0, now, count);
    }
  }

  #shareOf(id: number, now: number): FailureRatio {
    const meters = this.of(id);
    meters.share ??= new FailureRatio(meters.out.total, meters.out.rate(now), now);
    return meters.share;
  }

  recentLossOf(id: number, now: number): RecentLoss | undefined {
    const lost = this.meters.get(id)?.lost;
    return lost && now - lost.lastAt < lossRememberedMs ? lost : undefined;
  }

  /** Counts the failures of messages that were returned for a retry. */
  addReturned(id: number, messages: readonly Failure[], now: number): void {
    this.addFailures(id, messages, now);

    const { error, reason } = messages.findLast(isFailedAttempt) ?? {};
    if (reason) {
      this.of(id).lastRetry = { at: now, error: error || reason };
    }
  }

  addFailures(id: number, messages: readonly Failure[], now: number): void {
    this.addUndelivered(id, messages.filter(({ reason }) => reason === 'expired').length, now);

    const failures = failedAttemptsOf(messages);
    if (failures.length === 0) {
      return;
    }
    const meters = this.of(id);
    meters.failed ??= new RateMeter();
    meters.failed.add(failures.length, now);
    this.#shareOf(id, now).add(failures.length, 0, now);
  }

  addAcks(id: number, count: number, now: number): void {
    const { out, share } = this.of(id);
    out.add(count, now);
    share?.add(0, count, now);
  }

  /** Measures the time from send to ack of a request's acks. A large request is sampled. */
  timeAcks(
    dispatcher: GroupDispatcher | undefined,
    items: readonly SettleItem[],
    now: number,
  ): void {
    const stride = Math.ceil(items.length / acksSampled);
    for (let i = Math.floor(now) % stride; i < items.length; i += stride) {
      const { claim, action } = items[i]!;
      const lease =
        claim && action.kind === 'ack' ? dispatcher?.leases.get(claim.offset) : undefined;
      if (lease?.publishedAt === undefined || lease.nonce !== claim!.nonce || lease.settling) {
        continue;
      }
      const meters = this.of(lease.group);
      meters.ackLatencyHistogram ??= new AckLatencyHistogram();
      meters.ackLatencyHistogram.add(now - lease.publishedAt, stride, now);
    }
  }

  /** Unlists the queues, subscriptions and topics without recent traffic or backlog. */
  trim(now: number, groups: ReadonlyMap<number, DeliveryGroup>): void {
    for (const id of this.#active) {
      const meters = this.meters.get(id);
      const group = groups.get(id);
      const hasTraffic = meters !== undefined && now - lastUseOf(meters) < idleMs;
      if (hasTraffic || (group !== undefined && group.live + group.dead.count > 0)) {
        continue;
      }
      this.#active.delete(id);
      if (meters) {
        meters.isActive = false;
      }
    }
  }
}
