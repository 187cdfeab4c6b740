import { assert } from '../assert.ts';
import { PackedRows } from './packed-rows.ts';
import { VarintReader, VarintWriter } from './varint.ts';

type Columns = readonly [from: Float64Array, to: Float64Array, ...outcome: Uint8Array[]];

const PLAIN: Columns = [new Float64Array(0), new Float64Array(0)];
const WITH_OUTCOME: Columns = [...PLAIN, new Uint8Array(0)];

/**
 * A sorted set of disjoint offset ranges [from, to). Adjacent ranges merge if their messages have
 * the same outcome.
 */
abstract class Intervals extends PackedRows<Columns> {
  /**
   * Adds the offsets [from, to) to this set, which must not have them yet. `outcome` says how their
   * messages ended.
   */
  add(from: number, to: number, outcome = 0): void {
    const isInterval =
      Number.isSafeInteger(from) && Number.isSafeInteger(to) && from >= 0 && from < to;
    assert(isInterval, `no interval: [${from}, ${to})`);
    const index = this.firstEndingAfter(from);
    const nextFrom = index < this.count ? this.from(index) : Number.POSITIVE_INFINITY;
    assert(nextFrom >= to, `interval [${from}, ${to}) is in the set already, in part or whole`);
    const joinsLeft =
      index > 0 && this.to(index - 1) === from && this.outcome(index - 1) === outcome;
    const joinsRight = nextFrom === to && this.outcome(index) === outcome;
    if (joinsRight) {
      this.columns[0][this.head + index] = joinsLeft ? this.from(index - 1) : from;
      if (joinsLeft) {
        this.removeRange(index - 1, index);
      }
    } else if (joinsLeft) {
      this.columns[1][this.head + index - 1] = to;
    } else {
      this.insertRow(index);
      this.columns[0][this.head + index] = from;
      this.columns[1][this.head + index] = to;
      if (this.#hasOutcomes) {
        this.columns[2]![this.head + index] = outcome;
      }
    }
  }

  has(offset: number): boolean {
    return this.indexOf(offset) >= 0;
  }

  /** Serialises the offset ranges as varint deltas. Equal sets give equal bytes. */
  override encode(): Uint8Array {
    const writer = new VarintWriter(this.count * 5);
    for (let index = 0; index < this.count; index++) {
      writer.write(this.from(index) - (index === 0 ? 0 : this.to(index - 1)));
      writer.write(this.to(index) - this.from(index));
      if (this.#hasOutcomes) {
        writer.write(this.outcome(index));
      }
    }
    return writer.finish();
  }

  protected load(bytes: Uint8Array): this {
    const reader = new VarintReader(bytes);
    let to = 0;
    while (!reader.done) {
      const from = to + reader.read();
      to = from + reader.read();
      this.add(from, to, this.#hasOutcomes ? reader.read() : 0);
    }
    return this;
  }

  /** The index of the interval that contains the offset, or -1. */
  protected indexOf(offset: number): number {
    const index = this.firstEndingAfter(offset);
    return index < this.count && this.from(index) <= offset ? index : -1;
  }

  protected firstEndingAfter(offset: number): number {
    return this.firstRowAtLeast(this.columns[1], offset + 1);
  }

  protected from(index: number): number {
    return this.columns[0][this.head + index]!;
  }

  protected to(index: number): number {
    return this.columns[1][this.head + index]!;
  }

  protected outcome(index: number): number {
    return this.#hasOutcomes ? this.columns[2]![this.head + index]! : 0;
  }

  get #hasOutcomes(): boolean {
    return this.columns.length > 2;
  }
}

/** A set of offsets, stored as intervals without outcomes. */
export class IntervalSet extends Intervals {
  constructor() {
    super(PLAIN);
  }

  static decode(bytes: Uint8Array): IntervalSet {
    return new IntervalSet().load(bytes);
  }

  endOfIntervalAt(offset: number): number | undefined {
    const index = this.indexOf(offset);
    return index < 0 ? undefined : this.to(index);
  }

  overlaps(from: number, to: number): boolean {
    const index = this.firstEndingAfter(from);
    return index < this.count && this.from(index) < to;
  }

  /**
   * The ranges within [from, to) that this set does not cover. All its intervals must lie within
   * [from, to).
   */
  *gaps(from: number, to: number): Generator<readonly [from: number, to: number]> {
    let next = from;
    for (const [start, end] of this) {
      if (start > next) {
        yield [next, start];
      }
      next = end;
    }
    if (next < to) {
      yield [next, to];
    }
  }

  /** The end of the last interval that ends at or before the offset, or 0. */
  endBefore(offset: number): number {
    const index = this.firstEndingAfter(offset) - 1;
    return index < 0 ? 0 : this.to(index);
  }

  /**
   * Advances a cursor over the offset ranges that touch it, removes them from this set, and returns
   * the new cursor.
   */
  takeUntil(cursor: number): number {
    let taken = 0;
    let reached = cursor;
    for (; taken < this.count && this.from(taken) <= reached; taken++) {
      const to = this.to(taken);
      assert(
        to > reached,
        `interval [${this.from(taken)}, ${to}) lies below the cursor ${reached}`,
      );
      reached = to;
    }
    this.removeRange(0, taken);
    return reached;
  }

  clear(): void {
    this.removeAllRows(PLAIN);
  }

  *[Symbol.iterator](): Generator<readonly [from: number, to: number]> {
    for (let index = 0; index < this.count; index++) {
      yield [this.from(index), this.to(index)];
    }
  }
}

/** The offset ranges of a group's expired and dropped messages, each with the reason. */
export class EndedIntervals extends Intervals {
  constructor() {
    super(WITH_OUTCOME);
  }

  static decode(bytes: Uint8Array): EndedIntervals {
    return new EndedIntervals().load(bytes);
  }

  override add(from: number, to: number, outcome: number): void {
    assert(Number.isInteger(outcome) && outcome > 0 && outcome <= 0xff, `no outcome: ${outcome}`);
    super.add(from, to, outcome);
  }

  /** Forgets the outcome of one message, because a seek delivers it again. */
  remove(offset: number): void {
    const index = this.indexOf(offset);
    if (index < 0) {
      return;
    }
    const from = this.from(index);
    const to = this.to(index);
    const outcome = this.outcome(index);
    this.removeRange(index, index + 1);
    if (from < offset) {
      this.add(from, offset, outcome);
    }
    if (offset + 1 < to) {
      this.add(offset + 1, to, outcome);
    }
  }

  outcomeAt(offset: number): number | undefined {
    const index = this.indexOf(offset);
    return index < 0 ? undefined : this.outcome(index);
  }

  /** Forgets whether the messages below the offset expired or were dropped. */
  trim(below: number): void {
    this.removeRange(0, this.firstEndingAfter(below));
    if (this.count > 0 && this.from(0) < below) {
      this.columns[0][this.head] = below;
    }
  }

  *[Symbol.iterator](): Generator<{
    readonly from: number;
    readonly to: number;
    readonly outcome: number;
  }> {
    for (let i = 0; i < this.count; i++) {
      yield { from: this.from(i), to: this.to(i), outcome: this.outcome(i) };
    }
  }
}
