import type { CheckpointPart, IndexBlock, StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import type { Fold, FoldPart } from '../../core/log/fold.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';

/** The contents of a checkpoint: the state of the fold at `offset`, captured at one instant. */
export interface CheckpointPlan {
  readonly offset: number;
  readonly header: Uint8Array;
  readonly parts: readonly FoldPart[];
  readonly blocks: readonly IndexBlock[];
}

/** Limits of one checkpoint transaction. It should take a few milliseconds, because appends wait for it. */
const sliceParts = 500;
const sliceBytes = 512 * 1024;

/** Captures a checkpoint. `blocks` index the messages since the last one. */
export function planCheckpoint(log: PartitionLog<Fold>, blocks: readonly IndexBlock[]): CheckpointPlan {
  const stored = new Map(blocks.map(({ group, lastOffset }) => [group, lastOffset + 1]));
  const parts = log.fold.takeDirtyParts(stored);
  return { offset: log.highWatermark, header: log.checkpointHeader(), parts, blocks };
}

export async function writeCheckpoint(storage: StorageAdapter, partition: number, plan: CheckpointPlan): Promise<void> {
  for (const parts of slices<CheckpointPart>(plan.parts, (part) => part.state?.length ?? 0)) {
    await storage.saveCheckpointSlice(partition, plan.offset, parts, []);
  }
  for (const blocks of slices(plan.blocks, (block) => block.offsets.length)) {
    await storage.saveCheckpointSlice(partition, plan.offset, [], blocks);
  }
  await storage.completeCheckpoint(partition, plan.offset, plan.header);
}

function* slices<T>(items: readonly T[], size: (item: T) => number): Generator<T[]> {
  let slice: T[] = [];
  let bytes = 0;
  for (const item of items) {
    slice.push(item);
    bytes += size(item);
    if (slice.length < sliceParts && bytes < sliceBytes) continue;
    yield slice;
    slice = [];
    bytes = 0;
  }
  if (slice.length > 0) yield slice;
}
