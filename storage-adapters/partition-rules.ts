import { crc32 } from 'node:zlib';
import type {
  AppendBatch,
  Checkpoint,
  LogRow,
  PartitionState,
  PruneSlice,
  ReadLimit,
  SnapshotManifest,
} from './storage-adapter.ts';
import { StorageError } from './storage-adapter.ts';

/**
 * A partition's metadata in a store: log offsets, epochs, checkpoints and unfinished work. The pure
 * `after…` functions return it as it is after an operation, or throw `invalid`. Adapters keep the
 * result once committed.
 *
 * Invariant: floor (end of the pruned range) ≤ newest checkpoint ≤ log end. Without a checkpoint
 * the floor is 0.
 */
export interface PartitionRecord extends PartitionState {
  /**
   * The snapshot installation or removal in progress. The partition counts as empty and takes only
   * snapshot rows.
   */
  readonly unfinished: 'installation' | 'removal' | undefined;
  /** Offset of the newest complete checkpoint. */
  readonly newestCheckpoint: number | undefined;
  readonly previousCheckpoint: number | undefined;
  /**
   * The log offset of the one partly saved checkpoint, if any. It is always above the newest
   * complete one.
   */
  readonly pendingCheckpoint: number | undefined;
  /** The number of log entries received so far for the snapshot that is being installed. */
  readonly installedRows: number;
  readonly installedEnd: number;
}

export function emptyPartition(partition: number): PartitionRecord {
  return {
    partition,
    floor: 0,
    end: 0,
    currentEpoch: 0,
    epochs: [],
    unfinished: undefined,
    newestCheckpoint: undefined,
    previousCheckpoint: undefined,
    pendingCheckpoint: undefined,
    installedRows: 0,
    installedEnd: 0,
  };
}

/**
 * The partitions that `open` reports: all that have entries or a leader epoch, in ascending order.
 */
export function partitionStates(records: Iterable<PartitionRecord>): PartitionState[] {
  return [...records]
    .filter(({ end, currentEpoch }) => end > 0 || currentEpoch > 0)
    .map(({ partition, floor, end, currentEpoch, epochs }) => ({
      partition,
      floor,
      end,
      currentEpoch,
      epochs,
    }))
    .sort((a, b) => a.partition - b.partition);
}

export type BatchPlace = Pick<AppendBatch, 'baseOffset' | 'leaderEpoch'> & {
  readonly count: number;
};

export function afterAppend(record: PartitionRecord, batch: BatchPlace): PartitionRecord {
  const { partition, end, currentEpoch } = record;
  refuseUnfinished(record);
  if (batch.baseOffset !== end) {
    throw invalid(
      `partition ${partition} ends at ${end}; a batch that begins at ${batch.baseOffset} does not fit`,
    );
  }
  // Compare with the last entry, not with currentEpoch: a follower that truncated its entries of
  // epoch 3 may then receive entries of epoch 2.
  const last = record.epochs.at(-1)?.leaderEpoch ?? -1;
  if (batch.leaderEpoch < last && batch.count > 0) {
    throw invalid(
      `leader epochs ascend; ${batch.leaderEpoch} cannot follow ${last} in partition ${partition}`,
    );
  }
  return {
    ...record,
    end: end + batch.count,
    currentEpoch: Math.max(currentEpoch, batch.leaderEpoch),
    epochs:
      batch.leaderEpoch > last && batch.count > 0
        ? [...record.epochs, { leaderEpoch: batch.leaderEpoch, startOffset: end }]
        : record.epochs,
  };
}

export function afterTruncate(record: PartitionRecord, end: number): PartitionRecord {
  checkInteger('end', end);
  // Truncating to 0 cancels a snapshot installation.
  if (record.unfinished === 'installation' && end === 0) {
    return afterRemoval(record);
  }
  refuseUnfinished(record);
  const kept = Math.max(record.floor, record.newestCheckpoint ?? 0);
  if (end < kept) {
    throw invalid(
      `partition ${record.partition} cannot be cut at ${end}: below ${kept} it is committed`,
    );
  }
  if (end >= record.end) {
    return record;
  }
  return {
    ...record,
    end,
    epochs: record.epochs.filter((epoch) => epoch.startOffset < end),
    pendingCheckpoint: (record.pendingCheckpoint ?? 0) > end ? undefined : record.pendingCheckpoint,
  };
}

export function afterCheckpointSlice(record: PartitionRecord, offset: number): PartitionRecord {
  refuseUnfinished(record);
  checkInteger('offset', offset);
  const { partition, newestCheckpoint = -1, end } = record;
  if (offset <= newestCheckpoint || offset > end) {
    throw invalid(
      `a checkpoint of partition ${partition} must lie above ${newestCheckpoint} and at most at ${end}, not at ${offset}`,
    );
  }
  return { ...record, pendingCheckpoint: offset };
}

export function afterCheckpoint(record: PartitionRecord, offset: number): PartitionRecord {
  const { newestCheckpoint } = afterCheckpointSlice(record, offset);
  return {
    ...record,
    newestCheckpoint: offset,
    previousCheckpoint: newestCheckpoint,
    pendingCheckpoint: undefined,
  };
}

