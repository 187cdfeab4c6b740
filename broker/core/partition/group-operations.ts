import { limits } from '../../../proto/limits.ts';
import { Outcome, PurgeScope } from '../../../proto/log-messages.ts';
import type { EndingMessage, GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../group/delivery-group.ts';
import type { LeaderState } from './leader-state.ts';
import type { InputOf } from './partition-input.ts';
import type { Seeking } from './seeking.ts';
import { settledEntry } from './settle-entries.ts';

type Exceptions = DeliveryGroup['returned'];
type Operation = InputOf<'purge' | 'redrive' | 'deleteMessage' | 'seek'>;

/**
 * Operations on a whole group. Such an operation *holds* its group until it is committed: nothing is
 * handed out, and other operations wait their turn, so that what an entry states is true when it is folded.
 * An operation on many messages is done in slices, each after the commit of the one before.
 */
export class GroupOperations {
  readonly #leader: LeaderState;
  readonly #seeking: Seeking;
  readonly #deferred: Operation[] = [];

  constructor(leader: LeaderState, seeking: Seeking) {
    this.#leader = leader;
    this.#seeking = seeking;
  }

  /** The log moved: those that wait try again. */
  retryDeferred(): void {
    for (const operation of this.#deferred.splice(0)) this.operate(operation);
  }

  /** Those that wait for their turn have appended nothing. */
  stepDown(): void {
    for (const { id } of this.#deferred.splice(0)) this.#leader.refuse(id, 'partition_unavailable');
  }

  /** `dropped`: messages that earlier slices of the operation have dropped. */
  operate(input: Operation, dropped = 0): void {
    const group = this.#leader.liveGroup(input.group);
    if (group === undefined) {
      this.#leader.refuse(input.id, 'queue_not_found');
      return;
    }
    const dispatcher = this.#leader.dispatcherOf(group);
    if (dispatcher.held) {
      this.#deferred.push(input);
      return;
    }
    if (input.type === 'purge') this.#purge(input, dispatcher, dropped);
    else if (input.type === 'redrive') this.#redrive(input, dispatcher);
    else if (input.type === 'seek') this.#seek(input, dispatcher, dropped);
    else this.#deleteMessage(input, dispatcher);
    this.#leader.dropIfIdle(dispatcher);
  }

  /**
   * Drops a slice of `sets` and goes on with the operation after the commit. False when few are left, which the entry of the
   * operation ends with all others. Messages in the order of the log cost nothing there, however many they are.
   */
  #dropSlice(
    input: InputOf<'purge' | 'seek'>,
    dispatcher: GroupDispatcher,
    outcome: number,
    dropped: number,
    sets: readonly Exceptions[],
  ): boolean {
    const sliceMax = this.#leader.slices.max;
    const set = sets.find(({ count }) => count > sliceMax);
    if (set === undefined) return false;
    const ended: EndingMessage[] = [];
    for (const { offset, size } of set) {
      if (!dispatcher.isTaken(offset)) ended.push({ offset, from: offset, size, isReturned: true });
      if (ended.length === sliceMax) break;
    }
    if (ended.length < sliceMax) return false;
    const { id, group, by } = input;
    const last = this.#leader.endFree(dispatcher, ended, settledEntry(group, outcome, ended, by, this.#leader.now));
    this.#leader.hold(dispatcher, last);
    this.#leader.pending.add(
      last,
      () => this.operate(input, dropped + ended.length),
      (code) => this.#leader.refuse(id, code),
    );
    return true;
  }

  #seek(input: InputOf<'seek'>, dispatcher: GroupDispatcher, dropped: number): void {
    const { returned, scheduled } = dispatcher.group;
    const passesOverAll = input.from >= this.#leader.log.logEnd && this.#seeking.mayBegin(dispatcher);
    const isSlice =
      passesOverAll && this.#dropSlice(input, dispatcher, Outcome.DROPPED_SEEK, dropped, [returned, scheduled]);
    if (!isSlice) this.#seeking.begin(input, dispatcher, dropped);
  }

  #purge(input: InputOf<'purge'>, dispatcher: GroupDispatcher, dropped: number): void {
    const { id, group, scope, by } = input;
    const { returned, scheduled, dead } = dispatcher.group;
    const sets = { waiting: [returned, scheduled], dead: [dead], all: [returned, scheduled, dead] }[scope];
    if (this.#dropSlice(input, dispatcher, Outcome.DROPPED_PURGED, dropped, sets)) return;
    const scopes = { waiting: PurgeScope.PURGE_WAITING, dead: PurgeScope.PURGE_DEAD, all: PurgeScope.PURGE_ALL };
    const before = dispatcher.group.dropped[1]! - dropped;
    const offset = this.#leader.append({ timestamp: this.#leader.now, purged: { group, scope: scopes[scope], by } });
    if (scope !== 'dead') {
      this.#leader.endLeasesWith(dispatcher.leases.values(), 'purge', offset);
      dispatcher.purgedBelow = offset;
    }
    this.#leader.hold(dispatcher, offset);
    this.#leader.answerWhenCommitted(id, offset, () => dispatcher.group.dropped[1]! - before);
  }

  #redrive(input: InputOf<'redrive'>, dispatcher: GroupDispatcher): void {
    const { id, offsets } = input;
    const { dead } = dispatcher.group;
    if (offsets?.some((offset) => !dead.has(offset))) {
      this.#leader.refuse(id, 'not_dead');
      return;
    }
    const chosen = offsets === undefined ? dead.offsets() : Float64Array.from(new Set(offsets)).sort();
    if (chosen.length === 0) {
      this.#leader.reply(id, { type: 'done', count: 0 });
      return;
    }
    // Whether a slice that is still to come passes over them would depend on how far the seek has come.
    if (dispatcher.group.seek !== undefined) {
      this.#leader.refuse(id, 'seek_in_progress');
      return;
    }
    if (dispatcher.group.returned.count + chosen.length > limits.returnedMax) {
      this.#leader.refuse(id, 'limit_reached', 'The queue holds too many returned messages (returnedMax).');
      return;
    }
    const { ttlMs } = dispatcher.group.definition;
    if (ttlMs > 0 && dispatcher.group.expiries.count + chosen.length > limits.expiriesMax) {
      this.#leader.refuse(id, 'limit_reached', 'The queue holds too many messages with a deadline (expiriesMax).');
      return;
    }
    if (this.#lacksRoom(dispatcher, offsets)) {
      this.#refuseFull(id);
      return;
    }
    this.#redriveSlice(input, dispatcher, chosen, 0);
  }

  /** The chosen dead letters from `start` on; those before are ready again. */
  #redriveSlice(input: InputOf<'redrive'>, dispatcher: GroupDispatcher, chosen: Float64Array, start: number): void {
    const { id, group, by } = input;
    const sliceMax = this.#leader.slices.max;
    const offsets = [...chosen.subarray(start, start + sliceMax)];
    const { ttlMs } = dispatcher.group.definition;
    const expiresAt = ttlMs > 0 ? this.#leader.now + ttlMs : 0;
    const last = this.#leader.append({ timestamp: this.#leader.now, redriven: { group, offsets, by, expiresAt } });
    this.#leader.hold(dispatcher, last);
    const end = start + offsets.length;
    if (end === chosen.length) {
      this.#leader.answerWhenCommitted(id, last, () => end);
      return;
    }
    const goOn = () => {
      const next = [...chosen.subarray(end, end + sliceMax)];
      if (this.#leader.liveGroup(group) === undefined) this.#leader.refuse(id, 'queue_not_found');
      else if (this.#lacksRoom(dispatcher, next)) this.#refuseFull(id, `${end} of ${chosen.length} were redriven.`);
      else this.#redriveSlice(input, dispatcher, chosen, end);
    };
    this.#leader.pending.add(last, goOn, (code) => this.#leader.refuse(id, code));
  }

  /** Ids of the dead letters; undefined means all. */
  #lacksRoom({ group: { id, dead } }: GroupDispatcher, offsets: readonly number[] | undefined): boolean {
    const limited = this.#leader.limited.get(id);
    if (limited === undefined) return false;
    const { count, bytes } =
      offsets === undefined ? dead : { count: offsets.length, bytes: limited.sizeOfDead(offsets) };
    return limited.overBy({ count, bytes }) !== undefined;
  }

  #refuseFull(id: number, more = ''): void {
    this.#leader.refuse(id, 'limit_reached', `The queue has no room for them (maxLength, maxBytes). ${more}`.trim());
  }

  #deleteMessage(input: InputOf<'deleteMessage'>, dispatcher: GroupDispatcher): void {
    const { id, group, offset, from, size, by } = input;
    const lease = dispatcher.leases.get(offset);
    if (lease?.settling !== undefined || dispatcher.ending.has(offset)) {
      this.#leader.refuse(id, 'message_not_found');
      return;
    }
    const state = dispatcher.group.stateOf(offset);
    if (state !== 'waiting' && state !== 'scheduled' && state !== 'dead') {
      this.#leader.refuse(id, 'message_not_found');
      return;
    }
    const isReturned = !dispatcher.group.isWaitingInOrder(offset);
    const ended = { offset, from, size, isReturned };
    const entry = settledEntry(group, Outcome.DROPPED_DELETED, [ended], by, this.#leader.now);
    const last = this.#leader.append(entry);
    if (lease !== undefined) this.#leader.endLeasesWith([lease], 'delete', last);
    this.#leader.hold(dispatcher, last);
    dispatcher.deleting = offset;
    this.#leader.answerWhenCommitted(id, last, () => 1);
  }
}
