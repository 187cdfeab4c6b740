import type { EndingMessage } from '../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../group/delivery-group.ts';

/** A number of messages and their total size. */
export interface Amount {
  readonly count: number;
  readonly bytes: number;
}

/** Above this size, the cache of a queue's oldest messages (the candidates to drop on overflow) is cut back. */
const knownMax = 2_000;

/**
 * Chooses the messages that a full queue or subscription drops: the oldest ready ones, then scheduled ones, which would
 * otherwise evade the limit. Leased messages stay. So does the newest, for a consumer that has leased the whole limit.
 */
export class OldestFirst {
  // All uncommitted messages are cached, and the committed ones that were read. So a small group needs no reads, and a
  // large one little memory.

  readonly #group: DeliveryGroup;
  /** The oldest messages, cached in log order without gaps, to drop on overflow. Some may be leased or gone by now. */
  #known: EndingMessage[] = [];
  /** The offset from which the backlog is not loaded into memory yet, or undefined if all of it is. */
  unreadFrom: number | undefined;
  /** Uncommitted messages that become candidates to drop on overflow once the older backlog is loaded. */
  #suffix: EndingMessage[] = [];
  #scheduledSuffix: EndingMessage[] = [];
  readonly #log: { readonly highWatermark: number };
  #nextMatchFrom: number;
  /** An uncommitted purge drops all messages below this offset. 0 if there is none. */
  #purgedBelow = 0;
  /** The offset after a subscription's last backfill entry. Its messages can be read only once it is committed. */
  #filledEnd = 0;
  // No returned or scheduled message below these offsets is free.
  #returnedFrom = 0;
  #scheduledFrom = 0;

  constructor(group: DeliveryGroup, log: { readonly highWatermark: number }) {
    this.#group = group;
    this.#log = log;
    this.#nextMatchFrom = group.nextMatchFrom;
    this.unreadFrom = group.live > 0 ? group.cursor : undefined;
  }

