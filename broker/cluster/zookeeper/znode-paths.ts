import { assert } from '../../core/assert.ts';

const segment = /^[A-Za-z0-9._-]{1,200}$/;

/** Whether it can be the name of a znode as it is: nothing in it leads elsewhere or must be escaped. */
export function isSegment(name: string): boolean {
  return segment.test(name) && name !== '.' && name !== '..';
}

/** Why the znodes of a cluster cannot be there. */
export function reasonAgainstPath(path: string): string | undefined {
  const segments = path.split('/').slice(1);
  const bad = segments.find((name) => !isSegment(name));
  if (bad === '') return `the path "${path}" has an empty part`;
  if (bad !== undefined) return `"${bad}" in the path may have letters, digits and . _ - only, and is not . or ..`;
  if (segments[0] === 'zookeeper') return '/zookeeper is the place of ZooKeeper itself';
  return undefined;
}

/**
 * Name of the znode that holds the feature level, as a bare number. It stands among the nodes, because the first release
 * reads all of them before it registers. That release stops at a znode without a JSON object and prints its name.
 * The name is too long for a node.
 */
export const levelFence = 'upgrade-this-node.the-cluster-has-a-feature-level-that-it-does-not-understand';

/** The znodes of a cluster. */
export class ZnodePaths {
  readonly base: string;

  constructor(base: string) {
    assert(reasonAgainstPath(base) === undefined, `znodes at ${base}`);
    this.base = base;
  }

  /** What holds others and no data; parents first. */
  get folders(): readonly string[] {
    const segments = this.base.split('/').slice(1);
    const parents = segments.map((_, index) => `/${segments.slice(0, index + 1).join('/')}`);
    return [...parents, this.nodes, this.partitions];
  }

  /** Born with the cluster. */
  get cluster(): string {
    return `${this.base}/cluster`;
  }

  /** Ephemeral: who has the seat of the controller. */
  get seat(): string {
    return `${this.base}/controller`;
  }

  /** How often the seat was taken is its version: a controller's changes check that nobody was seated after it. */
  get controllerEpoch(): string {
    return `${this.base}/controller_epoch`;
  }

  /** Changed together with every record whose replicas change: one watch tells of all of them. */
  get placement(): string {
    return `${this.base}/placement`;
  }

  get nodes(): string {
    return `${this.base}/nodes`;
  }

  get partitions(): string {
    return `${this.base}/p`;
  }

  /** What is remembered of a node over restarts. */
  node(node: string): string {
    assert(isSegment(node), `a node is called "${node}"`);
    return `${this.nodes}/${node}`;
  }

  /** Ephemeral: it is there while the process lives, in this very session. */
  incarnation(node: string, incarnation: string): string {
    assert(isSegment(incarnation), `an incarnation is called "${incarnation}"`);
    return `${this.node(node)}/${incarnation}`;
  }

  partition(partition: number): string {
    assert(Number.isSafeInteger(partition) && partition >= 0, `a partition is called ${partition}`);
    return `${this.partitions}/${partition}`;
  }
}
