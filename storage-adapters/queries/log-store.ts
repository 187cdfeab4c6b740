import { afterRemoval, type PartitionRecord, partitionStates } from '../partition-rules.ts';
import type { StorageIdentity } from '../storage-adapter.ts';
import { deleteIncomplete } from './checkpoint-rows.ts';
import { deleteSliceOfAll } from './empty-partition.ts';
import { guardBootSequence, type NodeIdentity } from './node-row.ts';
import { readLogEnd, savePartition } from './partition-rows.ts';
import type { Query } from './query.ts';
import { performWrite, type WriteOperation, type Written } from './write-operation.ts';

/** Turns write operations into statements, and keeps the committed record of each partition in memory. */
export class LogStore {
  readonly #node: NodeIdentity;
  readonly #records: Map<number, PartitionRecord>;

  constructor(node: NodeIdentity, records: readonly PartitionRecord[]) {
    this.#node = node;
    this.#records = new Map(records.map((record) => [record.partition, record]));
  }

  get identity(): StorageIdentity {
    return { ...this.#node, partitions: partitionStates(this.#records.values()) };
  }

  /** The statements of one write. `guard` checks that no other process has opened the store since this one. */
  *write(operation: WriteOperation, guard = guardBootSequence(this.#node.bootSequence)): Query<Written> {
    yield* guard;
    return yield* performWrite(this.#records, operation);
  }

  /** Keeps the result of `write` or `dropUnfinished`. Call it after the transaction has committed. */
  keep({ records }: Written): void {
    for (const record of records) this.#records.set(record.partition, record);
  }

  /** Checks after a rollback that each log still ends where it did before. */
  *endsAsKnown(): Query<boolean> {
    for (const { partition, floor, end, unfinished } of this.#records.values()) {
      if (unfinished === undefined && Math.max(floor, yield* readLogEnd(partition)) !== end) return false;
    }
    return true;
  }

  /** Drops one slice of a snapshot, removal or checkpoint that a crash interrupted. Returns undefined when done. */
  *dropUnfinished(guard = guardBootSequence(this.#node.bootSequence)): Query<Written | undefined> {
    yield* guard;
    for (const record of this.#records.values()) {
      if (record.unfinished !== undefined) return yield* emptySlice(record);
    }
    for (const record of this.#records.values()) yield* deleteIncomplete(record, undefined);
    return undefined;
  }
}

function* emptySlice(record: PartitionRecord): Query<Written> {
  if (yield* deleteSliceOfAll(record.partition)) return { records: [] };
  const emptied = afterRemoval(record);
  yield* savePartition(record, emptied);
  return { records: [emptied] };
}
