import {
  Entry,
  type IEntry,
  type IFilledMessage,
  type IMessage,
} from '../../../../proto/log/protobuf-types.ts';
import type { ReadRow } from '../../dispatch/decode-picked-messages.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { EndingMessage } from '../../dispatch/leases/lease.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import type { DeliveryGroup, Seek } from '../../groups/delivery-group.ts';
import { backlogStart, isSeekStalled } from '../../groups/group-seek.ts';
import { orderFieldsOf } from '../../groups/order/order-index.ts';
import { isHiddenByAdoption, lacksTopicChange } from '../../topics/adopted-topic-privacy.ts';
import { matchedAt } from '../../topics/filter-periods.ts';
import { skippableMessages } from '../../topics/skip-to-time-hint.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import { LeaderPart } from '../leader-part.ts';
import { settledFieldsOf } from '../settle-entries.ts';

/** The delay before a subscription's seek is retried after a failed write. */
const retryMs = 1_000;

interface Slice {
  readonly skipped: EndingMessage[];
  readonly again: IFilledMessage[];
  /** The waiting messages that leave the log order, to make way for those of an added filter. */
  readonly requeued: EndingMessage[];
  readonly kept: ReadonlyMap<number, number>;
  /** In a seek by time, the offset of the first message to deliver, once it is found. */
  begin: number | undefined;
  /**
   * The offset after the last message in this batch of a seek that is still in the subscription's
   * ordinary backlog.
   */
  waitingEnd: number;
}

/**
 * Moves a subscription to another position. It reads the log in batches, and logs for each batch
 * which messages to skip and which to deliver again, so any leader can continue.
 * - A message that is delivered again counts as newly accepted, so the counts stay exact. Dead
 *   letters stay dead.
 * - All leases end when the seek begins: a consumer must not settle a message that a batch names.
 * - Until the seek is done, only messages that it has processed are delivered.
 * - It skips any waiting message, but delivers again only by the filters that it began with.
 * - A purge ends a seek. Otherwise a stalled seek could wait for consumers for ever.
 */
export class SeekHandler extends LeaderPart {
  /**
   * The pending seek request of each subscription, with the numbers of messages skipped and
   * requeued so far.
   */
  readonly #asked = new Map<number, { readonly id: number; dropped: number; again: number }>();
  /**
   * For each subscription, the seek that started its running log read. Detects results of a
   * cancelled seek.
   */
  readonly #readFor = new Map<number, Seek>();
  /**
   * Batches of log entries read for a seek, waiting for an index scan to tell which belong to the
   * subscription.
   */
  readonly #awaitingScan = new Map<
    number,
    { slice: InputOf<'logRead'>; ownOffsets: ReadonlySet<number>; scanEnd: number }
  >();
  /** Subscriptions whose seek waits for consumers or for another operation. */
  readonly #waiting = new Set<number>();

