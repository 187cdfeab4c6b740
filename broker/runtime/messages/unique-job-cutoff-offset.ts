import { historyStartOf } from '../../core/log/history-start.ts';
import type { QueryOf } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { publishTimeOf } from '../queries/time-sliced-reader.ts';

/**
 * Finds the offset after the last unique job of a queue that was published before a time. 0 if
 * there is none. Dead letters count, because a redrive gives them their ids back. So do the acked
 * jobs whose ids are kept.
 */
export async function endOfOlderJobs(
  source: QuerySource,
  { group, before }: QueryOf<'endOfOlderJobs'>,
) {
  let low = 0;
  let high = source.log.highWatermark;
  // A bisection: the jobs below `low` are older, and the jobs from `high` on are not.
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const job = await firstDatedJob(source, group, middle, high);
    if (job !== undefined && job.publishedAt < before) {
      low = job.offset + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/** The first job in [from, below) that has a date. A job without an entry has just ended. */
async function firstDatedJob(source: QuerySource, group: number, from: number, below: number) {
  let offset = firstJobFrom(source, group, from);
  while (offset < below) {
    const kept = source.log.state.results.get(offset);
    const publishedAt = kept?.sentAt ?? (await publishTimeOf(source, offset));
    if (publishedAt) {
      return { offset, publishedAt };
    }
    offset = firstJobFrom(source, group, offset + 1);
  }
  return undefined;
}

function firstJobFrom(source: QuerySource, group: number, offset: number): number {
  const none = Number.POSITIVE_INFINITY;
  const { uniqueJobIds, dead, definition } = groupIn(source, group);
  const holder = uniqueJobIds?.firstFrom(offset) ?? none;

  const index = dead.indexFrom(offset);
  const letter = index < dead.count ? dead.offsetAt(index) : none;

  // The kept results of all queues share one index, so each of them stands in for a kept id.
  const { results, keptIds } = source.log.state;
  const keepsIds = definition.keepAckedIds && results.queues.has(group);
  const kept = (keepsIds ? results.firstFrom(offset)?.offset : undefined) ?? none;

  // The ids from below feature level 12 have no such index, so each entry of the history stands in.
  const older = keptIds.has(group) ? Math.max(offset, historyStartOf(source.log)) : none;
  return Math.min(holder, letter, kept, older);
}
