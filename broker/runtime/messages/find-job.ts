import { BrokerError } from '../../core/broker-error.ts';
import { firstKept } from '../../core/log/first-kept.ts';
import type { Answers, QueryOf } from '../queries/partition-query.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { HistoryIdSearch } from './history-ids.ts';
import { findOldDeadJob } from './old-dead-jobs.ts';
import { polledJobsOf } from './polled-jobs.ts';

type Found = Answers['job'] & { readonly holdsId?: true };

/**
 * Finds the newest message of a queue with a dedup id: among the unfinished unique jobs, in the
 * history, and among the older dead letters.
 */
export async function findJob(source: QuerySource, query: QueryOf<'job'>): Promise<Answers['job']> {
  const { group, dedupId } = query;
  const polled = polledJobsOf(source);
  const at = query.at ?? source.log.highWatermark;
  // A page may poll an id, so the log is searched only as far back as the last search began.
  const last = polled?.lastSearch(source.log, group, dedupId);
  const found = await search(source, query, last?.at ?? 0);
  if (found.below !== undefined) {
    return { ...found, at };
  }
  // The last search may have found a newer job than an old dead letter. It counts as long as it can
  // still be read.
  const isLastKept =
    last?.offset !== undefined &&
    (last.offset >= firstKept(source.log) || polled?.entry(last.offset));
  const offset =
    isLastKept && !found.holdsId
      ? Math.max(found.offset ?? 0, last.offset!)
      : (found.offset ?? last?.offset);
  polled?.keepSearch(group, dedupId, { offset, at });
  return offset === undefined ? {} : { offset };
}

async function search(
  source: QuerySource,
  query: QueryOf<'job'>,
  searchedBelow: number,
): Promise<Found> {
  const { group, dedupId } = query;
  const holder = groupIn(source, group).uniqueIds?.holdersOf(dedupId).at(-1);
  if (holder !== undefined) {
    return { offset: holder.offset, holdsId: true };
  }
  const below = query.below ?? groupIn(source, group).nextMatchFrom;
  const found = await new HistoryIdSearch(source, group, dedupId).findIn({
    from: searchedBelow,
    below,
  });
  if (found.offset !== undefined || found.below !== undefined) {
    return found;
  }
  const dead = await findOldDeadJob(source, query);
  if (dead.offset !== undefined || dead.below !== undefined) {
    return dead;
  }
  // A deposed leader does not know the newest messages, and must not deny that they exist.
  if (await source.isStillLeader()) {
    return {};
  }
  throw new BrokerError('partition_unavailable');
}
