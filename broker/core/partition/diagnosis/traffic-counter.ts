import {
  type IFilledMessage,
  type IMessage,
  type IReturnedMessage,
  type ISettled,
  Outcome,
} from '../../../../proto/log/protobuf-types.ts';
import { RateMeter } from '../../dispatch/rate-meter.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { DeadLetterExpiry } from '../expiry/dead-letter-expiry.ts';
import type { HoldBypassHandler } from '../holds/hold-bypass-handler.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import { TrafficStats } from './traffic-stats.ts';

/**
 * Counts of dead-lettered, expired and dropped messages. Excludes moves, purges, seeks and
 * deletions of queues.
 */
type Failures = Record<'dead' | 'expired' | 'dropped', number>;

/** Counts the committed messages, acks and failures, for metrics and health reports. */
export class TrafficCounter extends LeaderPart {
  /** Message rates and failure counts, summed over the partition's groups. */
  readonly totals = {
    in: new RateMeter(),
    out: new RateMeter(),
    failures: { dead: 0, expired: 0, dropped: 0 },
    sessionDrops: 0,
    forgottenIds: 0,
    duplicates: 0,
  };
  readonly activity = new TrafficStats();
  readonly #holding: HoldBypassHandler;
  readonly #deadLetterExpiry: DeadLetterExpiry;

  constructor(
    leader: LeaderContext,
    holding: HoldBypassHandler,
    deadLetterExpiry: DeadLetterExpiry,
  ) {
    super(leader);
    this.#holding = holding;
    this.#deadLetterExpiry = deadLetterExpiry;
  }

  /** Counts a send to a queue or topic that was ignored because of its dedup id. */
  addDuplicate(id: number): void {
    const meters = this.activity.of(id);
    meters.duplicates ??= new RateMeter();
    meters.duplicates.add(1, this.leader.now);
    this.totals.duplicates += 1;
  }

  /** Restarts the counts of duplicates, because the time of their start is no longer known. */
  override clockSet(): void {
    for (const meters of this.activity.meters.values()) {
      meters.duplicates = undefined;
    }
  }

  override onPublished(_offset: number, { stream, address, dedupId }: IMessage): void {
    const { state, now } = this.leader;
    this.totals.in.add(1, now);

    if (dedupId) {
      this.totals.forgottenIds += state.packedIds?.displaced ?? 0;
    }
    if (address) {
      this.activity.of(stream ?? 0).in.add(1, now);
      this.totals.sessionDrops += state.inboxes.displaced;
    }
  }

  override onArrived({ id }: DeliveryGroup): void {
    this.activity.of(id).in.add(1, this.leader.now);
  }

  override onFilled({ id }: DeliveryGroup, messages: readonly IFilledMessage[]): void {
    this.activity.of(id).in.add(messages.length, this.leader.now);
  }

  override onReturned(group: number, messages: readonly IReturnedMessage[]): void {
    const failures = this.#holding.withoutHolding(group, messages);
    this.activity.addReturned(group, failures, this.leader.now);
  }

  override onSettled(group: number, { outcome, count, dead, by }: ISettled): void {
    const hasMoved = outcome === Outcome.DROPPED_DELETED && !by;
    if (hasMoved || outcome === Outcome.DROPPED_PURGED || outcome === Outcome.DROPPED_SEEK) {
      return;
    }

    const { now } = this.leader;
    if (outcome === Outcome.ACKED) {
      this.activity.addAcks(group, count ?? 0, now);
      this.totals.out.add(count ?? 0, now);
    } else {
      this.#countFailures(group, outcome, count ?? 0);
      this.activity.addFailures(group, dead ?? [], now);
    }
  }

  override onGroupRemoved(group: number): void {
    this.activity.meters.delete(group);
    this.leader.attempts.remove(group);
  }

  override onTopicRemoved(topic: number): void {
    this.activity.meters.delete(topic);
  }

  #countFailures(group: number, outcome: ISettled['outcome'], count: number): void {
    const { now } = this.leader;
    const kind = failureOf(outcome);
    this.totals.failures[kind] += count;

    if (kind === 'dead') {
      this.activity.addDeadLetters(group, count);
    } else if (kind === 'expired') {
      const wereDead = this.#deadLetterExpiry.uncommitted.delete(group);
      this.activity.addLoss(group, kind, count, now);
      this.activity.addUndelivered(group, wereDead ? 0 : count, now);
    } else if (outcome === Outcome.DROPPED_OVERFLOW) {
      this.activity.addLoss(group, 'dropped', count, now);
      this.activity.addUndelivered(group, count, now);
    }
  }
}

function failureOf(outcome: ISettled['outcome']): keyof Failures {
  if (outcome === Outcome.DEAD) {
    return 'dead';
  }
  return outcome === Outcome.EXPIRED ? 'expired' : 'dropped';
}
