import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { assert } from '../assert.ts';
import { type DataPartitionState, messageSize } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { OffsetRun } from '../groups/offset-index.ts';
import type { ChosenMessage } from '../groups/order/delivery-lane.ts';
import { readyCount } from '../postpone/postponed-state-lookups.ts';
import { readyMatchRequestOf } from '../postpone/rule-match-request.ts';
import type { PostponeRule } from '../postpone/stored-postpone-rule.ts';
import { BacklogReader } from './backlog-reader.ts';
import { decodePickedMessages, expiredAmong, type ReadRow } from './decode-picked-messages.ts';
import type { ActionSink, DispatchAction, DispatchContext } from './dispatch-context.ts';
import { ExpiryScan } from './expiry-scan.ts';
import { grantLease, type PickedMessage } from './leases/grant-lease.ts';
import type { EndingMessage, Lease, WaitingConsumer } from './leases/lease.ts';
import { LeaseTable } from './leases/lease-table.ts';
import type { LeaseClaim } from './leases/lease-token.ts';
import { expiryCapacity } from './limits/dead-letter-limit.ts';
import { groupCapacity, keyCapacity } from './limits/delivery-limits.ts';
import { MessagePicker } from './message-picker.ts';
import type { DeliveryCandidate } from './next-offsets-buffer.ts';
import { ReceiveMemoryAllocator } from './receive-memory-allocator.ts';

/** Counts the due messages without a lease. Unlike `ready`, this includes the postponed ones. */
export function backlogOf(group: DeliveryGroup, leases: LeaseTable | undefined): number {
  return Math.max(0, group.live - group.scheduled.unpostponed - (leases?.size ?? 0));
}

/**
 * A running read of the store: a scan for message offsets, or the messages picked for delivery or
 * an expiry check.
 */
type Reading =
  | { readonly type: 'scan'; readonly backlog: BacklogReader }
  | { readonly type: 'delivery' | 'check'; readonly picked: readonly ChosenMessage[] };

const noActions: readonly DispatchAction[] = [];

/**
 * Delivers the messages of one group to its waiting consumers, evenly and in order of arrival.
 *
 * A delivery has two steps. `pump` lets the `MessagePicker` choose as many messages as the limits
 * allow (`delivery-limits.ts`), and asks for their rows. `rowsRead` checks them again, because
 * anything may have changed during the read, and grants the leases. Each step returns the actions
 * that the leader must perform. A dispatcher exists only while in use, and reads messages only on
 * demand, which bounds the memory use.
 */
export class GroupDispatcher {
  readonly group: DeliveryGroup;
  /**
   * Leases by offset. Invariant: a message that is here or in `ending` is not picked for delivery.
   */
  readonly leases: LeaseTable;
  /**
   * Offsets of unleased messages whose expiry, removal or postponement is appended but not
   * committed.
   */
  readonly ending = new Set<number>();
  readonly waiters = new HighChurnMap<number, WaitingConsumer>();
  readonly receiveMemoryAllocator: ReceiveMemoryAllocator;
  /** Whether delivery waits while tokens of an earlier leader are compared with their messages. */
  isCheckingTokens = false;
  /**
   * The offset of the last purge or seek. Lease tokens of earlier leaders for messages below it are
   * stale.
   */
  purgedBelow = 0;
  /** When the last read for a delivery ended. */
  readAt = 0;
  readonly #state: DataPartitionState;
  readonly #picker: MessagePicker;
  /** Invariant: at most one read runs, for delivery and the expiry check together. */
  #reading: Reading | undefined;
  /** The rule of postponement that the group had when the last read began. */
  #testedRule: PostponeRule | undefined;
  #expiryScan: ExpiryScan | undefined;
  /** The actions of the running step. */
  #actions: DispatchAction[] | undefined;

  constructor(group: DeliveryGroup, state: DataPartitionState) {
    const act: ActionSink = (action) => this.#act(action);
    this.group = group;
    this.leases = new LeaseTable(group);
    this.receiveMemoryAllocator = new ReceiveMemoryAllocator(this.waiters, act);
    this.#state = state;
    this.#picker = new MessagePicker(this, state.offsetIndex, act);
  }

  get isIdle(): boolean {
    return this.isUnused && !this.#picker.hasReleased;
  }

