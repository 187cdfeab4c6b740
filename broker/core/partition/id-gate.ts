import type { IMessage } from '../../../proto/log/log-messages.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { LeaderState } from './leader-state.ts';
import type { PublishMessage } from './partition-input.ts';
import { type Known, mayReplace, type UniqueSends } from './unique-sends.ts';

/** The number of publish times above which the gate forgets them all. */
const publishTimesMax = 20_000;

/**
 * Whether a holder keeps a message from being stored. A correction is stored in any case, and must
 * end no other job.
 */
function isStoppedBy(item: PublishMessage, holder: Known): boolean {
  if (item.message.replaces) {
    return false;
  }
  return !item.replace || !mayReplace(item, holder);
}

/**
 * Makes a send wait until it is known whether a job that can still run holds its unique id
 * (unique-sends.ts).
 */
export class IdGate {
  readonly #leader: LeaderState;
  readonly #unique: UniqueSends;
  /**
   * When holders were published, by offset. The fold does not know that. Undefined while the entry
   * is being read.
   */
  readonly #publishTimes = new Map<number, number | undefined>();

  constructor(leader: LeaderState, unique: UniqueSends) {
    this.#leader = leader;
    this.#unique = unique;
  }

  /**
   * Whether the messages can be judged now. If not, a commit or a read follows, after which the
   * caller asks again.
   */
  isOpenFor(messages: readonly PublishMessage[]): boolean {
    let isOpen = true;
    const rivals = new Map<DeliveryGroup, Set<number>>();
    for (const item of messages) {
      const queue = this.#unique.queueOf(item.message);
      if (queue === undefined || this.#leader.locks.isRemoving(queue.id)) {
        continue;
      }
      const holder = this.#unique.newestWith(queue, item.message);
      if (this.#isUndecided(queue, item.message, holder?.offset)) {
        isOpen = false;
      } else if (holder && isStoppedBy(item, holder)) {
        rivals.set(queue, (rivals.get(queue) ?? new Set<number>()).add(holder.offset));
      }
    }
    for (const [queue, offsets] of rivals) {
      if (!this.#canAllRun(queue, [...offsets])) {
        isOpen = false;
      }
    }
    return isOpen;
  }

  /**
   * Whether an earlier cancel, or an uncommitted entry, is about to free a message's id or to give
   * it to a dead letter.
   */
  #isUndecided(queue: DeliveryGroup, message: IMessage, holder: number | undefined): boolean {
    const { locks, dispatchers } = this.#leader;
    const isCancelled = locks.isCancelWaiting(queue.id, message.dedupId ?? '');
    if (isCancelled || this.#unique.isReserved(message)) {
      return true;
    }
    const dispatcher = dispatchers.get(queue.id);
    if (holder === undefined || dispatcher === undefined) {
      return false;
    }
    return (
      locks.isBeingRemoved(dispatcher, holder) ||
      dispatcher.leases.get(holder)?.settling?.action === 'delete'
    );
  }

  /**
   * Whether all these holders can still run. If not, expires those that cannot, or reads what that
   * decision needs.
   */
  #canAllRun(queue: DeliveryGroup, offsets: readonly number[]): boolean {
    const leader = this.#leader;
    const { ttlMs } = queue.definition;
    if (ttlMs === 0 && queue.expiries.isEmpty) {
      return true;
    }
    const leases = leader.dispatchers.get(queue.id)?.leases;
    const waiting = offsets.flatMap((offset) =>
      leases?.has(offset) ? [] : (queue.uniqueIds?.get(offset) ?? []),
    );
    const unknown =
      ttlMs === 0
        ? []
        : waiting.filter(({ offset }) => this.#publishTimes.get(offset) === undefined);
    if (unknown.length > 0) {
      this.#readPublishTimes(queue, unknown);
      return false;
    }
    const tooLate = waiting.filter(({ offset }) => {
      const { at = 0, isPostponed } = queue.scheduled.get(offset) ?? {};
      const nextAttemptAt = Math.max(leader.earliest, isPostponed ? 0 : at);
      return nextAttemptAt >= queue.deadlineOf(offset, this.#publishTimes.get(offset) ?? 0);
    });
    if (tooLate.length === 0) {
      return true;
    }
    const dispatcher = leader.dispatcherOf(queue);
    const messages = tooLate.map((holder) => ({
      ...holder,
      isReturned: !queue.isWaitingInOrder(holder.offset),
    }));
    if (!leader.locks.isLocked(queue.id)) {
      leader.expire(dispatcher, messages);
    }
    return false;
  }

  #readPublishTimes(queue: DeliveryGroup, holders: readonly { readonly offset: number }[]): void {
    const times = this.#publishTimes;
    const offsets = holders.map(({ offset }) => offset).filter((offset) => !times.has(offset));
    if (offsets.length === 0) {
      return;
    }
    if (times.size > publishTimesMax) {
      times.clear();
    }
    for (const offset of offsets) {
      times.set(offset, undefined);
    }
    this.#leader.rowReads.read(queue.id, {
      offsets: offsets.sort((a, b) => a - b),
      pick: ({ timestamp }) => timestamp ?? 0,
      done: (found) => {
        // A holder without an entry has ended meanwhile.
        for (const offset of offsets) {
          times.set(offset, found.get(offset) ?? Number.POSITIVE_INFINITY);
        }
      },
    });
  }
}
