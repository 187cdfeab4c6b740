// The search for the messages that pass a hold (`hold-bypass-handler.ts`).
//
// Only the log has the publish times, and a backlog may be far too large to read. The group's time
// to live ends oldest first, so the search walks through the backlog only while messages pass. For
// messages with times of their own, the partition state knows the deadlines. Of these candidates,
// the search reads just enough rows to tell when each one passes (`publish-time-bounds.ts`).
import { BacklogReader } from '../../dispatch/backlog-reader.ts';
import {
  type BypassMessage,
  type Hold,
  halfLifeOf,
  wholeGroup,
} from '../../dispatch/limits/worker-requested-holds.ts';
import type { DeliveryCandidate } from '../../dispatch/next-offsets-buffer.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { isScheduled } from '../../postpone/postponed-state-lookups.ts';
import type { LeaderContext } from '../leader-context.ts';
import { backlogDrainMs } from './backlog-drain-time.ts';
import { type PublishedBetween, PublishTimeBounds } from './publish-time-bounds.ts';

/** The time between two searches of a hold. Each one looks this far ahead. */
export const searchEveryMs = 1_000;
/** The most rows of one read, and the length of the first walk through the backlog. */
const readMax = 100;
/** A message may pass this much too late, if that saves a read. */
const toleranceMs = 100;

/** A held message. Its times may be too late, but not too early. */
export interface HeldMessage extends BypassMessage {
  readonly priority: number;
  /** The offset of the first message of its ordered key, if that is another one. */
  readonly blocker: number | undefined;
  readonly halfLifeAt: number;
  readonly deadline: number;
}

export interface BypassScanResult {
  readonly messages?: readonly HeldMessage[];
  /** The ascending offsets whose publish times the next run needs. */
  readonly unread?: readonly number[];
  /** Whether the next run needs more offsets from the stored index. */
  readonly needsScan?: boolean;
}

/** The messages that may pass soon. */
interface Candidates {
  readonly found: readonly DeliveryCandidate[];
  /** False if there are too many to list. */
  readonly isComplete: boolean;
}

/** A candidate whose `from` is not needed, because it is requeued or stands in a lane. */
const tracked = (offset: number): DeliveryCandidate => ({ offset, from: offset });

export class HoldBypassScanner {
  readonly backlog: BacklogReader;
  readonly #leader: LeaderContext;
  readonly #group: DeliveryGroup;
  readonly #hold: Hold;
  /** The group's last seek before this search. */
  readonly #movedAt: number;
  readonly #times = new PublishTimeBounds();
  /** The oldest messages that wait in log order. */
  #walked: DeliveryCandidate[] = [];
  #walkLength = readMax;
  /** No message with a deadline of its own was published before this time. */
  #oldestAt: number | undefined;
  /** The time that the workers need for the backlog. 0 until the first half life is near. */
  #backlogMs = 0;

  constructor(leader: LeaderContext, group: DeliveryGroup, hold: Hold) {
    this.backlog = new BacklogReader(group, leader.state.offsetIndex, () => false);
    this.#leader = leader;
    this.#group = group;
    this.#hold = hold;
    this.#movedAt = group.movedAt;
  }

  /** Whether no seek has changed the backlog under this search. */
  get isCurrent(): boolean {
    return this.#movedAt === this.#group.movedAt;
  }

