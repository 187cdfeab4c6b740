import { limits } from '../../../proto/limits.ts';
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may, type Resource } from '../../core/catalog/access/authorize.ts';
import {
  privateNamesOf,
  requireReadableParts,
  toMqttFilter,
} from '../../core/catalog/access/reader-permissions.ts';
import { authorized } from '../../core/catalog/access/require-access.ts';
import {
  isAllowed,
  ownerAsActor,
  privateTopicOf,
} from '../../core/catalog/access/resource-access.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { isPayloadDeleted } from '../../core/groups/deleted-payloads.ts';
import {
  evenPrivate,
  formatLevels,
  parseFilter,
  topicOfFilter,
  withoutPrivatePrefix,
} from '../../core/routing/topic-filter.ts';
import {
  type FeedBuffer,
  type FeedEntry,
  type FeedSubject,
  gapMarker,
} from '../../runtime/feed/feed-buffer.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import { formatCursor, parseCursor } from '../lists/cursor.ts';
import { deletedContent, storedMessage } from '../messages/read-messages.ts';
import type { FeedMessage, FeedOf, FeedQuery, FeedView } from './feed-types.ts';

/**
 * Identifies a live message feed: the name of a queue or subscription, or a topic filter in
 * canonical form.
 */
type FeedName = Pick<FeedSubject, 'kind' | 'name'>;

function feedName({ queue, subscription, topic, filter = '' }: FeedOf): FeedName {
  if (queue !== undefined) {
    return { kind: 'queue', name: queue };
  }
  if (subscription !== undefined) {
    return { kind: 'subscription', name: subscription };
  }
  const levels = parseFilter(topic === undefined ? filter : `${topic}/#`);
  if (levels === undefined) {
    throw new BrokerError('invalid_filter');
  }
  return { kind: 'filter', name: formatLevels(levels) };
}

/**
 * Throws if the caller may watch nothing of a queue, subscription or topic filter. A deleted queue
 * or subscription passes. Returns whether the filter has a leading wildcard, and the caller may
 * watch private topics.
 */
function mustWatch(catalog: CatalogService, actor: Actor, { kind, name }: FeedName): boolean {
  if (kind !== 'filter') {
    const record = catalog.records(kind).get(name);
    if (record !== undefined) {
      authorized(catalog.state, actor, 'watch', record);
    }
    return false;
  }
  const levels = name.split('/');
  const topic = topicOfFilter(levels);
  const thing = topic === undefined ? undefined : topicNamed(catalog, topic);
  const isGranted = requireReadableParts(actor, 'watch', thing, toMqttFilter(levels)).some(
    (part) => part.isGranted,
  );
  return !thing && (isGranted || privateNamesOf(catalog.state, actor, 'watch').length > 0);
}

/** The topic of this name. A missing one counts as public. */
function topicNamed({ state }: CatalogService, name: string): Resource {
  return state.topics.get(name) ?? { kind: 'topic', name, owner: '', options: { private: false } };
}

/**
 * Checks the messages of a poll again, because other nodes only know the permissions that the actor
 * had when it began.
 */
export function recheckPermissions(
  catalog: CatalogService,
  actor: Actor,
  query: FeedOf,
  view: FeedView,
): FeedView {
  if (view.messages.length === 0) {
    return view;
  }
  const feed = feedName(query);
  mustWatch(catalog, actor, feed);
  if (feed.kind !== 'filter') {
    return view;
  }
  const isShown = ({ address }: FeedMessage) =>
    may(actor, 'watch', topicNamed(catalog, firstLevel(address!)), address);
  return { ...view, messages: view.messages.filter(isShown) };
}

/**
 * Returns a test of whether the actor may see a buffered message. It asks about the message's
 * source, not its name.
 */
