import { limits } from '../../../proto/limits.ts';
import { Entry, type IMessage } from '../../../proto/log-messages.ts';
import { assert } from '../assert.ts';
import type { DeliveryGroup } from '../group/delivery-group.ts';
import { type GroupFold, messageSize } from '../group/group-fold.ts';
import type { MatchRun } from '../group/known-matches.ts';
import type { LeaseClaim } from './lease-token.ts';
import { type Candidate, MatchWindow } from './match-window.ts';

/** The user who holds leases in a queue or subscription, and the id of the service token used, if known. */
export interface LeaseHolder {
  readonly group: number;
  readonly user: string;
  readonly token?: string | undefined;
}

/** A consumer's temporary hold on a delivered message. It lives in the leader's memory; only its outcome is logged. */
export interface Lease extends LeaseClaim, EndingMessage, LeaseHolder {
  readonly consumer: string;
  /** When this leader granted the lease. Absent if an earlier leader did. */
  readonly grantedAt?: number;
  deadline: number;
  /** The action that finishes this lease, such as an ack, while its log entry is uncommitted. */
  settling: { readonly action: string; readonly entryOffset: number } | undefined;
}

export interface Waiter extends LeaseHolder {
  readonly id: number;
  readonly max: number;
  /** How long the consumer may hold each message. Undefined means the default of the queue or subscription. */
  readonly leaseMs: number | undefined;
  deadline: number;
  readonly consumer: string;
}

export interface Grant {
  readonly lease: Lease;
  readonly message: IMessage;
  readonly publishedAt: number;
  /** The message's leases ran out repeatedly. Handle it alone, or another crash costs other messages an attempt. */
  readonly isAlone?: true;
}

/** A message's position and size, as needed to log that it was acked, expired, dropped or dead-lettered. */
export interface EndingMessage extends Candidate {
  readonly size: number;
  /** Whether the message is tracked individually (requeued, scheduled or dead) instead of by the queue's cursor. */
  readonly isReturned: boolean;
}

export interface ReadRow {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** The services that a partition's leader provides to the code that delivers messages to consumers. */
export interface DispatchHost {
  readonly leaderEpoch: number;
  /** A planned leader change is under way, so no leases are granted. */
  readonly isHandingOver: boolean;
  nextNonce(): number;
  /** Counts the consecutive times that a message's lease ran out. */
  readonly lastEnds: { lost(lease: Lease): number };
  /** Starts reading up to `limit` message offsets of a queue or subscription from its stored index. */
  scan(group: number, from: number, limit: number): void;
  /** Starts reading the log entries at these ascending offsets. `inOrder` hints that reading ahead will pay off. */
  rows(group: number, offsets: readonly number[], inOrder: boolean): void;
  granted(waiter: Waiter, grants: readonly Grant[]): void;
  /** Drops or dead-letters messages whose time to live is over. */
  expire(dispatcher: GroupDispatcher, messages: readonly EndingMessage[]): void;
  /** Reports that the oldest messages were checked for expiry. The first remaining one expires at `deadline`. */
  headChecked(dispatcher: GroupDispatcher, deadline: number): void;
}

interface Taken {
  readonly candidate: Candidate;
  readonly message: IMessage;
  readonly publishedAt: number;
}

/** A running check for expired messages at the head of a queue or subscription. Requeued messages come first. */
interface HeadCheck {
  at: 'returned' | 'order';
  deadline: number;
}

/** How many of a queue's or subscription's oldest messages are read at a time to check them for expiry. */
const headCheckRows = 100;

const scanLimit = 1_000;

/**
 * Delivers the messages of one queue or subscription to its waiting consumers, evenly and in order of arrival. It
 * exists only while in use, and reads messages only on demand, which bounds the memory use.
 */
export class GroupDispatcher {
  readonly group: DeliveryGroup;
  readonly leases = new Map<number, Lease>();
  /** Offsets of unleased messages whose expiry or removal is appended but not committed. */
  readonly ending = new Set<number>();
  readonly waiters = new Map<number, Waiter>();
  /** Whether delivery waits for a purge, seek or similar operation on this queue or subscription to commit. */
  held = false;
  /** The offset of the last purge or seek. Lease tokens of earlier leaders for messages below it are stale. */
  purgedBelow = 0;
  /** The offset of the message whose deletion is appended but not committed. */
  deleting: number | undefined;
  readonly #fold: GroupFold;
  // Every match below this offset has ended, is leased, is in an exception set or is in `#released`.
  #position: number;
  #returnedFrom = 0;
  #released: Candidate[] = [];
  #window = new MatchWindow();
  /** Where the stored index of message offsets ended when its scan began. The scan may miss blocks stored since. */
  #scanEnd = 0;
  #reading: readonly Candidate[] | 'scan' | undefined;
  /** Whether the running index scan began before a seek, so that its result must be ignored. */
  #isScanObsolete = false;
  #headCheck: HeadCheck | undefined;

