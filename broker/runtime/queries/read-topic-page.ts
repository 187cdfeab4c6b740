import type { ReadRow } from '../../core/dispatch/group-dispatcher.ts';
import { matchesFrom } from './find-matches.ts';
import { isFull, type PageUnderWay } from './page-under-way.ts';
import type { AnswerOf, PageLimits, QueryOf } from './partition-query.ts';
import { type QuerySource, topicIn } from './query-source.ts';
import { wantedBy } from './topic-wish.ts';

const rowsAtOnce = 500;
const readBytesMax = 8 * 1024 * 1024;

/** Reads a page of a topic in offset order. Rejects with `invalid_filter`, `invalid_search` or `topic_not_found`. */
export async function readTopicPage(
  source: QuerySource,
  query: QueryOf<'topicPage'>,
): Promise<AnswerOf<QueryOf<'topicPage'>>> {
  const { topic, until } = query;
  const isWanted = wantedBy(query, source);
  const page: PageUnderWay<ReadRow> = { rows: [], looks: 0, bytes: 0 };
  const { trimmed } = topicIn(source, topic);
  let from: number | undefined = Math.max(query.from, trimmed);
  while (from !== undefined && !isFull(page, until)) {
    from = await readSlice(source, { topic, from, until, isWanted }, page);
  }
  return { ...page, next: from };
}

interface Slice {
  readonly topic: number;
  readonly from: number;
  readonly until: PageLimits;
  readonly isWanted: (row: ReadRow) => boolean;
}

/** Adds the next slice to the page. Returns the offset to continue at, or undefined at the end. */
async function readSlice(
  source: QuerySource,
  { topic, from, until, isWanted }: Slice,
  page: PageUnderWay<ReadRow>,
): Promise<number | undefined> {
  const run = await matchesFrom(source, topic, from, rowsAtOnce);
  if (run === undefined) return undefined;
  const rows = await source.storage.readOffsets(source.partition, run.offsets, {
    rows: rowsAtOnce,
    bytes: readBytesMax,
  });
  for (const { offset, bytes } of rows) {
    if (isFull(page, until)) return offset;
    page.looks += 1;
    page.bytes += bytes.length;
    const row = { offset, bytes };
    if (isWanted(row)) page.rows.push(row);
  }
  return (rows.length < rowsAtOnce && rows.length > 0 ? rows.at(-1)!.offset : run.offsets.at(-1)!) + 1;
}
