import type { GroupHealth } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { severityScore, troubleScore } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import {
  type GroupSort,
  type ListSearch,
  oldestScore,
  parseListSearch,
} from '../../../proto/shared/text/search/list-sort-and-filter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isVisibleTo, withTopicPrivacy } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import { rankAround } from '../../runtime/lists/rank-queues.ts';
import type {
  GroupPart,
  QueueMeasure,
  RankedQueue,
  RankPosition,
} from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService, RecordOf, ResourceKind } from '../catalog-service.ts';
import { definitionSeenBy } from '../groups/definition-seen-by.ts';
import { type PartitionPort, plainActor } from '../partition-ports.ts';
import { formatCursor, parseCursor } from './cursor.ts';
import { hiddenRecords, withHiddenSubscriptions } from './hidden-resource-counts.ts';
import { LeaderSurvey } from './leader-survey.ts';
import type { ListPage, ListRequest } from './list-types.ts';
import { mergeSortedPage, type SortedSource } from './merge-sorted-page.ts';
import { nameFilter, pageByName } from './page-by-name.ts';
import { askGroups, diagnosedViews, groupView, groupViews, topicViews } from './resource-views.ts';
import type { GroupView, ViewsByKind } from './view-types.ts';

/**
 * Lists a page of queues, subscriptions or topics. A plain list has the counts, and fails if a
 * partition that it needs is unavailable. An overview adds verdicts and traffic, and responds
 * without the unavailable partitions.
 */
export async function listPage<K extends ResourceKind>(
  catalog: CatalogService,
  actor: Actor,
  kind: K,
  query: ListRequest,
  isOverview = needsOverview(kind, query),
): Promise<ListPage<ViewsByKind[K]>> {
  catalog.mustServe();
  const { state, ports } = catalog;
  const survey = isOverview ? new LeaderSurvey(catalog, query.seconds) : undefined;
  const page = await new ResourceLister<ResourceKind>(
    catalog,
    actor,
    kind,
    catalog.resolveOwner(query),
    survey,
  ).page();
  const records = page.items.map((record) =>
    definitionSeenBy(catalog.runtime, actor, withTopicPrivacy(state, record)),
  );
  let views: Promise<object[]>;
  if (kind === 'topic') {
    views = topicViews(ports, records as TopicRecord[], survey, survey?.span).then((topics) =>
      query.part ? withHiddenSubscriptions(catalog, actor, topics) : topics,
    );
  } else if (survey) {
    views = diagnosedViews(survey, actor, records as GroupRecord[]);
  } else {
    views = groupViews(ports, records as GroupRecord[], query.oldest);
  }
  const counted = query.part && { hidden: hiddenRecords(catalog, actor, kind).length };
  return { ...page, ...counted, items: (await views) as ViewsByKind[K][] };
}

function needsOverview(kind: ResourceKind, { search, why, seconds, sort }: ListRequest): boolean {
  const isPlainSort =
    kind === 'queue'
      ? sort !== 'trouble' && sort !== 'severity' && sort !== 'oldest'
      : sort === undefined;
  return !isPlainSort || why === true || (search ?? seconds) !== undefined;
}

/** Statistics also sort queues by `held`, which clients cannot ask for. */
type Selection = Omit<ListRequest, 'sort'> & {
  readonly sort?: NonNullable<ListRequest['sort']> | 'held';
};

/**
 * Searches and sorts queues, subscriptions or topics for one page of a list. Partition leaders sort
 * their own queues, unless they are down. Subscriptions and topics span partitions, so this node
 * sorts them.
 */
export class ResourceLister<K extends ResourceKind> {
  readonly #catalog: CatalogService;
  readonly #actor: Actor;
  readonly #kind: K;
  readonly #query: Selection;
  /** Undefined for a plain list. */
  readonly #survey: LeaderSurvey | undefined;
  readonly #search: ListSearch;
  readonly #isWanted: (record: RecordOf<K>) => boolean;
  #queuesByPort: Map<PartitionPort, RecordOf<K>[]> | undefined;

  constructor(
    catalog: CatalogService,
    actor: Actor,
    kind: K,
    query: Selection,
    survey?: LeaderSurvey,
  ) {
    const search = parseListSearch(query.search);
    const [state] = search.states;
    const problem =
      search.problem ??
      (kind === 'topic' && state ? `${state} does not apply to topics.` : undefined);
    if (problem !== undefined) {
      throw new BrokerError('invalid_search', { detail: problem });
    }
    const isShown = isVisibleTo(catalog.state, actor);
    this.#catalog = catalog;
    this.#actor = actor;
    this.#kind = kind;
    this.#query = query;
    this.#survey = survey;
    this.#search = search;
    this.#isWanted = query.search
      ? (record) => search.matches(record.name) && isShown(record)
      : isShown;
  }

