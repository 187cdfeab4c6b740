import { limits } from '../../../../proto/limits.ts';
import type { IKeptJob } from '../../../../proto/log/protobuf-types.ts';
import { type IRevivedJob, Outcome, PurgeScope } from '../../../../proto/log/protobuf-types.ts';
import { jobOwnerOf } from '../../dedup/unique-job-ids.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { EndingMessage } from '../../dispatch/leases/lease.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { StateRow } from '../../groups/message-state-table.ts';
import { lastTakenBackAttempt } from '../../groups/taken-back-messages.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import { mustListJob, readKeptJobs } from '../leases/list-kept-jobs.ts';
import type { UniqueJobs } from '../publish/unique-jobs.ts';
import { settledEntry } from '../settle-entries.ts';
import { deleteMessages } from './delete-messages.ts';
import type { SeekHandler } from './seek-handler.ts';

type StateTable = DeliveryGroup['returned'];
type Operation = InputOf<
  'purge' | 'redrive' | 'deleteMessage' | 'deleteMessages' | 'dropMoved' | 'seek'
>;

/** A running redrive. */
interface Redrive {
  readonly input: InputOf<'redrive'>;
  readonly dispatcher: GroupDispatcher;
  readonly chosen: Float64Array;
  /** The number of letters at the beginning of `chosen` that are redriven. */
  count: number;
  /** The number of unique jobs among them whose id another job holds. */
  withoutId: number;
}

/**
 * Purge, redrive, seek and the deletion of one message. Each locks its group until it is committed:
 * deliveries and other operations wait, so the entry is still true when it is applied. Large
 * operations run in batches, one per commit.
 */
export class GroupOperations extends LeaderPart {
  readonly #seeking: SeekHandler;
  readonly #unique: UniqueJobs;
  /**
   * The log's end when this leader began. An earlier leader may have copied the letters that died
   * before it.
   */
  readonly #firstOffset = this.leader.log.logEnd;
  /**
   * For each group: the offset of the latest death whose letter this leader may have copied to
   * another queue.
   */
  readonly #copiedUpTo = new WeakMap<DeliveryGroup, number>();
  /** The facts that were read for waiting late acks, whose jobs keep their ids. */
  readonly #lateAckJobs = new WeakMap<InputOf<'deleteMessage'>, IKeptJob>();
  /** The groups whose dead letters are being copied right now, and will be deleted next. */
  readonly #copying = new WeakSet<DeliveryGroup>();

  constructor(leader: LeaderContext, seeking: SeekHandler, unique: UniqueJobs) {
    super(leader);
    this.#unique = unique;
    this.#seeking = seeking;
  }

  override stepDown(): void {
    this.#seeking.respondUnfinished();
  }

  /**
   * Runs a purge, redrive, seek or message deletion, or defers it while another one is uncommitted.
   * `dropped` counts the messages that its earlier batches dropped.
   */
  operate(input: Operation, dropped = 0): void {
    const group = this.leader.liveGroup(input.group);
    if (group === undefined) {
      this.leader.refuse(input.id, 'queue_not_found');
      return;
    }
    const dispatcher = this.leader.dispatcherOf(group);
    if (this.leader.locks.isLocked(group.id)) {
      this.leader.locks.defer(input);
      return;
    }
    if (input.type === 'purge') {
      this.#purge(input, dispatcher, dropped);
    } else if (input.type === 'redrive') {
      this.#redrive(input, dispatcher);
    } else if (input.type === 'seek') {
      this.#seek(input, dispatcher, dropped);
    } else if (input.type === 'dropMoved') {
      this.#dropMoved(input, dispatcher);
    } else if (input.type === 'deleteMessages') {
      deleteMessages(this.leader, dispatcher, input);
    } else {
      this.#deleteMessage(input, dispatcher);
    }
    this.leader.dropIfIdle(dispatcher);
  }

