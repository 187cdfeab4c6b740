import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SimulatedCluster } from './simulated-cluster.ts';

/**
 * Two nodes with a replication factor of 1. n2 is down, and held two partitions with three messages
 * each. One was revived.
 */
async function afterRevival() {
  const cluster = await SimulatedCluster.found({
    nodes: 2,
    latecomers: 0,
    copies: 1,
    minInSync: 1,
    partitions: 4,
  });
  const ofN2 = [...cluster.coordinator.now.records].filter(
    ([, { record }]) => record.leader === 'n2',
  );
  const [revived = 0, spared = 0] = ofN2.map(([partition]) => partition);
  await cluster.send(revived, 3);
  await cluster.send(spared, 3);
  await cluster.kill('n2');
  await cluster.recover(['n1'], { partitions: [revived] });
  await cluster.passMs(2_000);
  await cluster.send(revived, 1);
  const kept: (readonly number[])[] = [];
  cluster.node('n2').keepAside = async (partitions) => `file ${kept.push(partitions)}`;
  const expectBoth = async () => {
    await cluster.serve('n1', 'n2');
    assert.equal(
      [await cluster.readyIn(revived), await cluster.readyIn(spared), kept],
      [1, 3, [[revived]]],
    );
  };
  return { cluster, revived, expectBoth };
}

test('a node that missed a revival keeps only that replica aside, once, and serves its other partitions', async () => {
  const { cluster, expectBoth } = await afterRevival();
  await expectBoth();
  await cluster.kill('n2');
  await expectBoth();
});

test('a node that missed a revival brings its other partitions into the next recovery', async () => {
  const { cluster, expectBoth } = await afterRevival();
  cluster.emptyCoordinator();
  const { missing, partitions } = await cluster.recover(['n1', 'n2']);
  assert.equal([missing, partitions.filter(({ isEmpty }) => isEmpty)], [[], []]);
  await expectBoth();
});

test('a node that cannot write its old replica into a file deletes nothing, says why, and goes on once it can', async () => {
  const { cluster, revived, expectBoth } = await afterRevival();
  const node = cluster.node('n2');
  const { keepAside } = node;
  const entries = node.disk.log(revived).length;
  node.keepAside = () => Promise.reject(new Error('The disk is full'));
  await cluster.passMs(15_000, ['n2']);
  assert.match(
    cluster.reasonOf('n2'),
    /old replicas of revived partitions \(\d\).* The disk is full\. The node keeps retrying/,
  );
  assert.is(node.disk.log(revived).length, entries);
  node.keepAside = keepAside;
  await expectBoth();
});

test.run();
