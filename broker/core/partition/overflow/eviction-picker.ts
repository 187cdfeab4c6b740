import { limits } from '../../../../proto/limits.ts';
import type { EndingMessage } from '../../dispatch/leases/lease.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { MessageAmount } from '../../groups/miscounted-group-rules.ts';
import { postponedAt, postponedFrom } from '../../postpone/postponed-state-lookups.ts';

interface Prioritized extends EndingMessage {
  readonly priority: number;
}

/**
 * Above this size, the cache of a queue's oldest messages (the candidates to drop on overflow) is
 * cut back.
 */
const knownMax = 2_000;

/**
 * Chooses the messages that a full group drops: postponed ones, so that a flood does not push the
 * others out, then ready ones, then the other scheduled ones, which would otherwise evade the
 * limit.
 * Of each kind, the oldest of the lowest priority goes first. Leased messages stay. So does the
 * newest, for a consumer that has leased the whole limit, unless a ready message of a higher
 * priority would go in its place.
 */
export class EvictionPicker {
  // All uncommitted messages are cached, and the committed ones that were read. So a small group
  // needs no reads, and a large one little memory.

  readonly #group: DeliveryGroup;
  /**
   * The oldest messages, cached in log order without gaps, to drop on overflow. Some may be leased
   * or gone by now.
   */
  #known: EndingMessage[] = [];
  /**
   * The offset from which the backlog is not loaded into memory yet, or undefined if all of it is.
   */
  unreadFrom: number | undefined;
  /**
   * Uncommitted messages that become candidates to drop on overflow once the older backlog is
   * loaded.
   */
  #suffix: EndingMessage[] = [];
  #scheduledSuffix: EndingMessage[] = [];
  /**
   * Uncommitted messages with a priority above 0, as candidates to drop on overflow. Committed ones
   * are indexed.
   */
  #prioritySuffix: Prioritized[] = [];
  readonly #log: { readonly highWatermark: number };
  #nextMatchFrom: number;
  /** An uncommitted purge drops all messages below this offset. 0 if there is none. */
  #purgedBelow = 0;
  /**
   * The offset after a subscription's last backfill entry. Its messages can be read only once it is
   * committed.
   */
  #filledEnd = 0;
  // No returned, scheduled or postponed message below these offsets is free.
  #returnedFrom = 0;
  #scheduledFrom = 0;
  #postponedFrom = 0;

  constructor(group: DeliveryGroup, log: { readonly highWatermark: number }) {
    this.#group = group;
    this.#log = log;
    this.#nextMatchFrom = group.nextMatchFrom;
    this.unreadFrom = group.live > 0 ? group.cursor : undefined;
  }

