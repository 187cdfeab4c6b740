import { BrokerError } from '../core/broker-error.ts';
import { isShownTo, withTopicPrivacy } from '../core/catalog/allowed.ts';
import type { GroupRecord, QueueRecord, TopicRecord } from '../core/catalog/catalog-record.ts';
import type { QueryOf, RankedPart, RankedQueue, Ranking, RankPlace } from '../runtime/queries/partition-query.ts';
import { isBefore, Nearest, type RankWindow } from '../runtime/queries/rank-queues.ts';
import { withinTime } from '../runtime/time/clock.ts';
import { formatCursor, parseCursor, parseNumberCursor } from './cursor.ts';
import type { Directory } from './directory.ts';
import { pageOfNames } from './page-of-names.ts';
import { plainActor } from './partition-ports.ts';
import type { Actor, ListMeasure, ListPage, ListQueues, QueueView, StatsQuery, StatsView } from './router.ts';
import { Survey } from './survey.ts';
import { queueViews, sumFields } from './views.ts';

/** Lists a page of queues. A cursor holds a sort value, not an index, so it stays valid while queues change. */
export async function listQueues(directory: Directory, actor: Actor, given: ListQueues): Promise<ListPage<QueueView>> {
  const query = directory.resolveOwner(given);
  const { sort } = query;
  const { items, ...page } =
    sort === 'name'
      ? pageOfNames(directory.catalog.queues, query, isShownTo(directory.catalog, actor))
      : await pageByMeasure(directory, actor, sort, query);
  return { ...page, items: await queueViews(directory.ports, items, query.oldest) };
}

async function pageByMeasure(
  directory: Directory,
  actor: Actor,
  by: ListMeasure,
  query: ListQueues,
): Promise<ListPage<QueueRecord>> {
  const { owner, prefix = '', match, order, limit, part } = query;
  const ranking = { by, order, shownTo: actor, owner, prefix, match };
  const isCentred = typeof part === 'object';
  const from = isCentred ? await rankOf(directory, actor, part.around, by) : (part ?? parseRank(by, query.cursor));
  const { records, start, total, next } = await rankedQueues(directory, ranking, { from, limit, isCentred });
  return {
    items: records,
    cursor: next && formatCursor(by, ` ${next.value} ${next.name}`),
    place: part && { start, total },
  };
}

/** The position of a queue among all queues sorted by a statistic. An unknown or hidden queue gives the start. */
async function rankOf({ catalog, ports }: Directory, actor: Actor, name: string, by: ListMeasure): Promise<RankPlace> {
  const record = catalog.queues.get(name);
  if (record === undefined || !isShownTo(catalog, actor)(record)) return 'first';
  const value = await ports.ofQueue(record).query({ type: 'measure', group: record.id, by });
  return value === undefined ? 'first' : { value, name };
}

export function parseRank(by: string, cursor: string | undefined): RankPlace {
  if (cursor === undefined) return 'first';
  const [, value = '', name = ''] = / (\S+) (\S+)$/.exec(parseCursor(by, cursor)) ?? [];
  if (name === '' || !Number.isFinite(Number(value))) throw new BrokerError('invalid_cursor');
  return { value: Number(value), name };
}

interface RankedPage<R> {
  readonly records: readonly R[];
  /** The number of queues before this page. */
  readonly start: number;
  readonly total: number;
  /** The first queue of the next page. */
  readonly next: RankedQueue | undefined;
}

/**
 * Returns a page of queues sorted by a statistic such as depth, starting at a given position or centred on it. Queues
 * that are still being created are left out.
 */
export function rankedQueues(
  { catalog, ports }: Directory,
  ranking: Ranking,
  page: PageWish,
): Promise<RankedPage<QueueRecord>> {
  const query = { type: 'ranking', ...ranking, shownTo: plainActor(ranking.shownTo) } as const;
  const rankers = ports.all.map(
    (port): Ranker =>
      (window) =>
        port.query({ ...query, ...window }),
  );
  return rankedPage(rankers, (name) => catalog.queues.get(name), { ...page, order: ranking.order });
}

/** Fetches the items around a position in a sorted list from one source, such as the queues of one partition. */
export type Ranker = (window: RankWindow) => Promise<RankedPart>;
type PageWish = { readonly from: RankPlace; readonly limit: number; readonly isCentred?: boolean };

/** Merges sorted queues, topics or subscriptions from several sources into one page. `find` looks them up by name. */
export async function rankedPage<R extends { readonly id: number }>(
  rankers: readonly Ranker[],
  find: (name: string) => R | undefined,
  { order, from, limit, isCentred = false }: PageWish & Pick<Ranking, 'order'>,
): Promise<RankedPage<R>> {
  const wanted = { before: isCentred || from === 'last' ? limit : 0, after: limit + 1 };
  const { before, after, preceding, total } = await nearestOf(rankers, { order, from }, wanted);
  const lead = Math.min(before.length, Math.max(Math.floor(limit / 2), limit - after.length));
  const chosen = [...before.slice(0, lead).reverse(), ...after.slice(0, limit - lead)];
  const records = chosen.flatMap(({ id, name }) => {
    const record = find(name);
    return record?.id === id ? [record] : [];
  });
  return { records, start: preceding - lead, total, next: after[limit - lead] };
}

type Counts = Pick<QueryOf<'ranking'>, 'before' | 'after'>;

