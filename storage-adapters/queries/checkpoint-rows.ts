import { sql } from '../generated/sql.ts';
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
import { runQueriesTogether } from './batched-selects.ts';
import { readPartitionOffsets } from './partition-rows.ts';
import { inLists, type Query, select, selectFirst } from './query.ts';

/**
 * Saves one batch of a checkpoint: queue and subscription states, and index blocks. Saving one
 * again replaces it.
 */
export function* insertSlice(
  partition: number,
  checkpoint: number,
  parts: readonly CheckpointPart[],
  blocks: readonly IndexBlock[],
): Query<void> {
  yield* deleteParts(partition, parts, 'at', checkpoint);
  const rowOf = (part: CheckpointPart) => ({
    partition,
    checkpoint,
    group: part.group,
    state: part.state ?? null,
    crc: partChecksum({ partition, checkpoint }, part),
  });
  yield sql.insertParts(parts.map(rowOf));
  yield* insertBlocks(partition, checkpoint, blocks);
}

export function* insertHeader(
  partition: number,
  checkpoint: number,
  header: Uint8Array,
): Query<void> {
  yield sql.insertHeaders([
    { partition, checkpoint, header, crc: headerChecksum({ partition, checkpoint }, header) },
  ]);
}

/**
 * Deletes the data of checkpoints that were never completed, apart from the one at offset `except`.
 */
export function* deleteIncomplete(
  record: PartitionRecord,
  except: number | undefined,
): Query<void> {
  const after = {
    partition: record.partition,
    checkpoint: record.newestCheckpoint ?? -1,
    except: except ?? -1,
  };
  yield sql.deleteIncompleteParts(after);
  yield sql.deleteIncompleteBlocks(after);
}

/** Deletes the checkpoint data and index blocks that neither of the last two checkpoints needs. */
export function* deleteSuperseded({
  partition,
  newestCheckpoint,
  previousCheckpoint,
}: PartitionRecord): Query<void> {
  if (newestCheckpoint === undefined) {
    return;
  }

  const newest = { partition, checkpoint: newestCheckpoint };
  const previous = { partition, checkpoint: previousCheckpoint ?? -1 };
  const [blocks, groups] = yield* runQueriesTogether<[BlockKey[], { group: number }[]]>([
    select(sql.readSavedBlocks(newest)),
    select(sql.readSavedGroups(previous)),
  ]);

  yield* deleteBlocks(partition, blocks, 'before', newest.checkpoint);
  yield sql.deleteHeadersBefore(previous);
  yield* deleteParts(partition, groups, 'before', previous.checkpoint);
  yield sql.deleteRemovedParts(previous);
}

export function* loadCheckpoint(
  partition: number,
  { which }: { which: 'newest' | 'previous' },
): Query<Checkpoint | undefined> {
  const offsets = yield* readPartitionOffsets(partition);
  const offset = which === 'newest' ? offsets?.newestCheckpoint : offsets?.previousCheckpoint;
  if (offset === undefined) {
    return undefined;
  }
  const key = { partition, checkpoint: offset };
  const found = yield* selectFirst<{ header: Uint8Array; crc: StoredChecksum }>(
    sql.readHeader(key),
  );
  if (found === undefined) {
    throw new StorageError(
      'corrupt',
      `the checkpoint at ${offset} of partition ${partition} is missing`,
    );
  }
  verifyHeader(key, found.header, found.crc);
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
  const rows = yield* select<PartRow>(sql.readLatestParts({ partition, checkpoint }));
  return rows.map(({ group, state, ...stored }) => {
    verifyPart({ partition, checkpoint: stored.checkpoint }, { group, state }, stored.crc);
    return { group, state };
  });
}

/** Deletes the states that these groups have at a checkpoint, or before it. */
function* deleteParts(
  partition: number,
  parts: readonly { group: number }[],
  when: 'at' | 'before',
  checkpoint: number,
) {
  for (const groups of inLists(parts.map(({ group }) => group))) {
    yield sql.deleteParts[when]({ partition, groups, checkpoint });
  }
}

type BlockKey = Pick<IndexBlock, 'group' | 'lane' | 'firstOffset'>;

/**
 * Adds blocks of the message offset index to a checkpoint, replacing its blocks with the same key.
 */
function* insertBlocks(
  partition: number,
  checkpoint: number,
  blocks: readonly IndexBlock[],
): Query<void> {
  yield* deleteBlocks(partition, blocks, 'at', checkpoint);
  const rowOf = (block: IndexBlock) => ({
    ...block,
    partition,
    checkpoint,
    crc: blockChecksum(partition, block),
  });
  yield sql.insertBlocks(blocks.map(rowOf));
}

export function* readBlocks(
  partition: number,
  { group, lane, from, limit }: { group: number; lane: number; from: number; limit: number },
): Query<IndexBlock[]> {
  const rows = yield* select<IndexBlock & { crc: StoredChecksum }>(
    sql.readBlocks({ partition, group, lane, offset: from, limit }),
  );
  return rows.map(({ crc, ...block }) => {
    verifyBlock(partition, block, crc);
    return block;
  });
}

export function* pruneBlocks(
  partition: number,
  newestCheckpoint: number,
  slice: PruneSlice,
): Query<void> {
  yield* deleteBlocks(partition, slice.blocksRemoved, 'upTo', newestCheckpoint);
  for (const { group, lane, firstOffset, block } of slice.blocksRewritten) {
    const key = { partition, group, lane, firstOffset, checkpoint: newestCheckpoint };
    const found = yield* selectFirst<{ checkpoint: number }>(sql.readCheckpointOfBlock(key));
    if (found === undefined) {
      throw invalid(`no index block begins at ${firstOffset}`);
    }
    yield sql.deleteBlock.upTo(key);
    yield* insertBlocks(partition, found.checkpoint, [block]);
  }
}

/** Deletes the versions that these blocks have at a checkpoint, before it, or both. */
function* deleteBlocks(
  partition: number,
  blocks: readonly BlockKey[],
  when: keyof typeof sql.deleteBlock,
  checkpoint: number,
) {
  for (const { group, lane, firstOffset } of blocks) {
    yield sql.deleteBlock[when]({ partition, group, lane, firstOffset, checkpoint });
  }
}
