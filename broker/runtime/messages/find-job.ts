import { BrokerError } from '../../core/broker-error.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { findOldDeadJob } from './find-old-dead-job.ts';
import { HistoryIdSearch } from './history-id-search.ts';
import { polledJobCacheOf } from './polled-job-cache.ts';

/**
 * Finds the job of a queue that holds a dedup id. Without one, it finds the newest message with
 * that id in the history, among the older dead letters, or among the kept results. A page may poll
 * an id, so the leader remembers how much of the log it has searched.
 */
export async function findJob(
  source: QuerySource,
  query: QueryOf<'job'>,
): Promise<QueryResults['job']> {
  const { group, dedupId } = query;
  const polled = polledJobCacheOf(source);
  const at = query.at ?? source.log.highWatermark;
  const last = polled?.lastSearch(source.log, group, dedupId);
  const searchedBelow = last?.searchedBelow ?? 0;

  const { uniqueJobIds } = groupIn(source, group);
  const holder = uniqueJobIds?.holdersOf(dedupId).at(-1)?.offset;
  if (holder !== undefined) {
    polled?.keepSearch(group, dedupId, {
      offset: Math.max(holder, last?.offset ?? 0),
      at,
      searchedBelow: uniqueJobIds!.isSurelyNewest(holder) ? at : searchedBelow,
    });
    return { offset: holder };
  }

  const found = await searchLogAndResults(source, query, searchedBelow);
  if (found.below !== undefined) {
    return { ...found, at };
  }

  // The last search may have found a newer job than an old dead letter. It counts as long as it can
  // still be read.
  const isLastKept =
    last?.offset !== undefined &&
    (last.offset >= historyStartOf(source.log) || polled?.entry(last.offset));
  const offset = isLastKept
    ? Math.max(found.offset ?? 0, last.offset!)
    : (found.offset ?? last?.offset);
  polled?.keepSearch(group, dedupId, { offset, at, searchedBelow: at });
  return offset === undefined ? {} : { offset };
}

/** Prefers a kept result with the id, unless the log has a newer message. */
async function searchLogAndResults(
  source: QuerySource,
  query: QueryOf<'job'>,
  from: number,
): Promise<QueryResults['job']> {
  const kept = source.log.state.results.queues.get(query.group)?.withId(query.dedupId)?.offset;
  if (kept === undefined) {
    return searchLog(source, query, from);
  }

  const found = await searchLog(source, query, Math.max(from, kept));
  return found.below === undefined ? { offset: Math.max(kept, found.offset ?? 0) } : found;
}

/** Searches the history from the offset `from` on, and then the older dead letters. */
async function searchLog(
  source: QuerySource,
  query: QueryOf<'job'>,
  from: number,
): Promise<QueryResults['job']> {
  const { group, dedupId } = query;
  const below = query.below ?? groupIn(source, group).nextMatchFrom;
  const found = await new HistoryIdSearch(source, group, dedupId).findIn({ from, below });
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
