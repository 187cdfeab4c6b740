import type {
  Checkpoint,
  IndexBlock,
  LogRow,
  PartitionState,
  ReadLimit,
  SnapshotManifest,
} from '../storage-adapter.ts';
import { loadCheckpoint, readBlocks } from './checkpoint-rows.ts';
import { readState } from './partition-rows.ts';
import type { Query } from './query.ts';
import { readOffsets, readRange, readRetained, readStreams, summarizeRows } from './read-log.ts';
import { SegmentsAhead } from './segments-ahead.ts';

/** The arguments and result of each kind of read. They are plain data, because they may go to another thread. */
export interface Reads {
  readonly state: { ask: object; answer: PartitionState | undefined };
  readonly range: { ask: { from: number; until: number; limit: ReadLimit }; answer: LogRow[] };
  readonly offsets: { ask: { offsets: readonly number[]; limit: ReadLimit }; answer: LogRow[] };
  readonly retained: { ask: { from: number; limit: ReadLimit }; answer: LogRow[] };
  readonly streams: {
    ask: { from: number; until: number; rows: number };
    answer: { offset: number; stream: number }[];
  };
  readonly summary: { ask: { from: number; until: number }; answer: SnapshotManifest['retained'] };
  readonly checkpoint: { ask: { which: 'newest' | 'previous' }; answer: Checkpoint | undefined };
  readonly blocks: {
    ask: { group: number; lane: number; from: number; limit: number };
    answer: IndexBlock[];
  };
}

export type ReadKind = keyof Reads;
export type ReadOperation = {
  [Kind in ReadKind]: { readonly kind: Kind; readonly partition: number } & Readonly<Reads[Kind]['ask']>;
}[ReadKind];
export type ReadOperationOf<Kind extends ReadKind> = Extract<ReadOperation, { kind: Kind }>;

/** The statements of one read transaction. */
export function performRead(operation: ReadOperation): Query<Reads[ReadKind]['answer']> {
  const { partition } = operation;
  switch (operation.kind) {
    case 'state':
      return readState(partition);
    case 'range':
      return readRange(partition, operation);
    case 'offsets':
      return readOffsets(partition, operation);
    case 'retained':
      return readRetained(partition, operation.from, operation.limit);
    case 'streams':
      return readStreams(partition, operation.from, operation.until, operation.rows);
    case 'summary':
      return summarizeRows(partition, operation.from, operation.until);
    case 'checkpoint':
      return loadCheckpoint(partition, operation.which);
    case 'blocks':
      return readBlocks(partition, operation.group, operation.lane, operation.from, operation.limit);
  }
}

/** `performRead` for database servers: it reads segments ahead to save round trips. */
export function performReadAhead(operation: ReadOperation): Query<Reads[ReadKind]['answer']> {
  const { kind, partition } = operation;
  if (kind !== 'range' && kind !== 'offsets') return performRead(operation);
  const ahead = new SegmentsAhead(partition, operation);
  const find = (offset: number) => ahead.reaching(offset);
  return kind === 'range' ? readRange(partition, operation, find) : readOffsets(partition, operation, find);
}
