import { invalid } from '../partition-rules.ts';
import { blockChecksum, type StoredChecksum, verifyBlock } from '../row-checksum.ts';
import type { IndexBlock, PruneSlice } from '../storage-adapter.ts';
import { readMarks } from './partition-rows.ts';
import { execute, insertAll, type Query, select, selectFirst } from './query.ts';

type BlockPlace = Pick<IndexBlock, 'group' | 'lane' | 'firstOffset'>;

/**
 * `checkpoint_offset` as an expression, so that its index is not used. PostgreSQL plans while tables are small, and
 * would then scan all rows of a checkpoint for each group.
 */
export const ofCheckpoint = 'checkpoint_offset + 0';
const ofPlace = 'partition_id = ? and group_id = ? and lane = ? and first_offset = ?';

/** Inserts the blocks of a checkpoint. They replace its blocks with the same group, lane and first offset. */
export function* insertBlocks(partition: number, checkpoint: number, blocks: readonly IndexBlock[]): Query<void> {
  for (const block of blocks) {
    yield* execute(
      `delete from index_blocks where ${ofPlace} and ${ofCheckpoint} = ?`,
      ...placeValues(partition, block),
      checkpoint,
    );
  }
  yield* insertAll(
    `index_blocks
      (partition_id, group_id, lane, first_offset, last_offset, from_offset, offsets, checkpoint_offset, crc)`,
    blocks.map((block) => [
      ...[...placeValues(partition, block), block.lastOffset, block.from, block.offsets, checkpoint],
      blockChecksum(partition, block),
    ]),
  );
}

/** Deletes older blocks that start at the same offset as a block of this completed checkpoint. */
export function* deleteReplacedBlocks(partition: number, checkpoint: number): Query<void> {
  const blocks = yield* select<BlockPlace>(
    `select group_id as "group", lane as "lane", first_offset as "firstOffset" from index_blocks
      where partition_id = ? and checkpoint_offset = ?`,
    partition,
    checkpoint,
  );
  for (const block of blocks) {
    yield* execute(
      `delete from index_blocks where ${ofPlace} and ${ofCheckpoint} < ?`,
      ...placeValues(partition, block),
      checkpoint,
    );
  }
}

export function* readBlocks(
  partition: number,
  group: number,
  lane: number,
  from: number,
  limit: number,
): Query<IndexBlock[]> {
  const newest = (yield* readMarks(partition))?.newestCheckpoint;
  if (newest === undefined) return [];
  const rows = yield* select<IndexBlock & { crc: StoredChecksum }>(
    `select group_id as "group", lane as "lane", from_offset as "from", first_offset as "firstOffset",
      last_offset as "lastOffset", offsets, crc from index_blocks
      where partition_id = ? and group_id = ? and lane = ? and last_offset >= ? and ${ofCheckpoint} <= ?
      order by first_offset limit ?`,
    partition,
    group,
    lane,
    from,
    newest,
    limit,
  );
  return rows.map(({ crc, ...block }) => {
    verifyBlock(partition, block, crc);
    return block;
  });
}

export function* pruneBlocks(partition: number, newestCheckpoint: number, slice: PruneSlice): Query<void> {
  for (const block of slice.blocksRemoved) yield* deleteBlock(partition, newestCheckpoint, block);
  for (const rewritten of slice.blocksRewritten) {
    const found = yield* selectFirst<{ checkpoint: number }>(
      `select checkpoint_offset as "checkpoint" from index_blocks where ${ofPlace} and ${ofCheckpoint} <= ?`,
      ...placeValues(partition, rewritten),
      newestCheckpoint,
    );
    if (found === undefined) throw invalid(`no index block begins at ${rewritten.firstOffset}`);
    yield* deleteBlock(partition, newestCheckpoint, rewritten);
    yield* insertBlocks(partition, found.checkpoint, [rewritten.block]);
  }
}

function deleteBlock(partition: number, newestCheckpoint: number, block: BlockPlace): Query<void> {
  return execute(
    `delete from index_blocks where ${ofPlace} and ${ofCheckpoint} <= ?`,
    ...placeValues(partition, block),
    newestCheckpoint,
  );
}

function placeValues(partition: number, { group, lane, firstOffset }: BlockPlace): number[] {
  return [partition, group, lane, firstOffset];
}
