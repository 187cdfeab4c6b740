import {
  type IEntry,
  type IMessage,
  type ISettled,
  PurgeScope,
} from '../../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { EndingMessage } from '../../dispatch/leases/lease.ts';
import { type DataPartitionState, messageSize } from '../../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { decodeDefinition } from '../../groups/group-definition.ts';
import type { MessageAmount } from '../../groups/miscounted-group-rules.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import { routesMatching } from '../../routing/filter-trie.ts';
import { routesOf } from '../../topics/subscription-routes.ts';
import { EvictionPicker } from './eviction-picker.ts';

const nothing: MessageAmount = { count: 0, bytes: 0 };

/**
 * The share of its queue's backlog that a message frees by replacing another. A dead letter has
 * none.
 */
export function liveAmountReplacedBy({ replaces }: IMessage): MessageAmount {
  return replaces && !replaces.wasDead ? { count: 1, bytes: replaces.size ?? 0 } : nothing;
}

/**
 * Tracks the backlog of a group that has `maxLength` or `maxBytes`. It counts uncommitted entries
 * too, so the limit is exact. Only the leader has this state, and can rebuild it from the log.
 */
export class BacklogLimit {
  readonly group: DeliveryGroup;
  readonly oldest: EvictionPicker;
  #count: number;
  #bytes: number;
  /**
   * Whether the subscription is still backfilling old messages, so that new ones do not reach it
   * directly.
   */
  isFilling: boolean;
  /** The most bytes of a `$share` group while its maker's quota is full. */
  #quotaBytes: number | undefined;

  constructor(group: DeliveryGroup, log: { readonly highWatermark: number }) {
    this.group = group;
    this.oldest = new EvictionPicker(group, log);
    this.#count = group.live;
    this.#bytes = group.liveBytes;
    this.isFilling = group.fillFrom !== undefined;
  }

  /**
   * Whether overflow drops the oldest message. Always true for a subscription, which must not block
   * a publisher.
   */
  get dropsOldest(): boolean {
    return this.group.isSubscription || this.group.definition.dropOldest;
  }

  get isOver(): boolean {
    return this.overBy(nothing) !== undefined;
  }

