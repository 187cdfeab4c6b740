import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import { expiryCapacity } from '../../dispatch/limits/dead-letter-limit.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { startExpiryScan } from '../dispatch-runner.ts';
import { LeaderPart } from '../leader-part.ts';

/** The minimum time between two searches for expired messages. */
const sweepMs = 1_000;
/** The delay before trying again to expire messages that an uncommitted operation blocks. */
const blockedMs = 64;

/**
 * Expires messages, whether or not a consumer asks for them. Messages with their own expiry time
 * are tracked individually, and the others are found at the head of their queue. A leased message
 * expires only if it is requeued. After a clock jump or leader change, a message behind one with a
 * later timestamp expires late, but never early. A message that would exceed the limit on dead
 * letters waits, and each sweep checks that limit again.
 */
export class MessageExpiry extends LeaderPart {
  override readonly isBackground = true;
  #sweptAt = Number.NEGATIVE_INFINITY;
  /** Groups that may have more messages whose own time to live is over. */
  readonly #behind = new Set<DeliveryGroup>();
  /** When the next batch of overdue messages is expired, in ms since 1970. */
  #nextSlice = Number.POSITIVE_INFINITY;

  override get next(): number {
    return Math.min(this.#nextSlice, this.#nextSweep);
  }

  get #nextSweep(): number {
    return Math.max(this.leader.sweepAt, this.#sweptAt + sweepMs);
  }

  override clockSet(byMs: number): void {
    this.#sweptAt += byMs;
    this.#nextSlice += byMs;
  }

  /** Checks all groups again, because a check that was planned for "now" may lie in the future. */
  override doubtChanged(): void {
    this.restore();
  }

  override restore(): void {
    for (const group of this.leader.state.groups.values()) {
      if (group.live > 0) {
        this.#changed(group);
      }
    }
  }

  override onFilled(group: DeliveryGroup): void {
    this.#changed(group);
  }

  override onOffered(group: DeliveryGroup): void {
    this.#changed(group);
  }

  override onGroupDefined(group: DeliveryGroup): void {
    this.#changed(group);
  }

  override onGroupRemoved(group: number): void {
    this.leader.headChecks.delete(group);
  }

  /** Schedules an expiry check after the messages or options of a group changed. */
  #changed(group: DeliveryGroup): void {
    this.leader.checkHeadAt(group, this.leader.now);
    this.leader.sweepBy(group.expiries.nextAt(group.definition.ttlMs));
  }

  /** Schedules the expiry checks for a newly published message. */
  override onArrived(
    group: DeliveryGroup,
    _offset: number,
    { expiresAt, ttlFrom }: IMessage,
    publishedAt: number,
  ): void {
    const { ttlMs } = group.definition;
    if (ttlMs > 0) {
      this.leader.checkHeadAt(group, publishedAt + ttlMs);
    }
    if (expiresAt || ttlFrom) {
      this.leader.sweepBy(group.expiries.nextAt(ttlMs));
    }
  }

  override tick(): void {
    const { now } = this.leader;
    if (now >= this.#nextSweep) {
      this.#findExpired();
    } else if (now < this.#nextSlice) {
      return;
    }
    const budgetBefore = this.leader.sliceBudget;
    this.#endSlice();
    if (this.#behind.size === 0) {
      this.#nextSlice = Number.POSITIVE_INFINITY;
    } else {
      this.#nextSlice = this.leader.sliceBudget < budgetBefore ? now : now + blockedMs;
    }
  }

  #findExpired(): void {
    const { now, state } = this.leader;
    this.#sweptAt = now;
    this.leader.sweepAt = Number.POSITIVE_INFINITY;
    for (const group of state.groups.values()) {
      if (!this.leader.locks.isRemoving(group.id)) {
        this.#sweepGroup(group);
      }
    }
  }

  #sweepGroup(group: DeliveryGroup): void {
    const { now, headChecks } = this.leader;
    const nextAt = group.expiries.nextAt(group.definition.ttlMs);
    if (nextAt <= now) {
      this.#behind.add(group);
    }
    this.leader.sweepBy(nextAt);
    const checkHeadAt = headChecks.get(group.id);
    if (checkHeadAt === undefined) {
      return;
    }
    if (group.live === 0) {
      headChecks.delete(group.id);
    } else if (checkHeadAt > now) {
      this.leader.sweepBy(checkHeadAt);
    } else if (expiryCapacity({ group }, this.leader.deadMax) === 0) {
      this.leader.sweepBy(now);
    } else {
      this.#checkHead(group);
    }
  }

  /**
   * Starts checking the oldest messages of a group for expiry, or defers that while it is busy.
   */
  #checkHead(group: DeliveryGroup): void {
    const dispatcher = this.leader.dispatcherOf(group);
    // A running check may miss requeued messages, so another follows it.
    if (dispatcher.isCheckingHead || group.seek !== undefined) {
      this.leader.sweepBy(this.leader.now);
    } else {
      this.leader.headChecks.delete(group.id);
      startExpiryScan(this.leader, dispatcher);
    }
  }

  /** Expires one batch of messages, shared among groups. The least recently served goes first. */
  #endSlice(): void {
    const { state, locks } = this.leader;
    const behind = [...this.#behind];
    for (const [index, group] of behind.entries()) {
      const share = Math.ceil(this.leader.sliceBudget / (behind.length - index));
      if (share <= 0) {
        return;
      }
      this.#behind.delete(group);
      const isPresent = state.groups.get(group.id) === group && !locks.isRemoving(group.id);
      if (isPresent && this.#endDue(group, share)) {
        this.#behind.add(group);
      }
    }
  }

  /** Expires up to `max` messages, and returns whether more may be due. */
  #endDue(group: DeliveryGroup, max: number): boolean {
    const dispatcher = this.leader.dispatcherOf(group);
    if (this.leader.locks.isLocked(group.id)) {
      return true;
    }
    const { ttlMs } = group.definition;
    const due = group.expiries.due(
      this.leader.earliest,
      ttlMs,
      Math.min(max, expiryCapacity(dispatcher, this.leader.deadMax)),
      (offset) => !dispatcher.isTaken(offset),
    );
    if (due.length > 0) {
      const messages = due.map(({ offset, from, size }) => {
        return { offset, from, size, isReturned: !group.isWaitingInOrder(offset) };
      });
      this.leader.spendBudget(due.length, this.leader.expire(dispatcher, messages));
    }
    this.leader.dropIfIdle(dispatcher);
    return due.length === max;
  }
}
