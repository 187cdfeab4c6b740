// The choice of the next message among those that no other message blocks (`delivery-order.ts`).
//
// Only the leader chooses. `choose` takes the highest priority, but gives every twentieth delivery
// to a lower one, so that none starves. With round robin among keys, it continues after the key
// that was served last. A chosen message must still be read from disk, and its consumer may leave
// meanwhile. So the round robin advances only in `delivered`, and `putBack` makes a message
// deliverable again.

import { limits } from '../../../../proto/limits.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { SortedTable, sortPositions, type TableRow } from '../../packed/sorted-table.ts';
import { takeFirst } from '../../take-first.ts';
import type { GroupOptions } from '../group-options.ts';
import { KeyRotation } from './key-rotation.ts';

/**
 * The states of a message in the index of keys and priorities. `ready` includes leased messages and
 * ones that wait behind their key. `delayed` is not due yet. `retrying` waits after a failed
 * delivery or is postponed, and keeps its position in its key.
 */
export const indexedStates = ['ready', 'delayed', 'retrying', 'dead'] as const;

/** A message's key, priority and state, which decide its position in the order of delivery. */
export interface OrderedMessage {
  readonly offset: number;
  /** The offset after the previous message of the same group. */
  readonly from: number;
  /** The hash of the message's key, or 0 if it has none. */
  readonly key: number;
  readonly priority: number;
  readonly state: (typeof indexedStates)[number];
  /**
   * A sort value that lets an old message, such as a redriven one, queue behind newer messages with
   * the same key. Messages of one key are delivered by ascending round, then offset.
   */
  readonly round: number;
}

/**
 * The position of the round robin among message priorities and keys, as it will be after one
 * delivery.
 */
export interface RoundRobinPosition {
  readonly priority: number;
  readonly key: number;
  readonly share: Share;
}

/**
 * Tracks the share of deliveries that is reserved for low-priority messages, so that they do not
 * starve.
 */
interface Share {
  /**
   * The number of deliveries in a row that went to the highest priority while a lower one was
   * waiting.
   */
  readonly overtakes: number;
  /**
   * The low priority that last got a delivery to keep it from starving. The low priorities take
   * turns.
   */
  readonly last: number;
}

/**
 * The most retries that one search for untried messages passes over. It bounds the time of the
 * search.
 */
export const passedOverMax = 1_000;

/**
 * The most keys that one search suspends, or that are resumed before one. A change of `ratePerKey`
 * may concern a million keys, which would stall the node.
 */
export const keysPerStepMax = 5_000;

const noShare: Share = { overtakes: 0, last: 0 };

/**
 * Picks the priority to deliver next: the highest, but periodically a lower one, so that none
 * starves. `waiting` lists the priorities that have messages, highest first. Also returns the
 * updated starvation counters.
 */
function nextPriority(
  waiting: readonly number[],
  { overtakes, last }: Share,
): [priority: number, after: Share] {
  if (waiting.length === 1) {
    return [waiting[0]!, noShare];
  }
  if (overtakes < limits.lowPriorityEvery - 1) {
    return [waiting[0]!, { overtakes: overtakes + 1, last }];
  }

  const priority = waiting.slice(1).find((lower) => lower < last) ?? waiting[1]!;
  return [priority, { overtakes: 0, last: priority }];
}

/** A message chosen for delivery. */
export interface ChosenMessage extends Pick<OrderedMessage, 'offset' | 'from'> {
  readonly turn?: RoundRobinPosition;
  /** Whether the message may be delivered although a worker holds its group or key. */
  readonly passesHolds?: boolean;
}

/**
 * The leader's state that is needed to choose messages by key and priority, such as which ones are
 * leased.
 */
export interface ChoiceContext {
  /** Only messages below this offset may be chosen for delivery. */
  readonly below: number;
  /** Whether a message is leased, or is about to expire or be dropped. */
  isTaken(offset: number): boolean;
  /** Whether a message stays where it is, because the consumers want other messages now. */
  readonly passesOver?: ((offset: number) => boolean) | undefined;
  /** The number of further leases that the key with this hash may get. */
  capacityOf(key: number): number;
  /** Whether the ordinary backlog, which has priority 0, has a message to deliver. */
  hasPlain(): boolean;
  takePlain(): ChosenMessage;
}

