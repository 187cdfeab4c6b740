import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { allowed, mayReadAll } from '../../core/catalog/allowed.ts';
import type { Actor } from '../../core/catalog/may.ts';
import { formatLevels, parseFilter, topicOfFilter } from '../../core/routing/filter.ts';
import type { Feed, FeedEntry, FeedSubject } from '../../runtime/feed/feed.ts';
import type { FeedHub } from '../../runtime/feed/feed-hub.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import { formatCursor, parseCursor } from '../cursor.ts';
import type { Directory } from '../directory.ts';
import type { FeedMessage, FeedOf, FeedQuery, FeedView } from './feed-types.ts';
import { storedMessage } from './read-messages.ts';

/** Identifies a live message feed: the name of a queue or subscription, or a topic filter in canonical form. */
type FeedName = Pick<FeedSubject, 'kind' | 'name'>;

export function feedName({ queue, subscription, topic, filter = '' }: FeedOf): FeedName {
  if (queue !== undefined) return { kind: 'queue', name: queue };
  if (subscription !== undefined) return { kind: 'subscription', name: subscription };
  const levels = parseFilter(topic === undefined ? filter : `${topic}/#`);
  if (levels === undefined) throw new BrokerError('invalid_filter');
  return { kind: 'filter', name: formatLevels(levels) };
}

/**
 * Throws if the caller may not watch the new messages of a queue, subscription or topic filter. A deleted name passes,
 * so that its remaining messages can be shown.
 */
export function mustReadFeed(directory: Directory, actor: Actor, { kind, name }: FeedName): void {
  const source = kind === 'filter' ? topicOfFilter(name.split('/')) : name;
  if (source === undefined) mayReadAll(actor, 'watch');
  const record = directory.records(kind === 'filter' ? 'topic' : kind).get(source ?? '');
  if (record !== undefined) allowed(directory.catalog, actor, 'watch', record);
}

/** A reader's position in a live message feed. `gap`: the reader's cursor was unknown, so messages may be missing. */
interface FeedPosition {
  readonly feed: Feed;
  readonly position: number;
  readonly gap: boolean;
}

/**
 * Long-polls for messages published since a cursor in the partitions that this node leads, without consuming them. The
 * same cursor gives the same messages again.
 */
export async function pollFeed(
  directory: Directory,
  actor: Actor,
  query: FeedQuery,
  signal: AbortSignal,
): Promise<FeedView> {
  directory.mustServe();
  const { feeds, after } = directory.runtime;
  const name = feedName(query);
  const { feed, position, gap } = resumeFeed(feeds, name, query.cursor) ?? (await openFeed(directory, actor, query));
  feeds.touch(feed);
  // A gap is reported without waiting.
  if (feed.end === position && !feed.hasEnded && !gap && query.waitMs > 0) {
    mayWait(feed);
    await withinTime<void>(after, query.waitMs, (callback) => feed.onMore(callback), signal);
    if (feeds.find(feed.id) !== undefined) feeds.touch(feed);
  }
  // The client is gone or its session has ended: the cursor does not advance.
  if (signal.aborted) return { cursor: cursorOf(feed, position), messages: [], dropped: 0, gap };
  if (feed.hasEnded && feed.end === position) {
    const code = feed.subject.kind === 'subscription' ? 'subscription_not_found' : 'queue_not_found';
    throw new BrokerError(code, { detail: 'It was deleted while it was watched.' });
  }
  const { entries, next, dropped } = feed.read(position);
  // Since the feed was opened, the actor may have lost a right, or something private may have taken the name.
  if (entries.length > 0) mustReadFeed(directory, actor, name);
  const messages = entries.map((entry) => feedMessage(feed.subject, entry));
  return { cursor: cursorOf(feed, next), messages, dropped, gap };
}

/** Finds a cursor's position in a live message feed. Undefined without a cursor, or if the node forgot the feed. */
function resumeFeed(feeds: FeedHub, { kind, name }: FeedName, cursor: string | undefined): FeedPosition | undefined {
  if (cursor === undefined) return undefined;
  const { id, position } = parseFeedCursor(cursor);
  const feed = feeds.find(id);
  if (feed !== undefined && (feed.subject.kind !== kind || feed.subject.name !== name || position > feed.end)) {
    throw new BrokerError('invalid_cursor', { detail: 'The cursor belongs to another feed.' });
  }
  return feed && { feed, position, gap: false };
}

/** Opens a live message feed at its current end, so that the reader sees only messages published from now on. */
async function openFeed(directory: Directory, actor: Actor, query: FeedQuery): Promise<FeedPosition> {
  const open = () => {
    const feed = directory.runtime.feeds.open(actor.user, subjectOf(directory, actor, query));
    return { feed, position: feed.end, gap: query.cursor !== undefined };
  };
  const first = await directory.retryIfOutdated(open);
  if (first.feed.subject.kind === 'filter') return first;
  // The feed of a group that was already deleted through another node would stay empty and never end.
  await directory.catchUp();
  const current = open();
  return current.feed === first.feed ? first : current;
}

function subjectOf(directory: Directory, actor: Actor, query: FeedOf): FeedSubject {
  const { kind, name } = feedName(query);
  if (kind !== 'filter') return { kind, name, group: directory.find(actor, 'watch', kind, name).id };
  directory.mustServe();
  if (query.topic === undefined) mustReadFeed(directory, actor, { kind, name });
  else directory.find(actor, 'watch', 'topic', query.topic);
  return { kind, name, levels: parseFilter(name)! };
}

function mayWait(feed: Feed): void {
  if (feed.waiting < limits.feedWaitersMax) return;
  const detail = `${limits.feedWaitersMax} calls already wait for this feed (feedWaitersMax).`;
  throw new BrokerError('limit_reached', { detail, retryAfterMs: 1_000 });
}

function feedMessage(subject: FeedSubject, { partition, offset, entry }: FeedEntry): FeedMessage {
  const { address, dueAt } = entry.message!;
  return {
    ...storedMessage(partition, offset, entry),
    queue: address ? undefined : subject.name,
    dueAt: dueAt || undefined,
  };
}

function cursorOf({ id }: Feed, position: number): string {
  return formatCursor('f', `${id}.${position}`);
}

function parseFeedCursor(cursor: string): { readonly id: string; readonly position: number } {
  const [, id = '', digits = ''] = /^([0-9a-f-]{36})\.(\d{1,15})$/.exec(parseCursor('f', cursor)) ?? [];
  if (id === '') throw new BrokerError('invalid_cursor');
  return { id, position: Number(digits) };
}
