import { BusyMap } from '../../../proto/busy-map.ts';
import { limits } from '../../../proto/limits.ts';
import { assert } from '../assert.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { Choice } from '../groups/delivery-lane.ts';
import type { DeliveryOrder } from '../groups/delivery-order.ts';
import { type GroupFold, messageSize } from '../groups/group-fold.ts';
import { isSeekStalled } from '../groups/group-seek.ts';
import type { OffsetRun } from '../groups/known-offsets.ts';
import type { PostponeRule } from '../groups/postpone-rule.ts';
import { isStaged, readyCount } from '../groups/postponed-messages.ts';
import { type Audience, Audiences } from './audiences.ts';
import { BacklogReader, scanLimit } from './backlog-reader.ts';
import { grantLease, type LeaseHost, type Taken } from './grant-lease.ts';
import { HeadCheck } from './head-check.ts';
import type { EndingMessage, Grant, Lease, Waiter } from './lease.ts';
import { LeaseTable } from './lease-table.ts';
import type { LeaseClaim } from './lease-token.ts';
import type { Candidate } from './offset-window.ts';
import type { RateLimits } from './rate-limits.ts';
import { expiredAmong, pairWithRows, type ReadRow } from './read-rows.ts';
import { type RuleTest, ruleTestOf } from './rule-test.ts';
import type { StagedGate } from './staged-gate.ts';
import { type RoomHost, WaiterRooms } from './waiter-rooms.ts';

/**
 * The services that a partition's leader provides to the code that delivers messages to consumers.
 */
export interface DispatchHost extends LeaseHost, RoomHost {
  /** The questions that group-locks.ts answers about a group. */
  readonly locks: {
    isLocked(group: number): boolean;
    isFrozen(group: number): boolean;
    isShifting(group: DeliveryGroup): boolean;
  };
  /** The latest date that has certainly passed. */
  readonly earliest: number;
  readonly rateLimits: RateLimits;
  /** The gates of the groups that have a rule of postponement, by group id. */
  readonly gates: ReadonlyMap<number, StagedGate>;
  /** Starts reading up to `limit` message offsets of a group from its stored index. */
  scan(group: number, from: number, limit: number): void;
  /**
   * Starts reading the log entries at these ascending offsets. `inOrder` hints that reading ahead
   * will pay off.
   */
  rows(
    group: number,
    offsets: readonly number[],
    inOrder: boolean,
    reader?: 'dispatcher',
    test?: RuleTest,
  ): void;
  backlogChanged(group: number): void;
  granted(waiter: Waiter, grants: readonly Grant[]): void;
  /** Drops or dead-letters messages whose time to live is over. */
  expire(dispatcher: GroupDispatcher, messages: readonly EndingMessage[]): void;
  /** Removes a requeued offset that holds no message of the group (miscounts.ts). */
  forgetPhantom(dispatcher: GroupDispatcher, offset: number): void;
  /** Reports that the oldest messages were checked for expiry. */
  headChecked(dispatcher: GroupDispatcher, check: HeadCheck): void;
}

/** Counts the due messages without a lease. Unlike `ready`, this includes the postponed ones. */
export function backlogOf(group: DeliveryGroup, leases: LeaseTable | undefined): number {
  return Math.max(0, group.live - group.scheduled.unpostponed - (leases?.size ?? 0));
}

type PassesOver = (offset: number) => boolean;

/**
 * A running read of the store: a scan for message offsets, or the messages picked for delivery or
 * an expiry check.
 */
type Reading =
  | { readonly type: 'scan'; readonly backlog: BacklogReader }
  | { readonly type: 'delivery' | 'check'; readonly picked: readonly Choice[] };

