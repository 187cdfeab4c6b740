import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokerError } from '../../core/broker-error.ts';
import { SimulatedCluster } from './simulated-cluster.ts';

const names = ['n1', 'n2', 'n3'];
const oneReplica = { nodes: 3, latecomers: 0, copies: 1, minInSync: 1, partitions: 2 };

const raise = (cluster: SimulatedCluster, copies: number, admin = true) =>
  cluster.at('n1', (router) => router.updateSettings({ user: 'simulated', admin }, { copies }));

const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => 'none',
    ({ code, message }: BrokerError) => `${code}: ${message}`,
  );

/**
 * The replication factor and the minimum of each partition, and of the cluster as each of these
 * nodes reports them.
 */
async function replicationOf(cluster: SimulatedCluster, running = names): Promise<string[]> {
  await cluster.passMs(5_000, running);
  const records = [...cluster.coordinator.now.records.values()];
  const found = records.map(({ record }) => `${record.minInSync} of ${record.replicas.length}`);
  for (const name of running) {
    const { copies, minInSync } = await cluster.at(name, (router) =>
      router.settings(cluster.world.actor),
    );
    found.push(`${minInSync} of ${copies}`);
  }
  return [...new Set(found)];
}

test('only an admin raises the replication factor, never beyond the usable nodes, and nobody lowers it', async () => {
  const cluster = await SimulatedCluster.found(oneReplica);
  assert.match(await refusalOf(raise(cluster, 2, false)), /^forbidden/);
  assert.match(await refusalOf(raise(cluster, 4)), 'copies needs 4 nodes, but only 3 nodes run');
  cluster.coordinator.drain('n3', true);
  await cluster.passMs(500);
  assert.match(await refusalOf(raise(cluster, 3)), 'only 2 nodes run and are not draining');
  cluster.coordinator.drain('n3', false);
  assert.equal(await replicationOf(cluster), ['1 of 1']);
  await raise(cluster, 2);
  assert.equal(await replicationOf(cluster), ['1 of 2']);
  assert.match(await refusalOf(raise(cluster, 1)), 'copies is 2, and cannot be lowered');
  for (const _time of ['first', 'second']) {
    await raise(cluster, 3);
  }
  assert.equal(await replicationOf(cluster), ['2 of 3']);
  const changes = cluster
    .node('n1')
    .runtime!.events.since()
    .events.filter(({ code }) => code === 'settings_changed');
  assert.equal(
    changes.map(({ facts }) => facts.changes),
    ['the replication factor to 2', 'the replication factor to 3 and minInSync to 2'],
  );
});

for (const loss of ['has lost its data', 'was restored from before the raise']) {
  test(`a recovery keeps a raised replication factor when ZooKeeper ${loss}, and needs only two of three stores`, async () => {
    const cluster = await SimulatedCluster.found(oneReplica);
    await cluster.send(1, 5);
    const backup =
      loss === 'has lost its data' ? cluster.coordinator.empty : cluster.coordinator.now;
    await raise(cluster, 3);
    assert.equal(await replicationOf(cluster), ['2 of 3']);
    await cluster.kill(...names);
    cluster.coordinator.restore(backup);
    const { partitions, change } = await cluster.recover(['n1', 'n2']);
    assert.equal([change.cluster.copies, change.cluster.minInSync], [3, 2]);
    if (loss === 'has lost its data') {
      assert.not(partitions.some(({ risk }) => risk));
    }
    await cluster.serve('n1', 'n2');
    assert.is(await cluster.readyIn(1), 5);
  });
}

test('a recovery in the middle of a raise finishes it, although one store has missed it', async () => {
  const cluster = await SimulatedCluster.found({ ...oneReplica, nodes: 4 });
  await cluster.passMs(2_000);
  await cluster.kill('n4');
  await raise(cluster, 3);
  await cluster.passMs(1_000);
  await cluster.kill(...names);
  cluster.emptyCoordinator();
  await cluster.recover([...names, 'n4']);
  assert.equal(await replicationOf(cluster, [...names, 'n4']), ['2 of 3']);
});

test.run();