  /** Whether the group has no waiting consumers, leases, reads or other pending work. */
  get isUnused(): boolean {
    const isEmpty = this.leases.running === 0 && this.waiters.size === 0 && this.ending.size === 0;
    return isEmpty && !this.isReading && !this.isCheckingHead && !this.#picker.hasWalkedPast;
  }

  get isCheckingHead(): boolean {
    return this.#expiryScan !== undefined;
  }

  get isReading(): boolean {
    return this.#reading !== undefined || this.isCheckingTokens;
  }

  get ready(): number {
    return readyCount(this.group, this.leases);
  }

  isTaken(offset: number): boolean {
    return this.leases.has(offset) || this.ending.has(offset);
  }

  /** Starts reading messages for waiting consumers, or else for an expiry check. */
  pump(context: DispatchContext): readonly DispatchAction[] {
    if (this.#reading === undefined && !context.locks.isLocked(this.group.id)) {
      this.#readForConsumers(context);
      this.#continueHeadCheck(context);
    }

    const actions = this.#actions ?? noActions;
    this.#actions = undefined;
    return actions;
  }

  /** Expires overdue messages at the head of the group, even if no consumer waits. */
  checkHead(context: DispatchContext): readonly DispatchAction[] {
    this.#expiryScan ??= new ExpiryScan(this.group, this.#wholeBacklog());
    return this.pump(context);
  }

  /** Takes the message offsets that a scan has read. */
  scanned(run: OffsetRun | undefined, context: DispatchContext): readonly DispatchAction[] {
    assert(this.#reading?.type === 'scan', 'a scan that was not asked for');
    // After a seek this reader is no longer in use, so the outdated result has no effect.
    this.#reading.backlog.scanned(run);
    this.#reading = undefined;
    return this.pump(context);
  }

  /**
   * Delivers or expires messages read from the log. They may be only a prefix of the requested
   * ones.
   */
  rowsRead(rows: readonly ReadRow[], context: DispatchContext): readonly DispatchAction[] {
    const reading = this.#reading;
    assert(reading !== undefined && reading.type !== 'scan', 'rows that were not asked for');
    this.#reading = undefined;

    if (reading.type === 'delivery') {
      this.readAt = context.now;
      this.#deliver(reading.picked, rows, context);
      // Deliveries and expiry checks take turns, so that neither starves the other.
      this.#continueHeadCheck(context);
    } else {
      this.#expireAtHead(reading.picked, rows, context);
    }
    return this.pump(context);
  }

  /** Ends a lease and makes its message deliverable again, without counting a delivery attempt. */
  release(lease: Lease): void {
    this.leases.delete(lease.offset);
    this.#putBack(lease);
  }

  /**
   * Frees the slot of a cancelled job, and makes the job that waited with its id deliverable.
   * Returns the lease if it had a slot.
   */
  freeSlot(claim: LeaseClaim): Lease | undefined {
    const slot = this.leases.cancelled?.remove(claim);
    const waiting = slot && this.leases.nextRunOf(slot);
    if (waiting !== undefined) {
      this.#putBack(waiting);
    }
    return slot?.lease;
  }

  /** Makes a message deliverable again after its expiry or removal was rolled back. */
  undoEnding(message: EndingMessage): void {
    this.ending.delete(message.offset);
    this.#putBack(message);
  }

  /** Makes a requeued message deliverable. */
  returned(offset: number): void {
    this.#picker.returned(offset);
  }

  /**
   * Restarts delivery from the subscription's cursor after a seek, and discards the buffered
   * offsets.
   */
  reset(): void {
    this.#picker.reset();
    if (this.#expiryScan !== undefined) {
      this.#expiryScan.backlog = this.#wholeBacklog();
    }
  }

  #act(action: DispatchAction): void {
    this.#actions ??= [];
    this.#actions.push(action);
  }

  #readForConsumers(context: DispatchContext): void {
    if (this.waiters.size === 0 || backlogOf(this.group, this.leases) === 0) {
      return;
    }
    if (!this.group.definition.routes) {
      this.#pickAndRead(context);
      return;
    }

