import { limits } from '../../../proto/limits.ts';
import { SortedTable, type TableRow } from '../packed/sorted-table.ts';

const wordBits = 32;
const wordCount = Math.ceil(limits.dedupIdLengthMax / wordBits);

/** The fingerprint of an id. Its bit n is a hash of the first n + 1 characters. */
function fingerprintOf(id: string): number[] {
  const words = new Array<number>(wordCount).fill(0);
  const length = Math.min(id.length, wordCount * wordBits);

  let hash = 1;
  for (let index = 0; index < length; index++) {
    hash = Math.imul(hash ^ (hash >>> 15) ^ id.charCodeAt(index), 0x9e3779b1);
    // The first bit is always set, because 0 stands for an unknown id.
    const bit = index === 0 ? 1 : hash >>> 31;
    words[Math.floor(index / wordBits)]! += (bit << (index % wordBits)) >>> 0;
  }
  return words;
}

/** Builds the test whether a row's id may start with a prefix. */
function prefixTest(prefix: string): (row: TableRow) => boolean {
  const words = fingerprintOf(prefix);
  const masks = words.map((_, index) => {
    const bits = Math.min(wordBits, Math.max(0, prefix.length - index * wordBits));
    return 2 ** bits - 1;
  });
  return (row) =>
    row[1] === 0 || words.every((word, index) => ((row[index + 1]! ^ word) & masks[index]!) === 0);
}

/**
 * Finds which jobs of a queue may have a dedup id with a prefix, with one bit for each character.
 * It has false positives, as a Bloom filter does. It is not stored: after a restart, every job is a
 * candidate until its id is learned again.
 */
export class IdPrefixFilter {
  /** Rows of an offset and the words of a fingerprint. */
  readonly #rows = new SortedTable(1 + wordCount, 1);

  /** Starts with the ascending offsets of the jobs whose ids are unknown. */
  constructor(offsets: Float64Array) {
    const positions = new Uint32Array(offsets.length).map((_, index) => index);
    this.#rows.load(positions, offsets);
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes;
  }

  add(offset: number, id: string): void {
    this.#rows.set([offset, ...fingerprintOf(id)]);
  }

  /** Records an id that was read from the log, unless it is known or its job has ended. */
  learn(offset: number, id: string): void {
    if (this.#rows.get([offset])?.[1] === 0) {
      this.add(offset, id);
    }
  }

  remove(offset: number): void {
    this.#rows.remove([offset]);
  }

  clear(): void {
    this.#rows.clear();
  }

  /** Lists the first candidates in [from, below), and the offset at which the search goes on. */
  candidates(prefix: string, from: number, below: number, max: { rows: number; checks: number }) {
    const mayMatch = prefixTest(prefix);
    const offsets: number[] = [];

    let scanned = 0;
    for (const row of this.#rows.from([from])) {
      const offset = row[0]!;
      if (offset >= below || offsets.length === max.rows || scanned === max.checks) {
        return { offsets, end: Math.min(offset, below) };
      }
      scanned += 1;
      if (mayMatch(row)) {
        offsets.push(offset);
      }
    }
    return { offsets, end: below };
  }
}
