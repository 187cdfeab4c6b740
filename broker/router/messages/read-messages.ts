import { BrowseQuery } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { fromMessageUuid, toMessageUuid } from '../../../proto/log/message-uuid.ts';
import { Entry, type IEntry, type IMessage } from '../../../proto/log/protobuf-types.ts';
import { deadHeaderPrefix, decodeOptions, deliveryOptions } from '../../../proto/options.ts';
import { sumIfKnown } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { AccessAction, Actor } from '../../core/catalog/access/authorize.ts';
import { may } from '../../core/catalog/access/authorize.ts';
import { narrowedFilter } from '../../core/catalog/access/reader-permissions.ts';
import { isAllowed, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { jobOwnerOf } from '../../core/dedup/unique-job-ids.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { isMoveKey } from '../../core/groups/dead-letter-move-rules.ts';
import { isDeletion } from '../../core/groups/deleted-payloads.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { parseFilter, withoutPrivatePrefix } from '../../core/routing/topic-filter.ts';
import type {
  BrowsedRow,
  BrowseState,
  PageLimits,
  PageOf,
  StatusInGroup,
  TopicSelection,
} from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService, RoutingTarget } from '../catalog-service.ts';
import { checkFields } from '../input-checks.ts';
import { formatCursor, parseCursor } from '../lists/cursor.ts';
import type { SearchedPage } from '../lists/list-types.ts';
import type { PartitionPort } from '../partition-ports.ts';
import type { ReadTopic, TopicMessage } from '../topics/topic-types.ts';
import { isSentBy } from './message-ownership.ts';
import type {
  BrowsedMessage,
  BrowseMessages,
  MessageStatus,
  StoredMessage,
} from './message-types.ts';
import { errorForSender } from './read-results.ts';

export function storedMessage(partition: number, offset: number, entry: IEntry): StoredMessage {
  const message = entry.message!;
  return {
    id: formatMessageId(partition, offset),
    publishedAt: entry.timestamp ?? 0,
    publishedBy: message.publishedBy ?? '',
    contentType: message.contentType ?? '',
    headers: (message.headers ?? []).map(({ name, value }) => ({
      name: name ?? '',
      value: value ?? '',
    })),
    key: message.key ?? '',
    address: message.address ? withoutPrivatePrefix(message.address) : undefined,
    dedupId: message.dedupId || undefined,
    payload: message.payload ?? new Uint8Array(0),
    options: optionsOf(message),
    retain: message.retain || undefined,
    qos: message.qos ? ((message.qos - 1) as 0 | 1 | 2) : undefined,
    client: message.client || undefined,
    expiresAt: message.expiresAt || undefined,
    mark: message.mark || undefined,
    origin: message.origin || originWithoutNonce(message),
  };
}

/** Replaces the content of a message that was deleted from its queue. */
export const deletedContent = {
  payload: new Uint8Array(0),
  contentType: 'application/octet-stream',
  headers: [],
  payloadDeleted: true,
} as const satisfies Partial<StoredMessage>;

const optionsOf = ({ lane, retry }: IMessage) =>
  lane || retry ? decodeOptions(deliveryOptions, { ...retry, priority: lane }) : undefined;

const deadIdHeader = `${deadHeaderPrefix}id`;
/** The header with a worker's error. The copy of a dead letter may count as its sender's. */
const deadErrorHeader = `${deadHeaderPrefix}error`;

/**
 * The UUID of the dead letter that a message is a copy of, if that letter has no term nonce. Only
 * its header names that letter.
 */
function originWithoutNonce({ mark, oneShot, producer, headers }: IMessage): string | undefined {
  if (mark && !(oneShot && isMoveKey(producer))) {
    return undefined;
  }
  const id = headers?.find(({ name }) => name === deadIdHeader)?.value;
  return id && /^\d{1,4}-\d{1,15}$/.test(id) ? toMessageUuid(id) : undefined;
}

/** Decodes a message from a row of the log. */
export function messageOfRow(partition: number, { offset, bytes }: ReadRow): StoredMessage {
  return storedMessage(partition, offset, Entry.decode(bytes));
}

/**
 * One page of a queue's or subscription's messages in one state, by partition and offset. Nothing
 * is consumed.
 */
