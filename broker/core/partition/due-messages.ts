import type {
  IDue,
  IFilledMessage,
  IMessage,
  IReturnedMessage,
} from '../../../proto/log/protobuf-types.ts';
import { DueHeap } from '../dispatch/due-heap.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { StateRow } from '../groups/message-state-table.ts';
import { sortPositions } from '../packed/sorted-table.ts';
import { isScheduled, postponedFrom } from '../postpone/postponed-state-lookups.ts';
import type { InputOf } from './input-and-effect-types.ts';
import { LeaderPart } from './leader-part.ts';

/**
 * The delay before trying again to make due messages ready while an uncommitted operation blocks
 * them.
 */
const blockedMs = 64;
/** The delay before trying again to make scheduled messages ready after a failed write. */
const retryMs = 1_000;
/**
 * The most timers of scheduled messages examined per batch. Obsolete ones are cheap to skip, so
 * this is high.
 */
const heapItemsMax = 10_000;
/** Clock jumps up to this size are ignored, because shifting all retry delays is expensive. */
const stepMs = 2_000;

/** The end of a delay on the leader's clock, where it differs from the date `at` in the log. */
interface Moved {
  readonly at: number;
  readonly dueAt: number;
  /**
   * The delay began under an earlier leader, and `dueAt` stands in for its date until the clock is
   * confirmed.
   */
  readonly isEstimate?: boolean | undefined;
}

/** The due times of the delayed messages of one group. */
class DueTimers {
  heap = new DueHeap();
  /** Due times that were corrected, mostly after a clock jump, by offset. */
  #moved = new Map<number, Moved>();

  movedOf({ offset, at }: StateRow): Moved | undefined {
    const moved = this.#moved.get(offset);
    return moved?.at === at ? moved : undefined;
  }

  /** When a scheduled message is due on the leader's clock. */
  dueAtOf(message: StateRow): number {
    return this.movedOf(message)?.dueAt ?? message.at;
  }

  /** Gives a scheduled message another due time than the log has. */
  move({ offset, at }: StateRow, dueAt: number): void {
    this.#moved.set(offset, { at, dueAt });
  }

  /** Forgets the correction of a message's earlier delay, which may have had the same date. */
  forgetMove(offset: number): void {
    this.#moved.delete(offset);
  }

  /**
   * Sets all timers anew. `correct` returns the correction of a message's due time, if it needs
   * one.
   */
  reset(scheduled: Iterable<StateRow>, correct: (message: StateRow) => Moved | undefined): void {
    const moved = new Map<number, Moved>();
    this.heap = new DueHeap();
    for (const message of scheduled) {
      const corrected = correct(message);
      if (corrected !== undefined) {
        moved.set(message.offset, corrected);
      }
      this.heap.add(corrected?.dueAt ?? message.at, message.offset);
    }
    this.#moved = moved;
  }
}

/**
 * Makes messages ready when they are due: delayed messages, and failed messages that wait for a
 * retry. Both have the state `scheduled`. The groups share each batch equally.
 */
export class DueMessages extends LeaderPart {
  override readonly isBackground = true;
  /** The timers of delayed messages by group, least recently served first. */
  readonly #groups = new Map<number, DueTimers>();
  /** The offsets that an uncommitted entry makes ready or stages, by group id. */
  readonly #woken = new Map<number, Set<number>>();

  override onPublished(_offset: number, { stream, replaces }: IMessage): void {
    if (replaces?.isCorrected) {
      this.#unblock(stream ?? 0);
    }
  }

  override onArrived({ id }: DeliveryGroup, offset: number, { dueAt }: IMessage): void {
    if (dueAt) {
      this.#add(dueAt, id, offset);
    }
  }

  override onFilled({ id }: DeliveryGroup, messages: readonly IFilledMessage[]): void {
    for (const { offset, dueAt } of messages) {
      if (dueAt) {
        this.#add(dueAt, id, offset ?? 0);
      }
    }
  }

  override onReturned(group: number, messages: readonly IReturnedMessage[]): void {
    for (const { offset, dueAt } of messages) {
      if (dueAt) {
        this.#addReturned(dueAt, group, offset ?? 0);
      }
    }
  }

  override onSettled(group: number): void {
    this.#unblock(group);
  }

