// Verdicts, and lists that can be searched, sorted by trouble and charted. They also answer while leaders are missing.
import { type AccessRule, type Action, accessTable } from '../../proto/access-table.ts';
import type { Rights, RightsQuery } from '../../proto/http/users.ts';
import { type GroupSort, type ListSearch, oldestScore, parseListSearch } from '../../proto/list-search.ts';
import { type Health, type Reason, troubleScore, verdict } from '../../proto/verdict.ts';
import { BrokerError } from '../core/broker-error.ts';
import { allowed, isShownTo, mayShare, withTopicPrivacy } from '../core/catalog/allowed.ts';
import type { GroupRecord, QueueRecord, SubscriptionRecord, TopicRecord } from '../core/catalog/catalog-record.ts';
import { may } from '../core/catalog/may.ts';
import type { GroupPart, RankedQueue, RankPlace } from '../runtime/queries/partition-query.ts';
import { rankAround } from '../runtime/queries/rank-queues.ts';
import { formatCursor } from './cursor.ts';
import type { Directory } from './directory.ts';
import { invalidField } from './input-checks.ts';
import { parseRank, type Ranker, rankedPage } from './list-queues.ts';
import { nameFilter, pageOfNames } from './page-of-names.ts';
import { type PartitionPort, plainActor } from './partition-ports.ts';
import type { Actor, GroupView, ListOverview, ListPage, OverviewCalls, ViewsByKind } from './router.ts';
import { Survey } from './survey.ts';
import { queryById, queueView, subscriptionView, topicView } from './views.ts';

type Kind = keyof ViewsByKind;
type AnyRecord = GroupRecord | TopicRecord;

export class Overview implements OverviewCalls {
  readonly #directory: Directory;

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  why(actor: Actor, kind: GroupRecord['kind'], name: string): Promise<readonly Reason[]> {
    const directory = this.#directory;
    return directory.retryIfOutdated(async (isCaughtUp) => {
      const survey = new Survey(directory);
      const [view] = await groupViews(survey, actor, [directory.find(actor, 'see', kind, name)]);
      // A queue that was deleted through another node looks pending.
      if (view!.pending && survey.missing.size === 0 && !isCaughtUp) throw new BrokerError(`${kind}_not_found`);
      return view!.why;
    });
  }

