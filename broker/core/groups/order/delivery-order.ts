// How a group finds its next message when keys or priorities decide.
//
// The problem. A plain queue needs only a cursor: the next message is the oldest. With priorities,
// order per key, or round robin among keys, the next message can be anywhere in the backlog.
// Reading ahead in the log until one fits does not work. One customer with a million messages, or
// one key that is blocked, would make every receive read that million from disk.
//
// So such a group keeps a few numbers about each message in memory, in two layers. Payloads stay on
// disk.
//
// 1. The `OrderIndex` (`order-index.ts`) has one row per message: the hash of its key, its
//    priority, its state and its round. It is part of the partition state, so checkpoints store it.
//    A message that needs none of this gets no row.
// 2. The `DeliveryOrder` sorts these rows for the question "which one is next?". Every change of a
//    row passes through `update`, on every replica. It is not stored: a restart sorts the rows
//    once, in `load`.
//
// With order per key, the messages of a key form a line, and only the first of each line is
// deliverable:
//
//     #byKey    key A:  3 ← 5 ← 9        deliverable    priority 1:  4
//               key B:  4 ← 8                           priority 0:  3
//
// Message 5 is offered when 3 has ended or has become a dead letter. While 3 is leased or waits for
// a retry, it keeps its position, and so blocks its key. A delayed message joins the line only when
// it is due, and a dead letter when it is redriven. Both belong at the end, but may have low
// offsets. So a line is sorted by *round* first, and they get a round that puts them last.
//
// The deliverable messages stand in a *lane* (`delivery-lane.ts`), from which the leader chooses.
// Each rule of postponement has a lane of its own beside the main one, so that priorities and round
// robin hold among its matches too.

import { sumOf } from '../../../../proto/shared/sum.ts';
import { SortedTable, sortPositions, type TableRow } from '../../packed/sorted-table.ts';
import { takeFirst } from '../../take-first.ts';
import type { GroupOptions } from '../group-options.ts';
import { DeliveryLane, indexedStates, type OrderedMessage, usesKeys } from './delivery-lane.ts';

/**
 * Decides which message a group delivers next, by priority, per-key order and round robin among
 * keys. It is derived state and is not stored. Every replica keeps it current, so a new leader has
 * nothing to build.
 */
export class DeliveryOrder {
  /** The number of ready, leased and scheduled messages that are delivered by key or priority. */
  live = 0;
  /** The offsets of the messages that hold back later messages with the same key. */
  readonly blocking = new SortedTable(1);
  /**
   * Messages with a priority, in the order that a full queue drops them. Columns: 1 if scheduled,
   * priority, offset.
   */
  readonly byPriority = new SortedTable(3);
  /**
   * The messages of each key in delivery order; only the first may be delivered. Columns: key hash,
   * round (raised to put an old message behind newer ones), offset.
   */
  readonly #byKey = new SortedTable(3);
  /** The delayed messages that will join their key. Columns: key hash, offset. */
  readonly #delayed = new SortedTable(2);
  /** The deliverable messages that are not postponed. */
  readonly main: DeliveryLane;
  /** The postponed messages that no other message blocks, by the id of their rule. */
  readonly #ruleLanes = new Map<number, DeliveryLane>();
  /** Offsets of the messages that the leader has picked for delivery, and must not pick again. */
  readonly #chosen = new Set<number>();
  /** The hashes of the keys that the leader has taken out of the rotation (`key-rate-limits.ts`). */
  readonly #suspended = new SortedTable(1);
  readonly #options: GroupOptions;
  readonly #messageAt: (offset: number) => OrderedMessage | undefined;
  readonly #ruleIdAt: (offset: number) => number | undefined;