  /** Resumes all unfinished seeks, and responds to requests whose seek has ended meanwhile. */
  override restore(): void {
    this.tickAt = Number.POSITIVE_INFINITY;
    for (const group of this.leader.state.seeking) {
      this.resume(group.id);
    }
    for (const id of [...this.#asked.keys()]) {
      this.resume(id);
    }
  }

  override tick(): void {
    if (this.leader.now >= this.tickAt) {
      this.restore();
    }
  }

  retryWaiting(): void {
    for (const id of [...this.#waiting]) {
      this.resume(id);
    }
  }

  /**
   * Responds to open seek requests with "unfinished" when leadership is lost. The next leader
   * continues the seeks.
   */
  respondUnfinished(): void {
    for (const group of [...this.#asked.keys()]) {
      this.#respond(group, true);
    }
  }

  mayBegin({ group }: GroupDispatcher): boolean {
    return group.fillFrom === undefined && group.seek === undefined;
  }

  /**
   * Begins a seek. `dropped` counts messages that were skipped already. A second seek is refused:
   * replacing the first would give its caller wrong counts.
   */
  begin(
    { id, group: groupId, from, time, by }: InputOf<'seek'>,
    dispatcher: GroupDispatcher,
    dropped: number,
  ): void {
    const { group } = dispatcher;
    if (!this.mayBegin(dispatcher)) {
      this.leader.refuse(id, 'seek_in_progress');
      return;
    }
    // A purge may have ended the previous seek during a read. Its request gets its response now,
    // before it is overwritten.
    this.#respond(groupId, false);
    const at = this.leader.log.logEnd;
    const seekBegun = { group: groupId, from: Math.min(from, at), time, by };
    const offset = this.leader.append({ seekBegun });
    this.leader.endLeasesWith(dispatcher.leases.values(), 'seek', offset);
    dispatcher.purgedBelow = offset;
    this.leader.locks.lockUntil(offset, dispatcher);
    const droppedBefore = group.dropped[3]! - dropped;
    this.leader.afterCommit(id, offset, () => {
      this.#asked.set(groupId, { id, dropped: group.dropped[3]! - droppedBefore, again: 0 });
      this.#moved(group);
    });
  }

  resume(id: number): void {
    this.#waiting.delete(id);
    const group = this.leader.liveGroup(id);
    if (this.leader.seeking.has(id)) {
      return;
    }
    if (group?.seek === undefined) {
      this.#respond(id, false);
      return;
    }
    if (this.leader.locks.isLocked(id)) {
      this.#waiting.add(id);
      return;
    }
    if (isSeekStalled(group)) {
      this.#waiting.add(id);
      this.#respond(id, true);
      return;
    }

    this.leader.seeking.add(id);
    this.#readFor.set(id, group.seek);

    // The seek must read its backlog, to drop the older messages of it.
    const { next, time, until } = group.seek;
    const below = Math.min(until, backlogStart(group));
    const skip =
      next < below ? skippableMessages(this.leader.state, group, time, below) : undefined;
    this.leader.emit({ type: 'readLog', group: id, from: next, until, skip });
  }

  /**
   * Continues a seek with a batch of log entries. `ownOffsets` has the subscription's offsets in it
   * below `knownEnd`.
   */
  logRead(
    slice: InputOf<'logRead'>,
    ownOffsets: ReadonlySet<number> = new Set(),
    knownEnd = 0,
  ): void {
    const { group: id, next } = slice;
    this.leader.seeking.delete(id);
    const group = this.leader.liveGroup(id);
    if (
      group?.seek === undefined ||
      group.seek !== this.#readFor.get(id) ||
      this.leader.locks.isLocked(id)
    ) {
      this.resume(id);
      return;
    }
    if (lacksTopicChange(this.leader.state, this.leader.catalog?.())) {
      this.tickAt = this.leader.now + retryMs;
      return;
    }
    const holes = this.#holesAmong(group, slice.rows, ownOffsets, knownEnd);
    if (holes !== undefined) {
      const batch = this.#sliceOf(group, group.seek, slice.rows, holes);
      this.#append(group, batch, next, next >= group.seek.until);
      return;
    }
    this.leader.seeking.add(id);
    this.#awaitingScan.set(id, {
      slice,
      ownOffsets,
      scanEnd: this.leader.state.offsetIndex.storedUntil(id),
    });
    this.leader.scan(id, Math.max(slice.rows[0]!.offset, knownEnd), slice.rows.length, 'seek');
  }

  scanned({ group: id, run }: InputOf<'scanned'>): void {
    const awaitingScan = this.#awaitingScan.get(id);
    this.#awaitingScan.delete(id);
    if (awaitingScan === undefined) {
      return;
    }
    const { slice, ownOffsets, scanEnd } = awaitingScan;
    // A scan stops at the end of an index block, so more offsets may follow.
    const last = run?.offsets.at(-1);
    this.logRead(
      slice,
      new Set([...ownOffsets, ...(run?.offsets ?? [])]),
      last === undefined ? scanEnd : last + 1,
    );
  }

  /**
   * Finds the log entries that seem to wait in the subscription, but are not its messages. They lie
   * inside the interval of a waiting message, so only the index shows that. Returns undefined if
   * the stored message index must be read first.
   */
  #holesAmong(
    group: DeliveryGroup,
    rows: readonly ReadRow[],
    ownOffsets: ReadonlySet<number>,
    knownEnd: number,
  ): ReadonlySet<number> | undefined {
    const holes = new Set<number>();
    if (followsFilters(group)) {
      return holes;
    }
    for (const { offset } of rows.filter((row) => group.isWaitingInOrder(row.offset))) {
      const isOwn = offset < knownEnd ? ownOffsets.has(offset) : this.#isOwnAt(group, offset);
      if (isOwn === 'stored') {
        return undefined;
      }
      if (!isOwn) {
        holes.add(offset);
      }
    }
    return holes;
  }

