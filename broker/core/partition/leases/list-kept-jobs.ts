// How an ack gets the facts of its jobs, which must outlast their messages (kept-results.ts).
//
// A lease carries these facts only in a queue that is known to keep results or ids, so other jobs
// cost nothing. The facts are missing for the first results of a queue, and for a lease of an
// earlier leader. The request then waits while the leader reads its messages once more.
import { keptResultsLevel } from '../../../../proto/log/feature-level.ts';
import type { IKeptJob } from '../../../../proto/log/protobuf-types.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { keptJobOf } from '../../results/kept-job.ts';
import type { LeaderContext } from '../leader-context.ts';

/** Whether the ack of a message must list it in `Settled.kept`. */
export function mustListJob(
  leader: LeaderContext,
  group: DeliveryGroup,
  offset: number,
  hasResult: boolean,
): boolean {
  const { keepAckedIds } = group.definition;
  const isKept = hasResult || (keepAckedIds && group.uniqueJobIds?.get(offset) !== undefined);
  return Boolean(isKept) && isLevelReached(leader, group);
}

/** The node's catalog may lag behind the partition, whose state then proves the level. */
function isLevelReached({ state, catalog }: LeaderContext, { definition }: DeliveryGroup): boolean {
  if (state.results.created > 0 || definition.keepResultsMs !== undefined) {
    return true;
  }
  return catalog === undefined || catalog().state.featureLevel >= keptResultsLevel;
}

/**
 * Reads the facts of a queue's messages for a request, which is refused if leadership is lost
 * meanwhile. A message that has ended and was pruned gets empty facts.
 */
export function readKeptJobs(
  leader: LeaderContext,
  request: { readonly id: number; readonly group: number },
  offsets: readonly number[],
  done: (jobAt: (offset: number) => IKeptJob) => void,
): void {
  leader.entryReadQueue.read(request.group, {
    offsets: [...new Set(offsets)].sort((a, b) => a - b),
    pick: ({ message, timestamp }) => keptJobOf(0, message ?? {}, timestamp ?? 0),
    done: (found) => done((offset) => ({ ...found.get(offset), offset })),
    aborted: () => leader.refuse(request.id, 'partition_unavailable'),
  });
}
