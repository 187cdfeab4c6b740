import type { PartitionRecord } from '../partition-rules.ts';
import { headerChecksum, partChecksum, type StoredChecksum, verifyHeader, verifyPart } from '../row-checksum.ts';
import { type Checkpoint, type CheckpointPart, type IndexBlock, StorageError } from '../storage-adapter.ts';
import { deleteReplacedBlocks, insertBlocks, ofCheckpoint } from './block-rows.ts';
import { readMarks } from './partition-rows.ts';
import { eachInPlaces, places } from './places.ts';
import { execute, insertAll, type Query, select, selectFirst } from './query.ts';

export function* insertSlice(
  partition: number,
  checkpoint: number,
  parts: readonly CheckpointPart[],
  blocks: readonly IndexBlock[],
): Query<void> {
  yield* insertParts(partition, checkpoint, parts);
  yield* insertBlocks(partition, checkpoint, blocks);
}

export function insertHeader(partition: number, checkpoint: number, header: Uint8Array): Query<void> {
  return execute(
    'insert into checkpoints (partition_id, checkpoint_offset, header, crc) values (?, ?, ?, ?)',
    partition,
    checkpoint,
    header,
    headerChecksum({ partition, checkpoint }, header),
  );
}

/** Deletes the parts and blocks of checkpoints that were never completed, apart from checkpoint `except`. */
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

/** Deletes the headers, parts and blocks that neither of the last two checkpoints needs. */
export function* deleteSuperseded({ partition, newestCheckpoint, previousCheckpoint }: PartitionRecord): Query<void> {
  if (newestCheckpoint !== undefined) yield* deleteReplacedBlocks(partition, newestCheckpoint);
  if (previousCheckpoint === undefined) return;
  yield* execute(
    'delete from checkpoints where partition_id = ? and checkpoint_offset < ?',
    partition,
    previousCheckpoint,
  );
  const groups = yield* select<{ group: number }>(
    'select group_id as "group" from checkpoint_parts where partition_id = ? and checkpoint_offset = ?',
    partition,
    previousCheckpoint,
  );
  for (const some of eachInPlaces(groups.map(({ group }) => group))) {
    yield* execute(
      `delete from checkpoint_parts where partition_id = ? and group_id in (${places}) and ${ofCheckpoint} < ?`,
      partition,
      ...some,
      previousCheckpoint,
    );
  }
  yield* execute(
    'delete from checkpoint_parts where partition_id = ? and checkpoint_offset = ? and state is null',
    partition,
    previousCheckpoint,
  );
}

export function* loadCheckpoint(partition: number, which: 'newest' | 'previous'): Query<Checkpoint | undefined> {
  const marks = yield* readMarks(partition);
  const offset = which === 'newest' ? marks?.newestCheckpoint : marks?.previousCheckpoint;
  if (offset === undefined) return undefined;
  const found = yield* selectFirst<{ header: Uint8Array; crc: StoredChecksum }>(
    'select header, crc from checkpoints where partition_id = ? and checkpoint_offset = ?',
    partition,
    offset,
  );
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

/** Loads the latest part of each existing group, up to this checkpoint. */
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

/** Inserts the parts of a checkpoint. They replace its earlier parts for the same groups. */
function* insertParts(partition: number, checkpoint: number, parts: readonly CheckpointPart[]): Query<void> {
  for (const some of eachInPlaces(parts.map(({ group }) => group))) {
    yield* execute(
      `delete from checkpoint_parts where partition_id = ? and group_id in (${places}) and ${ofCheckpoint} = ?`,
      partition,
      ...some,
      checkpoint,
    );
  }
  const values = (part: CheckpointPart) => [
    ...[partition, part.group, checkpoint, part.state ?? null],
    partChecksum({ partition, checkpoint }, part),
  ];
  yield* insertAll('checkpoint_parts (partition_id, group_id, checkpoint_offset, state, crc)', parts.map(values));
}