  /** By how much a group would exceed its size limits with `more` added. Undefined if it fits. */
  overBy(more: MessageAmount): MessageAmount | undefined {
    const { maxLength, maxBytes } = this.group.definition;
    const count = maxLength === 0 ? 0 : Math.max(0, this.#count + more.count - maxLength);
    const bytesMax = Math.min(
      maxBytes || Number.POSITIVE_INFINITY,
      this.#quotaBytes ?? Number.POSITIVE_INFINITY,
    );
    const bytes = Math.max(0, this.#bytes + more.bytes - bytesMax);
    return count > 0 || bytes > 0 ? { count, bytes } : undefined;
  }

  /**
   * Keeps the backlog at its present size, or at `leastBytes` if that is more. Undefined lets it
   * grow again.
   */
  stopGrowing(leastBytes: number | undefined): void {
    this.#quotaBytes =
      leastBytes === undefined ? undefined : Math.max(this.#quotaBytes ?? this.#bytes, leastBytes);
  }

  accepted(offset: number, size: number, isScheduled: boolean, priority: number): void {
    this.#count += 1;
    this.#bytes += size;
    if (this.dropsOldest) {
      this.oldest.accepted(offset, size, isScheduled, priority);
    }
  }

  filled(entryOffset: number, { messages, done }: NonNullable<IEntry['filled']>): void {
    this.#count += messages?.length ?? 0;
    for (const { size } of messages ?? []) {
      this.#bytes += size ?? 0;
    }
    if (this.dropsOldest) {
      this.oldest.filled(entryOffset, messages?.at(-1)?.offset);
    }
    if (done) {
      this.isFilling = false;
    }
  }

  /**
   * Adjusts the backlog size for messages that a seek skips or requeues. The size is recomputed at
   * the commit.
   */
  seekAdvanced({ count, bytes, again }: NonNullable<IEntry['sought']>): void {
    this.#count += (again?.length ?? 0) - (count ?? 0);
    this.#bytes -= bytes ?? 0;
    for (const { size } of again ?? []) {
      this.#bytes += size ?? 0;
    }
  }

  /**
   * Subtracts acked or removed messages from the backlog size, except dead letters, which it does
   * not include.
   */
  settled({ exceptions, count, bytes }: ISettled): void {
    this.#count -= count ?? 0;
    this.#bytes -= bytes ?? 0;
    if (this.group.dead.count === 0) {
      return;
    }
    for (const offset of exceptions ?? []) {
      const letter = this.group.dead.get(offset);
      if (letter === undefined) {
        continue;
      }
      this.#count += 1;
      this.#bytes += letter.size;
    }
  }

  redriven(offsets: readonly number[]): void {
    this.#count += offsets.length;
    this.#bytes += this.sizeOfDead(offsets);
  }

  sizeOfDead(offsets: readonly number[]): number {
    return sumOf(offsets, (offset) => this.group.dead.get(offset)?.size ?? 0);
  }

  purged(offset: number): void {
    this.#count = 0;
    this.#bytes = 0;
    this.oldest.purged(offset);
  }

  /**
   * Picks up to `max` of the oldest loaded, unleased messages to drop, until the backlog fits its
   * size limits.
   */
  takeExcess(max: number, isFree: (offset: number) => boolean): EndingMessage[] {
    const over = this.overBy(nothing);
    if (over === undefined) {
      return [];
    }
    const taken: EndingMessage[] = [];
    let { count, bytes } = over;
    for (const next of this.oldest.take(isFree)) {
      taken.push(next);
      count -= 1;
      bytes -= next.size;
      if ((count <= 0 && bytes <= 0) || taken.length >= max) {
        break;
      }
    }
    return taken;
  }
}

/** Tracks the backlog of a partition's size-limited groups as entries are appended. */
export class BacklogLimits {
  /** True if no group in the partition has a size limit, so that limit checks can be skipped. */
  isEmpty = true;
  /** Groups that may exceed their size limit, and must drop messages after the current input. */
  readonly due = new Set<BacklogLimit>();
  readonly #log: PartitionLog<DataPartitionState>;
  readonly #groups = new Map<number, BacklogLimit>();
  /** Size-limited groups that have uncommitted log entries. */
  readonly #touched = new Set<BacklogLimit>();
  /**
   * The filters of the subscriptions that have an uncommitted definition. They apply to the
   * messages after it, and the partition's state does not know them yet.
   */
  readonly #nextRoutes = new Map<BacklogLimit, readonly string[]>();
  #subscriptions = 0;

  constructor(log: PartitionLog<DataPartitionState>) {
    this.#log = log;
  }

  get(id: number): BacklogLimit | undefined {
    return this.#groups.get(id);
  }

  values(): Iterable<BacklogLimit> {
    return this.#groups.values();
  }

  /** Recomputes the backlog of size-limited groups from committed state and uncommitted entries. */
  restore(): void {
    this.#groups.clear();
    this.isEmpty = true;
    this.due.clear();
    this.#touched.clear();
    this.#nextRoutes.clear();
    this.#subscriptions = 0;
    for (const group of this.#log.state.groups.values()) {
      this.#add(group);
    }
    if (this.isEmpty) {
      return;
    }
    for (const { offset, entry } of this.#log.suffix()) {
      this.appended(offset, entry);
    }
  }

  /** Recomputes the backlog of a group whose size limits may have changed. */
  defined(group: DeliveryGroup): void {
    this.removed(group.id);
    const limited = this.#add(group);
    if (limited === undefined) {
      return;
    }
    for (const { offset, entry } of this.#log.suffix()) {
      if (this.#concerned(entry).includes(limited)) {
        this.#apply(limited, offset, entry);
      }
    }
  }

  removed(id: number): void {
    const limited = this.#groups.get(id);
    if (limited === undefined) {
      return;
    }
    this.#groups.delete(id);
    this.isEmpty = this.#groups.size === 0;
    this.due.delete(limited);
    this.#touched.delete(limited);
    this.#nextRoutes.delete(limited);
    if (limited.group.isSubscription) {
      this.#subscriptions -= 1;
    }
  }

  appended(offset: number, entry: IEntry): void {
    for (const limited of this.#concerned(entry)) {
      this.#apply(limited, offset, entry);
    }
  }

  committed(): void {
    for (const limited of this.#touched) {
      limited.oldest.committed();
      this.#markIfOver(limited);
      if (limited.oldest.end <= this.#log.highWatermark) {
        this.#touched.delete(limited);
      }
    }
  }

  /** Makes a message whose lease was released a candidate for drop-oldest overflow again. */
  putBack(lease: EndingMessage & { readonly group: number }): void {
    const limited = this.#groups.get(lease.group);
    if (!limited?.dropsOldest) {
      return;
    }
    const { offset, from, size, isReturned } = lease;
    limited.oldest.putBack({ offset, from, size, isReturned });
    this.#markIfOver(limited);
  }

  /**
   * Rechecks a group for overflow, because a requeued or scheduled message may be droppable again.
   */
  recordReturn(id: number): void {
    const limited = this.#groups.get(id);
    if (limited === undefined) {
      return;
    }
    limited.oldest.recordReturn();
    this.#markIfOver(limited);
  }

  /** The size-limited groups that would receive this message. */
  reachedBy({ stream, address }: IMessage): readonly BacklogLimit[] {
    if (!address) {
      return this.#named(stream);
    }
    if (this.#subscriptions === 0) {
      return [];
    }
    const reached = this.#log.state.subscriptionsOf(address).flatMap(({ id }) => this.#named(id));
    const all = this.#nextRoutes.size === 0 ? reached : this.#byNextRoutes(reached, address);
    return all.filter(({ isFilling }) => !isFilling);
  }

  /** Corrects the subscriptions that an address reaches by their uncommitted definitions. */
  #byNextRoutes(reached: readonly BacklogLimit[], address: string): BacklogLimit[] {
    const corrected = reached.filter((limited) => !this.#nextRoutes.has(limited));
    for (const [limited, routes] of this.#nextRoutes) {
      if (routesMatching(routes, address).length > 0) {
        corrected.push(limited);
      }
    }
    return corrected;
  }

  #concerned({
    message,
    settled,
    redriven,
    purged,
    filled,
    sought,
    seekBegun,
    groupDefined,
  }: IEntry): readonly BacklogLimit[] {
    if (message) {
      return this.reachedBy(message);
    }
    if (groupDefined) {
      return groupDefined.filter ? this.#named(groupDefined.id) : [];
    }
    return this.#named((settled ?? redriven ?? purged ?? filled ?? sought ?? seekBegun)?.group);
  }

  #named(id: number | null | undefined): readonly BacklogLimit[] {
    const limited = this.#groups.get(id ?? 0);
    return limited === undefined ? [] : [limited];
  }