/** Whether a group delivers by message key: in order per key, or round robin among keys. */
export const usesKeys = ({ ordered, fairBy }: GroupOptions): boolean =>
  ordered === 'key' || fairBy === 'key';

const countIn = (table: SortedTable, key: number): number =>
  table.countBefore([key + 1]) - table.countBefore([key]);

/** Deliverable messages by priority and key, and whose turn it is. */
export class DeliveryLane {
  /**
   * Priority → its deliverable messages. Columns: key hash (0 unless keys are served round robin),
   * offset.
   */
  readonly #deliverable = new Map<number, SortedTable>();
  /** Priority → the keys that take turns. A rotation is built once some key is suspended. */
  readonly #rotations = new Map<number, KeyRotation>();
  /** The hashes of the keys that have no turn in any lane of the group. */
  readonly #suspended: SortedTable;
  readonly #options: GroupOptions;
  /** The offsets of the messages that were chosen from any lane of the group. */
  readonly #chosen: Set<number>;
  readonly #messageAt: (offset: number) => OrderedMessage | undefined;
  /**
   * For each priority, the hash of the message key that was served last. The round robin continues
   * after it.
   */
  readonly #lastKeys = new Array<number>(limits.priorityMax + 1).fill(-1);
  #share = noShare;

  constructor(
    options: GroupOptions,
    chosen: Set<number>,
    suspended: SortedTable,
    messageAt: (offset: number) => OrderedMessage | undefined,
  ) {
    this.#options = options;
    this.#chosen = chosen;
    this.#suspended = suspended;
    this.#messageAt = messageAt;
  }

