import { EndsRequest } from '../../../proto/http/wait-for-result-schemas.ts';
import { hashText } from '../../../proto/log/partition-hash.ts';
import { parseKeepingNumbers } from '../../../proto/shared/text/json/parse-keeping-numbers.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { formatMessageId, parseMessageId } from '../../core/routing/message-id.ts';
import type {
  EndReport,
  MessageEnd,
  MessageOrigin,
} from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkFields, invalidField } from '../input-checks.ts';
import type { PartitionPort } from '../partition-ports.ts';
import type { EndedMessage, Ends, EndsQuery } from './job-result-types.ts';
import { isSentBy } from './message-ownership.ts';

/** One error for three cases, so that a caller cannot find out which messages exist. */
const notFound = {
  code: 'message_not_found',
  detail:
    'There is no such message, it is not a message of a queue, or you may not read its result.',
} as const;

/**
 * The error for an end that is no longer known. Nothing says whether a pruned job had a result, so
 * after an early trim the error explains both cases.
 */
function resultGone({ shortHistoryMs }: EndReport) {
  if (shortHistoryMs === undefined) {
    return { code: 'result_gone' } as const;
  }
  const detail =
    `A job without a result is known only as long as the history, which was trimmed early, and goes back only ${Math.floor(shortHistoryMs / 1_000)} s. ` +
    'For such jobs, an admin can keep more if the disk has room: chasqui cluster settings --history-bytes SIZE.';
  return { code: 'result_gone', detail } as const;
}

/**
 * Reports how messages of queues have ended, with their results. If none has ended, it waits for
 * one.
 */
export async function readEnds(
  catalog: CatalogService,
  actor: Actor,
  query: EndsQuery,
  signal: AbortSignal,
) {
  catalog.mustServe();
  const { ids, waitMs = 0, waiter } = checkFields(EndsRequest, query);
  const positions = [...new Set(ids)].map(parseMessageId);
  const { partition } = positions[0]!;
  if (positions.some((position) => position.partition !== partition)) {
    throw invalidField('ids', 'are not of one partition');
  }
  const port = catalog.ports.of(partition);
  if (port === undefined) {
    return { ends: [], refused: ids.map((id) => ({ id, error: notFound })) };
  }
  const asked = {
    type: 'ends',
    offsets: positions.map(({ offset }) => offset),
    waitMs: 0,
  } as const;
  // Permissions are checked twice. A wait would reveal the message's state, and a permission may be
  // revoked during the wait.
  const atOnce = await shownTo(catalog, actor, partition, await port.query(asked));
  if (waitMs === 0 || signal.aborted || atOnce.ends.length + atOnce.refused.length > 0) {
    return atOnce;
  }
  const wait = { ...asked, waitMs, waiter: waiter && `${actor.user} ${actor.token?.id} ${waiter}` };
  const reports = await port
    .query(wait, signal)
    .catch((error) => (signal.aborted ? [] : Promise.reject(error)));
  return shownTo(catalog, actor, partition, signal.aborted ? [] : reports);
}

/**
 * Reports how one job has ended, without waiting. The end of a moved dead letter names its copy.
 */
export async function readEndOfJob(
  catalog: CatalogService,
  actor: Actor,
  port: PartitionPort,
  offset: number,
) {
  const reports = await port.query({ type: 'ends', offsets: [offset], waitMs: 0, withMoves: true });
  return shownTo(catalog, actor, port.partition, reports);
}

/**
 * Turns a leader's reports into the caller's response, without the results that the caller may not
 * read.
 */
async function shownTo(
  catalog: CatalogService,
  actor: Actor,
  partition: number,
  reports: readonly EndReport[],
) {
  const isHidden = ({ origin }: EndReport) =>
    origin !== undefined && !mayReadEnd(catalog, actor, origin);
  // This node may not know a new queue or grant yet.
  if (reports.some(isHidden)) {
    await catalog.catchUp();
  }
  const ends: EndedMessage[] = [];
  const refused: Ends['refused'][number][] = [];
  for (const report of reports) {
    // The caller may be the unknown sender of a pruned message. `message_not_found` would be wrong
    // for that sender.
    const refusal = report.origin?.sender === '' ? 'result_gone' : 'message_not_found';
    const end = isHidden(report) ? refusal : report.end;
    if (end === 'pending') {
      continue;
    }
    const id = formatMessageId(partition, report.offset);
    if (typeof end === 'object') {
      ends.push({ id, ...endShownTo(catalog, actor, report.origin, end) });
    } else {
      refused.push({ id, error: end === 'result_gone' ? resultGone(report) : notFound });
    }
  }
  const known = reports.filter((report) => report.origin?.digest && !isHidden(report));
  const digests = Object.fromEntries(
    known.map(({ offset, origin }) => [formatMessageId(partition, offset), origin!.digest!]),
  );
  const progress = known.flatMap((one) =>
    one.progress
      ? [[formatMessageId(partition, one.offset), parseKeepingNumbers(one.progress)]]
      : [],
  );
  return {
    ends,
    refused,
    digests,
    ...(progress.length > 0 && { progress: Object.fromEntries(progress) }),
  } satisfies Ends;
}

function endShownTo(
  { state }: CatalogService,
  actor: Actor,
  origin: MessageOrigin | undefined,
  end: MessageEnd,
): MessageEnd {
  const queue = state.queueById(origin?.queue ?? 0);
  const isWhole = end.error === undefined || (queue !== undefined && may(actor, 'browse', queue));
  return isWhole ? end : { ...end, error: errorForSender(end) };
}

/**
 * The error that a sender without `consume` may read. A consumer writes the reason of a reject for
 * the sender. Any other error is an exception, which may quote the data of others.
 */
export const errorForSender = ({ reason, error }: Pick<MessageEnd, 'reason' | 'error'>) =>
  reason === 'rejected' ? error : undefined;

/**
 * Whether the caller may read the queue's messages, or sent this one and may still send. A service
 * token counts as the sender only of its own messages, not of those of its user.
 */
export function mayReadEnd(
  { state }: CatalogService,
  actor: Actor,
  origin: MessageOrigin,
): boolean {
  const { queue: id, sender, sentAt, tokenHash } = origin;
  const isSameToken = actor.token !== undefined && hashText(actor.token.id) === tokenHash;
  const isSender =
    isSentBy(state, actor, { stream: id, sender, sentAt }) &&
    (actor.scope === undefined || isSameToken);
  const queue = state.queueById(id);
  if (queue !== undefined) {
    return may(actor, 'browse', queue) || (isSender && may(actor, 'send', queue));
  }
  // A deleted queue may have been private.
  return isSender || (actor.admin && actor.scope === undefined);
}
