import type { IndexBlock, StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import type { OffsetIndex, OffsetRun } from '../../core/groups/offset-index.ts';
import { unpackOffsets } from '../../core/packed/offset-delta-codec.ts';

/**
 * The number of index blocks read first when a queue's message offsets are looked up. Later reads
 * take more.
 */
const firstBlocks = 2;
/** A lookup of a queue's message offsets stops reading once it has this many index blocks. */
const blocksMax = 64;

/** A partition's index of offsets, in memory and in the store. */
export interface IndexedLog {
  readonly partition: number;
  readonly storage: Pick<StorageAdapter, 'readBlocks'>;
  readonly log: { readonly state: { readonly offsetIndex: OffsetIndex } };
}

/**
 * Finds the offsets of up to `limit` messages of a queue, subscription or topic from `from` on, in
 * memory or in the store. Undefined if there are none.
 */
export async function offsetsFrom(
  { partition, log, storage }: IndexedLog,
  id: number,
  from: number,
  limit: number,
): Promise<OffsetRun | undefined> {
  const { state } = log;
  let position = from;
  for (;;) {
    const found = state.offsetIndex.after(id, position, limit);
    if (found !== 'stored') {
      return found;
    }
    // A checkpoint during the read can move offsets from memory to the store. Continue from here to
    // miss none.
    const storedEnd = state.offsetIndex.storedUntil(id);
    const stored = await storedOffsets(storage, partition, id, position, limit);
    if (stored !== undefined) {
      return stored;
    }
    position = storedEnd;
  }
}

/**
 * Reads up to `limit` message offsets of a queue, subscription or topic from the stored index, from
 * `from` on. Undefined if there are none. The result ends at a gap between two index blocks: the
 * caller asks again from there.
 */
export async function storedOffsets(
  storage: Pick<StorageAdapter, 'readBlocks'>,
  partition: number,
  group: number,
  from: number,
  limit: number,
): Promise<OffsetRun | undefined> {
  const blocks: IndexBlock[] = [];
  let position = from;
  for (let count = firstBlocks; ; count *= 4) {
    const found = await storage.readBlocks(partition, group, 0, position, count);
    blocks.push(...found);
    const run = runOf(blocks, from, limit);
    const lastOffset = found.at(-1)?.lastOffset ?? from;
    const isCut = run?.offsets.length === limit || run?.offsets.at(-1) !== lastOffset;
    if (found.length < count || blocks.length >= blocksMax || isCut) {
      return run;
    }
    position = lastOffset + 1;
  }
}

function runOf(blocks: readonly IndexBlock[], from: number, limit: number): OffsetRun | undefined {
  const offsets: number[] = [];
  let runFrom: number | undefined;
  for (const block of blocks) {
    // A checkpoint omits messages that had already ended, so its block may not continue the
    // previous one.
    const isBehindGap = offsets.length > 0 && block.from !== offsets.at(-1)! + 1;
    if (offsets.length >= limit || isBehindGap) {
      break;
    }
    const all = unpackOffsets(block.offsets);
    const first = all.findIndex((offset) => offset >= from);
    if (first < 0) {
      continue;
    }
    runFrom ??= first === 0 ? block.from : all[first - 1]! + 1;
    for (let i = first; i < all.length && offsets.length < limit; i++) {
      offsets.push(all[i]!);
    }
  }
  return runFrom === undefined ? undefined : { from: runFrom, offsets };
}
