import type { Delivery, SettleResult } from '../../../router/messages/message-types.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import {
  deadlineOf,
  isBlocked,
  isHeld,
  type NaiveMessage,
  type NaiveQueue,
} from '../models/naive-queue.ts';
import { scheduledPayload } from '../models/naive-schedules.ts';
import { GracePeriodCheck } from './grace-period-check.ts';
import { type Granted, KeyRateCheck } from './key-rate-check.ts';
import { positionOf, type Send, SendLedger } from './send-ledger.ts';

/** Positions of fields in a lease token. */
const groupField = 1;
const leaderEpochField = 6;

/** A message and the queue or subscription that holds it. */
export interface Found {
  readonly queue: NaiveQueue;
  readonly message: NaiveMessage;
}

interface Lease {
  readonly id: string;
  readonly queue: NaiveQueue;
  readonly message: NaiveMessage;
  readonly attempt: number;
  /** The leader epoch of the lease, or the boot number of a standalone node. */
  readonly term: number;
  /** Earliest time at which the lease may have been granted, in ms. */
  readonly leasedAt: number;
  /** Number of seeks of the subscription before the delivery. */
  readonly moves: number;
  /** Whether a clean stop of a standalone node keeps the lease. */
  readonly outlivesNode: boolean;
  until: number;
  isOver: boolean;
}

/** A receive and its response. Without `leaseMs`, the queue's lease time applies. */
interface Receive extends Granted {
  readonly leaseMs: number | undefined;
  readonly outlivesNode?: boolean | undefined;
}

/** A confirmed pause, with the catalog offset of its definition. */
interface Pause {
  readonly definedAt: number;
  readonly confirmedAt: number;
  /** Time of the confirmation, in ms. */
  readonly at: number;
}

/** The clients' knowledge of one message in one queue or subscription. */
interface MessageRecord {
  wasDelivered: boolean;
  ackAsked: boolean;
  ackConfirmed: boolean;
  /** Earliest term and tick in which an ack was confirmed. */
  ackedIn: number;
  ackedAt: number;
  rejectAsked: boolean;
  leases: Lease[];
}

/** Tolerances that apply only to a cluster. */
export interface LedgerRules {
  /** Largest difference between a leader's clock and the true time. */
  readonly skewMs: number;
  /**
   * The most by which a message may come due early. A clock that is wrong at a start does not raise
   * it.
   */
  readonly earlyMs: number;
  /** Returns a partition's current leader epoch. Leases of earlier epochs may be lost. */
  readonly leaderEpoch: (partition: number) => number;
}

/** Checks the deliveries and settlements that clients saw against the model of the log. */
export class Ledger extends SendLedger {
  readonly #rules: LedgerRules | undefined;
  #bootedAt = 0;
  /** Messages sent before this tick may have had a lease that no consumer saw. */
  #allUnseenUntil = 0;
  readonly #messages = new Map<NaiveMessage, MessageRecord>();
  readonly #keyRates = new KeyRateCheck();
  readonly #grace = new GracePeriodCheck();
  readonly #leases = new Map<string, Lease>();
  /** Queues for which the response to a receive was lost during this boot. */
  readonly #forgotten = new Set<string>();
  /**
   * Queue name → tick of the boot before which a message may have had an unseen lease. Such a lease
   * counts no attempt.
   */
  readonly #unseenUntil = new Map<string, number>();
  /** Queues for which a receive was cancelled. */
  readonly #cancelled = new Set<string>();
  readonly #pauses = new Map<NaiveQueue, Pause>();
  /** Group → tick at which its deletion was confirmed. */
  readonly #endConfirmed = new Map<NaiveQueue, number>();
  readonly #firstDeliveries = new Map<NaiveQueue, { offset: number; respondedAt: number }[]>();
  readonly #removalAsked = new Set<string>();
  readonly #purgeAsked = new Set<string>();
  readonly #seekAsked = new Set<string>();
  /** Messages that a client tried to delete, as `group/id`. */
  readonly #deleteAsked = new Set<string>();
  #boot = 0;

  constructor(partitions: ReadonlyMap<number, NaivePartition>, rules?: LedgerRules) {
    super(partitions, rules?.skewMs ?? 0);
    this.#rules = rules;
  }

