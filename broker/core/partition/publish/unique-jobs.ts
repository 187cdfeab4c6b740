import { limits } from '../../../../proto/limits.ts';
import type { IJobOrigin, IMessage, IRevivedJob } from '../../../../proto/log/protobuf-types.ts';
import { asOwnJob, hasCopyKey } from '../../dedup/keep-id-across-moves.ts';
import { senderOf, type UniqueIdHolder } from '../../dedup/unique-job-ids.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { historyStartOf } from '../../log/history-start.ts';
import { scheduledAt } from '../../postpone/postponed-state-lookups.ts';
import { type IdKeeper, keeperOfId } from '../../results/keeper-of-id.ts';
import type { PublishMessage, RefusedOutcome } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';

/** A holder of an id. It has `dueAt` if this leader recorded it before its commit. */
export type KnownHolder = Omit<UniqueIdHolder, 'from'> & { readonly dueAt?: number };

const notUnique: RefusedOutcome = {
  refused: 'invalid_options',
  detail: 'replace needs a queue that was created with dedupUntil: end.',
};
const notOwn: RefusedOutcome = {
  refused: 'forbidden',
  detail:
    'Another user sent the message with this dedup id. Replacing it needs the admin permission.',
};
const tooManyIds: RefusedOutcome = {
  refused: 'limit_reached',
  detail: `The queue holds ${limits.uniqueIdsMax} messages with a dedup id (uniqueIdsMax). Send again when some are finished.`,
};

/**
 * Decides the sends to queues with `dedupUntil: 'end'`.
 *
 * How unique jobs work. A program sends "index document 7" after each edit, and wants at most one
 * such job at a time. A window of time cannot do that: a short one lets a second job in behind a
 * backlog, and a long one swallows the edit that comes after the job has run.
 *
 * So a job *holds* its dedup id from its send until it is acked, dead, expired or dropped. The
 * partition state keeps a row for each holder, with hashes of the id and of the sender
 * (unique-job-ids.ts). The leader adds its uncommitted messages to these rows, decides, and writes
 * the decision into the entry. So replicas decide nothing.
 *
 * A plain send to a held id is a duplicate. A send with `replace` names the waiting holder in its
 * own entry, which drops that holder. A leased holder cannot be dropped, so its replacement becomes
 * a second holder, `next`, and stays scheduled until the first has ended. If the first fails, it is
 * dropped instead of retried: the newest job survives.
 *
 * | holders      | send      | replace      | receive | failure, release | ack, death | expiry | cancel, purge |
 * | ------------ | --------- | ------------ | ------- | ---------------- | ---------- | ------ | ------------- |
 * | none         | waiting   | waiting      |         |                  |            |        |               |
 * | waiting      | duplicate | waiting      | leased  |                  |            | none   | none          |
 * | leased       | duplicate | leased, next |         | waiting          | none       |        | none          |
 * | leased, next | duplicate | leased, next |         | waiting          | waiting    | leased | none          |
 *
 * A job whose `maxDelayMs` is over counts as leased for a replacement. A crash ends a lease, and
 * `next` stays behind that job.
 *
 * With `keepAckedIds`, a plain send is also a duplicate of an acked job (kept-results.ts), and
 * only a user who could have replaced that job may replace it. In every other respect, such an id
 * has no holders.
 *
 * A dead letter holds nothing. A redrive or a correction gives it its id back if nobody holds that,
 * and otherwise it runs without one. A moved copy that returns to its queue does the same, but
 * leaves a kept id alone (keep-id-across-moves.ts).
 *
 * A send is judged only when the fate of its id is known. So it waits behind a cancel, and for an
 * uncommitted entry that drops or revives a holder. A holder that would expire before its next
 * attempt is expired first (unique-id-gate.ts).
 */
export class UniqueJobs {
  readonly #leader: LeaderContext;
  /**
   * The holders of each id whose newest message was uncommitted when it was recorded. In the order
   * of these messages.
   */
  readonly #recent = new Map<string, readonly KnownHolder[]>();
  /** The ids that an uncommitted redrive gives back. */
  readonly #reserved = new Set<string>();

  constructor(leader: LeaderContext) {
    this.#leader = leader;
  }

