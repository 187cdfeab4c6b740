import type { Cluster } from '../../proto/http/cluster.ts';
import { limits } from '../../proto/limits.ts';
import type { ShownError } from './broker-port.ts';

export type ClusterNode = Cluster['nodes'][number];
export type Partition = Cluster['partitions'][number];

/** A change of leadership that was seen here. */
export interface LeaderChange {
  /** Who led last before; empty where nobody is known. */
  readonly from: string;
  /** When it was seen, by this machine's clock. */
  readonly at: number;
}

/** The map of the cluster as a node told it last; it stays while nobody answers. */
export interface ClusterMap {
  readonly cluster: Cluster | undefined;
  /** By this machine's clock. */
  readonly readAt: number | undefined;
  /** Why the last try to read it failed. */
  readonly error: ShownError | undefined;
  /** The last one of each partition, while it is worth a mark. */
  readonly changes: ReadonlyMap<number, LeaderChange>;
  /** What was just done here, by node: others may hear of it later. */
  readonly drains: ReadonlyMap<string, { readonly isDraining: boolean; readonly at: number }>;
  /** Place of the selected partition among those of the cluster. */
  readonly selected: number;
  /** First row of the map on the screen. */
  readonly top: number;
}

export const emptyMap: ClusterMap = {
  cluster: undefined,
  readAt: undefined,
  error: undefined,
  changes: new Map(),
  drains: new Map(),
  selected: 0,
  top: 0,
};

/** How long a change of leadership is marked. */
export const changeMarkedMs = 10_000;
/** Between two readings that are further apart nobody knows when something changed. */
const readingsApartMs = 60_000;

/** Changes that are worth a mark after `next` was read. */
export function changesAfter(map: ClusterMap, next: Cluster, now: number): ClusterMap['changes'] {
  const changes = new Map([...map.changes].filter(([, { at }]) => now - at < changeMarkedMs));
  const { cluster: before, readAt = 0 } = map;
  if (before?.id !== next.id || now - readAt > readingsApartMs) return changes;
  const led = new Map(before.partitions.map((one) => [one.partition, one]));
  for (const { partition, leader, leaderEpoch } of next.partitions) {
    const was = led.get(partition);
    if (was !== undefined && (was.leader !== leader || was.leaderEpoch !== leaderEpoch))
      changes.set(partition, { from: was.leader || (changes.get(partition)?.from ?? ''), at: now });
  }
  return changes;
}

/** Longer no node goes on telling what was before. */
const drainHeardMs = 5_000;

/** A node that was not told yet of a drain, or answered before it, does not undo it on the screen. */
export function withDrains(cluster: Cluster, { drains }: ClusterMap, now: number): Cluster {
  const nodes = cluster.nodes.map((node) => {
    const done = drains.get(node.name);
    return done === undefined || now - done.at > drainHeardMs ? node : { ...node, draining: done.isDraining };
  });
  return drains.size === 0 ? cluster : { ...cluster, nodes };
}

/**
 * What a node has of a partition. `silent`: a copy, but the node does not answer. `comes` and `goes`: the copy is being
 * made, or will be given up, because the partition moves.
 */
export type Copy = 'leads' | 'in-sync' | 'lags' | 'silent' | 'comes' | 'goes' | 'none';

export function copyOn({ leader, replicas, target }: Partition, { name, live }: ClusterNode): Copy {
  const replica = replicas.find(({ node }) => node === name);
  const isWanted = target?.includes(name);
  if (replica === undefined) return isWanted ? 'comes' : 'none';
  if (leader === name) return 'leads';
  if (!live) return 'silent';
  if (isWanted === false) return 'goes';
  if (replica.inSync) return 'in-sync';
  return isWanted ? 'comes' : 'lags';
}

/** Who could lead a partition instead of the node that does. */
export function otherLeaders({ leader, replicas }: Partition, { nodes }: Pick<Cluster, 'nodes'>): string[] {
  const isFit = (name: string): boolean => nodes.some((node) => node.name === name && node.live && !node.draining);
  const others = replicas.filter(({ node, inSync }) => inSync && node !== leader && isFit(node));
  return others.map(({ node }) => node).sort();
}

