export type Column = Float64Array | Uint32Array | Uint16Array | Uint8Array;

const INITIAL_CAPACITY = 4;

/**
 * Sorted rows, stored as one typed array per column, with no object per row. Inserts and removals move the shorter
 * side, so both ends take amortised O(1). Row i is at `head + i` in each column.
 */
export abstract class PackedRows<Columns extends readonly Column[]> {
  protected columns: Columns;
  protected head = 0;
  protected rows = 0;

  /** `empty` holds columns of length 0. All instances share them, so an empty set owns no array. */
  constructor(empty: Columns) {
    this.columns = empty;
  }

  get count(): number {
    return this.rows;
  }

  get isEmpty(): boolean {
    return this.rows === 0;
  }

  /** The allocated bytes, including spare capacity. */
  get memoryBytes(): number {
    let bytes = 0;
    for (const column of this.columns) bytes += column.byteLength;
    return bytes;
  }

  /** Inserts an uninitialised row at `index` (0 to `rows`). The caller fills it. */
  protected insertRow(index: number): void {
    const nearFront = index < this.rows / 2;
    const capacity = this.columns[0]!.length;
    if (nearFront ? this.head === 0 : this.head + this.rows === capacity) this.#makeSlack(nearFront);
    if (nearFront) this.#shift(0, index, -1);
    else this.#shift(index, this.rows, 1);
    if (nearFront) this.head -= 1;
    this.rows += 1;
  }

  /** Removes the rows [from, to). */
  protected removeRange(from: number, to: number): void {
    if (from >= to) return;
    const nearFront = from < this.rows - to;
    if (nearFront) this.#shift(0, from, to - from);
    else this.#shift(to, this.rows, from - to);
    if (nearFront) this.head += to - from;
    this.rows -= to - from;
    this.#shrink();
  }

  /** Removes the rows at these ascending indices in one pass. Single removals would each move the other rows. */
  protected removeEach(indices: readonly number[]): void {
    const count = indices.length;
    if (count === 0) return;
    const nearFront = indices[count - 1]! < this.rows - indices[0]!;
    if (nearFront) {
      for (let i = count - 1; i >= 0; i--) this.#shift((indices[i - 1] ?? -1) + 1, indices[i]!, count - i);
      this.head += count;
    } else {
      for (let i = 0; i < count; i++) this.#shift(indices[i]! + 1, indices[i + 1] ?? this.rows, -(i + 1));
    }
    this.rows -= count;
    this.#shrink();
  }

  /** Inserts an uninitialised row before each of these ascending indices. The i-th new row is at `indices[i] + i`. */
  protected insertEach(indices: readonly number[]): void {
    const count = indices.length;
    if (this.head + this.rows + count > this.columns[0]!.length) {
      this.#relocate(Math.max((this.rows + count) * 2, INITIAL_CAPACITY), 0);
    }
    for (let i = count - 1; i >= 0; i--) this.#shift(indices[i]!, indices[i + 1] ?? this.rows, i + 1);
    this.rows += count;
  }

  /** Moves the rows [from, to) by `by` positions. */
  #shift(from: number, to: number, by: number): void {
    if (from === to) return;
    const start = this.head + from;
    for (const column of this.columns) column.copyWithin(start + by, start, this.head + to);
  }

  protected removeAllRows(empty: Columns): void {
    this.columns = empty;
    this.head = 0;
    this.rows = 0;
  }

  /** The index of the first row whose key (the first column) is at least `key`; `count` if there is none. */
  indexFrom(key: number): number {
    return this.firstRowAtLeast(this.columns[0]!, key);
  }

  protected isAt(index: number, key: number): boolean {
    return index < this.rows && this.columns[0]![this.head + index] === key;
  }

  /** The first row whose value in the given ascending column is ≥ `value`; `rows` when there is none. */
  protected firstRowAtLeast(column: Column, value: number): number {
    const { head } = this;
    if (this.rows === 0 || column[head + this.rows - 1]! < value) return this.rows;
    let low = 0;
    let high = this.rows - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (column[head + middle]! < value) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #makeSlack(nearFront: boolean): void {
    const held = this.columns[0]!.length;
    const capacity = this.rows * 2 <= held && held > 0 ? held : Math.max(held * 2, INITIAL_CAPACITY);
    this.#relocate(capacity, nearFront ? (capacity - this.rows) >>> 1 : 0);
  }

  #shrink(): void {
    if (this.rows === 0) this.head = 0;
    const capacity = this.columns[0]!.length;
    if (capacity > INITIAL_CAPACITY && this.rows * 4 <= capacity) {
      this.#relocate(Math.max(this.rows * 2, INITIAL_CAPACITY), 0);
    }
  }

  #relocate(capacity: number, head: number): void {
    const { rows } = this;
    const moved = this.columns.map((column) => {
      const kept = column.subarray(this.head, this.head + rows);
      const target =
        column.length === capacity ? column : new (column.constructor as new (length: number) => Column)(capacity);
      target.set(kept, head);
      return target;
    });
    this.columns = moved as unknown as Columns;
    this.head = head;
  }
}