/**
 * Delivers the messages of one group to its waiting consumers, evenly and in order of arrival. It
 * exists only while in use, and reads messages only on demand, which bounds the memory use.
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
  readonly waiters = new BusyMap<number, Waiter>();
  readonly rooms = new WaiterRooms(this.waiters);
  /** Whether delivery waits while tokens of an earlier leader are compared with their messages. */
  isCheckingTokens = false;
  /**
   * The offset of the last purge or seek. Lease tokens of earlier leaders for messages below it are
   * stale.
   */
  purgedBelow = 0;
  /** When the last read for a delivery ended. */
  readAt = 0;
  readonly #fold: GroupFold;
  /**
   * Reads the messages that are delivered oldest first: all that are not delivered by key or
   * priority.
   */
  #backlog: BacklogReader;
  /** Invariant: at most one read runs, for delivery and the expiry check together. */
  #reading: Reading | undefined;
  /** The rule of postponement that the group had when the last read began. */
  #testedRule: PostponeRule | undefined;
  /** The gate that has admitted matches to the last pick, if one has. */
  #gate: StagedGate | undefined;
  #headCheck: HeadCheck | undefined;
  /** Set once a `$share` group has routes. */
  #audiences: Audiences | undefined;
  /** The consumers for whom messages were picked last. Undefined stands for all. */
  #audience: Audience | undefined;

  constructor(group: DeliveryGroup, fold: GroupFold) {
    this.group = group;
    this.leases = new LeaseTable(group);
    this.#fold = fold;
    this.#backlog = this.#restartDelivery();
  }

  get isIdle(): boolean {
    return this.isUnused && !this.#backlog.hasReleased;
  }

  /** Whether the group has no waiting consumers, leases, reads or other pending work. */
  get isUnused(): boolean {
    const isEmpty = this.leases.running === 0 && this.waiters.size === 0 && this.ending.size === 0;
    // A new dispatcher would have to walk past all messages with a priority again.
    if (this.group.index?.order.byPriority.count) {
      return false;
    }
    // It would also have to walk past the messages that an audience may not read.
    if (this.group.live > 0 && this.#audiences?.readers.length) {
      return false;
    }
    return isEmpty && !this.isReading && this.#headCheck === undefined;
  }

  get isCheckingHead(): boolean {
    return this.#headCheck !== undefined;
  }

  get isReading(): boolean {
    return this.#reading !== undefined || this.isCheckingTokens;
  }

  get ready(): number {
    return readyCount(this.group, this.leases);
  }

  /**
   * Starts reading messages for waiting consumers, or else for an expiry check. Only one read runs
   * at a time.
   */
  pump(host: DispatchHost): void {
    host.backlogChanged(this.group.id);
    if (this.#reading !== undefined || host.locks.isLocked(this.group.id)) {
      return;
    }

    if (this.waiters.size > 0 && backlogOf(this.group, this.leases) > 0) {
      if (this.group.definition.routes) {
        this.#pickInTurn(host);
      } else {
        this.#pickWanted(host);
      }
    }

    this.#continueHeadCheck(host);
  }

  /** Picks messages for the next audience that has any. */
  #pickInTurn(host: DispatchHost): void {
    this.#audiences ??= new Audiences(this.group, () =>
      this.#backlogWithout((offset) => this.#isKept(offset)),
    );
    for (const audience of this.#audiences.inTurn(this.waiters.values(), host.now)) {
      this.#audience = audience;
      this.#pickWanted(host);
      if (this.#reading !== undefined) {
        return;
      }

      // The reads for other audiences must not prolong the wait of this one.
      for (const waiter of this.#served(host.now)) {
        if (waiter.deadline <= host.now && this.waiters.delete(waiter.id)) {
          host.granted(waiter, []);
        }
      }
    }
  }

  #pickWanted(host: DispatchHost): void {
    const wanted = this.#wanted(host);
    if (wanted <= 0) {
      return;
    }

    this.#gate = undefined;
    const gate = host.gates.get(this.group.id);
    if (gate?.rules.length) {
      this.#pickUnderRules(gate, wanted, host);
    } else {
      this.#pickAsWished(host, (passesOver) => this.#pickNext(wanted, host, passesOver));
    }
  }

  /** Picks messages, and among them as many staged ones as their rules allow. */
  #pickUnderRules(gate: StagedGate, wanted: number, host: DispatchHost): void {
    const served = this.#served(host.now);
    if (served.some(({ readyOnly }) => readyOnly)) {
      this.#pickAsWished(host, (passesOver) => this.#pickNext(wanted, host, passesOver));
    }
    if (this.#reading !== undefined || served.every(({ readyOnly }) => readyOnly)) {
      return;
    }

    // The second pick happens only if no other message can be delivered.
    this.#gate = gate;
    for (const isIdle of [false, true]) {
      this.#pickAsWished(host, (passesOver) =>
        this.#pickAdmitted(isIdle, wanted, host, passesOver),
      );
      if (this.#reading !== undefined) {
        return;
      }
    }

    for (const at of gate.rules.flatMap((conditions) => conditions.nextTurnAt(host.now) ?? [])) {
      host.pumpAt(this.group.id, at);
    }
  }

  #pickAdmitted(isIdle: boolean, wanted: number, host: DispatchHost, passesOver?: PassesOver) {
    const hidden = this.#audience?.hiddenMatches;
    const admitted = this.#gate!.admit({
      wanted,
      isIdle,
      leases: this.leases,
      now: host.now,
      roomOf: (key) => this.#roomOf(key, host),
      isTaken: (offset) => this.#isWithheld(offset),
      passesOver: (offset) => Boolean(hidden?.has(offset) || passesOver?.(offset)),
    });
    for (const offset of admitted) {
      this.returned(offset);
    }

    this.#pickNext(wanted, host, passesOver);
    this.#gate!.endPick();
  }

  /** Whether delivery must pass over a message, because it is withheld or its rule keeps it back. */
  #isKept(offset: number): boolean {
    return (
      this.#isWithheld(offset) || (isStaged(this.group, offset) && !this.#gate?.admits(offset))
    );
  }

  /**
   * Whether a message is taken, or waits for its own cancelled run. Delivery forgets such a message,
   * so the code that ends this state must put it back.
   */
  #isWithheld(offset: number): boolean {
    return this.isTaken(offset) || this.leases.awaitsCancelledRun(offset);
  }

  /** Lets `pick` choose messages, with the retries where the consumers want them. */
  #pickAsWished(host: DispatchHost, pick: (passesOver?: PassesOver) => void): void {
    const retries = this.#retriesWanted();
    if (retries !== 'first') {
      pick((offset) => this.#isRetry(offset, host));
    }
    if (retries !== 'never' && this.#reading === undefined) {
      pick();
    }
  }

  #pickNext(wanted: number, host: DispatchHost, passesOver?: PassesOver): void {
    const order = this.group.index?.order;
    if (this.#audience?.backlog) {
      this.#pick(Math.max(wanted, this.#audience.lookAhead), host, this.#audience.backlog);
    } else if (order?.live) {
      this.#pickByOrder(order, wanted, host, passesOver);
    } else {
      this.#pick(wanted, host, this.#backlog, passesOver);
    }
  }

  /**
   * The place of retries among the next messages. If the waiting consumers disagree, retries come
   * first, as usual.
   */
  #retriesWanted(): 'first' | 'last' | 'never' {
    let wish: Waiter['retries'];
    for (const { retries } of this.waiters.values()) {
      if (retries === undefined || (wish !== undefined && retries !== wish)) {
        return 'first';
      }
      wish = retries;
    }
    return wish ?? 'first';
  }

  /**
   * Whether a delivery of this ready message has failed. Only this leader remembers failures that
   * cost no attempt.
   */
  #isRetry(offset: number, host: DispatchHost): boolean {
    const returned = this.group.returned.get(offset);
    if (returned === undefined) {
      return false;
    }
    return (
      returned.attempts > 0 || host.lastEnds.wasTemporaryNack({ group: this.group.id, offset })
    );
  }

  /** The waiting consumers of the present audience. */
  #served(now: number): Waiter[] {
    const all = this.rooms.served(now);
    const audience = this.#audience;
    return audience
      ? all.filter(({ hiddenRoutes }) => hiddenRoutes === audience.hiddenRoutes)
      : all;
  }

  /** Expires overdue messages at the head of the group, even if no consumer waits. */
  checkHead(host: DispatchHost): void {
    this.#headCheck ??= new HeadCheck(this.group, this.#wholeBacklog());
    this.pump(host);
  }

  #wholeBacklog(): BacklogReader {
    return this.#backlogWithout((offset) => this.isTaken(offset));
  }

  #backlogWithout(skips: PassesOver): BacklogReader {
    return new BacklogReader(this.group, this.#fold.knownOffsets, skips);
  }

  /**
   * Forgets which messages were picked for delivery, and returns a reader that starts at the oldest
   * one.
   */
  #restartDelivery(): BacklogReader {
    this.group.index?.order.putBackAll();
    return this.#backlogWithout((offset) => this.#isOrdered(offset) || this.#isKept(offset));
  }

  /**
   * Whether the message at this offset is delivered by key or priority, instead of oldest first.
   */
  #isOrdered(offset: number): boolean {
    return this.group.index?.orders(offset) === true;
  }

  /**
   * Picks up to `wanted` of the oldest messages for delivery, requeued ones first, and starts
   * reading them.
   */
  #pick(wanted: number, host: DispatchHost, backlog: BacklogReader, passesOver?: PassesOver): void {
    const picked: Candidate[] = [];
    if (passesOver) {
      backlog.pickReturnedExcept(passesOver, picked, wanted);
    } else {
      backlog.pickReturned(picked, wanted);
    }

    const isInOrder = picked.length === 0;
    const rest = this.#pickInOrder(picked, wanted, backlog);

    if (picked.length > 0) {
      this.#readWithRoom(picked, isInOrder, host);
    } else if (rest === 'stored') {
      this.#scan(backlog, host);
    }
  }

  #pickInOrder(picked: Candidate[], wanted: number, backlog = this.#backlog): 'stored' | undefined {
    if (this.group.seek !== undefined) {
      return undefined;
    }
    // Each new lease may be requeued, and the number of requeued messages is limited.
    const capacity = Math.max(0, limits.returnedMax - this.group.returned.count - this.leases.size);
    return backlog.pickInOrder(picked, Math.min(wanted, picked.length + capacity));
  }

  /**
   * Starts reading up to `wanted` messages to deliver next, by priority, per-key order and round
   * robin among keys.
   */
  #pickByOrder(
    order: DeliveryOrder,
    wanted: number,
    host: DispatchHost,
    passesOver?: PassesOver,
  ): void {
    const { seek, live } = this.group;
    // A seek may still find messages that must come first.
    if (seek !== undefined && !isSeekStalled(this.group)) {
      return;
    }

    // `plain` holds the next message of the ordinary backlog, which has priority 0.
    const plain: Candidate[] = [];
    const lookAhead = () => {
      if (live === order.live) {
        return undefined;
      }
      if (!passesOver) {
        this.#backlog.pickReturned(plain, 1);
      }
      return this.#pickInOrder(plain, 1);
    };
    if (lookAhead() === 'stored') {
      this.#scan(this.#backlog, host);
      return;
    }

    const picked = order.main.choose(wanted, {
      below: seek?.next ?? Number.POSITIVE_INFINITY,
      isTaken: (offset) => this.#isWithheld(offset),
      passesOver,
      roomOf: (key) => this.#roomOf(key, host),
      hasPlain: () => plain.length > 0,
      takePlain: () => {
        const next = plain.pop()!;
        lookAhead();
        return next;
      },
    });

    for (const candidate of plain) {
      this.#backlog.putBack(candidate);
    }
    if (picked.length > 0) {
      this.#readWithRoom(picked, false, host);
    }
  }

  /** Starts reading the picked messages for which consumers have room, and puts the others back. */
  #readWithRoom(picked: Choice[], inOrder: boolean, host: DispatchHost): void {
    if (!this.rooms.isSmallRead(this.group, picked.length)) {
      const waiters = this.#served(host.now);
      const count = this.rooms.reserveForRead(this.group, waiters, picked.length, host);
      // An audience reads more messages than it takes, to get past those that it may not read.
      const kept = count > 0 && this.#audience?.backlog ? picked.length : count;
      for (const candidate of picked.splice(kept)) {
        this.#putBack(candidate);
      }
    }

    if (picked.length > 0) {
      this.#read('delivery', picked, inOrder, host);
    }
  }

  #read(
    type: 'delivery' | 'check',
    picked: readonly Choice[],
    inOrder: boolean,
    host: DispatchHost,
  ): void {
    this.#reading = { type, picked };
    const offsets = picked.map((candidate) => candidate.offset);
    if (isReordered(picked)) {
      offsets.sort((a, b) => a - b);
    }

    this.#testedRule = this.group.postponeRule;
    const test = type === 'delivery' ? ruleTestOf(this.group, picked, host.now) : undefined;
    host.rows(this.group.id, offsets, inOrder, 'dispatcher', test);
  }

  #scan(backlog: BacklogReader, host: DispatchHost): void {
    this.#reading = { type: 'scan', backlog };
    host.scan(this.group.id, backlog.beginScan(), scanLimit);
  }

  #continueHeadCheck(host: DispatchHost): void {
    const check = this.#headCheck;
    if (check === undefined || this.#reading !== undefined || host.locks.isShifting(this.group)) {
      return;
    }

    const { picked, rest } = check.pick((offset) => this.isTaken(offset));
    if (picked.length > 0) {
      this.#read('check', picked, false, host);
    } else if (rest === 'stored') {
      this.#scan(check.backlog, host);
    } else {
      this.#endHeadCheck(check, host);
    }
  }

  #endHeadCheck(check: HeadCheck, host: DispatchHost): void {
    this.#headCheck = undefined;
    host.headChecked(this, check);
  }

  scanned(run: OffsetRun | undefined, host: DispatchHost): void {
    assert(this.#reading?.type === 'scan', 'a scan that was not asked for');
    // After a seek this reader is no longer in use, so the outdated result has no effect.
    this.#reading.backlog.scanned(run);
    this.#reading = undefined;
    this.pump(host);
  }

  /**
   * Delivers or expires messages read from the log. They may be only a prefix of the requested
   * ones.
   */
  rowsRead(rows: readonly ReadRow[], host: DispatchHost, now: number): void {
    const reading = this.#reading;
    assert(reading !== undefined && reading.type !== 'scan', 'rows that were not asked for');
    this.#reading = undefined;

    if (reading.type === 'delivery') {
      this.readAt = now;
      this.#deliver(reading.picked, rows, host, now);
      // Deliveries and expiry checks take turns, so that neither starves the other.
      this.#continueHeadCheck(host);
    } else {
      this.#expireAtHead(reading.picked, rows, host);
    }
    this.pump(host);
  }

  /** Expires the overdue messages among the rows that the expiry check has read. */
  #expireAtHead(picked: readonly Choice[], rows: readonly ReadRow[], host: DispatchHost): void {
    const check = this.#headCheck!;
    const free = picked.filter(
      ({ offset }) => this.#isFree(offset) || this.#isFreeAndScheduled(offset),
    );
    const { taken, unread } = this.#pair(free, rows, host);
    check.putBack(unread);

    const [fresh] = this.#endOverdue(taken, host);
    if (fresh && check.endsAt(fresh.candidate.offset, fresh.publishedAt)) {
      this.#endHeadCheck(check, host);
    }
  }

  #deliver(
    picked: readonly Choice[],
    rows: readonly ReadRow[],
    host: DispatchHost,
    now: number,
  ): void {
    const free = this.#withoutPostponed(picked.filter(({ offset }) => this.#isDeliverable(offset)));
    if (this.#testedRule !== this.group.postponeRule && free.length > 0) {
      this.#read('delivery', free, false, host);
      return;
    }

    const { taken, unread } = this.#pair(free, rows, host);
    if (unread.length > 0 && isReordered(picked)) {
      // The read hit its byte limit. It has the oldest messages instead of the first ones, so it is
      // repeated for fewer.
      for (const candidate of free.splice(rows.length)) {
        this.#putBack(candidate);
      }
      this.#read('delivery', free, false, host);
      return;
    }

    const unexpired = this.#endOverdue(taken, host);
    const allowed = this.#withinKeyLimit(unexpired, host);
    const offered = this.#audience?.select(allowed) ?? allowed;
    if (this.#gate && offered.length < allowed.length) {
      const hidden = allowed.filter((one) => !offered.includes(one));
      this.#audiences!.hideMatches(
        this.#audience!,
        hidden.map(({ candidate }) => candidate.offset),
      );
    }
    const given = this.#share(offered, host, now);

    for (const { candidate } of offered.slice(given)) {
      this.#putBack(candidate);
    }
    for (const candidate of unread) {
      this.#putBack(candidate);
    }
    this.rooms.endRead();
  }

  /** Puts back the messages that a rule has taken over while they were read. */
  #withoutPostponed(free: Choice[]): Choice[] {
    if (this.group.returned.postponed === 0) {
      return free;
    }

    const kept = free.filter(({ offset }) => this.#isKept(offset));
    for (const candidate of kept) {
      this.#putBack(candidate);
    }
    return free.filter((one) => !kept.includes(one));
  }

  #roomOf(key: number, { rateLimits, now }: DispatchHost): number {
    return rateLimits.holds.has(this.group.id, key, now) ? 0 : this.leases.roomOf(key);
  }

  /** Puts back the messages whose key was held, or has got other leases, while they were read. */
  #withinKeyLimit(taken: readonly Taken[], host: DispatchHost): readonly Taken[] {
    const { maxLeasedPerKey, maxHoldMs } = this.group.definition;
    if (!maxLeasedPerKey && !maxHoldMs && !this.leases.cancelled) {
      return taken;
    }

    const byKey = Map.groupBy(taken, ({ candidate }) => candidate.turn?.key ?? 0);
    const excess = new Set(
      [...byKey].flatMap(([key, own]) => own.slice(Math.max(0, this.#roomOf(key, host)))),
    );

    for (const { candidate } of excess) {
      this.#putBack(candidate);
    }
    return taken.filter((one) => !excess.has(one));
  }

  /** Ends a lease and makes its message deliverable again, without counting a delivery attempt. */
  release(lease: Lease): void {
    this.leases.delete(lease.offset);
    this.#putBack(lease);
  }

  /**
   * Frees the place of a cancelled job, and makes the job that waited with its id deliverable.
   * Returns the lease if it had a place.
   */
  freePlace(claim: LeaseClaim): Lease | undefined {
    const place = this.leases.cancelled?.remove(claim);
    const waiting = place && this.leases.nextRunOf(place);
    if (waiting !== undefined) {
      this.#putBack(waiting);
    }
    return place?.lease;
  }

  /** Makes a message deliverable again after its expiry or removal was rolled back. */
  undoEnding(message: EndingMessage): void {
    this.ending.delete(message.offset);
    this.#putBack(message);
  }

  /**
   * Restarts delivery from the subscription's cursor after a seek, and discards the buffered
   * offsets.
   */
  reset(): void {
    this.#backlog = this.#restartDelivery();
    this.#audiences?.clear();
    if (this.#headCheck !== undefined) {
      this.#headCheck.backlog = this.#wholeBacklog();
    }
  }

  /** Rewinds the search for requeued messages, so that the one at this offset is delivered. */
  returned(offset: number): void {
    if (!this.#isOrdered(offset)) {
      this.#backlog.returned(offset);
    }
    this.#audiences?.returned(offset);
  }

  #wanted(host: DispatchHost): number {
    const areAllServed = this.#audience === undefined && !this.rooms.isKeeping(host.now);
    const waiters = areAllServed ? this.waiters.values() : this.#served(host.now);

    let wanted = 0;
    for (const waiter of waiters) {
      wanted += waiter.max;
    }
    return Math.min(wanted, limits.receiveMax, this.#allowance(host));
  }

  /** The number of messages that the limits of the group allow to be delivered now. */
  #allowance(host: DispatchHost): number {
    const { paused, maxLeased = limits.leasedMax } = this.group.definition;
    if (paused || this.isCheckingTokens || host.locks.isFrozen(this.group.id)) {
      return 0;
    }

    const byLeases = maxLeased - this.leases.running;
    const byRate = host.rateLimits.allowance(this.group, host.now);
    return Math.min(byLeases, byRate);
  }

  /** Pairs picked messages with their rows, and removes the offsets that hold no message. */
  #pair(picked: readonly Choice[], rows: readonly ReadRow[], host: DispatchHost) {
    const paired = pairWithRows(this.group, picked, rows);
    for (const offset of paired.phantoms) {
      host.forgetPhantom(this, offset);
    }
    return paired;
  }

  /** Expires the overdue messages and returns the others. */
  #endOverdue(taken: readonly Taken[], host: DispatchHost): readonly Taken[] {
    const neverExpires = this.group.definition.ttlMs === 0 && this.group.expiries.isEmpty;
    if (neverExpires || host.locks.isLocked(this.group.id)) {
      return taken;
    }

    const expired = expiredAmong(this.group, taken, host.earliest);
    if (expired.length === 0) {
      return taken;
    }
    host.expire(this, expired);
    return taken.filter(({ candidate }) => !this.ending.has(candidate.offset));
  }

  isTaken(offset: number): boolean {
    return this.leases.has(offset) || this.ending.has(offset);
  }

  /**
   * Whether a seek allows delivering this message: no seek is running, or it is requeued and the
   * seek is past it.
   */
  #seekAllows(offset: number): boolean {
    const { seek, returned } = this.group;
    return seek === undefined || (offset < seek.next && returned.has(offset));
  }

  #isFree(offset: number): boolean {
    if (this.isTaken(offset) || !this.#seekAllows(offset)) {
      return false;
    }
    return this.group.isWaitingInOrder(offset) || this.group.returned.has(offset);
  }

  #isFreeAndScheduled(offset: number): boolean {
    return (
      this.group.seek === undefined && this.group.scheduled.has(offset) && !this.isTaken(offset)
    );
  }

  /** Whether a message that was picked for delivery may still be delivered. */
  #isDeliverable(offset: number): boolean {
    if (this.leases.awaitsCancelledRun(offset)) {
      return false;
    }
    if (this.#isOrdered(offset) && !this.#audience?.backlog) {
      return this.group.index!.order.isChosen(offset) && !this.isTaken(offset);
    }
    return this.#isFree(offset);
  }

  /** Makes a message that was leased or picked for delivery available to consumers again. */
  #putBack(candidate: Candidate): void {
    const { offset } = candidate;
    this.#audiences?.putBack(candidate);

    // A token of an earlier leader may release a message that is being read for delivery. That
    // needs no action.
    const reading = this.#audience?.backlog ? undefined : this.#reading;
    if (reading?.type === 'delivery' && reading.picked.some((one) => one.offset === offset)) {
      return;
    }

    if (this.#isOrdered(offset)) {
      this.group.index!.order.putBack(offset);
    } else {
      this.#backlog.putBack(candidate);
    }
  }

  /** Shares the messages among the waiting consumers, and returns how many were delivered. */
  #share(taken: readonly Taken[], host: DispatchHost, now: number): number {
    const allowed = Math.min(taken.length, this.#allowance(host));
    const sizes = taken.slice(0, Math.max(0, allowed)).map(({ message }) => messageSize(message));

    const served = this.#served(now);
    const waiters = this.#gate ? served.filter(({ readyOnly }) => !readyOnly) : served;

    const given = this.rooms.share(waiters, sizes, host, (waiter, from, to) => {
      const grants = taken.slice(from, to).map((one) => grantLease(this, one, waiter, host));
      this.waiters.delete(waiter.id);
      host.granted(waiter, grants);
    });
    host.rateLimits.delivered(this.group, given, now);
    this.#gate?.delivered(
      taken.slice(0, given).map(({ candidate }) => candidate),
      now,
    );
    return given;
  }
}

/** Whether these messages were picked by key or priority, so that their offsets need not ascend. */
const isReordered = (picked: readonly Choice[]): boolean => picked[0]?.turn !== undefined;
