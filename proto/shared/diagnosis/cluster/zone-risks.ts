// The causes for zones whose loss would stop the cluster. cause-definition.ts explains a row.

import { catalogPartition } from '../../../log/partition-hash.ts';
import { listText } from '../../text/join-words.ts';
import { type ClusterHealth, defineNodeCause, type NodeCauseRow } from '../cause-definition.ts';
import { checkNodesAdvice } from './unhealthy-node-causes.ts';

type Partition = ClusterHealth['partitions'][number];

export const zoneRows: readonly NodeCauseRow[] = [
  defineNodeCause({
    cause: 'zone_risk',
    severity: 'warning',
    meaning: 'The loss of one [zone](../cluster.md#zones) would stop partitions.',
    find: crowdedReplicas,
    facts: { zone: 'public', stopped: 'public', otherZones: 'public', cure: 'public' },
    title: ({ zone, stopped }) => `Losing zone ${zone} would stop ${stopped}`,
    short: ({ zone }) => `depends on zone ${zone}`,
    details: ({ otherZones }) => (otherZones ? [`Losing ${otherZones} would stop some too.`] : []),
    advise: ({ cure = 'Run nodes in three zones.' }) => checkNodesAdvice(cure),
  }),
  defineNodeCause({
    cause: 'zone_missing',
    severity: 'warning',
    meaning: 'Only some nodes have a zone.',
    find: nodesWithoutZone,
    facts: { nodes: 'public' },
    title: ({ nodes }) => `${nodes} ${nodes.includes(' ') ? 'have' : 'has'} no zone`,
    details: () => ['Two replicas may share a zone unnoticed.'],
    advise: () => checkNodesAdvice('Start every node with --zone.'),
  }),
  defineNodeCause({
    cause: 'coordinator_zone_risk',
    severity: 'warning',
    meaning: "One zone has half of ZooKeeper's servers or more. Only admins see this cause.",
    find: crowdedCoordinator,
    facts: { zone: 'public', inZone: 'public', servers: 'public' },
    title: ({ zone }) => `Losing zone ${zone} would stop ZooKeeper`,
    short: ({ zone }) => `ZooKeeper depends on zone ${zone}`,
    details: ({ inZone, servers }) => [`The zone has ${inZone} of its ${servers} servers.`],
    advise: () => checkNodesAdvice('Spread the servers over three zones.'),
  }),
];

/** Zone → the names of its nodes, sorted by zone. Nodes without a zone are left out. */
export function nodesByZone({ nodes }: Pick<ClusterHealth, 'nodes'>): Map<string, string[]> {
  const zones = [...new Set(nodes.flatMap(({ zone }) => zone ?? []))].sort();
  return new Map(
    zones.map((zone) => [zone, nodes.filter((node) => node.zone === zone).map(({ name }) => name)]),
  );
}

function crowdedReplicas(cluster: ClusterHealth) {
  const losses = [...nodesByZone(cluster)]
    .map(([zone, lost]) => ({
      zone,
      stopped: cluster.partitions.filter((one) => isStoppedWithout(lost, one)),
    }))
    .filter(({ stopped }) => stopped.length > 0)
    .sort((a, b) => b.stopped.length - a.stopped.length);
  const [worst, ...others] = losses;
  if (worst === undefined) {
    return [];
  }

  const otherZones = others.map(({ zone }) => zone).join(' or ') || undefined;
  const stopped = partitionsText(worst.stopped);
  return [{ zone: worst.zone, stopped, otherZones, cure: cureFor(cluster) }];
}

/**
 * Whether a partition has too few replicas outside the `lost` nodes. The new replica of a move
 * counts once it is in sync.
 */
function isStoppedWithout(
  lost: readonly string[],
  { replicas, inSync, target, minInSync }: Partition,
): boolean {
  const countedReplicas = replicas.filter((node) => inSync.includes(node) || target === undefined);
  const left = countedReplicas.filter((node) => !lost.includes(node));
  return left.length < countedReplicas.length && left.length < minInSync;
}

function partitionsText(stopped: readonly Partition[]): string {
  const data = stopped.filter(({ partition }) => partition !== catalogPartition);
  if (data.length === 0) {
    return 'the catalog';
  }
  const counted = data.length === 1 ? '1 partition' : `${data.length} partitions`;
  return data.length < stopped.length ? `${counted} and the catalog` : counted;
}

/** Names the step that lets the cluster survive a zone, or the thing that the cluster waits for. */
function cureFor({ nodes, partitions, copies = 0 }: ClusterHealth): string {
  const staying = nodes.filter(({ draining }) => !draining);
  // A node without a zone counts as a zone of its own.
  const zoneSizes = [...Map.groupBy(staying, (node) => node.zone ?? node).values()].map(
    ({ length }) => length,
  );
  if (zoneSizes.length < 3) {
    return `Run nodes in three zones, not in ${zoneSizes.length}.`;
  }
  const minInSync = Math.max(...partitions.map((partition) => partition.minInSync));
  if (staying.length - Math.max(...zoneSizes) < minInSync) {
    return 'Add nodes to the smaller zones.';
  }
  const needed = replicasToSurvive(minInSync, zoneSizes.length);
  if (copies < needed) {
    return `Raise --copies to ${Math.max(needed, 3)} in the cluster settings.`;
  }
  const down = staying.filter(({ live }) => !live).map(({ name }) => name);
  if (down.length > 0) {
    return `Replicas move to other zones when ${listText(down)} ${down.length === 1 ? 'is' : 'are'} back.`;
  }
  const isLagging = ({ replicas, inSync, target }: Partition) =>
    target === undefined && replicas.some((node) => !inSync.includes(node));
  return partitions.some(isLagging)
    ? 'Replicas move to other zones when all are in sync.'
    : 'Replicas are moving to other zones.';
}

/**
 * The fewest replicas of which `minInSync` are left after any zone is lost, if they are spread
 * evenly.
 */
function replicasToSurvive(minInSync: number, zoneCount: number): number {
  return Math.ceil((minInSync * zoneCount) / (zoneCount - 1));
}

function nodesWithoutZone({ nodes }: ClusterHealth) {
  const names = nodes
    .filter(({ live, draining, zone }) => live && !draining && !zone)
    .map(({ name }) => name);
  return names.length > 0 && nodes.some(({ zone }) => zone) ? [{ nodes: listText(names) }] : [];
}

/**
 * Finds a zone with half of ZooKeeper's servers or more. A server's zone is known only if it shares
 * a host with a node.
 */
function crowdedCoordinator({ nodes, coordinatorServers: servers = [] }: ClusterHealth) {
  const zonesOfServers = servers.flatMap(({ address }) => {
    const host = address && URL.parse(`http://${address}`)?.hostname;
    const beside = nodes.filter((node) => host && URL.parse(node.address ?? '')?.hostname === host);
    const zones = new Set(beside.flatMap(({ zone }) => zone ?? []));
    return zones.size === 1 ? [...zones] : [];
  });
  const crowded = [...Map.groupBy(zonesOfServers, (zone) => zone)].find(
    ([, { length }]) => 2 * length >= servers.length,
  );
  if (crowded === undefined) {
    return [];
  }
  const [zone, { length }] = crowded;
  return [{ zone, inZone: length, servers: servers.length }];
}
