// Describes nodes and partitions in words.

import type { Cluster } from '../../../../proto/http/cluster.ts';
import { healthProblemOf } from '../../../operations/cluster/cluster-findings.ts';
import {
  moveNodesText,
  moveOf,
  replicaProgressText,
} from '../../../operations/cluster/move-progress-text.ts';
import {
  isReplicaMissing,
  missingStates,
  type ReplicaSyncState,
  replicaSyncState,
} from '../../../operations/cluster/replica-placement-text.ts';
import {
  bytesText,
  commaCountText,
  shortDurationText,
  thousandsText,
} from '../../../text/number-text.ts';
import type { LabelledValues } from '../../terminal/labelled-values.ts';
import {
  type ClusterNode,
  type ClusterPartition,
  isNodeLive,
  isStandalone,
  troubleOf,
} from './classify-partition-health.ts';

/** A partition's name. Partition 0 is the catalog. */
export const partitionName = ({ partition }: Pick<ClusterPartition, 'partition'>): string =>
  `Partition ${partition}${partition === 0 ? ' (catalog)' : ''}`;

export function nodeState(cluster: Cluster, node: ClusterNode) {
  const { partitions } = cluster;
  const healthProblem = healthProblemOf(cluster, node.name);
  if (healthProblem?.isSevere) {
    return { text: `✖ ${healthProblem.state}`, token: 'danger' } as const;
  }
  if (healthProblem) {
    return { text: `! ${healthProblem.state}`, token: 'warn' } as const;
  }
  if (node.waiting) {
    return { text: '✖ waiting', token: 'danger' } as const;
  }
  if (node.stopped) {
    return { text: '○ stopped', token: 'warn' } as const;
  }
  if (node.cutOff) {
    return { text: '✖ cut off', token: 'danger' } as const;
  }
  if (!node.live && !node.intermittent) {
    return { text: '✖ down', token: 'danger' } as const;
  }
  if (node.draining) {
    return { text: '▼ draining', token: 'warn' } as const;
  }
  const isBehind = partitions.some(
    (partition) => replicaSyncState(partition, node) === 'catching up',
  );
  return isBehind
    ? ({ text: '▲ catching up', token: 'warn' } as const)
    : ({ text: '● live', token: 'ok' } as const);
}

export const uptime = ({ live, startedAt }: ClusterNode, now: number): string =>
  live && startedAt ? shortDurationText(now - Date.parse(startedAt)) : '';

/** A node's free space. Empty if the node is down, or its store is in memory. */
export function freeSpaceText(
  cluster: Cluster | undefined,
  { live, freeBytes }: ClusterNode,
): string {
  if (freeBytes !== undefined) {
    return bytesText(freeBytes);
  }
  return live && cluster?.storage.kind !== 'memory' ? 'unknown' : '';
}

export function nodeFacts(cluster: Cluster, node: ClusterNode, now: number): LabelledValues {
  const { name, address, version, startedAt } = node;
  const listed = (...states: ReplicaSyncState[]): string | false => {
    const found = cluster.partitions.filter((partition) =>
      states.includes(replicaSyncState(partition, node)),
    );
    const names = found.map((partition) => partition.partition + lagText(partition, name));
    return found.length > 0 && `${found.length}: ${names.join(', ')}`;
  };
  return {
    State: nodeState(cluster, node).text,
    Problem: healthProblemOf(cluster, name)?.text,
    Address: address,
    Advertised: node.advertised,
    Zone: node.zone,
    'Cannot reach': node.unreachable?.join(', '),
    Version: version,
    Started: uptime(node, now) && `${uptime(node, now)} ago, at ${startedAt}`,
    'Free space': [freeSpaceText(cluster, node), node.spaceUnknown].filter(Boolean).join('. '),
    Role: cluster.controller === name && 'controller: it elects leaders and places replicas',
    Leads: listed('leader') || 'no partition',
    Follows: listed('in sync'),
    'Catching up': listed('catching up'),
    'Missing replicas': listed(...missingStates),
    'Moving here': listed('arriving'),
    'Moving away': listed('leaving'),
    'Moved away': !isStandalone(cluster) && movedAwayText(node),
    Cluster: clusterText(cluster),
    ZooKeeper: cluster.coordinatorServers?.map(
      ({ address = 'a server', up }) => `${address} is ${up ? 'up' : 'down'}`,
    ),
  };
}

function movedAwayText({ movedReplicas }: ClusterNode): string | false {
  if (movedReplicas === undefined) {
    return 'unknown';
  }
  return movedReplicas > 0 && `${commaCountText(movedReplicas, 'replica')}, not deleted yet`;
}

function clusterText(cluster: Cluster): string {
  const { id, controller = 'none', coordinator, storage } = cluster;
  if (isStandalone(cluster)) {
    return `single node, store ${storage.kind}, ${bytesText(storage.bytes)} used`;
  }
  return `${id.slice(0, 8)}, controller ${controller}, coordinator ${coordinator}`;
}

function lagText({ replicas }: ClusterPartition, name: string): string {
  const replica = replicas.find(({ node }) => node === name);
  const progress = replica && replicaProgressText(replica);
  return progress ? ` (${progress})` : '';
}

/** The state of each replica besides the leader's, such as `n2 catching up (17 behind)`. */
function replicaTexts({ nodes }: Cluster, partition: ClusterPartition): string[] {
  return nodes.flatMap((node) => {
    const state = replicaSyncState(partition, node);
    const lag = isReplicaMissing(state) ? '' : lagText(partition, node.name);
    return state === 'leader' || state === 'none' ? [] : `${node.name} ${state}${lag}`;
  });
}

/** A partition in one line. `change` describes a recent change of its leader. */
export function partitionSummary(
  cluster: Cluster,
  partition: ClusterPartition,
  change: string,
): string {
  const { leader } = partition;
  const move = moveOf(partition);
  const facts = [
    troubleOf(cluster, partition) === 'below min in sync' && 'refuses messages',
    leader === '' ? 'no leader' : `${leader} leads${change}`,
    ...replicaTexts(cluster, partition),
    move && `moving ${moveNodesText(move)}`,
  ];
  return `${partitionName(partition)}: ${facts.filter(Boolean).join(' · ')}`;
}

export function partitionFacts(
  cluster: Cluster,
  partition: ClusterPartition,
  change: string,
): LabelledValues {
  const { leader, leaderEpoch, target, minInSync, highWatermark, logEnd } = partition;
  const isShort = troubleOf(cluster, partition) === 'below min in sync';
  return {
    Leader: leader === '' ? `none. ${electionText(cluster, partition)}` : leader + change,
    Epoch: thousandsText(leaderEpoch),
    Followers: replicaTexts(cluster, partition),
    'Moving to': target?.join(', '),
    Needs: `${minInSync} ${minInSync === 1 ? 'replica' : 'replicas'} in sync${isShort ? '. Too few respond, so it refuses messages.' : ''}`,
    Log:
      leader !== '' &&
      `ends at ${thousandsText(logEnd)}, committed up to ${thousandsText(highWatermark)}`,
  };
}

function electionText(cluster: Cluster, { replicas }: ClusterPartition): string {
  const candidates = replicas.filter(({ inSync }) => inSync).map(({ node }) => node);
  if (!candidates.some((name) => isNodeLive(cluster, name))) {
    return `Waiting for ${candidates.join(' or ') || 'a node'} to return with a complete replica.`;
  }
  return cluster.coordinatorReachable
    ? 'An election is under way.'
    : 'The election waits for the coordinator.';
}
