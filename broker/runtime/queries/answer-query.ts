import { scheduleParts } from '../schedules/schedule-parts.ts';
import { addressAnswers } from './address-pages.ts';
import { browseGroup } from './browse-group.ts';
import { findJob } from './find-job.ts';
import { finishedMessages, historyStart } from './finished-messages.ts';
import { readLatest } from './latest-messages.ts';
import { readLive } from './live-pages.ts';
import { messageEnds } from './message-ends.ts';
import { locateMessage, messageStatus } from './message-status.ts';
import { endOfOlderJobs } from './older-jobs.ts';
import { consumersOf, groupParts, oldestMessages, partitionTotals, topicParts, workersOf } from './partition-counts.ts';
import type { AnswerOf, PartitionQuery, QueryOf } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';
import { answerRanking, measureQueue } from './rank-queues.ts';
import { inboxCounts, readInboxes } from './read-inboxes.ts';
import { readRetained } from './retained-pages.ts';
import { sampleFailures } from './sample-failures.ts';
import { storedBytes } from './stored-bytes.ts';
import { readNewest, readTopicPage } from './topic-pages.ts';
import { troubledGroups } from './troubled-groups.ts';

type Answering<Q extends PartitionQuery> = (source: QuerySource, query: Q) => AnswerOf<Q> | Promise<AnswerOf<Q>>;

const answering: { readonly [T in PartitionQuery['type']]: Answering<QueryOf<T>> } = {
  groups: (source, query) => (query.errors ? troubledGroups(source, query) : groupParts(source, query)),
  topics: topicParts,
  inboxes: readInboxes,
  inboxCounts,
  schedules: scheduleParts,
  ranking: answerRanking,
  measure: measureQueue,
  totals: partitionTotals,
  storedBytes,
  consumers: consumersOf,
  workers: workersOf,
  oldest: oldestMessages,
  browse: browseGroup,
  finished: finishedMessages,
  historyStart,
  failureSample: sampleFailures,
  status: messageStatus,
  ends: messageEnds,
  locate: locateMessage,
  endOfOlderJobs,
  job: findJob,
  topicPage: readTopicPage,
  newest: readNewest,
  latest: readLatest,
  retained: readRetained,
  ...addressAnswers,
  live: readLive,
};

/** Answers a read-only query about a partition, such as counts or a page of messages. Rejects with `BrokerError`. */
export async function answerQuery<Q extends PartitionQuery>(source: QuerySource, query: Q): Promise<AnswerOf<Q>> {
  return (answering[query.type] as unknown as Answering<Q>)(source, query);
}
