import { invalid, type PartitionRecord } from '../partition-rules.ts';
import {
  blockChecksum,
  headerChecksum,
  partChecksum,
  type StoredChecksum,
  verifyBlock,
  verifyHeader,
  verifyPart,
} from '../row-checksum.ts';
import {
  type Checkpoint,
  type CheckpointPart,
  type IndexBlock,
  type PruneSlice,
  StorageError,
} from '../storage-adapter.ts';
import { readMarks } from './partition-rows.ts';
import { execute, inList, inLists, insertAll, type Query, select, selectFirst } from './query.ts';

/** The SQL condition for the rows of one checkpoint. Its values are the partition and the checkpoint's offset. */
const checkpointKey = 'partition_id = ? and checkpoint_offset = ?';

/** Saves one batch of a checkpoint: queue and subscription states, and index blocks. Saving one again replaces it. */
export function* insertSlice(
  partition: number,
  checkpoint: number,
  parts: readonly CheckpointPart[],
  blocks: readonly IndexBlock[],
): Query<void> {
  yield* deleteParts(partition, parts, '=', checkpoint);
  const values = (part: CheckpointPart) => [
    partition,
    part.group,
    checkpoint,
    part.state ?? null,
    partChecksum({ partition, checkpoint }, part),
  ];
  yield* insertAll('checkpoint_parts (partition_id, group_id, checkpoint_offset, state, crc)', parts.map(values));
  yield* insertBlocks(partition, checkpoint, blocks);
}

export function insertHeader(partition: number, checkpoint: number, header: Uint8Array): Query<void> {
  const row = [partition, checkpoint, header, headerChecksum({ partition, checkpoint }, header)];
  return insertAll('checkpoints (partition_id, checkpoint_offset, header, crc)', [row]);
}

/** Deletes the data of checkpoints that were never completed, apart from the one at offset `except`. */
export function* deleteIncomplete(record: PartitionRecord, except: number | undefined): Query<void> {
  for (const table of ['checkpoint_parts', 'index_blocks']) {
    yield* execute(
      `delete from ${table} where partition_id = ? and checkpoint_offset > ? and checkpoint_offset <> ?`,
      record.partition,
      record.newestCheckpoint ?? -1,
      except ?? -1,
    );
  }
}

/** Deletes the checkpoint data and index blocks that neither of the last two checkpoints needs. */
export function* deleteSuperseded({ partition, newestCheckpoint, previousCheckpoint }: PartitionRecord): Query<void> {
  if (newestCheckpoint !== undefined) yield* deleteReplacedBlocks(partition, newestCheckpoint);
  if (previousCheckpoint === undefined) return;
  const key = [partition, previousCheckpoint];
  yield* execute('delete from checkpoints where partition_id = ? and checkpoint_offset < ?', ...key);
  const parts = `from checkpoint_parts where ${checkpointKey}`;
  const groups = yield* select<{ group: number }>(`select group_id as "group" ${parts}`, ...key);
  yield* deleteParts(partition, groups, '<', previousCheckpoint);
  yield* execute(`delete ${parts} and state is null`, ...key);
}

export function* loadCheckpoint(
  partition: number,
  { which }: { which: 'newest' | 'previous' },
): Query<Checkpoint | undefined> {
  const marks = yield* readMarks(partition);
  const offset = which === 'newest' ? marks?.newestCheckpoint : marks?.previousCheckpoint;
  if (offset === undefined) return undefined;
  const sql = `select header, crc from checkpoints where ${checkpointKey}`;
  const found = yield* selectFirst<{ header: Uint8Array; crc: StoredChecksum }>(sql, partition, offset);
  if (found === undefined) {
    throw new StorageError('corrupt', `the checkpoint at ${offset} of partition ${partition} is missing`);
  }
  verifyHeader({ partition, checkpoint: offset }, found.header, found.crc);
  return { offset, header: found.header, parts: yield* loadParts(partition, offset) };
}

interface PartRow {
  readonly group: number;
  readonly state: Uint8Array;
  readonly checkpoint: number;
  readonly crc: StoredChecksum;
}

