import { setTimeout as wait } from 'node:timers/promises';
import { isStalled } from '../../../proto/shared/replica-catch-up.ts';
import { healthProblemOf } from '../../operations/cluster/cluster-findings.ts';
import {
  type ClusterReport,
  fetchClusterReport,
  type ReportedNode,
} from '../../operations/cluster/cluster-report.ts';
import {
  laggingReplicas,
  moveNodesText,
  moveProgressText,
  movesOf,
  remainingText,
} from '../../operations/cluster/move-progress-text.ts';
import { commaCountText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import {
  drainRemainderText,
  hasReplicasToMove,
  isLive,
  nodesAwaitedByDrain,
} from './drain-progress.ts';
import { retryUntilResponse } from './retry-until-response.ts';

const againMs = 1_000;
/** The remaining bytes change all the time, so a wait prints them only once in so many polls. */
const pollsPerProgress = 5;

/** Yields the cluster's status now, and then every second. */
export async function* watchCluster(context: CommandContext): AsyncGenerator<ClusterReport, never> {
  const client = await context.client();
  for (;;) {
    yield await retryUntilResponse(context, (options) => fetchClusterReport(client, options));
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
  for (let poll = 0; ; poll++) {
    const { value: cluster } = await statuses.next();
    if (await isDone(cluster)) {
      return cluster;
    }

    const progress = poll % pollsPerProgress === 0 ? progressIn(cluster) : [];
    for (const [subject, sentence] of [...waitReasonsByNode(cluster), ...progress]) {
      if (said.get(subject) !== sentence) {
        context.note(sentence);
      }
      said.set(subject, sentence);
    }
  }
}

/**
 * One sentence for each open move, and for each node that catches up outside a move, by subject.
 */
function progressIn(cluster: ClusterReport): Map<string, string> {
  const progress = new Map<string, string>();
  for (const move of movesOf(cluster)) {
    const subject = `Moving partition ${move.partition}`;
    progress.set(
      subject,
      `${subject} ${moveNodesText(move)}: ${moveProgressText(cluster, [move])}.`,
    );
  }

  for (const [node, replicas] of laggingReplicas(cluster)) {
    const subject = `Copying to ${node}`;
    const partitions = commaCountText(replicas.length, 'partition');
    progress.set(subject, `${subject}: ${partitions}, ${remainingText(replicas)}.`);
  }
  return progress;
}

/** The drained nodes whose replicas will move without further help. */
export const drainingNodes = (cluster: ClusterReport): ReportedNode[] =>
  cluster.nodes.filter(({ name, draining }) => draining && hasReplicasToMove(cluster, name));

/**
 * One sentence for each node that keeps the cluster from being whole, by name. The name is empty
 * for the controller.
 */
export function waitReasonsByNode(cluster: ClusterReport): Map<string, string> {
  const awaited = new Map<string, string>();
  const draining = drainingNodes(cluster);
  for (const node of cluster.nodes) {
    const { name } = node;
    const drains =
      draining.includes(node) || (node.draining && nodesAwaitedByDrain(cluster, name).length > 0);
    if (isBehind(cluster, node)) {
      awaited.set(name, `Waiting for ${name}: ${reasonOf(cluster, node)}`);
    } else if (drains) {
      awaited.set(name, `Waiting for the drain of ${name}: ${drainRemainderText(cluster, name)}.`);
    }
  }
  const lacksSomething = cluster.underReplicated > 0;
  if (lacksSomething && awaited.size === 0) {
    awaited.set('', 'Waiting for the controller to choose leaders and place replicas.');
  }
  return awaited;
}

/** Whether a partition lacks a replica or a leader because of this node. */
function isBehind(cluster: ClusterReport, { name, draining }: ReportedNode): boolean {
  const { partitions, copies = 0 } = cluster;
  const isUnavailable = !isLive(cluster, name);
  return partitions.some(({ leader, replicas }) => {
    const own = replicas.find(({ node }) => node === name);
    // After a recovery, a partition has no replica slot for a missing node, but still counts on it.
    if (own === undefined) {
      return isUnavailable && !draining && replicas.length > 0 && replicas.length < copies;
    }
    return !own.inSync || (isUnavailable && leader === '');
  });
}

function reasonOf(
  cluster: ClusterReport,
  { name, waiting, cutOff, stopped, live }: ReportedNode,
): string {
  if (waiting !== undefined) {
    return `it runs, but has not joined. ${waiting}`;
  }

  const healthProblem = healthProblemOf(cluster, name);
  if (healthProblem?.cause === 'replica_diverged') {
    return 'it has confirmed messages that a leader lacks. Run chasqui why.';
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
  if (healthProblem?.cause === 'disk_full') {
    return 'its disk is full.';
  }
  if (healthProblem !== undefined) {
    return `it is unhealthy (${healthProblem.state}). Run chasqui why.`;
  }
  const replicas = cluster.partitions.flatMap((partition) => partition.replicas);
  return replicas.some(({ node, catchUp }) => node === name && isStalled(catchUp))
    ? 'it does not catch up. Run chasqui why.'
    : 'it is catching up.';
}
