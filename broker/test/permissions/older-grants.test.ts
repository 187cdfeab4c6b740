import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type NodeSettings, startNode } from '../../main.ts';
import { MqttNode } from '../mqtt/mqtt-node.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { grantPath, Person, signUp } from './people.ts';

async function withNodeOn(
  data: string,
  settings: Partial<NodeSettings>,
  body: (node: MqttNode) => Promise<void>,
) {
  const running = await startNode(testNodeSettings(data, settings));
  try {
    await body(new MqttNode(running, await adminToken(running.addresses[0]!, data)));
  } finally {
    await running.close();
  }
}

test("at feature level 5 an older grant keeps what it was given for, and loses another owner's namesake", () =>
  withTemporaryDirectory(async (data) => {
    const permissions = { rights: ['admin'] };
    await withNodeOn(data, { maxFeatureLevel: 4 }, async (node) => {
      const ana = await signUp(node, 'ana');
      const ben = await signUp(node, 'ben');
      await signUp(node, 'leo');
      await ben.call('POST', '/topics', { name: 'orders' });
      await ben.call('PUT', grantPath('leo', 'orders'), permissions);
      await node.call('PUT', grantPath('leo', 'later'), permissions);
      for (const name of ['orders', 'later']) {
        await ana.call('POST', '/queues', { name });
      }
      const address = await ben.call('PUT', grantPath('leo', 'orders/#'), { rights: ['publish'] });
      assert.is(address.body.code, 'upgrade_needed');
    });
    // The second start reads the result from a checkpoint.
    for (let start = 0; start < 2; start++) {
      await withNodeOn(data, {}, async (node) => {
        await waitUntil(
          'the level has risen',
          async () => (await node.call('GET', '/cluster')).featureLevel >= 5,
        );
        const leo = await new Person(node, 'leo').logIn();
        const purge = async (path: string) => (await leo.call('POST', `${path}/purge`)).status;
        const paths = ['/topics/orders', '/queues/orders', '/queues/later'];
        assert.equal(await Promise.all(paths.map(purge)), [200, 403, 200]);
      });
    }
  }));

test.run();
