// How a log shrinks although some of its oldest messages are still needed.
//
// The problem. Many queues share one log, and their messages end in any order. The simple solution
// cuts the log at its oldest live message. Then one forgotten dead letter, or one message that is
// delayed for a month, would keep everything behind it. Deleting each message at its ack is no
// solution either: a restart replays the log since its checkpoint, followers read it to catch up,
// and users look at finished messages.
//
// So the log has two parts, and only the newer one is complete:
//
//     ·  ■  ·  ·  ■  · │ ■ ■ ■ ■ ■ ■ ■ ■ ■ ■ ■ ■
//     only entries     floor       ▲ checkpoint
//     that are needed
//
// The leader appends a `trim` entry when the history exceeds its size or age. Each replica then
// raises its own floor, up to the trim but never beyond its checkpoint. An entry is deleted in one
// of three ways:
//
// 1. The floor passes it, and the partition's state does not need it (`raiseFloor`). Acks go this
//    way, and so do nearly all messages.
// 2. A queue's message ends when it is already below the floor. The state records that in
//    `prunable-entries.ts`, and the next checkpoint deletes it (`deleteGarbage`).
// 3. A topic's message is stored once for the topic, its subscriptions and the MQTT sessions, so
//    one reader's ack proves nothing. There are no reference counts. The state records the released
//    ranges, and a sweep later asks for each message in them whether anybody still needs it
//    (`sweepSharedRows`).
//
// These records are only in memory, so the order of the steps makes a crash harmless
// (`maintenance.ts`). Garbage is deleted *before* its checkpoint is written: after a crash in
// between, replay finds the same garbage again. The floor rises *after* the checkpoint, because
// until then replay needs those entries. The released ranges are lost in a restart, so the first
// sweep after it examines everything below the floor.
//
// All of this runs in slices of a thousand rows, because new entries wait for the same store.
import { Entry } from '../../../proto/log/protobuf-types.ts';
import type {
  IndexBlock,
  LogRow,
  PruneSlice,
  StorageAdapter,
} from '../../../storage-adapters/storage-adapter.ts';
import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { PruneBatch } from '../../core/log/prunable-entries.ts';
import { unpackOffsets } from '../../core/packed/offset-delta-codec.ts';

/**
 * Log entries pruned per call to the store, which splits large deletes into transactions by bytes.
 */
const sliceRows = 1_000;
const readLimit = { rows: sliceRows, bytes: 4 * 1024 * 1024 };
const blocksAtOnce = 8;

/** The part of a store that pruning uses. */
export type PrunedStorage = Pick<
  StorageAdapter,
  'prune' | 'readBlocks' | 'readOffsets' | 'readStreams'
>;

/**
 * Deletes the log entries and index blocks that one partition no longer needs, in small batches.
 */
export class Pruner {
  readonly #storage: PrunedStorage;
  readonly #partition: number;

  constructor(storage: PrunedStorage, partition: number) {
    this.#storage = storage;
    this.#partition = partition;
  }

  /**
   * Deletes obsolete messages from the compacted part of the log, and the remaining messages and
   * index blocks of deleted groups.
   */
  async deleteGarbage({ offsets, intervals, removedGroups, floor }: PruneBatch): Promise<void> {
    await this.#deleteRows(offsets);

    for (const { group, from, to } of intervals) {
      for await (const block of this.#blocks(group, from, to)) {
        const inInterval = unpackOffsets(block.offsets, { from }).filter((offset) => offset < to);
        await this.#deleteRows(inInterval);
      }
    }

    for (const { group, hasRows } of removedGroups) {
      let block = await this.#blockAt(group, 0);
      while (block !== undefined) {
        if (hasRows) {
          const belowFloor = unpackOffsets(block.offsets).filter((offset) => offset < floor);
          await this.#deleteRows(belowFloor);
        }
        await this.#deleteBlocks([block]);
        block = await this.#blockAt(group, 0);
      }
    }
  }

  /**
   * Deletes fully consumed blocks of the message offset index. `cursors` maps the id of a group to
   * the first offset that it still needs.
   */
  async deletePassedBlocks(
    { offsetIndex }: DataPartitionState,
    cursors: ReadonlyMap<number, number>,
  ): Promise<void> {
    for (const [group, cursor] of cursors) {
      if (offsetIndex.storedUntil(group) === 0) {
        continue;
      }

      let passed: IndexBlock[];
      do {
        const blocks = await this.#storage.readBlocks(this.#partition, group, 0, 0, blocksAtOnce);
        passed = blocks.filter((block) => block.lastOffset < cursor);
        if (passed.length > 0) {
          await this.#deleteBlocks(passed);
        }
      } while (passed.length === blocksAtOnce);

      if (cursor >= offsetIndex.storedUntil(group)) {
        offsetIndex.forgetStored(group);
      }
    }
  }