  #add(dueAt: number, group: number, offset: number): void {
    const timers = this.#timersOf(group);
    const scheduled = this.leader.state.groups.get(group)?.scheduled;
    // The timer of a message that has left early would stay until its date, which may never come.
    if (scheduled !== undefined && timers.heap.size > 2 * scheduled.count + heapItemsMax) {
      timers.reset(scheduled, (message) => timers.movedOf(message));
    }

    timers.heap.add(dueAt, offset);
    this.tickAt = Math.min(this.tickAt, dueAt);
  }

  #timersOf(group: number): DueTimers {
    return this.#groups.getOrInsertComputed(group, () => new DueTimers());
  }

  /**
   * Starts the timer of a returned message. The log counts a delay from `delayStart`, and the timer
   * from `now`.
   */
  #addReturned(dueAt: number, group: number, offset: number): void {
    const { now, delayStart, state } = this.leader;
    this.#groups.get(group)?.forgetMove(offset);

    const message = now === delayStart ? undefined : state.groups.get(group)?.scheduled.get(offset);
    if (message === undefined || !this.#isRetryDelay(group, message)) {
      this.#add(dueAt, group, offset);
    } else {
      this.#move(group, message, dueAt + now - delayStart);
    }
  }

  /** Makes a scheduled message due now. */
  bringForward(group: number, message: StateRow): void {
    this.#move(group, message, this.leader.now);
  }

  /** Makes a scheduled message due at `dueAt`, unless it is due sooner. */
  makeDueBy(group: number, message: StateRow, dueAt: number): void {
    if (dueAt < this.#timersOf(group).dueAtOf(message)) {
      this.#move(group, message, dueAt);
    }
  }

  #move(group: number, message: StateRow, dueAt: number): void {
    this.#add(dueAt, group, message.offset);
    this.#groups.get(group)!.move(message, dueAt);
  }

  /**
   * Makes one batch of postponed messages ready, and responds with their number. Delivery goes on
   * meanwhile.
   */
  retryPostponed(input: InputOf<'retryPostponed'>, group: DeliveryGroup): void {
    const { leader } = this;
    const leases = leader.dispatchers.get(group.id)?.leases;
    const listed = postponedFrom(group, 0, leader.sliceMax + (leases?.matches.size ?? 0));
    const batch = listed.filter((offset) => !leases?.has(offset)).slice(0, leader.sliceMax);
    if (batch.length === 0) {
      if (group.scheduled.isEmpty) {
        this.#groups.delete(group.id);
      }
      leader.done(input.id, 0);
      return;
    }

    const offsets = batch.filter((offset) => this.isFree(group, offset));
    if (offsets.length === 0) {
      leader.locks.defer(input);
      return;
    }

    const last = this.appendDue({ group: group.id, offsets, by: input.by });
    leader.respondWhenCommitted(input.id, last, () => offsets.length);
  }

  /** Whether a scheduled or staged message has no lease, and no uncommitted entry changes it. */
  isFree({ id }: DeliveryGroup, offset: number): boolean {
    return !this.#woken.get(id)?.has(offset) && !this.leader.dispatchers.get(id)?.isTaken(offset);
  }

  /**
   * Restarts the timers of the messages that waited for one with their unique id, after an entry
   * has ended that one.
   */
  #unblock(id: number): void {
    const group = this.leader.state.groups.get(id);
    for (const offset of group?.uniqueJobIds?.unblocked ?? []) {
      const at = group!.scheduled.get(offset)?.at;
      if (at !== undefined) {
        this.#add(at, id, offset);
      }
    }
  }

  override restore(): void {
    for (const group of this.leader.state.groups.values()) {
      for (const { offset, at } of group.scheduled) {
        this.#add(at, group.id, offset);
      }
      if (group.uniqueJobIds === undefined) {
        continue;
      }
      // The previous leader may have ended between a job's failure and the entry that drops it for
      // its replacement.
      for (const { offset } of group.retrying) {
        if (group.uniqueJobIds.successorOf(offset) !== undefined) {
          this.leader.deferDrop(group.id, offset);
        }
      }
    }
    if (this.leader.doubtMs > 0) {
      this.#estimateInheritedDelays();
    }
  }

  #estimateInheritedDelays(): void {
    const { state, inheritedShiftMs } = this.leader;
    this.#resetTimers((group, { offset, at, attempts }) => {
      const isRetryDelay = attempts > 0 || state.groups.get(group)!.retrying.has(offset);
      return isRetryDelay ? { at, dueAt: at + inheritedShiftMs, isEstimate: true } : undefined;
    });
  }

  /**
   * Shifts retry delays after a clock jump, to keep their length. Delayed first deliveries keep
   * their date.
   */
  override clockSet(byMs: number): void {
    if (Math.abs(byMs) <= stepMs) {
      return;
    }
    this.#resetTimers((group, message, moved) => {
      if (!moved?.isEstimate && !this.#isRetryDelay(group, message)) {
        return moved;
      }
      return { ...moved, at: message.at, dueAt: (moved?.dueAt ?? message.at) + byMs };
    });
  }

  /**
   * Restarts the timers that have waited for a confirmed clock. Inherited delays then get their
   * dates back.
   */
  override doubtChanged(): void {
    const isConfirmed = this.leader.doubtMs === 0;
    this.#resetTimers((_group, _message, moved) =>
      isConfirmed && moved?.isEstimate ? undefined : moved,
    );
  }

  #resetTimers(
    correct: (group: number, message: StateRow, moved: Moved | undefined) => Moved | undefined,
  ): void {
    this.tickAt = Number.POSITIVE_INFINITY;
    for (const [id, timers] of this.#groups) {
      const scheduled = this.leader.state.groups.get(id)?.scheduled ?? [];
      timers.reset(scheduled, (message) => correct(id, message, timers.movedOf(message)));
      this.tickAt = Math.min(this.tickAt, timers.heap.next);
    }
  }

  /**
   * Whether a message waits for a retry. Its delay is a duration, while a first delivery waits for
   * a date.
   */
  #isRetryDelay(group: number, { offset, attempts }: StateRow): boolean {
    return attempts > 0 || this.leader.failureStreaks.wasTemporaryNack({ group, offset });
  }

  /** Appends the log entries that make scheduled messages deliverable once they are due. */
  override tick(): void {
    const { now } = this.leader;
    if (this.tickAt > now || this.leader.sliceBudget <= 0) {
      return;
    }
    const budgetBefore = this.leader.sliceBudget;
    const due = [...this.#groups].filter(([, { heap }]) => heap.next <= now);
    for (const [index, [id, timers]] of due.entries()) {
      const share = Math.ceil(this.leader.sliceBudget / (due.length - index));
      if (share <= 0) {
        break;
      }
      this.#groups.delete(id);
      const group = this.leader.state.groups.get(id);
      if (group === undefined || group.scheduled.isEmpty) {
        continue;
      }
      this.#groups.set(id, timers);
      if (!this.leader.locks.isRemoving(id)) {
        this.#wakeGroup(group, timers, share);
      }
    }
    let next = Number.POSITIVE_INFINITY;
    for (const { heap } of this.#groups.values()) {
      next = Math.min(next, heap.next);
    }
    this.tickAt = this.leader.sliceBudget < budgetBefore ? next : Math.max(next, now + blockedMs);
  }

  /**
   * Makes retrying messages ready early, one batch per commit. Like a redrive, it locks the group
   * until it ends.
   */
  retry(input: InputOf<'retry'>, chosen?: Float64Array, count = 0): void {
    const { leader } = this;
    const group = leader.liveGroup(input.group);
    if (group === undefined) {
      leader.refuse(input.id, 'queue_not_found');
      return;
    }
    if (leader.locks.isLocked(group.id)) {
      leader.locks.defer(input);
      return;
    }

    const left = chosen ?? chooseForRetry(group, input);
    const isWaiting = (offset: number) =>
      input.delayed ? isScheduled(group, offset) : group.retrying.has(offset);
    const offsets: number[] = [];
    let next = 0;
    while (next < left.length && offsets.length < leader.sliceMax) {
      const offset = left[next++]!;
      if (isWaiting(offset) && this.isFree(group, offset) && !isBehind(group, offset)) {
        offsets.push(offset);
      }
    }
    if (group.scheduled.isEmpty) {
      this.#groups.delete(group.id);
    }
    if (offsets.length === 0) {
      leader.done(input.id, count);
      return;
    }
    const last = leader.append({
      due: { group: group.id, offsets: offsets.sort((a, b) => a - b), by: input.by },
    });
    leader.locks.lockUntil(last, leader.dispatcherOf(group));
    leader.afterCommit(input.id, last, () =>
      this.retry(input, left.subarray(next), count + offsets.length),
    );
  }

  #wakeGroup(group: DeliveryGroup, timers: DueTimers, max: number): void {
    const offsets = this.leader.locks.isLocked(group.id) ? [] : this.#takeDue(group, timers, max);
    if (offsets.length > 0) {
      this.leader.spendBudget(offsets.length, this.appendDue({ group: group.id, offsets }));
    }
  }

  /**
   * Appends the entry that makes messages ready, or stages them, without locking their group.
   * Returns its offset.
   */
  appendDue(due: IDue & { group: number; offsets: number[] }): number {
    const { group, offsets } = due;
    const entry = this.leader.append({ due });

    const woken = this.#woken.getOrInsertComputed(group, () => new Set<number>());
    for (const offset of offsets) {
      woken.add(offset);
    }
    const forget = () => {
      for (const offset of offsets) {
        woken.delete(offset);
      }
      if (woken.size === 0) {
        this.#woken.delete(group);
      }
    };
    this.leader.pending.add(entry, forget, () => {
      forget();
      for (const offset of offsets) {
        this.#add(this.leader.now + retryMs, group, offset);
      }
    });
    return entry;
  }

  #takeDue(group: DeliveryGroup, timers: DueTimers, max: number): number[] {
    const { id, scheduled } = group;
    const { now, dispatchers } = this.leader;
    const { heap } = timers;
    const offsets = new Set<number>();
    for (let examined = 0; examined < heapItemsMax && offsets.size < max; examined++) {
      const offset = heap.take(now);
      if (offset === undefined) {
        break;
      }
      const message = scheduled.get(offset);
      // Skips messages that are gone, rescheduled or already woken. A seek can put a message into
      // the heap twice.
      const isWoken = this.#woken.get(id)?.has(offset);
      if (message === undefined || timers.dueAtOf(message) > now || isWoken) {
        continue;
      }
      if (isBehind(group, offset)) {
        continue;
      }
      if (this.#mayBeEarly(id, timers, message)) {
        heap.add(message.at + this.leader.doubtMs, offset);
      } else if (dispatchers.get(id)?.ending.has(offset)) {
        heap.add(now + blockedMs, offset);
      } else {
        offsets.add(offset);
      }
    }
    return [...offsets].sort((a, b) => a - b);
  }

  /**
   * Whether a message waits for a date that an unconfirmed clock shows, but that has not certainly
   * passed.
   */
  #mayBeEarly(group: number, timers: DueTimers, message: StateRow): boolean {
    const isDate = timers.movedOf(message) === undefined && !this.#isRetryDelay(group, message);
    return isDate && message.at > this.leader.earliest;
  }
}

