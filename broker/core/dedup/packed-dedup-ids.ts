import type { IDedupRule } from '../../../proto/log/protobuf-types.ts';
import { type SipKey, sipHash } from '../packed/sip-hash.ts';
import { SortedTable, sortPositions, TableBlock, type TableRow } from '../packed/sorted-table.ts';
import type { WindowExtension } from '../topics/topic-dedup-window.ts';
import type { KnownId } from './dedup-table.ts';

/**
 * The first key under which a checkpoint stores blocks of dedup ids: above queue ids, and below
 * order indexes.
 */
const firstPart = 2 ** 50;
const rowWidth = 6;
/**
 * The most ids that are dropped at once. Part of the stored format, because all replicas must drop
 * the same ids.
 */
const droppedMax = { expired: 1_000, cut: 128 };

/** An id that was dropped at time `at`, before its window ended at `until`. */
interface IdCut {
  readonly at: number;
  readonly until: number;
}

/** The last dedup id that a partition has forgotten before the end of its topic's window. */
export interface TopicIdCut extends IdCut {
  readonly topic: number;
  readonly partition: number;
  /** The id's age when it was forgotten, in ms. */
  readonly keptMs: number;
}

/**
 * The dedup ids of a partition, in typed arrays. Part of the replicated state. An id is kept as a
 * 96-bit hash with a secret key, so a sender cannot make two ids collide. Among a million ids, the
 * chance of a false match is 2^-76.
 */
export class PackedDedupIds {
  readonly rule: { readonly key: Uint8Array; readonly idsMax: number; blocks: number };
  readonly parts = new Map<number, TableBlock>();
  /**
   * The latest id that each queue or topic lost before its window ended. Only for reports, and not
   * in checkpoints. As in the rows, `until` lacks a topic's extension.
   */
  readonly cuts = new Map<number, IdCut>();
  /** The number of ids that the last `record` dropped before their windows ended. */
  displaced = 0;
  readonly #keys: readonly SipKey[];
  readonly #extension: WindowExtension;
  /**
   * Rows of offset, stream, until and three words of hash. In log order, so that few blocks change
   * at a time.
   */
  readonly #rows: SortedTable;
  // These indexes are rebuilt at a start: offsets by the hash's first word, offsets by stream, and
  // counts by stream.
  readonly #byHash = new SortedTable(2);
  readonly #byStream = new SortedTable(2);
  readonly #counts = new Map<number, number>();

