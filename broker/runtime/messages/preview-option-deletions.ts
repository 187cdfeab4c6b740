// Counts the messages of one partition that new options would delete.

import type { CountRange } from '../../../proto/http/update-preview.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { expiringShare } from '../../../proto/shared/diagnosis/groups/lost-messages.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import {
  deadKeptMs,
  expiredKeptMs,
  type RetentionOptions,
  soonMs,
  tighteningOf,
} from '../../core/groups/detect-tighter-retention.ts';
import {
  readyCount,
  ruleById,
  scheduledCount,
} from '../../core/postpone/postponed-state-lookups.ts';
import { followsTtl } from '../../core/postpone/stored-postpone-rule.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource, topicIn } from '../queries/query-source.ts';
import { TimeSlicedReader } from '../queries/time-sliced-reader.ts';
import { offsetsInState } from './browse-group.ts';

/** The most messages of one state that are read for a count, and their most bytes. */
const readMax = { rows: 2_000, bytes: 16 * 1024 * 1024 };

export const exactRange = (count: number): CountRange => ({ atLeast: count, atMost: count });

export const mergeRanges = (ranges: readonly CountRange[]): CountRange => ({
  atLeast: sumOf(ranges, ({ atLeast }) => atLeast),
  atMost: sumOf(ranges, ({ atMost }) => atMost),
});

/** Joins counts that all begin with the oldest message, and so overlap. */
const largestOf = (ranges: readonly CountRange[]): CountRange => ({
  atLeast: Math.max(...ranges.map(({ atLeast }) => atLeast)),
  atMost: Math.max(...ranges.map(({ atMost }) => atMost)),
});

export function countTopicDeletions(
  source: QuerySource,
  { topic, retention }: QueryOf<'topicLoss'>,
): QueryResults['topicLoss'] {
  const count = topicIn(source, topic).countBeyond(retention, source.now + soonMs);
  return { messages: exactRange(count), deadLetters: exactRange(0) };
}

export async function countGroupDeletions(
  source: QuerySource,
  { group: id, options, shortensResults }: QueryOf<'groupLoss'>,
): Promise<QueryResults['groupLoss']> {
  const group = groupIn(source, id);
  const { expiry, deadExpiry, size } = tighteningOf(
    group.definition,
    options,
    group.isSubscription,
  );
  const none = exactRange(0);

  const expired = expiry ? await countExpiring(source, group, options) : none;
  const dropped = size ? await countExcess(source, group, options) : none;
  const deadLetters = deadExpiry ? await countOldDead(source, group, options) : none;
  const results = (shortensResults && source.log.state.results.queues.get(id)?.count) || 0;
  return { messages: largestOf([expired, dropped]), deadLetters, results };
}

/**
 * Counts the messages that would expire soon, or before they are due. That includes those for which
 * `why` would advise a longer TTL, so that a definitions file does not undo its advice.
 */
function countExpiring(source: QuerySource, group: DeliveryGroup, after: RetentionOptions) {
  const { now } = source;
  const soonAt = now + Math.max(soonMs, (1 - expiringShare) * after.ttlMs);
  return countWaiting(source, group, (offset, { timestamp }) => {
    const deletedAt = (options: RetentionOptions) => {
      const deadline = group.expiries.deadlineOf(offset, timestamp ?? 0, options.ttlMs);
      return Math.max(now, deadline) + expiredKeptMs(options);
    };
    const scheduled = group.scheduled.get(offset);
    const isMoved = scheduled?.isPostponed && followsTtl(ruleById(group, scheduled.ruleId));
    const dueAt = isMoved ? 0 : (scheduled?.at ?? 0);
    const at = deletedAt(after);
    return at <= Math.max(soonAt, dueAt) && at < deletedAt(group.definition);
  });
}

/** Counts the oldest messages that do not fit into the size limits. */
async function countExcess(
  source: QuerySource,
  group: DeliveryGroup,
  { maxLength, maxBytes }: RetentionOptions,
): Promise<CountRange> {
  const tooMany = maxLength === 0 ? 0 : Math.max(0, group.live - maxLength);
  const byLength = exactRange(Math.min(tooMany, group.live - leasedIn(source, group)));
  let excessBytes = maxBytes === 0 ? 0 : group.liveBytes - maxBytes;
  if (excessBytes <= 0) {
    return byLength;
  }

  const byBytes = await countWaiting(source, group, (_, { message }) => {
    const isOver = excessBytes > 0;
    excessBytes -= messageSize(message ?? {});
    return isOver;
  });
  return largestOf([byLength, byBytes]);
}

/** Counts the dead letters whose time would be over soon. The entry of a death has its time. */
function countOldDead(source: QuerySource, { dead }: DeliveryGroup, after: RetentionOptions) {
  const deaths = Array.from(dead.earliest(readMax.rows), (offset) => dead.get(offset)!.at);
  const latest = source.now + soonMs - deadKeptMs(after);
  return countEntries(source, deaths, dead.count, (_, { timestamp }) => (timestamp ?? 0) <= latest);
}

type IsLost = (offset: number, entry: IEntry) => boolean;

const leasedIn = ({ leader }: QuerySource, { id }: DeliveryGroup): number =>
  leader?.dispatcher(id)?.leases.size ?? 0;

/** Tests the ready messages and then the scheduled ones. Options never delete a leased message. */
async function countWaiting(source: QuerySource, group: DeliveryGroup, isLost: IsLost) {
  const leases = source.leader?.dispatcher(group.id)?.leases;
  const scheduled = scheduledCount(group, leases);
  const ready = readyCount(group, leases);
  const count = async (state: 'ready' | 'scheduled', total: number) => {
    const offsets = await offsetsInState(source, group, state, 0, readMax.rows);
    return countEntries(source, offsets, total, isLost);
  };
  return mergeRanges([await count('ready', ready), await count('scheduled', scheduled)]);
}

/**
 * Counts the lost ones among `total` messages. `offsets` has an entry for each of the oldest. If
 * the last message that is read is lost, the unread ones may be lost too.
 */
async function countEntries(
  source: QuerySource,
  offsets: readonly number[],
  total: number,
  isLost: IsLost,
): Promise<CountRange> {
  const byEntry = Map.groupBy(offsets, (offset) => offset);
  let lost = 0;
  let unread = total;
  let isLastLost = false;
  for await (const { offset, entry } of new TimeSlicedReader(source, readMax.bytes).entries(
    offsets,
  )) {
    const { length } = byEntry.get(offset)!;
    isLastLost = isLost(offset, entry);
    lost += isLastLost ? length : 0;
    unread -= length;
  }
  return { atLeast: lost, atMost: isLastLost ? lost + Math.max(0, unread) : lost };
}
