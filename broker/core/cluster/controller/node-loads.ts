import { catalogPartition } from '../../../../proto/log/partition-hash.ts';

/** Partitions that are further apart than this do not count as neighbours. */
const distanceMax = 32;
/** The weight of a direct neighbour. Weights are integers, so that sums have no rounding errors. */
const neighbourWeight = 10_000;

/**
 * Counts the replicas or the leaders on each usable node, and how close their partitions are to
 * each other. A topic has consecutive partitions, so a node should not get many neighbours
 * (docs/internals/replication.md, rule 54).
 */
export class NodeLoads {
  readonly nodes: readonly string[];
  /** The number of data partitions. They form a ring: the first follows the last. */
  readonly #partitions: number;
  readonly #loads: ReadonlyMap<string, { count: number; readonly density: Int32Array }>;

  /** `placed` lists the nodes that count for each partition. Unusable nodes in it are ignored. */
  constructor(nodes: readonly string[], placed: ReadonlyMap<number, readonly string[]>) {
    this.nodes = nodes;
    this.#partitions = Math.max(0, ...placed.keys());
    this.#loads = new Map(
      nodes.map((node) => [node, { count: 0, density: new Int32Array(this.#partitions + 1) }]),
    );

    for (const [partition, holders] of placed) {
      for (const node of holders.filter((holder) => this.#loads.has(holder))) {
        this.add(partition, node);
      }
    }
  }

  count(node: string): number {
    return this.#loads.get(node)!.count;
  }

  /** The weighted number of a partition's neighbours on a node. Closer neighbours weigh more. */
  density(partition: number, node: string): number {
    return this.#loads.get(node)!.density[partition]!;
  }

  /** How much a move of this partition would improve the spread of topics. It may be negative. */
  gain(partition: number, from: string, to: string): number {
    return this.density(partition, from) - this.density(partition, to);
  }

  add(partition: number, node: string): void {
    this.#change(partition, node, 1);
  }

  move(partition: number, from: string, to: string): void {
    this.#change(partition, from, -1);
    this.#change(partition, to, 1);
  }

  #change(partition: number, node: string, sign: 1 | -1): void {
    const load = this.#loads.get(node)!;
    load.count += sign;
    if (partition === catalogPartition) {
      return;
    }

    const size = this.#partitions;
    for (let distance = 1; distance < Math.min(distanceMax, size); distance++) {
      const weight = sign * Math.round(neighbourWeight / distance);
      load.density[1 + ((partition - 1 + distance) % size)]! += weight;
      load.density[1 + ((partition - 1 - distance + size) % size)]! += weight;
    }
  }
}

/** The first item with the lowest cost. Each further cost decides between items that are equal. */
export function lowestBy<T>(items: readonly T[], ...costs: ((item: T) => number)[]): T | undefined {
  let best = items;
  for (const cost of costs) {
    const values = best.map(cost);
    const lowest = Math.min(...values);
    best = best.filter((_, index) => values[index] === lowest);
  }
  return best[0];
}
