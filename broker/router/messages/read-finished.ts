import { isDeletion } from '../../core/groups/deleted-payloads.ts';
import type { MessageEnd } from '../../runtime/queries/partition-query-types.ts';
import type { RoutingTarget } from '../catalog-service.ts';
import type { SearchedPage } from '../lists/list-types.ts';
import type { BrowseMessages, StoredMessage } from './message-types.ts';
import { deletedContent, messageOfRow, pageOfGroup } from './read-messages.ts';

export type FinishedQuery = Pick<BrowseMessages, 'search' | 'limit' | 'cursor'>;

export interface FinishedMessage extends StoredMessage, MessageEnd {
  readonly endedAt?: number | undefined;
}

export interface FinishedPage extends SearchedPage<FinishedMessage> {
  /** The history has every finished message that was sent at or after this date, in ms. */
  readonly since: number;
}

/**
 * Reads one page of the finished messages of a queue or subscription, newest first within each
 * partition.
 */
export async function readFinished(
  target: RoutingTarget,
  query: FinishedQuery,
  signal?: AbortSignal,
): Promise<FinishedPage> {
  const { search } = query;
  const { id: group, createdAt, kind } = target.record;
  const page = await pageOfGroup(target, query, {
    kind: 'f',
    ask: (port, from, until) =>
      port.query({ type: 'finished', group, from, until, search }, signal),
    toItem: (partition, { offset, bytes, ...end }) => ({
      ...messageOfRow(partition, { offset, bytes }),
      ...(kind === 'queue' && isDeletion(end) && deletedContent),
      ...end,
    }),
  });
  const starts = await target.askAll((port) => port.query({ type: 'historyStart' }));
  return { ...page, since: Math.max(createdAt, ...starts) };
}
