// Ends the holds that workers have asked for (`dispatch/holds.ts`).
//
// A hold must end at the first half life among its messages. That time counts from the send, so
// neither repeated holds nor a new leader can move it. But only the log has the publish times. So a
// search reads the few messages that can be the first: the oldest, and each one that expires before
// all older ones. The head check finds the oldest message of a whole group.
import type { IReturnedMessage } from '../../../proto/log/log-messages.ts';
import { endOf, type Hold, halfLifeOf, wholeGroup } from '../dispatch/holds.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { isScheduled } from '../groups/postponed-messages.ts';
import { checkHead } from './delivering.ts';
import type { DueMessages } from './due-messages.ts';
import type { LeaderState } from './leader-state.ts';
import type { InputOf } from './partition-input.ts';
import { PartitionPart } from './partition-part.ts';

/** The time between two searches of a hold. Delayed and released messages join it meanwhile. */
const searchEveryMs = 1_000;
/** The searches of a group share this number of messages with times of their own. */
const searchedMax = 10_000;
/** The most publish times that one search reads. */
const readMax = 100;

const never = Number.POSITIVE_INFINITY;

export class Holding extends PartitionPart {
  readonly #due: DueMessages;

  constructor(leader: LeaderState, due: DueMessages) {
    super(leader);
    this.#due = due;
  }

  get #holds() {
    return this.leader.rateLimits.holds;
  }

  override get next(): number {
    return this.#holds.next;
  }

  /** Ends all holds of a group, and answers with their number. */
  resume({ id, group }: InputOf<'endHolds'>): void {
    const holds = this.#holdsOf(group);
    for (const hold of holds) {
      this.#end(group, hold, true);
    }
    this.leader.done(id, holds.length);
  }

  /** Ends the holds of a group if its `maxHoldMs` was lowered or removed. */
  groupDefined({ id, definition: { maxHoldMs = 0 } }: DeliveryGroup): void {
    for (const hold of this.#holdsOf(id)) {
      if (maxHoldMs < hold.maxMs) {
        this.#end(id, hold, true);
      }
      hold.maxMs = maxHoldMs;
    }
  }

  /** Notes the half life of a new message that is ready. */
  sent(group: DeliveryGroup, offset: number, publishedAt: number): void {
    if (this.#holds.byGroup.has(group.id)) {
      const halfLifeAt = halfLifeOf(group, offset, publishedAt);
      this.#holds.endBy(group.id, wholeGroup, halfLifeAt);
      this.#holds.endBy(group.id, group.index?.get(offset)?.key ?? 0, halfLifeAt);
    }
  }

  /** Leaves out the returned messages whose nacks have begun or joined a hold. */
  withoutHolding(id: number, messages: readonly IReturnedMessage[]): IReturnedMessage[] {
    const group = this.leader.fold.groups.get(id);
    return messages.filter(({ offset }) => !group || !this.#holds.isAskedBy(group, offset ?? 0));
  }

  override tick(): void {
    if (this.leader.now < this.#holds.next) {
      return;
    }

    this.#holds.next = never;
    for (const [id, holds] of this.#holds.byGroup) {
      for (const hold of holds.values()) {
        this.#check(id, hold, Math.ceil(searchedMax / holds.size));
      }
    }
  }

  #holdsOf(group: number): Hold[] {
    return [...(this.#holds.byGroup.get(group)?.values() ?? [])];
  }

  #check(id: number, hold: Hold, searched: number): void {
    const { now } = this.leader;
    const group = this.leader.liveGroup(id);
    if (group === undefined || endOf(hold) <= now) {
      // If the half life had passed before the hold, its jobs would fail again without any pause.
      this.#end(id, hold, hold.since < hold.halfLifeAt && hold.halfLifeAt < hold.askedUntil);
      return;
    }

    if (hold.searchAt <= now) {
      this.#search(group, hold, searched);
    }
    this.#holds.next = Math.min(this.#holds.next, hold.searchAt, endOf(hold));
  }

  /** Ends a hold. If it `isCutShort`, the pauses of its nacked messages end too. */
  #end(id: number, hold: Hold, isCutShort: boolean): void {
    const holds = this.#holds.byGroup.get(id)!;
    holds.delete(hold.key);
    if (holds.size === 0) {
      this.#holds.byGroup.delete(id);
    }

    const group = this.leader.liveGroup(id);
    for (const offset of isCutShort ? hold.nacked : []) {
      if (group?.retrying.has(offset)) {
        this.#due.bringForward(id, group.scheduled.get(offset)!);
      }
    }
    if (group !== undefined) {
      this.leader.limitWatch.forget(group);
    }
    this.leader.pumpAt(id, this.leader.now);
  }

  #search(group: DeliveryGroup, hold: Hold, searched: number): void {
    const { leader } = this;
    const known = hold.publishedAt;
    if (!known && hold.key === wholeGroup && group.definition.ttlMs > 0 && !group.seek) {
      checkHead(leader, leader.dispatcherOf(group));
    }

    const done = (found: ReadonlyMap<number, number>) => {
      for (const [offset, publishedAt] of found) {
        if (group.attemptsOfLive(offset) !== undefined) {
          this.#holds.endBy(group.id, hold.key, halfLifeOf(group, offset, publishedAt));
        }
      }
      hold.publishedAt = found;
      // The searches of all holds share one tick.
      hold.searchAt = (Math.floor(leader.now / searchEveryMs) + 1) * searchEveryMs;
      this.#holds.next = Math.min(this.#holds.next, hold.searchAt);
    };

    const offsets = mostUrgent(group, this.#expiringUnder(group, hold, searched));
    if (offsets.every((offset) => known?.has(offset))) {
      done(known ?? new Map());
    } else {
      hold.searchAt = never;
      leader.rowReads.read(group.id, { offsets, pick: ({ timestamp }) => timestamp ?? 0, done });
    }
  }

  /** The offsets of the oldest messages that wait under a hold and may expire, ascending. */
  #expiringUnder(group: DeliveryGroup, { key, nacked }: Hold, searched: number): number[] {
    const { definition, expiries, index } = group;
    if (definition.ttlMs === 0 && expiries.isEmpty) {
      return [];
    }

    const dispatcher = this.leader.dispatchers.get(group.id);
    const oldest =
      key === wholeGroup ? expiries.oldest(searched) : index!.order.firstOfKey(key, searched);
    const ready = oldest.filter((one) => !isScheduled(group, one) && !dispatcher?.isTaken(one));
    const live = [...nacked].filter((one) => group.attemptsOfLive(one) !== undefined);
    return [...new Set([...live, ...ready])].sort((a, b) => a - b);
  }
}

/** Leaves out the messages whose half life cannot come before that of an older one. */
function mostUrgent(group: DeliveryGroup, offsets: readonly number[]): number[] {
  const urgent: number[] = [];
  // A message whose time to live began anew is younger than its offset says.
  const earliest: { sent?: number; restarted?: number } = {};

  for (const offset of offsets) {
    const kind = group.expiries.restartOf(offset) === undefined ? 'sent' : 'restarted';
    const deadline = group.storedDeadlineOf(offset) ?? never;
    if (earliest[kind] === undefined || deadline < earliest[kind]) {
      earliest[kind] = deadline;
      urgent.push(offset);
    }
  }

  // Among too many, the oldest and the first to expire stay.
  return urgent.toSpliced(readMax / 2, Math.max(0, urgent.length - readMax));
}
