import { limits } from '../../../proto/limits.ts';
import type { GroupOptions } from './group-options.ts';
import { type Row, SortedTable, sortPositions } from './sorted-table.ts';

/**
 * The states of an indexed message. `ready` includes leased and blocked messages. A `delayed` message has not been due
 * yet. A `retrying` one pauses after a failed delivery, and keeps its place among the messages of its key.
 */
export const indexedStates = ['ready', 'delayed', 'retrying', 'dead'] as const;

/** The facts that decide when a message is delivered. */
export interface OrderedMessage {
  readonly offset: number;
  /** The offset after the previous message of the same queue or subscription. */
  readonly from: number;
  /** The hash of the message's key, or 0 if it has none. */
  readonly key: number;
  readonly priority: number;
  readonly state: (typeof indexedStates)[number];
  /** Messages of one key are sorted by round, then by offset. A message that joins behind a newer one starts a round. */
  readonly round: number;
}

/** The progress of the rotation among priorities and keys, after one delivery. */
export interface Turn {
  readonly priority: number;
  readonly key: number;
  readonly share: Share;
}

/** The state of the share of deliveries that is reserved for lower priorities. */
interface Share {
  /** The number of successive deliveries that overtook a lower priority. */
  readonly overtakes: number;
  /** The priority that got the share last. */
  readonly last: number;
}

const noShare: Share = { overtakes: 0, last: 0 };

/** Chooses among the priorities with deliverable messages, which are sorted from high to low. */
function nextPriority(waiting: readonly number[], { overtakes, last }: Share): [priority: number, after: Share] {
  if (waiting.length === 1) return [waiting[0]!, noShare];
  if (overtakes < limits.lowPriorityEvery - 1) return [waiting[0]!, { overtakes: overtakes + 1, last }];
  const priority = waiting.slice(1).find((lower) => lower < last) ?? waiting[1]!;
  return [priority, { overtakes: 0, last: priority }];
}

/** A message chosen for delivery. */
export interface Choice extends Pick<OrderedMessage, 'offset' | 'from'> {
  readonly turn?: Turn;
}

/** The leader's part in choosing messages. */
export interface Chooser {
  /** Only messages below this offset may be chosen. */
  readonly below: number;
  /** Whether a message is leased, or is about to expire or be dropped. */
  isTaken(offset: number): boolean;
  /** Whether the ordinary backlog, which has priority 0, has a message to deliver. */
  hasPlain(): boolean;
  takePlain(): Choice;
}

/** Whether the queue or subscription delivers by key. All its messages are then indexed. */
export const usesKeys = ({ ordered, fairBy }: GroupOptions): boolean => ordered === 'key' || fairBy === 'key';

/**
 * Decides which message comes next under key order, priorities and fair turns. It is derived from the order index and
 * is not stored. Every replica keeps it current, so a new leader has nothing to build.
 */
export class DeliveryOrder {
  /** The number of ready, leased and scheduled messages whose delivery is decided here. */
  live = 0;
  /** Rows [offset] of the messages that hold back later messages of their key. */
  readonly blocking = new SortedTable(1);
  /** Rows [1 if scheduled, priority, offset] of the messages with a priority, in the order of dropping on overflow. */
  readonly byPriority = new SortedTable(3);
  /** Rows [key, round, offset]. Only the first message of each key may be delivered. */
  readonly #byKey = new SortedTable(3);
  /** For each priority in use, rows [key, offset] of the deliverable messages. The key is 0 without fair turns. */
  readonly #deliverable = new Map<number, SortedTable>();
  /** Offsets that the leader took out of `#deliverable`. */
  readonly #chosen = new Set<number>();
  readonly #options: GroupOptions;
  readonly #messageAt: (offset: number) => OrderedMessage;
  /** For each priority, the key that was served last. */
  readonly #lastKeys = new Array<number>(limits.priorityMax + 1).fill(-1);
  #share = noShare;

  constructor(options: GroupOptions, messageAt: (offset: number) => OrderedMessage) {
    this.#options = options;
    this.#messageAt = messageAt;
  }

