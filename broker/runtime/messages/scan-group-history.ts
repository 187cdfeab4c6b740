// Finds the messages of a group in the history of the log. The message index cannot, because it
// forgets ended messages.

import { Entry, type IMessage } from '../../../proto/log/protobuf-types.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import { isHiddenByAdoption } from '../../core/topics/adopted-topic-privacy.ts';
import { matchedAt } from '../../core/topics/filter-periods.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';
import { lastOffsets, type SearchRange } from './scan-offset-index.ts';

/** The most log entries in one read, and in one call of `lastCandidates`. */
const examinedMax = { read: 4_096, call: 16_384 };

/**
 * The offset from which the log has every message of a group, and the partition's state knows how
 * each ended.
 */
export const historyFrom = ({ log }: QuerySource, group: DeliveryGroup): number =>
  Math.max(historyStartOf(log), group.start);

/**
 * The offsets in [from, until) with a message of the queue, or of a topic that the subscription may
 * read.
 */
export async function candidatesIn(
  source: QuerySource,
  group: DeliveryGroup,
  from: number,
  until: number,
) {
  await source.timeSlicer.giveWay();
  const rows = await source.storage.readStreams(source.partition, from, until, until - from);
  const name = firstLevel(group.definition.filter);
  const mayBelong = (stream: number): boolean => {
    if (!group.isSubscription) {
      return stream === group.id;
    }
    const topic = source.log.state.topics.get(stream);
    return topic !== undefined && (topic.definition.name === name || /[*+#$]/.test(name));
  };
  return rows.filter(({ stream }) => mayBelong(stream)).map(({ offset }) => offset);
}

/** Whether a subscription holds a message by its offset: requeued, scheduled or dead. */
export const isInStateTable = (group: DeliveryGroup, offset: number): boolean =>
  group.returned.has(offset) || group.scheduled.has(offset) || group.dead.has(offset);

/**
 * Whether a subscription's filters gave it a message. A finished message must also match today's
 * filters, because only those need a permission.
 */
export function isGivenByFilters(
  { log: { state } }: QuerySource,
  group: DeliveryGroup,
  offset: number,
  address: string,
): boolean {
  return (
    matchedAt(state, group, offset, address) &&
    (group.definition.filterPeriods === undefined ||
      group.isRetained(offset) ||
      state.subscriptionsOf(address).includes(group))
  );
}

/** Whether a message from `candidatesIn` belongs to the group. */
export function belongsTo(
  source: QuerySource,
  group: DeliveryGroup,
  offset: number,
  message: IMessage,
): boolean {
  if (!group.isSubscription || (group.definition.filterPeriods && isInStateTable(group, offset))) {
    return true;
  }
  return (
    isGivenByFilters(source, group, offset, message.address ?? '') &&
    !isHiddenByAdoption(source.log.state, source.catalog, group, message)
  );
}

/**
 * Whether a row from `lastCandidates` belongs to the group with this id. True for the id of a
 * topic.
 */
export function isOwnRow(source: QuerySource, id: number, { offset, bytes }: ReadRow): boolean {
  const { groups, topics } = source.log.state;
  const group = groups.get(id);
  if (!group?.isSubscription) {
    return true;
  }
  const { timestamp, message } = Entry.decode(bytes);
  if (!message || !belongsTo(source, group, offset, message)) {
    return false;
  }
  const { fill, createdAt } = group.definition;
  if (fill === undefined || (timestamp ?? 0) > createdAt) {
    return true;
  }
  // A subscription that began in the past did not get the messages that its topics had dropped by
  // then.
  return offset >= (topics.get(message.stream ?? 0)?.trimmed ?? 0);
}

export interface LastCandidates {
  /** Ascending. Empty does not mean that no earlier ones exist. */
  readonly offsets: number[];
  /** The offset below which the search goes on. Undefined if the whole range is searched. */
  readonly next: number | undefined;
}

/**
 * Finds the last candidates of a group in [from, below), at most `count`. It examines a limited
 * part of the log.
 */
export async function lastCandidates(
  source: QuerySource,
  id: number,
  { from, below }: SearchRange,
  count: number,
): Promise<LastCandidates> {
  const indexedFrom = () => Math.max(from, groupIn(source, id).cursor);
  const offsets =
    below > indexedFrom()
      ? await lastOffsets(source, id, { from: indexedFrom(), below }, count)
      : [];
  // The cursor may have moved during that read, and the index may have gaps below it.
  const indexed = offsets.filter((offset) => offset >= indexedFrom());
  if (indexed.length > 0) {
    return { offsets: indexed, next: indexed[0] };
  }

  const start = Math.min(below, indexedFrom());
  let until = start;
  for (let width = 4 * count; start - until < examinedMax.call; width *= 8) {
    const group = groupIn(source, id);
    const first = Math.max(
      from,
      historyFrom(source, group),
      until - Math.min(width, examinedMax.read),
    );
    if (first >= until) {
      return { offsets: [], next: undefined };
    }
    const offsets = (await candidatesIn(source, group, first, until)).slice(-count);
    if (offsets.length > 0) {
      return { offsets, next: offsets[0] };
    }
    until = first;
  }
  return { offsets: [], next: until };
}
