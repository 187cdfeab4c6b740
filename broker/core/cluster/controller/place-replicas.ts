import { lowestBy, NodeLoads } from './node-loads.ts';
import { countInZoneOf, type Zones } from './zones.ts';

/**
 * The input of `placeReplicas`: usable nodes, the replication factor, and the current placement.
 */
export interface PlacementInput {
  readonly nodes: readonly string[];
  readonly replicationFactor: number;
  /** Partition → its current replicas, the preferred leader first. A new partition has none. */
  readonly partitions: ReadonlyMap<number, readonly string[]>;
  /** The most replicas to move for an even load. Default: no limit. */
  readonly stepsMax?: number;
  readonly zones?: Zones;
  /** Default: every node has capacity. */
  readonly capacity?: NodeCapacity;
  /** Partition → the nodes whose replicas are paused. Default: none. */
  readonly paused?: ReadonlyMap<number, ReadonlyMap<string, unknown>>;
}

/** The space that the nodes have for new replicas. */
export interface NodeCapacity {
  has(partition: number, node: string): boolean;
  reserve(partition: number, node: string): void;
}

const unlimitedCapacity: NodeCapacity = { has: () => true, reserve: () => {} };

/** The state of a placement while it is computed. */
export interface PlacementPlan {
  readonly loads: NodeLoads;
  readonly zones: Zones;
  readonly capacity: NodeCapacity;
}

interface BalancingPlan extends PlacementPlan {
  readonly paused: NonNullable<PlacementInput['paused']>;
}

/**
 * Places `min(replicationFactor, nodes)` replicas of each partition on different nodes, moving as
 * few as possible. Each partition is spread over the zones as evenly as their nodes allow
 * (docs/internals/replication.md, rule 43). Within that limit, the replicas are spread evenly over
 * the nodes, by the moves that spread the topics best (rule 54). Only a node with capacity gets a
 * replica, and paused replicas move first (rule 68). The result is deterministic.
 */
export function placeReplicas(placement: PlacementInput): Map<number, string[]> {
  const {
    nodes,
    replicationFactor,
    partitions,
    stepsMax = Number.POSITIVE_INFINITY,
    zones = new Map(),
    capacity = unlimitedCapacity,
    paused = new Map(),
  } = placement;
  const sorted = [...nodes].sort((a, b) => (a < b ? -1 : 1));
  const wanted = Math.min(replicationFactor, sorted.length);
  const ids = [...partitions.keys()].sort((a, b) => a - b);
  const keptOf = (id: number) => partitions.get(id)!.filter((node) => sorted.includes(node));
  const placed = new Map(ids.map((id) => [id, keptOf(id).slice(0, wanted)]));
  const plan = { loads: new NodeLoads(sorted, placed), zones, capacity, paused };

  for (const [partition, replicas] of placed) {
    while (replicas.length < wanted) {
      const node = bestSpareNode(partition, replicas, plan);
      if (node === undefined) {
        break;
      }
      replicas.push(node);
      plan.loads.add(partition, node);
      capacity.reserve(partition, node);
    }
    spreadOverZones(partition, replicas, plan);
  }

  level(placed, plan, stepsMax);
  return placed;
}

/**
 * The least loaded node with capacity and without one of the `replicas`, in the zones that have the
 * fewest of them. The `avoided` nodes are the last choice in those zones.
 */
export function bestSpareNode(
  partition: number,
  replicas: readonly string[],
  { loads, zones, capacity }: PlacementPlan,
  avoided: readonly string[] = [],
): string | undefined {
  return lowestBy(
    loads.nodes.filter((node) => !replicas.includes(node) && capacity.has(partition, node)),
    (node) => countInZoneOf(node, replicas, zones),
    (node) => Number(avoided.includes(node)),
    (node) => loads.count(node),
    (node) => loads.density(partition, node),
  );
}

/**
 * Moves a partition's replicas out of their most crowded zone, as long as a less crowded one has a
 * spare node.
 */