  /** The offset after the last message, purge or backfill entry of this group. */
  get end(): number {
    return Math.max(this.#nextMatchFrom, this.#purgedBelow, this.#filledEnd);
  }

  accepted(offset: number, size: number, isScheduled: boolean, priority: number): void {
    const message = { offset, from: this.#nextMatchFrom, size, isReturned: isScheduled };
    this.#nextMatchFrom = offset + 1;
    if (priority > 0) {
      this.#prioritySuffix.push({ ...message, priority });
    } else if (isScheduled) {
      this.#scheduledSuffix.push(message);
    } else if (this.unreadFrom === undefined) {
      this.#known.push(message);
    } else {
      this.#suffix.push(message);
    }
  }

  /**
   * Whether all backfill entries of the subscription are committed, so that its backlog can be
   * read.
   */
  get isReadable(): boolean {
    return this.#filledEnd <= this.#log.highWatermark;
  }

  /**
   * Records that a backfill entry added old messages to the subscription. `last` is the offset of
   * the last one.
   */
  filled(entryOffset: number, last: number | null | undefined): void {
    this.#filledEnd = entryOffset + 1;
    this.unreadFrom ??= this.#nextMatchFrom;
    this.#nextMatchFrom = Math.max(this.#nextMatchFrom, (last ?? -1) + 1);
  }

  committed(): void {
    if (this.#log.highWatermark >= this.#purgedBelow) {
      this.#purgedBelow = 0;
    }
    this.#scheduledSuffix = this.#uncommitted(this.#scheduledSuffix);
    this.#suffix = this.#uncommitted(this.#suffix);
    this.#prioritySuffix = this.#uncommitted(this.#prioritySuffix);
    if (this.unreadFrom === undefined && this.#known.length > knownMax) {
      this.#forgetNewer();
    }
  }

  /** Forgets all cached messages, because the log entry at `offset` purges the group. */
  purged(offset: number): void {
    this.#purgedBelow = offset + 1;
    this.#known = [];
    this.#suffix = [];
    this.#scheduledSuffix = [];
    this.#prioritySuffix = [];
    this.unreadFrom = undefined;
  }

  /** Makes a message whose lease was released a candidate for drop-oldest overflow again. */
  putBack(message: EndingMessage): void {
    const { offset } = message;
    if (this.hasPriority(offset)) {
      return;
    }
    if (message.isReturned) {
      this.recordReturn();
    } else if (this.unreadFrom === undefined || offset < this.unreadFrom) {
      const before = this.#known.findLastIndex((other) => other.offset <= offset);
      if (this.#known[before]?.offset !== offset) {
        this.#known.splice(before + 1, 0, message);
      }
    }
  }

  /**
   * Restarts the search for requeued or scheduled messages to drop on overflow, because one is
   * available again.
   */
  recordReturn(): void {
    this.#returnedFrom = 0;
    this.#scheduledFrom = 0;
    this.#postponedFrom = 0;
  }

  /** Caches messages as candidates to drop on overflow. The read covered the log up to `until`. */
  found(messages: readonly EndingMessage[], until: number): void {
    this.#known.push(...messages);
    this.unreadFrom = until;
  }

  /**
   * Marks the whole backlog as loaded, so that dropping its oldest messages needs no more reads.
   */
  foundAll(): void {
    this.#known.push(...this.#suffix);
    this.#suffix = [];
    this.unreadFrom = undefined;
  }

  /**
   * Whether enough of the oldest messages are cached to drop this amount, or nothing is left to
   * read.
   */
  knows({ count, bytes }: MessageAmount, isFree: (offset: number) => boolean): boolean {
    if (this.unreadFrom === undefined) {
      return true;
    }
    let countLeft = count;
    let bytesLeft = bytes;
    for (const { offset, size } of this.#known) {
      if (countLeft <= 0 && bytesLeft <= 0) {
        return true;
      }
      if (!this.#mayDrop(offset, isFree)) {
        continue;
      }
      countLeft -= 1;
      bytesLeft -= size;
    }
    return countLeft <= 0 && bytesLeft <= 0;
  }

  /** Whether the committed message at this offset has a priority above 0. */
  hasPriority(offset: number): boolean {
    const { index } = this.#group;
    return Boolean(index?.order.byPriority.count && index.get(offset)?.priority);
  }

  /**
   * Takes the messages to drop on overflow, one by one. Ends when none may be dropped, or the log
   * must be read first.
   */
  *take(isFree: (offset: number) => boolean): Generator<EndingMessage> {
    yield* this.#postponed(isFree);
    for (let next = this.#takeReady(isFree); next; next = this.#takeReady(isFree)) {
      yield next;
    }
    if (this.unreadFrom !== undefined) {
      return;
    }
    let newest = this.#newestWithoutPriority(isFree);
    for (const message of this.#prioritized(false, isFree)) {
      if (newest !== undefined) {
        yield newest;
      }
      newest = this.#isNewest(message.offset) ? message : undefined;
      if (newest === undefined) {
        yield message;
      }
    }
    for (let next = this.#takeScheduled(isFree); next; next = this.#takeScheduled(isFree)) {
      yield next;
    }
    for (const message of this.#prioritized(true, isFree)) {
      if (!this.#isNewest(message.offset)) {
        yield message;
      }
    }
  }

  *#postponed(isFree: (offset: number) => boolean): Generator<EndingMessage> {
    for (;;) {
      const [offset] = postponedFrom(this.#group, this.#postponedFrom, 1);
      if (offset === undefined || this.#isNewest(offset)) {
        return;
      }
      this.#postponedFrom = offset + 1;
      const { size } = postponedAt(this.#group, offset)!;
      if (this.#mayEnd(offset, isFree)) {
        yield { offset, from: offset, size, isReturned: true };
      }
    }
  }

  /**
   * The newest message as a candidate to drop on overflow, if it is ready, has priority 0 and
   * passes `isFree`.
   */
  #newestWithoutPriority(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const offset = this.#nextMatchFrom - 1;
    if (offset < this.#purgedBelow || !isFree(offset) || this.hasPriority(offset)) {
      return undefined;
    }
    const returned = this.#group.returned.get(offset);
    if (returned !== undefined) {
      return { offset, from: offset, size: returned.size, isReturned: true };
    }
    return this.#isPresent(offset) ? this.#known.find((one) => one.offset === offset) : undefined;
  }

  /**
   * Yields the scheduled, or else the ready, messages with a priority in the order of dropping on
   * overflow: lowest priority first, then oldest. `isFree` filters out ones that must stay, such as
   * leased messages.
   */
  *#prioritized(
    isScheduled: boolean,
    isFree: (offset: number) => boolean,
  ): Generator<EndingMessage> {
    for (let priority = 1; priority <= limits.priorityMax; priority++) {
      for (const message of this.#withPriority(priority, isScheduled)) {
        if (isFree(message.offset)) {
          yield message;
        }
      }
    }
  }

  *#withPriority(priority: number, isScheduled: boolean): Generator<EndingMessage> {
    const index = this.#purgedBelow > 0 ? undefined : this.#group.index;
    for (const row of index?.order.byPriority.from([Number(isScheduled), priority]) ?? []) {
      if (row[0] !== Number(isScheduled) || row[1] !== priority) {
        break;
      }
      const { offset, from, size } = index!.get(row[2]!)!;
      yield { offset, from, size, isReturned: !this.#group.isWaitingInOrder(offset) };
    }
    yield* this.#prioritySuffix.filter(
      (message) => message.priority === priority && message.isReturned === isScheduled,
    );
  }

