import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import { hasCopyKey } from '../../dedup/keep-id-across-moves.ts';
import { expiryCapacity } from '../../dispatch/limits/dead-letter-limit.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { PublishMessage } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { type KnownHolder, mayReplace, type UniqueJobs } from './unique-jobs.ts';

/** The facts of a job that only its entry has. */
interface EntryFacts {
  readonly publishedAt: number;
  /** The idempotency key, if `queue move` has stored the job. */
  readonly copyKey?: string | undefined;
}

/** The number of read entries above which the gate forgets them all. */
const entriesMax = 20_000;

/**
 * Whether a holder keeps a message from being stored. A correction is stored in any case, and must
 * end no other job.
 */
function isStoppedBy(item: PublishMessage, holder: KnownHolder): boolean {
  if (item.message.replaces) {
    return false;
  }
  return !item.replace || !mayReplace(item, holder);
}

/**
 * Makes a send wait until it is known whether a job that can still run holds its unique id
 * (unique-jobs.ts).
 */
export class UniqueIdGate {
  readonly #leader: LeaderContext;
  readonly #unique: UniqueJobs;
  /** The facts of jobs, by offset. Undefined while the entry is being read. */
  readonly #entries = new Map<number, EntryFacts | undefined>();
  /** The overdue holders that the last `isOpenFor` could not make dead letters. */
  readonly #stranded = new Set<number>();

  constructor(leader: LeaderContext, unique: UniqueJobs) {
    this.#leader = leader;
    this.#unique = unique;
  }

  /**
   * Whether the messages can be judged now. If not, a commit or a read follows, after which the
   * caller asks again.
   */
  isOpenFor(messages: readonly PublishMessage[]): boolean {
    let isOpen = true;
    if (this.#stranded.size > 0) {
      this.#stranded.clear();
    }
    const rivals = new Map<DeliveryGroup, Set<number>>();
    for (const given of messages) {
      const item = this.#unique.returningJob(given) ?? given;
      const queue = this.#unique.queueOf(item.message);
      if (queue === undefined || this.#leader.locks.isRemoving(queue.id)) {
        continue;
      }
      const holder = this.#unique.newestWith(queue, item.message);
      if (this.#isUndecided(queue, item.message, holder?.offset)) {
        isOpen = false;
      } else if (holder && isStoppedBy(item, holder)) {
        rivals.getOrInsertComputed(queue, () => new Set()).add(holder.offset);
      }
    }
    for (const [queue, offsets] of rivals) {
      if (!this.#areDecided(queue, [...offsets])) {
        isOpen = false;
      }
    }
    return isOpen && this.#knowsEarlierCopies(messages);
  }

  /** Whether a holder can never run, but keeps its id because the dead letters are at their limit. */
  isStranded(offset: number): boolean {
    return this.#stranded.has(offset);
  }

  /**
   * The offset at which an earlier move has stored a returning job, if that job still has its id. A
   * long move makes the partition forget the keys of its first copies.
   */
  earlierCopyOf(job: PublishMessage): number | undefined {
    const offset = this.#committedRivalOf(job);
    const key = offset === undefined ? undefined : this.#entries.get(offset)?.copyKey;
    return key === job.message.producer ? offset : undefined;
  }

  /** Whether `earlierCopyOf` can judge all returning jobs. If not, reads what it needs. */
  #knowsEarlierCopies(messages: readonly PublishMessage[]): boolean {
    // A request has only copies, all for one queue, or none.
    const first = messages[0]?.message;
    if (first === undefined || !hasCopyKey(first)) {
      return true;
    }

    const rivals = messages.flatMap((item) => {
      const job = this.#unique.returningJob(item);
      return (job && this.#committedRivalOf(job)) ?? [];
    });
    return this.#knowsAll(first.stream ?? 0, rivals);
  }

  /** The offset of the job that holds or keeps the id of a returning one. */
  #committedRivalOf(job: PublishMessage): number | undefined {
    const offset = this.#unique.originalOf(this.#unique.queueOf(job.message)!, job);
    return offset !== undefined && offset < this.#leader.log.highWatermark ? offset : undefined;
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
   * Whether all these holders can still run, or are stranded. If not, expires those that cannot
   * run, or reads what that decision needs.
   */
  #areDecided(queue: DeliveryGroup, offsets: readonly number[]): boolean {
    const leader = this.#leader;
    const { ttlMs } = queue.definition;
    if (ttlMs === 0 && queue.expiries.isEmpty) {
      return true;
    }
    const leases = leader.dispatchers.get(queue.id)?.leases;
    const waiting = offsets.flatMap((offset) =>
      leases?.has(offset) ? [] : (queue.uniqueJobIds?.get(offset) ?? []),
    );
    const needed = ttlMs === 0 ? [] : waiting.map(({ offset }) => offset);
    if (!this.#knowsAll(queue.id, needed)) {
      return false;
    }
    const tooLate = waiting.filter(({ offset }) => {
      const { at = 0, isPostponed } = queue.scheduled.get(offset) ?? {};
      const nextAttemptAt = Math.max(leader.earliest, isPostponed ? 0 : at);
      return nextAttemptAt >= queue.deadlineOf(offset, this.#entries.get(offset)?.publishedAt ?? 0);
    });
    if (tooLate.length === 0) {
      return true;
    }

    const capacity = expiryCapacity(
      leader.dispatchers.get(queue.id) ?? { group: queue },
      leader.deadMax,
    );
    if (capacity === 0) {
      for (const { offset } of tooLate) {
        this.#stranded.add(offset);
      }
      return true;
    }

    const dispatcher = leader.dispatcherOf(queue);
    const messages = tooLate.slice(0, capacity).map((holder) => ({
      ...holder,
      isReturned: !queue.isWaitingInOrder(holder.offset),
    }));
    if (!leader.locks.isLocked(queue.id)) {
      leader.expire(dispatcher, messages);
    }
    return false;
  }

  /** Whether the entries at these offsets have been read. If not, reads them. */
  #knowsAll(queue: number, offsets: readonly number[]): boolean {
    const entries = this.#entries;
    const unknown = offsets.filter((offset) => entries.get(offset) === undefined);
    const unread = [...new Set(unknown)].filter((offset) => !entries.has(offset));
    if (unread.length > 0) {
      this.#read(queue, unread);
    }
    return unknown.length === 0;
  }

  #read(queue: number, offsets: number[]): void {
    const entries = this.#entries;
    if (entries.size > entriesMax) {
      entries.clear();
    }
    for (const offset of offsets) {
      entries.set(offset, undefined);
    }

    this.#leader.entryReadQueue.read(queue, {
      offsets: offsets.sort((a, b) => a - b),
      pick: ({ timestamp, message }): EntryFacts => ({
        publishedAt: timestamp ?? 0,
        copyKey: message && hasCopyKey(message) ? message.producer! : undefined,
      }),
      done: (found) => {
        // A job without an entry has ended meanwhile.
        for (const offset of offsets) {
          entries.set(offset, found.get(offset) ?? { publishedAt: Number.POSITIVE_INFINITY });
        }
      },
    });
  }
}