function spreadOverZones(partition: number, replicas: string[], plan: BalancingPlan): void {
  const { loads, zones } = plan;
  const crowd = (node: string) => countInZoneOf(node, replicas, zones);
  for (;;) {
    // Among equals the last replica moves, because the first is the preferred leader.
    const from = movableOf(partition, replicas, plan)
      .toSorted((a, b) => crowd(a) - crowd(b) || loads.count(a) - loads.count(b))
      .at(-1);
    const to = bestSpareNode(partition, replicas, plan);
    if (from === undefined || to === undefined || crowdingChange(replicas, from, to, zones) >= 0) {
      return;
    }
    moveReplica(partition, replicas, from, to, plan);
  }
}

/** The replicas that may move. A move that keeps a paused replica would have to wait for it. */
function movableOf(
  partition: number,
  replicas: readonly string[],
  plan: BalancingPlan,
): readonly string[] {
  if (!plan.paused.has(partition)) {
    return replicas;
  }
  const paused = replicas.filter((node) => plan.paused.get(partition)!.has(node));
  return paused.length > 0 ? paused : replicas;
}

/**
 * How many more of a partition's replicas are in the zone of a moved replica than before. Negative
 * if fewer are.
 */
function crowdingChange(
  replicas: readonly string[],
  from: string,
  to: string,
  zones: Zones,
): number {
  const staying = replicas.filter((node) => node !== from);
  return countInZoneOf(to, staying, zones) - countInZoneOf(from, staying, zones);
}

/**
 * Evens out the number of replicas per node, without crowding any partition's replicas into fewer
 * zones.
 */
function level(placed: ReadonlyMap<number, string[]>, plan: BalancingPlan, stepsMax: number): void {
  const { loads, zones, capacity, paused } = plan;
  const pausedNodes = new Set([...paused.values()].flatMap((nodes) => [...nodes.keys()]));

  // The pairs of nodes between which nothing could move. Searching them again after each move would
  // be slow.
  const blocked = new Set<string>();
  const partitions = [...placed];
  const takers = loads.nodes.filter((node) => partitions.some(([id]) => capacity.has(id, node)));
  const moveOne = (): boolean => {
    for (const [from, to] of unevenPairs(loads, takers, pausedNodes)) {
      if (blocked.has(`${from} ${to}`)) {
        continue;
      }
      const movable = partitions.filter(
        ([partition, replicas]) =>
          replicas.includes(from) &&
          !replicas.includes(to) &&
          capacity.has(partition, to) &&
          movableOf(partition, replicas, plan).includes(from) &&
          crowdingChange(replicas, from, to, zones) <= 0,
      );
      const best = lowestBy(
        movable,
        ([partition]) => (paused.get(partition)?.has(from) ? 0 : 1),
        ([partition]) => -loads.gain(partition, from, to),
      );
      if (best !== undefined) {
        moveReplica(...best, from, to, plan);
        return true;
      }
      blocked.add(`${from} ${to}`);
    }
    return false;
  };

  for (let steps = 0; steps < stepsMax; steps++) {
    if (moveOne()) {
      continue;
    }
    // The earlier moves may have opened a way between a blocked pair.
    blocked.clear();
    if (steps === 0 || !moveOne()) {
      return;
    }
  }
}

/**
 * Lists the pairs of nodes whose loads differ by more than one, if the emptier one is among the
 * `takers`. The nodes with paused replicas give first. Then the fullest and the emptiest node
 * come first.
 */
function unevenPairs(
  loads: NodeLoads,
  takers: readonly string[],
  pausedNodes: ReadonlySet<string>,
): [from: string, to: string][] {
  const rank = (node: string) => (pausedNodes.has(node) ? 0 : 1);
  const fullestFirst = loads.nodes.toSorted(
    (a, b) => rank(a) - rank(b) || loads.count(b) - loads.count(a),
  );
  const emptiestFirst = takers.toSorted((a, b) => loads.count(a) - loads.count(b));
  return fullestFirst.flatMap((from) =>
    emptiestFirst
      .filter((to) => loads.count(from) - loads.count(to) > 1)
      .map((to): [string, string] => [from, to]),
  );
}

function moveReplica(
  partition: number,
  replicas: string[],
  from: string,
  to: string,
  { loads, capacity }: PlacementPlan,
): void {
  replicas[replicas.indexOf(from)] = to;
  loads.move(partition, from, to);
  capacity.reserve(partition, to);
}