export async function browseMessages(
  target: RoutingTarget,
  query: BrowseMessages,
  signal?: AbortSignal,
): Promise<SearchedPage<BrowsedMessage>> {
  const { state, search, withErrors } = query;
  checkFields(BrowseQuery, { state });
  if (state === 'blocking' && !('ordered' in target.record.options)) {
    // Nothing can be blocked.
    await target.mustExist();
    return { items: [], looked: undefined, cursor: undefined };
  }
  const kind = state === 'retrying' ? 's' : state[0]!;
  const { id: group } = target.record;
  return pageOfGroup(target, query, {
    kind,
    ask: (port, from, until) =>
      port.query({ type: 'browse', group, state, from, until, search, withErrors }, signal),
    toItem: (partition, row) => browsed(partition, row, row.state ?? (state as BrowseState)),
  });
}

/** Fills a page of the messages of a queue or subscription, in the order of its partitions. */
export function pageOfGroup<Row extends PagedRow, Item>(
  target: RoutingTarget,
  { limit, search, cursor }: Omit<BrowseMessages, 'state'>,
  reading: Pick<PageQuery<Row, Item>, 'kind' | 'ask' | 'toItem'>,
): Promise<SearchedPage<Item>> {
  return pageOverPartitions(target, {
    ...reading,
    ports: target.ports
      .toSorted((a, b) => a.partition - b.partition)
      .map((port) => [port.partition, port]),
    start: cursor === undefined ? { partition: 0, offset: 0 } : parsePosition(reading.kind, cursor),
    rows: limit,
    isSearch: search !== undefined,
  });
}

function browsed(partition: number, row: BrowsedRow, state: BrowseState): BrowsedMessage {
  const { attempts, dueAt, leaseUntil, consumer, reason, error, keyOrder, postponed } = row;
  const delivery = {
    state,
    attempts,
    dueAt,
    leaseUntil,
    consumer,
    reason,
    error,
    ...(postponed && { postponed }),
  };
  return { ...messageOfRow(partition, row), ...delivery, ...keyOrder };
}

const cursorKind = 't';

/**
 * Reads the messages of a topic that the actor may read, as `readTopic` does. Throws `forbidden` if
 * it may read none.
 */
export async function readPermittedPart(
  actor: Actor,
  target: RoutingTarget<TopicRecord>,
  query: ReadTopic,
  signal?: AbortSignal,
) {
  const topic = target.record;
  if (may(actor, 'browse', topic)) {
    return readTopic(target, query, signal);
  }
  const levels = parseFilter(query.filter ?? `${topic.name}/#`);
  if (levels === undefined) {
    throw new BrokerError('invalid_filter');
  }
  const { filter, isAllowed } = narrowedFilter(actor, topic, levels);
  if (!isAllowed && query.search !== undefined) {
    // The length of a page would reveal whether the messages of others match.
    throw new BrokerError('forbidden', {
      detail: 'A search needs a filter that one of your grants covers.',
    });
  }
  const page = await readTopic(target, { ...query, filter }, signal);
  return {
    ...page,
    items: page.items.filter(({ address }) => may(actor, 'browse', topic, address)),
  };
}

/**
 * Reads a page of a topic's messages, partition by partition. With `query.order` set to `newest`,
 * it returns the latest messages of all partitions in a single page.
 */
export async function readTopic(
  target: RoutingTarget<TopicRecord>,
  query: ReadTopic,
  signal?: AbortSignal,
): Promise<SearchedPage<TopicMessage>> {
  const selection = selectionOf(target.record, query);
  if (query.order === 'newest') {
    return {
      items: await readNewest(target, selection, query.limit, signal),
      looked: undefined,
      cursor: undefined,
    };
  }
  return pageOverPartitions(target, {
    ports: target.ports.entries(),
    start: await startOf(target, query),
    rows: query.limit,
    kind: cursorKind,
    isSearch: query.search !== undefined,
    ask: (port, from, until) =>
      port.query({ type: 'topicPage', ...selection, from, until }, signal),
    toItem: (partition, row) => ({ ...messageOfRow(partition, row), offset: row.offset }),
  });
}

/**
 * Reads the newest messages of a topic, newest first. Partitions are asked one at a time, because
 * responses may be large.
 */
async function readNewest(
  target: RoutingTarget,
  selection: TopicSelection,
  limit: number,
  signal?: AbortSignal,
): Promise<TopicMessage[]> {
  let newest: TopicMessage[] = [];
  let isKnown = false;
  for (const port of target.ports) {
    const rows = await target.skipUnknown(
      port.query({ type: 'newest', ...selection, limit }, signal),
    );
    if (rows === undefined) {
      continue;
    }
    isKnown = true;
    const own = rows.map((row) => ({ ...messageOfRow(port.partition, row), offset: row.offset }));
    newest = [...newest, ...own].sort(
      (a, b) => b.publishedAt - a.publishedAt || b.offset - a.offset,
    );
    let bytes = 0;
    newest = newest.filter(({ payload }, index) => {
      bytes += payload.length;
      return index < limit && bytes <= limits.bodyBytesMax;
    });
  }
  if (!isKnown) {
    await target.mustExist();
  }
  return newest;
}