/** Loads the latest saved state of each queue and subscription that exists at this checkpoint. */
function* loadParts(partition: number, checkpoint: number): Query<Checkpoint['parts']> {
  const rows = yield* select<PartRow>(
    `select part.group_id as "group", part.state as "state", part.checkpoint_offset as "checkpoint", part.crc as "crc" from checkpoint_parts part
      where part.partition_id = ? and part.state is not null and part.checkpoint_offset = (
        select max(latest.checkpoint_offset) from checkpoint_parts latest
          where latest.partition_id = part.partition_id and latest.group_id = part.group_id
            and latest.checkpoint_offset <= ?)
      order by part.group_id`,
    partition,
    checkpoint,
  );
  return rows.map(({ group, state, ...stored }) => {
    verifyPart({ partition, checkpoint: stored.checkpoint }, { group, state }, stored.crc);
    return { group, state };
  });
}

/** The SQL operator that compares a row's checkpoint offset with a given one. */
type Comparison = '<' | '<=' | '=';

function* deleteParts(partition: number, parts: readonly { group: number }[], is: Comparison, checkpoint: number) {
  const sql = `delete from checkpoint_parts where partition_id = ? and group_id in (${inList}) and ${unindexedCheckpoint} ${is} ?`;
  for (const groups of inLists(parts.map(({ group }) => group))) yield* execute(sql, partition, ...groups, checkpoint);
}

type BlockPlace = Pick<IndexBlock, 'group' | 'lane' | 'firstOffset'>;

/**
 * `checkpoint_offset` as an SQL expression that cannot use the column's index. PostgreSQL would choose that index while
 * tables are small, and later scan a whole checkpoint for each queue.
 */
const unindexedCheckpoint = 'checkpoint_offset + 0';
const blockKey = 'partition_id = ? and group_id = ? and lane = ? and first_offset = ?';

/** Adds blocks of the message offset index to a checkpoint, replacing its blocks with the same key. */
function* insertBlocks(partition: number, checkpoint: number, blocks: readonly IndexBlock[]): Query<void> {
  yield* deleteBlocks(partition, blocks, '=', checkpoint);
  yield* insertAll(
    `index_blocks
      (partition_id, group_id, lane, first_offset, last_offset, from_offset, offsets, checkpoint_offset, crc)`,
    blocks.map((block) => [
      ...blockKeyValues(partition, block),
      block.lastOffset,
      block.from,
      block.offsets,
      checkpoint,
      blockChecksum(partition, block),
    ]),
  );
}

/** Deletes older versions of the message index blocks that this completed checkpoint wrote. */
function* deleteReplacedBlocks(partition: number, checkpoint: number): Query<void> {
  const sql = `select group_id as "group", lane, first_offset as "firstOffset" from index_blocks where ${checkpointKey}`;
  const blocks = yield* select<BlockPlace>(sql, partition, checkpoint);
  yield* deleteBlocks(partition, blocks, '<', checkpoint);
}

export function* readBlocks(
  partition: number,
  { group, lane, from, limit }: { group: number; lane: number; from: number; limit: number },
): Query<IndexBlock[]> {
  const newest = (yield* readMarks(partition))?.newestCheckpoint;
  if (newest === undefined) return [];
  const rows = yield* select<IndexBlock & { crc: StoredChecksum }>(
    `select group_id as "group", lane as "lane", from_offset as "from", first_offset as "firstOffset",
      last_offset as "lastOffset", offsets, crc from index_blocks
      where partition_id = ? and group_id = ? and lane = ? and last_offset >= ? and ${unindexedCheckpoint} <= ?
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
  yield* deleteBlocks(partition, slice.blocksRemoved, '<=', newestCheckpoint);
  for (const rewritten of slice.blocksRewritten) {
    const found = yield* selectFirst<{ checkpoint: number }>(
      `select checkpoint_offset as "checkpoint" from index_blocks where ${blockKey} and ${unindexedCheckpoint} <= ?`,
      ...blockKeyValues(partition, rewritten),
      newestCheckpoint,
    );
    if (found === undefined) throw invalid(`no index block begins at ${rewritten.firstOffset}`);
    yield* deleteBlocks(partition, [rewritten], '<=', newestCheckpoint);
    yield* insertBlocks(partition, found.checkpoint, [rewritten.block]);
  }
}

function* deleteBlocks(partition: number, blocks: readonly BlockPlace[], is: Comparison, checkpoint: number) {
  const sql = `delete from index_blocks where ${blockKey} and ${unindexedCheckpoint} ${is} ?`;
  for (const block of blocks) yield* execute(sql, ...blockKeyValues(partition, block), checkpoint);
}

function blockKeyValues(partition: number, { group, lane, firstOffset }: BlockPlace): number[] {
  return [partition, group, lane, firstOffset];
}