  /**
   * Finds the page's definitions. A cursor holds a sort value, not an index, so it stays valid
   * while the list changes.
   */
  async page(): Promise<ListPage<RecordOf<K>>> {
    const records = this.#catalog.records(this.#kind);
    const {
      sort = 'name',
      order: given = sort === 'name' ? 'asc' : 'desc',
      part,
      cursor,
      limit,
    } = this.#query;
    // For an overview, leaders keep their queues sorted by name. That spares this node a pass over
    // the whole catalog.
    const isLeftToLeaders = this.#survey !== undefined && this.#kind === 'queue' && given === 'asc';
    if (sort === 'name' && this.#search.states.length === 0 && !isLeftToLeaders) {
      return pageByName(records, this.#query, this.#isWanted);
    }
    const order = sort === 'name' && given === 'desc' ? 'reverseNames' : given;
    const measured = this.#kind === 'queue' ? undefined : await this.#measure(this.#wanted());
    const rankers: SortedSource[] = measured
      ? [async (window) => rankAround(measured, window)]
      : this.#catalog.ports.all.map((port) => this.#queueRanker(port));
    const isCentred = typeof part === 'object';
    const from = isCentred
      ? await this.#positionOf(part.around)
      : (part ?? parseRank(sort, cursor));
    const { items, next, ...position } = await mergeSortedPage(rankers, {
      order,
      from,
      limit,
      isCentred,
    });
    return {
      items: items.flatMap(({ id, name }) => {
        const record = records.get(name);
        // A leader may not know yet that a queue was deleted or has become private.
        return record?.id === id && this.#isWanted(record) ? [record] : [];
      }),
      cursor: next && formatCursor(sort, ` ${next.value} ${next.name}`),
      place: part && position,
    };
  }

  #wanted(): RecordOf<K>[] {
    const fits = nameFilter(this.#query);
    const all = this.#catalog.records(this.#kind).sorted();
    return all.filter((record) => fits(record) && this.#isWanted(record));
  }

  /**
   * The position on which to centre a page. An unlisted name has the value 0 in an overview, and
   * otherwise comes first.
   */
  async #positionOf(name: string): Promise<RankPosition> {
    const record = this.#catalog.records(this.#kind).get(name);
    const isListed = record !== undefined && this.#isWanted(record);
    if (this.#survey) {
      return { name, value: (isListed ? await this.#measure([record]) : [])[0]?.value ?? 0 };
    }
    if (!isListed) {
      return 'first';
    }
    const by = this.#query.sort as QueueMeasure;
    const value = await this.#catalog.ports
      .ofName(name)
      .query({ type: 'measure', group: record.id, by });
    return value === undefined ? 'first' : { value, name };
  }

  #queueRanker(port: PartitionPort): SortedSource {
    const survey = this.#survey;
    const { owner, prefix = '', match, search = '', sort = 'name' } = this.#query;
    const ranking = {
      type: 'ranking',
      owner,
      prefix,
      match,
      shownTo: plainActor(this.#actor),
    } as const;
    if (survey === undefined) {
      return (window) => port.query({ ...ranking, by: sort as QueueMeasure, ...window });
    }
    const overview = { search, sort: sort as GroupSort };
    return async (window) => {
      const part = await survey.ask(port, { ...ranking, by: 'held', overview, ...window });
      if (part !== undefined) {
        return part;
      }
      // The leader does not respond, and its queues must still be listed.
      const { ports } = this.#catalog;
      this.#queuesByPort ??= Map.groupBy(this.#wanted(), (record) =>
        ports.ofQueue(record as GroupRecord),
      );
      return rankAround(await this.#measure(this.#queuesByPort.get(port) ?? []), window);
    };
  }

  /**
   * Fetches the sort value of each record for an overview. Leaves out records that are not in the
   * searched state.
   */
  async #measure(records: readonly RecordOf<ResourceKind>[]): Promise<RankedQueue[]> {
    const survey = this.#survey!;
    const { ports } = this.#catalog;
    const { sort = 'name' } = this.#query;
    if (this.#kind === 'topic') {
      const field = sort === 'in' ? 'inPerSecond' : (sort as 'kept' | 'bytes' | 'accepted');
      const views = await topicViews(ports, records as TopicRecord[], survey);
      return views.map((view) => ({ id: view.id, name: view.name, value: view[field] }));
    }
    const groups = records as GroupRecord[];
    const [parts, oldest] = await askGroups(ports, groups, sort === 'oldest', survey, {
      symptoms: true,
      skipIdle: true,
    });
    const measure = (record: GroupRecord, own: readonly GroupPart[]) => {
      const view = groupView(
        ports,
        record,
        own,
        own.length > 0 ? oldest.get(record.id) : undefined,
      );
      const health = survey.health(record, own);
      return this.#search.hasStates(health)
        ? sortValue(sort as GroupSort, view, health)
        : undefined;
    };
    // Most records have no stats. They differ in only two ways, so their values are shared.
    const idle = new Map<number, number | undefined>();
    return groups.flatMap((record) => {
      const own = parts.get(record.id);
      const variant = (record.options.paused ? 1 : 0) + (survey.missingOf(record) ? 2 : 0);
      const value = own
        ? measure(record, own)
        : idle.getOrInsertComputed(variant, () => measure(record, []));
      return value === undefined ? [] : { id: record.id, name: record.name, value };
    });
  }
}

function parseRank(by: string, cursor: string | undefined): RankPosition {
  if (cursor === undefined) {
    return 'first';
  }
  const [, value = '', name = ''] = / (\S+) (\S+)$/.exec(parseCursor(by, cursor)) ?? [];
  if (name === '' || !Number.isFinite(Number(value))) {
    throw new BrokerError('invalid_cursor');
  }
  return { value: Number(value), name };
}

function sortValue(sort: GroupSort, view: GroupView, health: GroupHealth): number {
  const { counts, bytes, consumers, rates, oldestAt } = view;
  const depth = counts.ready + counts.leased + counts.scheduled;
  if (sort === 'oldest') {
    return oldestScore(oldestAt);
  }
  if (sort === 'trouble') {
    return troubleScore(health, depth + counts.dead);
  }
  if (sort === 'severity') {
    return severityScore(health);
  }
  const { inPerSecond, outPerSecond } = rates;
  return {
    ...counts,
    name: 0,
    depth,
    bytes,
    consumers,
    in: inPerSecond,
    out: outPerSecond,
    rate: inPerSecond + outPerSecond,
  }[sort];
}
