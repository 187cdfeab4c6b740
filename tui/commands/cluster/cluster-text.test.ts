import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../client/client.ts';
import { clusterStatusText, shouldListPartition } from './cluster-text.ts';

const node = {
  address: 'http://127.0.0.1:7470',
  version: '1',
  startedAt: '2026-01-01T00:00:00.000Z',
  leads: 1,
};
const living = { ...node, replicas: 3, live: true, draining: false };
const sound = { leaderEpoch: 1, minInSync: 2, highWatermark: 5, logEnd: 5 };
const replicaOn = (name: string, inSync: boolean, lag?: number) => ({
  node: name,
  inSync,
  ...(lag !== undefined && { lag }),
});

const cluster: Cluster = {
  id: 'c',
  coordinator: 'zookeeper',
  coordinatorReachable: true,
  controller: 'n1',
  partitionCount: 2,
  underReplicated: 2,
  refusingSends: 1,
  nodes: [
    { name: 'n1', ...living },
    { name: 'n2', ...living, draining: true, freeBytes: 3 * 1024 ** 3 },
    { name: 'n3', address: '', version: '', live: false, draining: false, leads: 0, replicas: 2 },
  ],
  partitions: [
    {
      partition: 0,
      leader: 'n1',
      ...sound,
      replicas: [replicaOn('n1', true, 0), replicaOn('n2', true, 0)],
    },
    {
      partition: 1,
      leader: 'n2',
      ...sound,
      replicas: [replicaOn('n2', true, 0), replicaOn('n3', false, 7)],
      target: ['n1', 'n2'],
    },
    { partition: 2, leader: '', ...sound, replicas: [replicaOn('n3', true)] },
  ],
  storage: { kind: 'sqlite', bytes: 1024, full: false, durability: { synchronous: 'FULL' } },
};

test('the status lists unhealthy and moving partitions, and counts the rest', () => {
  const lines = clusterStatusText(cluster, shouldListPartition).split('\n');
  assert.equal(lines, [
    'cluster      c',
    'coordinator  zookeeper',
    'controller   n1',
    'node n1      http://127.0.0.1:7470, version 1, since 2026-01-01T00:00:00.000Z, leads 1 of 3 partitions, free space unknown',
    'node n2      http://127.0.0.1:7470, version 1, since 2026-01-01T00:00:00.000Z, leads 1 of 3 partitions, 3.0 GiB free, drains',
    'node n3      down: it does not respond, leads 0 of 2 partitions',
    'partitions   2 and the catalog; 2 are missing a replica or a leader, 1 refuse sends for lack of replicas or disk space, 1 without a leader, 1 on the move',
    'moves        unknown while a partition has no leader',
    'moved away   unknown on n1, n2 and n3',
    'drain of n2  2 partitions left; too few nodes can take the replicas while n3 is down',
    'partition 1  n2 leads in 1; n2, n3 (7 behind), moves from n3 to n1',
    'partition 2  no leader; n3',
    'storage      sqlite, 1.0 KiB used, free space unknown',
    'synchronous  FULL',
  ]);
});

test('the status lists a partition that has fewer replicas than the cluster asks for', () => {
  const shown = clusterStatusText({ ...cluster, copies: 3 }, shouldListPartition);
  assert.match(shown, /^partition 0 {2}n1 leads in 1; n1, n2; 2 of 3 replicas$/m);
});

test('the status can list every partition, and shows an unreachable coordinator', () => {
  const shown = clusterStatusText({ ...cluster, coordinatorReachable: false }, () => true);
  assert.match(shown, /^partition 0 {2}n1 leads in 1; n1, n2$/m);
  assert.match(shown, /^coordinator {2}zookeeper, not reachable: /m);
});

test('during an upgrade the status names the nodes that the next feature level waits for', () => {
  const [n1, n2, down] = cluster.nodes;
  const nodes = [{ ...n1!, featureLevel: 2 }, { ...n2!, featureLevel: 1 }, down!];
  const textAt = (featureLevel: number) =>
    clusterStatusText({ ...cluster, nodes, featureLevel }, shouldListPartition);
  assert.match(textAt(1), /^features +level 1; level 2 waits for n2, n3$/m);
  assert.match(textAt(2), /^features +level 2$/m);
});

type Replica = Cluster['partitions'][number]['replicas'][number];

/** The status with one partition for each new replica, which moves from n2 to n3. */
function textOfMoves(...arriving: Partial<Replica>[]): string {
  const partitions = arriving.map((replica, partition) => ({
    partition,
    leader: 'n1',
    ...sound,
    replicas: [
      replicaOn('n1', true),
      replicaOn('n2', true),
      { ...replicaOn('n3', false), ...replica },
    ],
    target: ['n1', 'n3'],
  }));
  const nodes = cluster.nodes.map(({ name }) => ({ name, ...living }));
  return clusterStatusText(
    { ...cluster, nodes, copies: 2, refusingSends: 0, partitions },
    shouldListPartition,
  );
}

const catchUp = { remainingBytes: 2 ** 20, totalBytes: 2 ** 23, stalledMs: 0 };

test('the status shows how much each move has left, and calls no replica of a healthy move missing', () => {
  const shown = textOfMoves({ catchUp }, { catchUp });
  assert.match(shown, 'all have a leader and their replicas, 2 on the move');
  assert.match(shown, /^moves +2 open, 2.0 MiB left$/m);
  assert.match(shown, 'n1, n2, n3 (1.0 MiB of 8.0 MiB left), moves from n2 to n3');
  assert.match(
    textOfMoves({ catchUp: { ...catchUp, stalledMs: 180_000 } }),
    'left, stalled for 3m)',
  );
  assert.match(textOfMoves({ inSync: true }), /^moves +1 open, all copied$/m);
  assert.match(textOfMoves(), /^moves +none open$/m);
});

test('the progress that a leader does not report is unknown, also in the sum', () => {
  const shown = textOfMoves({ catchUp }, { lag: 9 }, { catchUp: { stalledMs: 0 } });
  assert.match(shown, /^moves +3 open, progress unknown$/m);
  assert.match(shown, /n3 \(9 behind\).*\n.*n3 \(not in sync\)/);
});

test('the status says that no moved replica is kept only if every node reports that', () => {
  const lineOf = (...counts: number[]) => {
    const nodes = cluster.nodes.map((node, index) =>
      index < counts.length ? { ...node, movedReplicas: counts[index]! } : node,
    );
    return /^moved away +(.*)/m.exec(
      clusterStatusText({ ...cluster, nodes }, shouldListPartition),
    )![1];
  };
  assert.is(lineOf(0, 0, 0), 'no node keeps a moved replica');
  assert.is(lineOf(0, 0), 'unknown on n3');
  assert.is(lineOf(2, 1), '3 moved replicas not deleted yet: 2 on n1 and 1 on n2; unknown on n3');
});

test.run();