function selectionOf(
  { id: topic }: TopicRecord,
  { from, filter, search }: ReadTopic,
): TopicSelection {
  if (filter !== undefined && parseFilter(filter) === undefined) {
    throw new BrokerError('invalid_filter');
  }
  return { topic, since: 'time' in from ? from.time : 0, filter, search };
}

/**
 * Returns where to start reading a topic: an index into its list of partitions, and an offset in
 * that partition.
 */
async function startOf(target: RoutingTarget, { from, cursor }: ReadTopic): Promise<PagePosition> {
  if (cursor === undefined) {
    if ('time' in from || from.offset === 0) {
      return { partition: 0, offset: 0 };
    }
    if (target.ports.length === 1) {
      return { partition: 0, offset: from.offset };
    }
    await target.mustExist();
    throw new BrokerError('invalid_request', {
      detail: 'The topic has several partitions: read it from a time.',
    });
  }
  return parsePosition(cursorKind, cursor);
}

/**
 * Where a page of messages starts: a partition (for a topic, an index into its partitions) and an
 * offset.
 */
interface PagePosition {
  readonly partition: number;
  readonly offset: number;
  /** The offset at which the listing leaves this partition, so that no producer prolongs it. */
  readonly end?: number | undefined;
}

type PagedRow = Pick<ReadRow, 'offset'>;

interface PageQuery<Row, Item> {
  /**
   * The partitions to read, each with the number that paging cursors use for it, in ascending
   * order.
   */
  readonly ports: Iterable<readonly [number: number, port: PartitionPort]>;
  readonly start: PagePosition;
  readonly rows: number;
  /**
   * The letter that marks this query's paging cursors, so that a cursor of another query is
   * refused.
   */
  readonly kind: string;
  readonly isSearch: boolean;
  readonly ask: (port: PartitionPort, from: number, until: PageLimits) => Promise<PageOf<Row>>;
  readonly toItem: (partition: number, row: Row) => Item;
}

/**
 * A search scans at most this many messages and bytes for one page of results, whether they match
 * or not.
 */
const scannedMax = 10_000;
const bytesMax = 8 * 1024 * 1024;

/**
 * Fills a page of messages from one partition after the other. A short or empty page may still have
 * a cursor. Partitions that do not know the queue, topic or subscription yet are skipped.
 */
async function pageOverPartitions<Row extends PagedRow, Item>(
  target: RoutingTarget,
  { ports, start, rows, kind, isSearch, ask, toItem }: PageQuery<Row, Item>,
): Promise<SearchedPage<Item>> {
  const items: Item[] = [];
  let left: PageLimits = { rows, looks: scannedMax, bytes: bytesMax };
  let unexamined: number | undefined = 0;
  const endPage = (cursor?: string) => ({
    items,
    looked: isSearch ? scannedMax - left.looks : undefined,
    ...(isSearch && { unexamined }),
    cursor,
  });
  let isKnown = false;
  for (const [number, port] of ports) {
    if (number < start.partition) {
      continue;
    }
    const position = number === start.partition ? start : { partition: number, offset: 0 };
    if (isSpent(left)) {
      return endPage(formatPosition(kind, position));
    }
    const page = await target.skipUnknown(ask(port, position.offset, left));
    if (page === undefined) {
      continue;
    }
    isKnown = true;
    const { listed, next } = beforeEnd(page, position);
    items.push(...listed.map((row) => toItem(port.partition, row)));
    left = {
      rows: rows - items.length,
      looks: left.looks - page.looks,
      bytes: left.bytes - page.bytes,
    };
    unexamined = sumIfKnown(unexamined, page.unexamined);
    if (next !== undefined) {
      return endPage(formatPosition(kind, next));
    }
  }
  if (!isKnown) {
    await target.mustExist();
  }
  return endPage();
}

/** The rows of a page that its listing includes, and where the listing goes on in the partition. */
function beforeEnd<Row extends PagedRow>(
  page: PageOf<Row>,
  { partition, end = page.end }: PagePosition,
) {
  const isListed = (offset: number) => end === undefined || offset < end;
  const hasMore = page.next !== undefined && isListed(page.next);
  return {
    listed: page.rows.filter(({ offset }) => isListed(offset)),
    next: hasMore ? { partition, offset: page.next, end } : undefined,
  };
}

const formatPosition = (kind: string, { partition, offset, end }: PagePosition): string =>
  formatCursor(kind, [partition, offset, end].filter((part) => part !== undefined).join('-'));

