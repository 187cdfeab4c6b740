import { streamOfEntry } from '../../../proto/log/encode-entries.ts';
import { isRecoveryBetween } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { TopicStream } from '../../core/topics/topic-stream.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';

const pageLimit = { rows: 2_000, bytes: 1024 * 1024 };

/**
 * Reads the next committed topic messages, and waits if there is none. It reads the log and not the
 * topics' indexes, because the log still has messages that a short retention has just dropped.
 */
export async function tailTopics(
  source: QuerySource,
  query: QueryOf<'live'>,
): Promise<QueryResults['live']> {
  const { leaderEpoch } = source.log;
  let from = startOf(source.log, query);
  /**
   * Finds the wanted topics that have unread messages. If there is none, skips to the end of the
   * log.
   */
  const findUnread = (): TopicStream[] => {
    const { state, highWatermark } = source.log;
    const unread: TopicStream[] = [];
    if (from >= highWatermark) {
      return unread;
    }
    for (const topic of state.topics.values()) {
      if (topic.nextMatchFrom > from && (query.topics?.has(topic.definition.name) ?? true)) {
        unread.push(topic);
      }
    }
    if (unread.length === 0) {
      from = highWatermark;
    }
    return unread;
  };
  const hasUnread = () => findUnread().length > 0;
  if (query.waitMs > 0 && !hasUnread()) {
    const { leader } = source;
    await source.waitFor(query.waitMs, (end) => {
      const check = () =>
        source.leader !== leader || hasUnread() ? end() : source.onChange(check);
      return source.onChange(check);
    });
  }
  const unread = findUnread();
  const page =
    unread.length === 0
      ? { rows: [], next: from, end: from }
      : await readPage(source, unread, from);
  return { ...page, leaderEpoch };
}

/**
 * The first offset to read. A revival gives offsets out again, so an earlier reader goes back to
 * where it began.
 */
function startOf(
  { epochs, highWatermark }: QuerySource['log'],
  { from, leaderEpoch }: QueryOf<'live'>,
): number {
  if (from === undefined) {
    return highWatermark;
  }
  if (leaderEpoch === undefined) {
    return from;
  }
  const revival = epochs.starts.find((start) => isRecoveryBetween(leaderEpoch, start.leaderEpoch));
  return Math.min(from, revival?.startOffset ?? from);
}

async function readPage(
  source: QuerySource,
  topics: readonly TopicStream[],
  from: number,
): Promise<QueryResults['live']> {
  const end = source.log.highWatermark;
  const cached = cachedRows(source, from, end);
  const read =
    cached.length > 0 ? cached : await source.storage.read(source.partition, from, end, pageLimit);
  const next = read.length === 0 ? end : read.at(-1)!.offset + 1;
  const ids = new Set(topics.map(({ id }) => id));
  const rows = read.filter(({ bytes }) => ids.has(streamOfEntry(bytes)));
  const atMost = next - from - read.length;
  const behind = atMost === 0 ? [] : topics.filter(({ trimmed }) => trimmed > from);
  if (behind.length === 0) {
    return { rows, next, end };
  }
  return {
    rows,
    next,
    end,
    missed: { topics: behind.map(({ definition }) => definition.name), atMost },
  };
}

function cachedRows(source: QuerySource, from: number, end: number): ReadRow[] {
  const rows: ReadRow[] = [];
  let size = 0;
  for (
    let offset = from;
    offset < end && rows.length < pageLimit.rows && size < pageLimit.bytes;
    offset++
  ) {
    const bytes = source.cached(offset);
    if (bytes === undefined) {
      break;
    }
    rows.push({ offset, bytes });
    size += bytes.length;
  }
  return rows;
}
