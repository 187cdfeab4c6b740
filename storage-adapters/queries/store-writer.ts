import { sql } from '../generated/sql.ts';
import {
  headsChecksum,
  type LogSegment,
  type PackedBatches,
  packRows,
  SegmentHeadsReader,
  SegmentReader,
  type StoredHeads,
  type StoredSegment,
  segmentBytesOf,
  unpackBatches,
} from '../log-segment.ts';
import {
  afterAppend,
  afterBeginInstall,
  afterBeginRemoval,
  afterCheckpoint,
  afterCheckpointSlice,
  afterFinishInstall,
  afterInstallRows,
  afterPrune,
  afterRemoval,
  afterTruncate,
  emptyPartition,
  type InstalledRows,
  type PartitionRecord,
  partitionStates,
} from '../partition-rules.ts';
import type {
  Checkpoint,
  CheckpointPart,
  IndexBlock,
  LogRow,
  PruneSlice,
  SnapshotManifest,
  StorageIdentity,
} from '../storage-adapter.ts';
import { HeadsPrefetcher, visitSegments } from './batched-segment-reads.ts';
import {
  deleteIncomplete,
  deleteSuperseded,
  insertHeader,
  insertSlice,
  pruneBlocks,
} from './checkpoint-rows.ts';
import { guardBootSequence, type NodeIdentity } from './node-row.ts';
import { readLogEnd, savePartition } from './partition-rows.ts';
import { type Query, select, selectFirst } from './query.ts';
import { selectSegment } from './read-operation.ts';

/** The most bytes that one transaction prunes. All other writes wait for it. */
export const pruneBytesMax = 2 * 1024 * 1024;
/** A smaller segment counts as this many bytes, because it takes about as long to delete. */
const segmentBytesMin = 4 * 1024;

/** Turns store writes into SQL statements, and caches each partition's committed metadata. */
export class StoreWriter {
  /** The most bytes that the next transaction prunes. */
  pruneBytes = pruneBytesMax;
  readonly #node: NodeIdentity;
  readonly #records: Map<number, PartitionRecord>;
  /** The partitions whose snapshot or removal an earlier process has left unfinished. */
  readonly #leftovers: Set<number>;

  constructor(node: NodeIdentity, records: readonly PartitionRecord[]) {
    this.#node = node;
    this.#records = new Map(records.map((record) => [record.partition, record]));
    const unfinished = records.filter((record) => record.unfinished !== undefined);
    this.#leftovers = new Set(unfinished.map(({ partition }) => partition));
  }

  get partitions(): Iterable<number> {
    return this.#records.keys();
  }

  get hasLeftovers(): boolean {
    return this.#leftovers.size > 0;
  }

  /** Whether a write deletes rows in bulk. */
  isDeletion(operation: WriteOperation): boolean {
    // Truncating an unfinished partition removes it.
    if (operation.kind === 'truncate') {
      return this.#records.get(operation.partition)?.unfinished !== undefined;
    }
    return deletingKinds.has(operation.kind);
  }

