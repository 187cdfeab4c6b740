/** Node → its zone. A node without a zone is absent, and counts as a zone of its own. */
export type Zones = ReadonlyMap<string, string>;

/**
 * The fewest zones that can form a majority. With fewer, losing a zone looks the same as being cut
 * off from it.
 */
const zonesForMajority = 3;

export function zonesOf(
  nodes: Iterable<readonly [string, { readonly zone?: string | undefined }]>,
): Zones {
  const zones = new Map<string, string>();
  for (const [node, { zone }] of nodes) {
    if (zone !== undefined) {
      zones.set(node, zone);
    }
  }
  return zones;
}

/** Counts the `others` that are in the zone of `node`. The node itself does not count. */
export function countInZoneOf(node: string, others: readonly string[], zones: Zones): number {
  const zone = zones.get(node);
  if (zone === undefined) {
    return 0;
  }
  return others.filter((other) => other !== node && zones.get(other) === zone).length;
}

/** The peers of a node, in groups that may fail together. */
export type PeerGroups = readonly (readonly string[])[];

/**
 * Groups the peers by which `self` judges whether it is isolated (docs/internals/replication.md,
 * rule 45). With three or more zones, each other zone is a group. Otherwise each peer is a group.
 */
export function peerGroups(self: string, nodes: readonly string[], zones: Zones): PeerGroups {
  const peers = nodes.filter((node) => node !== self);
  // The name of a zone has no space.
  const zoneOf = (node: string) => zones.get(node) ?? `node ${node}`;
  const otherZones = Map.groupBy(peers, zoneOf);
  otherZones.delete(zoneOf(self));
  return otherZones.size + 1 >= zonesForMajority
    ? [...otherZones.values()]
    : peers.map((peer) => [peer]);
}

/**
 * The peers whose responses do not show that `self` is in contact with the cluster, because they
 * share its zone.
 */
export function zoneMatesOf(self: string, nodes: readonly string[], zones: Zones): string[] {
  if (!zones.has(self)) {
    return [];
  }
  const counted = peerGroups(self, nodes, zones).flat();
  return nodes.filter((node) => node !== self && !counted.includes(node));
}

/**
 * Whether a node reaches less than half of the groups of its peers. Always false in a cluster of
 * two.
 */
export function isInMinority(
  groups: PeerGroups,
  unreachable: { has(node: string): boolean },
): boolean {
  const lost = groups.filter((group) => group.every((peer) => unreachable.has(peer)));
  return groups.length > 1 && lost.length * 2 > groups.length;
}
