// The sentences about zones whose loss would stop the cluster. `cluster status` and the screen show
// them.

import { zonesFeatureLevel } from '../../proto/log/feature-level.ts';
import { catalogPartition } from '../../proto/log/partition-hash.ts';
import { listText } from '../../proto/text/list-words.ts';
import type { Cluster } from '../client/client.ts';
import { counted } from '../text/numbers.ts';
import type { Finding } from './cluster-findings.ts';

type Partition = Cluster['partitions'][number];

/** Zone → the names of its nodes, sorted by zone. Nodes without a zone are left out. */
export function nodesByZone({ nodes }: Cluster): Map<string, string[]> {
  const zones = [...new Set(nodes.flatMap(({ zone }) => zone ?? []))].sort();
  return new Map(
    zones.map((zone) => [zone, nodes.filter((node) => node.zone === zone).map(({ name }) => name)]),
  );
}

/**
 * Describes why the cluster may not survive the loss of a zone. A cluster without zones has no such
 * finding.
 */
export function zoneFindings(cluster: Cluster): Finding[] {
  if (nodesByZone(cluster).size === 0) {
    return [];
  }
  return [...crowdedCopies(cluster), ...nodesWithoutZone(cluster), ...crowdedCoordinator(cluster)];
}

const finding = (text: string, short: string): Finding => ({
  kind: 'zones',
  node: '',
  text,
  short,
  isSevere: false,
});

function crowdedCopies(cluster: Cluster): Finding[] {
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
  const stops = `Losing zone ${worst.zone} would stop ${partitionsText(worst.stopped)}`;
  const also =
    others.length > 0
      ? `, and losing ${others.map(({ zone }) => zone).join(' or ')} would stop some too`
      : '';
  return [finding(`${stops}${also}. ${cureFor(cluster)}`, `depends on zone ${worst.zone}`)];
}

/**
 * Whether a partition has too few copies outside the `lost` nodes. The new copy of a move counts
 * once it is in sync.
 */
function isStoppedWithout(
  lost: readonly string[],
  { replicas, target, minInSync }: Partition,
): boolean {
  const copies = replicas.filter(({ inSync }) => inSync || target === undefined);
  const left = copies.filter(({ node }) => !lost.includes(node));
  return left.length < copies.length && left.length < minInSync;
}

function partitionsText(stopped: readonly Partition[]): string {
  const data = stopped.filter(({ partition }) => partition !== catalogPartition);
  if (data.length === 0) {
    return 'the catalog';
  }
  return `${counted(data.length, 'partition')}${data.length < stopped.length ? ' and the catalog' : ''}`;
}

/** Names the step that lets the cluster survive a zone, or the thing that the cluster waits for. */
function cureFor({ nodes, partitions, copies = 0, featureLevel = 0 }: Cluster): string {
  const staying = nodes.filter(({ draining }) => !draining);
  // A node without a zone counts as a zone of its own.
  const zoneSizes = [...Map.groupBy(staying, (node) => node.zone ?? node).values()].map(
    ({ length }) => length,
  );
  if (zoneSizes.length < 3) {
    return `Run nodes in three zones, not in ${zoneSizes.length}.`;
  }
  if (featureLevel < zonesFeatureLevel) {
    return `Copies move to other zones at feature level ${zonesFeatureLevel}.`;
  }
  const minInSync = Math.max(...partitions.map((partition) => partition.minInSync));
  if (staying.length - Math.max(...zoneSizes) < minInSync) {
    return 'Add nodes to the smaller zones.';
  }
  const needed = copiesToSurvive(minInSync, zoneSizes.length);
  if (copies < needed) {
    return `Raise the copies: chasqui cluster settings --copies ${Math.max(needed, 3)}`;
  }
  const down = staying.filter(({ live }) => !live).map(({ name }) => name);
  if (down.length > 0) {
    return `Copies move to other zones when ${listText(down)} ${down.length === 1 ? 'is' : 'are'} back.`;
  }
  const isLagging = ({ replicas, target }: Partition) =>
    target === undefined && replicas.some(({ inSync }) => !inSync);
  return partitions.some(isLagging)
    ? 'Copies move to other zones when all are in sync.'
    : 'Copies are moving to other zones.';
}

/**
 * The fewest copies of which `minInSync` are left after any zone is lost, if they are spread
 * evenly.
 */
function copiesToSurvive(minInSync: number, zoneCount: number): number {
  return Math.ceil((minInSync * zoneCount) / (zoneCount - 1));
}

function nodesWithoutZone({ nodes }: Cluster): Finding[] {
  const names = nodes
    .filter(({ live, draining, zone }) => live && !draining && !zone)
    .map(({ name }) => name);
  if (names.length === 0) {
    return [];
  }
  const short = `${listText(names)} ${names.length === 1 ? 'has' : 'have'} no zone`;
  return [
    finding(
      `${short}, so two copies may share a zone unnoticed. Start every node with --zone.`,
      short,
    ),
  ];
}

/**
 * Finds a zone with half of ZooKeeper's servers or more. A server's zone is known only if it shares
 * a host with a node.
 */
function crowdedCoordinator({ nodes, coordinatorServers: servers = [] }: Cluster): Finding[] {
  const zonesOfServers = servers.flatMap(({ address }) => {
    const host = address && URL.parse(`http://${address}`)?.hostname;
    const beside = nodes.filter((node) => host && URL.parse(node.address)?.hostname === host);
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
  const text = `Losing zone ${zone} would stop ZooKeeper: ${length} of its ${servers.length} servers ${length === 1 ? 'is' : 'are'} there. Spread them over three zones.`;
  return [finding(text, `ZooKeeper depends on zone ${zone}`)];
}
