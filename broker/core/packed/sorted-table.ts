import { countBefore, findBlock } from '../../../proto/shared/binary-search.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { VarintReader, VarintWriter } from './varint.ts';

/** A table row of non-negative integers. Its first values are its key. */
export type TableRow = readonly number[];

/**
 * The most rows in one block. Block boundaries are part of checkpoints, so all releases must use
 * the same number.
 */
export const blockRowsMax = 1_024;
const spareRows = 32;

type Cells = Uint8Array | Uint16Array | Uint32Array | Float64Array;

/** Allocates the narrowest array that holds the numbers from 0 to `max`. */
function cellsFor(max: number, length: number): Cells {
  if (max <= 0xff) {
    return new Uint8Array(length);
  }
  if (max <= 0xffff) {
    return new Uint16Array(length);
  }
  return max <= 0xffffffff ? new Uint32Array(length) : new Float64Array(length);
}

/** The lowest of the values, and its distance to the highest. */
function rangeOf(values: readonly number[]): { base: number; span: number } {
  let base = values[0] ?? 0;
  let max = base;
  for (const value of values) {
    if (value < base) {
      base = value;
    } else if (value > max) {
      max = value;
    }
  }
  return { base, span: max - base };
}

/**
 * A compact column of integers, stored as differences from the lowest one. Equal values need no
 * array.
 */
class Column {
  #base = 0;
  /** The largest number that fits an element of this column's typed array. 0 if it has no array. */
  #range = 0;
  #cells: Cells | undefined;

  at(index: number): number {
    return this.#cells === undefined ? this.#base : this.#base + this.#cells[index]!;
  }

  values(count: number): number[] {
    const values: number[] = [];
    for (let index = 0; index < count; index++) {
      values.push(this.at(index));
    }
    return values;
  }

  /** Replaces the contents of this table column, using the narrowest typed array that fits. */
  load(values: readonly number[]): void {
    const { base, span } = rangeOf(values);
    this.#base = base;
    const cells = span === 0 ? undefined : cellsFor(span, values.length + spareRows);
    this.#cells = cells;
    this.#range = cells === undefined ? 0 : 256 ** cells.BYTES_PER_ELEMENT - 1;
    for (let index = 0; cells && index < values.length; index++) {
      cells[index] = values[index]! - this.#base;
    }
  }

  set(index: number, value: number, count: number): void {
    if (count === 1) {
      this.#base = value;
    }
    const distance = value - this.#base;
    if (distance < 0 || distance > this.#range) {
      this.load(this.values(count).with(index, value));
    } else if (this.#cells !== undefined) {
      this.#cells[index] = distance;
    }
  }

  /** Makes space for a value at `index`, in a column of `count` values. */
  open(index: number, count: number): void {
    const cells = this.#cells;
    if (cells?.length === count) {
      this.#cells = cellsFor(this.#range, count + spareRows);
      this.#cells.set(cells);
    }
    if (index < count) {
      this.#cells?.copyWithin(index + 1, index, count);
    }
  }

  remove(index: number, count: number): void {
    this.#cells?.copyWithin(index, index + 1, count);
    if ((this.#cells?.length ?? 0) > count + 2 * spareRows) {
      this.#cells = this.#cells!.slice(0, count + spareRows);
    }
  }

  get memoryBytes(): number {
    return this.#cells?.byteLength ?? 0;
  }
}

/** A run of successive rows of a sorted table. */
export class TableBlock {
  readonly columns: readonly Column[];
  count = 0;
  /** The key under which a checkpoint stores this block of table rows, or 0 if it has none. */
  part = 0;

  constructor(width: number) {
    this.columns = Array.from({ length: width }, () => new Column());
  }

  row(index: number): TableRow {
    return this.columns.map((column) => column.at(index));
  }

  /** Compares the first `width` values of a row with `key`. Negative if the row comes first. */
  compare(index: number, key: TableRow, width: number): number {
    for (let column = 0; column < width; column++) {
      const difference = this.columns[column]!.at(index) - key[column]!;
      if (difference !== 0) {
        return difference;
      }
    }
    return 0;
  }

  /** Moves the rows from `index` on to the end of `target`. */
  moveTo(target: TableBlock, index: number): void {
    for (const [at, column] of this.columns.entries()) {
      const values = column.values(this.count);
      target.columns[at]!.load(
        target.columns[at]!.values(target.count).concat(values.splice(index)),
      );
      column.load(values);
    }
    target.count += this.count - index;
    this.count = index;
  }