  #apply(limited: BacklogLimit, offset: number, entry: IEntry): void {
    if (entry.groupDefined) {
      this.#nextRoutes.set(limited, routesOf(decodeDefinition(entry.groupDefined)));
      return;
    }
    const { message, settled, redriven, purged, filled, sought, seekBegun } = entry;
    if (message?.replaces) {
      limited.settled(liveAmountReplacedBy(message));
    }
    if (message) {
      limited.accepted(offset, messageSize(message), Boolean(message.dueAt), message.lane ?? 0);
    } else if (settled) {
      limited.settled(settled);
    } else if (redriven) {
      limited.redriven(redriven.offsets ?? []);
    } else if (filled) {
      limited.filled(offset, filled);
    } else if (sought) {
      limited.seekAdvanced(sought);
    } else if (seekBegun) {
      if ((seekBegun.from ?? 0) >= offset) {
        limited.purged(offset);
      }
    } else if (purged?.scope !== PurgeScope.PURGE_DEAD) {
      limited.purged(offset);
    }
    this.#touched.add(limited);
    this.#markIfOver(limited);
  }

  #add(group: DeliveryGroup): BacklogLimit | undefined {
    const { maxLength, maxBytes } = group.definition;
    if (maxLength === 0 && maxBytes === 0) {
      return undefined;
    }
    const limited = new BacklogLimit(group, this.#log);
    this.#groups.set(group.id, limited);
    this.isEmpty = false;
    if (group.isSubscription) {
      this.#subscriptions += 1;
    }
    this.#markIfOver(limited);
    return limited;
  }

  #markIfOver(limited: BacklogLimit): void {
    if (limited.dropsOldest && limited.isOver) {
      this.due.add(limited);
    }
  }
}
