import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterDescription } from '../../runtime/membership/node-description.ts';
import { waitTextsByNode } from '../../runtime/recovery/wait-reason-text.ts';
import { buildClusterView } from './cluster-view.ts';

const gibibyte = 2 ** 30;

/** Three partitions that n1 leads. `free` has the free bytes of live nodes. */
function describedCluster(
  free: Readonly<Record<string, number | undefined>>,
  inSync: readonly string[],
  { isReachable = true, ...reported }: { isReachable?: boolean; lacksReplicas?: boolean } = {},
): ClusterDescription {
  const placement = {
    leaderEpoch: 1,
    replicas: ['n1', 'n2', 'n3'],
    target: undefined,
    inSync,
    minInSync: 2,
    lacksReplicas: false,
  };
  const led = [0, 1, 2].map((partition) => {
    return { partition, ...placement, highWatermark: 1, logEnd: 1, behind: new Map(), ...reported };
  });
  const about = { address: 'http://127.0.0.1:1', version: '1', startedAt: 0, catchUps: new Map() };
  return {
    coordinator: 'zookeeper',
    isReachable,
    peerInfo: { addresses: new Map(), stopped: new Set() },
    controller: 'n1',
    copies: 3,
    featureLevel: 11,
    absent: new Map(),
    waiting: new Map(),
    bridged: [],
    nodes: ['n1', 'n2', 'n3'].map((name) => {
      const description = { ...about, freeBytes: free[name], led: name === 'n1' ? led : [] };
      return { name, isDraining: false, description: name in free ? description : undefined };
    }),
    remembered: () => undefined,
  };
}

/** The partitions that refuse sends. */
function refusing(...given: Parameters<typeof describedCluster>): number[] {
  const { partitions } = buildClusterView(describedCluster(...given), 3, 0);
  return partitions.filter(({ refusesSends }) => refusesSends).map(({ partition }) => partition);
}

test('sends are accepted with one of three replicas down, and refused with two', () => {
  const freeSpace = gibibyte;
  assert.equal(
    refusing({ n1: freeSpace, n2: freeSpace, n3: freeSpace }, ['n1', 'n2', 'n3']),
    [3],
    'the third has no leader',
  );
  assert.equal(refusing({ n1: freeSpace, n2: freeSpace }, ['n1', 'n2']), [3]);
  assert.equal(refusing({ n1: freeSpace }, ['n1', 'n2']), [1, 2, 3]);
});

test('sends are refused where the disks that must have each message are full', () => {
  const all = ['n1', 'n2', 'n3'];
  assert.equal(refusing({ n1: 0, n2: gibibyte, n3: gibibyte }, all), [1, 2, 3]);
  assert.equal(
    refusing({ n1: gibibyte, n2: 0, n3: gibibyte }, all),
    [3],
    'n2 may leave the in-sync set',
  );
  assert.equal(refusing({ n1: gibibyte, n2: 0, n3: 0 }, all), [1, 2, 3]);
  assert.equal(refusing({ n1: undefined, n2: undefined, n3: undefined }, all), [3], 'nobody knows');
});

test('a leader without the coordinator refuses sends if any member is full, because it cannot remove it', () => {
  const described = describedCluster({ n1: gibibyte, n2: 0, n3: gibibyte }, ['n1', 'n2', 'n3']);
  const nodes = described.nodes.map((node) => ({
    ...node,
    description: { ...node.description!, lacksCoordinator: node.name === 'n1' },
  }));

  const { partitions } = buildClusterView({ ...described, nodes }, 3, 0);
  assert.ok(partitions[1]!.refusesSends);
});

test('without the coordinator, one node that is down makes every partition with a replica on it refuse sends', () => {
  const two = { n1: gibibyte, n2: gibibyte };
  const all = ['n1', 'n2', 'n3'];
  assert.equal(refusing(two, all), [3]);
  assert.equal(
    refusing(two, all, { lacksReplicas: true }),
    [1, 2, 3],
    'only the leader lacks the coordinator',
  );
  assert.equal(
    refusing(two, all, { isReachable: false, lacksReplicas: false }),
    [3],
    'only this node lacks it',
  );
});

test('replicas that only the viewing node cannot reach still count for their leader', () => {
  const tooFewReplicasOf = (lacksReplicas: boolean) => {
    const described = describedCluster({ n1: gibibyte }, ['n1', 'n2', 'n3'], { lacksReplicas });
    return buildClusterView({ ...described, bridged: ['n2', 'n3'] }, 1, 0).partitions[1]!
      .tooFewCopies;
  };
  assert.not(tooFewReplicasOf(false));
  assert.ok(tooFewReplicasOf(true), 'the leader cannot reach them either');
});

test('the downtime of a node is no stall, and a node that is down has no progress', () => {
  const catchUps = ['n2', 'n3'].map((node) => ({ node, remainingBytes: 5, stalledMs: 600_000 }));
  const described = describedCluster({ n1: gibibyte, n2: gibibyte }, ['n1']);
  Object.assign(described.nodes[0]!.description!, { catchUps: new Map([[1, catchUps]]) });
  const { partitions } = buildClusterView(described, 2, 2_000);
  assert.equal(partitions[1]!.catchUps, [{ node: 'n2', remainingBytes: 5, stalledMs: 2_000 }]);
});

test('a missing node that waits for an operator is listed with its reason, and is not stopped', () => {
  const missing = ['n4', 'n5', 'n6'];
  const described = {
    ...describedCluster({ n1: gibibyte, n2: gibibyte, n3: gibibyte }, ['n1', 'n2', 'n3']),
    absent: new Map(missing.map((name) => [name, { isDraining: false }])),
    peerInfo: { addresses: new Map(), stopped: new Set(missing) },
    waiting: waitTextsByNode([
      { node: 'n4', reason: 'leftOut' },
      { node: 'n5', reason: 'recovering' },
    ]),
  };
  const [listed, ...others] = buildClusterView(described, 2, 0).nodes.filter(({ live }) => !live);

  assert.equal([listed!.name, listed!.stopped, others], ['n4', undefined, []]);
  assert.match(listed!.waiting!, /^The cluster went on without this store.*storage set-aside/);
});

test.run();
