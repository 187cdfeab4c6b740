import { Entry, type IEntry, type IMessage, Outcome } from '../../../proto/log/protobuf-types.ts';
import { shownDueTime } from '../../../proto/shared/merge-postpone-rules.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import { isStaged, scheduledAt } from '../../core/postpone/postponed-state-lookups.ts';
import { isHiddenByAdoption } from '../../core/topics/adopted-topic-privacy.ts';
import { matchedAt } from '../../core/topics/filter-periods.ts';
import type {
  MessageEvent,
  MessageState,
  QueryOf,
  QueryResults,
  StatusInGroup,
} from '../queries/partition-query-types.ts';
import {
  groupIn,
  type QuerySource,
  readDeadLetterCauses,
  readEntries,
} from '../queries/query-source.ts';
import { readNonMessages } from '../queries/time-sliced-reader.ts';
import { offsetsFrom } from '../store/stored-offsets.ts';
import { endSearchOf } from './await-message-ends.ts';
import { keyPositionOf, postponedFields } from './browse-group.ts';
import { droppedReasons, messageEventOf } from './message-event.ts';
import { polledJobCacheOf } from './polled-job-cache.ts';
import { isGivenByFilters, isInStateTable } from './scan-group-history.ts';

/**
 * The state of a message in its queue or in each subscription. Rejects with `message_gone` or
 * `message_not_found`.
 */
export async function messageStatus(
  source: QuerySource,
  { offset, history }: QueryOf<'status'>,
): Promise<QueryResults['status']> {
  const polled = polledJobCacheOf(source);
  const { bytes, message, publishedAt } = await readMessage(source, offset, polled?.entry(offset));
  const { state } = source.log;
  const { stream, address } = { stream: message.stream ?? 0, address: message.address ?? '' };
  if (offset < state.trimmed) {
    if (!state.isRetained(offset, stream, address)) {
      return {
        bytes,
        groups: [await statusFromLog(source, state.groups.get(stream), offset, history)],
      };
    }
    if (address === '') {
      polled?.keepEntry(offset, bytes);
    }
  }
  const groups = await groupsOf(source, offset, message);
  if (groups.length > 0 || address !== '') {
    // Start the searches before the next await, so that the events match the reported state.
    const searches = history
      ? groups.map((group) => beginHistory(source, group, offset, address))
      : [];
    const states = await Promise.all(
      groups.map((group) => statusIn(source, group, { offset, bytes, publishedAt })),
    );
    if (!history) {
      return { bytes, groups: states };
    }
    const histories = await messageHistory(source, searches, offset);
    return { bytes, groups: states.map((state, index) => ({ ...state, ...histories[index]! })) };
  }
  const gone = {
    kind: 'queue',
    name: `#${stream}`,
    state: 'dropped',
    reason: 'deleted',
    attempts: 0,
  } as const;
  return { bytes, groups: [gone] };
}

/**
 * The state of a finished message that is older than the history. Only the entry that ended it
 * still shows that.
 */
async function statusFromLog(
  source: QuerySource,
  queue: DeliveryGroup | undefined,
  offset: number,
  history: boolean,
): Promise<StatusInGroup> {
  if (queue === undefined || source.leader === undefined) {
    throw new BrokerError('message_gone');
  }
  const { found } = await endSearchOf(source).find(source, [
    { offset, queue: queue.id, from: offset + 1 },
  ]);
  const end = found.get(offset)?.end;
  if (end === undefined) {
    throw new BrokerError('message_gone');
  }
  const [reported] = history
    ? await messageHistory(source, [beginHistory(source, queue, offset)], offset)
    : [];
  return {
    kind: 'queue',
    name: queue.definition.name,
    state: end.state,
    reason: end.reason,
    attempts: 0,
    ...reported,
  };
}

/** The existing queue or subscriptions that a message belongs to. */
async function groupsOf(
  source: QuerySource,
  offset: number,
  message: IMessage,
): Promise<DeliveryGroup[]> {
  const { state } = source.log;
  const { stream, address } = message;
  if (!address) {
    const queue = state.groups.get(stream ?? 0);
    return queue === undefined ? [] : [queue];
  }
  const groups: DeliveryGroup[] = [];
  for (const group of state.possibleHoldersOf(address)) {
    if (await isMatch(source, group, offset, message)) {
      groups.push(group);
    }
  }
  return groups;
}