function visibleTo(
  catalog: CatalogService,
  actor: Actor,
  subject: FeedSubject,
): (entry: FeedEntry) => boolean {
  const { state } = catalog;
  const readers = [actor];
  if (subject.kind !== 'filter') {
    const group = state.groupById(subject.group) ?? state.deletedGroup(subject.group);
    if (group === undefined || !isAllowed(state, actor, 'watch', group)) {
      return () => false;
    }
    if (privateTopicOf(state, group.filter) === undefined) {
      return ({ entry }) => !isOfDeletedPrivateTopic(state, entry.message!);
    }
    // The buffer may be older than the subscription's filters.
    readers.push(ownerAsActor(state, group));
  }
  return ({ entry }) => {
    const message = entry.message!;
    const address = withoutPrivatePrefix(message.address ?? '');
    const topic = state.topicById(message.stream ?? 0) ?? topicNamed(catalog, firstLevel(address));
    return (
      !isOfDeletedPrivateTopic(state, message) &&
      readers.some((reader) => may(reader, 'watch', topic, address))
    );
  };
}

/** Whether a message's private topic is gone. The permissions to it have ended with it. */
function isOfDeletedPrivateTopic(state: CatalogState, { stream, address }: IMessage): boolean {
  const isPrivate = Boolean(address) && address !== withoutPrivatePrefix(address!);
  return isPrivate && !state.topicById(stream ?? 0)?.options.private;
}

/**
 * A reader's position in a live message feed. `gap`: the reader's cursor was unknown, so messages
 * may be missing.
 */
interface FeedPosition {
  readonly feed: FeedBuffer;
  readonly position: number;
  readonly gap: boolean;
}

/**
 * Long-polls for messages published since a cursor in the partitions that this node leads, without
 * consuming them. The same cursor gives the same messages again.
 */
export async function pollFeed(
  catalog: CatalogService,
  actor: Actor,
  query: FeedQuery,
  signal: AbortSignal,
): Promise<FeedView> {
  catalog.mustServe();
  const { feeds, after } = catalog.runtime;
  const name = feedName(query);
  const resumed = resumeFeed(catalog, actor, name, query.cursor);
  const { feed, position, gap } = resumed ?? (await openFeed(catalog, actor, query));
  feeds.touch(feed);
  const page = { entries: [] as readonly FeedEntry[], next: position, dropped: 0, gap };
  /**
   * Reads on, past the messages that the actor may not see. Returns whether the poll has something
   * to report.
   */
  const hasNews = () => {
    while (page.entries.length === 0 && page.next < feed.end) {
      const { entries, next, dropped } = feed.read(page.next);
      // Since the poll began, the actor may have lost a permission, or something private may have
      // taken the name.
      mustWatch(catalog, actor, name);
      const messages = entries.filter((entry) => entry !== gapMarker);
      page.entries = messages.filter(visibleTo(catalog, actor, feed.subject));
      page.gap ||= messages.length < entries.length;
      page.next = next;
      page.dropped += dropped;
    }
    return page.entries.length > 0 || page.dropped > 0 || page.gap || feed.hasEnded;
  };
  const deadline = catalog.runtime.steadyNow + query.waitMs;
  for (
    let leftMs = query.waitMs;
    !hasNews() && leftMs > 0;
    leftMs = deadline - catalog.runtime.steadyNow
  ) {
    mayWait(feed);
    await withinTime<void>(after, leftMs, (callback) => feed.onMore(callback), signal);
    feeds.touch(feed);
    if (signal.aborted || page.next === feed.end) {
      break;
    }
  }
  // The client is gone or its session has ended: the cursor does not advance.
  if (signal.aborted) {
    return { cursor: cursorOf(feed, position), messages: [], dropped: 0, gap };
  }
  if (feed.hasEnded && page.entries.length === 0) {
    const code =
      feed.subject.kind === 'subscription' ? 'subscription_not_found' : 'queue_not_found';
    throw new BrokerError(code, { detail: 'It was deleted while it was watched.' });
  }
  const messages = page.entries.map((entry) => feedMessage(catalog, feed.subject, entry));
  return { cursor: cursorOf(feed, page.next), messages, dropped: page.dropped, gap: page.gap };
}