  /**
   * Records a start of a standalone node. Its earlier leases are gone, but their tokens may still
   * be used.
   */
  nodeStarted(boot: number, at: number): void {
    this.#grace.termBegan({ term: boot, at });
    this.#boot = boot;
    this.#bootedAt = this.tick();
    for (const queue of this.#forgotten) {
      this.#unseenUntil.set(queue, this.#bootedAt);
    }
    this.#forgotten.clear();
  }

  /** Records a leader change in any partition. The old leader's leases may be forgotten. */
  leaderChanged(partition: number, leaderEpoch: number, at: number): void {
    this.#grace.termBegan({ partition, term: leaderEpoch, at });
    this.#allUnseenUntil = this.tick();
  }

  /**
   * Records a receive whose response was lost. Its messages return as a second attempt or after a
   * restart.
   */
  receiveForgotten(queue: string, askedAt: number): void {
    this.#forgotten.add(queue);
    // The client may notice the loss only after the restart.
    if (askedAt < this.#bootedAt) {
      this.#unseenUntil.set(queue, this.#bootedAt);
    }
  }

  /** Records an empty receive. `ready` lists the messages that it should have returned. */
  receivedNothing(queue: string, ready: readonly string[]): void {
    this.checks += 1;
    if (ready.length > 0) {
      this.report('starved', `a receiver of ${queue} waited in vain for ${ready.join()}`);
    }
  }

  /** Checks the response to a receive. */
  delivered(queue: string, deliveries: readonly Delivery[], receive: Receive): void {
    const { askedAt, now, leaseMs } = receive;
    this.checkKeyLimit(deliveries);
    const lastFresh = new Map<number, number>();
    for (const delivery of deliveries) {
      const found = this.#granted(queue, delivery);
      const leasedAt = found ? this.#leasedSince(found.queue, delivery, now, leaseMs) : now;
      if (found !== undefined) {
        this.#checkTime(found, delivery, leasedAt);
        this.#checkKey(found, delivery);
        this.#checkKeyRate(found.queue, delivery, { askedAt, now });
        this.#checkLeft(found, delivery, leasedAt);
        this.#checkPause(found.queue, delivery, askedAt, leaseMs);
      }
      if (!this.#deliveredOne(queue, delivery, receive, leasedAt)) {
        continue;
      }
      const [partition, fresh] = positionOf(delivery.id);
      const last = lastFresh.get(partition) ?? -1;
      if (fresh < last) {
        this.report('out of order', `${fresh} of ${queue} comes after ${last} in one response`);
      }
      lastFresh.set(partition, fresh);
    }
  }