/** Where a partition moves: what it gives up, and where a copy of it is being made. */
export function moveOf({
  replicas,
  target,
}: Partition): { from: readonly string[]; to: readonly string[] } | undefined {
  if (target === undefined) return undefined;
  const inSync = new Set(replicas.filter((replica) => replica.inSync).map(({ node }) => node));
  return {
    from: replicas.map(({ node }) => node).filter((node) => !target.includes(node)),
    to: target.filter((node) => !inSync.has(node)),
  };
}

/**
 * What is out of the ordinary, the worst first. `short`: so few of its copies are in sync on nodes that answer that nothing can
 * be confirmed. `lacking`: it goes on with fewer copies than it should have.
 */
export const troubles = ['leaderless', 'short', 'lacking', 'moving'] as const;
export type Trouble = (typeof troubles)[number];

/** The worst that can be said of a partition. */
export function troubleOf(
  { leader, minInSync, replicas, target }: Partition,
  { nodes }: { readonly nodes: readonly ClusterNode[] },
) {
  const answering = new Set(nodes.filter(({ live }) => live).map(({ name }) => name));
  const safe = replicas.filter(({ inSync, node }) => inSync && answering.has(node));
  const found: Readonly<Record<Trouble, boolean>> = {
    leaderless: leader === '',
    short: safe.length < minInSync,
    lacking: replicas.some(({ inSync }) => !inSync),
    moving: target !== undefined,
  };
  return troubles.find((trouble) => found[trouble]);
}

/** How far the copy that is furthest behind is behind; `unknown` where its leader cannot say, undefined where none is. */
export function furthestBehind({ leader, replicas }: Partition): number | 'unknown' | undefined {
  const behind = replicas.filter(({ inSync }) => !inSync);
  if (behind.length === 0 || leader === '') return undefined;
  const known = behind.flatMap(({ lag }) => lag ?? []);
  return known.length === 0 ? 'unknown' : Math.max(...known);
}

/** How many partitions have each trouble for their worst; `moving` are all that move. */
export function countTroubles(cluster: Cluster): Readonly<Record<Trouble, number>> {
  const found = Map.groupBy(cluster.partitions, (partition) => troubleOf(partition, cluster));
  const count = (trouble: Trouble): number => found.get(trouble)?.length ?? 0;
  return {
    leaderless: count('leaderless'),
    short: count('short'),
    lacking: count('lacking'),
    moving: cluster.partitions.filter(({ target }) => target !== undefined).length,
  };
}

/** A node that shares nothing with others. */
export function isStandalone({ coordinator }: Cluster): boolean {
  return coordinator === 'standalone';
}

interface Store {
  /** Where nobody could mean another one: `storage`. */
  readonly name: string;
  readonly freeBytes: number | undefined;
  /** Sends are refused. */
  readonly full: boolean;
}

/** Those of all nodes that answer. */
export function storesOf(cluster: Cluster): Store[] {
  const { freeBytes, full } = cluster.storage;
  if (isStandalone(cluster)) return [{ name: 'storage', freeBytes, full }];
  const living = cluster.nodes.filter(({ live }) => live);
  return living.map(({ freeBytes: left, name }) => {
    return { name: `storage of ${name}`, freeBytes: left, full: left !== undefined && left < limits.freeBytesReserve };
  });
}

/** The catalog: definitions and users. All others hold messages. */
const catalogPartition = 0;

export function partitionName({ partition }: Pick<Partition, 'partition'>): string {
  return partition === catalogPartition ? 'the catalog' : `partition ${partition}`;
}

/** As it is written in the map. */
export function shortPartitionName({ partition }: Pick<Partition, 'partition'>): string {
  return partition === catalogPartition ? 'cat' : String(partition);
}

/**
 * One character for each node, by name, for the columns of the map: the last of its name where that tells them apart, else a
 * letter.
 */
export function nodeKeys(nodes: readonly ClusterNode[]): ReadonlyMap<string, string> {
  const names = nodes.map(({ name }) => name).sort();
  const last = names.map((name) => /[a-z0-9]$/i.exec(name)?.[0] ?? '');
  const tellApart = !last.includes('') && new Set(last).size === last.length;
  return new Map(names.map((name, index) => [name, tellApart ? last[index]! : letterOf(index)]));
}

function letterOf(index: number): string {
  return index < 26 ? String.fromCharCode(65 + index) : '?';
}
