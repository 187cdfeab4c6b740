import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SimulatedCluster } from './simulated-cluster.ts';

test('backups from before a recovery are restored with the same coordinator, as their nodes advise', async () => {
  const nodes = ['n1', 'n2', 'n3'];
  const cluster = await SimulatedCluster.found({
    nodes: 3,
    latecomers: 0,
    copies: 3,
    minInSync: 2,
    partitions: 1,
  });
  await cluster.send(1, 3);
  const restore = await cluster.backUp();
  cluster.emptyCoordinator();
  await cluster.recover(nodes);
  await cluster.serve(...nodes);
  await cluster.send(1, 2);
  await restore();
  assert.match(
    await cluster.recover([]).catch(({ message }) => message),
    'No node of the cluster at /chasqui runs. Start its nodes',
  );
  await cluster.passMs(2_000, nodes);
  assert.match(
    cluster.reasonOf('n1'),
    'To restore the whole cluster, start all nodes and run chasqui cluster recover',
  );
  await cluster.recover(nodes);
  await cluster.serve(...nodes);
  assert.is(await cluster.readyIn(1), 3);
});

test('backups from before a revival bring the revived partition back', async () => {
  const nodes = ['n1', 'n2'];
  const cluster = await SimulatedCluster.found({
    nodes: 2,
    latecomers: 0,
    copies: 1,
    minInSync: 1,
    partitions: 1,
  });
  await cluster.send(1, 3);
  const restore = await cluster.backUp();
  await cluster.kill('n2');
  await cluster.recover(['n1']);
  await cluster.serve('n1');
  await restore();
  await cluster.passMs(2_000, nodes);
  await cluster.recover(nodes);
  await cluster.serve(...nodes);
  assert.is(await cluster.readyIn(1), 3);
});

test.run();