async function statusIn(
  source: QuerySource,
  group: DeliveryGroup,
  { offset, bytes, publishedAt }: ReadRow & { readonly publishedAt: number },
): Promise<StatusInGroup> {
  const state = stateOf(source, group, offset);
  const attempts = group.attemptsOfLive(offset) ?? group.dead.get(offset)?.attempts ?? 0;
  const kind = group.isSubscription ? 'subscription' : 'queue';
  const lease =
    state === 'leased' ? source.leader?.dispatcher(group.id)?.leases.get(offset) : undefined;
  const dueAt = state === 'scheduled' ? scheduledAt(group, offset)?.at : undefined;
  const progress = lease?.progress && { progress: lease.progress };
  const isLast =
    lease !== undefined && lease.attempt >= group.maxAttemptsOf(offset, lease.ignoresMaxAttempts);
  const last = isLast ? ({ lastAttempt: true } as const) : {};
  const now =
    lease === undefined
      ? {}
      : { leaseUntil: lease.deadline, consumer: lease.consumer, ...last, ...progress };
  const reason = await endReason(source, group, offset, state);
  const due =
    dueAt === undefined ? {} : { dueAt: shownDueTime(dueAt), ...postponedFields(group, offset) };
  const expiresAt =
    state === 'ready' || state === 'scheduled' ? group.deadlineOf(offset, publishedAt) : undefined;
  const expiry = Number.isFinite(expiresAt) ? { expiresAt } : {};
  const keyOrder = keyPositionOf(source, group, { offset, bytes });
  return {
    kind,
    name: group.definition.name,
    state,
    reason,
    attempts,
    ...due,
    ...expiry,
    ...now,
    ...keyOrder,
  };
}

/** Why a message became a dead letter or was dropped. Undefined in other states. */
async function endReason(
  source: QuerySource,
  group: DeliveryGroup,
  offset: number,
  state: MessageState,
) {
  if (state === 'dropped') {
    return droppedReasons[group.ended.outcomeAt(offset) ?? 0] ?? 'dropped';
  }
  return state === 'dead'
    ? (await readDeadLetterCauses(source, group, [offset])).get(offset)?.reason
    : undefined;
}

function stateOf({ leader }: QuerySource, group: DeliveryGroup, offset: number): MessageState {
  const state = group.stateOf(offset);
  if (state !== 'waiting') {
    return state;
  }
  if (leader?.dispatcher(group.id)?.leases.has(offset)) {
    return 'leased';
  }
  return isStaged(group, offset) ? 'scheduled' : 'ready';
}

/**
 * Finds a message to delete from a group. Rejects with `queue_not_found`, `message_gone`, or
 * `message_not_found`, also if the message belongs elsewhere.
 */
export async function locateMessage(
  source: QuerySource,
  { group: id, offset }: QueryOf<'locate'>,
): Promise<QueryResults['locate']> {
  const group = groupIn(source, id);
  const { message } = await readMessage(source, offset);
  if (!(await isMatch(source, group, offset, message))) {
    throw new BrokerError('message_not_found');
  }
  const from = (await offsetsFrom(source, group.id, offset, 1))?.from ?? offset;
  return { from, size: messageSize(message) };
}

/** Whether the message at this offset belongs to the group. */
async function isMatch(
  source: QuerySource,
  group: DeliveryGroup,
  offset: number,
  message: IMessage,
): Promise<boolean> {
  const { state } = source.log;
  if (!message.address) {
    return group.id === message.stream;
  }
  if (!state.possibleHoldersOf(message.address).includes(group)) {
    return false;
  }
  if (isInStateTable(group, offset)) {
    return true;
  }
  if (group.live > 0 && group.isWaitingInOrder(offset)) {
    return (await offsetsFrom(source, group.id, offset, 1))?.offsets[0] === offset;
  }
  return (
    isGivenByFilters(source, group, offset, message.address) &&
    hasEndedIn(source, group, offset, message)
  );
}

/** Whether this subscription is known to have finished with the message, for example by an ack. */
function hasEndedIn(
  { log: { state }, catalog }: QuerySource,
  group: DeliveryGroup,
  offset: number,
  message: IMessage,
): boolean {
  // The outcome is forgotten with the history, even if the topic keeps the message. A backfill got
  // only the messages that the topic kept then, so nothing is known about messages that it no
  // longer keeps.
  if (offset < state.trimmed || offset < group.start || offset >= group.nextMatchFrom) {
    return false;
  }
  const keptFrom = state.topics.get(message.stream ?? 0)?.trimmed ?? Number.POSITIVE_INFINITY;
  return (
    group.definition.fill === undefined ||
    (offset >= keptFrom && !isHiddenByAdoption(state, catalog, group, message))
  );
}

/**
 * Reads one message. Throws `message_gone` if it was pruned, `message_not_found` if the offset
 * holds no message.
 */
async function readMessage(
  { partition, log, storage }: QuerySource,
  offset: number,
  kept?: Uint8Array,
) {
  if (offset >= log.highWatermark) {
    throw new BrokerError('message_not_found');
  }
  const [row] = kept
    ? [{ bytes: kept }]
    : await storage.readOffsets(partition, [offset], { rows: 1, bytes: 1 });
  if (row === undefined) {
    throw new BrokerError('message_gone');
  }
  const { message, timestamp } = Entry.decode(row.bytes);
  if (!message) {
    throw new BrokerError('message_not_found');
  }
  return { bytes: row.bytes, message, publishedAt: timestamp ?? 0 };
}

