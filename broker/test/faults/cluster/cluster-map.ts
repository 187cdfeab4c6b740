import type { ClusterClient } from './cluster-client.ts';

interface PartitionJson {
  readonly partition: number;
  readonly leader: string;
  readonly replicas: readonly { readonly node: string; readonly inSync: boolean }[];
  readonly target?: readonly string[];
}

interface NodeJson {
  readonly name: string;
  readonly draining: boolean;
}

/**
 * A cached view of the cluster's controller, partition leaders and replicas, used to pick targets
 * for faults.
 */
export class ClusterMap {
  readonly #client: ClusterClient;
  #partitions: readonly PartitionJson[] = [];
  #nodes: readonly NodeJson[] = [];
  #controller: string | undefined;
  #roundRobin = 0;
  /** Partition → its nodes when it was last seen without an open move. */
  readonly #settled = new Map<number, readonly string[]>();
  #moves = 0;

  constructor(client: ClusterClient) {
    this.#client = client;
  }

  /**
   * Fetches the current leaders and replicas from a node. Keeps the cached ones if the request
   * fails.
   */
  async refresh(): Promise<void> {
    const node = this.#client.nodeFor(this.#roundRobin++);
    if (node === undefined) {
      return;
    }
    const response = await this.#client.cluster(node).catch(() => undefined);
    if (response?.status !== 200) {
      return;
    }
    const { partitions, nodes, controller } = response.body;
    const known = new Map(this.#partitions.map((one) => [one.partition, one]));
    // A leaderless partition keeps its last known leader.
    this.#partitions = partitions.map((one: PartitionJson) =>
      one.leader === '' ? (known.get(one.partition) ?? one) : one,
    );
    this.#nodes = nodes;
    this.#controller = controller;
    this.#countMoves();
  }

  #countMoves(): void {
    for (const { partition, replicas, target } of this.#partitions) {
      if (target !== undefined || replicas.length === 0) {
        continue;
      }
      const nodes = replicas.map(({ node }) => node);
      const before = this.#settled.get(partition) ?? nodes;
      this.#moves += nodes.filter((node) => !before.includes(node)).length;
      this.#settled.set(partition, nodes);
    }
  }

  /** The number of replicas that were seen to arrive on another node. */
  get moves(): number {
    return this.#moves;
  }

  /** Whether an open move has the node in its target. */
  isTarget(node: string): boolean {
    return this.#partitions.some(({ target }) => target?.includes(node));
  }

  isDraining(node: string): boolean {
    return this.#nodes.some(({ name, draining }) => name === node && draining);
  }

  get controller(): string | undefined {
    return this.#controller;
  }

  /** The partitions that hold messages: all but the catalog. */
  get partitions(): readonly number[] {
    return this.#partitions.map(({ partition }) => partition).filter((partition) => partition > 0);
  }

  leaderOf(partition: number): string | undefined {
    return this.#partitions.find((one) => one.partition === partition)?.leader;
  }

  isInSync(partition: number, node: string): boolean {
    const { replicas = [] } = this.#partitions.find((one) => one.partition === partition) ?? {};
    return replicas.some((replica) => replica.node === node && replica.inSync);
  }

  ledBy(node: string): readonly number[] {
    return this.partitions.filter((partition) => this.leaderOf(partition) === node);
  }

  /**
   * Whether the node holds a replica of any partition. Also true while a partition's replicas are
   * unknown.
   */
  keepsAny(node: string): boolean {
    return this.#partitions.some(
      ({ replicas }) => replicas.length === 0 || replicas.some((replica) => replica.node === node),
    );
  }

  keptBy(node: string): readonly number[] {
    const kept = this.#partitions.filter(({ replicas }) =>
      replicas.some((replica) => replica.node === node),
    );
    return kept.map(({ partition }) => partition).filter((partition) => partition > 0);
  }
}
