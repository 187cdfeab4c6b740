import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { levelFence } from '../../coordinator/zookeeper/znode-paths.ts';
import { mqttLogin } from '../faults/cluster/cluster-client.ts';
import type { ServedNode } from '../faults/cluster/served-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { attemptAfterTemporaryNack, useQueue, useTopic } from './forwarded-calls.ts';
import { type Operator, operateUnderLoad, type ThreeNodes } from './operator.ts';
import { unpackRelease } from './releases.ts';

const test = testUnless(missingPackage(...zookeeperPackages));
const firstRelease = unpackRelease('1e71801');

/**
 * Sends a message to itself through a persistent MQTT session. Resolves with the payload, or the
 * reason of a refusal.
 */
async function tryMqtt({ name, mqttAddress }: ServedNode): Promise<string> {
  const client = new PacketClient(mqttAddress!);
  try {
    const { connack } = await client.connect({
      ...mqttLogin,
      clientId: name,
      properties: { sessionExpiryInterval: 60 },
    });
    if (connack.reasonCode !== 0) {
      return connack.properties?.reasonString ?? '';
    }
    await client.subscribe(`upgraded/${name}`);
    await client.publish(`upgraded/${name}`, 'served');
    return (await client.payloads(1))[0]!;
  } finally {
    client.socket.destroy();
  }
}

async function upgradeFirstRelease(operator: Operator, [n1, n2, n3]: ThreeNodes): Promise<void> {
  // A new node forwards to old leaders.
  await operator.restart(n1, 'new');
  await operator.whileDrained(n1, async () => {
    await operator.use(n1, useQueue);
    await operator.use(n1, useTopic);
    assert.is(
      await operator.use(n1, attemptAfterTemporaryNack),
      2,
      'an old leader counts the attempt',
    );
  });
  assert.match(await operator.describeQueue(n1), /upgrade_needed.*at level 1: n2 .*, n3 /);

  // At level 1 a node can go back.
  await operator.restart(n1, firstRelease);
  await operator.restart(n1, 'new');

  // An old node forwards to new leaders, and applies their entries.
  await operator.restart(n2, 'new');
  await operator.whileDrained(n3, async () => {
    await operator.use(n3, useQueue);
    await operator.use(n3, useTopic);
    assert.is(await operator.use(n1, attemptAfterTemporaryNack), 1);
  });
  await operator.letLead(n3);
  for (const node of [n1, n2]) {
    assert.match(await tryMqtt(node), 'MQTT starts when every node');
  }

  await n3.stop();
  assert.match(await operator.describeQueue(n2), /upgrade_needed.*n3 is down/);
  await operator.restart(n3, 'new');
  await operator.until(
    'the level rises',
    n3,
    ({ featureLevel }) => featureLevel === supportedFeatureLevel,
  );
  assert.is(await operator.describeQueue(n3), 'accepted');
  for (const node of [n1, n2, n3]) {
    await waitUntil('MQTT serves', async () => (await tryMqtt(node)) === 'served');
  }

  // From now on the old release is refused, and leaves the store usable.
  await operator.tryTooOld(n3, firstRelease, levelFence);
}

test('three nodes of the first release are upgraded one by one under load, and no confirmed message is lost', async () => {
  await operateUnderLoad(
    { release: firstRelease, mqtt: false, refusal: levelFence },
    upgradeFirstRelease,
  );
});

test.run();
