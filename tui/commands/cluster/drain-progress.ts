// Works out from the cluster's status how far a drain has come. The rules are the controller's
// (docs/internals/replication.md, rule 27).

import { listText } from '../../../proto/shared/text/join-words.ts';
import type { Cluster } from '../../client/client.ts';
import { commaCountText } from '../../text/number-text.ts';

type Partition = Cluster['partitions'][number];

export const partitionsOn = ({ partitions }: Cluster, name: string): Partition[] =>
  partitions.filter(({ replicas }) => replicas.some(({ node }) => node === name));

export const isLive = ({ nodes }: Cluster, name: string): boolean =>
  nodes.some((node) => node.name === name && node.live);

/**
 * Whether the cluster needs nothing of a node any more. Only a partition's leader knows for sure
 * where its replicas are.
 */
export function isRemovable(cluster: Cluster, name: string): boolean {
  return (
    partitionsOn(cluster, name).length === 0 &&
    cluster.partitions.every(({ leader }) => leader !== '')
  );
}

/** Whether a drained node has a replica that is moving, or that a running node can take. */
export function hasReplicasToMove(cluster: Cluster, name: string): boolean {
  const usable = cluster.nodes.filter(({ live, draining }) => live && !draining);
  const hasSpareNode = ({ replicas }: Partition) =>
    usable.some((other) => !replicas.some(({ node }) => node === other.name));
  return partitionsOn(cluster, name).some(
    (partition) => partition.target !== undefined || hasSpareNode(partition),
  );
}

/**
 * Says why the drain of a node cannot finish until an operator acts, and what to do. Undefined if
 * it can finish. The drain need not have begun.
 */
export function drainObstacle(cluster: Cluster, name: string): string | undefined {
  const held = partitionsOn(cluster, name);
  const runs = isLive(cluster, name);
  const hasNoReplicaLeft = ({ replicas }: Partition) =>
    !replicas.some(({ node, inSync }) => inSync && isLive(cluster, node));
  const stranded = held.filter(
    (partition) => partition.leader === '' && hasNoReplicaLeft(partition),
  );
  if (!runs && stranded.length > 0) {
    const partitions = commaCountText(stranded.length, 'partition');
    return `No running node has a complete replica of ${partitions}. Start ${name}. If it is lost, run chasqui cluster recover.`;
  }
  const staying = stayingNodes(cluster, name);
  const needed = nodesNeeded(cluster, name);
  if (staying.length >= needed) {
    return undefined;
  }
  const rest = staying.length === 0 ? 'no other node' : `only ${listText(staying)}`;
  const lack = needed - staying.length;
  const more = lack === 1 ? 'a node' : `${lack} nodes`;
  return `A partition needs ${commaCountText(needed, 'node')}, and ${rest} would stay. Add ${more} to take the replicas.`;
}

const stayingNodes = ({ nodes }: Cluster, drained: string): string[] =>
  nodes.filter(({ name, draining }) => name !== drained && !draining).map(({ name }) => name);

/** The number of other nodes that the partitions of a drained node need. */
function nodesNeeded(cluster: Cluster, name: string): number {
  const runs = isLive(cluster, name);
  // The replica of a running node is only ever moved. That of a node that is down is dropped, if
  // the others can confirm.
  const needOf = ({ replicas, target, minInSync }: Partition) =>
    runs ? (target ?? replicas).length : minInSync;
  return Math.max(0, ...partitionsOn(cluster, name).map(needOf));
}

/**
 * The nodes that are down and that a drain needs. The drain waits and does not fail, because they
 * may be restarting.
 */
export function nodesAwaitedByDrain(cluster: Cluster, name: string): string[] {
  const staying = stayingNodes(cluster, name);
  const down = staying.filter((other) => !isLive(cluster, other));
  const needed = nodesNeeded(cluster, name);
  const dependsOnThem = staying.length >= needed && staying.length - down.length < needed;
  return dependsOnThem ? down : [];
}

/** Says how many partitions a drained node still has, and which nodes must come back for them. */
export function drainRemainderText(cluster: Cluster, name: string): string {
  const left = `${commaCountText(partitionsOn(cluster, name).length, 'partition')} left`;
  const down = nodesAwaitedByDrain(cluster, name);
  if (down.length === 0) {
    return left;
  }
  return `${left}; too few nodes can take the replicas while ${listText(down)} ${down.length === 1 ? 'is' : 'are'} down`;
}

/** The state of a node's drain, for the cluster's status. */
export function drainText(cluster: Cluster, name: string): string {
  if (isRemovable(cluster, name)) {
    return `finished: ${name} can be removed`;
  }
  const obstacle = drainObstacle(cluster, name);
  if (obstacle !== undefined) {
    return `cannot finish. ${obstacle}`;
  }
  return drainRemainderText(cluster, name);
}
