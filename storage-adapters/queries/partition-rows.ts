import { emptyPartition, type PartitionRecord, partitionStates } from '../partition-rules.ts';
import { rowChecksum, type StoredChecksum } from '../row-checksum.ts';
import { type PartitionState, StorageError } from '../storage-adapter.ts';
import { execute, insertAll, type Query, select, selectFirst } from './query.ts';

interface PartitionRow {
  readonly partition: number;
  readonly floor: number;
  readonly currentEpoch: number;
  readonly installing: number;
  readonly newestCheckpoint: number | null;
  readonly previousCheckpoint: number | null;
  /**
   * Checksum of a partition's stored metadata. A flipped bit could otherwise empty the partition or lower its epoch.
   */
  readonly crc: StoredChecksum;
}

const columns = `partition_id as "partition", floor_offset as "floor", current_epoch as "currentEpoch", installing,
  newest_checkpoint as "newestCheckpoint", previous_checkpoint as "previousCheckpoint", crc`;

/** The meanings of 0, 1 and 2 in the column `installing`, which was named before removals existed. */
const unfinishedStates = [undefined, 'installation', 'removal'] as const;

/** Reads the metadata of all stored partitions. Throws `corrupt` for a state that no operation can produce. */
export function* readPartitions(): Query<PartitionRecord[]> {
  const records: PartitionRecord[] = [];
  for (const row of yield* select<PartitionRow>(`select ${columns} from partitions order by partition_id`)) {
    records.push(yield* readRecord(row));
  }
  return records;
}

export function* readState(partition: number): Query<PartitionState | undefined> {
  const row = yield* selectFirst<PartitionRow>(`select ${columns} from partitions where partition_id = ?`, partition);
  return row === undefined ? undefined : partitionStates([yield* readRecord(row)])[0];
}

/** The offset after the last entry in the log, 0 when there is none. */
export function* readLogEnd(partition: number): Query<number> {
  const row = yield* selectFirst<{ last: number }>(
    'select last_offset as "last" from log_segments where partition_id = ? order by last_offset desc limit 1',
    partition,
  );
  return row === undefined ? 0 : row.last + 1;
}

/** The offset up to which a partition's log is pruned, and the offsets of its last two checkpoints. */
type PartitionMarks = Pick<PartitionRecord, 'floor' | 'newestCheckpoint' | 'previousCheckpoint'>;

/** Reads a partition's pruning and checkpoint offsets. Undefined if it is missing, or being installed or removed. */
export function* readMarks(partition: number): Query<PartitionMarks | undefined> {
  const row = yield* selectFirst<PartitionRow>(`select ${columns} from partitions where partition_id = ?`, partition);
  return row?.installing === 0 ? marksOf(row) : undefined;
}

function marksOf(row: PartitionRow): PartitionMarks {
  return {
    floor: row.floor,
    newestCheckpoint: row.newestCheckpoint ?? undefined,
    previousCheckpoint: row.previousCheckpoint ?? undefined,
  };
}

/** Saves a partition's metadata `next` if it differs from the stored version, `known`. */
export function* savePartition(known: PartitionRecord | undefined, next: PartitionRecord): Query<void> {
  // The end offset is not stored, because it follows from the log.
  if (known !== undefined && !hasChanged(known, next)) return;
  const values = recordValues(next);
  yield* execute(known === undefined ? insertRecord : updateRecord, recordChecksum(values, next.epochs), ...values);
  if (known?.epochs !== next.epochs) yield* saveEpochs(known?.epochs ?? [], next);
}

function* readRecord(row: PartitionRow): Query<PartitionRecord> {
  const { partition, floor, currentEpoch } = row;
  const empty = emptyPartition(partition);
  const epochs = yield* select<PartitionState['epochs'][number]>(
    `select leader_epoch as "leaderEpoch", start_offset as "startOffset" from epochs
      where partition_id = ? order by leader_epoch`,
    partition,
  );
  const marks = [floor, currentEpoch, row.installing, row.newestCheckpoint, row.previousCheckpoint, partition];
  if (row.crc !== null && recordChecksum(marks, epochs) !== row.crc) throw damaged(partition);
  const unfinished = unfinishedStates[row.installing];
  if (unfinished !== undefined) return { ...empty, currentEpoch, unfinished };
  const end = Math.max(floor, yield* readLogEnd(partition));
  const record = { ...empty, ...marksOf(row), currentEpoch, epochs, end };
  if (row.installing !== 0 || !isPossible(record)) throw damaged(partition);
  return record;
}

function damaged(partition: number): StorageError {
  return new StorageError('corrupt', `the state of partition ${partition} contradicts its log or its checksum`);
}

function isPossible({ floor, end, epochs, newestCheckpoint = 0, currentEpoch }: PartitionRecord): boolean {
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

const insertRecord = `insert into partitions
  (crc, floor_offset, current_epoch, installing, newest_checkpoint, previous_checkpoint, partition_id)
  values (?, ?, ?, ?, ?, ?, ?)`;
const updateRecord = `update partitions
  set crc = ?, floor_offset = ?, current_epoch = ?, installing = ?, newest_checkpoint = ?, previous_checkpoint = ?
  where partition_id = ?`;

function recordValues(record: PartitionRecord) {
  const { partition, floor, currentEpoch, unfinished, newestCheckpoint, previousCheckpoint } = record;
  const installing = unfinishedStates.indexOf(unfinished);
  return [floor, currentEpoch, installing, newestCheckpoint ?? null, previousCheckpoint ?? null, partition];
}

function recordChecksum(marks: readonly (number | null)[], epochs: PartitionState['epochs']): number {
  const history = epochs.flatMap(({ leaderEpoch, startOffset }) => [leaderEpoch, startOffset]);
  return rowChecksum([...marks.map((mark) => mark ?? -1), ...history], new Uint8Array(0));
}

function* saveEpochs(known: PartitionRecord['epochs'], { partition, epochs }: PartitionRecord): Query<void> {
  const kept = new Set(epochs.map(({ leaderEpoch }) => leaderEpoch));
  for (const { leaderEpoch } of known) {
    if (kept.has(leaderEpoch)) continue;
    yield* execute('delete from epochs where partition_id = ? and leader_epoch = ?', partition, leaderEpoch);
  }
  const stored = new Set(known.map(({ leaderEpoch }) => leaderEpoch));
  const added = epochs.filter(({ leaderEpoch }) => !stored.has(leaderEpoch));
  const rows = added.map(({ leaderEpoch, startOffset }) => [partition, leaderEpoch, startOffset]);
  yield* insertAll('epochs (partition_id, leader_epoch, start_offset)', rows);
}
