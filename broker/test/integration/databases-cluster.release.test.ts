import { randomBytes } from 'node:crypto';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { connect } from '../../../tui/client/client.ts';
import { type ClusterRig, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { mariadbPackages, withMariadb } from '../rig/databases/with-mysql.ts';
import { postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';

const test = testUnless(
  missingPackage(...postgresPackages, ...mariadbPackages, ...zookeeperPackages),
);
const payloads = Array.from({ length: 4 }, () => randomBytes(limits.payloadBytesMax));

/**
 * Sends the largest messages while one node is down. It catches up, and the two databases deliver
 * them.
 */
async function passLargestMessages(
  rig: ClusterRig,
  stores: Record<string, string | undefined>,
): Promise<void> {
  const names = Object.keys(stores);
  const start = (name: string) => {
    rig.settings = stores[name] === undefined ? {} : { store: stores[name] };
    return rig.start(name);
  };
  await Promise.all(names.map(start));
  rig.token = await registerUser(rig.nodes.get('n1')!.address);
  await rig.settled('n1');
  const nodes = [...rig.nodes.values()].map(({ address }) => address);
  await using chasqui = await connect({ nodes, token: rig.token, timeoutMs: 120_000 });
  await chasqui.queues.create({ name: 'large' });
  await chasqui.topics.create({ name: 'lists' });
  const queue = chasqui.queue('large');
  await rig.nodes.get('n3')!.kill('SIGTERM');
  await queue.send(payloads.map((payload) => ({ payload })));
  for (const payload of payloads) {
    await chasqui.topic('lists').publish('devices', { payload });
  }
  await start('n3');
  await rig.settled('n3');
  for (const name of names) {
    const newest = await rig.call(name, 'GET', '/v1/topics/lists/messages?order=newest');
    assert.ok(
      newest.body.messages[0].payloadBase64 === payloads.at(-1)!.toString('base64'),
      `browsed at ${name}`,
    );
  }
  await rig.nodes.get('n1')!.kill('SIGTERM');
  for (const payload of payloads) {
    const [message] = await queue.receiveBatch({ max: 1, waitMs: 60_000 });
    assert.ok(payload.equals(message!.bytes()));
    await message!.ack();
  }
}

test('nodes on SQLite, PostgreSQL and MariaDB replicate and deliver the largest messages', () =>
  withPostgres((postgres) =>
    withMariadb(async (mariadb) => {
      const n2 = postgres.url(await postgres.createDatabase());
      const n3 = mariadb.url(await mariadb.createDatabase());
      await withEmptyCluster((rig) => passLargestMessages(rig, { n1: undefined, n2, n3 }));
    }),
  ));

test.run();
