import { Entry, type IMessage } from '../../../proto/log/protobuf-types.ts';
import { may } from '../../core/catalog/access/authorize.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { isPayloadDeleted } from '../../core/groups/deleted-payloads.ts';
import type { QueryOf } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { rowsBackwards } from '../topics/topic-pages.ts';
import { isOwnRow } from './scan-group-history.ts';

/** The most log entries, and bytes of them, that one partition examines for its latest messages. */
const examinedMax = { rows: 2_000, bytes: 512 * 1024 };

/**
 * Reads a partition's latest messages, newest first. The router must still check the permissions to
 * topics.
 */
export async function readLatest(
  source: QuerySource,
  query: QueryOf<'latest'>,
): Promise<ReadRow[]> {
  const found: ReadRow[] = [];
  const examined = { rows: 0, bytes: 0 };
  for await (const row of rowsBackwards(source, query.of)) {
    const { timestamp, message } = Entry.decode(row.bytes);
    if (timestamp && timestamp < query.since) {
      break;
    }
    if (
      message &&
      isShown(source, query, row.offset, message) &&
      isOwnRow(source, query.of ?? 0, row)
    ) {
      found.push(row);
    }
    examined.rows += 1;
    examined.bytes += row.bytes.length;
    if (
      found.length >= query.limit ||
      examined.rows >= examinedMax.rows ||
      examined.bytes >= examinedMax.bytes
    ) {
      break;
    }
  }
  return found;
}

/**
 * Whether a message can still be read, and by this caller. Only the catalog knows which topics are
 * private.
 */
function isShown(
  { log }: QuerySource,
  { shownTo }: QueryOf<'latest'>,
  offset: number,
  { stream }: IMessage,
): boolean {
  const topic = log.state.topics.get(stream ?? 0);
  if (topic !== undefined) {
    return offset >= topic.trimmed;
  }
  const queue = log.state.groups.get(stream ?? 0)?.definition;
  return (
    queue !== undefined &&
    !isPayloadDeleted(log.state, queue.id, offset) &&
    may(shownTo, 'browse', { name: queue.name, owner: queue.owner, options: queue })
  );
}
