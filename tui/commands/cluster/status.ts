import { type ClusterReport, fetchClusterReport } from '../../operations/cluster/cluster-report.ts';
import { movesOf, replicaProgressText } from '../../operations/cluster/move-progress-text.ts';
import { defineCommand } from '../command.ts';
import { flag } from '../option.ts';
import { text, withCommandHints } from '../print/output-view.ts';
import { clusterStatusText, shouldListPartition } from './cluster-text.ts';
import { drainingNodes, waitForCluster, watchCluster } from './wait-for-cluster.ts';

export const status = defineCommand({
  name: 'cluster status',
  summary: 'Show nodes, partitions and storage',
  details:
    'The command lists the partitions that lack a leader or a replica, or are being moved, with the data left to copy. --partitions lists all partitions. If nodes cannot reach each other, it asks them all, and shows the view of the node that sees most.',
  arguments: {},
  options: {
    partitions: flag('List every partition: leader, in-sync replicas and replication lag'),
    watch: flag('Show it again whenever it changed, until Ctrl-C'),
    wait: flag(
      'First wait until every partition has a leader and all its replicas, no move is open, and drains have moved what they can; says which node it waits for',
    ),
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
    withCommandHints(
      text((cluster: ClusterReport) =>
        clusterStatusText(cluster, partitions ? () => true : shouldListPartition),
      ),
    ),
  async *run({ options, context }) {
    const client = await context.client();
    const first = options.wait
      ? await waitForCluster(context, isSettled)
      : await fetchClusterReport(client, context.call);
    yield first;
    if (!options.watch) {
      return;
    }
    let shown = shapeOf(first);
    for await (const cluster of watchCluster(context)) {
      if (shapeOf(cluster) !== shown) {
        yield cluster;
      }
      shown = shapeOf(cluster);
    }
  },
});

/**
 * Whether no replica is missing, moving or about to move. A drain that cannot finish does not
 * count, or the wait would not end.
 */
const isSettled = (cluster: ClusterReport): boolean =>
  cluster.underReplicated === 0 &&
  movesOf(cluster).length === 0 &&
  drainingNodes(cluster).length === 0;

/**
 * Summarises the parts of the cluster status whose change is worth showing. Log positions are left
 * out, because all traffic changes them.
 */
function shapeOf(cluster: ClusterReport): string {
  const { nodes, partitions, controller, coordinatorReachable, storage, findings } = cluster;
  const placements = partitions.map(({ leader, leaderEpoch, replicas, target }) => {
    const states = replicas.map(({ node, inSync }) => [node, inSync]);
    const progress = replicas
      .filter(({ catchUp }) => catchUp?.remainingBytes !== undefined)
      .map(replicaProgressText);
    return [leader, leaderEpoch, states, progress, target];
  });
  // The measurements of an unhealthy node change all the time too.
  const members = nodes.map(({ problems: _, ...node }) => node);
  const problems = findings?.map(({ kind, short, text }) => (kind === 'node' ? short : text));
  return JSON.stringify([
    members,
    placements,
    controller,
    coordinatorReachable,
    storage.full,
    problems,
  ]);
}