  async list<K extends Kind>(actor: Actor, kind: K, query: ListOverview): Promise<ListPage<ViewsByKind[K]>> {
    this.#directory.mustServe();
    const survey = new Survey(this.#directory, query.seconds);
    const { items, ...page } = await new Listing(survey, actor, kind, this.#directory.resolveOwner(query)).page();
    const views =
      kind === 'topic' ? topicViews(survey, items as TopicRecord[]) : groupViews(survey, actor, items as GroupRecord[]);
    return { ...page, items: (await views) as unknown as ViewsByKind[K][] };
  }

  async rights(actor: Actor, { kind, name }: RightsQuery): Promise<Rights> {
    const directory = this.#directory;
    directory.mustServe();
    if (kind !== undefined && name === undefined) throw invalidField('/query/name', 'is required with kind');
    // An outdated catalog could deny a right that was just granted.
    await directory.catchUp();
    const record = kind && directory.records(kind).get(name!);
    if (kind && !record) throw new BrokerError(`${kind}_not_found`);
    const actions = (Object.keys(accessTable) as Action[]).filter((action) => {
      const { who, right }: AccessRule = accessTable[action];
      if (right === undefined && who !== 'owner') return may(actor, action);
      if (action === 'share' && name) return may(actor, 'manageGrants') || mayShare(directory.catalog, actor, name);
      return record !== undefined && isAllowed(directory, actor, action, record);
    });
    const owner = actions.includes('see') && record?.owner;
    return { actions, ...(owner && { owner }), ...(actor.token && { token: actor.token.name }) };
  }
}

function isAllowed({ catalog }: Directory, actor: Actor, action: Action, record: AnyRecord): boolean {
  try {
    allowed(catalog, actor, action, record);
    return true;
  } catch (error) {
    if (error instanceof BrokerError) return false;
    throw error;
  }
}

function viewOf({ directory: { ports, catalog } }: Survey, record: GroupRecord, parts: readonly GroupPart[]) {
  if (record.kind === 'queue') return queueView(ports, record as QueueRecord, parts);
  return subscriptionView(ports, withTopicPrivacy(catalog, record as SubscriptionRecord), parts);
}

async function oldestTimes(survey: Survey, records: readonly AnyRecord[]): Promise<Map<number, number>> {
  const found = await queryById(survey.directory.ports, records, (port, ids) =>
    survey.ask(port, { type: 'oldest', ids }),
  );
  return new Map(Array.from(found, ([id, parts]) => [id, Math.min(...parts.map(({ publishedAt }) => publishedAt))]));
}

async function groupViews(survey: Survey, actor: Actor, records: readonly GroupRecord[]) {
  const { directory, span } = survey;
  const [parts, oldest] = await Promise.all([
    queryById(directory.ports, records, (port, ids) => survey.ask(port, { type: 'groups', ids, symptoms: true, span })),
    oldestTimes(survey, records),
  ]);
  return records.map((record) => {
    const own = parts.get(record.id) ?? [];
    const view = { ...viewOf(survey, record, own), oldestAt: oldest.get(record.id) };
    const health = survey.health(record, view, own);
    const { lastDead } = health.symptoms;
    // A consumer's error may quote the message.
    if (lastDead && !isAllowed(directory, actor, 'browse', record))
      health.symptoms.lastDead = { ...lastDead, error: '' };
    return { ...view, why: verdict(health), traffic: survey.traffic(own, directory.ports.ofRecord(record).length) };
  });
}

async function topicViews(survey: Survey, records: readonly TopicRecord[], isCharted = true) {
  const { ports } = survey.directory;
  const span = isCharted ? survey.span : undefined;
  const parts = await queryById(ports, records, (port, ids) => survey.ask(port, { type: 'topics', ids, span }));
  return records.map((record) => {
    const own = parts.get(record.id) ?? [];
    const view = topicView(ports, record, own);
    const traffic = span && survey.traffic(own, view.partitions.length);
    return { ...view, traffic: traffic && { ...traffic, out: [] } };
  });
}

/**
 * Searches and sorts queues, subscriptions or topics for one page of a list. Partition leaders sort their own queues,
 * unless they are down or too old. Subscriptions and topics span partitions, so this node sorts them.
 */
class Listing {
  readonly #survey: Survey;
  readonly #actor: Actor;
  readonly #kind: Kind;
  readonly #query: ListOverview;
  readonly #search: ListSearch;
  readonly #isWanted: (record: AnyRecord) => boolean;
  #queuesByPort: Map<PartitionPort, AnyRecord[]> | undefined;

  constructor(survey: Survey, actor: Actor, kind: Kind, query: ListOverview) {
    const search = parseListSearch(query.search);
    const [state] = search.states;
    const problem = search.problem ?? (kind === 'topic' && state ? `${state} does not apply to topics.` : undefined);
    if (problem !== undefined) throw new BrokerError('invalid_search', { detail: problem });
    const isShown = isShownTo(survey.directory.catalog, actor);
    this.#survey = survey;
    this.#actor = actor;
    this.#kind = kind;
    this.#query = query;
    this.#search = search;
    this.#isWanted = (record) => search.matches(record.name) && isShown(record);
  }

  async page(): Promise<ListPage<AnyRecord>> {
    const { directory } = this.#survey;
    const records = directory.records(this.#kind);
    const { sort = 'name', part, cursor, limit } = this.#query;
    // Leaders keep their queues sorted by name, which spares this node a pass over the whole catalog.
    const isLeftToLeaders = this.#kind === 'queue' && this.#query.order !== 'desc';
    if (sort === 'name' && this.#search.states.length === 0 && !isLeftToLeaders)
      return pageOfNames(records, this.#query, this.#isWanted);
    const { order: given = sort === 'name' ? 'asc' : 'desc' } = this.#query;
    const order = sort === 'name' && given === 'desc' ? 'reverseNames' : given;
    const measured = this.#kind === 'queue' ? undefined : await this.#measure(this.#wanted());
    const rankers: Ranker[] = measured
      ? [async (window) => rankAround(measured, window)]
      : directory.ports.all.map((port) => this.#queueRanker(port));
    const isCentred = typeof part === 'object';
    const from = isCentred ? await this.#placeOf(part.around) : (part ?? parseRank(sort, cursor));
    const page = await rankedPage(rankers, (name) => records.get(name), { order, from, limit, isCentred });
    const { start, total, next } = page;
    return {
      // A leader may not know yet that a queue has become private.
      items: page.records.filter(this.#isWanted),
      cursor: next && formatCursor(sort, ` ${next.value} ${next.name}`),
      place: part && { start, total },
    };
  }

  #wanted(): AnyRecord[] {
    const fits = nameFilter(this.#query);
    return this.#survey.directory
      .records(this.#kind)
      .sorted()
      .filter((record) => fits(record) && this.#isWanted(record));
  }

  /** The sort position of a queue, topic or subscription, to centre a page on it. An unlisted name has the value 0. */
  async #placeOf(name: string): Promise<RankPlace> {
    const record = this.#survey.directory.records(this.#kind).get(name);
    const [measured] = record && this.#isWanted(record) ? await this.#measure([record]) : [];
    return { name, value: measured?.value ?? 0 };
  }

  #queueRanker(port: PartitionPort): Ranker {
    const { owner, prefix = '', match, search = '', sort = 'name' } = this.#query;
    const ranking = {
      owner,
      prefix,
      match,
      shownTo: plainActor(this.#actor),
      overview: { search, sort: sort as GroupSort },
    };
    return async (window) => {
      const part = await this.#survey.ask(port, { type: 'ranking', by: 'held', ...ranking, ...window });
      if (part?.isOverview) return part;
      const { ports } = this.#survey.directory;
      this.#queuesByPort ??= Map.groupBy(this.#wanted(), (record) => ports.ofQueue(record as GroupRecord));
      return rankAround(await this.#measure(this.#queuesByPort.get(port) ?? []), window);
    };
  }

  /** Fetches the statistic to sort by for each queue, topic or subscription. Skips any not in the searched state. */
  async #measure(records: readonly AnyRecord[]): Promise<RankedQueue[]> {
    const survey = this.#survey;
    const { sort = 'name' } = this.#query;
    if (this.#kind === 'topic') {
      const field = sort === 'in' ? 'inPerSecond' : (sort as 'kept' | 'bytes' | 'accepted');
      const views = await topicViews(survey, records as TopicRecord[], false);
      return views.map((view) => ({ id: view.id, name: view.name, value: view[field] }));
    }
    const parts = await queryById(survey.directory.ports, records, (port, ids) =>
      survey.ask(port, { type: 'groups', ids, symptoms: true, skipIdle: true }),
    );
    const oldest = await oldestTimes(survey, sort === 'oldest' ? records : []);
    const measure = (record: GroupRecord, own: readonly GroupPart[]) => {
      const view = { ...viewOf(survey, record, own), oldestAt: own.length > 0 ? oldest.get(record.id) : undefined };
      const health = survey.health(record, view, own);
      return this.#search.hasStates(health) ? sortValue(sort as GroupSort, view, health) : undefined;
    };
    // Most records have no figures. They differ in only two ways, so their values are shared.
    const idle = new Map<number, number | undefined>();
    return (records as GroupRecord[]).flatMap((record) => {
      const own = parts.get(record.id);
      const variant = (record.options.paused ? 1 : 0) + (survey.missingOf(record) ? 2 : 0);
      if (!idle.has(variant)) idle.set(variant, measure(record, []));
      const value = own ? measure(record, own) : idle.get(variant);
      return value === undefined ? [] : { id: record.id, name: record.name, value };
    });
  }
}

function sortValue(sort: GroupSort, { counts, bytes, consumers, rates }: GroupView, health: Health): number {
  const depth = counts.ready + counts.leased + counts.scheduled;
  if (sort === 'oldest') return oldestScore(health.oldestAt);
  if (sort === 'trouble') return troubleScore(health, depth + counts.dead);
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