  /**
   * Checks one delivery. Returns whether it must be in order: a first delivery that no other
   * consumer can have had.
   */
  #deliveredOne(
    queue: string,
    delivery: Delivery,
    { askedAt, now, outlivesNode = false }: Receive,
    leasedAt: number,
  ): boolean {
    this.checks += 1;
    const { id, attempt, lease } = delivery;
    const text = new TextDecoder().decode(delivery.payload);
    const found = this.#granted(queue, delivery);
    const send = this.#sendOf(text, found);
    if (send === undefined || found === undefined || found.message.payload !== text) {
      const isAnothers = send !== undefined && this.stored(id)?.payload === text;
      this.report(
        isAnothers ? 'misdirected' : 'phantom',
        `${id} was delivered from ${queue} with the payload ${text}`,
      );
      return false;
    }
    this.#checkEnded(found.queue, id, askedAt);
    if (found.queue.name !== queue) {
      this.report('phantom', `${id} of ${found.queue.name} was delivered from ${queue}`);
    }
    this.#checkDue(found.message, send, id, now);
    const record = this.#record(found.message);
    // A delayed response may carry a lease that has expired or that a seek ended. Another consumer
    // may then hold or have settled the message.
    const isLive = delivery.leaseUntil > now + this.skewMs && !isVoid(found.queue, leasedAt);
    if (isLive && this.#isResurrected(record, lease, askedAt)) {
      this.report('resurrected', `${id} was acked and is delivered as attempt ${attempt}`);
    }
    if (isLive) {
      this.#checkLeases(delivery, record, now);
    }
    const reported = { term: this.#termOf(lease), moves: found.queue.moves, leasedAt };
    const granted = {
      id,
      ...found,
      attempt,
      ...reported,
      outlivesNode,
      until: delivery.leaseUntil,
      isOver: false,
    };
    record.leases.push(granted);
    this.#leases.set(lease, granted);
    if (record.wasDelivered) {
      return false;
    }
    record.wasDelivered = true;
    const wasUnseen =
      attempt > 1 || found.message.deaths > 0 || send.startedAt < this.#unseenBefore(queue);
    if (
      wasUnseen ||
      send.dueAt > 0 ||
      found.message.wasDelayed ||
      mayComeLate(found.queue) ||
      isReordered(found)
    ) {
      return false;
    }
    // A seek counts no attempt for the leases that it ends, and redelivers out of order.
    if (found.message.offset < found.queue.movedAt) {
      return false;
    }
    this.#checkOrder(found.queue, id, askedAt);
    return true;
  }

  #checkKeyRate(queue: NaiveQueue, { key = '', lease }: Delivery, granted: Granted): void {
    const violation = this.#keyRates.delivered(queue, this.#termOf(lease), key, granted);
    if (violation !== undefined) {
      this.report('early', violation);
    }
  }

  #sendOf(text: string, found: Found | undefined): Send | undefined {
    return this.sends.get(text) ?? (found && sendOfSchedule(found));
  }

  /**
   * Returns the earliest possible start of the lease. A response may wait for other partitions or
   * for the network.
   */
  #leasedSince(
    queue: NaiveQueue,
    { leaseUntil }: Delivery,
    now: number,
    leaseMs = queue.mostLeaseMs,
  ): number {
    const isAtOnce = queue.filter === '' && this.#rules === undefined;
    return isAtOnce ? now : Math.min(now, leaseUntil - leaseMs);
  }

  /**
   * Whether the delivery follows a confirmed ack. An old leader's response may predate an ack that
   * its successor accepted.
   */
  #isResurrected(
    { ackConfirmed, ackedIn, ackedAt }: MessageRecord,
    lease: string,
    askedAt: number,
  ): boolean {
    return ackConfirmed && (this.#termOf(lease) >= ackedIn || ackedAt < askedAt);
  }

  receiveCancelled(queue: string): void {
    this.#cancelled.add(queue);
  }

  #unseenBefore(queue: string): number {
    return Math.max(this.#allUnseenUntil, this.#unseenUntil.get(queue) ?? 0);
  }

  /** Returns the leader epoch of the lease, or the boot number of a standalone node. */
  #termOf(lease: string): number {
    return this.#rules === undefined ? this.#boot : Number(lease.split('.')[leaderEpochField]);
  }

  #currentTerm(id: string): number {
    return this.#rules?.leaderEpoch(positionOf(id)[0]) ?? this.#boot;
  }

  /**
   * Checks that a message is not delivered early. A redriven message is ready at once, even if it
   * died before it was due.
   */
  #checkDue(
    { wasRedriven, wasHurried }: NaiveMessage,
    { dueAt }: Send,
    id: string,
    now: number,
  ): void {
    if (
      wasRedriven ||
      wasHurried ||
      this.copies.has(id) ||
      dueAt <= now + (this.#rules?.earlyMs ?? 0)
    ) {
      return;
    }
    this.report('early', `${id} is due at ${dueAt} and was delivered at ${now}`);
  }

  #checkTime({ queue, message }: Found, { id }: Delivery, leasedAt: number): void {
    const deadline = deadlineOf(queue, message);
    if (leasedAt - this.skewMs >= deadline) {
      this.report('late', `${id} expires at ${deadline} and was leased at ${leasedAt}`);
    }
  }

  /**
   * Checks key order. A late response may predate a redrive or seek, which moves a message within
   * its key.
   */
  #checkKey({ queue, message }: Found, { id }: Delivery): void {
    if (message.wasRedriven || queue.moves > 0 || !isBlocked(queue, message)) {
      return;
    }
    this.report('out of order', `${id} of ${queue.name} is delivered while its key is blocked`);
  }

  /**
   * Checks that the next leader honours a lease that was handed over, unless the consumer gave the
   * message back.
   */
  #checkLeft({ queue, message }: Found, { id, lease, attempt }: Delivery, leasedAt: number): void {
    const left = queue.adopted.get(message.offset);
    const isAnother = left !== undefined && this.#termOf(lease) > left.leaderEpoch;
    if (!isAnother || attempt !== left.attempt || message.attempts !== attempt - 1) {
      return;
    }
    const isGivenBack = this.#record(message).leases.some(
      (one) => one.isOver || one.until < left.deadline,
    );
    if (isGivenBack || this.#cancelled.has(queue.name) || queue.moves > 0) {
      return;
    }
    this.checks += 1;
    if (leasedAt + this.skewMs >= left.deadline) {
      return;
    }
    this.report(
      'leased twice',
      `${id} was left to the next leader until ${left.deadline} and leased at ${leasedAt}`,
    );
  }

  /** Checks that nothing is delivered after a confirmed pause, even to an earlier receive. */
  #checkPause(
    queue: NaiveQueue,
    { id, leaseUntil }: Delivery,
    askedAt: number,
    leaseMs = Number.POSITIVE_INFINITY,
  ): void {
    const pause = this.#pauses.get(queue);
    if (pause === undefined || pause.definedAt !== queue.definedAt) {
      return;
    }
    if (pause.confirmedAt < askedAt || leaseUntil - leaseMs - this.skewMs > pause.at) {
      this.report('unpaused', `${id} of ${queue.name} was handed out after its pause`);
    }
  }

  /** Checks that nothing is delivered after the group's confirmed deletion. */
  #checkEnded(queue: NaiveQueue, id: string, askedAt: number): void {
    if ((this.#endConfirmed.get(queue) ?? askedAt) >= askedAt) {
      return;
    }
    this.report('misdirected', `${id} of ${queue.name} was delivered after its end`);
  }

  /** Records a settle request. For the client, the lease ends when it asks. */
  settleAsked(lease: string, how: 'ack' | 'nack' | 'reject' | 'release'): void {
    this.tick();
    const known = this.#leases.get(lease)!;
    const record = this.#record(known.message);
    const { replacedAt } = known.message;
    if (replacedAt && this.#isHeld(known, replacedAt)) {
      this.report('lost', `${known.id} was replaced during its lease`);
    }
    known.isOver = true;
    if (how === 'ack') {
      record.ackAsked = true;
    }
    if (how === 'reject') {
      record.rejectAsked = true;
    }
  }

  /** Records an extension, which may also shorten the lease. */
  extensionAsked(lease: string, until: number): void {
    const known = this.#leases.get(lease)!;
    known.until = Math.min(known.until, until);
  }

  recordSettleResult(lease: string, result: SettleResult, now: number): void {
    this.checks += 1;
    this.tick();
    if ('error' in result) {
      return;
    }
    const known = this.#leases.get(lease)!;
    if (result.outcome === 'acked') {
      this.#checkAcked(known, now);
    } else if (result.outcome === 'extended') {
      known.until = result.leaseUntil;
    } else if (result.outcome === 'dead' && known.message.deaths === 0) {
      this.report('settled wrongly', `${known.id} was called dead and never died`);
    } else if (result.outcome === 'returned') {
      this.#checkReturned(known);
    }
  }

  deleteAsked(queue: string, id: string): void {
    this.#deleteAsked.add(`${queue}/${id}`);
  }

  seekAsked(subscription: string): void {
    this.#seekAsked.add(subscription);
  }

  purgeAsked(queue: string): void {
    this.#purgeAsked.add(queue);
  }

  removalAsked(queue: string): void {
    this.#removalAsked.add(queue);
  }

  /** Checks a message that a queue or subscription showed, in any state. */
  shown(name: string, id: string, payload: string): void {
    this.checks += 1;
    const found = this.find(name, id);
    if (found?.queue.name === name && found.message.payload === payload) {
      return;
    }
    const kind = this.stored(id)?.payload === payload ? 'misdirected' : 'phantom';
    this.report(kind, `${id} was shown in ${name} with the payload ${payload}`);
  }

  /**
   * Records a pause in the partitions that are paused now. In the others a newer definition may
   * apply.
   */
  pauseConfirmed(name: string, at: number): void {
    const confirmedAt = this.tick();
    for (const queue of this.#groupsOf(name)) {
      if (queue.isPaused) {
        this.#pauses.set(queue, { definedAt: queue.definedAt, confirmedAt, at });
      }
    }
  }

  removalConfirmed(name: string): void {
    const confirmedAt = this.tick();
    for (const queue of this.#groupsOf(name)) {
      if (queue.isRemoved) {
        this.#endConfirmed.set(queue, confirmedAt);
      }
    }
  }

  /** Finds the message by the group id in the lease, because the name may have been reused. */
  #granted(name: string, { id, lease }: Delivery): Found | undefined {
    const [partition, offset] = positionOf(id);
    const group = Number(lease.split('.')[groupField]);
    return this.partitions.get(partition)?.matchOf(group, offset) ?? this.find(name, id);
  }

  /** Finds a message in the queue or subscription with this name. */
  find(name: string, id: string): Found | undefined {
    const [partition, offset] = positionOf(id);
    const model = this.partitions.get(partition);
    return model?.matchAt(name, offset) ?? model?.messageAt(offset);
  }

  #groupsOf(name: string): NaiveQueue[] {
    const all = [...this.partitions.values()].flatMap(({ queues }) => [...queues.values()]);
    return all.filter((queue) => queue.name === name);
  }

  /**
   * The final check: a client sent every message in the log, and no message ended without a reason.
   */
  checkLog(): void {
    const seen = new Map<string, string>();
    const check = (id: string, { payload }: { readonly payload: string }) => {
      // The model of schedules checks their messages, which repeat one payload.
      if (payload.startsWith(scheduledPayload) || this.copies.has(id)) {
        return;
      }
      this.checks += 1;
      const other = seen.get(payload);
      if (other !== undefined) {
        this.report('doubled', `${payload} is in the log as ${other} and ${id}`);
      }
      seen.set(payload, id);
      this.checkWanted(id, payload);
    };
    for (const [partition, { queues, published }] of this.partitions) {
      for (const message of published) {
        check(`${partition}-${message.offset}`, message);
      }
      for (const queue of queues.values()) {
        const isQueue = queue.filter === '';
        for (const message of isQueue ? queue.messages : []) {
          check(`${partition}-${message.offset}`, message);
        }
        for (const message of [...queue.former, ...queue.messages]) {
          this.#checkEnd(`${partition}-${message.offset}`, queue, message);
        }
      }
    }
    this.checkConfirmed(seen);
  }

  #checkEnd(id: string, queue: NaiveQueue, message: NaiveMessage): void {
    const record = this.#record(message);
    const wasAsked =
      isHeld(message) ||
      message.state === 'expired' ||
      message.reason === 'replaced' ||
      (message.reason === 'overflow' && (message.deaths > 0 || queue.dropsOldest)) ||
      (message.state === 'acked' && record.ackAsked) ||
      (message.reason === 'purged' && this.#purgeAsked.has(queue.name)) ||
      (message.reason === 'deleted' && this.cancelAsked.has(`${queue.name}/${message.dedupId}`)) ||
      (message.reason === 'seek' && this.#seekAsked.has(queue.name)) ||
      (message.reason === 'deleted' &&
        (this.#deleteAsked.has(`${queue.name}/${id}`) || this.#removalAsked.has(queue.name)));
    if (!wasAsked) {
      this.report('lost', `${id} is ${message.state} ${message.reason} and nobody asked for that`);
    }
    if (message.reason === 'rejected' && !record.rejectAsked) {
      this.report('lost', `${id} was rejected by nobody`);
    }
    if (record.ackConfirmed && message.state !== 'acked') {
      this.report('resurrected', `${id} was acked and is ${message.state}`);
    }
  }

  #checkAcked(lease: Lease, now: number): void {
    const { id, attempt } = lease;
    const { state, attempts, moves } = lease.message;
    const record = this.#record(lease.message);
    record.ackConfirmed = true;
    lease.message.ackSeenAt ??= this.clock;
    record.ackedIn = Math.min(record.ackedIn, this.#currentTerm(id));
    record.ackedAt = Math.min(record.ackedAt, this.clock);
    if (lease.moves < moves) {
      this.report('settled wrongly', `${id} was acked by a lease that a move had ended`);
    }
    if (state !== 'acked') {
      this.report('settled wrongly', `${id} was acked and is ${state}`);
    }
    if (attempts + 1 !== attempt) {
      this.report('settled wrongly', `${id} was acked by attempt ${attempt} after ${attempts}`);
    }
    const isOvertaken =
      lease.message.deaths + lease.queue.moves === 0 &&
      record.leases.some((one) => one.attempt > attempt);
    if (isOvertaken) {
      this.report(
        'settled wrongly',
        `${id} was acked by attempt ${attempt} after a later delivery`,
      );
    }
    const isHeldByAnother = record.leases.some((one) => one !== lease && this.#isHeld(one, now));
    if (isHeldByAnother) {
      this.report('leased twice', `${id} was acked by one lease while another held it`);
    }
  }

  #isHeld(lease: Lease, now: number): boolean {
    return this.#isRunning(lease, now) && lease.term === this.#currentTerm(lease.id);
  }

  /** Whether the consumer still runs the job, even if the lease's leader has ended. */
  #isRunning({ isOver, until, leasedAt, queue }: Lease, now: number): boolean {
    return !isOver && !isVoid(queue, leasedAt) && until > now + this.skewMs;
  }

  #checkReturned({ id, attempt, message: { attempts, deaths } }: Lease): void {
    if (attempts < attempt && deaths === 0) {
      this.report(
        'settled wrongly',
        `${id} was given back by attempt ${attempt} and has ${attempts} attempts`,
      );
    }
  }

  #checkLeases({ id, lease: token }: Delivery, record: MessageRecord, now: number): void {
    for (const lease of record.leases) {
      // A ZooKeeper that has gone back may name the term of an old lease as the current one.
      if (this.#isHeld(lease, now) && lease.term >= this.#termOf(token)) {
        this.report('leased twice', `${id} is delivered at ${now} and leased until ${lease.until}`);
      }

      const isOfEarlierTerm = this.#isRunning(lease, now) && lease.term < this.#termOf(token);
      const mayBeKept = isOfEarlierTerm && (lease.outlivesNode || this.#rules !== undefined);
      if (mayBeKept && this.#grace.isProtected(positionOf(id)[0], lease.term, now)) {
        this.report('leased twice', `${id} is delivered at ${now}, within the grace period`);
      }
    }
  }

  /**
   * Checks that first deliveries have ascending offsets. Skips groups in several partitions, where
   * surplus messages are released unseen.
   */
  #checkOrder(queue: NaiveQueue, id: string, askedAt: number): void {
    const hosts = [...this.partitions.values()].filter(({ queues }) => queues.has(queue.id));
    if (hosts.length > 1) {
      return;
    }
    // In a cluster, messages granted to a cancelled receive are released through another node and
    // count no attempt.
    if (this.#rules !== undefined && this.#cancelled.has(queue.name)) {
      return;
    }
    const [, offset] = positionOf(id);
    const earlier = this.#firstDeliveries.getOrInsert(queue, []);
    const ahead = earlier.find((one) => one.respondedAt < askedAt && one.offset > offset);
    if (ahead !== undefined) {
      this.report('out of order', `${offset} of ${queue.name} comes after ${ahead.offset}`);
    }
    earlier.push({ offset, respondedAt: this.tick() });
  }

  #record(message: NaiveMessage): MessageRecord {
    let record = this.#messages.get(message);
    if (record === undefined) {
      record = {
        wasDelivered: false,
        ackAsked: false,
        ackConfirmed: false,
        ackedIn: Number.POSITIVE_INFINITY,
        ackedAt: Number.POSITIVE_INFINITY,
        rejectAsked: false,
        leases: [],
      };
      this.#messages.set(message, record);
    }
    return record;
  }
}