  /** Creates an empty order. It reads only the options for keys, which never change. */
  constructor(
    options: GroupOptions,
    messageAt: (offset: number) => OrderedMessage | undefined,
    ruleIdAt: (offset: number) => number | undefined,
  ) {
    this.#options = options;
    this.#messageAt = messageAt;
    this.#ruleIdAt = ruleIdAt;
    this.main = new DeliveryLane(options, this.#chosen, this.#suspended, messageAt);
  }

  get memoryBytes(): number {
    const tables = [this.blocking, this.byPriority, this.#byKey, this.#delayed, this.#suspended];
    return sumOf([...tables, ...this.#lanes], (one) => one.memoryBytes);
  }

  get #lanes(): DeliveryLane[] {
    return [this.main, ...this.#ruleLanes.values()];
  }

  /**
   * Whether the message is delivered by key or priority, instead of oldest first from the ordinary
   * backlog.
   */
  covers<M extends Pick<OrderedMessage, 'state' | 'priority'>>(
    message: M | undefined,
  ): message is M {
    return (
      message !== undefined &&
      message.state !== 'dead' &&
      (message.priority > 0 || usesKeys(this.#options))
    );
  }

  /**
   * Rebuilds the delivery order after a restore, from one array per message field. It sorts once,
   * because millions of single inserts would stall the node for many seconds.
   */
  load({
    offset,
    key,
    priority,
    state,
    round,
  }: Record<Exclude<keyof OrderedMessage, 'from'>, Float64Array>): void {
    const factsAt = (at: number) => ({
      key: key[at]!,
      priority: priority[at]!,
      state: indexedStates[state[at]!]!,
    });
    const positions = new Uint32Array(offset.length).map((_, at) => at);
    const all = positions.filter((at) => this.covers(factsAt(at)));
    this.live = all.length;

    const placed = all.filter((at) => this.#isInLine(factsAt(at)));
    const byKey = sortPositions(sortPositions(placed, round), key);
    this.#byKey.load(byKey, key, round, offset);

    const delayed = all.filter((at) => this.#waitsToJoinLine(factsAt(at)));
    this.#delayed.load(sortPositions(delayed, key), key, offset);

    // In each key's line, the first message blocks the others.
    const isBlocked = new Uint8Array(offset.length);
    const hasNext = new Uint8Array(offset.length);
    for (let i = 1; i < byKey.length; i++) {
      const previous = byKey[i - 1]!;
      const current = byKey[i]!;
      if (key[current] === key[previous]) {
        isBlocked[current] = 1;
        hasNext[previous] = 1;
      }
    }
    const blocking = placed.filter((at) => hasNext[at] && !isBlocked[at]);
    this.blocking.load(blocking, offset);

    const isScheduled = state.map((code) => Number(indexedStates[code] !== 'ready'));
    const prioritized = all.filter((at) => priority[at]! > 0);
    const inDropOrder = sortPositions(sortPositions(prioritized, priority), isScheduled);
    this.byPriority.load(inDropOrder, isScheduled, priority, offset);

    const unblocked = all.filter((at) => !isBlocked[at]);
    const laneAt = (at: number) => this.#laneOf(offset[at]!, !isScheduled[at]);
    for (const [lane, ofLane] of Map.groupBy(unblocked, laneAt)) {
      lane?.load(ofLane, priority, key, offset);
    }
  }

  /**
   * Updates the delivery order for a changed message. A new one has no `before`, and a removed one
   * no `after`.
   */
  update(before: OrderedMessage | undefined, after: OrderedMessage | undefined): void {
    if (this.#waitsToJoinLine(before)) {
      this.#delayed.remove([before!.key, before!.offset]);
    }
    if (this.#waitsToJoinLine(after)) {
      this.#delayed.set([after!.key, after!.offset]);
    }

    const wasInLine = this.#isInLine(before);
    const isInLine = this.#isInLine(after);
    if (this.covers(before)) {
      this.live -= 1;
      this.#withdraw(before);
      if (before.priority > 0) {
        this.byPriority.remove(priorityRow(before));
      }
      if (wasInLine && !isInLine) {
        this.#leaveKey(before);
      }
    }

    if (!this.covers(after)) {
      return;
    }
    this.live += 1;
    if (after.priority > 0) {
      this.byPriority.set(priorityRow(after));
    }

    const joinsKey = isInLine && !wasInLine;
    const isFirst = joinsKey ? this.#joinKey(after) : this.blockerOf(after) === undefined;
    if (isFirst) {
      this.#offer(after);
    }
  }

  /**
   * The sort value ("round") that puts the message at `offset` behind all others with this key,
   * even newer ones.
   */
  lastRound(key: number, offset: number): number {
    const last = this.#byKey.lastBefore([key + 1]);
    if (last?.[0] !== key) {
      return 0;
    }

    const round = last[1]!;
    const lastOffset = last[2]!;
    return lastOffset > offset ? round + 1 : round;
  }

  /** The offset of the newest delayed message with this key. */
  lastDelayed(key: number): number | undefined {
    const last = this.#delayed.lastBefore([key + 1]);
    return last?.[0] === key ? last[1] : undefined;
  }

  /** The offsets of a key's messages in the order of delivery: all, or those from a position on. */
  *lineOf(key: number, round = 0, offset = 0): Generator<number> {
    for (const row of this.#byKey.from([key, round, offset])) {
      if (row[0] !== key) {
        return;
      }
      yield row[2]!;
    }
  }

  /** The offsets of a key's next messages: up to `max` of its line, or of each priority. */
  firstOfKey(key: number, max: number): number[] {
    const hasLine = this.#options.ordered === 'key';
    return hasLine ? takeFirst(this.lineOf(key), max) : this.main.firstOfKey(key, max);
  }

  /** The number of messages that have a position in this key. */
  lengthOf(key: number): number {
    return this.#byKey.countBefore([key + 1]) - this.#byKey.countBefore([key]);
  }

  /**
   * The round of the first message with this key, or 0. A key's messages are delivered by round,
   * then by offset.
   */
  firstRound(key: number): number {
    return this.#firstOf(key)?.[1] ?? 0;
  }

  /**
   * The offset of the message that holds this one back: the first with the same key. Undefined if
   * none does.
   */
  blockerOf(message: OrderedMessage): number | undefined {
    const first = this.#isInLine(message) ? this.#firstOf(message.key)![2] : undefined;
    return first === message.offset ? undefined : first;
  }

  /**
   * Lists up to `limit` offsets, from `from` on, of messages that hold back later messages with the
   * same key.
   */
  blockingFrom(from: number, limit: number): number[] {
    const offsets: number[] = [];
    for (const [offset] of this.blocking.from([from])) {
      offsets.push(offset!);
      if (offsets.length >= limit) {
        break;
      }
    }
    return offsets;
  }

  /**
   * The number of messages that the one at this offset holds back, because they have the same key.
   */
  countBlockedBy(offset: number): number {
    if (this.blocking.get([offset]) === undefined) {
      return 0;
    }

    return this.lengthOf(this.#messageAt(offset)!.key) - 1;
  }

  laneOfRule(ruleId: number): DeliveryLane {
    return this.#ruleLanes.getOrInsertComputed(
      ruleId,
      () => new DeliveryLane(this.#options, this.#chosen, this.#suspended, this.#messageAt),
    );
  }

  /** Moves a message that was chosen from the lane of its rule into the main lane. */
  admit(offset: number): void {
    if (this.#chosen.delete(offset)) {
      this.main.add(this.#messageAt(offset)!);
    }
  }

  /** Moves a message into the lane where it belongs now, unless it is chosen. */
  restoreLane(offset: number): void {
    const message = this.#chosen.has(offset) ? undefined : this.#messageAt(offset);
    if (this.covers(message) && this.blockerOf(message) === undefined) {
      this.#withdraw(message);
      this.#offer(message);
    }
  }

  /**
   * Whether the message is still picked for delivery: it has neither changed its state nor been put
   * back.
   */
  isChosen(offset: number): boolean {
    return this.#chosen.has(offset);
  }

  putBack(offset: number): void {
    if (this.#chosen.delete(offset)) {
      this.#offer(this.#messageAt(offset)!);
    }
  }

  putBackAll(): void {
    for (const offset of this.#chosen) {
      this.putBack(offset);
    }
  }

  isSuspended(key: number): boolean {
    return this.#suspended.get([key]) !== undefined;
  }

  /** Takes a key out of the rotation of every lane. It needs round robin among keys. */
  suspend(key: number): void {
    this.#suspended.set([key]);
    for (const lane of this.#lanes) {
      lane.suspensionChanged(key);
    }
  }

  resume(key: number): void {
    if (this.#suspended.remove([key])) {
      for (const lane of this.#lanes) {
        lane.suspensionChanged(key);
      }
    }
  }

  resumeAll(): void {
    this.#suspended.clear();
    for (const lane of this.#lanes) {
      lane.suspensionsEnded();
    }
  }

  /**
   * Whether per-key ordering applies to the message now. Delayed, dead and keyless messages are not
   * in line.
   */
  #isInLine(message: Pick<OrderedMessage, 'state' | 'key'> | undefined): boolean {
    if (this.#options.ordered !== 'key' || !message?.key) {
      return false;
    }
    return message.state === 'ready' || message.state === 'retrying';
  }

  #waitsToJoinLine(message: Pick<OrderedMessage, 'state' | 'key'> | undefined): boolean {
    return message?.state === 'delayed' && message.key !== 0 && this.#options.ordered === 'key';
  }

  #firstOf(key: number): TableRow | undefined {
    const first = this.#byKey.first([key]);
    return first?.[0] === key ? first : undefined;
  }

  /**
   * Puts a message in line with the others that have its key. Returns whether it is the first in
   * that line.
   */
  #joinKey({ key, round, offset }: OrderedMessage): boolean {
    const first = this.#firstOf(key);
    this.#byKey.set([key, round, offset]);
    if (first === undefined) {
      return true;
    }

    const firstRound = first[1]!;
    const firstOffset = first[2]!;
    const isFirst = round === firstRound ? offset < firstOffset : round < firstRound;
    if (isFirst) {
      this.#withdraw(this.#messageAt(firstOffset)!);
      this.blocking.remove([firstOffset]);
    }
    this.blocking.set([isFirst ? offset : firstOffset]);
    return isFirst;
  }

  #leaveKey({ key, round, offset }: OrderedMessage): void {
    this.#byKey.remove([key, round, offset]);
    const first = this.#firstOf(key);
    if (first === undefined) {
      return;
    }

    const firstRound = first[1]!;
    const firstOffset = first[2]!;
    const wasBlocking = this.blocking.remove([offset]);
    if (wasBlocking) {
      this.#offer(this.#messageAt(firstOffset)!);
    }

    const next = this.#byKey.first([key, firstRound, firstOffset + 1]);
    const hasSecond = next?.[0] === key;
    if (hasSecond) {
      this.blocking.set([firstOffset]);
    } else {
      this.blocking.remove([firstOffset]);
    }
  }

  #offer(message: OrderedMessage): void {
    this.#laneOf(message.offset, message.state === 'ready')?.add(message);
  }

  /** The lane of an unblocked message. Undefined if it is delayed or waits for a retry. */
  #laneOf(offset: number, isReady: boolean): DeliveryLane | undefined {
    const ruleId = this.#ruleIdAt(offset);
    if (ruleId !== undefined) {
      return this.laneOfRule(ruleId);
    }
    return isReady ? this.main : undefined;
  }

  #withdraw(message: OrderedMessage): void {
    if (this.#chosen.delete(message.offset) || this.main.remove(message)) {
      return;
    }
    for (const lane of this.#ruleLanes.values()) {
      lane.remove(message);
    }
  }
}

const priorityRow = ({ state, priority, offset }: OrderedMessage): TableRow => [
  Number(state !== 'ready'),
  priority,
  offset,
];