  constructor(group: DeliveryGroup, fold: GroupFold) {
    this.group = group;
    this.#fold = fold;
    this.#position = group.cursor;
  }

  get isIdle(): boolean {
    return this.isUnused && this.#released.length === 0;
  }

  /** Whether the queue or subscription has no waiting consumers, leases, reads or other pending work. */
  get isUnused(): boolean {
    const isEmpty = this.leases.size === 0 && this.waiters.size === 0 && this.ending.size === 0;
    return isEmpty && this.#reading === undefined && this.#headCheck === undefined;
  }

  get isCheckingHead(): boolean {
    return this.#headCheck !== undefined;
  }

  get isReading(): boolean {
    return this.#reading !== undefined;
  }

  get ready(): number {
    return this.group.live - this.group.scheduled.count - this.leases.size;
  }

  /** Starts reading messages for waiting consumers, or else for an expiry check. Only one read runs at a time. */
  pump(host: DispatchHost): void {
    if (this.#reading !== undefined || this.held) return;
    const mayGrant = !host.isHandingOver && !this.group.definition.paused;
    const isWanted = this.waiters.size > 0 && this.ready > 0 && mayGrant;
    const wanted = isWanted ? this.#wanted() : 0;
    if (wanted > 0) this.#pick(wanted, host);
    const isCheckingHead = this.#headCheck !== undefined && this.group.seek === undefined;
    if (this.#reading === undefined && isCheckingHead) this.#continueHeadCheck(this.#headCheck!, host);
  }

  /** Expires overdue messages at the head of the queue or subscription, even if no consumer waits. */
  checkHead(host: DispatchHost): void {
    this.#headCheck ??= { at: 'returned', deadline: Number.POSITIVE_INFINITY };
    this.pump(host);
  }

  #pick(wanted: number, host: DispatchHost): void {
    const picked: Candidate[] = [];
    this.#pickReturned(picked, wanted);
    if (this.group.seek !== undefined) {
      if (picked.length > 0) this.#read(picked, false, host);
      return;
    }
    const isInOrder = picked.length === 0;
    const wantedInOrder = Math.min(wanted, picked.length + this.#capacityInOrder());
    this.#pickReleased(picked, wantedInOrder);
    const mixed = picked.length > 0;
    const rest = this.#pickInOrder(picked, wantedInOrder);
    if (mixed) picked.sort((a, b) => a.offset - b.offset);
    if (picked.length > 0) this.#read(picked, isInOrder, host);
    else if (rest === 'stored') this.#scan(host);
  }

  #read(picked: readonly Candidate[], inOrder: boolean, host: DispatchHost): void {
    this.#reading = picked;
    const offsets = picked.map((candidate) => candidate.offset);
    host.rows(this.group.id, offsets, inOrder);
  }

  #continueHeadCheck(check: HeadCheck, host: DispatchHost): void {
    const picked: Candidate[] = [];
    if (check.at === 'returned') this.#pickReturned(picked, headCheckRows);
    if (picked.length === 0) check.at = 'order';
    if (check.at === 'order') {
      this.#pickReleased(picked, headCheckRows);
      const rest = this.#pickInOrder(picked, headCheckRows);
      picked.sort((a, b) => a.offset - b.offset);
      if (picked.length === 0 && rest === 'stored') {
        this.#scan(host);
        return;
      }
    }
    if (picked.length > 0) this.#read(picked, false, host);
    else this.#endHeadCheck(check, host);
  }

  /** Advances an expiry check: records when the oldest unexpired (`fresh`) message expires. The others expire later. */
  #noteHeadDeadline(check: HeadCheck, fresh: readonly Taken[], host: DispatchHost): void {
    const [first] = fresh;
    if (first === undefined) return;
    check.deadline = Math.min(check.deadline, this.group.deadlineOf(first.candidate.offset, first.publishedAt));
    if (check.at === 'order') this.#endHeadCheck(check, host);
    else check.at = 'order';
  }