  /** The offset after the last message, purge or backfill entry of this queue or subscription. */
  get end(): number {
    return Math.max(this.#nextMatchFrom, this.#purgedBelow, this.#filledEnd);
  }

  accepted(offset: number, size: number, isScheduled: boolean): void {
    const message = { offset, from: this.#nextMatchFrom, size, isReturned: isScheduled };
    this.#nextMatchFrom = offset + 1;
    if (isScheduled) this.#scheduledSuffix.push(message);
    else if (this.unreadFrom === undefined) this.#known.push(message);
    else this.#suffix.push(message);
  }

  /** Whether all backfill entries of the subscription are committed, so that its backlog can be read. */
  get isReadable(): boolean {
    return this.#filledEnd <= this.#log.highWatermark;
  }

  /** Records that a backfill entry added old messages to the subscription. `last` is the offset of the last one. */
  filled(entryOffset: number, last: number | null | undefined): void {
    this.#filledEnd = entryOffset + 1;
    this.unreadFrom ??= this.#nextMatchFrom;
    this.#nextMatchFrom = Math.max(this.#nextMatchFrom, (last ?? -1) + 1);
  }

  committed(): void {
    if (this.#log.highWatermark >= this.#purgedBelow) this.#purgedBelow = 0;
    this.#scheduledSuffix = this.#uncommitted(this.#scheduledSuffix);
    this.#suffix = this.#uncommitted(this.#suffix);
    if (this.unreadFrom === undefined && this.#known.length > knownMax) this.#forgetNewer();
  }

  /** Forgets all cached messages, because the log entry at `offset` purges the queue or subscription. */
  purged(offset: number): void {
    this.#purgedBelow = offset + 1;
    this.#known = [];
    this.#suffix = [];
    this.#scheduledSuffix = [];
    this.unreadFrom = undefined;
  }

  /** Makes a message whose lease was released a candidate for drop-oldest overflow again. */
  putBack(message: EndingMessage): void {
    const { offset } = message;
    if (message.isReturned) this.noteReturn();
    else if (this.unreadFrom === undefined || offset < this.unreadFrom) {
      const before = this.#known.findLastIndex((other) => other.offset <= offset);
      if (this.#known[before]?.offset !== offset) this.#known.splice(before + 1, 0, message);
    }
  }

  /** Restarts the search for requeued or scheduled messages to drop on overflow, because one is available again. */
  noteReturn(): void {
    this.#returnedFrom = 0;
    this.#scheduledFrom = 0;
  }

  /** Caches messages as candidates to drop on overflow. The read covered the log up to `until`. */
  found(messages: readonly EndingMessage[], until: number): void {
    this.#known.push(...messages);
    this.unreadFrom = until;
  }

  /** Marks the whole backlog as loaded, so that dropping its oldest messages needs no more reads. */
  foundAll(): void {
    this.#known.push(...this.#suffix);
    this.#suffix = [];
    this.unreadFrom = undefined;
  }

  /** Whether enough of the oldest messages are cached to drop this amount, or nothing is left to read. */
  knows({ count, bytes }: Amount, isFree: (offset: number) => boolean): boolean {
    if (this.unreadFrom === undefined) return true;
    let [countLeft, bytesLeft] = [count, bytes];
    for (const { offset, size } of this.#known) {
      if (countLeft <= 0 && bytesLeft <= 0) return true;
      if (!this.#mayDrop(offset, isFree)) continue;
      countLeft -= 1;
      bytesLeft -= size;
    }
    return countLeft <= 0 && bytesLeft <= 0;
  }

  /** Takes the next message to drop on overflow. Undefined if none may be dropped, or the log must be read first. */
  take(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const inOrder = this.#firstInOrder(isFree);
    const returned = this.#firstReturned(isFree);
    if (returned !== undefined && returned.offset < (inOrder?.offset ?? this.unreadFrom ?? Number.POSITIVE_INFINITY)) {
      this.#returnedFrom = returned.offset + 1;
      return returned;
    }
    if (inOrder !== undefined) return this.#known.shift();
    return this.unreadFrom === undefined ? this.#takeScheduled(isFree) : undefined;
  }

  #firstInOrder(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const first = this.#known.findIndex(({ offset }) => this.#mayDrop(offset, isFree));
    const [newest] = this.#known.slice(-1);
    // Messages that are not free can be forgotten, because their return is reported. The newest stays: it becomes free
    // later.
    const gone = first >= 0 ? first : this.#known.length - (newest && this.#isNewest(newest.offset) ? 1 : 0);
    this.#known.splice(0, gone);
    return first >= 0 ? this.#known[0] : undefined;
  }

  #firstReturned(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const { returned } = this.#group;
    for (let i = returned.indexFrom(this.#returnedFrom); i < returned.count; i++) {
      const { offset, size } = returned.at(i);
      if (this.#mayEnd(offset, isFree)) return { offset, from: offset, size, isReturned: true };
    }
    return undefined;
  }

  #takeScheduled(isFree: (offset: number) => boolean): EndingMessage | undefined {
    const { scheduled } = this.#group;
    for (let i = scheduled.indexFrom(this.#scheduledFrom); i < scheduled.count; i++) {
      const { offset, size } = scheduled.at(i);
      if (this.#isNewest(offset)) break; // It becomes free when the next message arrives.
      this.#scheduledFrom = offset + 1;
      if (this.#mayEnd(offset, isFree)) return { offset, from: offset, size, isReturned: true };
    }
    const next = this.#scheduledSuffix.findIndex(({ offset }) => this.#mayEnd(offset, isFree));
    return next < 0 ? undefined : this.#scheduledSuffix.splice(0, next + 1).at(-1);
  }

  #mayDrop(offset: number, isFree: (offset: number) => boolean): boolean {
    return this.#isPresent(offset) && this.#mayEnd(offset, isFree);
  }

  #mayEnd(offset: number, isFree: (offset: number) => boolean): boolean {
    return offset >= this.#purgedBelow && isFree(offset) && !this.#isNewest(offset);
  }

  #isPresent(offset: number): boolean {
    return offset >= this.#log.highWatermark || this.#group.isWaitingInOrder(offset);
  }

  #isNewest(offset: number): boolean {
    return offset === this.#nextMatchFrom - 1;
  }

  #uncommitted(messages: EndingMessage[]): EndingMessage[] {
    if (messages.length === 0 || messages[0]!.offset >= this.#log.highWatermark) return messages;
    return messages.filter(({ offset }) => offset >= this.#log.highWatermark);
  }

  /** Shrinks the cache of messages to drop on overflow by evicting the newer ones. They can be read again. */
  #forgetNewer(): void {
    const known = this.#known.filter(({ offset }) => this.#isPresent(offset));
    const newer = known.splice(knownMax / 2);
    this.#known = known;
    const first = newer[0];
    if (first === undefined) return;
    this.unreadFrom = first.from;
    this.#suffix = this.#uncommitted(newer);
  }
}