  /**
   * Serialises this block of rows as varints: the row count, then for each column its minimum, its
   * range and, unless the range is 0, each value minus the minimum. The columns from `firstWidth`
   * on are left out while they have only zeros, so a block of an old checkpoint keeps its
   * bytes and its hash.
   */
  encode(firstWidth = this.columns.length): Uint8Array {
    const isUsed = (column: Column) => column.values(this.count).some((value) => value > 0);
    const isWide = this.columns.slice(firstWidth).some(isUsed);
    const columns = isWide ? this.columns : this.columns.slice(0, firstWidth);

    const writer = new VarintWriter(this.count * 10);
    writer.write(this.count);
    for (const column of this.count === 0 ? [] : columns) {
      const values = column.values(this.count);
      const { base, span } = rangeOf(values);
      writer.write(base);
      writer.write(span);
      if (span > 0) {
        for (const value of values) {
          writer.write(value - base);
        }
      }
    }
    return writer.finish();
  }

  static decode(bytes: Uint8Array, width: number, firstWidth = width): TableBlock {
    const block = new TableBlock(width);
    const reader = new VarintReader(bytes);
    block.count = reader.read();
    for (const [at, column] of (block.count === 0 ? [] : block.columns).entries()) {
      if (at === firstWidth && reader.done) {
        break;
      }
      const base = reader.read();
      const span = reader.read();
      const values = span === 0 ? [base] : [];
      while (span > 0 && values.length < block.count) {
        values.push(base + reader.read());
      }
      column.load(values);
    }
    return block;
  }
}

/** Learns which blocks of a table the next checkpoint must write or delete. */
export interface BlockObserver {
  changed(block: TableBlock): void;
  removed(block: TableBlock): void;
}

/**
 * A sorted in-memory table of integers that takes a few bytes per row. It is split into blocks, so
 * a change in the middle of millions of rows is cheap. Searches accept a key prefix.
 */
export class SortedTable {
  count = 0;
  /**
   * The table's rows in sorted blocks. There is at least one block, and only a sole block may be
   * empty.
   */
  #blocks: TableBlock[];
  readonly #width: number;
  readonly #keyWidth: number;
  readonly #observer: BlockObserver | undefined;
  // The position that the last search found. `#index` may be the end of the block.
  #block = 0;
  #index = 0;

  constructor(width: number, keyWidth = width, observer?: BlockObserver) {
    this.#width = width;
    this.#keyWidth = keyWidth;
    this.#observer = observer;
    this.#blocks = [new TableBlock(width)];
  }

  get memoryBytes(): number {
    let bytes = 0;
    for (const { columns } of this.#blocks) {
      for (const column of columns) {
        bytes += column.memoryBytes;
      }
    }
    return bytes;
  }

  /** Fills an empty table with the blocks of a checkpoint, given in any order. */
  restore(blocks: readonly TableBlock[]): void {
    this.#blocks = blocks.toSorted((a, b) => a.compare(0, b.row(0), this.#keyWidth));
    this.count = sumOf(blocks, ({ count }) => count);
  }

