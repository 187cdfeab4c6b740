import { assert } from '../assert.ts';
import { PackedRows } from '../packed/packed-rows.ts';
import { sortPositions } from '../packed/sorted-table.ts';
import { VarintReader } from '../packed/varint.ts';

export interface StateRowDetails {
  /** The number of failed deliveries. */
  readonly attempts: number;
  /** Bytes of the message. */
  readonly size: number;
  /**
   * A scheduled or staged message's due date in ms, the offset of the entry with the reason of a
   * failure, or the offset of the entry that made a postponed message ready. Otherwise 0.
   */
  readonly at: number;
  /** Whether a scheduled or requeued message is postponed (postponed-state-lookups.ts). */
  readonly isPostponed?: boolean;
  /** The id of the rule under which the message waits, or has waited. Absent stands for 0. */
  readonly ruleId?: number;
}

export interface StateRow extends StateRowDetails {
  readonly offset: number;
}

type Columns = readonly [
  offset: Float64Array,
  attempts: Uint16Array,
  size: Uint32Array,
  at: Float64Array,
];

const EMPTY: Columns = [
  new Float64Array(0),
  new Uint16Array(0),
  new Uint32Array(0),
  new Float64Array(0),
];

/**
 * The bit that marks a postponed message in the column of attempts, so that the flag takes no
 * memory.
 */
const postponedBit = 0x8000;
/** The bits that a size takes in its column, for up to 32 MiB. The seven above hold `ruleId`. */
const sizeBits = 25;
const sizeEnd = 2 ** sizeBits;
const ruleIdMax = 127;

/** The requeued, scheduled or dead messages of a group, sorted by offset. Each takes 22 bytes. */
export class MessageStateTable extends PackedRows<Columns> {
  /** The total size of the requeued, scheduled or dead messages in this set. */
  bytes = 0;
  /** The number of postponed messages in this set. */
  postponed = 0;
  /** The number of postponed messages of each rule, by its id. */
  #postponedByRule: number[] | undefined;
  #onChange: ((offset: number) => void) | undefined;

  constructor() {
    super(EMPTY);
  }

  /** The number of messages in this set that are not postponed. */
  get unpostponed(): number {
    return this.count - this.postponed;
  }

  /** The number of messages in this set that one rule postpones. */
  countOfRule(ruleId: number): number {
    return this.#postponedByRule?.[ruleId] ?? 0;
  }

