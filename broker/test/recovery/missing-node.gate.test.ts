import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SimulatedCluster } from './simulated-cluster.ts';

const shape = { nodes: 4, latecomers: 1, copies: 3, minInSync: 2, partitions: 2 };

/**
 * Lets the cluster settle. Returns the replication factor, the nodes listed as down, and the metric
 * of all nodes.
 */
async function healthOf(cluster: SimulatedCluster, ...running: string[]) {
  await cluster.passMs(5_000, running);
  const { copies, nodes } = await cluster.at('n1', (router) => router.cluster(cluster.world.actor));
  const lacking = running.reduce(
    (sum, name) => sum + cluster.node(name).runtime!.stats.underReplicated,
    0,
  );
  return { copies, down: nodes.filter(({ live }) => !live).map(({ name }) => name), lacking };
}

const withoutN3 = { copies: 3, down: ['n3'], lacking: 3 };
const healthy = (copies: number) => ({ copies, down: [], lacking: 0 });

const drain = (cluster: SimulatedCluster, node: string, isDraining = true) =>
  cluster.at('n1', (router) => router.setDraining(cluster.world.actor, node, isDraining));

async function recoverWithoutN3(cluster: SimulatedCluster): Promise<void> {
  await cluster.kill('n3');
  cluster.emptyCoordinator();
  await cluster.recover(['n1', 'n2']);
}

test('a node that was missing at a recovery stays missing over the next one, until another node has its replicas', async () => {
  const cluster = await SimulatedCluster.found(shape);
  for (const recovery of ['first', 'second']) {
    await recoverWithoutN3(cluster);
    assert.equal(await healthOf(cluster, 'n1', 'n2'), withoutN3, recovery);
  }
  assert.equal(await healthOf(cluster, 'n1', 'n2', 'n4'), healthy(3));
  await cluster.kill('n2');
  assert.equal((await healthOf(cluster, 'n1', 'n4')).down, ['n2']);
});

test('draining a missing node ends the lack of replicas, and cancelling the drain brings it back', async () => {
  for (const lose of [recoverWithoutN3, (cluster: SimulatedCluster) => cluster.kill('n3')]) {
    const cluster = await SimulatedCluster.found(shape);
    await lose(cluster);
    assert.equal(await healthOf(cluster, 'n1', 'n2'), withoutN3);
    await drain(cluster, 'n3');
    assert.equal(await healthOf(cluster, 'n1', 'n2'), healthy(2));
    await drain(cluster, 'n3', false);
    assert.equal(await healthOf(cluster, 'n1', 'n2'), withoutN3);
    assert.is(await drain(cluster, 'n9').catch(({ code }) => code), 'node_not_found');
  }
});

test('replicas stay missing when one new node has replaced two lost ones', async () => {
  const cluster = await SimulatedCluster.found(shape);
  await cluster.kill('n2', 'n3');
  await cluster.passMs(20_000, ['n4']);
  assert.equal(await healthOf(cluster, 'n1', 'n4'), { copies: 3, down: ['n2', 'n3'], lacking: 3 });
});

test('a drained node that has the only replica of a partition keeps it', async () => {
  const cluster = await SimulatedCluster.found({
    nodes: 2,
    latecomers: 0,
    copies: 1,
    minInSync: 1,
    partitions: 2,
  });
  await cluster.send(1, 3);
  await cluster.kill('n2');
  await drain(cluster, 'n2');
  assert.equal((await healthOf(cluster, 'n1')).down, ['n2']);
  await cluster.serve('n1', 'n2');
  assert.is(await cluster.readyIn(1), 3);
});

test('a cluster that never had as many nodes as replicas lacks none', async () => {
  const cluster = await SimulatedCluster.found({ ...shape, latecomers: 2 });
  assert.equal(await healthOf(cluster, 'n1', 'n2'), healthy(2));
  cluster.emptyCoordinator();
  await cluster.recover(['n1', 'n2']);
  assert.equal(await healthOf(cluster, 'n1', 'n2'), healthy(2));
});

test.run();
