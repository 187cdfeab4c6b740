import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { publishTimeOf } from '../queries/paced-reader.ts';
import type { QueryOf } from '../queries/partition-query.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';

/**
 * Finds the offset after the last unique job of a queue that was published before a time. 0 if
 * there is none. Dead letters count, because a redrive gives them their ids back.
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
    const job = firstJobFrom(groupIn(source, group), middle);
    const publishedAt = job < high ? await publishTimeOf(source, job) : before;
    // A job without an entry has just ended. The next round looks at its successor.
    if (publishedAt === undefined && firstJobFrom(groupIn(source, group), job) !== job) {
      continue;
    }
    if ((publishedAt ?? 0) < before) {
      low = job + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

function firstJobFrom({ uniqueIds, dead }: DeliveryGroup, offset: number): number {
  const index = dead.indexFrom(offset);
  const letter = index < dead.count ? dead.offsetAt(index) : Number.POSITIVE_INFINITY;
  return Math.min(letter, uniqueIds?.firstFrom(offset) ?? Number.POSITIVE_INFINITY);
}
