import { nodesByZone } from '../../../proto/shared/diagnosis/cluster/zone-risks.ts';
import { countOpenMoves, plannedReplicas } from '../../../proto/shared/replica-catch-up.ts';
import { listText } from '../../../proto/shared/text/join-words.ts';
import type { Cluster } from '../../client/client.ts';
import { healthProblemOf } from '../../operations/cluster/cluster-findings.ts';
import type { ClusterReport, ReportedNode } from '../../operations/cluster/cluster-report.ts';
import {
  keptReplicasText,
  moveNodesText,
  moveOf,
  moveProgressText,
  movesOf,
  replicaProgressText,
} from '../../operations/cluster/move-progress-text.ts';
import { bytesText, countText } from '../../text/number-text.ts';
import { details } from '../print/output-view.ts';
import { drainText } from './drain-progress.ts';

type Partition = Cluster['partitions'][number];

/** Formats the cluster's status, with one line for each partition that `listed` accepts. */
export function clusterStatusText(
  cluster: ClusterReport,
  listed: (partition: Partition, cluster: Cluster) => boolean,
): string {
  const {
    id,
    coordinator,
    coordinatorReachable,
    controller,
    nodes,
    partitions,
    storage,
    findings = [],
  } = cluster;
  const reach = coordinatorReachable
    ? ''
    : ', not reachable: a partition refuses sends while a node with one of its replicas is down';
  const drained = nodes.filter(({ draining }) => draining);
  const isAlone = coordinator === 'standalone';
  return details([
    ['cluster', id],
    ['view', isAlone ? undefined : cluster.node && `as ${cluster.node} sees it`],
    ...findings.map(({ text }) => ['problem', text] as const),
    ['coordinator', `${coordinator}${reach}`],
    ['controller', controller],
    ['features', featureLevelText(cluster)],
    ...nodes.map((node) => [`node ${node.name}`, nodeText(node, cluster)] as const),
    ['zones', zonesText(cluster)],
    ['partitions', partitionsText(cluster)],
    ['moves', isAlone ? undefined : movesText(cluster)],
    ['moved away', isAlone ? undefined : movedAwayText(cluster)],
    ...drained.map(({ name }) => [`drain of ${name}`, drainText(cluster, name)] as const),
    ...partitions
      .filter((one) => listed(one, cluster))
      .map((one) => [`partition ${one.partition}`, partitionText(one, cluster)] as const),
    ['storage', storageText(cluster)],
    ...Object.entries(storage.durability).map(([name, value]) => [name, value] as const),
  ]);
}

export function shouldListPartition(
  { leader, replicas, target }: Partition,
  { copies = 0 }: Cluster,
): boolean {
  return (
    leader === '' ||
    target !== undefined ||
    replicas.length < copies ||
    replicas.some(({ inSync }) => !inSync)
  );
}

/**
 * Formats the cluster's feature level (its compatibility version). During an upgrade, names the
 * nodes that keep it from rising.
 */
function featureLevelText({ featureLevel, nodes }: Cluster): string | undefined {
  if (featureLevel === undefined) {
    return undefined;
  }
  const highest = Math.max(...nodes.map((node) => node.featureLevel ?? 0));
  const behind = nodes.filter((node) => node.featureLevel !== highest).map(({ name }) => name);
  const isWaiting = highest > featureLevel && behind.length > 0;
  return `level ${featureLevel}${isWaiting ? `; level ${highest} waits for ${behind.join(', ')}` : ''}`;
}

function nodeText(node: ReportedNode, cluster: Cluster): string {
  const { address, version, startedAt, live, stopped, cutOff, draining, leads, replicas } = node;
  const load = `leads ${leads} of ${countText(replicas, 'partition')}`;
  const drains = draining ? ', drains' : '';
  const healthProblem = healthProblemOf(cluster, node.name)?.state;
  const trouble =
    (node.intermittent && `${healthProblem ?? 'running'}: it is not responding at the moment`) ||
    (cutOff && healthProblem === 'diverged' && 'it serves no clients') ||
    (cutOff && 'cut off: it runs, but apart from the cluster') ||
    (node.waiting && 'waiting: it runs, but has not joined the cluster') ||
    (stopped && 'stopped: it was shut down on purpose') ||
    (!live && 'down: it does not respond');
  const prefix = healthProblem === undefined || node.intermittent ? '' : `${healthProblem}; `;
  if (trouble) {
    return `${prefix}${trouble}, ${load}${drains}`;
  }
  const space = freeSpaceText(node, cluster);
  const urls = node.advertised === undefined ? address : `${address} and ${node.advertised}`;
  return `${prefix}${urls || 'starting'}, version ${version}, since ${startedAt}, ${load}${space}${drains}`;
}

