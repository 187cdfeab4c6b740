import { countBefore } from '../../../proto/shared/binary-search.ts';
import { packOffsets } from '../packed/offset-delta-codec.ts';

/** A batch of successive message offsets from the index of a group. */
export interface OffsetRun {
  // The offset after the message that precedes the batch.
  readonly from: number;
  readonly offsets: readonly number[];
}

interface OwnRun extends OffsetRun {
  readonly offsets: number[];
}

/**
 * Message offsets per index block. Small, because a scan unpacks whole blocks and needs only a
 * thousand offsets.
 */
const blockOffsetsMax = 2_048;

/**
 * An index block: packed message offsets of one queue, subscription or topic. A checkpoint stores
 * it.
 */
export interface OffsetBlock {
  readonly group: number;
  readonly lane: number;
  readonly from: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly offsets: Uint8Array;
}

/**
 * A partition's message index: the offsets that belong to each queue, subscription and topic. The
 * newest offsets are in memory, and each checkpoint stores them in packed blocks.
 */
export class OffsetIndex {
  /**
   * Message offsets since the last checkpoint, by queue, subscription or topic. A restart rebuilds
   * them by replay.
   */
  readonly #newest = new Map<number, OwnRun>();
  /**
   * The message offsets that a checkpoint is writing. They stay readable here until the store has
   * them.
   */
  readonly #flushing = new Map<number, OwnRun>();
  /** The log offset at which the stored message index of each queue, subscription or topic ends. */
  readonly #storedUntil = new Map<number, number>();

  /**
   * Indexes a message under a queue, subscription or topic. `from` is the offset after its previous
   * message.
   */
  add(group: number, from: number, offset: number): void {
    const run = this.#newest.get(group);
    if (run === undefined) {
      this.#newest.set(group, { from, offsets: [offset] });
    } else {
      run.offsets.push(offset);
    }
  }

  /**
   * Up to `limit` offsets ≥ `from` of a queue, subscription or topic. 'stored' if they must be read
   * from the store.
   */
  after(group: number, from: number, limit: number): OffsetRun | 'stored' | undefined {
    if (from < this.storedUntil(group)) {
      return 'stored';
    }
    return (
      slice(this.#flushing.get(group), from, limit) ?? slice(this.#newest.get(group), from, limit)
    );
  }

  storedUntil(group: number): number {
    return this.#storedUntil.get(group) ?? 0;
  }

  setStored(group: number, until: number): void {
    this.#storedUntil.set(group, until);
  }

  /** Records that the last stored index block of a queue, subscription or topic was deleted. */
  forgetStored(group: number): void {
    this.#storedUntil.delete(group);
  }

  groupsWithBlocks(): IterableIterator<number> {
    return this.#storedUntil.keys();
  }

  remove(group: number): void {
    this.#newest.delete(group);
    this.#flushing.delete(group);
    this.#storedUntil.delete(group);
  }

  /**
   * Packs new message offsets into index blocks. Skips offsets below `firstNeeded`, or all if that
   * is undefined.
   */
  beginFlush(firstNeeded: (group: number) => number | undefined): OffsetBlock[] {
    for (const [group, run] of this.#newest) {
      const older = this.#flushing.get(group);
      if (older === undefined) {
        this.#flushing.set(group, run);
      } else {
        for (const offset of run.offsets) {
          older.offsets.push(offset);
        }
      }
    }
    this.#newest.clear();
    const blocks: OffsetBlock[] = [];
    for (const [group, run] of this.#flushing) {
      const needed = firstNeeded(group);
      if (needed === undefined) {
        continue;
      }
      for (
        let start = firstAtLeast(run.offsets, needed);
        start < run.offsets.length;
        start += blockOffsetsMax
      ) {
        const { from, offsets } = slice(run, run.offsets[start]!, blockOffsetsMax)!;
        const firstOffset = offsets[0]!;
        const lastOffset = offsets.at(-1)!;
        blocks.push({
          group,
          lane: 0,
          from,
          firstOffset,
          lastOffset,
          offsets: packOffsets(offsets),
        });
      }
    }
    return blocks;
  }

  endFlush(blocks: readonly OffsetBlock[]): void {
    for (const { group, lastOffset } of blocks) {
      this.#storedUntil.set(group, lastOffset + 1);
    }
    this.#flushing.clear();
  }
}

function slice(run: OwnRun | undefined, from: number, limit: number): OffsetRun | undefined {
  if (run === undefined) {
    return undefined;
  }
  const { offsets } = run;
  if (offsets[offsets.length - 1]! < from) {
    return undefined;
  }
  const start = firstAtLeast(offsets, from);
  return {
    from: start === 0 ? run.from : offsets[start - 1]! + 1,
    offsets: offsets.slice(start, start + limit),
  };
}

function firstAtLeast(sorted: readonly number[], value: number): number {
  return countBefore(sorted.length, (index) => sorted[index]! < value);
}
