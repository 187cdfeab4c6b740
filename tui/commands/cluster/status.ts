import { setTimeout as wait } from 'node:timers/promises';
import { type ClusterReport, clusterReport } from '../../operations/cluster-report.ts';
import { defineCommand } from '../command.ts';
import { flag } from '../option.ts';
import { text } from '../print/view.ts';
import { clusterText, isWorthALine } from './cluster-text.ts';
import { untilAnswered } from './until-answered.ts';

const againMs = 1_000;

export const status = defineCommand({
  name: 'cluster status',
  summary: 'Show nodes, partitions and storage',
  details:
    'The command lists the partitions that lack a leader or a copy, or are being moved. --partitions lists all partitions. If nodes cannot reach each other, it asks them all, and shows the view of the node that sees most.',
  arguments: {},
  options: {
    partitions: flag('List every partition: leader, copies in sync, how far the others are behind'),
    watch: flag('Show it again whenever it changed, until Ctrl-C'),
    wait: flag('First wait until every partition has a leader and all its copies; also waits for slow nodes'),
  },
  examples: [
    'chasqui cluster status',
    'chasqui cluster status --watch',
    'chasqui cluster status --partitions --json',
    'chasqui cluster status --wait',
  ],
  client: true,
  stopsWithReader: true,
  stopsCleanly: ({ watch }) => watch,
  view: ({ partitions }) =>
    text((cluster: ClusterReport) => clusterText(cluster, partitions ? () => true : isWorthALine)),
  async *run({ options, context }) {
    const client = await context.client();
    const pause = () => wait(againMs, undefined, { signal: context.signal });
    const askUntilAnswered = () => untilAnswered(context, (options) => clusterReport(client, options));
    let cluster = options.wait ? await askUntilAnswered() : await clusterReport(client, context.call);
    while (options.wait && cluster.underReplicated > 0) {
      await pause();
      cluster = await askUntilAnswered();
    }
    yield cluster;
    while (options.watch) {
      const shown = shapeOf(cluster);
      await pause();
      cluster = await askUntilAnswered();
      if (shapeOf(cluster) !== shown) yield cluster;
    }
  },
});

/**
 * Summarises the parts of the cluster status whose change is worth showing. Log positions are left out, because all
 * traffic changes them.
 */
function shapeOf(cluster: ClusterReport): string {
  const { nodes, partitions, controller, coordinatorReachable, storage, findings } = cluster;
  const places = partitions.map(({ leader, leaderEpoch, replicas, target }) => {
    return [leader, leaderEpoch, replicas.map(({ node, inSync }) => [node, inSync]), target];
  });
  return JSON.stringify([nodes, places, controller, coordinatorReachable, storage.full, findings]);
}