  /** The end of the time that a run covers. */
  get #until(): number {
    return this.#leader.now + searchEveryMs;
  }

  /** Takes the publish times that were read. A message without a row has ended meanwhile. */
  rowsRead(offsets: readonly number[], found: ReadonlyMap<number, number>): void {
    for (const offset of offsets) {
      this.#times.set(offset, found.get(offset) ?? this.#leader.now);
    }
    this.#oldestAt ??= found.get(offsets[0]!);
  }

  /** Updates the hold's passing messages from what has been read so far. It lists up to `max`. */
  run(max: number): BypassScanResult {
    const lacking = this.#hold.key === wholeGroup ? this.#prepareGroup(max) : undefined;
    if (lacking) {
      return lacking;
    }

    const { found, isComplete } = this.#candidates(max);
    const fromOf = new Map(found.map(({ offset, from }) => [offset, from]));
    const offsets = [...fromOf.keys()].filter((offset) => this.#isHeld(offset));
    const times = this.#times.narrowDown(offsets, this.#leader.now);
    this.#recordHalfLives(times);

    const messages = times.map((one) => this.#describe(one, fromOf.get(one.offset)!));
    const passing = messages.filter(({ passesAt }) => passesAt <= this.#until);
    const lastWalked = this.#walked[this.#walkLength - 1]?.offset;
    if (passing.some(({ offset }) => offset === lastWalked) && this.#walkLength < max) {
      this.#walkLength *= 10;
      return this.run(max);
    }

    // The members of a `$share` group with routes read different messages, so no list fits all.
    const hasRoutes = this.#group.definition.routes !== undefined;
    const isOverrun = !isComplete || passing.length >= max || hasRoutes;
    this.#hold.isOverrun = isOverrun;
    this.#hold.passing = isOverrun ? [] : this.#inDeliveryOrder(passing);
    return { messages, unread: this.#unread(times) };
  }

  /** Finds the oldest messages of the group. Returns the read that this needs, if any. */
  #prepareGroup(max: number): BypassScanResult | undefined {
    const group = this.#group;
    const oldest = this.#oldestAt === undefined ? this.#expiringBy(Number.MAX_VALUE, 1) : [];
    if (oldest.length > 0) {
      return { unread: [oldest[0]!.offset] };
    }
    this.#oldestAt ??= this.#leader.now;

    this.#walked = this.#walked.filter(({ offset }) => group.isWaitingInOrder(offset));
    const length = group.definition.ttlMs > 0 && !group.seek ? Math.min(this.#walkLength, max) : 0;
    const rest = this.backlog.pickInOrder(this.#walked, length);
    return rest === 'stored' ? { needsScan: true } : undefined;
  }

  #candidates(max: number): Candidates {
    const { definition, expiries } = this.#group;
    const { key, nacks } = this.#hold;
    if (definition.ttlMs === 0 && expiries.isEmpty) {
      return { found: [], isComplete: true };
    }

    const { found, isComplete } = key === wholeGroup ? this.#ofGroup(max) : this.#ofKey(key, max);
    const nacked = Array.from(nacks.values(), ({ lease }) => lease);
    return { found: [...nacked, ...found], isComplete };
  }

  #ofGroup(max: number): Candidates {
    const { definition, expiries, returned } = this.#group;
    const length = definition.ttlMs > 0 ? Math.min(returned.count, max) : 0;
    const requeued = Array.from({ length }, (_, index) => tracked(returned.offsetAt(index)));

    // At its half life, a message has no more time left than the oldest one has lived.
    const longestLifeMs = this.#until - Math.min(this.#oldestAt!, expiries.earliestRestart);
    const own = this.#expiringBy(this.#until + Math.max(longestLifeMs, this.#backlogMs), max);
    // The oldest ones show which keys are long.
    const sample = this.#expiringBy(Number.MAX_VALUE, readMax);

    const found = [...requeued, ...this.#walked, ...own, ...sample];
    return { found, isComplete: own.length < max };
  }

  #ofKey(key: number, max: number): Candidates {
    const { expiries, index } = this.#group;
    const first = index!.order.firstOfKey(key, max);
    const own = first.length < max ? [] : expiries.oldest(max);
    const offsets = [...first, ...own.filter((offset) => index!.get(offset)?.key === key)];
    return { found: offsets.map(tracked), isComplete: own.length < max };
  }

  /** Lists up to `max` messages whose own times end by `deadline`. */
  #expiringBy(deadline: number, max: number): DeliveryCandidate[] {
    const { expiries, definition } = this.#group;
    return expiries.due(deadline, definition.ttlMs, max, () => true);
  }

  /** Whether a message is ready, is leased, or waits out the delay of its nack for this hold. */
  #isHeld(offset: number): boolean {
    const isLive = this.#group.attemptsOfLive(offset) !== undefined;
    return isLive && (!isScheduled(this.#group, offset) || this.#hold.nacks.has(offset));
  }

  /** Lowers the hold's first half life, and estimates the time for the backlog if that is near. */
  #recordHalfLives(times: readonly PublishedBetween[]): void {
    const group = this.#group;
    const hold = this.#hold;
    const dispatcher = this.#leader.dispatchers.get(group.id);
    for (const { offset, latest } of times) {
      if (!dispatcher?.isTaken(offset)) {
        hold.halfLifeAt = Math.min(hold.halfLifeAt, halfLifeOf(group, offset, latest));
      }
    }

    const offsets = times.map(({ offset }) => offset);
    const isNear = hold.halfLifeAt <= this.#until;
    this.#backlogMs = isNear ? backlogDrainMs(this.#leader, group, hold.slots, offsets) : 0;
  }

  /** When a message passes: at its half life, or once it cannot wait for the whole backlog. */
  #passesAt(offset: number, publishedAt: number): number {
    const latestStart = this.#group.deadlineOf(offset, publishedAt) - this.#backlogMs;
    const halfLifeAt = halfLifeOf(this.#group, offset, publishedAt);
    return Math.min(halfLifeAt, Math.max(this.#hold.halfLifeAt, latestStart));
  }

  #describe({ offset, latest }: PublishedBetween, from: number): HeldMessage {
    const group = this.#group;
    const indexed = group.index?.get(offset);
    return {
      offset,
      from,
      key: indexed?.key ?? 0,
      priority: indexed?.priority ?? 0,
      blocker: indexed && group.index!.order.blockerOf(indexed),
      passesAt: this.#passesAt(offset, latest),
      halfLifeAt: halfLifeOf(group, offset, latest),
      deadline: group.deadlineOf(offset, latest),
    };
  }

  /** Sorts messages by their turns. Leased ones come last, in case they are released. */
  #inDeliveryOrder(messages: readonly HeldMessage[]): HeldMessage[] {
    const { id, index } = this.#group;
    const leases = this.#leader.dispatchers.get(id)?.leases;
    const { free = [], leased = [] } = Object.groupBy(messages, ({ offset }) =>
      leases?.has(offset) ? 'leased' : 'free',
    );
    return [free, leased].flatMap((part) => index?.order.main.inRoundRobinOrder(part) ?? part);
  }

  /** The offsets to read next: an even sample of the messages that may pass earlier than known. */
  #unread(times: readonly PublishedBetween[]): number[] {
    const unclear = times.filter(({ offset, earliest, latest }) => {
      const soonest = Math.max(this.#leader.now, this.#passesAt(offset, earliest));
      return soonest <= this.#until && soonest + toleranceMs < this.#passesAt(offset, latest);
    });

    const step = Math.ceil(unclear.length / readMax);
    return unclear.filter((_, index) => index % step === 0).map(({ offset }) => offset);
  }
}