  #takeReady(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const inOrder = this.#firstInOrder(isFree);
    const returned = this.#firstReturned(isFree);
    if (
      returned !== undefined &&
      returned.offset < (inOrder?.offset ?? this.unreadFrom ?? Number.POSITIVE_INFINITY)
    ) {
      this.#returnedFrom = returned.offset + 1;
      return returned;
    }
    return inOrder && this.#known.shift();
  }

  #firstInOrder(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const first = this.#known.findIndex(({ offset }) => this.#mayDrop(offset, isFree));
    const [newest] = this.#known.slice(-1);
    // Messages that are not free can be forgotten, because their return is reported. The newest
    // stays: it becomes free later.
    const gone =
      first >= 0 ? first : this.#known.length - (newest && this.#isNewest(newest.offset) ? 1 : 0);
    this.#known.splice(0, gone);
    return first >= 0 ? this.#known[0] : undefined;
  }

  #firstReturned(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const { returned } = this.#group;
    for (let i = returned.indexFrom(this.#returnedFrom); i < returned.count; i++) {
      const { offset, size, isPostponed } = returned.at(i);
      if (!isPostponed && this.#mayEnd(offset, isFree)) {
        return { offset, from: offset, size, isReturned: true };
      }
      if (!this.#isNewest(offset) && this.hasPriority(offset)) {
        this.#returnedFrom = offset + 1;
      }
    }
    return undefined;
  }

  #takeScheduled(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const { scheduled } = this.#group;
    for (let i = scheduled.indexFrom(this.#scheduledFrom); i < scheduled.count; i++) {
      const { offset, size, isPostponed } = scheduled.at(i);
      if (this.#isNewest(offset)) {
        break; // It becomes free when the next message arrives.
      }
      this.#scheduledFrom = offset + 1;
      if (!isPostponed && this.#mayEnd(offset, isFree)) {
        return { offset, from: offset, size, isReturned: true };
      }
    }
    const next = this.#scheduledSuffix.findIndex(({ offset }) => this.#mayEnd(offset, isFree));
    return next < 0 ? undefined : this.#scheduledSuffix.splice(0, next + 1).at(-1);
  }

  #mayDrop(offset: number, isFree: (offset: number) => boolean): boolean {
    return this.#isPresent(offset) && this.#mayEnd(offset, isFree);
  }

  #mayEnd(offset: number, isFree: (offset: number) => boolean): boolean {
    return (
      offset >= this.#purgedBelow &&
      isFree(offset) &&
      !this.#isNewest(offset) &&
      !this.hasPriority(offset)
    );
  }

  #isPresent(offset: number): boolean {
    return offset >= this.#log.highWatermark || this.#group.isWaitingInOrder(offset);
  }

  #isNewest(offset: number): boolean {
    return offset === this.#nextMatchFrom - 1;
  }

  #uncommitted<M extends EndingMessage>(messages: M[]): M[] {
    if (messages.length === 0 || messages[0]!.offset >= this.#log.highWatermark) {
      return messages;
    }
    return messages.filter(({ offset }) => offset >= this.#log.highWatermark);
  }

  /**
   * Shrinks the cache of messages to drop on overflow by evicting the newer ones. They can be read
   * again.
   */
  #forgetNewer(): void {
    const known = this.#known.filter(({ offset }) => this.#isPresent(offset));
    const newer = known.splice(knownMax / 2);
    this.#known = known;
    const first = newer[0];
    if (first === undefined) {
      return;
    }
    this.unreadFrom = first.from;
    this.#suffix = this.#uncommitted(newer);
  }
}
