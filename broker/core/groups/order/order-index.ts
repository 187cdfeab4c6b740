import { limits } from '../../../../proto/limits.ts';
import type { IFilledMessage, IMessage, IRetry } from '../../../../proto/log/protobuf-types.ts';
import { CheckpointBlocks } from '../../packed/checkpoint-blocks.ts';
import {
  type BlockObserver,
  blockRowsMax,
  SortedTable,
  type TableBlock,
  type TableRow,
} from '../../packed/sorted-table.ts';
import type { GroupDefinition } from '../group-definition.ts';
import type { GroupOptions } from '../group-options.ts';
import type { MessageStateTable, StateRow } from '../message-state-table.ts';
import { indexedStates, type OrderedMessage, usesKeys } from './delivery-lane.ts';
import { DeliveryOrder } from './delivery-order.ts';

export interface IndexedMessage extends OrderedMessage {
  readonly size: number;
  /** The message's own retry options. */
  readonly retry: IRetry | undefined;
}

/** A message's priority (`lane`), key hash and retry options, as far as its group needs them. */
export type OrderFields = Pick<IFilledMessage, 'lane' | 'keyHash' | 'retry'>;

/** Whether a group with these options must track the message's key, priority or retry options. */
export function isIndexed(options: GroupOptions, { lane, retry }: OrderFields): boolean {
  return Boolean(lane || retry) || usesKeys(options);
}

/**
 * Extracts a message's priority (`lane`), retry options and key hash, as far as its group uses
 * them.
 */
export function orderFieldsOf(
  options: GroupOptions,
  { lane, retry, key, keyHash, stream }: IMessage,
): OrderFields {
  const fields: OrderFields = {};
  if (lane) {
    fields.lane = lane;
  }
  if (retry) {
    fields.retry = retry;
  }
  // The topic's id is mixed in, so that equal keys of different topics do not wait for each other.
  if (key && usesKeys(options)) {
    fields.keyHash = ((keyHash ?? 0) + Math.imul(stream ?? 0, 0x9e3779b1)) >>> 0 || 1;
  }
  return fields;
}

const rowWidth = 11;

function toRow({
  offset,
  from,
  size,
  key,
  priority,
  state,
  round,
  retry,
}: IndexedMessage): TableRow {
  const row = [offset, offset - from, size, key, priority, indexedStates.indexOf(state), round];
  row.push(
    retry?.maxAttempts ?? 0,
    retry?.retryDelayMs ?? 0,
    retry?.retryMaxDelayMs ?? 0,
    retry?.retryJitter ?? 0,
  );
  return row;
}

function fromRow(row: TableRow): IndexedMessage {
  const hasRetry = row[7]! > 0 || row[8]! > 0;
  return {
    offset: row[0]!,
    from: row[0]! - row[1]!,
    size: row[2]!,
    key: row[3]!,
    priority: row[4]!,
    state: indexedStates[row[5]!]!,
    round: row[6]!,
    retry: hasRetry
      ? {
          maxAttempts: row[7]!,
          retryDelayMs: row[8]!,
          retryMaxDelayMs: row[9]!,
          retryJitter: row[10]!,
        }
      : undefined,
  };
}

/**
 * The key, priority and retry options of the unacked messages and dead letters of one group, by
 * offset. Part of the replicated state. Messages that need none of the three are left out.
 */
export class OrderIndex {
  order: DeliveryOrder;
  readonly #rows: SortedTable;
  readonly #owner: IndexOwner;

  /**
   * Creates an index of message keys and priorities: empty, or from a checkpoint's `blocks`.
   * `observer` learns which blocks the next checkpoint must write.
   */
  constructor(owner: IndexOwner, observer: BlockObserver, blocks?: readonly TableBlock[]) {
    this.#owner = owner;
    this.#rows = new SortedTable(rowWidth, 1, observer);
    this.order = this.#emptyOrder();
    if (blocks === undefined) {
      return;
    }
    this.#rows.restore(blocks);
    const column = (at: number) => this.#rows.column(at);
    this.order.load({
      offset: column(0),
      key: column(3),
      priority: column(4),
      state: column(5),
      round: column(6),
    });
  }

  get count(): number {
    return this.#rows.count;
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes + this.order.memoryBytes;
  }

  get(offset: number): IndexedMessage | undefined {
    const row = this.#rows.get([offset]);
    return row && fromRow(row);
  }

  /**
   * Whether the message at this offset is delivered by key or priority, instead of oldest first.
   */
  orders(offset: number): boolean {
    return this.order.live > 0 && this.order.covers(this.get(offset));
  }

