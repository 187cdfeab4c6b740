import { limits } from '../../../proto/limits.ts';
import type { IMessage } from '../../../proto/log-messages.ts';
import type { DeliveryGroup } from '../group/delivery-group.ts';
import { messageSize } from '../group/group-fold.ts';
import { senderOf, type UniqueIdHolder } from '../group/unique-ids.ts';
import type { LeaderState } from './leader-state.ts';
import type { PublishMessage, Refused } from './partition-input.ts';

type Known = Omit<UniqueIdHolder, 'from'>;

const notUnique: Refused = {
  refused: 'invalid_options',
  detail: 'replace needs a queue that was created with dedupUntil: end.',
};
const notOwn: Refused = {
  refused: 'forbidden',
  detail: 'Another user sent the message with this dedup id. Replacing it needs the right admin.',
};
const tooManyIds: Refused = {
  refused: 'limit_reached',
  detail: `The queue holds ${limits.uniqueIdsMax} messages with a dedup id (uniqueIdsMax). Send again when some are finished.`,
};

/**
 * Decides the sends to queues with `dedupUntil: 'end'`: which are duplicates, which message a replacement drops, and
 * which must wait for a leased one. It sees the committed ids and this leader's uncommitted messages.
 *
 * An id is held only by a job that can still run:
 *
 * | holders         | send      | replace                | failure or release | end of the first holder |
 * | --------------- | --------- | ---------------------- | ------------------ | ----------------------- |
 * | none            | waiting   | waiting                |                    |                         |
 * | waiting         | duplicate | the new one waits      |                    | none                    |
 * | leased          | duplicate | leased and next        | waiting            | none                    |
 * | leased and next | duplicate | the new one is next    | the next one waits | the next one waits      |
 */
export class UniqueSends {
  readonly #leader: LeaderState;
  /** The holders of each id whose newest message was uncommitted when it was noted. In the order of these messages. */
  readonly #recent = new Map<string, readonly Known[]>();

  constructor(leader: LeaderState) {
    this.#leader = leader;
  }

  /** The queue of a message, if the message has an id that is unique there. */
  queueOf({ stream, dedupId }: IMessage): DeliveryGroup | undefined {
    const queue = dedupId ? this.#leader.fold.groups.get(stream ?? 0) : undefined;
    return queue?.definition.dedupUntil ? queue : undefined;
  }

  /** The offset of the newest live message with the id of this one. */
  newestWith(queue: DeliveryGroup, message: IMessage): number | undefined {
    return this.#holders(queue, message).at(-1)?.offset;
  }

  /** Returns a send that is no duplicate as it is to be stored, or its refusal. */
  decide(item: PublishMessage): PublishMessage | Refused {
    const { message, replace } = item;
    const queue = this.queueOf(message);
    if (queue === undefined) return replace && message.stream ? notUnique : item;
    const holders = this.#holders(queue, message);
    const newest = holders.at(-1);
    if (newest === undefined) return (queue.uniqueIds?.count ?? 0) < limits.uniqueIdsMax ? item : tooManyIds;
    if (!mayReplace(item, newest)) return notOwn;
    const replaces = this.#isWaiting(queue, newest.offset) ? { offset: newest.offset, size: newest.size } : null;
    // A message behind another one is scheduled. It becomes ready when it is due and the other has ended.
    const isBehind = holders.length > (replaces ? 1 : 0);
    const dueAt = isBehind ? Math.max(message.dueAt ?? 0, this.#leader.now) : (message.dueAt ?? 0);
    return { ...item, message: { ...message, replaces, dueAt }, isBehind };
  }

  /** Keeps a replaced message from consumers and from other entries, until the entry that replaces it is decided. */
  withhold({ stream, replaces }: IMessage, entryOffset: number): void {
    const { fold, pending, wake } = this.#leader;
    const queue = fold.groups.get(stream ?? 0)!;
    const dispatcher = this.#leader.dispatcherOf(queue);
    const offset = replaces!.offset!;
    dispatcher.ending.add(offset);
    const finish = () => {
      dispatcher.ending.delete(offset);
      wake.add(dispatcher);
    };
    pending.add(entryOffset, finish, () => {
      finish();
      // A message that is not committed yet is found without help.
      const holder = queue.uniqueIds?.get(offset);
      if (holder) dispatcher.undoEnding({ ...holder, isReturned: !queue.isWaitingInOrder(offset) });
      this.#leader.checkHeadAt(queue, this.#leader.now);
    });
  }

  /** Drops the message that a replacement waits for, if it has no lease by the time that the replacement is committed. */
  #dropBlockerOf(queue: DeliveryGroup, offset: number): void {
    const drop = () => {
      const blocker = this.#leader.liveGroup(queue.id)?.uniqueIds?.blockerOf(offset);
      if (blocker !== undefined) this.#leader.dropIfReplaced(this.#leader.dispatcherOf(queue), blocker);
    };
    this.#leader.pending.add(offset, drop, () => {});
  }

  /** Notes an appended message, and forgets the notes that the committed state has caught up with. */
  remember(queue: DeliveryGroup, message: IMessage, offset: number): void {
    const others = this.#holders(queue, message).filter((holder) => holder.offset !== message.replaces?.offset);
    this.#recent.delete(keyOf(message));
    for (const [key, holders] of this.#recent) {
      if (holders.at(-1)!.offset >= this.#leader.log.highWatermark) break;
      this.#recent.delete(key);
    }
    if (others.length > 0) this.#dropBlockerOf(queue, offset);
    this.#recent.set(keyOf(message), [...others, { offset, size: messageSize(message), sender: senderOf(message) }]);
  }

  forgetAll(): void {
    this.#recent.clear();
  }

  #holders({ uniqueIds }: DeliveryGroup, message: IMessage): readonly Known[] {
    const isUncommitted = ({ offset }: Known) => offset >= this.#leader.log.highWatermark;
    const recent = this.#recent.get(keyOf(message));
    if (!recent?.some(isUncommitted)) return uniqueIds?.holdersOf(message.dedupId!) ?? [];
    return recent.filter((holder) => isUncommitted(holder) || uniqueIds?.get(holder.offset));
  }

  /** Whether a live message has no lease, and no uncommitted entry ends it. */
  #isWaiting({ id }: DeliveryGroup, offset: number): boolean {
    const dispatcher = this.#leader.dispatchers.get(id);
    if (dispatcher === undefined) return true;
    const isRemoved = dispatcher.held && (offset < dispatcher.purgedBelow || offset === dispatcher.deleting);
    return !isRemoved && !dispatcher.isTaken(offset);
  }
}

const mayReplace = ({ message, replace, ownFrom = 0 }: PublishMessage, { sender, offset }: Known): boolean =>
  replace === 'any' || (sender === senderOf(message) && offset >= ownFrom);

const keyOf = ({ stream, dedupId }: IMessage): string => `${stream}/${dedupId}`;