/** Collects from all partitions the queues just before and after a position in the list sorted by a statistic. */
async function nearestOf(
  rankers: readonly Ranker[],
  query: Omit<RankWindow, keyof Counts>,
  wanted: Counts,
): Promise<RankedPart> {
  // Queues are spread evenly, so each partition is first asked for a generous share of the page. A partition whose
  // whole share is used is asked again for more.
  const shareOf = (count: number): number => Math.min(count, 3 * Math.ceil(count / rankers.length) + 10);
  const share = { before: shareOf(wanted.before), after: shareOf(wanted.after) };
  const parts = await Promise.all(rankers.map((rank) => rank({ ...query, ...share })));
  const nearest = mergeRankings(parts, { ...query, ...wanted });
  const mayHaveMore = (part: RankedPart): boolean =>
    (['before', 'after'] as const).some((side) => {
      const isCut = share[side] < wanted[side] && part[side].length === share[side];
      return isCut && nearest[side].includes(part[side].at(-1)!);
    });
  if (!parts.some(mayHaveMore)) return nearest;
  const whole = parts.map((part, index) => (mayHaveMore(part) ? rankers[index]!({ ...query, ...wanted }) : part));
  return mergeRankings(await Promise.all(whole), { ...query, ...wanted });
}

function mergeRankings(parts: readonly RankedPart[], { order, ...count }: Counts & Pick<Ranking, 'order'>): RankedPart {
  const before = new Nearest(count.before, (a, b) => isBefore(b, a, order));
  const after = new Nearest(count.after, (a, b) => isBefore(a, b, order));
  for (const part of parts) {
    for (const queue of part.before) before.offer(queue);
    for (const queue of part.after) after.offer(queue);
  }
  return { before: before.all(), after: after.all(), ...sumFields(parts, ['preceding', 'total']) };
}

/** Returns message rates and queue depths from memory. Given the previous cursor, it first long-polls for a change. */
export async function statistics(
  directory: Directory,
  actor: Actor,
  query: StatsQuery,
  signal: AbortSignal,
): Promise<StatsView> {
  const { runtime } = directory;
  const seen = query.cursor === undefined ? undefined : parseNumberCursor('v', query.cursor);
  if (seen === runtime.version && query.waitMs > 0) {
    await withinTime<void>(runtime.after, query.waitMs, (changed) => runtime.onChange(changed), signal);
  }
  // Take the version before asking the partitions, so that the next call sees any change made meanwhile.
  const { now, version } = runtime;
  const [node, queues] = await Promise.all([
    nodeTotals(directory, actor, query.seconds),
    chosenQueues(directory, actor, query),
  ]);
  return { cursor: formatCursor('v', version), at: now, node, queues: await queueViews(directory.ports, queues) };
}

async function chosenQueues(
  directory: Directory,
  actor: Actor,
  { scope, names, limit }: StatsQuery,
): Promise<readonly QueueRecord[]> {
  if (scope === 'names') {
    const named = names.map((name) => directory.catalog.queues.get(name)).filter((record) => record !== undefined);
    return named.filter(isShownTo(directory.catalog, actor));
  }
  const all = { owner: undefined, prefix: '', match: undefined };
  const ranking = { by: 'held', order: 'desc', shownTo: actor, ...all } as const;
  return (await rankedQueues(directory, ranking, { from: 'first', limit })).records;
}

/**
 * Sums the statistics of all queues, topics and subscriptions that the caller may see. If `seconds` of traffic history
 * are requested, unavailable partitions are skipped and counted instead of failing the call.
 */
async function nodeTotals(directory: Directory, actor: Actor, seconds: number | undefined): Promise<StatsView['node']> {
  const { catalog, ports } = directory;
  const survey = new Survey(directory, seconds);
  const isShown = isShownTo(catalog, actor);
  const hidden = new Map(ports.all.map((port) => [port, [] as number[]]));
  const countShown = (kind: 'queue' | 'topic' | 'subscription'): number => {
    const records = directory.records(kind);
    const candidates = actor.scope ? records.sorted() : actor.admin ? [] : privateRecords(directory, kind);
    const others = candidates.filter((one) => !isShown(one));
    for (const record of others) for (const port of ports.ofRecord(record)) hidden.get(port)!.push(record.id);
    return records.size - others.length;
  };
  const [queues, topics, subscriptions] = [countShown('queue'), countShown('topic'), countShown('subscription')];
  const answers = ports.all.map((port) => {
    const query = { type: 'totals', hidden: hidden.get(port)!, span: survey.span } as const;
    return seconds === undefined ? port.query(query) : survey.ask(port, query);
  });
  const totals = (await Promise.all(answers)).filter((answer) => answer !== undefined);
  const traffic = survey.traffic(totals, ports.all.length);
  return {
    queues,
    ...sumFields(totals, ['messages', 'dead', 'inPerSecond', 'outPerSecond', 'redeliveredPerSecond']),
    rssBytes: process.memoryUsage.rss(),
    ...(seconds !== undefined && { topics, subscriptions, traffic, missingPartitions: survey.missing.size }),
  };
}

const privateCache = new WeakMap<object, { readonly version: number; readonly found: (GroupRecord | TopicRecord)[] }>();

/** Lists the private queues, topics or subscriptions. Cached, because each open terminal UI asks once a second. */
function privateRecords(directory: Directory, kind: 'queue' | 'topic' | 'subscription') {
  const records = directory.records(kind);
  const { highWatermark: version, fold } = directory.runtime.catalog.log;
  if (privateCache.get(records)?.version !== version) {
    const found = records.sorted().filter((record) => withTopicPrivacy(fold, record).options.private);
    privateCache.set(records, { version, found });
  }
  return privateCache.get(records)!.found;
}
