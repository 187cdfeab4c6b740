// Lets messages pass the holds that workers have asked for (`limits/worker-requested-holds.ts`),
// and ends these.
//
// A hold must not make a message expire. Every second, a search lists the messages that pass it
// (`hold-bypass-scanner.ts`), and delivery picks from that list (`limits/hold-bypass-picker.ts`). A
// message passes at its half life. Half of a life may be too short for a large backlog. So once one
// message has reached its half life, any other passes as soon as its remaining life is shorter than
// the workers need for the backlog. The others can wait for the hold's end, in any order of
// delivery. The list has a limit. A hold that needs more is *overrun*, and ends at the first half
// life.
import type { IMessage, IReturnedMessage } from '../../../../proto/log/protobuf-types.ts';
import { scanLimit } from '../../dispatch/backlog-reader.ts';
import { type Hold, halfLifeOf, holdEndOf } from '../../dispatch/limits/worker-requested-holds.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { OffsetRun } from '../../groups/offset-index.ts';
import { halfwayToExpiry } from '../../postpone/due-times.ts';
import type { DueMessages } from '../due-messages.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import { type HeldMessage, HoldBypassScanner, searchEveryMs } from './hold-bypass-scanner.ts';

/** The time until the next search, after a message has joined a hold. */
const searchSoonMs = 100;
/** That time grows by this much with each passing message, because a long search costs more. */
const searchSoonMsPerMessage = 0.1;
/** The holds of a group share this number of passing messages. */
const passingMax = 10_000;
/** The shortest delay of a message that has passed a hold, and whose nack asks for one again. */
const retryMsMin = 1_000;

const never = Number.POSITIVE_INFINITY;

export class HoldBypassHandler extends LeaderPart {
  readonly #due: DueMessages;
  #searches = new WeakMap<Hold, HoldBypassScanner>();
  /** The receivers of the running scans, by group id. */
  readonly #scans = new Map<number, (run: OffsetRun | undefined) => void>();

  constructor(leader: LeaderContext, due: DueMessages) {
    super(leader);
    this.#due = due;
  }

