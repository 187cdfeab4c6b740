import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../client/client.ts';
import { causesIn, findingOf } from './cluster-findings.ts';

/**
 * A cluster whose nodes have the zones in `letters`. Each of `placed` has the node numbers of one
 * partition.
 */
function clusterOf(
  letters: string,
  placed: readonly string[],
  changes: Partial<Cluster> = {},
  minInSync = 2,
): Cluster {
  const about = { version: '1', live: true, draining: false, leads: 1, replicas: 3 };
  const nodes = [...letters].map((zone, index) => {
    return {
      name: `n${index + 1}`,
      address: `https://10.0.0.${index + 1}:7470`,
      ...about,
      ...(zone !== '-' && { zone }),
    };
  });
  const partitions = placed.map((numbers, partition) => {
    const replicas = [...numbers].map((number) => ({ node: `n${number}`, inSync: true }));
    return {
      partition,
      leader: replicas[0]!.node,
      leaderEpoch: 1,
      minInSync,
      highWatermark: 0,
      logEnd: 0,
      replicas,
    };
  });
  return {
    id: 'c',
    coordinator: 'zookeeper',
    coordinatorReachable: true,
    copies: placed[0]!.length,
    partitionCount: placed.length - 1,
    underReplicated: 0,
    nodes,
    partitions,
    storage: { kind: 'sqlite', bytes: 0, full: false, durability: {} },
    ...changes,
  };
}

const textOf = (cluster: Cluster) =>
  causesIn(cluster)
    .map(findingOf)
    .filter(({ kind }) => kind === 'zones')
    .map(({ text }) => text)
    .join('\n');

const crowded = ['145', '245', '123'];
const stops = 'Losing zone c would stop 1 partition and the catalog.';

test('a cluster without zones has no finding, nor has one whose replicas survive any zone', () => {
  assert.is(textOf(clusterOf('-----', crowded)), '');
  assert.is(textOf(clusterOf('abccc', ['123', '124', '125'])), '');
  assert.is(textOf(clusterOf('aab', ['123', '123'], {}, 1)), '');
});

test('a layout that cannot survive a zone is named with its cure, or with the thing that it waits for', () => {
  const moving = clusterOf('abdcc', crowded);
  assert.is(textOf(moving), `${stops} Replicas are moving to other zones.`);
  const nodes = moving.nodes.map((node) => ({ ...node, live: node.name !== 'n3' }));
  assert.is(textOf({ ...moving, nodes }), `${stops} Replicas move to other zones when n3 is back.`);
  const partitions = moving.partitions.map((one) => ({
    ...one,
    replicas: one.replicas.map((replica) => ({ ...replica, inSync: replica.node !== 'n3' })),
  }));
  assert.is(
    textOf({ ...moving, partitions }),
    `${stops} Replicas move to other zones when all are in sync.`,
  );
  assert.match(
    textOf(clusterOf('aab', ['123', '123'])),
    /zone a would stop .* Run nodes in three zones, not in 2\.$/,
  );
  assert.match(
    textOf(clusterOf('abc', ['123', '123'], {}, 3)),
    /Add nodes to the smaller zones\.$/,
  );
  assert.is(
    textOf(clusterOf('abc', ['1', '2', '2'], {}, 1)),
    'Losing zone b would stop 2 partitions. Losing a would stop some too. Raise --copies to 3 in the cluster settings.',
  );
});

test('the new replica of a move protects its partition only once it is in sync', () => {
  const cluster = clusterOf('aabc', ['134', '1234']);
  const [catalog, moving] = cluster.partitions;
  const withArrival = (inSync: boolean) => {
    const replicas = moving!.replicas.with(3, { node: 'n4', inSync });
    return textOf({
      ...cluster,
      partitions: [catalog!, { ...moving!, replicas, target: ['n1', 'n3', 'n4'] }],
    });
  };
  assert.match(withArrival(false), 'Losing zone a would stop 1 partition.');
  assert.is(withArrival(true), '');
});

test('nodes without a zone are named once another node has one', () => {
  assert.match(
    textOf(clusterOf('a--', ['123'])),
    /^n2 and n3 have no zone\. .* Start every node with --zone\.$/,
  );
});

test('a zone whose machines run most ZooKeeper servers is named, unless their zones are unknown', () => {
  const withServers = (...addresses: (string | undefined)[]) => {
    const coordinatorServers = addresses.map((address) => ({
      ...(address && { address }),
      up: true,
    }));
    return textOf(clusterOf('aabc', ['134'], { coordinatorServers }));
  };
  assert.is(
    withServers('10.0.0.1:2181', '10.0.0.2:2181', '10.0.0.3:2181'),
    'Losing zone a would stop ZooKeeper. The zone has 2 of its 3 servers. Spread the servers over three zones.',
  );
  assert.is(withServers('10.0.0.1:2181', '10.0.0.3:2181', '10.0.0.4:2181'), '');
  assert.is(withServers('zk1:2181', 'zk2:2181', 'zk3:2181'), '');
  assert.is(withServers(undefined, undefined, undefined), '');
});

test.run();