    for (const _ of this.#picker.audiencesRoundRobin(context.now)) {
      this.#pickAndRead(context);
      if (this.#reading !== undefined) {
        return;
      }

      // The reads for other audiences must not prolong the wait of this one.
      for (const waiter of this.#picker.consumers(context.now)) {
        if (waiter.deadline <= context.now && this.waiters.delete(waiter.id)) {
          this.#act({ type: 'answer', waiter, grants: [] });
        }
      }
    }
  }

  #pickAndRead(context: DispatchContext): void {
    const picked = this.#picker.pick(context);
    if (picked?.type === 'scan') {
      this.#scan(picked.backlog);
    } else if (picked?.type === 'messages') {
      this.#readWithinMemory(picked.choices, picked.inOrder, context.now);
    }
  }

  /**
   * Starts reading the picked messages for which consumers have memory, and puts the others back.
   */
  #readWithinMemory(picked: ChosenMessage[], inOrder: boolean, now: number): void {
    if (!this.receiveMemoryAllocator.isSmallRead(this.group, picked.length)) {
      const waiters = this.#picker.consumers(now);
      const count = this.receiveMemoryAllocator.reserveForRead(
        this.group,
        waiters,
        picked.length,
        now,
      );
      const kept = count > 0 && this.#picker.readsAhead ? picked.length : count;
      for (const candidate of picked.splice(kept)) {
        this.#putBack(candidate);
      }
    }

    if (picked.length > 0) {
      this.#read('delivery', picked, inOrder, now);
    }
  }

  #read(
    type: 'delivery' | 'check',
    picked: readonly ChosenMessage[],
    inOrder: boolean,
    now: number,
  ): void {
    this.#reading = { type, picked };
    const offsets = picked.map((candidate) => candidate.offset);
    if (isReordered(picked)) {
      offsets.sort((a, b) => a - b);
    }

    this.#testedRule = this.group.postponeRule;
    const test = type === 'delivery' ? readyMatchRequestOf(this.group, picked, now) : undefined;
    this.#act({ type: 'read', offsets, inOrder, test });
  }

  #scan(backlog: BacklogReader): void {
    this.#reading = { type: 'scan', backlog };
    this.#act({ type: 'scan', from: backlog.beginScan() });
  }

  #deliver(
    picked: readonly ChosenMessage[],
    rows: readonly ReadRow[],
    context: DispatchContext,
  ): void {
    const deliverable = picked.filter(({ offset }) => this.#picker.isDeliverable(offset));
    const free = this.#withoutPostponed(deliverable);
    if (this.#testedRule !== this.group.postponeRule && free.length > 0) {
      this.#read('delivery', free, false, context.now);
      return;
    }

    const { taken, unread } = this.#pair(free, rows);
    if (unread.length > 0 && isReordered(picked)) {
      // The read hit its byte limit. It has the oldest messages instead of the first ones, so it is
      // repeated for fewer.
      for (const candidate of free.splice(rows.length)) {
        this.#putBack(candidate);
      }
      this.#read('delivery', free, false, context.now);
      return;
    }

    const unexpired = this.#endOverdue(taken, context);
    const allowed = this.#withinKeyLimits(unexpired, context);
    const offered = this.#picker.readable(allowed);
    const given = this.#share(offered, context);

    for (const { candidate } of offered.slice(given)) {
      this.#putBack(candidate);
    }
    for (const candidate of unread) {
      this.#putBack(candidate);
    }
    this.receiveMemoryAllocator.endRead();
  }

  /** Puts back the messages that a rule has taken over while they were read. */
  #withoutPostponed(free: ChosenMessage[]): ChosenMessage[] {
    if (this.group.returned.postponed === 0) {
      return free;
    }

    const kept = free.filter(({ offset }) => this.#picker.isKept(offset));
    for (const candidate of kept) {
      this.#putBack(candidate);
    }
    return free.filter((one) => !kept.includes(one));
  }

  /** Puts back the messages whose key has reached a limit or was held while they were read. */
  #withinKeyLimits(
    taken: readonly PickedMessage[],
    context: DispatchContext,
  ): readonly PickedMessage[] {
    const { maxLeasedPerKey, ratePerKey, maxHoldMs } = this.group.definition;
    if (!maxLeasedPerKey && !ratePerKey && !maxHoldMs && !this.leases.cancelled) {
      return taken;
    }

    const byKey = Map.groupBy(taken, ({ candidate }) => candidate.turn?.key ?? 0);
    const excess = new Set(
      [...byKey].flatMap(([key, own]) =>
        own.slice(keyCapacity(this, context, key, own.every(passesHolds))),
      ),
    );

    for (const { candidate } of excess) {
      this.#putBack(candidate);
    }
    return taken.filter((one) => !excess.has(one));
  }

  /** Shares the messages among the waiting consumers, and returns how many were delivered. */
  #share(taken: readonly PickedMessage[], context: DispatchContext): number {
    const { now } = context;
    const allowed = taken.slice(0, groupCapacity(this, context, taken.every(passesHolds)));
    const sizes = allowed.map(({ message }) => messageSize(message));

    const given = this.receiveMemoryAllocator.share(
      this.#picker.receivers(now),
      sizes,
      now,
      (waiter, from, to) => {
        const grants = taken.slice(from, to).map((one) => grantLease(this, one, waiter, context));
        this.waiters.delete(waiter.id);
        this.#act({ type: 'answer', waiter, grants });
      },
    );

    context.rateLimits.delivered(this.group, given, now);
    if (this.group.definition.ratePerKey !== undefined) {
      const messages = taken.slice(0, given).map(({ candidate }) => candidate);
      context.rateLimits.keys.delivered(this.group, messages, now);
    }
    this.#picker.delivered(taken, given, now);
    return given;
  }

  #putBack(candidate: DeliveryCandidate): void {
    const beingRead = this.#reading?.type === 'delivery' ? this.#reading.picked : undefined;
    this.#picker.putBack(candidate, beingRead);
  }

  #continueHeadCheck({ locks, now }: DispatchContext): void {
    const check = this.#expiryScan;
    if (check === undefined || this.#reading !== undefined || locks.isShifting(this.group)) {
      return;
    }

    const { picked, rest } = check.pick((offset) => this.isTaken(offset));
    if (picked.length > 0) {
      this.#read('check', picked, false, now);
    } else if (rest === 'stored') {
      this.#scan(check.backlog);
    } else {
      this.#endHeadCheck(check);
    }
  }

  /** Expires the overdue messages among the rows that the expiry check has read. */
  #expireAtHead(
    picked: readonly ChosenMessage[],
    rows: readonly ReadRow[],
    context: DispatchContext,
  ): void {
    const check = this.#expiryScan!;
    const free = picked.filter(
      ({ offset }) => this.#picker.isFree(offset) || this.#isFreeAndScheduled(offset),
    );
    const { taken, unread } = this.#pair(free, rows);
    check.putBack(unread);

    const [fresh] = this.#endOverdue(taken, context);
    if (fresh && check.endsAt(fresh.candidate.offset, fresh.publishedAt)) {
      this.#endHeadCheck(check);
    }
  }

  #isFreeAndScheduled(offset: number): boolean {
    return (
      this.group.seek === undefined && this.group.scheduled.has(offset) && !this.isTaken(offset)
    );
  }

  #endHeadCheck(check: ExpiryScan): void {
    this.#expiryScan = undefined;
    this.#act({ type: 'headChecked', check });
  }

  #wholeBacklog(): BacklogReader {
    return new BacklogReader(this.group, this.#state.offsetIndex, (offset) => this.isTaken(offset));
  }

  /** Pairs picked messages with their rows, and removes the offsets that have no message. */
  #pair(picked: readonly ChosenMessage[], rows: readonly ReadRow[]) {
    const paired = decodePickedMessages(this.group, picked, rows);
    for (const offset of paired.phantoms) {
      this.ending.add(offset);
      this.#act({ type: 'forgetPhantom', offset });
    }
    return paired;
  }

  /**
   * Expires the overdue messages and returns the others. An overdue one remains only if a lock or
   * the limit on dead letters stops its expiry, and both stop delivery too.
   */
  #endOverdue(taken: readonly PickedMessage[], context: DispatchContext): readonly PickedMessage[] {
    const neverExpires = this.group.definition.ttlMs === 0 && this.group.expiries.isEmpty;
    if (neverExpires || context.locks.isLocked(this.group.id)) {
      return taken;
    }

    const overdue = expiredAmong(this.group, taken, context.earliest);
    const expired = overdue.slice(0, expiryCapacity(this, context.deadMax));
    if (expired.length === 0) {
      return taken;
    }

    for (const { offset } of expired) {
      this.ending.add(offset);
    }
    this.#act({ type: 'expire', messages: expired });
    return taken.filter(({ candidate }) => !this.ending.has(candidate.offset));
  }
}

const passesHolds = ({ candidate }: PickedMessage): boolean => candidate.passesHolds === true;

/** Whether these messages were picked by key or priority, so that their offsets need not ascend. */
const isReordered = (picked: readonly ChosenMessage[]): boolean => picked[0]?.turn !== undefined;