  get #holds() {
    return this.leader.rateLimits.holds;
  }

  override get next(): number {
    return this.#holds.next;
  }

  /** Starts all searches anew, because they assume that newer messages have later publish times. */
  override clockSet(): void {
    this.#searches = new WeakMap();
  }

  /** Ends all holds of a group, and responds with their number. */
  resume({ id, group }: InputOf<'endHolds'>): void {
    const holds = this.#holdsOf(group);
    for (const hold of holds) {
      this.#end(group, hold, true);
    }
    this.leader.done(id, holds.length);
  }

  /** Ends the holds of a group if its `maxHoldMs` was lowered or removed. */
  override onGroupDefined({ id, definition: { maxHoldMs = 0 } }: DeliveryGroup): void {
    for (const hold of this.#holdsOf(id)) {
      if (maxHoldMs < hold.maxMs) {
        this.#end(id, hold, true);
      }
      hold.maxMs = maxHoldMs;
    }
  }

  /** Records the half life of a new message that is ready. */
  override onArrived(
    group: DeliveryGroup,
    offset: number,
    { dueAt }: IMessage,
    publishedAt: number,
  ): void {
    if (dueAt || !this.#holds.byGroup.has(group.id)) {
      return;
    }

    const halfLifeAt = halfLifeOf(group, offset, publishedAt);
    for (const hold of this.#holds.over(group, offset)) {
      hold.halfLifeAt = Math.min(hold.halfLifeAt, halfLifeAt);
      this.#holds.next = Math.min(this.#holds.next, holdEndOf(hold));
      if (halfLifeAt < this.leader.now + searchEveryMs) {
        this.#searchSoon(hold);
      }
    }
  }

  override onReturned(id: number, messages: readonly IReturnedMessage[]): void {
    for (const { offset, dueAt } of messages) {
      if (dueAt) {
        this.#searchOver(id, offset ?? 0);
      }
    }
  }

  override onRequeued({ id }: DeliveryGroup, offsets: readonly number[]): void {
    for (const offset of offsets) {
      this.#searchOver(id, offset);
    }
  }

  /** Brings forward the searches of the holds over a message that has failed or come due. */
  #searchOver(id: number, offset: number): void {
    const group = this.#holds.byGroup.has(id) ? this.leader.liveGroup(id) : undefined;
    for (const hold of group ? this.#holds.over(group, offset) : []) {
      this.#searchSoon(hold);
    }
  }

  scanned({ group, run }: InputOf<'scanned'>): void {
    const receive = this.#scans.get(group)!;
    this.#scans.delete(group);
    receive(run);
  }

  /** Leaves out the returned messages whose nacks have begun or joined a hold. */
  withoutHolding(id: number, messages: readonly IReturnedMessage[]): IReturnedMessage[] {
    const group = this.leader.state.groups.get(id);
    return messages.filter(({ offset }) => !group || !this.#holds.askedBy(group, offset ?? 0));
  }

  override tick(): void {
    if (this.leader.now < this.#holds.next) {
      return;
    }

    this.#holds.next = never;
    for (const [id, holds] of this.#holds.byGroup) {
      for (const hold of holds.values()) {
        this.#check(id, hold, Math.ceil(passingMax / holds.size));
      }
    }
  }

  #holdsOf(group: number): Hold[] {
    return [...(this.#holds.byGroup.get(group)?.values() ?? [])];
  }

  #check(id: number, hold: Hold, max: number): void {
    const { now } = this.leader;
    const group = this.leader.liveGroup(id);
    if (group === undefined || hold.askedUntil <= now) {
      this.#end(id, hold, false);
      return;
    }

    if (holdEndOf(hold) <= now) {
      // If the half life had passed before the hold, its jobs would fail again without any delay.
      this.#end(id, hold, hold.since < hold.halfLifeAt);
      // Otherwise each nack would start another search through all of these messages.
      this.#holds.bar(id, hold.key, searchEveryMs, now);
      return;
    }

    if (hold.searchAt <= now) {
      this.#search(group, hold, max);
    }
    this.#holds.next = Math.min(this.#holds.next, hold.searchAt, holdEndOf(hold));
  }

  /** Ends a hold. If it `isCutShort`, the delays of its nacked messages end too. */
  #end(id: number, hold: Hold, isCutShort: boolean): void {
    const holds = this.#holds.byGroup.get(id)!;
    holds.delete(hold.key);
    if (holds.size === 0) {
      this.#holds.byGroup.delete(id);
    }

    const group = this.leader.liveGroup(id);
    for (const offset of isCutShort ? hold.nacks.keys() : []) {
      if (group?.retrying.has(offset)) {
        this.#due.bringForward(id, group.scheduled.get(offset)!);
      }
    }
    if (group !== undefined) {
      this.leader.bottleneckTracker.forget(group);
      this.leader.heldJobs.forget(group, isCutShort ? hold.nacks.keys() : []);
    }
    this.leader.pumpAt(id, this.leader.now);
  }

  #searchAt(hold: Hold, at: number): void {
    hold.searchAt = at;
    this.#holds.next = Math.min(this.#holds.next, at);
  }

  /** Brings the next search forward, unless a running read will start it. */
  #searchSoon(hold: Hold): void {
    if (hold.searchAt !== never) {
      const waitMs = searchSoonMs + Math.floor(searchSoonMsPerMessage * hold.passing.length);
      this.#searchAt(hold, Math.min(hold.searchAt, this.leader.now + waitMs));
    }
  }

  /** Lists the passing messages as far as they are known, and reads what the search still lacks. */
  #search(group: DeliveryGroup, hold: Hold, max: number): void {
    const { leader } = this;
    forgetEndedNacks(group, hold);

    const known = this.#searches.get(hold);
    const search = known?.isCurrent ? known : new HoldBypassScanner(leader, group, hold);
    this.#searches.set(hold, search);

    const { messages = [], unread = [], needsScan } = search.run(max);
    for (const message of messages) {
      this.#shortenDelay(group, hold, message);
    }
    for (const { passesAt } of hold.passing) {
      leader.pumpAt(group.id, Math.max(passesAt, leader.now));
    }

    if (unread.length > 0) {
      hold.searchAt = never;
      leader.entryReadQueue.read(group.id, {
        offsets: unread,
        pick: ({ timestamp }) => timestamp ?? 0,
        done: (found) => {
          search.rowsRead(unread, found);
          this.#searchAt(hold, leader.now);
        },
      });
    } else if (needsScan && !this.#scans.has(group.id)) {
      hold.searchAt = never;
      leader.scan(group.id, search.backlog.beginScan(), scanLimit, 'holds');
      this.#scans.set(group.id, (run) => {
        search.backlog.scanned(run);
        this.#searchAt(hold, leader.now);
      });
    } else {
      // The searches of all holds share one tick.
      hold.searchAt = (Math.floor(leader.now / searchEveryMs) + 1) * searchEveryMs;
    }
  }

  /**
   * Ends the delay of a holding nack when its message passes, or one behind it in its key. If that
   * one has passed before, and would expire during the delay, it gets one last chance.
   */
  #shortenDelay(group: DeliveryGroup, hold: Hold, message: HeldMessage): void {
    const offset = message.blocker ?? message.offset;
    const nack = hold.nacks.get(offset);
    if (nack === undefined || !group.retrying.has(offset)) {
      return;
    }

    const retry = group.scheduled.get(offset)!;
    const { passesAt, halfLifeAt, deadline } = message;
    const lastChanceAt = retry.at < deadline ? never : halfwayToExpiry(deadline, halfLifeAt);
    const nextAt = [passesAt, halfLifeAt, lastChanceAt].find((at) => at > nack.at) ?? never;

    const hasPassed = halfLifeAt <= nack.at || (nack.lease.grantedAt ?? 0) > hold.since;
    const dueAt = Math.max(nextAt, nack.at + (hasPassed ? retryMsMin : 0));
    this.#due.makeDueBy(group.id, retry, dueAt);
  }
}

/** Forgets the nacks of ended messages, because passing messages can prolong a hold without end. */
function forgetEndedNacks(group: DeliveryGroup, { nacked, nacks }: Hold): void {
  const [first] = nacked;
  for (const offset of nacked) {
    if (group.attemptsOfLive(offset) === undefined) {
      nacks.delete(offset);
    }
    if (!nacks.has(offset) && offset !== first) {
      nacked.delete(offset);
    }
  }
}