  #countPostponed(ruleId: number, change: number): void {
    this.postponed += change;
    this.#postponedByRule ??= [];
    this.#postponedByRule[ruleId] = this.countOfRule(ruleId) + change;
  }

  /**
   * Reports the offset of each message that is added or removed from now on. It replaces an earlier
   * listener.
   */
  watch(onChange: ((offset: number) => void) | undefined): void {
    this.#onChange = onChange;
  }

  add(offset: number, details: StateRowDetails): void {
    const index = this.#insertionIndexOf(offset, details);
    this.insertRow(index);
    this.#set(index, offset, details);
  }

  /**
   * Inserts requeued, scheduled or dead messages (state rows) into this sorted set. Their offsets
   * must ascend.
   */
  addAll(stateRows: readonly StateRow[]): void {
    const indexes = stateRows.map((stateRow, i) => {
      assert(
        i === 0 || stateRow.offset > stateRows[i - 1]!.offset,
        'exceptions that do not ascend',
      );
      return this.#insertionIndexOf(stateRow.offset, stateRow);
    });
    this.insertEach(indexes);
    stateRows.forEach((stateRow, i) => {
      this.#set(indexes[i]! + i, stateRow.offset, stateRow);
    });
  }

  /**
   * Removes a requeued, scheduled or dead message from this set, which must contain it, and returns
   * it.
   */
  remove(offset: number): StateRow {
    const index = this.indexFrom(offset);
    assert(this.isAt(index, offset), `offset ${offset} is not in the set`);
    const removed = this.at(index);
    this.removeRange(index, index + 1);
    this.#uncount(removed);
    return removed;
  }

  /**
   * Removes and returns requeued, scheduled or dead messages. The offsets must ascend and be in
   * this set.
   */
  removeAll(offsets: readonly number[]): StateRow[] {
    const indexes = offsets.map((offset) => this.indexFrom(offset));
    const removed = indexes.map((index, i) => {
      assert(this.isAt(index, offsets[i]!), `offset ${offsets[i]} is not in the set`);
      return this.at(index);
    });
    this.removeEach(indexes);
    for (const stateRow of removed) {
      this.#uncount(stateRow);
    }
    return removed;
  }

  #uncount({ offset, size, isPostponed, ruleId = 0 }: StateRow): void {
    this.bytes -= size;
    if (isPostponed) {
      this.#countPostponed(ruleId, -1);
    }
    this.#onChange?.(offset);
  }

  get(offset: number): StateRow | undefined {
    const index = this.indexFrom(offset);
    return this.isAt(index, offset) ? this.at(index) : undefined;
  }

  /** The id of the rule that postpones a message in this set. It creates no object. */
  ruleIdAt(offset: number): number | undefined {
    if (this.postponed === 0) {
      return undefined;
    }

    const index = this.indexFrom(offset);
    const row = this.head + index;
    const isPostponed = this.isAt(index, offset) && this.columns[1][row]! >= postponedBit;
    return isPostponed ? this.columns[2][row]! >>> sizeBits : undefined;
  }

  has(offset: number): boolean {
    return this.isAt(this.indexFrom(offset), offset);
  }

  /**
   * The requeued, scheduled or dead message at this position in the set, which is sorted by offset.
   */
  at(index: number): StateRow {
    const row = this.head + index;
    assert(index >= 0 && index < this.count, `no element ${index} of ${this.count}`);
    const [offset, attempts, size, at] = this.columns;
    return fromRow(offset[row]!, attempts[row]!, size[row]!, at[row]!);
  }

  /** The offsets of up to `limit` postponed messages from the offset `from` on. */
  postponedFrom(from: number, limit: number): number[] {
    const [offset, attempts] = this.columns;
    const wanted = Math.min(limit, this.postponed);
    const end = this.head + this.count;
    const offsets: number[] = [];
    for (let row = this.head + this.indexFrom(from); row < end && offsets.length < wanted; row++) {
      if (attempts[row]! >= postponedBit) {
        offsets.push(offset[row]!);
      }
    }
    return offsets;
  }

  /**
   * Calls `visit` for each postponed message of a rule, oldest first, until it returns false. It
   * creates no objects.
   */
  visitPostponed(ruleId: number, visit: (offset: number, dueAt: number) => boolean): void {
    const [offset, attempts, size, at] = this.columns;
    let left = this.countOfRule(ruleId);
    for (let row = this.head; left > 0; row++) {
      if (attempts[row]! >= postponedBit && size[row]! >>> sizeBits === ruleId) {
        left = visit(offset[row]!, at[row]!) ? left - 1 : 0;
      }
    }
  }

  /** The offsets of up to `limit` postponed messages of a rule that are wanted, oldest first. */
  oldestOfRule(
    ruleId: number,
    limit: number,
    isWanted?: (offset: number, dueAt: number) => boolean,
  ): number[] {
    const offsets: number[] = [];
    this.visitPostponed(ruleId, (offset, dueAt) => {
      if (offsets.length < limit && (isWanted?.(offset, dueAt) ?? true)) {
        offsets.push(offset);
      }
      return offsets.length < limit;
    });
    return offsets;
  }

  /** The message with the latest entry `at`. The set must not be empty. */
  newest(): StateRow {
    const at = this.columns[3];
    const end = this.head + this.count;
    let newest = end - 1;
    for (let row = this.head; row < end; row++) {
      if (at[row]! > at[newest]!) {
        newest = row;
      }
    }
    return this.at(newest - this.head);
  }

  /**
   * The offsets of up to `max` messages with the lowest entries `at`, in the order of these
   * entries.
   */
  earliest(max: number): Float64Array {
    const ats = this.columns[3].subarray(this.head, this.head + this.count);
    const indexes = new Uint32Array(this.count).map((_, index) => index);
    // One pass sorts by 32 bits, and an offset may have more.
    const sorted = [ats, ats.map((at) => at / 2 ** 32)].reduce(sortPositions, indexes);
    return Float64Array.from(sorted.subarray(0, max), (index) => this.offsetAt(index));
  }

  offsetAt(index: number): number {
    assert(index >= 0 && index < this.count, `no element ${index} of ${this.count}`);
    return this.columns[0][this.head + index]!;
  }

  /** A copy of the log offsets of all messages in this set, ascending. */
  offsets(): Float64Array {
    return this.columns[0].slice(this.head, this.head + this.count);
  }

  /**
   * A copy of the rows at the indices [from, to), only for encoding. Copying is much faster than
   * encoding.
   */
  copyOfRows(from: number, to: number): Pick<MessageStateTable, 'encode'> {
    const copy = new MessageStateTable();
    copy.columns = this.columns.map((column) =>
      column.slice(this.head + from, this.head + to),
    ) as unknown as Columns;
    copy.count = to - from;
    return copy;
  }

  firstOffset(): number | undefined {
    return this.count === 0 ? undefined : this.columns[0][this.head]!;
  }

  /**
   * Iterates over this set's requeued, scheduled or dead messages by offset. The set must not
   * change meanwhile.
   */
  *[Symbol.iterator](): Generator<StateRow> {
    for (let index = 0; index < this.count; index++) {
      yield this.at(index);
    }
  }

  /** Decodes a set from one or more encoded ranges of its rows. */
  static decode(...ranges: readonly Uint8Array[]): MessageStateTable {
    const set = new MessageStateTable();
    for (const bytes of ranges) {
      const reader = new VarintReader(bytes);
      let offset = 0;
      while (!reader.done) {
        offset += reader.read();
        set.add(offset, fromRow(offset, reader.read(), reader.read(), reader.read()));
      }
    }
    return set;
  }

  /**
   * The index at which to insert a message into this sorted set. Asserts that it is new and its
   * fields are in range.
   */
  #insertionIndexOf(offset: number, { attempts, size, at, ruleId = 0 }: StateRowDetails): number {
    assert(Number.isSafeInteger(offset) && offset >= 0, `no offset: ${offset}`);
    assert(
      isInteger(attempts, postponedBit - 1) && isInteger(size, sizeEnd - 1),
      `attempts ${attempts} or size ${size} out of range`,
    );
    assert(isInteger(ruleId, ruleIdMax), 'a rule id out of range');
    assert(isInteger(at, Number.MAX_SAFE_INTEGER), `'at' out of range: ${at}`);
    const index = this.indexFrom(offset);
    assert(!this.isAt(index, offset), `offset ${offset} is in the set already`);
    return index;
  }

  #set(index: number, offset: number, details: StateRowDetails): void {
    const { attempts, size, at, isPostponed, ruleId = 0 } = details;
    const row = this.head + index;
    this.columns[0][row] = offset;
    this.columns[1][row] = isPostponed ? attempts + postponedBit : attempts;
    this.columns[2][row] = size + ruleId * sizeEnd;
    this.columns[3][row] = at;
    this.bytes += size;
    if (isPostponed) {
      this.#countPostponed(ruleId, 1);
    }
    this.#onChange?.(offset);
  }
}

/** Unpacks the four numbers of a row. */
function fromRow(offset: number, attempts: number, size: number, at: number): StateRow {
  if (attempts < postponedBit && size < sizeEnd) {
    return { offset, attempts, size, at };
  }
  return {
    offset,
    attempts: attempts % postponedBit,
    size: size % sizeEnd,
    at,
    isPostponed: attempts >= postponedBit,
    ruleId: size >>> sizeBits,
  };
}

function isInteger(value: number, max: number): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value <= max;
}