  get memoryBytes(): number {
    const tables = [this.blocking, this.byPriority, this.#byKey, ...this.#deliverable.values()];
    return tables.reduce((sum, table) => sum + table.memoryBytes, 0);
  }

  /** Whether the message's delivery is decided here. Other messages are delivered from the ordinary backlog. */
  covers<M extends Pick<OrderedMessage, 'state' | 'priority'>>(message: M | undefined): message is M {
    return message !== undefined && message.state !== 'dead' && (message.priority > 0 || usesKeys(this.#options));
  }

  /**
   * Fills an empty order from the columns of a restored index. It has the same effect as `update` for each message, but
   * sorts once: millions of single inserts would stall the node for many seconds.
   */
  load({ offset, key, priority, state, round }: Record<Exclude<keyof OrderedMessage, 'from'>, Float64Array>): void {
    const factsAt = (at: number) => ({ key: key[at]!, priority: priority[at]!, state: indexedStates[state[at]!]! });
    const all = new Uint32Array(offset.length).map((_, at) => at).filter((at) => this.covers(factsAt(at)));
    this.live = all.length;
    const placed = all.filter((at) => this.#hasPlace(factsAt(at)));
    const byKey = sortPositions(sortPositions(placed, round), key);
    this.#byKey.load(byKey, key, round, offset);
    const isBlocked = new Uint8Array(offset.length);
    const hasNext = new Uint8Array(offset.length);
    for (let i = 1; i < byKey.length; i++) {
      if (key[byKey[i]!] !== key[byKey[i - 1]!]) continue;
      isBlocked[byKey[i]!] = 1;
      hasNext[byKey[i - 1]!] = 1;
    }
    const blocking = placed.filter((at) => hasNext[at] && !isBlocked[at]);
    this.blocking.load(blocking, offset);
    const isScheduled = state.map((code) => Number(indexedStates[code] !== 'ready'));
    const prioritized = all.filter((at) => priority[at]! > 0);
    this.byPriority.load(
      sortPositions(sortPositions(prioritized, priority), isScheduled),
      isScheduled,
      priority,
      offset,
    );
    const turnKey = this.#options.fairBy === 'key' ? key : new Float64Array(key.length);
    const deliverable = all.filter((at) => !isScheduled[at] && !isBlocked[at]);
    for (const [level, positions] of Map.groupBy(deliverable, (at) => priority[at]!)) {
      this.#deliverableOf(level).load(sortPositions(new Uint32Array(positions), turnKey), turnKey, offset);
    }
  }

  /** Applies a message's change of state. `before` is undefined for a new message, and `after` for an ended one. */
  update(before: OrderedMessage | undefined, after: OrderedMessage | undefined): void {
    const hadPlace = this.#hasPlace(before);
    const hasPlace = this.#hasPlace(after);
    if (this.covers(before)) {
      this.live -= 1;
      this.#withdraw(before);
      if (before.priority > 0) this.byPriority.remove(priorityRow(before));
      if (hadPlace && !hasPlace) this.#leaveKey(before);
    }
    if (!this.covers(after)) return;
    this.live += 1;
    if (after.priority > 0) this.byPriority.set(priorityRow(after));
    const isFirst = hasPlace && !hadPlace ? this.#joinKey(after) : this.blockerOf(after) === undefined;
    if (isFirst) this.#offer(after);
  }

  /** The round that puts a message behind all others of its key. */
  lastRound(key: number, offset: number): number {
    const last = this.#byKey.lastBefore([key + 1]);
    return last?.[0] === key ? last[1]! + Number(last[2]! > offset) : 0;
  }

  /** The round of the key's first message. */
  firstRound(key: number): number {
    return this.#firstOf(key)?.[1] ?? 0;
  }

  /** The offset of the first message of this message's key, unless that is the message itself. */
  blockerOf(message: OrderedMessage): number | undefined {
    const first = this.#hasPlace(message) ? this.#firstOf(message.key)![2] : undefined;
    return first === message.offset ? undefined : first;
  }

  /** Up to `limit` offsets of messages that block their key, from this offset on. */
  blockingFrom(from: number, limit: number): number[] {
    const offsets: number[] = [];
    for (const [offset] of this.blocking.from([from])) if (offsets.push(offset!) >= limit) break;
    return offsets;
  }

  /** The number of messages that wait for the message at this offset to end. */
  countBlockedBy(offset: number): number {
    if (this.blocking.get([offset]) === undefined) return 0;
    const { key } = this.#messageAt(offset);
    return this.#byKey.countBefore([key + 1]) - this.#byKey.countBefore([key]) - 1;
  }

  /** Takes up to `wanted` messages in the order of delivery. Report each one to `delivered` or `putBack`. */
  choose(wanted: number, chooser: Chooser): Choice[] {
    const isPlain = (priority: number) => priority === 0 && !usesKeys(this.#options);
    const hasMore = (priority: number) =>
      isPlain(priority) ? chooser.hasPlain() : Boolean(this.#deliverable.get(priority)?.count);
    const waiting = [...this.#lastKeys.keys()].filter(hasMore).reverse();
    // The rotation works on copies: a message that is chosen but not delivered must not use up a turn.
    const lastKeys = [...this.#lastKeys];
    let share = this.#share;
    const choices: Choice[] = [];
    while (choices.length < wanted && waiting.length > 0) {
      const [priority, after] = nextPriority(waiting, share);
      const next = isPlain(priority)
        ? { ...chooser.takePlain(), key: 0 }
        : this.#take(priority, lastKeys[priority]!, chooser);
      if (next !== undefined) {
        share = after;
        lastKeys[priority] = next.key;
        choices.push({ offset: next.offset, from: next.from, turn: { priority, key: next.key, share } });
      }
      if (next === undefined || !hasMore(priority)) waiting.splice(waiting.indexOf(priority), 1);
    }
    return choices;
  }

  /** Advances the rotation past a delivered message. */
  delivered({ turn }: Choice): void {
    this.#share = turn?.share ?? noShare;
    if (turn !== undefined) this.#lastKeys[turn.priority] = turn.key;
  }

  /** Whether the message was chosen, and has neither changed its state nor been put back since. */
  isChosen(offset: number): boolean {
    return this.#chosen.has(offset);
  }

  putBack(offset: number): void {
    if (this.#chosen.delete(offset)) this.#offer(this.#messageAt(offset));
  }

  putBackAll(): void {
    for (const offset of this.#chosen) this.putBack(offset);
  }

  /** Takes the oldest free message of the next key after `lastKey`. The keys form a circle. */
  #take(priority: number, lastKey: number, { below, isTaken }: Chooser): OrderedMessage | undefined {
    const table = this.#deliverable.get(priority)!;
    for (const start of this.#options.fairBy === 'key' ? [lastKey + 1, 0] : [0]) {
      for (let row = table.first([start]); row !== undefined; ) {
        const [key, offset] = row as [number, number];
        if (offset < below) {
          table.remove(row);
          this.#chosen.add(offset);
          if (!isTaken(offset)) return this.#messageAt(offset);
        }
        row = table.first([offset < below ? key : key + 1]);
      }
    }
    return undefined;
  }

  /** Whether the message has a place in the order of its key. */
  #hasPlace(message: Pick<OrderedMessage, 'state' | 'key'> | undefined): boolean {
    if (this.#options.ordered !== 'key' || !message?.key) return false;
    return message.state === 'ready' || message.state === 'retrying';
  }

  #firstOf(key: number): Row | undefined {
    const first = this.#byKey.first([key]);
    return first?.[0] === key ? first : undefined;
  }

  /** Adds a message to the order of its key. Returns whether it is the first. */
  #joinKey({ key, round, offset }: OrderedMessage): boolean {
    const first = this.#firstOf(key);
    this.#byKey.set([key, round, offset]);
    if (first === undefined) return true;
    const firstOffset = first[2]!;
    const isFirst = (round - first[1]! || offset - firstOffset) < 0;
    if (isFirst) {
      this.#withdraw(this.#messageAt(firstOffset));
      this.blocking.remove([firstOffset]);
    }
    this.blocking.set([isFirst ? offset : firstOffset]);
    return isFirst;
  }

  #leaveKey({ key, round, offset }: OrderedMessage): void {
    this.#byKey.remove([key, round, offset]);
    const first = this.#firstOf(key);
    if (first === undefined) return;
    const firstOffset = first[2]!;
    if (this.blocking.remove([offset])) this.#offer(this.#messageAt(firstOffset));
    const hasSecond = this.#byKey.first([key, first[1]!, firstOffset + 1])?.[0] === key;
    if (hasSecond) this.blocking.set([firstOffset]);
    else this.blocking.remove([firstOffset]);
  }

  /** Makes a message deliverable, unless it is scheduled. */
  #offer(message: OrderedMessage): void {
    if (message.state === 'ready') this.#deliverableOf(message.priority).set(this.#deliverableRow(message));
  }

  #deliverableOf(priority: number): SortedTable {
    if (!this.#deliverable.has(priority)) this.#deliverable.set(priority, new SortedTable(2));
    return this.#deliverable.get(priority)!;
  }

  #withdraw(message: OrderedMessage): void {
    if (this.#chosen.delete(message.offset)) return;
    this.#deliverable.get(message.priority)?.remove(this.#deliverableRow(message));
  }

  #deliverableRow({ key, offset }: OrderedMessage): Row {
    return [this.#options.fairBy === 'key' ? key : 0, offset];
  }
}

const priorityRow = ({ state, priority, offset }: OrderedMessage): Row => [Number(state !== 'ready'), priority, offset];
