import type { SipKey } from '../packed/sip-hash.ts';
import {
  type BlockObserver,
  SortedTable,
  sortPositions,
  type TableBlock,
  type TableRow,
} from '../packed/sorted-table.ts';
import { hashId } from './packed-dedup-ids.ts';

/**
 * The keys of the hash, which are part of the stored format. They need no secrecy: a sender gains
 * nothing from an id that collides with another, because that sender may also use the other id
 * itself.
 */
const keys: readonly SipKey[] = [
  { k0: [1, 2], k1: [3, 4] },
  { k0: [5, 6], k1: [7, 8] },
];

export const hashOf = (text: string | null | undefined): TableRow => hashId(keys, 0, text ?? '');

/** The three words of the id's hash in a row of an `IdHashTable`. */
export const idIn = (row: TableRow): TableRow => row.slice(3, 6);

/** The hash in a row that has no id. */
export const noId: TableRow = [0, 0, 0];

const hasId = (row: TableRow): boolean => row[3] !== 0 || row[4] !== 0 || row[5] !== 0;

/** A table whose rows can be found by their first value, the key, or by the hash of a dedup id. */
export class IdHashTable {
  readonly #rows: SortedTable;
  /** The first word of the id's hash, and the key. It is rebuilt at a start. */
  readonly #byId = new SortedTable(2);

  constructor(width: number, observer: BlockObserver, blocks?: readonly TableBlock[]) {
    this.#rows = new SortedTable(width, 1, observer);
    if (blocks === undefined) {
      return;
    }

    this.#rows.restore(blocks);
    const hashes = this.#rows.column(3);
    const otherWords = [this.#rows.column(4), this.#rows.column(5)];
    const positions = new Uint32Array(this.count)
      .map((_, index) => index)
      .filter((at) => hashes[at] !== 0 || otherWords.some((words) => words[at] !== 0));
    this.#byId.load(sortPositions(positions, hashes), hashes, this.#rows.column(0));
  }

  get count(): number {
    return this.#rows.count;
  }

  /** Whether any row has an id. */
  get hasIds(): boolean {
    return this.#byId.count > 0;
  }

  keys(): Float64Array {
    return this.column(0);
  }

  column(at: number): Float64Array {
    return this.#rows.column(at);
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes + this.#byId.memoryBytes;
  }

  get last(): TableRow | undefined {
    return this.#rows.lastBefore([Number.POSITIVE_INFINITY]);
  }

  get(key: number): TableRow | undefined {
    return this.#rows.get([key]);
  }

  firstFrom(key: number): TableRow | undefined {
    return this.#rows.first([key]);
  }

  /** The rows with this hash of an id, in the order of their keys. */
  withId(id: TableRow): TableRow[] {
    const rows: TableRow[] = [];
    for (const [word, key] of this.#byId.from([id[0]!])) {
      if (word !== id[0]) {
        break;
      }
      const row = this.#rows.get([key!])!;
      if (row[4] === id[1] && row[5] === id[2]) {
        rows.push(row);
      }
    }
    return rows;
  }

  add(row: TableRow): void {
    this.#rows.set(row);
    if (hasId(row)) {
      this.#byId.set([row[3]!, row[0]!]);
    }
  }

  /** Removes the id of a row. Only its key finds it afterwards. */
  removeId(row: TableRow): void {
    this.#byId.remove([row[3]!, row[0]!]);
    this.#rows.set(row.toSpliced(3, 3, ...noId));
  }

  remove(row: TableRow): void {
    this.#rows.remove(row);
    this.#byId.remove([row[3]!, row[0]!]);
  }

  clear(): void {
    this.#rows.clear();
    this.#byId.clear();
  }
}
