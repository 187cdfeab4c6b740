import { countBefore } from '../../../proto/shared/binary-search.ts';
import { VarintWriter } from './varint.ts';

export type Column = Float64Array | Uint32Array | Uint16Array | Uint8Array;

const INITIAL_CAPACITY = 4;

/**
 * A sorted in-memory table, stored as one typed array per column, with no object per row. Inserts
 * and removals at both ends take amortised O(1).
 */
export abstract class PackedRows<Columns extends readonly Column[]> {
  protected columns: Columns;
  // Row i is at `head + i` in each column.
  protected head = 0;
  count = 0;

  /**
   * Creates an empty table from zero-length columns. All instances share them, so an empty table
   * owns no array.
   */
  constructor(empty: Columns) {
    this.columns = empty;
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  /** The allocated bytes, including spare capacity. */
  get memoryBytes(): number {
    let bytes = 0;
    for (const column of this.columns) {
      bytes += column.byteLength;
    }
    return bytes;
  }

  /**
   * Writes the rows as varints, each key as its distance from the previous key. Equal sets give
   * equal bytes.
   */
  encode(from = 0, to = this.count): Uint8Array {
    const [keys, ...others] = this.columns;
    const writer = new VarintWriter((to - from) * 12);
    const first = this.head + from;
    for (let row = first; row < this.head + to; row++) {
      writer.write(keys![row]! - (row === first ? 0 : keys![row - 1]!));
      for (const column of others) {
        writer.write(column[row]!);
      }
    }
    return writer.finish();
  }

  /** Inserts an uninitialised row into this in-memory table at `index`. The caller fills it. */
  protected insertRow(index: number): void {
    const nearFront = index < this.count / 2;
    const capacity = this.columns[0]!.length;
    if (nearFront ? this.head === 0 : this.head + this.count === capacity) {
      this.#makeSlack(nearFront);
    }
    if (nearFront) {
      this.#shift(0, index, -1);
    } else {
      this.#shift(index, this.count, 1);
    }
    if (nearFront) {
      this.head -= 1;
    }
    this.count += 1;
  }

  /** Removes the rows at the indices [from, to) from this in-memory table. */
  protected removeRange(from: number, to: number): void {
    if (from >= to) {
      return;
    }
    const nearFront = from < this.count - to;
    if (nearFront) {
      this.#shift(0, from, to - from);
    } else {
      this.#shift(to, this.count, from - to);
    }
    if (nearFront) {
      this.head += to - from;
    }
    this.count -= to - from;
    this.#shrink();
  }

  /**
   * Removes the rows at these ascending indices from this in-memory table, moving each other row at
   * most once.
   */
  protected removeEach(indices: readonly number[]): void {
    const count = indices.length;
    if (count === 0) {
      return;
    }
    const nearFront = indices[count - 1]! < this.count - indices[0]!;
    if (nearFront) {
      for (let i = count - 1; i >= 0; i--) {
        this.#shift((indices[i - 1] ?? -1) + 1, indices[i]!, count - i);
      }
      this.head += count;
    } else {
      for (let i = 0; i < count; i++) {
        this.#shift(indices[i]! + 1, indices[i + 1] ?? this.count, -(i + 1));
      }
    }
    this.count -= count;
    this.#shrink();
  }

  /**
   * Inserts an uninitialised table row before each of these ascending indices. New row i is at
   * `indices[i] + i`.
   */
  protected insertEach(indices: readonly number[]): void {
    const count = indices.length;
    if (this.head + this.count + count > this.columns[0]!.length) {
      this.#relocate(Math.max((this.count + count) * 2, INITIAL_CAPACITY), 0);
    }
    for (let i = count - 1; i >= 0; i--) {
      this.#shift(indices[i]!, indices[i + 1] ?? this.count, i + 1);
    }
    this.count += count;
  }

  /**
   * Moves the table rows [from, to) by `by` positions in each column's array, to open or close a
   * gap.
   */
  #shift(from: number, to: number, by: number): void {
    if (from === to) {
      return;
    }
    const start = this.head + from;
    for (const column of this.columns) {
      column.copyWithin(start + by, start, this.head + to);
    }
  }

  protected removeAllRows(empty: Columns): void {
    this.columns = empty;
    this.head = 0;
    this.count = 0;
  }

  /**
   * The index of the first row whose key (the first column) is at least `key`; `count` if there is
   * none.
   */
  indexFrom(key: number): number {
    return this.firstRowAtLeast(this.columns[0]!, key);
  }

  protected isAt(index: number, key: number): boolean {
    return index < this.count && this.columns[0]![this.head + index] === key;
  }

  /**
   * The first row whose value in the given ascending column is ≥ `value`; `count` when there is
   * none.
   */
  protected firstRowAtLeast(column: Column, value: number): number {
    const { head } = this;
    if (this.count === 0 || column[head + this.count - 1]! < value) {
      return this.count;
    }
    return countBefore(this.count, (index) => column[head + index]! < value);
  }

  #makeSlack(nearFront: boolean): void {
    const held = this.columns[0]!.length;
    const capacity =
      this.count * 2 <= held && held > 0 ? held : Math.max(held * 2, INITIAL_CAPACITY);
    this.#relocate(capacity, nearFront ? (capacity - this.count) >>> 1 : 0);
  }

  #shrink(): void {
    if (this.count === 0) {
      this.head = 0;
    }
    const capacity = this.columns[0]!.length;
    if (capacity > INITIAL_CAPACITY && this.count * 4 <= capacity) {
      this.#relocate(Math.max(this.count * 2, INITIAL_CAPACITY), 0);
    }
  }

  #relocate(capacity: number, head: number): void {
    const moved = this.columns.map((column) => {
      const kept = column.subarray(this.head, this.head + this.count);
      const target =
        column.length === capacity
          ? column
          : new (column.constructor as new (length: number) => Column)(capacity);
      target.set(kept, head);
      return target;
    });
    this.columns = moved as unknown as Columns;
    this.head = head;
  }
}
