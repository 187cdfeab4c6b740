import { fillerText } from '../../../proto/quotas.ts';
import { fullQuotaText } from '../../../proto/shared/diagnosis/format-text.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { QueueRecord } from '../../core/catalog/catalog-record.ts';
import { deletedId } from '../../runtime/charts/partition-charts.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import { definitionSeenBy } from '../groups/definition-seen-by.ts';
import { formatCursor, parseNumberCursor } from './cursor.ts';
import { hiddenRecords } from './hidden-resource-counts.ts';
import { LeaderSurvey } from './leader-survey.ts';
import type { StatsQuery, StatsView } from './list-types.ts';
import { ResourceLister } from './resource-lister.ts';
import { groupViews, sumFields } from './resource-views.ts';

const fullQuotasMax = 100;

/**
 * Returns message rates and queue depths from memory. Given the previous cursor, it first
 * long-polls for a change.
 */
export async function readStatistics(
  catalog: CatalogService,
  actor: Actor,
  query: StatsQuery,
  signal: AbortSignal,
): Promise<StatsView> {
  const { runtime } = catalog;
  const seen = query.cursor === undefined ? undefined : parseNumberCursor('v', query.cursor);
  if (seen === runtime.version && query.waitMs > 0) {
    await withinTime<void>(
      runtime.after,
      query.waitMs,
      (changed) => runtime.onChange(changed),
      signal,
    );
  }
  // Take the version before asking the partitions, so that the next call sees any change made
  // meanwhile.
  const { now, version } = runtime;
  const [node, queues] = await Promise.all([
    nodeTotals(catalog, actor, query.seconds),
    chosenQueues(catalog, actor, query),
  ]);
  const seenQueues = queues.map((record) => definitionSeenBy(runtime, actor, record));
  return {
    cursor: formatCursor('v', version),
    at: now,
    node,
    queues: await groupViews(catalog.ports, seenQueues),
  };
}

async function chosenQueues(
  catalog: CatalogService,
  actor: Actor,
  { scope, names, limit }: StatsQuery,
): Promise<readonly QueueRecord[]> {
  if (scope === 'names') {
    const named = names
      .map((name) => catalog.state.queues.get(name))
      .filter((record) => record !== undefined);
    return named.filter(isVisibleTo(catalog.state, actor));
  }
  return (await new ResourceLister(catalog, actor, 'queue', { sort: 'held', limit }).page()).items;
}

/**
 * Sums the statistics of all queues, topics and subscriptions that the caller may see. If `seconds`
 * of chart data are requested, unavailable partitions are skipped and counted instead of failing
 * the call.
 */
async function nodeTotals(
  catalog: CatalogService,
  actor: Actor,
  seconds: number | undefined,
): Promise<StatsView['node']> {
  const { ports } = catalog;
  const survey = new LeaderSurvey(catalog, seconds);
  const { hidden, queues, topics, subscriptions } = hiddenFrom(catalog, actor);
  const responses = ports.all.map((port) => {
    const query = { type: 'totals', hidden: hidden.get(port)!, span: survey.span } as const;
    return seconds === undefined ? port.query(query) : survey.ask(port, query);
  });
  const totals = (await Promise.all(responses)).filter((response) => response !== undefined);
  const traffic = survey.traffic(totals, ports.all.length);
  const fullQuotas = fullQuotasFor(catalog, actor);
  return {
    queues,
    ...sumFields(totals, [
      'messages',
      'dead',
      'inPerSecond',
      'outPerSecond',
      'redeliveredPerSecond',
    ]),
    rssBytes: process.memoryUsage.rss(),
    ...(fullQuotas.length > 0 && { fullQuotas }),
    ...(seconds !== undefined && {
      topics,
      subscriptions,
      traffic,
      missingPartitions: survey.missing.size,
    }),
  };
}

/** The full quotas of bytes that the caller may know of. */
export function fullQuotasFor({ state, fullQuotaTracker }: CatalogService, actor: Actor) {
  const users = [...fullQuotaTracker.users].filter(
    (user) => user === actor.user || may(actor, 'manageUsers'),
  );
  return users.slice(0, fullQuotasMax).map((user) => {
    const { filler } = fullQuotaTracker.describe(user, isVisibleTo(state, actor))!;
    return { user, sentence: fullQuotaText(user, fillerText(filler)) };
  });
}

/**
 * The ids in each partition that the caller may not see, and the number of things that they may
 * see.
 */
export function hiddenFrom(
  catalog: CatalogService,
  actor: Actor,
  isShown = isVisibleTo(catalog.state, actor),
) {
  const { ports } = catalog;
  const hidden = new Map(
    ports.all.map((port) => [port, actor.admin && !actor.scope ? [] : [deletedId]]),
  );
  const countShown = (kind: 'queue' | 'topic' | 'subscription'): number => {
    const others = hiddenRecords(catalog, actor, kind, isShown);
    for (const record of others) {
      for (const port of ports.ofRecord(record)) {
        hidden.get(port)!.push(record.id);
      }
    }
    return catalog.records(kind).size - others.length;
  };
  return {
    hidden,
    queues: countShown('queue'),
    topics: countShown('topic'),
    subscriptions: countShown('subscription'),
  };
}
