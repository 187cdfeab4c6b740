import { Entry, Outcome } from '../../../proto/log/protobuf-types.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { isDeletion } from '../../core/groups/deleted-payloads.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import type { FinishedRow, QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { buildPage, groupIn, type QuerySource, readAtOnce } from '../queries/query-source.ts';
import { type RowSearch, timeSlicedSearch } from '../queries/time-sliced-search.ts';
import { readLast } from '../topics/topic-pages.ts';
import { endSearchOf } from './await-message-ends.ts';
import { endOfOutcome } from './message-end-search.ts';
import { isOwnRow, lastCandidates } from './scan-group-history.ts';

/**
 * Lists a page of the acked, expired and dropped messages of a group, newest first. The page begins
 * below the offset `from`, or at the newest message if that is 0.
 */
export async function finishedMessages(
  source: QuerySource,
  query: QueryOf<'finished'>,
): Promise<QueryResults['finished']> {
  const { from, until, search } = query;
  const isFound = timeSlicedSearch(source, search);
  const start = from || groupIn(source, query.group).nextMatchFrom;
  return buildPage<FinishedRow>(start, until, async (below, page) => {
    const count = Math.min(readAtOnce.rows, until.looks - page.looks);
    const slice = await lastCandidates(
      source,
      query.group,
      { from: historyStartOf(source.log), below },
      count,
    );
    const offsets = slice.offsets;
    const group = groupIn(source, query.group);
    const ended = offsets.filter((offset) => !group.isRetained(offset));
    const unread = [...ended];
    const rows = ended.length === 0 ? [] : await readLast(source, unread);
    const found = await foundAmong(source, group, rows.toReversed(), isFound);
    const listed = await withEntries(source, group, found.slice(0, until.rows - page.rows.length));
    // The next slice begins at the first message that was not read, or did not fit into the page.
    const oldestRead = unread.length < ended.length ? unread[0] : slice.next;
    const next = listed.length < found.length ? listed.at(-1)!.offset : oldestRead;
    page.rows.push(...listed);
    // A slice without messages counts in full, because the other entries of the partition took time
    // too.
    page.looks += offsets.filter((offset) => offset >= (next ?? 0)).length || (next ? count : 0);
    for (const { bytes } of rows) {
      page.bytes += bytes.length;
    }
    for (const { result } of listed) {
      page.bytes += result?.payload.length ?? 0;
    }
    return next || undefined;
  });
}

/** The rows that belong to the group and match the search, each with its end. */
async function foundAmong(
  source: QuerySource,
  group: DeliveryGroup,
  rows: readonly ReadRow[],
  isFound: RowSearch,
) {
  const found: FinishedRow[] = [];
  for (const row of rows) {
    // A trim during the read forgets the outcome, and a deleted message would seem acked.
    if (row.offset < source.log.state.trimmed || !isOwnRow(source, group.id, row)) {
      continue;
    }
    const end = endOfOutcome(outcomeOf(group, row));
    const isDeleted = !group.isSubscription && isDeletion(end);
    const bytes = isDeleted ? withoutContent(row.bytes) : row.bytes;
    const finished = { offset: row.offset, bytes, ...end };
    const reason = finished.reason ?? finished.state;
    if (await isFound(finished, { reason, payloadDeleted: isDeleted })) {
      found.push(finished);
    }
  }
  return found;
}

/** Removes the payload and the headers from a message's entry, so that no search finds them. */
function withoutContent(bytes: Uint8Array): Uint8Array {
  const { timestamp, message } = Entry.decode(bytes);
  const rest = { ...message, payload: null, contentType: null, headers: [] };
  return Entry.encode({ timestamp, message: rest }).finish();
}

const outcomeOf = (group: DeliveryGroup, { offset }: ReadRow): number =>
  group.ended.outcomeAt(offset) ?? Outcome.ACKED;

/** A purge, a seek and a replacing send drop messages without an entry that lists them. */
const hasOwnEntry = ({ reason }: FinishedRow): boolean =>
  !['purged', 'seek', 'replaced'].includes(reason ?? '');

/**
 * Adds the time and the result from the entry that ended each message. Returns only the first rows
 * if the results are large.
 */
async function withEntries(
  source: QuerySource,
  group: DeliveryGroup,
  rows: readonly FinishedRow[],
) {
  for (let count = rows.length; ; count = Math.ceil(count / 2)) {
    const first = rows.slice(0, count);
    const wanted = first
      .filter(hasOwnEntry)
      .map(({ offset }) => ({ offset, queue: group.id, from: offset + 1 }));
    const { found, isPartial } = await endSearchOf(source).find(source, wanted);
    if (isPartial && count > 1) {
      continue;
    }
    return first.map((row): FinishedRow => {
      const entry = found.get(row.offset);
      return { ...row, endedAt: entry?.at, result: entry?.end.result };
    });
  }
}

/** The date from which a partition's history is complete, in ms. 0 if nothing was trimmed yet. */
export async function historyStart({ log, partition, storage, now }: QuerySource): Promise<number> {
  const first = historyStartOf(log);
  if (first === 0) {
    return 0;
  }
  const [row] = await storage.readOffsets(partition, [first], { rows: 1, bytes: 1 });
  return (row && Entry.decode(row.bytes).timestamp) || now;
}
