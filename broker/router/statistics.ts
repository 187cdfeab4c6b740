import { isShownTo } from '../core/catalog/allowed.ts';
import type { QueueRecord } from '../core/catalog/catalog-record.ts';
import { formatCursor, parseNumberCursor } from './cursor.ts';
import type { Directory } from './directory.ts';
import { rankedQueues } from './list-queues.ts';
import { waitFor } from './poll-feed.ts';
import type { Actor, StatsQuery, StatsView } from './router.ts';
import { queueViews, sumFields } from './views.ts';

/** Waits for a change since `cursor`, then returns rates and depths. It reads only memory, never the store. */
export async function statistics(
  directory: Directory,
  actor: Actor,
  query: StatsQuery,
  signal: AbortSignal,
): Promise<StatsView> {
  const { runtime } = directory;
  const seen = query.cursor === undefined ? undefined : parseNumberCursor('v', query.cursor);
  if (seen === runtime.version && query.waitMs > 0) {
    await waitFor(runtime.after, query.waitMs, signal, (callback) => runtime.onChange(callback));
  }
  // Take the version before asking the partitions, so that the next call sees any change made meanwhile.
  const { now, version } = runtime;
  const [node, queues] = await Promise.all([nodeTotals(directory, actor), chosenQueues(directory, actor, query)]);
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

async function nodeTotals({ catalog, ports }: Directory, actor: Actor): Promise<StatsView['node']> {
  const totals = await Promise.all(ports.all.map((port) => port.query({ type: 'totals' })));
  return {
    queues: catalog.queues.sorted().filter(isShownTo(catalog, actor)).length,
    ...sumFields(totals, ['messages', 'dead', 'inPerSecond', 'outPerSecond', 'redeliveredPerSecond']),
    rssBytes: process.memoryUsage.rss(),
  };
}
