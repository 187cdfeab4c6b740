import { assert } from '../../core/assert.ts';

const segment = /^[A-Za-z0-9._-]{1,200}$/;

/** Whether `name` can be used as one part of a znode path without escaping. */
export function isSegment(name: string): boolean {
  return segment.test(name) && name !== '.' && name !== '..';
}

/** Returns why `path` cannot be a cluster's root path in ZooKeeper, or undefined if it can. */
export function rootPathProblem(path: string): string | undefined {
  const segments = path.split('/').slice(1);
  const bad = segments.find((name) => !isSegment(name));
  if (bad === '') {
    return `the path "${path}" has an empty part`;
  }
  if (bad !== undefined) {
    return `"${bad}" in the path may have letters, digits and . _ - only, and is not . or ..`;
  }
  if (segments[0] === 'zookeeper') {
    return '/zookeeper is reserved for ZooKeeper itself';
  }
  return undefined;
}

/**
 * Name of the znode that locks out old releases. It holds the cluster's feature level as a bare
 * number.
 *
 * It sits among the znodes of the broker nodes, which a level 1 release reads before it joins. That
 * release exits if one is not a JSON object, and prints its name as the operator's hint. No real
 * node can have so long a name.
 */
export const levelFence =
  'upgrade-this-node.the-cluster-has-a-feature-level-that-it-does-not-understand';

/**
 * Paths of the znodes of the cluster at `base`. docs/internals/replication.md lists their contents.
 */
export function znodePaths(base: string) {
  assert(rootPathProblem(base) === undefined, `znodes at ${base}`);
  const segments = base.split('/').slice(1);
  const parents = segments.map((_, index) => `/${segments.slice(0, index + 1).join('/')}`);
  const nodes = `${base}/nodes`;
  const partitions = `${base}/p`;
  const ofRecovery = {
    /** One znode for each node, whose version only that node raises. */
    stamps: `${base}/stamps`,
    /**
     * Ephemeral znodes: the request of a running `cluster recover`, and the nodes' announcements
     * and reports.
     */
    requests: `${base}/recovery`,
    announcements: `${base}/waiting`,
    reports: `${base}/reports`,
  };
  return {
    base,
    nodes,
    partitions,
    ...ofRecovery,
    /** Znodes that only hold children, parents first. */
    directories: [...parents, nodes, partitions, ...Object.values(ofRecovery)],
    cluster: `${base}/cluster`,
    /** Absent in a cluster that was founded from empty stores and never recovered. */
    history: `${base}/history`,
    /** Ephemeral znode that names the controller. */
    seat: `${base}/controller`,
    /**
     * The znode whose version is the controller epoch. Checking it in each write fences off a
     * deposed controller.
     */
    controllerEpoch: `${base}/controller_epoch`,
    /**
     * The znode that changes whenever replicas move, so that a node need not watch partitions it
     * does not host.
     */
    placement: `${base}/placement`,
    /** Path of the znode that holds a broker node's persistent state. */
    node: (node: string) => childOf(nodes, node),
    /** Ephemeral znode that exists while this session of the node's process lasts. */
    incarnation: (node: string, incarnation: string) => childOf(childOf(nodes, node), incarnation),
    partition(partition: number): string {
      assert(
        Number.isSafeInteger(partition) && partition >= 0,
        `a partition is called ${partition}`,
      );
      return `${partitions}/${partition}`;
    },
  };
}

export type ZnodePaths = ReturnType<typeof znodePaths>;

function childOf(parent: string, name: string): string {
  assert(isSegment(name), `a znode below ${parent} is called "${name}"`);
  return `${parent}/${name}`;
}