  /**
   * Bulk-loads an empty table. Row i takes each column's value at `positions[i]`. These rows must
   * be sorted.
   */
  load(positions: Uint32Array, ...columns: readonly Float64Array[]): void {
    const blocks: TableBlock[] = [];
    for (let start = 0; start < positions.length; start += blockRowsMax) {
      const slice = [...positions.subarray(start, start + blockRowsMax)];
      const block = new TableBlock(this.#width);
      block.count = slice.length;
      for (const [at, values] of columns.entries()) {
        block.columns[at]!.load(slice.map((position) => values[position]!));
      }
      blocks.push(block);
    }
    if (blocks.length > 0) {
      this.restore(blocks);
    }
  }

  /** Copies all values of one column. */
  column(at: number): Float64Array {
    const values = new Float64Array(this.count);
    let position = 0;
    for (const { columns, count } of this.#blocks) {
      for (let index = 0; index < count; index++) {
        values[position++] = columns[at]!.at(index);
      }
    }
    return values;
  }

  get(key: TableRow): TableRow | undefined {
    return this.#search(key) ? this.#blocks[this.#block]!.row(this.#index) : undefined;
  }

  /** The first row at or after `key`. */
  first(key: TableRow): TableRow | undefined {
    this.#search(key);
    const block = this.#blocks[this.#block]!;
    return this.#index < block.count
      ? block.row(this.#index)
      : this.#blocks[this.#block + 1]?.row(0);
  }

  lastBefore(key: TableRow): TableRow | undefined {
    this.#search(key);
    if (this.#index > 0) {
      return this.#blocks[this.#block]!.row(this.#index - 1);
    }
    const previous = this.#blocks[this.#block - 1];
    return previous?.row(previous.count - 1);
  }

  countBefore(key: TableRow): number {
    this.#search(key);
    let count = this.#index;
    for (let block = 0; block < this.#block; block++) {
      count += this.#blocks[block]!.count;
    }
    return count;
  }

  /** Iterates over the rows at or after `key`. The table must not change meanwhile. */
  *from(key: TableRow): Generator<TableRow> {
    this.#search(key);
    for (let at = this.#block, index = this.#index; at < this.#blocks.length; at++, index = 0) {
      for (const block = this.#blocks[at]!; index < block.count; index++) {
        yield block.row(index);
      }
    }
  }

  /** Inserts a row, or replaces the row with the same key. */
  set(row: TableRow): void {
    const isNew = !this.#search(row);
    const block = this.#blocks[this.#block]!;
    const index = this.#index;
    if (isNew) {
      for (const column of block.columns) {
        column.open(index, block.count);
      }
      block.count += 1;
      this.count += 1;
    }
    for (let column = 0; column < this.#width; column++) {
      block.columns[column]!.set(index, row[column]!, block.count);
    }
    this.#observer?.changed(block);
    if (block.count <= blockRowsMax) {
      return;
    }
    const next = new TableBlock(this.#width);
    const isAppended = index === blockRowsMax && block === this.#blocks.at(-1);
    block.moveTo(next, isAppended ? index : blockRowsMax / 2);
    this.#blocks.splice(this.#block + 1, 0, next);
    this.#observer?.changed(next);
  }

  /** Removes the row with this key. Returns whether there was one. */
  remove(key: TableRow): boolean {
    if (!this.#search(key)) {
      return false;
    }
    const block = this.#blocks[this.#block]!;
    for (const column of block.columns) {
      column.remove(this.#index, block.count);
    }
    block.count -= 1;
    this.count -= 1;
    this.#observer?.changed(block);
    if (block.count === 0 && this.count > 0) {
      this.#dropBlock(this.#block);
    } else {
      this.#mergeIfSmall(this.#block);
    }
    if (this.#block > 0) {
      this.#mergeIfSmall(this.#block - 1);
    }
    return true;
  }

  clear(): void {
    for (const block of this.#blocks) {
      this.#observer?.removed(block);
    }
    this.#blocks = [new TableBlock(this.#width)];
    this.count = 0;
  }

  /**
   * Merges a block with its successor if both are small, so that scattered rows do not keep a block
   * each.
   */
  #mergeIfSmall(at: number): void {
    const block = this.#blocks[at]!;
    const next = this.#blocks[at + 1];
    if (next === undefined || block.count + next.count > blockRowsMax / 2) {
      return;
    }
    next.moveTo(block, 0);
    this.#observer?.changed(block);
    this.#dropBlock(at + 1);
  }

  #dropBlock(at: number): void {
    const [block] = this.#blocks.splice(at, 1);
    this.#observer?.removed(block!);
  }

  /**
   * Moves the table's cursor to where `key` is or would be inserted. Returns whether a row has this
   * key.
   */
  #search(key: TableRow): boolean {
    const width = Math.min(key.length, this.#keyWidth);
    this.#block = findBlock(this.#blocks.length, (at) => {
      const order = this.#blocks[at]!.compare(0, key, width);
      // Rows that match the beginning of a key may also be in earlier blocks.
      return order < 0 || (order === 0 && width === this.#keyWidth);
    });

    const block = this.#blocks[this.#block]!;
    const index = countBefore(block.count, (at) => block.compare(at, key, width) < 0);
    this.#index = index;
    return index < block.count && block.compare(index, key, width) === 0;
  }
}

/**
 * Sorts the array indices `positions` by `values[position]`, which must be below 2^32. A stable
 * radix sort.
 */
export function sortPositions(positions: Uint32Array, values: Float64Array): Uint32Array {
  let sorted = positions;
  const usedBits = positions.reduce((bits, position) => bits | values[position]!, 0);
  for (let shift = 0; shift < 32 && usedBits >>> shift > 0; shift += 8) {
    const digits = new Uint8Array(sorted.length);
    const starts = new Uint32Array(257);
    for (let i = 0; i < sorted.length; i++) {
      digits[i] = values[sorted[i]!]! >>> shift;
    }
    for (let i = 0; i < sorted.length; i++) {
      starts[digits[i]! + 1]! += 1;
    }
    for (let digit = 1; digit < 256; digit++) {
      starts[digit]! += starts[digit - 1]!;
    }
    const next = new Uint32Array(sorted.length);
    for (let i = 0; i < sorted.length; i++) {
      next[starts[digits[i]!]!++] = sorted[i]!;
    }
    sorted = next;
  }
  return sorted;
}