/**
 * Describes a schedule's message as a send. Its start is unknown, so the order of its delivery is
 * not checked.
 */
function sendOfSchedule({
  queue,
  message: { payload, dueAt, publishedAt, attempts },
}: Found): Send | undefined {
  if (!payload.startsWith(scheduledPayload)) {
    return undefined;
  }
  const asked = {
    target: queue.name,
    dueAt: attempts === 0 ? dueAt : 0,
    dedupId: undefined,
    at: publishedAt,
  };
  return { ...asked, startedAt: -1, state: 'confirmed', id: undefined };
}

/**
 * Whether key order, round robin between keys, a priority or a postponement may deliver the message
 * out of log order.
 */
function isReordered({ queue, message }: Found): boolean {
  if (message.ruleId !== undefined) {
    return true;
  }
  return message.priority > 0 || ((queue.isOrdered || queue.isFair) && message.key !== '');
}

/** Whether a seek has ended the lease. */
function isVoid({ moves, movedTime }: NaiveQueue, leasedAt: number): boolean {
  return moves > 0 && leasedAt <= movedTime;
}

/**
 * Whether a full disk can reorder this queue. A message that could not be dropped returns after
 * others. So does an expired message that could not be removed, if the time to live is raised.
 */
function mayComeLate({ dropsOldest, leastTtl, mostTtl }: NaiveQueue): boolean {
  return dropsOldest || leastTtl < mostTtl;
}