  constructor({ key, idsMax, blocks }: IDedupRule, dirty: Set<number>, extension: WindowExtension) {
    this.#extension = extension;
    this.rule = { key: Uint8Array.from(key!), idsMax: idsMax!, blocks: blocks ?? 0 };
    const word = (at: number) => new DataView(this.rule.key.buffer).getInt32(at, true);
    this.#keys = [0, 16].map((at) => ({
      k0: [word(at), word(at + 4)],
      k1: [word(at + 8), word(at + 12)],
    }));
    const changed = (block: TableBlock) => {
      block.part ||= firstPart + this.rule.blocks++;
      this.parts.set(block.part, block);
      dirty.add(block.part);
    };
    const removed = ({ part }: TableBlock) => this.parts.delete(part) && dirty.add(part);
    this.#rows = new SortedTable(rowWidth, 1, { changed, removed });
  }

  get size(): number {
    return this.#rows.count;
  }

  get memoryBytes(): number {
    return this.#rows.memoryBytes + this.#byHash.memoryBytes + this.#byStream.memoryBytes;
  }

  /**
   * The offset of the message with this dedup id in a queue or topic (`stream`), while its dedup
   * window lasts.
   */
  find(stream: number, id: string, now: number): number | undefined {
    const [first, second, third] = hashId(this.#keys, stream, id);
    for (
      let hit = this.#byHash.lastBefore([first + 1]);
      hit?.[0] === first;
      hit = this.#byHash.lastBefore(hit)
    ) {
      const row = this.#rows.get([hit[1]!])!;
      if (row[1] === stream && row[4] === second && row[5] === third) {
        return this.#endOf(row) > now ? row[0] : undefined;
      }
    }
    return undefined;
  }

  /**
   * Remembers the id of a message accepted at time `at`. A full table drops the oldest ids of its
   * largest stream.
   */
  record({ stream, id, offset, until }: KnownId, at: number): void {
    this.displaced = 0;
    if (until + this.#extension(stream) <= at) {
      return;
    }
    const hash = hashId(this.#keys, stream, id);
    this.#rows.set([offset, stream, until, ...hash]);
    this.#byHash.set([hash[0], offset]);
    this.#byStream.set([stream, offset]);
    this.#counts.set(stream, (this.#counts.get(stream) ?? 0) + 1);
    if (this.size <= this.rule.idsMax) {
      return;
    }
    // Ties go to the lowest stream, because the order of the map differs after a restart.
    const [largest, count] = [...this.#counts].reduce((a, b) =>
      (a[1] - b[1] || b[0] - a[0]) > 0 ? a : b,
    );
    for (let left = Math.min(droppedMax.cut, count / 8); left > 0; left--) {
      const row = this.#oldest(largest)!;
      this.#drop(row);
      if (this.#endOf(row) <= at) {
        continue;
      }
      this.displaced += 1;
      this.cuts.set(largest, { at, until: row[2]! });
    }
  }

  /**
   * Yields the oldest row of each stream if its window has ended. If the caller drops it, the next
   * one follows.
   */
  *expired(at: number): Generator<TableRow> {
    for (const stream of Float64Array.from(this.#counts.keys()).sort()) {
      let row = this.#oldest(stream);
      while (row && this.#endOf(row) <= at) {
        yield row;
        row = this.#oldest(stream);
      }
    }
  }

  /** The latest id that a queue or topic has lost early, while the id's window lasts. */
  openCut(stream: number, now: number): IdCut | undefined {
    const cut = this.cuts.get(stream);
    const until = cut ? cut.until + this.#extension(stream) : 0;
    return cut && until > now ? { at: cut.at, until } : undefined;
  }

  /** Drops one batch of the ids whose windows have ended. */
  expire(at: number): void {
    let left = droppedMax.expired;
    for (const row of this.expired(at)) {
      this.#drop(row);
      if (--left === 0) {
        break;
      }
    }
    for (const stream of this.cuts.keys()) {
      if (!this.openCut(stream, at)) {
        this.cuts.delete(stream);
      }
    }
    if (this.size === 0) {
      for (const table of [this.#rows, this.#byHash, this.#byStream]) {
        table.clear();
      }
    }
  }

  /** Loads one block. `part` is its key in the checkpoint. Call `attach` after the last one. */
  restorePart(part: number, rows: Uint8Array): void {
    this.parts.set(part, Object.assign(TableBlock.decode(rows, rowWidth), { part }));
  }

  attach(): void {
    if (this.parts.size === 0) {
      return;
    }
    this.#rows.restore([...this.parts.values()]);
    const offsets = this.#rows.column(0);
    const streams = this.#rows.column(1);
    const hashes = this.#rows.column(3);
    const positions = new Uint32Array(this.size).map((_, index) => index);
    const highBits = streams.map((stream) => stream / 2 ** 32);
    this.#byHash.load(sortPositions(positions, hashes), hashes, offsets);
    this.#byStream.load(
      sortPositions(sortPositions(positions, streams), highBits),
      streams,
      offsets,
    );
    for (const stream of streams) {
      this.#counts.set(stream, (this.#counts.get(stream) ?? 0) + 1);
    }
  }

  /** The end of a row's dedup window. */
  #endOf(row: TableRow): number {
    return row[2]! + this.#extension(row[1]!);
  }

  #oldest(stream: number): TableRow | undefined {
    return this.#counts.has(stream)
      ? this.#rows.get([this.#byStream.first([stream])![1]!])
      : undefined;
  }

  #drop([offset = 0, stream = 0, , hash = 0]: TableRow): void {
    this.#rows.remove([offset]);
    this.#byHash.remove([hash, offset]);
    this.#byStream.remove([stream, offset]);
    this.#counts.set(stream, this.#counts.get(stream)! - 1);
    if (this.#counts.get(stream) === 0) {
      this.#counts.delete(stream);
    }
  }
}

/** The 96-bit hash of an id in a queue or topic (`stream`), under two keys. */
export function hashId(
  keys: readonly SipKey[],
  stream: number,
  id: string,
): [number, number, number] {
  const words = [stream | 0, id.length];
  // Past the end, `charCodeAt` gives NaN, which the bit operators turn into the padding of zeros.
  for (let at = 0; at <= (id.length | 3); at += 2) {
    words.push(id.charCodeAt(at) | (id.charCodeAt(at + 1) << 16));
  }
  words[words.length - 1]! |= (8 + 2 * id.length) << 24;
  return [...sipHash(keys[0]!, words), sipHash(keys[1]!, words)[0]];
}