  #isOwnAt({ id }: DeliveryGroup, offset: number): boolean | 'stored' {
    const run = this.leader.state.offsetIndex.after(id, offset, 1);
    return run === 'stored' ? run : run?.offsets[0] === offset;
  }

  #append(
    group: DeliveryGroup,
    { skipped, again, requeued, begin }: Slice,
    until: number,
    done: boolean,
  ): void {
    const { id } = group;
    const dispatcher = this.leader.dispatcherOf(group);
    const batch = {
      ...settledFieldsOf(id, skipped, ''),
      again,
      requeued: requeued.flatMap(({ offset, size }) => [offset, size]),
      until,
      done,
      from: begin === undefined ? 0 : begin + 1,
    };
    this.leader.seeking.add(id);
    const offset = this.leader.endUnleased(dispatcher, [...skipped, ...requeued], {
      sought: batch,
    });
    this.leader.locks.lockUntil(offset, dispatcher);
    this.leader.pending.add(
      offset,
      () => {
        this.leader.seeking.delete(id);
        const asked = this.#asked.get(id);
        if (asked) {
          asked.dropped += skipped.length;
        }
        if (asked) {
          asked.again += again.length;
        }
        this.#moved(group);
      },
      () => {
        this.leader.seeking.delete(id);
        this.tickAt = this.leader.now + retryMs;
      },
    );
  }

  /**
   * Resets a subscription's read position after a step of its seek has committed, and continues the
   * seek.
   */
  #moved(group: DeliveryGroup): void {
    if (this.leader.state.groups.get(group.id) === group) {
      const dispatcher = this.leader.dispatcherOf(group);
      dispatcher.reset();
      this.leader.limited.defined(group);
      this.leader.wake(dispatcher);
    }
    this.resume(group.id);
  }

  #respond(id: number, seeking: boolean): void {
    const asked = this.#asked.get(id);
    if (asked === undefined) {
      return;
    }
    this.#asked.delete(id);
    this.leader.reply(asked.id, {
      type: 'sought',
      dropped: asked.dropped,
      again: asked.again,
      seeking,
    });
  }

  #sliceOf(
    group: DeliveryGroup,
    seek: Seek,
    rows: readonly ReadRow[],
    holes: ReadonlySet<number>,
  ): Slice {
    const kept = this.leader.retentionStarts();
    const slice: Slice = {
      skipped: [],
      again: [],
      requeued: [],
      kept,
      begin: undefined,
      waitingEnd: 0,
    };
    for (const { offset, bytes } of rows) {
      const entry = Entry.decode(bytes);
      const role = this.#roleOf(group, offset, entry, holes.has(offset));
      if (role === undefined) {
        continue;
      }
      const isBefore = slice.begin === undefined && isBeforeSeek(seek, offset, entry);
      if (!isBefore && seek.time > 0) {
        slice.begin ??= offset;
      }
      if (role === 'live') {
        this.#waits(slice, group, offset, entry.message!, isBefore);
      } else if (role === 'absent' && !isBefore) {
        this.#add(slice, group, offset, entry);
      }
    }
    return slice;
  }

  /**
   * What a log entry is to a seeking subscription. An `absent` message matches its filters, and has
   * ended or never arrived. Undefined if the seek ignores the entry.
   */
  #roleOf(
    group: DeliveryGroup,
    offset: number,
    { message }: IEntry,
    isHole: boolean,
  ): 'live' | 'dead' | 'absent' | undefined {
    if (!message?.address) {
      return undefined;
    }
    const { until, widenedAt } = group.seek!;
    const matches = matchedAt(this.leader.state, group, until, message.address);
    if (isHole) {
      // The other holes are messages that a backfill has left out.
      return matches && offset < widenedAt ? 'absent' : undefined;
    }
    const state = group.stateOf(offset);
    if (state === 'waiting' || state === 'scheduled') {
      return matches || !followsFilters(group) ? 'live' : undefined;
    }
    if (!matches) {
      return undefined;
    }
    return state === 'dead' ? state : 'absent';
  }

  #waits(
    slice: Slice,
    group: DeliveryGroup,
    offset: number,
    message: IMessage,
    isBefore: boolean,
  ): void {
    const isInOrder = group.isWaitingInOrder(offset);
    const from = Math.max(group.cursor, group.settled.endBefore(offset), slice.waitingEnd);
    if (isInOrder) {
      slice.waitingEnd = offset + 1;
    }
    // Leaves out messages that another entry already ends.
    const isRequeued = isInOrder && offset < group.seek!.widenedAt;
    if (!(isBefore || isRequeued) || this.leader.dispatcherOf(group).isTaken(offset)) {
      return;
    }
    const list = isBefore ? slice.skipped : slice.requeued;
    list.push({ offset, from, size: messageSize(message), isReturned: !isInOrder });
  }

  /**
   * Adds a message to a seek's redelivery list (`again`), unless it has expired, or its topic no
   * longer keeps it or has become private.
   */
  #add(
    { again, kept }: Slice,
    group: DeliveryGroup,
    offset: number,
    { timestamp, message }: IEntry,
  ): void {
    if (offset < (kept.get(message?.stream ?? 0) ?? Number.POSITIVE_INFINITY)) {
      return;
    }
    const { earliest, state } = this.leader;
    if (isHiddenByAdoption(state, this.leader.catalog?.(), group, message!)) {
      return;
    }
    const expiresAt = message?.expiresAt ?? 0;
    const publishedAt = timestamp ?? 0;
    const { ttlMs } = group.definition;
    if (
      (expiresAt > 0 && expiresAt <= earliest) ||
      (ttlMs > 0 && publishedAt + ttlMs <= earliest)
    ) {
      return;
    }
    const dueAt = (message?.dueAt ?? 0) > earliest ? message!.dueAt! : 0;
    const fields = orderFieldsOf(group.definition, message!);
    const followsTtl = message?.followsTtl || null;
    again.push({
      offset,
      size: messageSize(message!),
      dueAt,
      expiresAt,
      followsTtl,
      publishedAt,
      ...fields,
    });
  }
}

/** Whether a subscription got exactly the messages since its start that match today's filters. */
function followsFilters({ definition: { fill, narrowedAt, widenedAt } }: DeliveryGroup): boolean {
  return fill === undefined && narrowedAt === undefined && widenedAt === undefined;
}

function isBeforeSeek({ from, time }: Seek, offset: number, { timestamp }: IEntry): boolean {
  return offset < from || (timestamp ?? 0) < time;
}
