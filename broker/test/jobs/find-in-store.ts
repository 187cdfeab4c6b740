import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import { findJob } from '../../runtime/messages/find-job.ts';
import type { QuerySource } from '../../runtime/queries/query-source.ts';
import { TimeSlicer } from '../../runtime/queries/time-sliced-reader.ts';

/**
 * Runs the query of `find` against a test leader whose store has pruned all that it may. Returns
 * the job's offset. With `isFirst`, the query knows nothing of earlier ones.
 */
export async function findInStore(
  leader: OneQueueLeader,
  dedupId: string,
  isFirst = false,
): Promise<number | undefined> {
  const rowsAt = (offsets: readonly number[]) =>
    offsets
      .filter((offset) => leader.isKept(offset))
      .map((offset) => ({ offset, bytes: leader.rows[offset]! }));
  const storage = {
    readOffsets: async (_partition: number, offsets: readonly number[]) => rowsAt(offsets),
    readBlocks: async (
      _partition: number,
      _group: number,
      _lane: number,
      from: number,
      limit: number,
    ) => leader.indexBlocks.filter(({ lastOffset }) => lastOffset >= from).slice(0, limit),
    readStreams: async (_partition: number, from: number, until: number) =>
      rowsAt([...leader.rows.keys()].slice(from, until)).map(({ offset, bytes }) => {
        return { offset, stream: Entry.decode(bytes).message?.stream ?? 0 };
      }),
  };
  const { partition } = leader;
  const source = {
    partition: 1,
    log: partition.log,
    leader: isFirst ? undefined : partition,
    storage,
    timeSlicer: new TimeSlicer(),
    isStillLeader: () => true,
  };
  const { offset } = await findJob(source as unknown as QuerySource, {
    type: 'job',
    group: 1,
    dedupId,
  });
  return offset;
}
