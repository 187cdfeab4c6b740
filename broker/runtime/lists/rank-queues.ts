import { countBefore } from '../../../proto/shared/binary-search.ts';
import { type GroupHealth, healthOf } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { severityScore, troubleScore } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import {
  type GroupSort,
  oldestScore,
  parseListSearch,
} from '../../../proto/shared/text/search/list-sort-and-filter.ts';
import { nameMatcher } from '../../../proto/shared/text/search/name-matcher.ts';
import { may } from '../../core/catalog/access/authorize.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { GroupDefinition } from '../../core/groups/group-definition.ts';
import { readyCount, scheduledCount } from '../../core/postpone/postponed-state-lookups.ts';
import { isPlainlyHealthy, loadHealth } from '../diagnosis/collect-group-symptoms.ts';
import { cachedOldest, loadOldest } from '../diagnosis/oldest-message-cache.ts';
import type {
  QueryOf,
  QueryResults,
  QueueMeasure,
  RankedPart,
  RankedQueue,
  Ranking,
} from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { activeGroups, consumerNames, healthReport } from './partition-counts.ts';

/** Returns one page of a partition's queues, sorted by a metric such as depth. */
export function rankQueues(source: QuerySource, query: QueryOf<'ranking'>): RankedPart {
  const { overview } = query;
  const { now } = source;
  const isWanted = wantedBy(query);
  const search = overview?.search ? parseListSearch(overview.search) : undefined;
  const measure = measureOf(source, overview?.sort ?? query.by);
  // In most orders, all idle queues have the value 0.
  const acceptsSends =
    (source.leader?.activity.lacksReplicasSince ?? source.leader?.activity.diskFullSince) ===
    undefined;
  const skipsIdle =
    overview && overview.sort !== 'consumers' && !search?.states.length && acceptsSends;
  const queues: RankedQueue[] = [];
  for (const group of skipsIdle ? activeGroups(source) : source.log.state.groups.values()) {
    const { id, name } = group.definition;
    if (group.isSubscription || search?.matches(name) === false || !isWanted(group.definition)) {
      continue;
    }
    if (search?.states.length && !search.hasStates(queueHealth(source, group, now))) {
      continue;
    }
    queues.push({ id, name, value: measure(group) });
  }
  const ranked = skipsIdle
    ? rankWithIdle(queues, wantedByName(source, query), query)
    : rankAround(queues, query);
  // Without `isOverview`, a node of 0.9.0 would sort the queues again itself.
  return { ...ranked, ...(overview && { isOverview: true }) };
}

/**
 * Builds a page of the sorted queue list from the active queues and the idle ones, whose sort value
 * is 0. To save time, it examines only the idle queues near the page.
 */
function rankWithIdle(
  measured: readonly RankedQueue[],
  byName: readonly RankedQueue[],
  window: RankWindow,
): RankedPart {
  if (measured.length === byName.length) {
    return rankAround(measured, window);
  }
  const { from, order } = window;
  let index = from === 'last' ? byName.length : 0;
  if (typeof from === 'object') {
    index = countBefore(byName.length, (index) => isBefore(byName[index]!, from, order));
  }

  const first = Math.max(0, index - window.before - measured.length);
  const ids = new Set(measured.map(({ id }) => id));
  const near = byName
    .slice(first, index + window.after + measured.length)
    .filter(({ id }) => !ids.has(id));
  const skipped = first - measured.filter(({ name }) => name < (byName[first]?.name ?? '')).length;
  const ranked = rankAround([...measured, ...near], window);
  return { ...ranked, preceding: ranked.preceding + skipped, total: byName.length };
}

/**
 * Caches each partition leader's filtered, name-sorted queue lists, until a queue or other
 * definition changes.
 */
const nameLists = new WeakMap<
  object,
  { readonly version: string; readonly lists: Map<string, RankedQueue[]> }
>();
const nameListsMax = 8;

/**
 * Lists the queues that pass a list request's filters, by name. Each gets the sort value 0, as if
 * it were idle.
 */
