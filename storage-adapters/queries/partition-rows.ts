import { sql } from '../generated/sql.ts';
import { emptyPartition, type PartitionRecord, partitionStates } from '../partition-rules.ts';
import { rowChecksum, type StoredChecksum } from '../row-checksum.ts';
import { type PartitionState, StorageError } from '../storage-adapter.ts';
import { runQueriesTogether } from './batched-selects.ts';
import { type Query, select, selectFirst } from './query.ts';

interface PartitionRow {
  readonly partition: number;
  readonly floor: number;
  readonly currentEpoch: number;
  readonly installing: number;
  readonly newestCheckpoint: number | null;
  readonly previousCheckpoint: number | null;
  /**
   * Checksum of a partition's stored metadata. A flipped bit could otherwise empty the partition or
   * lower its epoch.
   */
  readonly crc: StoredChecksum;
}

/**
 * The meanings of 0, 1 and 2 in the column `installing`, which was named before removals existed.
 */
const unfinishedStates = [undefined, 'installation', 'removal'] as const;

/**
 * Reads the metadata of all stored partitions. Throws `corrupt` for a state that no operation can
 * produce.
 */
export function* readPartitions(): Query<PartitionRecord[]> {
  const rows = yield* select<PartitionRow>(sql.readPartitions());
  return yield* runQueriesTogether(rows.map(readRecord));
}

export function* readState(partition: number): Query<PartitionState | undefined> {
  const row = yield* selectFirst<PartitionRow>(sql.readPartition({ partition }));
  return row === undefined ? undefined : partitionStates([yield* readRecord(row)])[0];
}

/** The offset after the last entry in the log, 0 when there is none. */
export function* readLogEnd(partition: number): Query<number> {
  const row = yield* selectFirst<{ last: number }>(sql.readLastOffset({ partition }));
  return row === undefined ? 0 : row.last + 1;
}

/**
 * The offset up to which a partition's log is pruned, and the offsets of its last two checkpoints.
 */
type PartitionOffsets = Pick<PartitionRecord, 'floor' | 'newestCheckpoint' | 'previousCheckpoint'>;

/**
 * Reads a partition's pruning and checkpoint offsets. Undefined if it is missing, or being
 * installed or removed.
 */
export function* readPartitionOffsets(partition: number): Query<PartitionOffsets | undefined> {
  const row = yield* selectFirst<PartitionRow>(sql.readPartition({ partition }));
  return row?.installing === 0 ? offsetsOf(row) : undefined;
}

function offsetsOf(row: PartitionRow): PartitionOffsets {
  return {
    floor: row.floor,
    newestCheckpoint: row.newestCheckpoint ?? undefined,
    previousCheckpoint: row.previousCheckpoint ?? undefined,
  };
}

/** Saves a partition's metadata `next` if it differs from the stored version, `known`. */
export function* savePartition(
  known: PartitionRecord | undefined,
  next: PartitionRecord,
): Query<void> {
  // The end offset is not stored, because it follows from the log.
  if (known !== undefined && !hasChanged(known, next)) {
    return;
  }
  const row = rowOf(next);
  yield known === undefined ? sql.insertPartitions([row]) : sql.updatePartition(row);
  if (known?.epochs !== next.epochs) {
    yield* saveEpochs(known?.epochs ?? [], next);
  }
}

function* readRecord(row: PartitionRow): Query<PartitionRecord> {
  const { partition, floor, currentEpoch } = row;
  const empty = emptyPartition(partition);
  const epochs = yield* select<PartitionState['epochs'][number]>(sql.readEpochs({ partition }));
  if (row.crc !== null && recordChecksum(row, epochs) !== row.crc) {
    throw damaged(partition);
  }
  const unfinished = unfinishedStates[row.installing];
  if (unfinished !== undefined) {
    return { ...empty, currentEpoch, unfinished };
  }
  const end = Math.max(floor, yield* readLogEnd(partition));
  const record = { ...empty, ...offsetsOf(row), currentEpoch, epochs, end };
  if (row.installing !== 0 || !isPossible(record)) {
    throw damaged(partition);
  }
  return record;
}

function damaged(partition: number): StorageError {
  return new StorageError(
    'corrupt',
    `the state of partition ${partition} contradicts its log or its checksum`,
  );
}

function isPossible({
  floor,
  end,
  epochs,
  newestCheckpoint = 0,
  currentEpoch,
}: PartitionRecord): boolean {
  const last = epochs.at(-1);
  return (
    floor <= newestCheckpoint &&
    newestCheckpoint <= end &&
    (last?.leaderEpoch ?? 0) <= currentEpoch &&
    (last?.startOffset ?? 0) <= end
  );
}

function hasChanged(a: PartitionRecord, b: PartitionRecord): boolean {
  return (
    a.floor !== b.floor ||
    a.epochs !== b.epochs ||
    a.currentEpoch !== b.currentEpoch ||
    a.unfinished !== b.unfinished ||
    a.newestCheckpoint !== b.newestCheckpoint ||
    a.previousCheckpoint !== b.previousCheckpoint
  );
}

function rowOf(record: PartitionRecord): PartitionRow {
  const {
    partition,
    floor,
    currentEpoch,
    unfinished,
    newestCheckpoint = null,
    previousCheckpoint = null,
  } = record;
  const installing = unfinishedStates.indexOf(unfinished);
  const row = { partition, floor, currentEpoch, installing, newestCheckpoint, previousCheckpoint };
  return { ...row, crc: recordChecksum(row, record.epochs) };
}

function recordChecksum(row: Omit<PartitionRow, 'crc'>, epochs: PartitionState['epochs']): number {
  const { floor, currentEpoch, installing, newestCheckpoint, previousCheckpoint, partition } = row;
  const offsets = [
    floor,
    currentEpoch,
    installing,
    newestCheckpoint ?? -1,
    previousCheckpoint ?? -1,
    partition,
  ];
  const epochStarts = epochs.flatMap(({ leaderEpoch, startOffset }) => [leaderEpoch, startOffset]);
  return rowChecksum([...offsets, ...epochStarts], new Uint8Array(0));
}

function* saveEpochs(
  known: PartitionRecord['epochs'],
  { partition, epochs }: PartitionRecord,
): Query<void> {
  const kept = new Set(epochs.map(({ leaderEpoch }) => leaderEpoch));
  for (const { leaderEpoch } of known) {
    if (kept.has(leaderEpoch)) {
      continue;
    }
    yield sql.deleteEpoch({ partition, leaderEpoch });
  }
  const stored = new Set(known.map(({ leaderEpoch }) => leaderEpoch));
  const added = epochs.filter(({ leaderEpoch }) => !stored.has(leaderEpoch));
  yield sql.insertEpochs(added.map((epoch) => ({ ...epoch, partition })));
}