/** The most log entries scanned for a message's history. The scan skips the bodies of messages. */
const examinedMax = 50_000;
/** The most events in a message's delivery history, per group. The newest are kept. */
const eventsMax = 200;

/** The state of a log scan that collects a message's delivery history in one group. */
interface HistorySearch {
  readonly group: number;
  /**
   * The offset at which the scan for a message's history stops: the commit position when it began.
   */
  readonly until: number;
  /** The offset of the entry that made the message a dead letter. */
  readonly deadLetterEntry: number | undefined;
  /**
   * Whether the message is in a subscription. Its history can then go on after an ack, because a
   * seek may redeliver.
   */
  readonly isSubscription: boolean;
  /** Whether a later message replaced this one. The scan then reads the queue's messages too. */
  readonly isReplaced: boolean;
  /** Whether only a seek gave the message to the subscription, by a filter that was added later. */
  readonly cameBySeek: boolean;
  readonly events: MessageEvent[];
  /** Whether the message's delivery history can have no more events, so the log scan can stop. */
  isOver: boolean;
  /** Whether the delivery history found for the message may lack events. */
  isIncomplete: boolean;
}

function beginHistory(
  { log }: QuerySource,
  group: DeliveryGroup,
  offset: number,
  address = '',
): HistorySearch {
  // A message that still waits in log order has no events.
  const isOver = group.live > 0 && group.isWaitingInOrder(offset);
  return {
    group: group.id,
    until: log.highWatermark,
    deadLetterEntry: group.dead.get(offset)?.at,
    isSubscription: group.isSubscription,
    isReplaced: group.ended.outcomeAt(offset) === Outcome.DROPPED_CANCELLED,
    cameBySeek:
      group.definition.widenedAt !== undefined && !matchedAt(log.state, group, offset, address),
    events: [],
    isOver,
    isIncomplete: !isOver && historyStartOf(log) > offset + 1,
  };
}

/**
 * Finds a message's delivery history in its queue or subscriptions by scanning the log after it.
 * There is no index, because it would slow down every delivery, and most events follow soon after
 * the message.
 */
async function messageHistory(
  source: QuerySource,
  searches: readonly HistorySearch[],
  offset: number,
): Promise<readonly Pick<StatusInGroup, 'events' | 'eventsMissing'>[]> {
  const until = searches[0]?.until ?? 0;
  const begin = Math.max(offset + 1, historyStartOf(source.log));
  const replacedIn = searches.find(({ isReplaced }) => isReplaced)?.group;
  const end = Math.min(until, begin + examinedMax);
  await scanEntries(searches, offset, readNonMessages(source, begin, end, replacedIn));
  for (const search of searches.filter(({ isOver }) => !isOver)) {
    // Entries may have been pruned while others were read.
    search.isIncomplete ||= end < until || historyStartOf(source.log) > begin;
    // The partition's state knows the entry that made a dead letter, even beyond the scan limit.
    if (search.deadLetterEntry !== undefined) {
      await scanEntries([search], offset, readEntries(source, [search.deadLetterEntry]));
    }
  }
  return searches.map(({ events, isIncomplete }) => ({
    events,
    ...(isIncomplete ? { eventsMissing: true } : {}),
  }));
}

async function scanEntries(
  searches: readonly HistorySearch[],
  offset: number,
  entries: ReturnType<typeof readEntries>,
): Promise<void> {
  if (searches.every(({ isOver }) => isOver)) {
    return;
  }
  for await (const { offset: entryOffset, entry } of entries) {
    for (const search of searches) {
      if (!search.isOver) {
        recordEntry(search, offset, entryOffset, entry);
      }
    }
    if (searches.every(({ isOver }) => isOver)) {
      return;
    }
  }
}

function recordEntry(
  search: HistorySearch,
  offset: number,
  entryOffset: number,
  entry: IEntry,
): void {
  const { events, group, isIncomplete } = search;
  // A backfill added the message only here, so earlier entries were about other messages.
  if (
    entry.filled?.group === group &&
    entry.filled.messages?.some((each) => each.offset === offset)
  ) {
    events.length = 0;
    search.isIncomplete = false;
    return;
  }
  const before = events.at(-1) ?? (isIncomplete ? 'unknown' : undefined);
  const event = messageEventOf(entry, entryOffset, { group, offset }, before);
  if (event === undefined) {
    return;
  }
  // Until that seek, an entry whose interval covers the offset was about another message.
  if (search.cameBySeek && before === undefined && event.type !== 'again') {
    return;
  }
  events.push(event);
  if (events.length > eventsMax) {
    events.shift();
    search.isIncomplete = true;
  }
  // The last event ends the message for good, or makes it the dead letter that it is now.
  const hasEnded = event.type === 'acked' || event.type === 'expired' || event.type === 'dropped';
  search.isOver =
    event.type === 'dead'
      ? search.deadLetterEntry === entryOffset
      : hasEnded && !search.isSubscription;
}