  #endHeadCheck(check: HeadCheck, host: DispatchHost): void {
    this.#headCheck = undefined;
    host.headChecked(this, check.deadline);
  }

  scanned(run: MatchRun | undefined, host: DispatchHost): void {
    assert(this.#reading === 'scan', 'a scan that was not asked for');
    this.#reading = undefined;
    if (this.#isScanObsolete) this.#isScanObsolete = false;
    else if (run !== undefined) this.#window.add(run);
    else if (this.#window.left > 0) this.#window.nothingBelow(this.#scanEnd);
    else this.#position = Math.max(this.#position, this.#scanEnd);
    this.pump(host);
  }

  /** Delivers messages read from the log to waiting consumers. They may be only a prefix of the requested ones. */
  rowsRead(rows: readonly ReadRow[], host: DispatchHost, now: number): void {
    const picked = this.#reading;
    assert(picked !== undefined && picked !== 'scan', 'rows that were not asked for');
    this.#reading = undefined;
    const taken = this.#match(picked, rows);
    const fresh = this.held ? taken : this.#endOverdue(taken, host, now);
    const given = this.#share(fresh, host, now);
    for (const { candidate } of fresh.slice(given)) this.#putBack(candidate);
    if (this.#headCheck !== undefined) this.#noteHeadDeadline(this.#headCheck, fresh, host);
    this.pump(host);
  }

  /** Ends a lease and makes its message deliverable again, without counting a delivery attempt. */
  release(lease: Lease): void {
    this.leases.delete(lease.offset);
    this.#putBack(lease);
  }

  /** Makes a message deliverable again after its expiry or removal was rolled back. */
  undoEnding(message: EndingMessage): void {
    this.ending.delete(message.offset);
    this.#putBack(message);
  }

  /** Restarts delivery from the subscription's cursor after a seek, and discards the buffered offsets. */
  reset(): void {
    this.#position = this.group.cursor;
    this.#returnedFrom = 0;
    this.#released = [];
    this.#window = new MatchWindow();
    this.#isScanObsolete = this.#reading === 'scan';
  }

  /** Rewinds the search for requeued messages, so that the one at this offset is delivered. */
  returned(offset: number): void {
    this.#returnedFrom = Math.min(this.#returnedFrom, offset);
  }

  #wanted(): number {
    let wanted = 0;
    for (const waiter of this.waiters.values()) wanted += waiter.max;
    return Math.min(wanted, limits.receiveMax, limits.leasedMax - this.leases.size);
  }

  /** How many more new messages may be leased. Each may be requeued, and the number of requeued ones is limited. */
  #capacityInOrder(): number {
    return Math.max(0, limits.returnedMax - this.group.returned.count - this.leases.size);
  }

  #pickReturned(picked: Candidate[], wanted: number): void {
    const { returned } = this.group;
    for (let i = returned.indexFrom(this.#returnedFrom); i < returned.count && picked.length < wanted; i++) {
      const offset = returned.offsetAt(i);
      if (!this.#isSought(offset)) return;
      this.#returnedFrom = offset + 1;
      if (!this.isTaken(offset)) picked.push({ offset, from: offset });
    }
  }

  #pickReleased(picked: Candidate[], wanted: number): void {
    let looked = 0;
    for (const candidate of this.#released) {
      if (picked.length >= wanted) break;
      looked += 1;
      const { offset } = candidate;
      if (!this.isTaken(offset) && this.group.isWaitingInOrder(offset)) picked.push(candidate);
    }
    this.#released.splice(0, looked);
  }

  #pickInOrder(picked: Candidate[], wanted: number): 'stored' | undefined {
    while (picked.length < wanted) {
      if (this.#window.left === 0) {
        this.#skipSettled();
        const next = this.#fold.matches.after(this.group.id, this.#position, scanLimit);
        if (next === 'stored' || next === undefined) return next;
        this.#window.add(next);
      } else if (picked.length === 0 && this.#isShort(wanted)) return 'stored';
      this.#takeFromWindow(picked, wanted);
    }
    return undefined;
  }

  #scan(host: DispatchHost): void {
    this.#reading = 'scan';
    this.#scanEnd = this.#fold.matches.storedUntil(this.group.id);
    host.scan(this.group.id, this.#window.left > 0 ? this.#window.end : this.#position, scanLimit);
  }

  /** Whether too few message offsets are buffered, so that more should be loaded from the index before reading. */
  #isShort(wanted: number): boolean {
    return this.#window.left < wanted && this.#window.end < this.#fold.matches.storedUntil(this.group.id);
  }

  /**
   * Pairs the messages picked for delivery with the log entries read for them. Skips any that are not deliverable now.
   */
  #match(picked: readonly Candidate[], rows: readonly ReadRow[]): Taken[] {
    const taken: Taken[] = [];
    const readUntil = rows.at(-1)?.offset ?? Number.POSITIVE_INFINITY;
    let index = 0;
    for (const candidate of picked) {
      const row = rows[index];
      const found = row?.offset === candidate.offset;
      if (found) index += 1;
      if (!this.#isFree(candidate.offset)) continue;
      if (found) taken.push(this.#decode(candidate, row));
      else {
        assert(candidate.offset > readUntil, `message ${candidate.offset} of group ${this.group.id} has no row`);
        this.#putBack(candidate);
      }
    }
    return taken;
  }

  #decode(candidate: Candidate, row: ReadRow): Taken {
    const { message, timestamp } = Entry.decode(row.bytes);
    const isOurs = this.group.isSubscription || message?.stream === this.group.id;
    assert(message != null && isOurs, `row ${candidate.offset} is no message of group ${this.group.id}`);
    return { candidate, message, publishedAt: timestamp };
  }

  /** Expires the overdue messages and returns the others. */
  #endOverdue(taken: readonly Taken[], host: DispatchHost, now: number): readonly Taken[] {
    if (this.group.definition.ttlMs === 0 && this.group.expiries.isEmpty) return taken;
    const isOver = ({ candidate, publishedAt }: Taken) => this.group.deadlineOf(candidate.offset, publishedAt) <= now;
    const overdue = taken.filter(isOver);
    if (overdue.length === 0) return taken;
    const messages = overdue.map(({ candidate: { offset, from }, message }) => {
      return { offset, from, size: messageSize(message), isReturned: this.group.returned.has(offset) };
    });
    host.expire(this, messages);
    return taken.filter((one) => !isOver(one));
  }

  #skipSettled(): void {
    const { cursor, settled } = this.group;
    const position = Math.max(this.#position, cursor);
    this.#position = settled.endOfIntervalAt(position) ?? position;
  }

  #takeFromWindow(picked: Candidate[], wanted: number): void {
    while (picked.length < wanted) {
      const candidate = this.#window.take();
      if (candidate === undefined) return;
      this.#position = candidate.offset + 1;
      const isWaiting = this.group.isWaitingInOrder(candidate.offset);
      if (isWaiting && !this.isTaken(candidate.offset)) picked.push(candidate);
    }
  }

  isTaken(offset: number): boolean {
    return this.leases.has(offset) || this.ending.has(offset);
  }

  /** Whether a seek allows delivering this message: no seek is running, or it is requeued and the seek is past it. */
  #isSought(offset: number): boolean {
    const { seek, returned } = this.group;
    return seek === undefined || (offset < seek.next && returned.has(offset));
  }

  #isFree(offset: number): boolean {
    if (this.isTaken(offset) || !this.#isSought(offset)) return false;
    return this.group.isWaitingInOrder(offset) || this.group.returned.has(offset);
  }

  /** Makes a message that was leased or picked for delivery available to consumers again. */
  #putBack({ offset, from }: Candidate): void {
    if (this.group.returned.has(offset)) {
      this.returned(offset);
      return;
    }
    // A token of an earlier leader may release a message that this dispatcher has not reached or is reading. That needs
    // no action.
    if (offset >= this.#position || !this.group.isWaitingInOrder(offset) || this.#isBeingRead(offset)) return;
    const before = this.#released.findLastIndex((other) => other.offset <= offset);
    if (this.#released[before]?.offset !== offset) this.#released.splice(before + 1, 0, { offset, from });
  }

  #isBeingRead(offset: number): boolean {
    return Array.isArray(this.#reading) && this.#reading.some((candidate) => candidate.offset === offset);
  }

  /** Shares the messages among the waiting consumers, and returns how many were delivered. */
  #share(taken: readonly Taken[], host: DispatchHost, now: number): number {
    if (this.held || host.isHandingOver || this.group.definition.paused) return 0;
    let given = 0;
    for (const waiter of [...this.waiters.values()]) {
      const left = taken.length - given;
      if (left === 0) break;
      const count = Math.min(waiter.max, Math.ceil(left / this.waiters.size));
      const grants = taken.slice(given, given + count).map((one) => this.#grant(one, waiter, host, now));
      given += count;
      this.waiters.delete(waiter.id);
      host.granted(waiter, grants);
    }
    return given;
  }

  #grant({ candidate, message, publishedAt }: Taken, waiter: Waiter, host: DispatchHost, now: number): Grant {
    const { offset, from } = candidate;
    const returned = this.group.returned.get(offset);
    const lease: Lease = {
      group: this.group.id,
      offset,
      from,
      size: messageSize(message),
      attempt: (returned?.attempts ?? 0) + 1,
      leaderEpoch: host.leaderEpoch,
      nonce: host.nextNonce(),
      consumer: waiter.consumer,
      user: waiter.user,
      token: waiter.token,
      isReturned: returned !== undefined,
      grantedAt: now,
      deadline: now + (waiter.leaseMs ?? this.group.definition.leaseMs),
      settling: undefined,
    };
    this.leases.set(offset, lease);
    if (returned === undefined || !this.#isAlone(lease, host)) return { lease, message, publishedAt };
    return { lease, message, publishedAt, isAlone: true };
  }

  /** Whether a message may be crashing consumers and must be handled alone. */
  #isAlone(lease: Lease, host: DispatchHost): boolean {
    const times = host.lastEnds.lost(lease);
    // One expired lease usually means that a machine stopped, so it takes two, or one before the last attempt.
    return times > 1 || (times === 1 && lease.attempt >= this.group.definition.maxAttempts);
  }
}