/**
 * Lists the nodes of each zone. If the layout survives the loss of a zone, says so. Otherwise a
 * finding says why not.
 */
function zonesText(cluster: ClusterReport): string | undefined {
  const zones = [...nodesByZone(cluster)]
    .map(([zone, names]) => `${zone} (${names.join(', ')})`)
    .join(', ');
  if (zones === '') {
    return undefined;
  }
  if (cluster.underReplicated > 0 || cluster.findings?.some(({ kind }) => kind === 'zones')) {
    return zones;
  }
  const doubt =
    cluster.coordinatorServers === undefined
      ? ', but the nodes know only one ZooKeeper server'
      : '';
  return `${zones}; the data survives the loss of any one zone${doubt}`;
}

function partitionsText(cluster: Cluster): string {
  const { partitionCount, partitions, refusingSends = 0 } = cluster;
  const lacking = partitions.filter((partition) => isLacking(partition, cluster)).length;
  const leaderless = partitions.filter(({ leader }) => leader === '').length;
  const moving = partitions.filter(({ target }) => target !== undefined).length;
  const facts = [
    lacking === 0
      ? 'all have a leader and their replicas'
      : `${lacking} are missing a replica or a leader`,
    ...(refusingSends > 0
      ? [`${refusingSends} refuse sends for lack of replicas or disk space`]
      : []),
    ...(leaderless > 0 ? [`${leaderless} without a leader`] : []),
    ...(moving > 0 ? [`${moving} on the move`] : []),
  ];
  return `${partitionCount} and the catalog; ${facts.join(', ')}`;
}

/** Whether a partition lacks a leader or a replica. A healthy move lacks neither. */
function isLacking(partition: Partition, { copies }: Cluster): boolean {
  const inSync = partition.replicas.filter(({ inSync }) => inSync);
  return partition.leader === '' || inSync.length < plannedReplicas(partition, copies);
}

function movesText(cluster: Cluster): string {
  const open = countOpenMoves(cluster.partitions);
  if (open === undefined) {
    return 'unknown while a partition has no leader';
  }
  return open === 0 ? 'none open' : `${open} open, ${moveProgressText(cluster, movesOf(cluster))}`;
}

/** Counts the replicas that nodes keep after a move. A starting or absent node reports no count. */
function movedAwayText(cluster: Cluster): string {
  const unknown = cluster.nodes
    .filter(({ movedReplicas }) => movedReplicas === undefined)
    .map(({ name }) => name);
  const facts = [
    keptReplicasText(cluster),
    unknown.length > 0 && `unknown on ${listText(unknown)}`,
  ];
  return facts.filter(Boolean).join('; ') || 'no node keeps a moved replica';
}

function partitionText(partition: Partition, { copies: wanted = 0 }: Cluster): string {
  const { leader, leaderEpoch, replicas } = partition;
  const led = leader === '' ? 'no leader' : `${leader} leads in ${leaderEpoch}`;
  const replicaTexts = replicas.map((replica) =>
    replica.inSync
      ? replica.node
      : `${replica.node} (${replicaProgressText(replica) || 'not in sync'})`,
  );
  const lacking =
    replicas.length > 0 && replicas.length < wanted
      ? `; ${replicas.length} of ${wanted} replicas`
      : '';
  const move = moveOf(partition);
  const route = move === undefined ? '' : `, moves ${moveNodesText(move)}`;
  return `${led}; ${replicaTexts.join(', ') || 'no replicas known'}${route}${lacking}`;
}

function storageText(cluster: Cluster): string {
  const { kind, bytes, spaceUnknown, full } = cluster.storage;
  const reason = spaceUnknown === undefined ? '' : ` (${spaceUnknown})`;
  const space = `${freeSpaceText(cluster.storage, cluster)}${reason}`;
  return `${kind}, ${bytesText(bytes)} used${space}${full ? ': too little, sends are refused' : ''}`;
}

/** Formats free space as the next item of a list. A store in memory has none. */
function freeSpaceText(
  { freeBytes }: Pick<ReportedNode, 'freeBytes'>,
  { storage }: Cluster,
): string {
  if (freeBytes !== undefined) {
    return `, ${bytesText(freeBytes)} free`;
  }
  return storage.kind === 'memory' ? '' : ', free space unknown';
}
