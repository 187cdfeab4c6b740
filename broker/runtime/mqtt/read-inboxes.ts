import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { InboxMessage } from '../../core/mqtt/inbox.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { type QuerySource, readAtOnce } from '../queries/query-source.ts';

/**
 * The byte limit of one read of an MQTT session's messages. The message that crosses it is still
 * included.
 */
const pageBytesMax = 256 * 1024;
/**
 * The estimated bytes that a log entry needs on top of its message's size, for the address and
 * other fields.
 */
const entryBytes = 1024;

/**
 * Reads the next messages of many MQTT sessions. A message that several of them need is read once.
 */
export async function readInboxes(
  source: QuerySource,
  { reads }: QueryOf<'inboxes'>,
): Promise<QueryResults['inboxes']> {
  const { state, highWatermark: end } = source.log;
  const wanted = new Set<number>();
  let bytesLeft = readAtOnce.bytes;
  const fitting = (messages: readonly InboxMessage[]) => {
    const offsets: number[] = [];
    let bytes = 0;
    for (const { offset, size } of messages) {
      const isNew = !wanted.has(offset);
      if (bytes > pageBytesMax || (isNew && bytesLeft <= 0)) {
        break;
      }
      if (isNew) {
        bytesLeft -= size + entryBytes;
      }
      bytes += size;
      wanted.add(offset);
      offsets.push(offset);
    }
    return offsets;
  };
  const pages = reads.map(({ session, epoch, from, max }) => {
    const inbox = state.inboxes.bySession.get(session);
    const isFenced = (inbox?.epoch ?? 0) > epoch;
    const messages = inbox === undefined || isFenced ? [] : inbox.list(from, max + 1);
    const offsets = fitting(messages.slice(0, max));
    const incoming = max === 0 && inbox !== undefined ? [...inbox.incoming.keys()] : [];
    return { offsets, incoming, hasMore: offsets.length < messages.length, isFenced };
  });
  return { pages, rows: await readRows(source, wanted), end };
}

/** Reads log entries from the cache or the store, in any order. Deleted entries are left out. */
async function readRows(
  { partition, storage, cached }: QuerySource,
  offsets: Iterable<number>,
): Promise<ReadRow[]> {
  const rows: ReadRow[] = [];
  let left: number[] = [];
  for (const offset of offsets) {
    const bytes = cached(offset);
    if (bytes === undefined) {
      left.push(offset);
    } else {
      rows.push({ offset, bytes });
    }
  }
  left.sort((a, b) => a - b);
  while (left.length > 0) {
    const asked = left.slice(0, readAtOnce.rows);
    const stored = await storage.readOffsets(partition, asked, readAtOnce);
    for (const { offset, bytes } of stored) {
      rows.push({ offset, bytes });
    }
    const last = stored.at(-1)?.offset ?? asked.at(-1)!;
    left = left.filter((offset) => offset > last);
  }
  return rows;
}

export function inboxCounts(
  { log }: QuerySource,
  { ids }: QueryOf<'inboxCounts'>,
): QueryResults['inboxCounts'] {
  const inboxes = ids.flatMap((id) => log.state.inboxes.bySession.get(id) ?? []);
  return inboxes.map(({ session: id, counts }) => ({ id, counts }));
}
