import { assert } from '../assert.ts';
import { PackedRows } from '../packed/packed-rows.ts';
import { VarintReader } from '../packed/varint.ts';

/**
 * A message with its own expiry time. It has all data needed to expire it without reading the log.
 */
export interface ExpiringMessage {
  readonly offset: number;
  /** The offset after the previous message of the same group. */
  readonly from: number;
  readonly size: number;
  /** When the message expires, in ms since 1970. */
  readonly at: number;
}

type Columns = readonly [
  offset: Float64Array,
  gap: Uint32Array,
  size: Uint32Array,
  at: Float64Array,
];

const EMPTY: Columns = [
  new Float64Array(0),
  new Uint32Array(0),
  new Uint32Array(0),
  new Float64Array(0),
];

/**
 * The messages of a group that have their own expiry time, sorted by offset. Each takes 24 bytes.
 */
export class ExpirySet extends PackedRows<Columns> {
  /** No tracked message expires before this time. */
  #nextAt = Number.POSITIVE_INFINITY;

  constructor() {
    super(EMPTY);
  }

  get nextAt(): number {
    return this.count === 0 ? Number.POSITIVE_INFINITY : this.#nextAt;
  }

  add({ offset, from, size, at }: ExpiringMessage): void {
    const index = this.indexFrom(offset);
    assert(!this.isAt(index, offset), `offset ${offset} has a deadline already`);
    this.insertRow(index);
    const row = this.head + index;
    this.columns[0][row] = offset;
    // Capping the gap is harmless: the shorter interval just does not merge with its neighbour.
    this.columns[1][row] = Math.min(offset - from, 0xffffffff);
    this.columns[2][row] = size;
    this.columns[3][row] = at;
    if (at < this.#nextAt || this.count === 1) {
      this.#nextAt = at;
    }
  }

  /** Forgets the expiry times of the messages at offsets [from, to). */
  remove(from: number, to: number): void {
    this.removeRange(this.indexFrom(from), this.indexFrom(to));
  }

  /** The offsets of the oldest `max` messages. */
  oldest(max: number): number[] {
    return Array.from(this.columns[0].subarray(this.head, this.head + Math.min(max, this.count)));
  }

  deadlineOf(offset: number): number | undefined {
    const index = this.indexFrom(offset);
    return this.isAt(index, offset) ? this.columns[3][this.head + index]! : undefined;
  }

  /**
   * Lists up to `max` expired messages by offset. `isFree` filters out ones that must stay, such as
   * leased messages.
   */
  due(now: number, max: number, isFree: (offset: number) => boolean): ExpiringMessage[] {
    const due: ExpiringMessage[] = [];
    const ats = this.columns[3];
    let nextAt = Number.POSITIVE_INFINITY;
    for (let index = 0; index < this.count; index++) {
      if (due.length >= max) {
        return due;
      }
      const at = ats[this.head + index]!;
      if (at < nextAt) {
        nextAt = at;
      }
      if (at <= now && isFree(this.columns[0][this.head + index]!)) {
        due.push(this.#at(index));
      }
    }
    this.#nextAt = nextAt;
    return due;
  }

  static decode(bytes: Uint8Array): ExpirySet {
    const set = new ExpirySet();
    const reader = new VarintReader(bytes);
    let offset = 0;
    while (!reader.done) {
      offset += reader.read();
      set.add({ offset, from: offset - reader.read(), size: reader.read(), at: reader.read() });
    }
    return set;
  }

  #at(index: number): ExpiringMessage {
    const row = this.head + index;
    const [offset, gap, size, at] = this.columns;
    return { offset: offset[row]!, from: offset[row]! - gap[row]!, size: size[row]!, at: at[row]! };
  }
}