/** Whether a message waits for an earlier one with its unique id. It has no timer meanwhile. */
const isBehind = ({ uniqueJobIds }: DeliveryGroup, offset: number) =>
  uniqueJobIds?.blockerOf(offset) !== undefined;

/**
 * The offsets that a retry examines. Delayed messages join their keys by due time, so they are
 * sorted by it.
 */
function chooseForRetry(group: DeliveryGroup, { offsets, delayed }: InputOf<'retry'>) {
  const { scheduled, definition } = group;
  const chosen = offsets ? Float64Array.from(new Set(offsets)).sort() : allWaiting(group, delayed);
  if (!delayed || definition.ordered !== 'key') {
    return chosen;
  }
  const due = chosen.map((offset) => scheduled.get(offset)?.at ?? 0);
  // One pass sorts by 32 bits, and a date has more.
  const positions = new Uint32Array(due.length).map((_, index) => index);
  const sorted = [due, due.map((at) => at / 2 ** 32)].reduce(sortPositions, positions);
  return chosen.map((_, index) => chosen[sorted[index]!]!);
}

/** The ascending offsets of a group's retrying messages, or of all that count as scheduled. */
function allWaiting({ scheduled, retrying, returned }: DeliveryGroup, delayed: boolean) {
  if (!delayed) {
    return retrying.offsets();
  }

  const staged = returned.postponedFrom(0, returned.postponed);
  const offsets = new Float64Array(scheduled.count + staged.length);
  offsets.set(scheduled.offsets());
  offsets.set(staged, scheduled.count);
  return offsets.sort();
}
