import * as assert from 'uvu/assert';
import { withEmptyCluster } from '../../../broker/test/rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { registerUser } from '../../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withTarget } from '../../../broker/webhooks/test/with-target.ts';
import { allowing, hookTo } from '../../../broker/webhooks/test/with-webhook-node.ts';
import { partitionOfTopicMessage } from '../../../proto/log/partition-hash.ts';
import { type Chasqui, connect } from '../client.ts';
import { rejection } from '../test/rejection.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const oneReplica = { expectNodes: 2, copies: 1, minInSync: 1 };
const filter = '*/news';
const spread = 4;
const payloads = [1, 2, 3, 4, 5];

interface Outage {
  /** A new client of the surviving node, which knows nothing of the topic `city` yet. */
  readonly client: Chasqui;
  /** Publishes `payloads` to a partition of the surviving node. */
  publish(): Promise<unknown>;
}

/** Runs two nodes with one replica per partition, and kills n2 after `prepare`. */
function withOutage(
  prepare: (client: Chasqui) => Promise<unknown>,
  body: (outage: Outage) => Promise<void>,
): Promise<void> {
  return withEmptyCluster(async (rig) => {
    rig.settings = allowing;
    const [survivor, victim] = await Promise.all([
      rig.start('n1', oneReplica),
      rig.start('n2', oneReplica),
    ]);
    rig.token = await registerUser(survivor.address);
    const { partitions, partitionCount } = await rig.settled('n1');

    await using owner = await connect({ nodes: survivor.address, token: rig.token });
    await owner.topics.create({ name: 'city', partitions: spread });
    await prepare(owner);
    await victim.kill('SIGKILL');

    const survives = (key: string) =>
      partitions[partitionOfTopicMessage('city', spread, key, partitionCount)]!.leader === 'n1';
    const key = [...'abcdefghijklmnop'].find(survives)!;
    await using client = await connect({ nodes: survivor.address, token: rig.token });
    const publish = () =>
      Promise.all(
        payloads.map((payload) => client.topic('city').publish('news', { key, payload })),
      );
    await body({ client, publish });
  });
}

test('a publisher, a worker and a loop start while some partitions are down, and info fails', () =>
  withOutage(
    (owner) =>
      Promise.all(['work', 'loop'].map((name) => owner.subscriptions.put(name, { filter }))),
    async ({ client, publish }) => {
      await publish();

      const worked: unknown[] = [];
      const worker = client
        .subscription('work')
        .work((message) => void worked.push(message.json()));
      await waitUntil('the worker has all messages', () => worked.length === payloads.length);
      await worker.stop();
      assert.equal(worked, payloads);

      for await (const message of client.subscription('loop').receive()) {
        assert.is(message.json(), payloads[0]);
        break;
      }

      const { code } = await rejection(client.subscriptions.info('work', { timeoutMs: 5_000 }));
      assert.ok(['partition_unavailable', 'timed_out'].includes(code), code);
    },
  ));

test('webhooks push while some partitions are down', () =>
  withTarget((target) =>
    withOutage(
      // The id of a subscription picks the partition of its pusher, so some start on each node.
      async (owner) => {
        for (let index = 0; index < spread; index++) {
          await owner.subscriptions.put(`hook-${index}`, { filter, ...hookTo(target) });
        }
      },
      async ({ publish }) => {
        await publish();
        await target.received(spread * payloads.length);
      },
    ),
  ));

test.run();
