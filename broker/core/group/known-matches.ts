import { packOffsets } from './offset-pack.ts';
import { type MatchRun, RecentMatches } from './recent-matches.ts';

/** Matches per index block. Small, because a scan unpacks whole blocks and needs only a thousand matches. */
const blockMatchesMax = 2_048;

/** An index block: packed matches of one group, which a checkpoint writes to the store. */
export interface MatchBlock {
  readonly group: number;
  readonly lane: number;
  readonly from: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly offsets: Uint8Array;
}

/**
 * The index of a partition: the message offsets of each group and topic. There is no index row per message. The newest
 * offsets are in memory, and each checkpoint stores them as index blocks.
 */
export class KnownMatches {
  readonly #recent = new RecentMatches();
  /** For each group with stored index blocks, the offset at which they end. */
  readonly #storedUntil = new Map<number, number>();

  /** Adds a match. `from` is the previous match plus one. */
  add(group: number, from: number, offset: number): void {
    this.#recent.add(group, from, offset);
  }

  /** Up to `limit` matches ≥ `from`; 'stored' when the next ones are in the store's index blocks. */
  after(group: number, from: number, limit: number): MatchRun | 'stored' | undefined {
    if (from < this.storedUntil(group)) return 'stored';
    return this.#recent.after(group, from, limit);
  }

  storedUntil(group: number): number {
    return this.#storedUntil.get(group) ?? 0;
  }

  setStored(group: number, until: number): void {
    this.#storedUntil.set(group, until);
  }

  /** Call this when the group's last index block was deleted from the store. */
  forgetStored(group: number): void {
    this.#storedUntil.delete(group);
  }

  groupsWithBlocks(): IterableIterator<number> {
    return this.#storedUntil.keys();
  }

  remove(group: number): void {
    this.#recent.remove(group);
    this.#storedUntil.delete(group);
  }

  /** Packs the matches added since the last flush. Skips matches below `firstNeeded`, or all if that is undefined. */
  beginFlush(firstNeeded: (group: number) => number | undefined): MatchBlock[] {
    const blocks: MatchBlock[] = [];
    for (const [group, run] of this.#recent.beginFlush()) {
      const needed = firstNeeded(group);
      if (needed === undefined) continue;
      const first = run.offsets.findIndex((offset) => offset >= needed);
      if (first < 0) continue;
      for (let start = first; start < run.offsets.length; start += blockMatchesMax) {
        blocks.push(blockOf(group, run, start, start + blockMatchesMax));
      }
    }
    return blocks;
  }

  endFlush(blocks: readonly MatchBlock[]): void {
    for (const { group, lastOffset } of blocks) this.#storedUntil.set(group, lastOffset + 1);
    this.#recent.endFlush();
  }
}

function blockOf(group: number, run: MatchRun, start: number, end: number): MatchBlock {
  const offsets = run.offsets.slice(start, end);
  const from = start === 0 ? run.from : run.offsets[start - 1]! + 1;
  return {
    group,
    lane: 0,
    from,
    firstOffset: offsets[0]!,
    lastOffset: offsets.at(-1)!,
    offsets: packOffsets(offsets),
  };
}
