import { Entry } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { addressMatcher } from '../../core/routing/address-matcher.ts';
import { lastCandidates } from '../messages/scan-group-history.ts';
import { lastOffsets } from '../messages/scan-offset-index.ts';
import type { QueryOf, QueryResults, TopicSelection } from '../queries/partition-query-types.ts';
import {
  buildPage,
  isPageFull,
  listingEndOf,
  type QuerySource,
  readAtOnce,
  topicIn,
} from '../queries/query-source.ts';
import { type RowSearch, timeSlicedSearch } from '../queries/time-sliced-search.ts';
import { offsetsFrom } from '../store/stored-offsets.ts';
import { findStartOffset } from './find-start-offset.ts';

/**
 * Reads a page of a topic in offset order. Rejects with `invalid_filter`, `invalid_search` or
 * `topic_not_found`.
 */
export async function readTopicPage(
  source: QuerySource,
  query: QueryOf<'topicPage'>,
): Promise<QueryResults['topicPage']> {
  const { topic, until } = query;
  const isWanted = wantedBy(query, source);
  const { unorderedTimeRanges } = topicIn(source, topic);
  const start = await startOf(source, query, query.from);
  const built = await buildPage<ReadRow>(start, until, async (from, page) => {
    const run = await offsetsFrom(source, topic, from, readAtOnce.rows);
    if (run === undefined) {
      return undefined;
    }
    const rows = await source.storage.readOffsets(source.partition, run.offsets, readAtOnce);
    const next = (rows.at(-1)?.offset ?? run.offsets.at(-1)!) + 1;
    unorderedTimeRanges.learn(from, next, () => latestTimeOf(rows));

    for (const { offset, bytes } of rows) {
      if (isPageFull(page, until)) {
        return offset;
      }
      page.looks += 1;
      page.bytes += bytes.length;
      const row = { offset, bytes };
      if (await isWanted(row)) {
        page.rows.push(row);
      }
    }
    return next;
  });
  return { ...built, end: listingEndOf(source) };
}

/** The first offset at or after `from` that may have a selected message. */
function startOf(source: QuerySource, { topic, since }: TopicSelection, from: number) {
  const stream = topicIn(source, topic);
  const range = { from: Math.max(from, stream.trimmed), below: stream.nextMatchFrom };
  return findStartOffset(source, [stream], since, range);
}

const latestTimeOf = (rows: readonly ReadRow[]): number =>
  Math.max(0, ...rows.map(({ bytes }) => Entry.decode(bytes).timestamp));

/** The most messages examined in a search for a topic's latest messages. */
const examinedMax = 10_000;

/** The number of messages in one read when a log is read backwards. */
const sliceRows = 16;

/**
 * Reads the entries at these ascending offsets. If they are too large for one read, the first
 * offsets are removed.
 */
export async function readLast(
  { storage, partition }: QuerySource,
  offsets: number[],
): Promise<readonly ReadRow[]> {
  for (;;) {
    const rows = await storage.readOffsets(partition, offsets, readAtOnce);
    const isCut = sumOf(rows, ({ bytes }) => bytes.length) >= readAtOnce.bytes;
    if (!isCut || rows.at(-1)!.offset === offsets.at(-1)) {
      return rows;
    }
    offsets.splice(0, Math.max(offsets.length - rows.length, 1));
  }
}

/**
 * Yields the entries of the log from its end, or only the candidates of the queue, subscription or
 * topic with id `of`.
 */
export async function* rowsBackwards(
  source: QuerySource,
  of: number | undefined,
): AsyncGenerator<ReadRow> {
  const { log } = source;
  const subject =
    of === undefined ? undefined : (log.state.groups.get(of) ?? log.state.topics.get(of));
  let below = of === undefined ? log.highWatermark : (subject?.nextMatchFrom ?? 0);
  // One entry comes first, because most polls end at the newest.
  for (let count = 1; below > 0; count = sliceRows) {
    await source.timeSlicer.giveWay();
    const offsets =
      of === undefined ? offsetsBefore(below, count) : await lastOffsetsOf(source, of, below);
    const cached = offsets.flatMap((offset) => {
      const bytes = source.cached(offset);
      return bytes === undefined ? [] : [{ offset, bytes }];
    });
    const rows = cached.length === offsets.length ? cached : await readLast(source, offsets);
    // Older entries are pruned.
    if (rows.length === 0 && offsets.length !== 1) {
      return;
    }
    for (const { offset, bytes } of rows.toReversed()) {
      yield { offset, bytes };
    }
    below = offsets[0]!;
  }
}

const offsetsBefore = (below: number, count: number): number[] =>
  Array.from({ length: Math.min(count, below) }, (_, index) => below - 1 - index).reverse();

async function lastOffsetsOf(source: QuerySource, id: number, below: number): Promise<number[]> {
  if (!source.log.state.groups.has(id)) {
    return lastOffsets(source, id, { from: 0, below }, sliceRows);
  }
  return (await lastCandidates(source, id, { from: 0, below }, sliceRows)).offsets;
}

/**
 * Reads a topic's latest messages in this partition, newest first. Rejects an unknown topic, or a
 * bad filter or search.
 */
export async function readNewest(
  source: QuerySource,
  query: QueryOf<'newest'>,
): Promise<ReadRow[]> {
  const { topic, limit } = query;
  const isWanted = wantedBy(query, source);
  const found: ReadRow[] = [];
  const examined = { rows: 0, bytes: 0 };
  for await (const row of rowsBackwards(source, topicIn(source, topic).id)) {
    if (await isWanted(row)) {
      found.push(row);
    }
    examined.rows += 1;
    examined.bytes += row.bytes.length;
    if (
      found.length >= limit ||
      examined.rows >= examinedMax ||
      examined.bytes >= readAtOnce.bytes
    ) {
      break;
    }
  }
  return found.slice(0, limit);
}

/**
 * Builds a predicate that selects topic messages by time, address filter and search expression.
 * Throws `invalid_filter` or `invalid_search`.
 */
function wantedBy(
  { since, filter, search }: Omit<TopicSelection, 'topic'>,
  source: QuerySource,
): RowSearch {
  const isAddressed = filter === undefined ? () => true : addressMatcher(filter);
  if (isAddressed === undefined) {
    throw new BrokerError('invalid_filter');
  }
  const isFound = timeSlicedSearch(source, search);
  if (since === 0 && filter === undefined) {
    return isFound;
  }
  return async (row) => {
    await source.timeSlicer.giveWay();
    const { timestamp, message } = Entry.decode(row.bytes);
    return timestamp >= since && isAddressed(message?.address ?? '') && isFound(row);
  };
}