export function afterPrune(record: PartitionRecord, slice: PruneSlice): PartitionRecord {
  refuseUnfinished(record);
  const floor = slice.floor ?? record.floor;
  checkInteger('floor', floor);
  if (floor < record.floor) {
    throw invalid(`the floor of partition ${record.partition} never falls`);
  }
  if (floor > (record.newestCheckpoint ?? 0)) {
    throw invalid(`the floor of partition ${record.partition} cannot pass its newest checkpoint`);
  }
  for (const offset of slice.rows) {
    checkInteger('offset', offset);
    if (offset >= floor) {
      throw invalid(`offset ${offset} of partition ${record.partition} is not below the floor`);
    }
  }
  return { ...record, floor };
}

/**
 * A partition's metadata after its data is deleted. The leader epoch stays, to keep refusing older
 * leaders.
 */
export function afterRemoval({ partition, currentEpoch }: PartitionRecord): PartitionRecord {
  return { ...emptyPartition(partition), currentEpoch };
}

export function afterBeginRemoval(record: PartitionRecord): PartitionRecord {
  return { ...afterRemoval(record), unfinished: 'removal' };
}

export function afterBeginInstall(record: PartitionRecord): PartitionRecord {
  return { ...afterRemoval(record), unfinished: 'installation' };
}

export function afterInstallRows(
  record: PartitionRecord,
  rows: readonly LogRow[],
): PartitionRecord {
  refuseUnlessInstalling(record);
  let installedEnd = record.installedEnd;
  for (const row of rows) {
    checkInteger('offset', row.offset);
    checkInteger('leaderEpoch', row.leaderEpoch);
    checkInteger('stream', row.stream);
    if (row.offset < installedEnd) {
      throw invalid(`snapshot rows ascend; ${row.offset} comes after ${installedEnd - 1}`);
    }
    if (crc32(row.bytes) !== row.crc) {
      throw invalid(`snapshot row ${row.offset} does not match its checksum`);
    }
    installedEnd = row.offset + 1;
  }
  return { ...record, installedEnd, installedRows: record.installedRows + rows.length };
}

/** Totals of the log entries received for a snapshot, to compare with the sender's manifest. */
export interface InstalledRows {
  readonly retained: SnapshotManifest['retained'];
  readonly complete: number;
}

export function afterFinishInstall(
  record: PartitionRecord,
  manifest: SnapshotManifest,
  checkpoint: Checkpoint,
  found: InstalledRows,
): PartitionRecord {
  refuseUnlessInstalling(record);
  checkManifest(manifest, checkpoint);
  const { rows, bytes, checksum } = manifest.retained;
  const fits =
    found.retained.rows === rows &&
    found.retained.bytes === bytes &&
    found.retained.checksum === checksum &&
    found.complete === manifest.end - manifest.floor &&
    found.retained.rows + found.complete === record.installedRows;
  if (!fits) {
    throw invalid(
      `the rows received for partition ${record.partition} do not match the snapshot's manifest`,
    );
  }
  return {
    ...emptyPartition(record.partition),
    floor: manifest.floor,
    end: manifest.end,
    currentEpoch: Math.max(record.currentEpoch, manifest.currentEpoch),
    epochs: manifest.epochs,
    newestCheckpoint: checkpoint.offset,
  };
}

export function checkBatch(batch: AppendBatch): void {
  const { length } = batch.entries;
  checkPartition(batch.partition);
  checkInteger('leaderEpoch', batch.leaderEpoch);
  if (batch.streams.length !== length || batch.crcs.length !== length) {
    throw invalid('a batch has one stream and one crc for each entry');
  }
}

export function checkPartition(partition: number): void {
  checkInteger('partition', partition);
}

export function checkRange(from: number, until: number): void {
  checkInteger('from', from);
  checkInteger('until', until);
}

export function checkLimit(limit: ReadLimit): void {
  checkInteger('limit.rows', limit.rows);
  checkInteger('limit.bytes', limit.bytes);
  if (limit.rows === 0) {
    throw invalid('limit.rows must be at least 1');
  }
}

export function checkAscending(offsets: readonly number[]): void {
  let previous = -1;
  for (const offset of offsets) {
    checkInteger('offset', offset);
    if (offset <= previous) {
      throw invalid('offsets must ascend');
    }
    previous = offset;
  }
}

export function checkInteger(name: string, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw invalid(`${name} must be a whole number, not ${value}`);
  }
}

export function invalid(message: string): StorageError {
  return new StorageError('invalid', message);
}

export function checkManifest(manifest: SnapshotManifest, checkpoint: Checkpoint): void {
  checkInteger('floor', manifest.floor);
  checkInteger('end', manifest.end);
  checkInteger('currentEpoch', manifest.currentEpoch);
  checkInteger('checkpoint', checkpoint.offset);
  if (manifest.floor > checkpoint.offset || checkpoint.offset > manifest.end) {
    throw invalid('in a snapshot floor ≤ checkpoint ≤ end');
  }
}

function refuseUnfinished({ partition, unfinished }: PartitionRecord): void {
  if (unfinished === 'installation') {
    throw invalid(`a snapshot is being installed in partition ${partition}`);
  }
  if (unfinished === 'removal') {
    throw invalid(`partition ${partition} is being removed`);
  }
}

function refuseUnlessInstalling(record: PartitionRecord): void {
  if (record.unfinished !== 'installation') {
    throw invalid(`no snapshot is being installed in partition ${record.partition}`);
  }
}
