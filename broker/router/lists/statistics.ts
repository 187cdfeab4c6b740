import { fullQuotaText } from '../../../proto/diagnosis/words.ts';
import { fillerText } from '../../../proto/quotas.ts';
import type { QueueRecord } from '../../core/catalog/catalog-record.ts';
import { type Actor, may } from '../../core/catalog/may.ts';
import { isShownTo } from '../../core/catalog/resource-access.ts';
import { deletedId } from '../../runtime/charts/partition-charts.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { Directory } from '../directory.ts';
import { seenBy } from '../groups/webhook-options.ts';
import { formatCursor, parseNumberCursor } from './cursor.ts';
import { hiddenRecords } from './hidden-records.ts';
import { LeaderSurvey } from './leader-survey.ts';
import type { StatsQuery, StatsView } from './list-types.ts';
import { Listing } from './listing.ts';
import { groupViews, sumFields } from './views.ts';

const fullQuotasMax = 100;

/**
 * Returns message rates and queue depths from memory. Given the previous cursor, it first
 * long-polls for a change.
 */
export async function statistics(
  directory: Directory,
  actor: Actor,
  query: StatsQuery,
  signal: AbortSignal,
): Promise<StatsView> {
  const { runtime } = directory;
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
    nodeTotals(directory, actor, query.seconds),
    chosenQueues(directory, actor, query),
  ]);
  const seenQueues = queues.map((record) => seenBy(runtime, actor, record));
  return {
    cursor: formatCursor('v', version),
    at: now,
    node,
    queues: await groupViews(directory.ports, seenQueues),
  };
}

async function chosenQueues(
  directory: Directory,
  actor: Actor,
  { scope, names, limit }: StatsQuery,
): Promise<readonly QueueRecord[]> {
  if (scope === 'names') {
    const named = names
      .map((name) => directory.catalog.queues.get(name))
      .filter((record) => record !== undefined);
    return named.filter(isShownTo(directory.catalog, actor));
  }
  return (await new Listing(directory, actor, 'queue', { sort: 'held', limit }).page()).items;
}

/**
 * Sums the statistics of all queues, topics and subscriptions that the caller may see. If `seconds`
 * of chart data are requested, unavailable partitions are skipped and counted instead of failing
 * the call.
 */
async function nodeTotals(
  directory: Directory,
  actor: Actor,
  seconds: number | undefined,
): Promise<StatsView['node']> {
  const { ports } = directory;
  const survey = new LeaderSurvey(directory, seconds);
  const { hidden, queues, topics, subscriptions } = hiddenFrom(directory, actor);
  const answers = ports.all.map((port) => {
    const query = { type: 'totals', hidden: hidden.get(port)!, span: survey.span } as const;
    return seconds === undefined ? port.query(query) : survey.ask(port, query);
  });
  const totals = (await Promise.all(answers)).filter((answer) => answer !== undefined);
  const traffic = survey.traffic(totals, ports.all.length);
  const fullQuotas = fullQuotasFor(directory, actor);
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
export function fullQuotasFor({ catalog, fullQuotas }: Directory, actor: Actor) {
  const users = [...fullQuotas.users].filter(
    (user) => user === actor.user || may(actor, 'manageUsers'),
  );
  return users.slice(0, fullQuotasMax).map((user) => {
    const { filler } = fullQuotas.describe(user, isShownTo(catalog, actor))!;
    return { user, sentence: fullQuotaText(user, fillerText(filler)) };
  });
}

/**
 * The ids in each partition that the caller may not see, and the number of things that they may
 * see.
 */
export function hiddenFrom(
  directory: Directory,
  actor: Actor,
  isShown = isShownTo(directory.catalog, actor),
) {
  const { ports } = directory;
  const hidden = new Map(
    ports.all.map((port) => [port, actor.admin && !actor.scope ? [] : [deletedId]]),
  );
  const countShown = (kind: 'queue' | 'topic' | 'subscription'): number => {
    const others = hiddenRecords(directory, actor, kind, isShown);
    for (const record of others) {
      for (const port of ports.ofRecord(record)) {
        hidden.get(port)!.push(record.id);
      }
    }
    return directory.records(kind).size - others.length;
  };
  return {
    hidden,
    queues: countShown('queue'),
    topics: countShown('topic'),
    subscriptions: countShown('subscription'),
  };
}