  /** The queue of a message, if the message has an id that is unique there. */
  queueOf({ stream, dedupId }: IMessage): DeliveryGroup | undefined {
    const queue = dedupId ? this.#leader.state.groups.get(stream ?? 0) : undefined;
    return queue?.definition.dedupUntil ? queue : undefined;
  }

  /** The newest live message with the id of this one. */
  newestWith(queue: DeliveryGroup, message: IMessage): KnownHolder | undefined {
    return this.#holders(queue, message).at(-1);
  }

  /**
   * The offset of the job of which a send is a duplicate: the holder of its id, or an acked job.
   */
  originalOf(queue: DeliveryGroup, { message, readsQueue }: PublishMessage): number | undefined {
    const holder = this.newestWith(queue, message);
    if (holder !== undefined) {
      return holder.offset;
    }

    const acked = this.#ackedWith(queue, message);
    if (acked === undefined || this.#leader.state.results.holdsAck(acked.ackOffset)) {
      return acked?.offset;
    }

    // An ack from below feature level 12 names no sender. Without its message, its result is shown
    // only to the readers of the queue. The job's own user may then run it again.
    const canRead = readsQueue || acked.offset >= historyStartOf(this.#leader.log);
    const isOfAnother = acked.sender !== undefined && acked.sender !== senderOf(message);
    return canRead || isOfAnother ? acked.offset : undefined;
  }

  /** The acked job that keeps the id of a message. */
  #ackedWith(queue: DeliveryGroup, { dedupId }: IMessage): IdKeeper | undefined {
    return keeperOfId(this.#leader.log, queue, dedupId!);
  }

  /** A copy with the id of its job, if `queue move` returns it to that job's queue. */
  returningJob(item: PublishMessage): PublishMessage | undefined {
    const { message } = item;
    const isBack = message.job && message.job.queue === this.queueOf(message)?.definition.name;
    return isBack && hasCopyKey(message) ? { ...item, message: asOwnJob(message) } : undefined;
  }

  /** Whether a returning job may have its id. `origin` is the field `job` of its copy. */
  isFreeFor({ message }: PublishMessage, origin: IJobOrigin): boolean {
    const queue = this.queueOf(message)!;
    const acked = this.#ackedWith(queue, message);

    // A move out of the queue acks the job, which may then keep its own id.
    const isKept = acked !== undefined && acked.offset !== origin.offset;
    return !isKept && this.newestWith(queue, message) === undefined;
  }

  /**
   * The dead jobs that get their ids back in a redrive. Of several with one id, that is the newest.
   */
  withFreeIds(queue: DeliveryGroup, jobs: readonly IRevivedJob[]): IRevivedJob[] {
    const newest = new Map(jobs.map((job) => [job.dedupId!, job]));
    const isFree = ({ dedupId }: IRevivedJob) =>
      !this.newestWith(queue, { stream: queue.id, dedupId: dedupId! });
    const free = [...newest.values()].filter(isFree);
    return free.slice(0, freeSlots(queue));
  }

  /** Records the ids of a redrive until its entry is decided. */
  reserve(queue: DeliveryGroup, jobs: readonly IRevivedJob[], entryOffset: number): void {
    const keys = jobs.map(({ dedupId }) => keyOf({ stream: queue.id, dedupId: dedupId! }));
    for (const key of keys) {
      this.#reserved.add(key);
    }

    this.#leader.pending.add(entryOffset, () => {
      for (const key of keys) {
        this.#reserved.delete(key);
      }
    });
  }

  isReserved(message: IMessage): boolean {
    return this.#reserved.size > 0 && this.#reserved.has(keyOf(message));
  }

  /** Returns a send that is no duplicate as it is to be stored, or its refusal. */
  decide(item: PublishMessage): PublishMessage | RefusedOutcome {
    const { message, replace } = item;
    const queue = this.queueOf(message);
    if (queue === undefined) {
      return replace && message.stream ? notUnique : item;
    }

    const holders = this.#holders(queue, message);
    if (message.replaces) {
      return this.#correcting(queue, item, holders);
    }
    if (holders.length > 0) {
      return mayReplace(item, holders.at(-1)!) ? this.#replacing(queue, item, holders) : notOwn;
    }

    const acked = replace && this.#ackedWith(queue, message);
    if (acked && !mayReplace(item, acked)) {
      return notOwn;
    }
    return freeSlots(queue) > 0 ? this.#withinMaxDelay(item) : tooManyIds;
  }

  /**
   * Returns a correction as it is to be stored. It keeps the id of its original, unless another job
   * has taken that.
   */
  #correcting(
    queue: DeliveryGroup,
    item: PublishMessage,
    holders: readonly KnownHolder[],
  ): PublishMessage {
    const { message } = item;
    const keepsId =
      holders.length > 0
        ? holders.at(-1)!.offset === message.replaces!.offset
        : freeSlots(queue) > 0;
    if (!keepsId) {
      return { ...item, message: { ...message, dedupId: null } };
    }

    if (holders.length < 2) {
      return item;
    }
    const dueAt = this.#dueAtBehind(message);
    return { ...item, message: { ...message, dueAt }, isBehind: true };
  }

  /**
   * Returns a replacement as it is to be stored: with the message that it drops, and with its due
   * time.
   */
  #replacing(
    queue: DeliveryGroup,
    item: PublishMessage,
    holders: readonly KnownHolder[],
  ): PublishMessage {
    const { message } = item;
    const newest = holders.at(-1)!;
    const isWaiting = this.#isWaiting(queue, newest.offset);
    const dueBy = isWaiting && item.maxDelayMs ? this.#dueByOf(queue, newest) : undefined;

    // A replacement joins the end of the queue. Behind a backlog, steady sends would keep the job
    // there.
    const isOverdue = dueBy !== undefined && dueBy <= this.#leader.now && holders.length === 1;
    const replaces = isWaiting && !isOverdue ? { offset: newest.offset, size: newest.size } : null;

    // A message behind another one is scheduled. It becomes ready when it is due and the other has
    // ended.
    const holdersAhead = replaces ? holders.length - 1 : holders.length;
    const isBehind = holdersAhead > 0;
    const dueAt = isBehind ? this.#dueAtBehind(message) : (message.dueAt ?? 0);

    const decided = { ...item, message: { ...message, replaces, dueAt }, isBehind };
    return this.#withinMaxDelay(decided, isOverdue ? undefined : dueBy);
  }

  /**
   * The due time of a message that waits behind another one. Without a delay, it gets a date that
   * has just passed.
   */
  #dueAtBehind({ dueAt }: IMessage): number {
    return Math.max(dueAt ?? 0, this.#leader.delayStart);
  }

  /**
   * The date by which a waiting job must be due. Undefined if it has had an attempt, which ended
   * its wait.
   */
  #dueByOf(queue: DeliveryGroup, { offset, dueAt = 0 }: KnownHolder): number | undefined {
    const isCommitted = offset < this.#leader.log.highWatermark;
    if (isCommitted && this.#leader.hasFailed(queue, offset)) {
      return undefined;
    }

    const currentDueAt = isCommitted ? (scheduledAt(queue, offset)?.at ?? 0) : dueAt;
    return this.#leader.debounceDeadlines.dueByOf(offset, currentDueAt);
  }

  /**
   * Shortens the delay of a send to its `maxDelayMs`, and to the date of the job that it replaces.
   */
  #withinMaxDelay(item: PublishMessage, earlierDueBy = Number.POSITIVE_INFINITY): PublishMessage {
    const { message, maxDelayMs } = item;
    if (!maxDelayMs) {
      return item;
    }

    const { now } = this.#leader;
    const dueBy = Math.max(now, Math.min(earlierDueBy, now + maxDelayMs));
    const dueAt = Math.min(message.dueAt ?? 0, dueBy);
    return { ...item, message: { ...message, dueAt }, dueBy };
  }

  /**
   * Keeps a replaced message from consumers and from other entries, until the entry that replaces
   * it is decided.
   */
  withhold({ stream, replaces }: IMessage, entryOffset: number): void {
    const { state, pending } = this.#leader;
    const queue = state.groups.get(stream ?? 0)!;
    const dispatcher = this.#leader.dispatcherOf(queue);
    const offset = replaces!.offset!;
    dispatcher.ending.add(offset);

    const finish = () => {
      dispatcher.ending.delete(offset);
      this.#leader.wake(dispatcher);
    };
    const undo = () => {
      finish();
      // A message that is not committed yet is found without help.
      const holder = queue.uniqueJobIds?.get(offset);
      if (holder) {
        dispatcher.undoEnding({ ...holder, isReturned: !queue.isWaitingInOrder(offset) });
      }
      this.#leader.checkHeadAt(queue, this.#leader.now);
    };
    pending.add(entryOffset, finish, undo);
  }

  /**
   * Drops the message that a replacement waits for, if it has no lease by the time that the
   * replacement is committed.
   */
  #dropBlockerOf(queue: DeliveryGroup, offset: number): void {
    const drop = () => {
      const blocker = this.#leader.liveGroup(queue.id)?.uniqueJobIds?.blockerOf(offset);
      if (blocker !== undefined) {
        this.#leader.dropIfReplaced(this.#leader.dispatcherOf(queue), blocker);
      }
    };
    this.#leader.pending.add(offset, drop, () => {});
  }

  /**
   * Records an appended message, and forgets the records that the committed state has caught up
   * with.
   */
  remember(queue: DeliveryGroup, message: IMessage, offset: number, dueBy?: number): void {
    const others = this.#holders(queue, message).filter(
      (holder) => holder.offset !== message.replaces?.offset,
    );
    this.#recent.delete(keyOf(message));
    this.#forgetCommitted();

    if (others.length > 0) {
      this.#dropBlockerOf(queue, offset);
    }

    if (message.replaces) {
      this.#leader.debounceDeadlines.forget(message.replaces.offset!);
    }
    if (dueBy !== undefined) {
      this.#leader.debounceDeadlines.add(queue.id, offset, dueBy, this.#hasEnded);
    }

    const holder = {
      offset,
      size: messageSize(message),
      sender: senderOf(message),
      dueAt: message.dueAt ?? 0,
    };
    this.#recent.set(keyOf(message), [...others, holder]);
  }

  #forgetCommitted(): void {
    for (const [key, holders] of this.#recent) {
      const newest = holders.at(-1)!;
      if (newest.offset >= this.#leader.log.highWatermark) {
        break;
      }
      this.#recent.delete(key);
    }
  }

  /** Whether a message was committed, and no longer holds its id. */
  readonly #hasEnded = (queue: number, offset: number): boolean =>
    offset < this.#leader.log.highWatermark &&
    !this.#leader.state.groups.get(queue)?.uniqueJobIds?.get(offset);

  forgetAll(): void {
    this.#recent.clear();
    this.#leader.debounceDeadlines.forgetAll();
  }

  #holders({ uniqueJobIds }: DeliveryGroup, message: IMessage): readonly KnownHolder[] {
    const isUncommitted = ({ offset }: KnownHolder) => offset >= this.#leader.log.highWatermark;
    const recent = this.#recent.get(keyOf(message));
    if (!recent?.some(isUncommitted)) {
      return uniqueJobIds?.holdersOf(message.dedupId!) ?? [];
    }
    return recent.filter((holder) => isUncommitted(holder) || uniqueJobIds?.get(holder.offset));
  }

  /** Whether a live message has no lease, and no uncommitted entry ends it. */
  #isWaiting({ id }: DeliveryGroup, offset: number): boolean {
    const dispatcher = this.#leader.dispatchers.get(id);
    if (dispatcher === undefined) {
      return true;
    }
    return !this.#leader.locks.isBeingRemoved(dispatcher, offset) && !dispatcher.leases.has(offset);
  }
}

const freeSlots = ({ uniqueJobIds }: DeliveryGroup): number =>
  Math.max(0, limits.uniqueIdsMax - (uniqueJobIds?.count ?? 0));

/** Whether a send may replace a job. An id that was kept without its user belongs to nobody. */
export function mayReplace(
  { message, replace, ownFrom = 0 }: PublishMessage,
  { sender, offset }: KnownHolder | IdKeeper,
): boolean {
  if (replace === 'any' || sender === undefined) {
    return true;
  }
  return sender === senderOf(message) && offset >= ownFrom;
}

const keyOf = ({ stream, dedupId }: IMessage): string => `${stream}/${dedupId}`;