  /**
   * Compacts the log up to offset `target`, keeping only the entries that the partition's state
   * (`state`) still needs. The catalog passes no state and keeps none.
   */
  async raiseFloor(
    log: { floor: number },
    state: DataPartitionState | undefined,
    target: number,
  ): Promise<void> {
    for await (const { found, next } of this.#slices(log.floor, target)) {
      // Move the garbage floor first. Otherwise a message that ends while the rows are read would
      // never be deleted.
      if (state) {
        state.garbage.floor = next;
      }

      const rows = state ? await this.#unneeded(state, found) : found.map(({ offset }) => offset);
      await this.#prune({ rows, floor: next });
      log.floor = next;
    }
  }

  /**
   * Deletes the topic messages in [from, to) that no topic or subscription needs, and returns how
   * many remain.
   */
  async sweepSharedRows(state: DataPartitionState, from: number, to: number): Promise<number> {
    // A topic shares one stored copy with its subscriptions. There are no reference counts: the
    // address decides.
    let left = 0;
    for await (const { found } of this.#slices(from, to)) {
      const shared = found.filter(({ stream }) => stream !== 0 && !state.groups.has(stream));
      const rows = await this.#unneeded(state, shared);
      await this.#deleteRows(rows);
      left += shared.length - rows.length;
    }
    return left;
  }

  /**
   * Lists the log entries of [start, end) in batches, as offset and queue or topic id. `next`
   * starts the next batch.
   */
  async *#slices(start: number, end: number) {
    for (let next = start; next < end;) {
      const found = await this.#storage.readStreams(this.#partition, next, end, sliceRows);
      next = found.length < sliceRows ? end : found.at(-1)!.offset + 1;
      yield { found, next };
    }
  }

  /**
   * Returns the offsets of the log entries in `found` that the partition's state (`state`) no
   * longer needs.
   */
  async #unneeded(
    state: DataPartitionState,
    found: readonly Pick<LogRow, 'offset' | 'stream'>[],
  ): Promise<number[]> {
    const unneeded: number[] = [];
    const undecided: number[] = [];
    for (const { offset, stream } of found) {
      const isRetained = state.isRetained(offset, stream);
      if (isRetained === undefined) {
        undecided.push(offset);
      } else if (!isRetained) {
        unneeded.push(offset);
      }
    }

    // Topic messages may have to be read, because their address decides.
    while (undecided.length > 0) {
      const rows = await this.#storage.readOffsets(this.#partition, undecided, readLimit);
      if (rows.length === 0) {
        break;
      }

      for (const row of rows) {
        if (!isRowRetained(state, row)) {
          unneeded.push(row.offset);
        }
      }

      const lastRead = rows.at(-1)!.offset;
      const decidedCount = undecided.findLastIndex((offset) => offset <= lastRead) + 1;
      undecided.splice(0, decidedCount);
    }

    return unneeded.sort((a, b) => a - b);
  }

  /** Reads the blocks of a group's offset index that overlap [start, end), one at a time. */
  async *#blocks(group: number, start: number, end: number): AsyncGenerator<IndexBlock> {
    for (let from = start; from < end;) {
      const block = await this.#blockAt(group, from);
      if (block === undefined || block.firstOffset >= end) {
        return;
      }
      yield block;
      from = block.lastOffset + 1;
    }
  }

  async #blockAt(group: number, from: number): Promise<IndexBlock | undefined> {
    const [block] = await this.#storage.readBlocks(this.#partition, group, 0, from, 1);
    return block;
  }

  async #deleteRows(offsets: readonly number[]): Promise<void> {
    for (let at = 0; at < offsets.length; at += sliceRows) {
      await this.#prune({ rows: offsets.slice(at, at + sliceRows) });
    }
  }

  #deleteBlocks(blocks: readonly IndexBlock[]): Promise<void> {
    return this.#prune({
      blocksRemoved: blocks.map(({ group, lane, firstOffset }) => ({ group, lane, firstOffset })),
    });
  }

  #prune({ rows = [], blocksRemoved = [], floor }: Partial<PruneSlice>): Promise<void> {
    return this.#storage.prune(this.#partition, {
      rows,
      blocksRemoved,
      blocksRewritten: [],
      floor,
    });
  }
}

/** Whether the partition's state still needs a stored log entry, so that it must not be deleted. */
export function isRowRetained(
  state: DataPartitionState,
  { offset, stream, bytes }: LogRow,
): boolean {
  const isRetained = state.isRetained(offset, stream);
  if (isRetained !== undefined) {
    return isRetained;
  }

  const address = Entry.decode(bytes).message?.address ?? '';
  return state.isRetained(offset, stream, address) ?? false;
}
