import * as assert from 'uvu/assert';
import { Controller } from '../controller.ts';
import { ClusterModel, withoutReports } from './cluster-model.ts';

/** The life of a cluster. Its nodes are n1, n2 and so on. */
export interface ClusterGrowth {
  /** The number of nodes at the founding, and after each step. */
  readonly sizes: readonly number[];
  /** The number of zones, which the nodes join round robin. Default: no zones. */
  readonly zones?: number;
  readonly partitions?: number;
}

/** Starts the nodes up to n`size`. */
export function startNodes(world: ClusterModel, size: number, zones = 0): void {
  for (let number = world.nodes.size + 1; number <= size; number++) {
    world.live(`n${number}`);
    if (zones > 0) {
      world.zones.set(`n${number}`, `zone-${number % zones}`);
    }
  }
}

/** Founds a cluster and grows it. The moves end after each step. */
export function grownCluster(
  { sizes, zones, partitions = 32 }: ClusterGrowth,
  Type = Controller,
): ClusterModel {
  const world = new ClusterModel({ partitions, copies: 3, minInSync: Math.min(2, sizes[0]!) });
  world.newController(Type, withoutReports);
  for (const size of sizes) {
    startNodes(world, size, zones);
    world.settle();
  }
  return world;
}

/**
 * Measures how many more replicas or leaders of a topic its busiest node has than in a perfect
 * spread. It covers the topics of 2 to 32 partitions at every start.
 */
export function topicExcess(
  { records }: ClusterModel,
  kind: 'replicas' | 'leaders',
): { readonly mean: number; readonly worst: number } {
  const ring = Array.from({ length: records.size - 1 }, (_, index) => {
    const { replicas, leader } = records.get(index + 1)!.record;
    return kind === 'replicas' ? replicas : [leader!];
  });
  const nodes = new Set([...records.values()].flatMap(({ record }) => record.replicas));

  const excesses: number[] = [];
  for (const start of ring.keys()) {
    const counts = new Map(ring[start]!.map((node) => [node, 1]));
    for (let size = 2; size <= Math.min(32, ring.length); size++) {
      const holders = ring[(start + size - 1) % ring.length]!;
      for (const node of holders) {
        counts.set(node, (counts.get(node) ?? 0) + 1);
      }
      const share = Math.ceil((size * holders.length) / nodes.size);
      excesses.push(Math.max(...counts.values()) - share);
    }
  }

  const sum = excesses.reduce((total, excess) => total + excess, 0);
  return { mean: sum / excesses.length, worst: Math.max(...excesses) };
}

/** Asserts that the topics are spread nearly as well as in a cluster that was founded so. */
export function assertSpreadAsFounded(world: ClusterModel, founded: ClusterModel): void {
  for (const kind of ['replicas', 'leaders'] as const) {
    const excess = topicExcess(world, kind);
    const best = topicExcess(founded, kind);
    const text = `${kind}: ${JSON.stringify(excess)}, founded ${JSON.stringify(best)}`;
    assert.ok(excess.mean <= best.mean + 1, text);
    assert.ok(excess.worst <= best.worst + 3, text);
  }
}
