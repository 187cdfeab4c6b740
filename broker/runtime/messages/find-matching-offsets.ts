// Searches that return only the positions of their matches, for the verbs that change many
// messages.
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { isInState } from '../../core/partition/operations/delete-messages.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { parseSearchInSteps } from '../../core/search/parse-search.ts';
import type { FoundMessage, QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import {
  buildPage,
  groupIn,
  listingEndOf,
  type QuerySource,
  readDeadLetterCauses,
} from '../queries/query-source.ts';
import { batchSize, TimeSlicedReader } from '../queries/time-sliced-reader.ts';
import { offsetsFrom } from '../store/stored-offsets.ts';
import { offsetsInState } from './browse-group.ts';

type Selection = Pick<QueryOf<'matches'>, 'group' | 'state' | 'search'>;

/** Lists a page of matches. Rejects with `queue_not_found` or `invalid_search`. */
export async function matchesPage(
  source: QuerySource,
  query: QueryOf<'matches'>,
): Promise<QueryResults['matches']> {
  const { state, until } = query;
  const group = groupIn(source, query.group);
  let unexamined = 0;
  const built = await buildPage<FoundMessage>(query.from, until, async (from, page) => {
    const size = Math.min(batchSize.rows, until.looks - page.looks, until.rows - page.rows.length);
    const offsets = await offsetsInState(source, group, state, from, size + 1);
    const wanted = offsets.slice(0, size);
    const { found, bytes, last, unreadable } = await searchAmong(
      source,
      query,
      wanted,
      until.bytes - page.bytes,
    );
    page.rows.push(...found);
    page.bytes += bytes;
    unexamined += unreadable;
    page.looks += wanted.filter((offset) => offset <= last).length;
    return offsets.find((offset) => offset > last);
  });
  return { ...built, unexamined, end: listingEndOf(source) };
}

/** Finds the matches among some offsets, with the facts that their deletion needs. */
export async function matchesAmong(source: QuerySource, query: QueryOf<'matchesAmong'>) {
  const group = groupIn(source, query.group);
  const offsets = query.offsets.filter((offset) => isInState(group, query.state, offset));
  const { found } = await searchAmong(source, query, offsets, Number.POSITIVE_INFINITY);
  const inOrder = found
    .map(({ offset }) => offset)
    .filter((offset) => group.isWaitingInOrder(offset));
  const starts = await intervalStarts(source, group, inOrder);
  // An offset in log order may hold a message of another group. The index does not list it.
  return found.flatMap((message) => {
    const from = group.isWaitingInOrder(message.offset)
      ? starts.get(message.offset)
      : message.offset;
    return from === undefined ? [] : { ...message, from };
  });
}

/**
 * The offset after the group's previous message, for those of the ascending offsets that are
 * messages of the group.
 */
async function intervalStarts(
  source: QuerySource,
  { id }: DeliveryGroup,
  offsets: readonly number[],
) {
  const starts = new Map<number, number>();
  let knownUntil = 0;
  for (const offset of offsets) {
    if (offset < knownUntil) {
      continue;
    }
    await source.timeSlicer.giveWay();
    const run = await offsetsFrom(source, id, offset, batchSize.rows);
    if (run === undefined) {
      break;
    }
    const wanted = new Set(
      offsets.filter((other) => other >= offset && other <= run.offsets.at(-1)!),
    );
    knownUntil = run.from;
    for (const match of run.offsets) {
      if (wanted.has(match)) {
        starts.set(match, knownUntil);
      }
      knownUntil = match + 1;
    }
  }
  return starts;
}

/**
 * Tests the messages at the ascending offsets, until `bytesMax` are read. `last` is the last offset
 * that it tested, and `unreadable` counts the messages for which the search has no result.
 */
async function searchAmong(
  source: QuerySource,
  selection: Selection,
  offsets: readonly number[],
  bytesMax: number,
) {
  const group = groupIn(source, selection.group);
  const isMatch = parseSearchInSteps(selection.search, source.now);
  const causes = await readDeadLetterCauses(source, group, selection.search === '' ? [] : offsets);
  const found: FoundMessage[] = [];
  let bytes = 0;
  let unreadable = 0;
  for await (const row of new TimeSlicedReader(source).rows(offsets)) {
    const { offset } = row;
    const attempts = group.attemptsOfLive(offset) ?? group.dead.get(offset)?.attempts;
    const { reason, error } = causes.get(offset) ?? {};
    const { message, timestamp } = Entry.decode(row.bytes);
    const id = formatMessageId(source.partition, offset);
    const searched = {
      id,
      timestamp,
      message: message ?? {},
      attempts,
      hasFailed: Boolean(attempts) || group.retrying.has(offset),
      reason,
      error: error || undefined,
    };
    const result = await source.timeSlicer.finish(isMatch(searched));
    unreadable += Number(result === undefined);
    if (result) {
      const mayExpire =
        selection.state !== 'dead' && Number.isFinite(group.deadlineOf(offset, timestamp));
      found.push({
        offset,
        size: messageSize(searched.message),
        publishedAt: timestamp,
        mayExpire,
      });
    }
    bytes += row.bytes.length;
    if (bytes >= bytesMax) {
      return { found, bytes, unreadable, last: offset };
    }
  }
  return { found, bytes, unreadable, last: offsets.at(-1) ?? Number.POSITIVE_INFINITY };
}