function isSpent({ rows, looks, bytes }: PageLimits): boolean {
  return rows <= 0 || looks <= 0 || bytes <= 0;
}

/**
 * Parses a paging cursor into a partition and an offset. Throws `invalid_cursor` unless it is
 * tagged with `kind`.
 */
function parsePosition(kind: string, cursor: string): PagePosition {
  const match = /^(\d{1,7})-(\d{1,16})(?:-(\d{1,16}))?$/.exec(parseCursor(kind, cursor));
  if (match === null) {
    throw new BrokerError('invalid_cursor');
  }
  const [, partition, offset, end] = match;
  return {
    partition: Number(partition),
    offset: Number(offset),
    end: end ? Number(end) : undefined,
  };
}

/**
 * Stands in for a deleted queue or topic in permission checks. It may have been private, so it
 * counts as private.
 */
const deleted = { name: '', owner: '', options: { private: true } };

/**
 * Returns a message and its state in each queue or subscription. Allowed for its sender and for
 * readers of its queue or topic. `name` is the message's id or UUID.
 */
export async function readMessageStatus(
  catalog: CatalogService,
  actor: Actor,
  name: string,
  history: boolean,
  signal?: AbortSignal,
): Promise<MessageStatus> {
  const id = fromMessageUuid(name);
  const { port, offset } = catalog.ports.ofMessage(id);
  const query = { type: 'status', offset, history, orPruned: true } as const;
  const { bytes, groups, isPruned } = await port.query(query, signal);
  const entry = Entry.decode(bytes);
  const { stream, address, mark } = entry.message!;
  const source = await catalog.retryIfOutdated((isCaughtUp) => {
    const record = catalog.state.queueById(stream ?? 0) ?? catalog.state.topicById(stream ?? 0);
    if (record === undefined && !isCaughtUp) {
      throw new BrokerError('queue_not_found');
    }
    return record ?? deleted;
  });
  const sent = { stream: stream ?? 0, sender: jobOwnerOf(entry.message!), sentAt: entry.timestamp };
  const isSender = actor.scope === undefined && isSentBy(catalog.state, actor, sent);
  const isReader = may(actor, 'browse', source, withoutPrivatePrefix(address ?? ''));
  if (!isSender && !isReader) {
    throw new BrokerError('message_not_found');
  }
  const uuid = toMessageUuid(id, mark ?? 0);
  requireSameMessage(name, id, uuid);
  const isShown = isVisibleTo(catalog.state, actor);
  const isSeen = ({ kind, name }: (typeof groups)[number]) => {
    const record = catalog.records(kind).get(name);
    return record === undefined || isShown(record);
  };
  const withPermissions = (group: (typeof groups)[number]) => {
    const record = catalog.records(group.kind).get(group.name);
    const can = (action: AccessAction) =>
      record !== undefined && isAllowed(catalog.state, actor, action, record);
    return can('browse') ? group : withoutConsumers(group, isSender && !address && can('send'));
  };
  const shown = groups.filter(isSeen).map(withPermissions);
  const isUnique = catalog.state.queueById(stream ?? 0)?.options.dedupUntil === 'end';
  const unique = isUnique && { dedupId: entry.message!.dedupId ?? '' };
  const isDeleted = !address && (source === deleted || groups.some(isDeletion));
  const message = storedMessage(port.partition, offset, entry);
  return {
    ...message,
    headers: message.headers.filter(({ name }) => isReader || name !== deadErrorHeader),
    ...((isDeleted || isPruned) && deletedContent),
    ...(mark && { uuid }),
    ...unique,
    ...(address && { hiddenSubscriptions: groups.length - shown.length }),
    groups: shown,
  };
}

/** Throws `message_not_found` if `name` is the UUID of another message that had this id. */
function requireSameMessage(name: string, id: string, uuid: string): void {
  if (name !== id && name.toLowerCase() !== uuid) {
    const detail =
      'This id is from another broker, or its message was lost in a restore or a recovery.';
    throw new BrokerError('message_not_found', { detail });
  }
}

/**
 * A message's state for a caller who may not consume its queue or subscription. It names no
 * consumer and none of their errors. Progress and the reason of a reject have the readers of a
 * result.
 */
function withoutConsumers(group: StatusInGroup, mayReadResult: boolean): StatusInGroup {
  return {
    ...group,
    consumer: undefined,
    progress: mayReadResult ? group.progress : undefined,
    events: group.events?.map((event) => ({
      ...event,
      by: undefined,
      error: mayReadResult ? errorForSender(event) : undefined,
    })),
  };
}
