// Two teams share a closed broker. The shop makes one mistake after another, and the lab must
// notice none of them.
import type { IConnectPacket } from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type EntryNode, grantPath, Person, signUp } from '../permissions/people.ts';
import { withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { numbers, withMqttNode } from './mqtt-node.ts';
import { PacketClient } from './packet-client.ts';

const quotaExceeded = 0x97;
const stays = (clientId: string) => ({
  clientId,
  clean: false,
  properties: { sessionExpiryInterval: 600 },
});
const picture = Buffer.alloc(200_000);
const allPermissions = { rights: ['publish', 'consume', 'admin'] };

/** A broker, and an admin's REST calls. In a cluster, each connection goes to the next node. */
type Broker = Parameters<typeof signUp>[0];

interface Teams {
  readonly broker: Broker;
  /** Eva and Leo are the shop, and Ben is the lab. */
  readonly eva: Person;
  readonly leo: Person;
  readonly ben: Person;
}

async function subscribed(person: Person, filter: string, options: Partial<IConnectPacket> = {}) {
  const client = await person.connect(options);
  assert.is(await client.subscribe(filter), 1, filter);
  return client;
}

const usedBy = async (person: Person) => (await person.call('GET', '/users/me')).body.used;

/** The shop's mistakes. Each is left in force for the later ones. */
const mistakes: Record<string, (teams: Teams) => Promise<void>> = {
  async 'slow readers of large retained messages'({ eva }) {
    const camera = await eva.connect();
    for (const n of numbers(10)) {
      assert.is(await camera.publish(`shop.cam/${n}`, picture, { retain: true }), 0);
    }
    for (const _ of numbers(20)) {
      (await subscribed(eva, 'shop.cam/#')).socket.pause();
    }
  },

  async 'a huge SUBSCRIBE'({ eva }) {
    const client = await eva.connect();
    const subscriptions = numbers(10_000).map(
      (n) => ({ topic: `shop.cam/device/${n}`, qos: 0 }) as const,
    );
    client.send({ cmd: 'subscribe', messageId: 1, subscriptions });
  },

  async 'forgotten groups'({ broker, eva }) {
    await broker.call('PATCH', '/users/eva', { maxQueues: (await usedBy(eva)).maxQueues + 3 });
    const codes = [];
    for (const pod of numbers(4)) {
      const client = await eva.connect(stays(`pod${pod}`));
      codes.push(await client.subscribe(`$share/pod${pod}/+/status`));
      await client.disconnect();
    }
    assert.equal(codes, [1, 1, 1, quotaExceeded]);
  },

  async 'a full quota with a will'({ broker, eva }) {
    const device = {
      ...stays('gate'),
      will: { topic: 'shop.cam/gate', payload: Buffer.from('offline'), qos: 1 },
    } as const;
    const first = await eva.connect(device);
    const watcher = await subscribed(eva, 'shop.cam/gate');
    await broker.call('PATCH', '/users/eva', { maxBytes: 1_000_000 });
    await waitUntil(
      'the quota is full',
      async () => (await first.publish('shop.cam/x', '')) === quotaExceeded,
    );
    first.socket.destroy();
    assert.equal(await watcher.payloads(1), ['offline']);
    assert.is((await eva.connect(device)).connack.reasonCode, 0);
  },

  async 'one bridge for both teams'({ broker, ben }) {
    const user = await signUp(broker, 'bridge');
    for (const prefix of ['shop.*', 'lab.*']) {
      await broker.call('PUT', grantPath('bridge', prefix), allPermissions);
    }
    await ben.call('POST', '/topics', { name: 'lab.bridged' });
    const bridge = await user.connect({ protocolVersion: 4 });
    const reader = await subscribed(ben, 'lab.bridged/t');
    bridge.send(bridge.message('shop.cam/t', 'waits'));
    for (const n of numbers(30)) {
      await bridge.publish('lab.bridged/t', n);
    }
    assert.equal(await reader.payloads(30), numbers(30));
  },

  async 'a stopped $share consumer'({ broker, leo, ben }) {
    await ben.call('POST', '/topics', { name: 'lab.cam' });
    await ben.call('PUT', grantPath('leo', 'lab.cam'), { rights: ['consume'] });
    await broker.call('PATCH', '/users/leo', { maxBytes: 300_000 });
    await (await subscribed(leo, '$share/stopped/lab.cam/#', stays('stopped'))).disconnect();
    const camera = await ben.connect();
    await waitUntil('the group drops messages', async () => {
      assert.is(await camera.publish('lab.cam/door', picture), 0);
      await usedBy(leo);
      return (
        (await leo.call('GET', '/subscriptions?prefix=stopped')).body.subscriptions[0].counts
          .dropped > 2
      );
    });
  },

  async 'publishing without permission'({ eva }) {
    await (await eva.connect({ protocolVersion: 4, clientId: 'lamp' })).publish(
      'lab.sensors/data',
      'forged',
    );
    assert.match(
      JSON.stringify((await eva.call('GET', '/stats')).body.node.droppedPublishes),
      'lab.sensors/data',
    );
  },

  async "joining the lab's group"({ eva }) {
    await subscribed(eva, '$share/workers/+/data');
  },

  async 'a leaver'({ broker, leo }) {
    await subscribed(leo, '$share/left/#');
    await subscribed(leo, '#', stays('logger'));
    await broker.call('DELETE', grantPath('leo', 'shop.*'));
  },

  async 'a deleted user who has made a group that the lab uses'({ broker, ben }) {
    const temp = await signUp(broker, 'temp');
    await ben.call('PUT', grantPath('temp', 'lab.bridged'), { rights: ['consume'] });
    const share = '$share/common/lab.bridged/#';
    const maker = await subscribed(temp, share, stays('temp'));
    const member = await subscribed(ben, share);
    await broker.call('DELETE', '/users/temp');
    await maker.closed();
    await ben.publish('lab.bridged/t', 'after');
    assert.equal(await member.payloads(1), ['after']);
  },
};

async function makeEachMistake(broker: Broker): Promise<void> {
  await broker.call('PATCH', '/cluster/settings', { closed: true });
  const [eva, leo, ben] = await Promise.all([
    signUp(broker, 'eva'),
    signUp(broker, 'leo'),
    signUp(broker, 'ben'),
  ]);
  for (const { name } of [eva, leo]) {
    await broker.call('PUT', grantPath(name, 'shop.*'), allPermissions);
  }
  await broker.call('PUT', grantPath('ben', 'lab.*'), allPermissions);
  await ben.call('POST', '/topics', { name: 'lab.sensors' });
  await ben.call('POST', '/queues', { name: 'lab.jobs' });
  const sensor = await ben.connect();
  const readers = [
    await subscribed(ben, '+/data'),
    await subscribed(ben, '+/data', stays('recorder')),
    await subscribed(ben, '$share/workers/+/data'),
  ];
  for (const [index, [mistake, make]] of Object.entries(mistakes).entries()) {
    await make({ broker, eva, leo, ben });
    const newcomer = await subscribed(ben, `$share/new${index}/lab.sensors/data`);
    assert.is(await sensor.publish('lab.sensors/data', mistake), 0, mistake);
    for (const reader of [...readers, newcomer]) {
      assert.equal(await reader.payloads(1), [mistake]);
    }
    await newcomer.disconnect();
    await ben.call('POST', '/queues/lab.jobs/messages', { messages: [{ payload: mistake }] });
    const { messages } = (await ben.call('POST', '/queues/lab.jobs/receive', { leaseMs: 600_000 }))
      .body;
    assert.is(messages[0].payload, mistake);
  }
}

test("one team's mistakes stop none of another team's sends, subscriptions and groups, on one node", () =>
  withMqttNode({}, (node) => makeEachMistake(node).finally(() => node.dropClients())));

const clusterTest = testUnless(missingPackage(...zookeeperPackages));

clusterTest(
  "one team's mistakes stop none of another team's sends, subscriptions and groups, on three nodes",
  () =>
    withEmptyCluster(async (rig) => {
      const urls = (await freePorts(3)).map((port) => `mqtt://127.0.0.1:${port}`);
      const nodes = await Promise.all(
        urls.map((url, index) => rig.start(`n${index + 1}`, {}, [url])),
      );
      const { address } = nodes[0]!;
      const logIn = () =>
        Promise.any(nodes.map(({ data }) => adminToken(address, data))).catch(() => '');
      rig.token = await waitUntil('the admin can log in', logIn);
      await rig.settled('n1');
      const clients: PacketClient[] = [];
      const door: EntryNode = {
        url: () => address,
        connect(options = {}) {
          clients.push(
            new PacketClient(urls[clients.length % urls.length]!, options.protocolVersion),
          );
          return clients.at(-1)!.connect(options);
        },
      };
      const admin = new Person(door, 'admin', rig.token);
      const call = async (method: string, path: string, json?: object) => {
        const { ok, body } = await admin.call(method, path, json);
        assert.ok(ok, `${method} ${path}: ${body.detail}`);
        return body;
      };
      try {
        await makeEachMistake({ ...door, call });
      } finally {
        for (const { socket } of clients) {
          socket.destroy();
        }
      }
    }),
);

clusterTest.run();