  /**
   * Indexes a message behind the others with its key, or in log order if a seek redelivers it
   * (`isSought`). `from` is the offset after the previous message of the group.
   */
  add(message: IFilledMessage, from: number, isSought: boolean): void {
    const offset = message.offset ?? 0;
    const size = message.size ?? 0;
    const key = message.keyHash ?? 0;
    const priority = message.lane ?? 0;
    const round = isSought ? this.order.firstRound(key) : this.order.lastRound(key, offset);
    const state = message.dueAt ? 'delayed' : 'ready';
    this.#write(undefined, {
      offset,
      from,
      size,
      key,
      priority,
      state,
      round,
      retry: message.retry ?? undefined,
    });
  }

  /**
   * Marks messages as ready or waiting for a retry. A delayed or dead one goes behind all others
   * with its key.
   */
  setState(offsets: readonly number[], state: 'ready' | 'retrying'): void {
    for (const offset of offsets) {
      const before = this.get(offset);
      if (before === undefined) {
        continue;
      }
      const joins = before.state === 'delayed' || before.state === 'dead';
      this.#write(before, {
        ...before,
        state,
        round: joins ? this.order.lastRound(before.key, offset) : before.round,
      });
    }
  }

  /** Marks scheduled messages as ready. They join their keys in the order of their due times. */
  makeDue(messages: readonly StateRow[]): void {
    for (const { offset } of messages.toSorted((a, b) => a.at - b.at)) {
      this.setState([offset], 'ready');
    }
  }

  /**
   * Whether the requeued messages before a seek's position `next` wait behind later messages with
   * their keys. Consumers cannot get them until the seek continues. To stay cheap, it checks only
   * the first and the last.
   */
  waitsForSeek(returned: Pick<MessageStateTable, 'at' | 'indexFrom'>, next: number): boolean {
    return [0, returned.indexFrom(next) - 1].every((position) => {
      const message = this.get(returned.at(position).offset);
      return message !== undefined && (this.order.blockerOf(message) ?? 0) >= next;
    });
  }

  /**
   * Removes the messages at offsets [from, to) from the index of keys and priorities. With `isDead`
   * they are only marked as dead letters, because a redrive needs their key and priority.
   */
  end(from: number, to: number, isDead: boolean): void {
    for (let next = from; next < to;) {
      const row = this.#rows.first([next]);
      if (row === undefined || row[0]! >= to) {
        return;
      }
      const before = fromRow(row);
      this.#write(before, isDead ? { ...before, state: 'dead' } : undefined);
      next = before.offset + 1;
    }
  }

  /**
   * Empties the index of message keys and priorities, except for the dead letters at these offsets.
   */
  clear(deadOffsets: Iterable<number> = []): void {
    const kept = new SortedTable(rowWidth, 1);
    for (const offset of deadOffsets) {
      const row = this.#rows.get([offset]);
      if (row !== undefined) {
        kept.set(row);
      }
    }
    this.#rows.clear();
    for (const row of kept.from([0])) {
      this.#rows.set(row);
    }
    this.order = this.#emptyOrder();
  }

  #write(before: IndexedMessage | undefined, after: IndexedMessage | undefined): void {
    if (after === undefined) {
      this.#rows.remove([before!.offset]);
    } else {
      this.#rows.set(toRow(after));
    }
    this.order.update(before, after);
  }

  #emptyOrder(): DeliveryOrder {
    return new DeliveryOrder(
      this.#owner.definition,
      (offset) => this.get(offset),
      (offset) => this.#owner.ruleIdAt(offset),
    );
  }
}

/**
 * The first key under which a checkpoint stores blocks of the index of message keys and priorities.
 * It avoids collisions: ids of queues and topics are lower, and the keys for retained messages are
 * higher.
 */
const firstPart = 2 ** 51;

interface IndexOwner {
  readonly definition: GroupDefinition;
  index: OrderIndex | undefined;
  ruleIdAt(offset: number): number | undefined;
}

/**
 * Manages the indexes of message keys and priorities for a partition's groups. A checkpoint stores
 * them in blocks, and writes only the changed ones.
 */
export class OrderIndexes extends CheckpointBlocks {
  constructor(dirty: Set<number>) {
    super(firstPart, rowWidth, dirty);
  }

  /**
   * Whether any index of message keys and priorities may be full. If not, a publish need not check
   * each one.
   */
  get mayBeFull(): boolean {
    return this.parts.size * blockRowsMax >= limits.indexedMax;
  }

  /**
   * Records a new message's key, priority and retry options, if its group (`owner`) needs them.
   * `from` is the offset after the previous message. `isSought` means that a seek redelivers this
   * one.
   */
  add(owner: IndexOwner, message: IFilledMessage, from: number, isSought = false): void {
    if (!isIndexed(owner.definition, message)) {
      return;
    }
    owner.index ??= this.#create(owner);
    owner.index.add(message, from, isSought);
  }

  /** Gives restored groups their key and priority indexes. Call it once all blocks are loaded. */
  attach(owners: ReadonlyMap<number, IndexOwner>): void {
    for (const [id, blocks] of this.byGroup()) {
      const owner = owners.get(id)!;
      owner.index = this.#create(owner, blocks);
    }
  }

  #create(owner: IndexOwner, blocks?: readonly TableBlock[]): OrderIndex {
    return new OrderIndex(owner, this.observerOf(owner.definition.id), blocks);
  }
}
