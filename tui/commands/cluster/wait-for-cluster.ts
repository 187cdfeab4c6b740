import { setTimeout as wait } from 'node:timers/promises';
import { lacksDiskSpace } from '../../../proto/limits.ts';
import {
  type ClusterReport,
  clusterReport,
  type ReportedNode,
} from '../../operations/cluster-report.ts';
import { sicknessOf } from '../../operations/sick-nodes.ts';
import type { CommandContext } from '../command.ts';
import { hasCopiesToMove, isLive, leftText, nodesAwaitedByDrain } from './drain-progress.ts';
import { untilAnswered } from './until-answered.ts';

const againMs = 1_000;

/** Yields the cluster's status now, and then every second. */
export async function* watchCluster(context: CommandContext): AsyncGenerator<ClusterReport, never> {
  const client = await context.client();
  for (;;) {
    yield await untilAnswered(context, (options) => clusterReport(client, options));
    await wait(againMs, undefined, { signal: context.signal });
  }
}

/**
 * Waits until `isDone` accepts the cluster's status, and returns that status. Meanwhile it says
 * what it waits for.
 */
export async function waitForCluster(
  context: CommandContext,
  isDone: (cluster: ClusterReport) => boolean | Promise<boolean>,
): Promise<ClusterReport> {
  const statuses = watchCluster(context);
  const said = new Map<string, string>();
  for (;;) {
    const { value: cluster } = await statuses.next();
    if (await isDone(cluster)) {
      return cluster;
    }
    for (const [subject, sentence] of awaitedIn(cluster)) {
      if (said.get(subject) !== sentence) {
        context.note(sentence);
      }
      said.set(subject, sentence);
    }
  }
}

/** The drained nodes whose copies will move without further help. */
export const nodesThatDrain = (cluster: ClusterReport): ReportedNode[] =>
  cluster.nodes.filter(({ name, draining }) => draining && hasCopiesToMove(cluster, name));

/**
 * One sentence for each node that keeps the cluster from being whole, by name. The name is empty
 * for the controller.
 */
export function awaitedIn(cluster: ClusterReport): Map<string, string> {
  const awaited = new Map<string, string>();
  const draining = nodesThatDrain(cluster);
  for (const node of cluster.nodes) {
    const { name } = node;
    const drains =
      draining.includes(node) || (node.draining && nodesAwaitedByDrain(cluster, name).length > 0);
    if (isBehind(cluster, node)) {
      awaited.set(name, `Waiting for ${name}: ${reasonOf(cluster, node)}`);
    } else if (drains) {
      awaited.set(name, `Waiting for the drain of ${name}: ${leftText(cluster, name)}.`);
    }
  }
  const lacksSomething = cluster.underReplicated > 0;
  if (lacksSomething && awaited.size === 0) {
    awaited.set('', 'Waiting for the controller to choose leaders and place copies.');
  }
  return awaited;
}

/** Whether a partition lacks a copy or a leader because of this node. */
function isBehind(cluster: ClusterReport, { name, draining }: ReportedNode): boolean {
  const { partitions, copies = 0 } = cluster;
  const isAway = !isLive(cluster, name);
  return partitions.some(({ leader, replicas }) => {
    const own = replicas.find(({ node }) => node === name);
    // After a recovery, a partition has no place for a missing node, but still counts on it.
    if (own === undefined) {
      return isAway && !draining && replicas.length > 0 && replicas.length < copies;
    }
    return !own.inSync || (isAway && leader === '');
  });
}

function reasonOf(
  cluster: ClusterReport,
  { name, waiting, cutOff, stopped, live, freeBytes }: ReportedNode,
): string {
  if (waiting !== undefined) {
    return `it runs, but has not joined. ${waiting}`;
  }
  if (cutOff) {
    return 'it is cut off.';
  }
  if (stopped) {
    return 'it is stopped.';
  }
  if (!live) {
    return 'it is down.';
  }
  if (freeBytes !== undefined && lacksDiskSpace(freeBytes)) {
    return 'its disk is full.';
  }
  const sickness = sicknessOf(cluster, name);
  return sickness === undefined
    ? 'it is catching up.'
    : `it is sick (${sickness.state}). Run chasqui why.`;
}
