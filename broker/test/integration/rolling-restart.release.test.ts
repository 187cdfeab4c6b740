import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/connect.ts';
import { type ClusterRig, withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { untilOnSocket } from '../rig/network/until-on-socket.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const queues = ['orders', 'invoices', 'parcels', 'letters'];

/** Moves each queue to another leader and waits until it serves. */
async function moveLeaders(rig: ClusterRig): Promise<void> {
  const { address, data } = rig.nodes.get('n1')!;
  await using admin = await connect({ nodes: address, token: await adminToken(address, data) });
  for (const name of queues) {
    const { partition } = await admin.queues.info(name);
    const { leader, replicas } = (await admin.cluster()).partitions[partition]!;
    const { node } = replicas.find((replica) => replica.node !== leader)!;
    await admin.moveLeader(partition, node);
    await waitUntil(
      `${node} leads ${name}`,
      async () => (await rig.map(node)).partitions[partition]!.leader === node,
    );
  }
}

/** Restarts the nodes one by one, each once all replicas are in sync. */
async function restartAll(rig: ClusterRig): Promise<void> {
  for (const name of ['n1', 'n2', 'n3']) {
    assert.is((await rig.nodes.get(name)!.kill('SIGTERM')).code, 0);
    await rig.start(name);
    await rig.settled(name);
  }
}

test('leaders that are moved and a rolling restart under load fail no call of an SDK client, and give no message twice', () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()].map(({ address }) => address);
    await using chasqui = await connect({ nodes, token: rig.token });
    for (const name of queues) {
      await chasqui.queues.create({ name });
    }
    const sent: string[] = [];
    const got: string[] = [];
    const again: string[] = [];
    const errors: unknown[] = [];
    const stop = new AbortController();
    const work = queues.map((name) =>
      chasqui.queue(name).work(
        async (message) => {
          const text = message.json() as string;
          if (message.attempt > 1) {
            again.push(text);
          }
          got.push(text);
        },
        { concurrency: 4, signal: stop.signal, onError: (error) => errors.push(error) },
      ),
    );
    let isOver = false;
    const senders = queues.map(async (name) => {
      for (let i = 0; !isOver; i++) {
        const text = `${name}-${i}`;
        await chasqui.queue(name).send({ payload: text });
        sent.push(text);
      }
    });
    await untilOnSocket(() => sent.length, 50);
    await moveLeaders(rig);
    await restartAll(rig);
    isOver = true;
    await Promise.all(senders);
    await waitUntil('every message has come', () => got.length >= sent.length);
    stop.abort();
    await Promise.all(work);
    assert.equal(errors, []);
    assert.equal(again, []);
    assert.equal(got.sort(), sent.sort());
    assert.ok(sent.length > 100, 'there was load');
  }));

test.run();