  /**
   * Drops one batch of requeued, scheduled or dead messages for a purge or seek, which continues
   * after the commit. Returns false if too few are left to need a batch.
   */
  #dropSlice(
    input: InputOf<'purge' | 'seek'>,
    dispatcher: GroupDispatcher,
    outcome: number,
    dropped: number,
    sets: readonly StateTable[],
  ): boolean {
    const sliceMax = this.leader.sliceMax;
    const set = sets.find(({ count }) => count > sliceMax);
    // The operation's own log entry drops the few that are left, and the ordinary backlog at no
    // cost.
    if (set === undefined) {
      return false;
    }
    const ended: EndingMessage[] = [];
    for (const { offset, size } of set) {
      if (!dispatcher.isTaken(offset)) {
        ended.push({ offset, from: offset, size, isReturned: true });
      }
      if (ended.length === sliceMax) {
        break;
      }
    }
    if (ended.length < sliceMax) {
      return false;
    }
    const { id, group, by } = input;
    const last = this.leader.endUnleased(
      dispatcher,
      ended,
      settledEntry(group, outcome, ended, by),
    );
    this.leader.locks.lockUntil(last, dispatcher);
    this.leader.afterCommit(id, last, () => this.operate(input, dropped + ended.length));
    return true;
  }

  #seek(input: InputOf<'seek'>, dispatcher: GroupDispatcher, dropped: number): void {
    const { returned, scheduled } = dispatcher.group;
    const skipsAll = input.from >= this.leader.log.logEnd && this.#seeking.mayBegin(dispatcher);
    const isSlice =
      skipsAll &&
      this.#dropSlice(input, dispatcher, Outcome.DROPPED_SEEK, dropped, [returned, scheduled]);
    if (!isSlice) {
      this.#seeking.begin(input, dispatcher, dropped);
    }
  }

  #purge(input: InputOf<'purge'>, dispatcher: GroupDispatcher, dropped: number): void {
    const { id, group, scope, by } = input;
    const { returned, scheduled, dead } = dispatcher.group;
    const sets = { waiting: [returned, scheduled], dead: [dead], all: [returned, scheduled, dead] }[
      scope
    ];
    if (this.#dropSlice(input, dispatcher, Outcome.DROPPED_PURGED, dropped, sets)) {
      return;
    }
    const scopes = {
      waiting: PurgeScope.PURGE_WAITING,
      dead: PurgeScope.PURGE_DEAD,
      all: PurgeScope.PURGE_ALL,
    };
    const before = dispatcher.group.dropped[1]! - dropped;
    const offset = this.leader.append({ purged: { group, scope: scopes[scope], by } });
    if (scope === 'dead') {
      this.leader.locks.lockUntil(offset, dispatcher);
    } else {
      this.leader.endLeasesWith(dispatcher.leases.values(), 'purge', offset);
      dispatcher.purgedBelow = offset;
      this.leader.locks.lockUntil(offset, dispatcher, { dropsBelow: offset });
    }
    this.leader.respondWhenCommitted(id, offset, () => dispatcher.group.dropped[1]! - before);
  }

  #redrive(input: InputOf<'redrive'>, dispatcher: GroupDispatcher): void {
    const { id, offsets } = input;
    const { dead, returned, seek } = dispatcher.group;
    const chosen =
      offsets === undefined ? dead.offsets() : Float64Array.from(new Set(offsets)).sort();
    // SQS returns dead letters when a policy ends. A move that has begun must finish first.
    const mustWaitForMove = input.keepsAttempts && this.#copying.has(dispatcher.group);
    if (offsets?.some((offset) => !dead.has(offset))) {
      this.leader.refuse(id, 'not_dead');
    } else if (chosen.length === 0 || mustWaitForMove) {
      this.leader.done(id, 0);
    }
    // Whether a running seek skips the redriven messages would depend on its progress.
    else if (seek !== undefined) {
      this.leader.refuse(id, 'seek_in_progress');
    }
    // One redrive may exceed the limit, because a dead letter takes as much memory already.
    else if (returned.count >= limits.returnedMax) {
      const detail = 'Too many messages await redelivery. Let the consumers take some first.';
      this.leader.refuse(id, 'limit_reached', detail);
    } else if (this.#exceedsLimit(dispatcher, offsets)) {
      this.#refuseFull(id);
    } else {
      this.#redriveNext({ input, dispatcher, chosen, count: 0, withoutId: 0 });
    }
  }

  /**
   * Redrives the next batch of dead letters. The ids of unique jobs are read first, because the
   * state machine has freed them.
   */
  #redriveNext(redrive: Redrive): void {
    const { leader } = this;
    const { input, dispatcher, chosen, count } = redrive;
    const offsets = [...chosen.subarray(count, count + leader.sliceMax)];
    if (!dispatcher.group.definition.dedupUntil) {
      this.#redriveBatch(redrive, offsets, []);
      return;
    }
    const unlock = leader.locks.lock(dispatcher);
    leader.entryReadQueue.read(input.group, {
      offsets,
      pick: ({ message }) => ({
        dedupId: message?.dedupId ?? '',
        jobOwner: jobOwnerOf(message ?? {}),
      }),
      aborted: () =>
        leader.refuse(input.id, count === 0 ? 'partition_unavailable' : 'outcome_unknown'),
      done: (found) => {
        unlock();
        const jobs = [...found]
          .map(([offset, job]) => ({ offset, ...job }))
          .filter(({ dedupId }) => dedupId !== '');
        this.#redriveBatch(redrive, offsets, jobs);
      },
    });
  }

  #redriveBatch(redrive: Redrive, offsets: number[], uniqueJobs: readonly IRevivedJob[]): void {
    const { leader } = this;
    const { input, dispatcher, chosen } = redrive;
    const { id, group, by, keepsAttempts = null } = input;
    if (leader.liveGroup(group) === undefined) {
      leader.refuse(id, 'queue_not_found');
      return;
    }
    if (this.#exceedsLimit(dispatcher, offsets)) {
      this.#refuseFull(id, `${redrive.count} of ${chosen.length} were redriven.`);
      return;
    }
    const jobs = this.#unique.withFreeIds(dispatcher.group, uniqueJobs);
    const last = leader.append({
      redriven: { group, offsets, by, keepsAttempts, jobs, restartsTtl: true },
    });
    leader.locks.lockUntil(last, dispatcher);
    this.#unique.reserve(dispatcher.group, jobs, last);
    redrive.count += offsets.length;
    redrive.withoutId += uniqueJobs.length - jobs.length;
    leader.afterCommit(id, last, () => {
      const { count, withoutId } = redrive;
      if (count < chosen.length) {
        this.#redriveNext(redrive);
      } else {
        leader.reply(id, { type: 'done', count, ...(withoutId > 0 && { withoutId }) });
      }
    });
  }

  /**
   * Whether redriving these dead letters (all if undefined) would exceed the group's size limit.
   */
  #exceedsLimit(
    { group: { id, dead } }: GroupDispatcher,
    offsets: readonly number[] | undefined,
  ): boolean {
    // This also applies to drop-oldest groups, which would drop the redriven messages first.
    const limited = this.leader.limited.get(id);
    if (limited === undefined) {
      return false;
    }
    const { count, bytes } =
      offsets === undefined ? dead : { count: offsets.length, bytes: limited.sizeOfDead(offsets) };
    return limited.overBy({ count, bytes }) !== undefined;
  }

  #refuseFull(id: number, more = ''): void {
    this.leader.refuse(
      id,
      'limit_reached',
      `The dead letters would exceed maxLength or maxBytes. ${more}`.trim(),
    );
  }

  #dropMoved({ id, group, letters }: InputOf<'dropMoved'>, dispatcher: GroupDispatcher): void {
    // A letter may have been deleted or redriven since it was copied, and may have died again.
    const same = letters.filter(({ offset, at }) => dispatcher.group.dead.get(offset)?.at === at);
    if (same.length === 0) {
      this.leader.done(id, 0);
      return;
    }
    const ended = same.map(({ offset, size }) => ({
      offset,
      from: offset,
      size,
      isReturned: true,
    }));
    const entry = settledEntry(group, Outcome.DROPPED_DELETED, ended, '');
    entry.settled!.moved = same.map(({ moved }) => moved);
    const last = this.leader.append(entry);
    const moved = same.map(({ offset }) => dispatcher.group.dead.get(offset)!);
    this.leader.pending.add(
      last,
      () => this.leader.attempts.addMoved(group, moved, this.leader.now),
      () => {},
    );
    this.leader.locks.lockUntil(last, dispatcher);
    this.leader.respondWhenCommitted(id, last, () => ended.length);
  }

  /**
   * Records that a dead letter is about to be copied to another queue. Returns false if it is being
   * deleted or acked.
   */
  beginCopy(group: DeliveryGroup, { offset, at }: StateRow): boolean {
    const dispatcher = this.leader.dispatchers.get(group.id);
    if (this.leader.locks.isDeleting(group.id, offset) || dispatcher?.ending.has(offset)) {
      return false;
    }
    this.#copiedUpTo.set(group, Math.max(at, this.#copiedUpTo.get(group) ?? 0));
    this.#copying.add(group);
    return true;
  }

  /** Records that each copy from a group has failed, or that its dead letter is deleted. */
  endCopies(group: DeliveryGroup): void {
    this.#copying.delete(group);
  }

  /** Whether a lease that has ended may still ack its message. */
  #mayAckLate({ group, leases }: GroupDispatcher, input: InputOf<'deleteMessage'>): boolean {
    const { offset, ackedAttempt = 0, revivedAt = 0 } = input;
    if (revivedAt !== group.revivedAt(offset)) {
      return false;
    }
    if (ackedAttempt <= lastTakenBackAttempt(group.takeBackOutcome, offset)) {
      return false;
    }
    const letter = group.dead.get(offset);
    if (letter !== undefined && this.#mayBeCopied(group, letter)) {
      return false;
    }
    // In a group with key order, the ack would free the key's next message while a later delivery
    // still runs.
    if (group.definition.ordered !== 'key') {
      return true;
    }
    return (
      !leases.has(offset) && (letter?.attempts ?? group.attemptsOfLive(offset)!) <= ackedAttempt
    );
  }

  /** Whether a dead letter may have a copy in another queue. */
  #mayBeCopied(group: DeliveryGroup, { at }: StateRow): boolean {
    if (at < this.#firstOffset && group.definition.deadTo !== undefined) {
      return true;
    }
    return at <= (this.#copiedUpTo.get(group) ?? 0);
  }

  #deleteMessage(input: InputOf<'deleteMessage'>, dispatcher: GroupDispatcher): void {
    const { id, group, offset, from, size, by, ackedAttempt } = input;
    const lease = dispatcher.leases.get(offset);
    const isEnding = lease?.settling !== undefined;
    // The uncommitted entry of an unleased message may only postpone it.
    if (dispatcher.ending.has(offset) || (isEnding && ackedAttempt)) {
      this.leader.locks.defer(input);
      return;
    }
    if (isEnding || !dispatcher.group.isRetained(offset)) {
      this.leader.refuse(id, 'message_not_found');
      return;
    }
    if (ackedAttempt && !this.#mayAckLate(dispatcher, input)) {
      this.leader.refuse(id, 'stale_lease');
      return;
    }
    const job = this.#lateAckJobs.get(input);
    if (ackedAttempt && !job && mustListJob(this.leader, dispatcher.group, offset, false)) {
      readKeptJobs(this.leader, input, [offset], (jobAt) => {
        this.#lateAckJobs.set(input, jobAt(offset));
        this.leader.locks.defer(input);
      });
      return;
    }

    const isReturned = !dispatcher.group.isWaitingInOrder(offset);
    const ended = { offset, from, size, isReturned };
    const entry = settledEntry(
      group,
      ackedAttempt ? Outcome.ACKED : Outcome.DROPPED_DELETED,
      [ended],
      by,
    );
    if (job !== undefined) {
      entry.settled!.kept = [job];
    }
    const last = this.leader.append(entry);
    if (lease !== undefined) {
      this.leader.endLeasesWith([lease], 'delete', last);
    }
    this.leader.locks.lockUntil(last, dispatcher, { deletes: offset });
    this.leader.respondWhenCommitted(id, last, () => 1);
  }
}