function wantedByName(
  source: QuerySource,
  ranking: Ranking,
  search = ranking.overview?.search,
): RankedQueue[] {
  const holder = source.leader ?? source;
  const version = `${source.log.state.catalogApplied} ${source.log.state.groups.size}`;
  if (nameLists.get(holder)?.version !== version) {
    nameLists.set(holder, { version, lists: new Map() });
  }
  const { lists } = nameLists.get(holder)!;
  const key = JSON.stringify([
    ranking.shownTo,
    ranking.owner,
    ranking.prefix,
    ranking.match,
    search,
  ]);
  let list = lists.get(key);
  if (list === undefined && search) {
    const { matches } = parseListSearch(search);
    list = wantedByName(source, ranking, '').filter(({ name }) => matches(name));
  }
  list ??= Array.from(source.log.state.groups.values())
    .filter((group) => !group.isSubscription)
    .map(({ definition }) => definition)
    .filter(wantedBy(ranking))
    .map(({ id, name }) => ({ id, name, value: 0 }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  // A map keeps the order of insertion, so its first list is the least recently used.
  lists.delete(key);
  lists.set(key, list);
  if (lists.size > nameListsMax) {
    lists.delete(lists.keys().next().value!);
  }
  return list;
}

/**
 * Returns a page of a partition's sorted queues. Sorting by health or message age first reads from
 * the store.
 */
export async function handleRankingQuery(
  source: QuerySource,
  query: QueryOf<'ranking'>,
): Promise<RankedPart> {
  const sort = query.overview?.sort;
  if (sort === 'trouble' || sort === 'severity') {
    await loadHealth(source, activeGroups(source));
  }
  if (sort === 'oldest') {
    await source.unlessStoreHangs(() => loadOldest(source, activeGroups(source)));
  }
  return rankQueues(source, query);
}

export type RankWindow = Pick<QueryOf<'ranking'>, 'order' | 'from' | 'before' | 'after'>;

/**
 * Picks the items next to a position in a sorted list. Only these are sorted, so all pages cost the
 * same.
 */
export function rankAround(
  queues: readonly RankedQueue[],
  { order, from, ...count }: RankWindow,
): RankedPart {
  const before = new TopQueues(count.before, (a, b) => isBefore(b, a, order));
  const after = new TopQueues(count.after, (a, b) => isBefore(a, b, order));
  const preceding: RankedQueue[] = [];
  for (const queue of queues) {
    if (from === 'first' || (from !== 'last' && !isBefore(queue, from, order))) {
      after.offer(queue);
    } else {
      preceding.push(queue);
    }
  }
  // Queues are often created in name order. Going backwards then rejects most of them with one
  // comparison.
  for (const queue of preceding.reverse()) {
    before.offer(queue);
  }
  return {
    before: before.all(),
    after: after.all(),
    preceding: preceding.length,
    total: queues.length,
  };
}

export function measureQueue(
  source: QuerySource,
  { group, by }: QueryOf<'measure'>,
): QueryResults['measure'] {
  const measured = source.log.state.groups.get(group);
  return measured && measureOf(source, by)(measured);
}

type Rank = Pick<RankedQueue, 'value' | 'name'>;

export function isBefore(a: Rank, b: Rank, order: Ranking['order']): boolean {
  if (a.value !== b.value) {
    return a.value < b.value === (order === 'asc');
  }
  return order === 'reverseNames' ? a.name > b.name : a.name < b.name;
}

/**
 * A top-N collector: keeps the first `count` queues in a given sort order, without sorting all of
 * them.
 */
export class TopQueues {
  readonly #count: number;
  readonly #isNearer: (a: RankedQueue, b: RankedQueue) => boolean;
  #kept: RankedQueue[] = [];
  /**
   * The cut-off of the top-N list: the last queue kept at the latest sort. A new queue must rank
   * before it.
   */
  #farthest: RankedQueue | undefined;

  constructor(count: number, isNearer: (a: RankedQueue, b: RankedQueue) => boolean) {
    this.#count = count;
    this.#isNearer = isNearer;
  }

  offer(queue: RankedQueue): void {
    if (
      this.#count === 0 ||
      (this.#farthest !== undefined && !this.#isNearer(queue, this.#farthest))
    ) {
      return;
    }
    this.#kept.push(queue);
    // Sort only when the list has doubled, which is cheaper than keeping it sorted.
    if (this.#kept.length < 2 * this.#count) {
      return;
    }
    this.#kept = this.all();
    this.#farthest = this.#kept.at(-1);
  }

  /** Returns the top-N queues collected so far, in sort order. */
  all(): RankedQueue[] {
    return this.#kept.sort((a, b) => (this.#isNearer(a, b) ? -1 : 1)).slice(0, this.#count);
  }
}

function wantedBy({
  shownTo,
  owner,
  prefix,
  match,
}: Ranking): (definition: GroupDefinition) => boolean {
  const fits = match === undefined ? undefined : nameMatcher(match);
  return (definition) => {
    const { name } = definition;
    if (!name.startsWith(prefix) || (owner !== undefined && definition.owner !== owner)) {
      return false;
    }
    if (fits !== undefined && !fits(name)) {
      return false;
    }
    return may(shownTo, 'see', { name, owner: definition.owner, options: definition });
  };
}

const queueHealth = (source: QuerySource, group: DeliveryGroup, now: number): GroupHealth =>
  healthOf(
    { options: group.definition, isSubscription: false },
    [healthReport(source, group)],
    now,
  );

function measureOf(
  source: QuerySource,
  by: QueueMeasure | GroupSort,
): (group: DeliveryGroup) => number {
  const { leader, now } = source;
  const rates = ({ id }: DeliveryGroup) =>
    leader?.rates(id, now) ?? { inPerSecond: 0, outPerSecond: 0 };
  // Most queues are empty, so skip the lease lookup for them.
  const leased = ({ id, live }: DeliveryGroup) =>
    live === 0 ? 0 : (leader?.dispatcher(id)?.leases.size ?? 0);
  const measures: Record<typeof by, (group: DeliveryGroup) => number> = {
    name: () => 0,
    oldest: (group) => oldestScore(cachedOldest(group)),
    trouble: (group) =>
      isPlainlyHealthy(source, group)
        ? 0
        : troubleScore(queueHealth(source, group, now), group.live + group.dead.count),
    severity: (group) =>
      isPlainlyHealthy(source, group) ? 0 : severityScore(queueHealth(source, group, now)),
    depth: ({ live }) => live,
    held: ({ live, dead }) => live + dead.count,
    bytes: ({ liveBytes }) => liveBytes,
    dead: ({ dead }) => dead.count,
    ready: (group) => readyCount(group, leader?.dispatcher(group.id)?.leases),
    leased,
    scheduled: (group) => scheduledCount(group, leader?.dispatcher(group.id)?.leases),
    consumers: ({ id }) => consumerNames(leader, id, now).length,
    in: (group) => toHundredths(rates(group).inPerSecond),
    out: (group) => toHundredths(rates(group).outPerSecond),
    rate: (group) => {
      const { inPerSecond, outPerSecond } = rates(group);
      return toHundredths(inPerSecond + outPerSecond);
    },
  };
  return measures[by];
}

/** Rounds a rate to two decimals, so that a decaying average finally reaches 0. */
function toHundredths(perSecond: number): number {
  return Math.round(perSecond * 100) / 100;
}
