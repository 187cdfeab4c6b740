// Applications pass ids from their users to `find`, so many ids are unknown, and each would cost a
// walk of the whole history. A stored index would slow down every send. Instead, a walk leaves the
// hashes of the ids that it has read in the leader's memory, block by block. Committed entries
// never change, so a later walk skips each block that lacks the hash of its id. A new leader, and a
// history beyond the memory's limit, only make a walk slower.
import { limits } from '../../../proto/limits.ts';
import { hashText } from '../../../proto/log/partition-hash.ts';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { readLast } from '../topics/topic-pages.ts';
import { type LastCandidates, lastCandidates } from './scan-group-history.ts';
import type { SearchRange } from './scan-offset-index.ts';

/** The log entries in one block. */
const blockEntries = 2_048;
/** The memory that a block takes beside its hashes, roughly. */
const blockBytes = 200;

/** The hashes of the dedup ids in the blocks of one partition's history. */
class BlockHashes {
  /** The hashes, by the block's first offset and then by queue. */
  readonly #blocks = new Map<number, Map<number, Uint32Array>>();
  #bytes = 0;

  /** Whether a block is known to have no message of this queue with this hash. */
  lacks(start: number, queue: number, hash: number): boolean {
    return this.#blocks.get(start)?.get(queue)?.includes(hash) === false;
  }

  keep(start: number, queue: number, hashes: Uint32Array): void {
    const byQueue = this.#blocks.get(start) ?? new Map<number, Uint32Array>();
    const bytes = this.#bytes + blockBytes + hashes.byteLength;
    if (byQueue.has(queue) || bytes > limits.historyIdBytesMax) {
      return;
    }
    this.#blocks.set(start, byQueue.set(queue, hashes));
    this.#bytes = bytes;
  }

  forgetBelow(offset: number): void {
    for (const [start, byQueue] of this.#blocks) {
      if (start + blockEntries > offset) {
        continue;
      }
      this.#blocks.delete(start);
      for (const hashes of byQueue.values()) {
        this.#bytes -= blockBytes + hashes.byteLength;
      }
    }
  }
}

const memories = new WeakMap<object, BlockHashes>();

function hashesOf({ leader, log }: QuerySource): BlockHashes {
  const hashes = leader ? memories.getOrInsert(leader, new BlockHashes()) : new BlockHashes();
  hashes.forgetBelow(historyStartOf(log));
  return hashes;
}

/**
 * One search ends after it has read this much, so that it responds to another node within that
 * node's deadline.
 */
const readMax = { blocks: 8, bytes: 64 * 1024 * 1024 };

/**
 * The `offset` of the message, or the offset `below` which the search must go on, or neither if
 * there is no message.
 */
interface Outcome {
  readonly offset?: number;
  readonly below?: number;
}

/** A search for the newest message of a queue with one dedup id. */
export class HistoryIdSearch {
  readonly #source: QuerySource;
  readonly #queue: number;
  readonly #dedupId: string;
  readonly #known: BlockHashes;
  readonly #read = { blocks: 0, bytes: 0 };

  constructor(source: QuerySource, queue: number, dedupId: string) {
    this.#source = source;
    this.#queue = queue;
    this.#dedupId = dedupId;
    this.#known = hashesOf(source);
  }

  /** Searches a range block by block, from its end. */
  async findIn(range: SearchRange): Promise<Outcome> {
    const source = this.#source;
    const hash = hashText(this.#dedupId);
    for (let { below } = range; ;) {
      await source.timeSlicer.giveWay();
      const first = Math.max(range.from, historyStartOf(source.log));
      if (below <= Math.max(first, groupIn(source, this.#queue).start)) {
        return {};
      }
      if (this.#read.blocks >= readMax.blocks) {
        return { below };
      }
      const start = Math.floor((below - 1) / blockEntries) * blockEntries;
      if (!this.#known.lacks(start, this.#queue, hash)) {
        const outcome = await this.#readBlock({ from: Math.max(start, range.from), below });
        if (outcome !== undefined) {
          return outcome;
        }
      }
      below = start;
    }
  }

  /**
   * Reads a block, or a part of one. Returns undefined if the search goes on in the block before.
   */
  async #readBlock({ from, below }: SearchRange): Promise<Outcome | undefined> {
    const hashes: number[] = [];
    const kept = { from: Math.max(from, historyStartOf(this.#source.log)), below };
    for await (const { offset, size, id } of idsBackwards(this.#source, this.#queue, kept)) {
      if (id === this.#dedupId) {
        return { offset };
      }
      if (id !== '') {
        hashes.push(hashText(id));
      }
      this.#read.bytes += size;
      if (this.#read.bytes >= readMax.bytes) {
        return { below: offset };
      }
    }
    this.#read.blocks += 1;
    if (below - from === blockEntries) {
      this.#known.keep(from, this.#queue, Uint32Array.from(hashes));
    }
    return undefined;
  }
}

/** The messages in one read. Most jobs that are found are among the newest. */
const rowsAtOnce = 200;

/** Yields the dedup ids of a queue's messages in a range, newest first. */
async function* idsBackwards(source: QuerySource, queue: number, { from, below }: SearchRange) {
  for (let until: number | undefined = below; until !== undefined;) {
    const { offsets, next }: LastCandidates = await lastCandidates(
      source,
      queue,
      { from, below: until },
      rowsAtOnce,
    );
    const rows = offsets.length === 0 ? [] : await readLast(source, offsets);
    for (const { offset, bytes } of rows.toReversed()) {
      await source.timeSlicer.giveWay();
      yield { offset, size: bytes.length, id: Entry.decode(bytes).message?.dedupId ?? '' };
    }
    until = offsets[0] ?? next;
  }
}