/**
 * Finds a cursor's position in a live message feed. Undefined without a cursor, if the node forgot
 * the feed, or if the feed lacks the private topics that the reader's permissions now include.
 */
function resumeFeed(
  catalog: CatalogService,
  actor: Actor,
  { kind, name }: FeedName,
  cursor?: string,
): FeedPosition | undefined {
  if (cursor === undefined) {
    return undefined;
  }
  const { id, position } = parseFeedCursor(cursor);
  const feed = catalog.runtime.feeds.find(id);
  if (feed === undefined) {
    return undefined;
  }
  const { subject } = feed;
  if (subject.kind !== kind || subject.name !== name || position > feed.end) {
    throw new BrokerError('invalid_cursor', { detail: 'The cursor belongs to another feed.' });
  }
  const isGranted = mustWatch(catalog, actor, subject);
  return isGranted && subject.kind === 'filter' && subject.levels[0] !== evenPrivate
    ? undefined
    : { feed, position, gap: false };
}

/**
 * Opens a live message feed at its current end, so that the reader sees only messages published
 * from now on.
 */
async function openFeed(
  catalog: CatalogService,
  actor: Actor,
  query: FeedQuery,
): Promise<FeedPosition> {
  const open = () => {
    const feed = catalog.runtime.feeds.open(actor.user, subjectOf(catalog, actor, query));
    return { feed, position: feed.end, gap: query.cursor !== undefined };
  };
  const first = await catalog.retryIfOutdated(open);
  if (first.feed.subject.kind === 'filter') {
    return first;
  }
  // The feed of a group that was already deleted through another node would stay empty and never
  // end.
  await catalog.catchUp();
  const current = open();
  return current.feed === first.feed ? first : current;
}

function subjectOf(catalog: CatalogService, actor: Actor, query: FeedOf): FeedSubject {
  const { kind, name } = feedName(query);
  if (kind !== 'filter') {
    return { kind, name, group: catalog.find(actor, 'watch', kind, name).id };
  }
  catalog.mustServe();
  if (query.topic !== undefined) {
    catalog.find(actor, 'see', 'topic', query.topic);
  }
  const isGranted = mustWatch(catalog, actor, { kind, name });
  return { kind, name, levels: [...(isGranted ? [evenPrivate] : []), ...name.split('/')] };
}

function mayWait(feed: FeedBuffer): void {
  if (feed.waiting < limits.feedWaitersMax) {
    return;
  }
  const detail = `${limits.feedWaitersMax} calls already wait for this feed (feedWaitersMax).`;
  throw new BrokerError('limit_reached', { detail, retryAfterMs: 1_000 });
}

/**
 * Whether a queue's message was deleted since it was buffered. This node may have become a follower
 * meanwhile. If it has no replica any more, it cannot know, and the message counts as deleted.
 */
function isDeleted(
  { runtime, state }: CatalogService,
  queue: number,
  { partition, offset }: FeedEntry,
): boolean {
  const replica = runtime.runner(partition)?.log.state;
  return !replica || !state.queueById(queue) || isPayloadDeleted(replica, queue, offset);
}

function feedMessage(
  catalog: CatalogService,
  subject: FeedSubject,
  buffered: FeedEntry,
): FeedMessage {
  const { partition, offset, entry } = buffered;
  const { address, dueAt } = entry.message!;
  return {
    ...storedMessage(partition, offset, entry),
    ...(subject.kind === 'queue' && isDeleted(catalog, subject.group, buffered) && deletedContent),
    queue: address ? undefined : subject.name,
    dueAt: dueAt || undefined,
  };
}

function cursorOf({ id }: FeedBuffer, position: number): string {
  return formatCursor('f', `${id}.${position}`);
}

function parseFeedCursor(cursor: string): { readonly id: string; readonly position: number } {
  const [, id = '', digits = ''] =
    /^([0-9a-f-]{36})\.(\d{1,15})$/.exec(parseCursor('f', cursor)) ?? [];
  if (id === '') {
    throw new BrokerError('invalid_cursor');
  }
  return { id, position: Number(digits) };
}