  get memoryBytes(): number {
    const tables = [...this.#deliverable.values(), ...this.#rotations.values()];
    return sumOf(tables, (table) => table.memoryBytes);
  }

  get count(): number {
    return sumOf([...this.#deliverable.values()], (table) => table.count);
  }

  /** Fills an empty lane with the messages at these ascending positions of the three arrays. */
  load(
    positions: readonly number[],
    priority: Float64Array,
    key: Float64Array,
    offset: Float64Array,
  ): void {
    const roundRobinKey = this.#options.fairBy === 'key' ? key : new Float64Array(key.length);
    for (const [level, ofLevel] of Map.groupBy(positions, (at) => priority[at]!)) {
      const byRoundRobin = sortPositions(new Uint32Array(ofLevel), roundRobinKey);
      this.#deliverableOf(level).load(byRoundRobin, roundRobinKey, offset);
    }
  }

  add(message: OrderedMessage): void {
    this.#deliverableOf(message.priority).set(this.#deliverableRow(message));
    this.#rotations.get(message.priority)?.update(message.key);
  }

  /** Removes a message. Returns whether the lane had it. */
  remove(message: OrderedMessage): boolean {
    const { priority, key } = message;
    const wasThere =
      this.#deliverable.get(priority)?.remove(this.#deliverableRow(message)) ?? false;
    if (wasThere) {
      this.#rotations.get(priority)?.update(key);
    }
    return wasThere;
  }

  /** Updates the rotations after a key was suspended or resumed. */
  suspensionChanged(key: number): void {
    for (const rotation of this.#rotations.values()) {
      rotation.update(key);
    }
  }

  /** Drops the rotations after all keys were resumed. */
  suspensionsEnded(): void {
    this.#rotations.clear();
  }

  /**
   * Picks up to `wanted` messages by priority and key. The caller must report each as delivered, or
   * put it back.
   */
  choose(wanted: number, chooser: ChoiceContext): ChosenMessage[] {
    const isPlain = (priority: number) => priority === 0 && !usesKeys(this.#options);
    const hasMore = (priority: number) =>
      isPlain(priority) ? chooser.hasPlain() : Boolean(this.#deliverable.get(priority)?.count);
    const waiting = [...this.#lastKeys.keys()].filter(hasMore).reverse();

    // The rotation works on copies: a message that is chosen but not delivered must not use up a
    // turn.
    const lastKeys = [...this.#lastKeys];
    let share = this.#share;
    const choices: ChosenMessage[] = [];
    const chosenOfKey = new Map<number, number>();
    const isAllowed = (key: number, offset: number) =>
      offset < chooser.below && chooser.capacityOf(key) > (chosenOfKey.get(key) ?? 0);

    while (choices.length < wanted && waiting.length > 0) {
      const [priority, shareAfter] = nextPriority(waiting, share);
      const next = isPlain(priority)
        ? { ...chooser.takePlain(), key: 0 }
        : this.#take(priority, lastKeys[priority]!, chooser, isAllowed);

      if (next !== undefined) {
        share = shareAfter;
        lastKeys[priority] = next.key;
        if (Number.isFinite(chooser.capacityOf(next.key))) {
          chosenOfKey.set(next.key, (chosenOfKey.get(next.key) ?? 0) + 1);
        }
        choices.push({
          offset: next.offset,
          from: next.from,
          turn: { priority, key: next.key, share },
        });
      }

      if (next === undefined || !hasMore(priority)) {
        waiting.splice(waiting.indexOf(priority), 1);
      }
    }
    return choices;
  }

  /** Whether the lane has a message that is not taken, and whose key has capacity. */
  hasChoice({ isTaken, capacityOf }: Pick<ChoiceContext, 'isTaken' | 'capacityOf'>): boolean {
    const suspendedMax = this.#suspended.count + keysPerStepMax;
    for (const [priority, table] of this.#deliverable) {
      let row = this.#firstFrom(priority, 0);
      while (row !== undefined && this.#suspended.count < suspendedMax) {
        const [roundRobinKey, offset] = row as [number, number];
        const hasCapacity = capacityOf(this.#messageAt(offset)!.key) > 0;
        if (hasCapacity && !isTaken(offset)) {
          return true;
        }

        // The rows of a key are adjacent if keys take turns, so one step skips them all.
        const skipsKey = !hasCapacity && roundRobinKey !== 0;
        row = skipsKey
          ? this.#firstFrom(priority, roundRobinKey + 1)
          : table.first([roundRobinKey, offset + 1]);
      }
    }
    return false;
  }

  /** The keys whose messages wait for their turn, each once. It needs round robin among keys. */
  *keys(): Generator<number> {
    const tables = [...this.#deliverable.values()];
    const keyFrom = (from: number) =>
      Math.min(...tables.map((table) => table.first([from])?.[0] ?? Number.POSITIVE_INFINITY));

    for (let key = keyFrom(0); Number.isFinite(key); key = keyFrom(key + 1)) {
      yield key;
    }
  }

  /** Marks one message as chosen, out of turn. Returns false if the lane does not have it. */
  chooseOne(message: OrderedMessage): boolean {
    const isThere = this.remove(message);
    if (isThere) {
      this.#chosen.add(message.offset);
    }
    return isThere;
  }

  /**
   * Sorts ascending messages as `choose` would if there were no others, and gives each its turn.
   */
  inRoundRobinOrder<M extends Pick<OrderedMessage, 'key' | 'priority'>>(
    messages: readonly M[],
  ): (M & { turn: RoundRobinPosition })[] {
    const levels = Map.groupBy(messages, ({ priority }) => priority);
    const waiting = [...levels.keys()].sort((a, b) => b - a);
    const left = new Map(waiting.map((one) => [one, this.#byKeys(levels.get(one)!).reverse()]));

    let share = this.#share;
    return messages.map(() => {
      const [priority, shareAfter] = nextPriority(waiting, share);
      const message = left.get(priority)!.pop()!;
      if (left.get(priority)!.length === 0) {
        waiting.splice(waiting.indexOf(priority), 1);
      }
      share = shareAfter;
      return { ...message, turn: { priority, key: message.key, share } };
    });
  }

  /** Sorts ascending messages of one priority by the round robin among keys, if there is one. */
  #byKeys<M extends Pick<OrderedMessage, 'key' | 'priority'>>(messages: M[]): M[] {
    if (this.#options.fairBy !== 'key') {
      return messages;
    }

    const lastKey = this.#lastKeys[messages[0]!.priority]!;
    const placed = [...Map.groupBy(messages, ({ key }) => key)].flatMap(([key, line]) =>
      line.map((message, index) => ({ message, key, round: index + Number(key <= lastKey) })),
    );
    return placed.sort((a, b) => a.round - b.round || a.key - b.key).map(({ message }) => message);
  }

  /** The offsets of a key's oldest `max` messages of each priority. It needs round robin too. */
  firstOfKey(key: number, max: number): number[] {
    const rows = [...this.#deliverable.values()].flatMap((table) =>
      takeFirst(table.from([key]), Math.min(countIn(table, key), max)),
    );
    return rows.map((row) => row[1]!);
  }

  /** The number of a key's messages that wait for their turn. It needs round robin too. */
  countOfKey(key: number): number {
    return sumOf([...this.#deliverable.values()], (table) => countIn(table, key));
  }

  /**
   * Advances the round robin among priorities and keys, once a picked message has been delivered.
   */
  delivered({ turn }: ChosenMessage): void {
    this.#share = turn?.share ?? noShare;
    if (turn !== undefined) {
      this.#lastKeys[turn.priority] = turn.key;
    }
  }

  /**
   * Picks the oldest available message of this priority. With round robin among keys, of the key
   * after `lastKey`.
   */
  #take(
    priority: number,
    lastKey: number,
    { isTaken, passesOver }: ChoiceContext,
    isAllowed: (key: number, offset: number) => boolean,
  ): OrderedMessage | undefined {
    const table = this.#deliverable.get(priority)!;
    // The round robin tries the keys after `lastKey`, and then starts again at the lowest key.
    const startKeys = this.#options.fairBy === 'key' ? [lastKey + 1, 0] : [0];
    let passedOver = 0;
    const staysInPlace = ({ key, offset }: OrderedMessage) => {
      if (passesOver?.(offset) && passedOver < passedOverMax) {
        passedOver += 1;
        return true;
      }
      // Without round robin, the rows do not show a held key.
      return !isAllowed(key, offset);
    };

    const suspendedMax = this.#suspended.count + keysPerStepMax;
    for (const startKey of startKeys) {
      let row = this.#firstFrom(priority, startKey);
      while (row !== undefined && this.#suspended.count < suspendedMax) {
        const [key, offset] = row as [number, number];
        if (!isAllowed(key, offset)) {
          row = this.#firstFrom(priority, key + 1);
          continue;
        }
        const message = this.#messageAt(offset)!;
        if (staysInPlace(message)) {
          row = table.first([key, offset + 1]);
          continue;
        }

        table.remove(row);
        this.#rotations.get(priority)?.update(key);
        this.#chosen.add(offset);
        if (!isTaken(offset)) {
          return message;
        }
        row = table.first([key, offset + 1]);
      }
    }
    return undefined;
  }

  /** The first row of a priority from the hash `key` on, apart from those of suspended keys. */
  #firstFrom(priority: number, key: number): TableRow | undefined {
    const table = this.#deliverable.get(priority)!;
    if (this.#suspended.count === 0) {
      return table.first([key]);
    }

    return this.#rotations
      .getOrInsertComputed(priority, () => new KeyRotation(table, this.#suspended))
      .firstFrom(key);
  }

  #deliverableOf(priority: number): SortedTable {
    if (!this.#deliverable.has(priority)) {
      this.#deliverable.set(priority, new SortedTable(2));
    }
    return this.#deliverable.get(priority)!;
  }

  #deliverableRow({ key, offset }: OrderedMessage): TableRow {
    return [this.#options.fairBy === 'key' ? key : 0, offset];
  }
}
