import { storedIncidents, suspectGroups } from '../diagnosis/incident-queries.ts';
import { messageAges } from '../diagnosis/message-ages.ts';
import { sampleFailures } from '../diagnosis/sample-failures.ts';
import { sampleWaits } from '../diagnosis/sample-waits.ts';
import { topicIdCuts } from '../diagnosis/topic-id-cuts.ts';
import { troubledGroups } from '../diagnosis/troubled-groups.ts';
import {
  consumersOf,
  groupParts,
  partitionTotals,
  postponementOf,
  topicParts,
  workersOf,
} from '../lists/partition-counts.ts';
import { handleRankingQuery, measureQueue } from '../lists/rank-queues.ts';
import { awaitMessageEnds } from '../messages/await-message-ends.ts';
import { browseGroup } from '../messages/browse-group.ts';
import { findJob } from '../messages/find-job.ts';
import { findJobsByPrefix } from '../messages/find-jobs-by-prefix.ts';
import { matchesAmong, matchesPage } from '../messages/find-matching-offsets.ts';
import { finishedMessages, historyStart } from '../messages/finished-messages.ts';
import { readLatest } from '../messages/latest-messages.ts';
import { locateMessage } from '../messages/message-status.ts';
import { countGroupDeletions, countTopicDeletions } from '../messages/preview-option-deletions.ts';
import { messageOrJobStatus } from '../messages/pruned-job-status.ts';
import { readUnfinished } from '../messages/read-unfinished-by-offset.ts';
import { endOfOlderJobs } from '../messages/unique-job-cutoff-offset.ts';
import { inboxCounts, readInboxes } from '../mqtt/read-inboxes.ts';
import { readRetained } from '../mqtt/retained-pages.ts';
import { storedBytes } from '../quotas/stored-bytes.ts';
import { scheduleParts } from '../schedules/read-schedule-progress.ts';
import { addressTreeHandlers } from '../topics/address-tree-handlers.ts';
import { holdsEarlierMessages } from '../topics/holds-earlier-messages.ts';
import { tailTopics } from '../topics/tail-topics.ts';
import { readNewest, readTopicPage } from '../topics/topic-pages.ts';
import type { PartitionQuery, QueryOf, QueryResultOf } from './partition-query-types.ts';
import type { QuerySource } from './query-source.ts';

type QueryHandler<Q extends PartitionQuery> = (
  source: QuerySource,
  query: Q,
) => QueryResultOf<Q> | Promise<QueryResultOf<Q>>;

const handlers: { readonly [T in PartitionQuery['type']]: QueryHandler<QueryOf<T>> } = {
  groups: (source, query) =>
    query.errors ? troubledGroups(source, query) : groupParts(source, query),
  topics: topicParts,
  inboxes: readInboxes,
  inboxCounts,
  schedules: scheduleParts,
  ranking: handleRankingQuery,
  measure: measureQueue,
  totals: partitionTotals,
  storedBytes,
  consumers: consumersOf,
  workers: workersOf,
  oldest: messageAges,
  browse: browseGroup,
  matches: matchesPage,
  matchesAmong,
  postponement: postponementOf,
  finished: finishedMessages,
  historyStart,
  groupLoss: countGroupDeletions,
  topicLoss: countTopicDeletions,
  failureSample: sampleFailures,
  waitSample: sampleWaits,
  suspects: suspectGroups,
  topicIdCuts,
  incidents: storedIncidents,
  status: messageOrJobStatus,
  ends: awaitMessageEnds,
  locate: locateMessage,
  unfinished: readUnfinished,
  endOfOlderJobs,
  holdsEarlierMessages,
  job: findJob,
  prefixedJobs: findJobsByPrefix,
  topicPage: readTopicPage,
  newest: readNewest,
  latest: readLatest,
  retained: readRetained,
  ...addressTreeHandlers,
  live: tailTopics,
};

/**
 * Runs a read-only query about a partition, such as counts or a page of messages. Rejects with
 * `BrokerError`.
 */
export async function runQuery<Q extends PartitionQuery>(
  source: QuerySource,
  query: Q,
): Promise<QueryResultOf<Q>> {
  return (handlers[query.type] as unknown as QueryHandler<Q>)(source, query);
}
