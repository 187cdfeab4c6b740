import type { ColumnName } from './columns.ts';
import type { Row } from './row.ts';
import { deadTo, queueMove } from './rows/dead-letters.ts';
import { feed } from './rows/feeds.ts';
import { changedFilters } from './rows/filters.ts';
import { longestWait, namedJobs, uniqueIds } from './rows/jobs.ts';
import { deletedMatches, postponedRows } from './rows/matches.ts';
import { mqttSession, mqttShare, wildcardShare } from './rows/mqtt.ts';
import { limitPerKey, orderedQueue, plainQueue, ratePerKey, subscription } from './rows/queues.ts';
import { keptResults, results } from './rows/results.ts';
import { schedule } from './rows/schedules.ts';
import { sqs, sqsSubscription } from './rows/sqs.ts';
import { topicDedupWindow } from './rows/topic-dedup.ts';
import { webhook } from './rows/webhooks.ts';

export const rows: readonly Row[] = [
  plainQueue,
  orderedQueue,
  limitPerKey,
  ratePerKey,
  subscription,
  topicDedupWindow,
  changedFilters,
  results,
  keptResults,
  uniqueIds,
  longestWait,
  namedJobs,
  schedule,
  webhook,
  deadTo,
  queueMove,
  feed,
  mqttSession,
  mqttShare,
  wildcardShare,
  sqs,
  sqsSubscription,
  ...postponedRows,
  deletedMatches,
];

/** A cell that does not run, and the reason. */
interface SkippedCell {
  readonly row: Row;
  readonly column: ColumnName;
  readonly doesNotApply: string;
}

export const skippedCells: readonly SkippedCell[] = [
  { row: mqttSession, column: 'deleted user', doesNotApply: 'A session is deleted with its user.' },
  ...postponedRows.map((row) => ({
    row,
    column: 'revival' as const,
    doesNotApply: 'A revived partition starts empty, without its messages and their rule.',
  })),
];