  /** Whether a write must wait until `dropLeftover` has emptied its partition. */
  meetsLeftover(operation: WriteOperation): boolean {
    if (!this.hasLeftovers) {
      return false;
    }
    const targets = operation.kind === 'append' ? unpackBatches(operation.packed) : [operation];
    return targets.some((target) => 'partition' in target && this.#leftovers.has(target.partition));
  }

  get identity(): StorageIdentity {
    return { ...this.#node, partitions: partitionStates(this.#records.values()) };
  }

  /**
   * The statements of one write. `guard` checks that no other process has opened the store since
   * this one.
   */
  *write(
    operation: WriteOperation,
    guard = guardBootSequence(this.#node.bootSequence),
  ): Query<WriteResult> {
    yield* guard;

    if (operation.kind === 'append') {
      return yield* append(this.#records, operation.packed);
    }

    if (operation.kind === 'renewStorageId' || operation.kind === 'forgetOlderBoots') {
      // The newest recorded start is this process, because no older one can write.
      yield operation.kind === 'forgetOlderBoots'
        ? sql.deleteOlderBoots()
        : sql.setStorageId(operation);
      return { records: [] };
    }

    const known = this.#records.get(operation.partition);
    const before = known ?? emptyPartition(operation.partition);
    const { record, ...rest } = yield* onPartition(before, operation, this.pruneBytes);
    yield* savePartition(known, record);
    return { records: [record], ...rest };
  }

  /**
   * Updates the cached partition metadata with a write's result. Call it after the transaction has
   * committed.
   */
  keep({ records }: WriteResult): void {
    for (const record of records) {
      this.#records.set(record.partition, record);
      if (record.unfinished === undefined) {
        this.#leftovers.delete(record.partition);
      }
    }
  }

  /** Checks after a rollback that each log still ends where it did before. */
  *endsAsKnown(): Query<boolean> {
    for (const { partition, floor, end, unfinished } of this.#records.values()) {
      if (unfinished !== undefined) {
        continue;
      }

      const storedEnd = yield* readLogEnd(partition);
      if (Math.max(floor, storedEnd) !== end) {
        return false;
      }
    }
    return true;
  }

  /** Deletes one batch of the rows that an interrupted snapshot or removal has left. */
  *dropLeftover(guard = guardBootSequence(this.#node.bootSequence)): Query<WriteResult> {
    yield* guard;

    const [partition] = this.#leftovers;
    const record = this.#records.get(partition!)!;
    const { record: next } = yield* removeSlice(record);
    yield* savePartition(record, next);
    return { records: [next] };
  }

  /** Deletes the rows that interrupted checkpoints have left. */
  *dropIncompleteCheckpoints(guard = guardBootSequence(this.#node.bootSequence)): Query<void> {
    yield* guard;
    for (const record of this.#records.values()) {
      yield* deleteIncomplete(record, undefined);
    }
  }
}

const deletingKinds = new Set<WriteOperation['kind']>([
  'prune',
  'beginInstall',
  'continueInstall',
  'removePartition',
  'continueRemoval',
]);

/** A request to change the store. It is plain data, because it may go to another thread. */
export type WriteOperation =
  | { readonly kind: 'append'; readonly packed: PackedBatches }
  | NodeOperation
  | OnPartition<'truncate', { end: number }>
  | OnPartition<
      'saveCheckpointSlice',
      { offset: number; parts: readonly CheckpointPart[]; blocks: Blocks }
    >
  | OnPartition<'completeCheckpoint', { offset: number; header: Uint8Array }>
  | OnPartition<'prune', { slice: PruneSlice }>
  | OnPartition<'beginInstall' | 'continueInstall' | 'removePartition' | 'continueRemoval', object>
  | OnPartition<'installRows', { rows: readonly LogRow[] }>
  | OnPartition<
      'finishInstall',
      { manifest: SnapshotManifest; checkpoint: Checkpoint; blocks: Blocks; found: InstalledRows }
    >;

type NodeOperation =
  | { readonly kind: 'renewStorageId'; readonly storageId: string }
  | { readonly kind: 'forgetOlderBoots' };
type Blocks = readonly IndexBlock[];
type OnPartition<Kind extends string, Rest> = {
  readonly kind: Kind;
  readonly partition: number;
} & Readonly<Rest>;
type PartitionOperation = Exclude<WriteOperation, NodeOperation | { kind: 'append' }>;

type PartitionRecords = ReadonlyMap<number, PartitionRecord>;

export interface WriteResult {
  /** The new metadata of the written partitions. It is valid once the transaction has committed. */
  readonly records: readonly PartitionRecord[];
  /** The rest of a long operation, to run in the next transaction. */
  readonly continueWith?: WriteOperation;
}

interface PartitionWritten {
  readonly record: PartitionRecord;
  readonly continueWith?: WriteOperation;
}

function* append(records: PartitionRecords, packed: PackedBatches): Query<WriteResult> {
  const batches = unpackBatches(packed);

  const next = new Map<number, PartitionRecord>();
  for (const batch of batches) {
    const { partition } = batch;
    const record = next.get(partition) ?? records.get(partition) ?? emptyPartition(partition);
    next.set(partition, afterAppend(record, batch));
  }

  const rows = batches.flatMap(({ partition, segments }) =>
    segments.map((segment) => segmentRow(partition, segment)),
  );
  yield* insertSegments(rows);

  for (const record of next.values()) {
    yield* savePartition(records.get(record.partition), record);
  }
  return { records: [...next.values()] };
}

function* onPartition(
  record: PartitionRecord,
  operation: PartitionOperation,
  pruneBytes: number,
): Query<PartitionWritten> {
  switch (operation.kind) {
    case 'truncate':
      return yield* truncate(record, operation.end);
    case 'saveCheckpointSlice': {
      const next = afterCheckpointSlice(record, operation.offset);
      yield* deleteAbandoned(record, operation.offset);
      yield* insertSlice(record.partition, operation.offset, operation.parts, operation.blocks);
      return { record: next };
    }
    case 'completeCheckpoint': {
      const next = afterCheckpoint(record, operation.offset);
      yield* deleteAbandoned(record, operation.offset);
      yield* insertHeader(record.partition, operation.offset, operation.header);
      yield* deleteSuperseded(next);
      return { record: next };
    }
    case 'prune':
      return yield* prune(record, operation.slice, pruneBytes);
    case 'beginInstall':
      return {
        record: afterBeginInstall(record),
        continueWith: { ...operation, kind: 'continueInstall' },
      };
    case 'continueInstall': {
      const hasMore =
        record.unfinished === 'installation' && (yield* deleteSliceOfAll(record.partition));
      return { record, ...(hasMore && { continueWith: operation }) };
    }
    case 'installRows': {
      const next = afterInstallRows(record, operation.rows);
      yield* insertSegments(segmentRows(record.partition, operation.rows));
      return { record: next };
    }
    case 'finishInstall': {
      const { manifest, checkpoint, blocks, found, partition } = operation;
      const next = afterFinishInstall(record, manifest, checkpoint, found);
      yield* insertSlice(partition, checkpoint.offset, checkpoint.parts, blocks);
      yield* insertHeader(partition, checkpoint.offset, checkpoint.header);
      return { record: next };
    }
    case 'removePartition':
      return yield* removeSlice(afterBeginRemoval(record));
    case 'continueRemoval':
      return record.unfinished === 'removal' ? yield* removeSlice(record) : { record };
  }
}

function* truncate(record: PartitionRecord, end: number): Query<PartitionWritten> {
  const next = afterTruncate(record, end);
  if (record.unfinished !== undefined) {
    return yield* removeSlice(afterBeginRemoval(record));
  }

  if (end < record.end) {
    yield* deleteFrom(record.partition, end);
  }
  if (next.pendingCheckpoint !== record.pendingCheckpoint) {
    yield* deleteIncomplete(next, undefined);
  }
  return { record: next };
}

function* removeSlice(record: PartitionRecord): Query<PartitionWritten> {
  const { partition } = record;
  if (yield* deleteSliceOfAll(partition)) {
    return { record, continueWith: { kind: 'continueRemoval', partition } };
  }
  return { record: afterRemoval(record) };
}

/** Deletes the data of an unfinished checkpoint, unless it is the one at `offset`. */
function* deleteAbandoned(record: PartitionRecord, offset: number): Query<void> {
  const { pendingCheckpoint } = record;
  if (pendingCheckpoint !== undefined && pendingCheckpoint !== offset) {
    yield* deleteIncomplete(record, offset);
  }
}

function* prune(
  record: PartitionRecord,
  slice: PruneSlice,
  bytesMax: number,
): Query<PartitionWritten> {
  const next = afterPrune(record, slice);
  const rows = [...Float64Array.from(new Set(slice.rows)).sort()];
  const done = yield* deleteRows(record.partition, rows, bytesMax);

  if (done < rows.length) {
    // Raise the floor just past the deleted rows, because only rows below the floor may be missing.
    const deletedEnd = rows[done - 1]! + 1;
    const floor = Math.min(next.floor, Math.max(record.floor, deletedEnd));
    const rest = { ...slice, rows: rows.slice(done) };
    return {
      record: { ...record, floor },
      continueWith: { kind: 'prune', partition: record.partition, slice: rest },
    };
  }

  yield* pruneBlocks(record.partition, record.newestCheckpoint ?? -1, slice);
  return { record: next };
}

function segmentRows(partition: number, rows: readonly LogRow[]): StoredSegment[] {
  return packRows(rows).map((segment) => segmentRow(partition, segment));
}

function* insertSegments(segments: readonly StoredSegment[]): Query<void> {
  const { insert, rows } = sql.insertSegments(segments);
  yield { insert, rows, inserted: segments };
}

function* deleteFrom(partition: number, end: number): Query<void> {
  const straddling = yield* selectSegment(partition, end);
  if (straddling === undefined) {
    return;
  }
  // Later segments are not listed. They are few, and the reusable space only looks smaller for it.
  yield { ...sql.deleteSegmentsFrom({ partition, offset: end }), deleted: [straddling] };
  yield* insertSegments(keptOf(straddling, (offset) => offset < end));
}

/**
 * Deletes the entries at these ascending offsets and skips missing ones. Stops after `bytesMax` and
 * returns how many offsets are done. All selects come first, so the changes need no round trip of
 * their own.
 */
function* deleteRows(
  partition: number,
  offsets: readonly number[],
  bytesMax: number,
): Query<number> {
  const doomed = new Set(offsets);
  const segmentsMax = Math.ceil(bytesMax / segmentBytesMin);
  const ahead = new HeadsPrefetcher(
    partition,
    { offsets },
    { read: sql.readHeadsToPrune, segmentsMax },
  );
  const deleted: StoredHeads[] = [];
  /** The deleted segments that keep some of their entries. */
  const rewritten: StoredHeads[] = [];
  let at = 0;
  let bytes = 0;

  while (at < offsets.length && bytes < bytesMax) {
    const heads = yield* ahead.reaching(offsets[at]!);
    if (heads === undefined) {
      at = offsets.length;
      break;
    }

    const open = new SegmentHeadsReader(heads);
    const found = countIn(open, doomed);
    bytes += costOfDeleting(heads);
    while (at < offsets.length && offsets[at]! <= heads.lastOffset) {
      at += 1;
    }

    if (found > 0) {
      deleted.push(heads);
    }
    if (found > 0 && found < open.count) {
      rewritten.push(heads);
    }
  }

  const kept: StoredSegment[] = [];
  const isKept = (offset: number) => !doomed.has(offset);
  yield* visitSegments(rewritten, (segment) => kept.push(...keptOf(segment, isKept)));

  for (const run of adjacentRuns(deleted)) {
    yield* deleteSegments(partition, run);
  }
  yield* insertSegments(kept);
  return at;
}

/** Splits ascending segments into runs that leave no offset between two neighbours. */
function adjacentRuns(segments: readonly StoredHeads[]): StoredHeads[][] {
  const runs: StoredHeads[][] = [];
  for (const heads of segments) {
    const run = runs.at(-1);
    if (run?.at(-1)?.lastOffset === heads.firstOffset - 1) {
      run.push(heads);
    } else {
      runs.push([heads]);
    }
  }
  return runs;
}

const costOfDeleting = (heads: StoredHeads) => Math.max(segmentBytesMin, segmentBytesOf(heads));

function countIn(open: SegmentHeadsReader, offsets: ReadonlySet<number>): number {
  let count = 0;
  for (let i = 0; i < open.count; i++) {
    if (offsets.has(open.offsetAt(i))) {
      count += 1;
    }
  }
  return count;
}

/** Deletes adjacent log segments, given in ascending order. */
function* deleteSegments(partition: number, deleted: readonly StoredHeads[]): Query<void> {
  if (deleted.length === 0) {
    return;
  }

  const firstEnd = deleted[0]!.lastOffset;
  const lastEnd = deleted.at(-1)!.lastOffset;
  yield { ...sql.deleteSegmentsBetween({ partition, firstEnd, lastEnd }), deleted };
}

/** Packs the entries of a log segment for which `isKept` is true into new rows of the table. */
function keptOf(segment: StoredSegment, isKept: (offset: number) => boolean): StoredSegment[] {
  const open = new SegmentReader(segment);
  const rows: LogRow[] = [];
  for (let i = 0; i < open.count; i++) {
    if (isKept(open.offsetAt(i))) {
      rows.push(open.row(i));
    }
  }
  return segmentRows(segment.partition, rows);
}

function segmentRow(partition: number, segment: LogSegment): StoredSegment {
  const { firstOffset, lastOffset, leaderEpoch, heads, bodies } = segment;
  return {
    partition,
    firstOffset,
    lastOffset,
    leaderEpoch,
    heads,
    bodies,
    headsCrc: headsChecksum(partition, segment),
  };
}

/**
 * Table rows deleted per transaction when a partition is emptied. The number is low because rows
 * can be large.
 */
const rowsPerSlice = 100;

/**
 * Deletes the next batch of rows while a partition is emptied. Returns true if more may be left.
 */
function* deleteSliceOfAll(partition: number): Query<boolean> {
  if (yield* deleteFirstSegments(partition)) {
    return true;
  }

  for (const table of sql.emptyTables) {
    const last = yield* selectFirst<{ value: number }>(
      table.readValueAfter({ partition, rows: rowsPerSlice }),
    );
    if (last === undefined) {
      yield table.deleteAll({ partition });
      continue;
    }
    yield table.deleteUpTo({ partition, value: last.value });
    return true;
  }
  return false;
}

/** Deletes as many of a log's first segments as one transaction may. True if more may be left. */
function* deleteFirstSegments(partition: number): Query<boolean> {
  const found = yield* select<StoredHeads>(
    sql.readHeads.some({ partition, offset: 0, limit: rowsPerSlice }),
  );

  let count = 0;
  for (let bytes = 0; count < found.length && bytes < pruneBytesMax; count++) {
    bytes += costOfDeleting(found[count]!);
  }

  yield* deleteSegments(partition, found.slice(0, count));
  return count < found.length || count === rowsPerSlice;
}
