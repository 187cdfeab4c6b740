import type { Cluster } from '../../client/client.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { flag, one } from '../option.ts';
import { text } from '../print/output-view.ts';
import { drainObstacle, isLive, isRemovable, partitionsOn } from './drain-progress.ts';
import { waitForCluster } from './wait-for-cluster.ts';

interface DrainRow {
  readonly node: string;
  readonly draining: boolean;
  /** Why the drain cannot finish, if it cannot. */
  readonly obstacle?: string;
  /** With --wait: the node has no replicas left. */
  readonly removable?: true;
}

export const drain = defineCommand({
  name: 'cluster drain',
  summary: 'Move the work of a node to the other nodes',
  details: [
    'Other nodes take over as leaders at once. After a minute, its replicas move too, if enough nodes stay. The node stays drained across restarts, until you use --undo.',
    'Drain a node that is gone for good, so that the cluster stops expecting it.',
  ].join('\n'),
  arguments: { node: one('Name of the node', 'node') },
  options: {
    undo: flag('Cancel the drain'),
    wait: flag('Wait until the node can be removed; fails if the drain cannot finish', {
      shellOnly: true,
    }),
  },
  examples: [
    'chasqui cluster drain n2',
    'chasqui cluster drain n2 --wait',
    'chasqui cluster drain n2 --undo',
  ],
  client: true,
  needs: () => ({ action: 'manageNodes' }),
  async question({ args: { node }, options: { undo }, context }) {
    if (undo) {
      return `Cancel the drain of ${node}?`;
    }
    const obstacle = await obstacleNow(node, context);
    if (obstacle !== undefined) {
      return `Drain ${node}? The drain cannot finish. ${obstacle}`;
    }
    return `Drain ${node}? Its leaders move at once, its replicas after a minute.`;
  },
  view: () => text(rowText),
  async run({ args: { node }, options: { undo, wait }, context }): Promise<DrainRow> {
    if (undo && wait) {
      throw usageError(
        'Give either --wait or --undo. To wait for replicas, use cluster status --wait.',
      );
    }
    const client = await context.client();
    if (undo) {
      await client.undrainNode(node, context.call);
      return { node, draining: false };
    }
    await client.drainNode(node, context.call);
    if (wait) {
      await waitUntilRemovable(node, context);
      return { node, draining: true, removable: true };
    }
    const obstacle = await obstacleNow(node, context);
    return { node, draining: true, ...(obstacle && { obstacle }) };
  },
});

function rowText({ node, draining, obstacle, removable }: DrainRow): string {
  if (!draining) {
    return `Drain cancelled: ${node} takes work again.`;
  }
  if (removable) {
    return `${node} has no replicas left, and can be removed.`;
  }
  if (obstacle !== undefined) {
    return `Draining ${node}, but the drain cannot finish. ${obstacle}`;
  }
  return `Draining ${node}: its work moves to the other nodes.`;
}

/**
 * Looks for an obstacle once. The drain does not depend on the status, so a failure to read it is
 * no error.
 */
async function obstacleNow(node: string, context: CommandContext): Promise<string | undefined> {
  const client = await context.client();
  const cluster = await client.cluster(context.call).catch(() => undefined);
  return cluster && drainObstacle(cluster, node);
}

/**
 * An obstacle ends the wait only if it is seen this often in a row. A node that stalls for a moment
 * looks down.
 */
const obstacleChecks = 3;

async function waitUntilRemovable(node: string, context: CommandContext): Promise<void> {
  const client = await context.client();
  let hasRun = false;
  let blockedChecks = 0;
  await waitForCluster(context, async (cluster) => {
    const isCancelled = cluster.nodes.some(({ name, draining }) => name === node && !draining);
    if (!isCancelled && isRemovable(cluster, node)) {
      return true;
    }
    const obstacle = isCancelled ? 'Somebody has cancelled it.' : drainObstacle(cluster, node);
    blockedChecks = obstacle === undefined ? 0 : blockedChecks + 1;
    if (blockedChecks >= obstacleChecks) {
      const stays = isCancelled ? '' : ` ${node} stays drained until you use --undo.`;
      throw new CommandError(
        'drain_blocked',
        `The drain of ${node} cannot finish. ${obstacle}${stays}`,
      );
    }
    hasRun ||= isLive(cluster, node);
    // A node that had only just failed was still in sync, so the first call could not drop its
    // replicas.
    if (!hasRun && !isCancelled && hasNeedlessReplicas(cluster, node)) {
      await client.drainNode(node, context.call);
    }
    return false;
  });
}

function hasNeedlessReplicas(cluster: Cluster, name: string): boolean {
  return partitionsOn(cluster, name).some(
    ({ replicas, target }) =>
      !target?.includes(name) && replicas.some(({ node, inSync }) => node === name && !inSync),
  );
}
