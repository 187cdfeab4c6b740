// Needs its own process: it moves the machine's clock.
import { mock } from 'node:test';
import type { IConnectPacket } from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clientRowOf } from '../../../proto/shared/diagnosis/client-causes.ts';
import { type BrokerCause, connect } from '../../../tui/client/client.ts';
import { trackedMax } from '../../router/diagnosis/client-symptom-tracker.ts';
import { rememberedMax } from '../../router/mqtt/device-login-history.ts';
import { machineClock } from '../../runtime/time/clock.ts';
import { grantPath } from '../permissions/people.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { admin, type MqttNode, numbers, withMqttNode } from './mqtt-node.ts';
import type { PacketClient } from './packet-client.ts';

let aheadMs = 0;

const { steady, date } = machineClock;
machineClock.steady = () => steady() + aheadMs;
machineClock.date = () => date() + aheadMs;

const scenario = (title: string, body: (node: MqttNode) => Promise<void>) =>
  test(title, () => withMqttNode({ store: 'memory:' }, body));

/** The causes of devices. The moved clock may also look like a pause of the node. */
const causesOf = async (node: MqttNode, actor = admin) =>
  (await node.router.causes(actor, {})).causes.filter(({ kind }) => clientRowOf(kind));

/** The kinds of the causes, each with its number of clients. */
const troubleOf = async (node: MqttNode, actor = admin) =>
  (await causesOf(node, actor)).map(({ kind, facts }) => `${kind} ${facts.clients}`);

/** Moves the clock, and waits until the node has checked its clients. */
async function pass(node: MqttNode, ms: number): Promise<void> {
  aheadMs += ms;
  const { mock: sweeps } = mock.method(node.router.sessions.devices.logins, 'sweep');
  await waitUntil('the clients are checked', () => sweeps.callCount() > 0);
  sweeps.restore();
}

async function fail(node: MqttNode, options: Partial<IConnectPacket>, times = 3): Promise<void> {
  for (const _ of numbers(times)) {
    assert.ok((await node.connect(options)).connack.reasonCode! >= 0x80);
  }
}

async function createToken(node: MqttNode, more = {}) {
  const request = { name: 'meters', pattern: '*', rights: ['publish'], ...more };
  const { id, token } = await node.call('POST', '/tokens', request);
  return { password: Buffer.from(token), revoke: () => node.call('DELETE', `/tokens/${id}`) };
}

const wrong = Buffer.from('a wrong password');
const stays = { clean: false, properties: { sessionExpiryInterval: 3_600 } };

scenario(
  'twelve meters with a revoked token are one cause, until the last one logs in',
  async (node) => {
    const { password, revoke } = await createToken(node, { short: true });
    for (const clientId of numbers(12)) {
      await node.connect({ clientId, password });
    }
    await revoke();
    for (const clientId of numbers(12)) {
      await fail(node, { clientId, password });
    }

    const [cause] = await causesOf(node);
    assert.match(
      cause!.details![0]!,
      /^Device 0 of user admin failed to log in 3 times: .*revoked/,
    );
    assert.match(cause!.advice, 'Give device 0 a valid password or token');
    assert.is(cause!.details!.at(-1), 'This also affects 9 more devices.');
    assert.equal(await troubleOf(node, { user: 'ana', admin: false }), []);

    const next = await createToken(node);
    for (const clientId of numbers(12)) {
      assert.equal(
        (await causesOf(node)).map(({ id }) => id),
        [cause!.id],
      );
      await node.connect({ clientId, password: next.password });
    }
    assert.equal(await troubleOf(node), []);
  },
);

scenario(
  'a device with random ids is known by its old password, until it stops trying',
  async (node) => {
    await node.connect({ clientId: 'first' });
    await node.call('PATCH', '/users/ana', { password: 'another long password' });
    for (const clientId of numbers(3)) {
      assert.equal(await troubleOf(node), []);
      await fail(node, { clientId }, 1);
    }
    assert.equal(await troubleOf(node, { user: 'ana', admin: false }), ['device_logins_fail 3']);

    await pass(node, 60_000);
    assert.equal(await troubleOf(node), []);
  },
);

scenario(
  'a device that fails every 15 minutes stays a cause between its attempts',
  async (node) => {
    await (await node.connect({ clientId: 'meter' })).disconnect();
    for (const _ of numbers(3)) {
      await fail(node, { clientId: 'meter', password: wrong }, 1);
      await pass(node, 900_000);
    }
    assert.equal(await troubleOf(node), ['device_logins_fail 1']);
  },
);

scenario('a node without its memory knows stored sessions and signed tokens', async (node) => {
  const short = await createToken(node, { short: true });
  const signed = await createToken(node, { name: 'signed' });
  const { known } = node.router.sessions.devices;
  mock.method(known, 'add', () => {});
  await (await node.connect({ clientId: 'a', password: short.password, ...stays })).disconnect();
  await (await node.connect({ clientId: 'b', ...stays })).disconnect();
  await short.revoke();
  await signed.revoke();

  await fail(node, { clientId: 'a', password: short.password });
  await fail(node, { clientId: 'b', password: wrong });
  await fail(node, { clientId: 'c', password: signed.password });
  assert.equal(await troubleOf(node), ['device_logins_fail 3']);
  assert.match((await node.router.clients.get(admin, 'ana', 'b')).why.join(), 'log in 3 times');
});

scenario('a device whose will is refused is not told to change its password', async (node) => {
  await node.call('POST', '/topics', { name: 'vault', private: true });
  await fail(node, { clientId: 'lamp', will: { topic: 'vault/door', payload: Buffer.from('1') } });

  const [cause] = await causesOf(node);
  assert.match(cause!.details![0]!, /^Device lamp of user ana failed to log in 3 times: .*vault/);
  assert.is(cause!.advice, 'Correct the settings of device lamp, or the permissions of its user.');
});

scenario('the failed logins of strangers are not even remembered', async (node) => {
  await node.connect({ clientId: 'lamp' });
  const elsewhere = { user: 'ana', client: 'door', from: '192.0.2.1:1', credential: undefined };
  node.router.sessions.devices.recordLogin(elsewhere);

  for (const clientId of ['', 'guess', 'lamp', 'door']) {
    await fail(node, { clientId, password: wrong });
    await fail(node, { clientId, username: 'nobody' });
    await fail(node, { clientId, password: Buffer.from(`cq_${'a'.repeat(44)}`) });
  }
  assert.equal(node.router.clients.symptoms(), []);
});

scenario('dropped publishes are a cause until the permission is granted', async (node) => {
  await node.call('POST', '/topics', { name: 'vault', private: true });
  const lamp = await node.connect({ clientId: 'lamp', protocolVersion: 4 });
  await lamp.publish('vault/door', 'open');
  assert.equal(await troubleOf(node), ['dropped_publishes 1']);

  const { password } = await createToken(node);
  await using ofToken = await connect({ nodes: node.url('http'), token: String(password) });
  assert.equal((await ofToken.why()).causes, []);

  await node.call('PUT', grantPath('ana', 'vault'), { rights: ['publish'] });
  assert.equal(await troubleOf(node), []);
});

scenario('the advice for a drop fits its reason and its reader', async (node) => {
  await node.call('POST', '/topics', { name: 'vault', private: true });
  await node.call('PUT', grantPath('ana', 'vault/door'), { rights: ['consume'] });
  const { password } = await createToken(node, { pattern: 'meters' });
  const adviceFor = async (topic: string, payload: string, login = {}, reader = admin) => {
    aheadMs += 300_000;
    await pass(node, 0);
    const device = await node.connect({ clientId: 'lamp', protocolVersion: 4, ...login });
    await device.publish(topic, payload);
    await device.disconnect();
    const [{ details, advice }] = (await causesOf(node, reader)) as [BrokerCause];
    return `${details![0]!.replace(/^Device lamp of user \w+ lost 1 message: /, '')} ${advice}`;
  };

  const lack = 'it lacks the publish permission on';
  assert.is(
    await adviceFor('vault/door', 'open'),
    `${lack} vault/door. chasqui grant add ana vault/door --consume --publish  (first check that ana should have the publish permission)`,
  );
  assert.is(
    await adviceFor('vault/door', 'open', {}, { user: 'ana', admin: false }),
    `${lack} vault/door. Ask the owner of vault/door or an admin to grant ana the publish permission.`,
  );
  assert.is(
    await adviceFor('vault/a; b', 'open'),
    `${lack} vault/a; b. If ana should have the publish permission on vault/a; b, grant it.`,
  );
  assert.is(
    await adviceFor('vault/door', 'open', { password }),
    'its token meters lacks the publish permission on vault/door. Create a token with the publish permission.',
  );
  assert.is(
    await adviceFor('camera/a', 'x'.repeat(5 * 2 ** 20)),
    'a payload for camera/a is over the limit of 4 MiB. Make device lamp send smaller messages.',
  );
  assert.match(
    await adviceFor(`a${'/b'.repeat(130)}`, '1'),
    /is not valid\. Correct the topic name/,
  );
});

scenario('drops are a cause until the next one is overdue, also with new ids', async (node) => {
  await node.call('POST', '/topics', { name: 'vault', private: true });
  const drop = async (clientId: string) => {
    const device = await node.connect({ clientId, protocolVersion: 4 });
    await device.publish('vault/door', 'open');
    await device.disconnect();
  };
  await drop('busy');
  const [first] = await causesOf(node);
  for (const _ of numbers(3)) {
    await pass(node, 10_000);
    await drop('busy');
  }
  assert.is((await causesOf(node))[0]!.facts.since, first!.facts.since);
  await pass(node, 30_000);
  assert.equal(await troubleOf(node), []);

  await pass(node, 90_000);
  await drop('new-id');
  await pass(node, 120_000);
  assert.equal(await troubleOf(node), ['dropped_publishes 1']);

  await drop('new-id-2');
  await drop('new-id-2');
  await pass(node, 180_000);
  assert.equal(await troubleOf(node), []);
});

scenario('a short burst of drops stays a cause for five minutes', async (node) => {
  await node.call('POST', '/topics', { name: 'vault', private: true });
  const device = await node.connect({ clientId: 'sensor', protocolVersion: 4 });
  await device.publish('vault/door', 'open');
  await device.publish('vault/window', 'open');
  await device.disconnect();

  await pass(node, 200_000);
  assert.equal(await troubleOf(node), ['dropped_publishes 1']);

  await pass(node, 100_000);
  assert.equal(await troubleOf(node), []);
});

scenario(
  'a subscriber that acks nothing is a cause, but a slow or sleeping one is not',
  async (node) => {
    const subscriber = async (clientId: string, more = {}): Promise<PacketClient> => {
      const client = await node.connect({ clientId, keepalive: 600, ...more });
      await client.subscribe('news');
      return client;
    };
    const hung = await subscriber('hung');
    const stored = await subscriber('stored', { ...stays, keepalive: 0 });
    const slow = await subscriber('slow');
    await subscriber('asleep');
    const sender = await node.connect();
    for (const n of numbers(5)) {
      await sender.publish('news', n);
    }
    await waitUntil('all have arrived', () =>
      [hung, stored, slow].every(({ packets }) => packets.length === 5),
    );

    await pass(node, 0);
    await pass(node, 45_000);
    await slow.payloads(1);
    await Promise.all([hung.ping(), slow.ping()]);
    await pass(node, 0);
    assert.equal(await troubleOf(node), []);

    aheadMs += 70_000;
    await slow.ping();
    await pass(node, 0);
    assert.equal((await causesOf(node))[0]!.details, [
      'Device hung of user ana has not acked 5 messages: it is connected, but has sent no ack for 1m.',
      'Device stored of user ana has not acked 5 messages: it is connected, but has sent no ack for 1m.',
    ]);
    assert.equal(await troubleOf(node, { user: 'bob', admin: false }), []);
    assert.match(
      (await node.router.clients.get(admin, 'ana', 'hung')).why.join(),
      'has sent no ack',
    );

    await hung.payloads(1);
    await stored.disconnect();
    await waitUntil('the cause has ended', async () => (await troubleOf(node)).length === 0);
  },
);

scenario(
  'two devices with one id are a cause, but a device with a flaky link is not',
  async (node) => {
    for (const _ of numbers(8)) {
      (await node.connect({ clientId: 'flaky' })).socket.allowHalfOpen = true;
    }
    let twin = await node.connect({ clientId: 'twin' });
    for (const _ of numbers(5)) {
      assert.equal(await troubleOf(node), []);
      aheadMs += 20_000;
      [twin] = await Promise.all([node.connect({ clientId: 'twin' }), twin.closed()]);
    }
    await twin.ping();
    assert.equal(await troubleOf(node), ['client_id_shared 1']);

    await pass(node, 60_000);
    assert.equal(await troubleOf(node), []);
  },
);

scenario(
  'devices that keep missing their keep-alive are a cause, until they stay',
  async (node) => {
    const miss = async (clientIds: readonly string[]) => {
      const silent = await Promise.all(
        clientIds.map((clientId) => node.connect({ clientId, keepalive: 10 })),
      );
      aheadMs += 18_000;
      await Promise.all(silent.map((client) => client.closed()));
    };
    await miss([...numbers(6), 'switched-off']);
    await miss(numbers(6));
    assert.equal(await troubleOf(node), []);

    await miss(numbers(6));
    await node.connect({ clientId: '0', keepalive: 0 });
    assert.equal(await troubleOf(node, { user: 'ana', admin: false }), ['keep_alive_missed 6']);
    assert.equal(await troubleOf(node, { user: 'bob', admin: false }), []);
    assert.match(
      (await node.router.clients.get(admin, 'ana', '0')).why.join(),
      'Device 0 of user ana timed out 3 times: the client sent nothing for 15 s.',
    );

    aheadMs += 60_000;
    await miss(['1']);
    assert.equal(await troubleOf(node), []);
  },
);

scenario('a client whose subscription is refused again and again is a cause', async (node) => {
  await node.call('POST', '/topics', { name: 'vault', private: true });
  const lamp = await node.connect({ clientId: 'lamp' });
  for (const _ of numbers(3)) {
    assert.equal(await troubleOf(node), []);
    aheadMs += 3_000;
    await lamp.subscribe('vault/#');
  }

  assert.equal(await troubleOf(node), ['permission_refused 1']);
  assert.match(
    (await node.router.clients.get(admin, 'ana', 'lamp')).why.join(),
    'lamp of user ana lacks the consume permission on vault/# (3 attempts).',
  );
});

scenario('a login at another node makes a device known, and ends its failures', async (node) => {
  const announce = () =>
    node.router.sessions.takenOver([{ name: 'ana/meter', from: '127.0.0.1:1', at: 0 }]);
  await announce();
  await fail(node, { clientId: 'meter', password: wrong });
  assert.equal(await troubleOf(node), ['device_logins_fail 1']);

  await announce();
  assert.equal(await troubleOf(node), []);
});

scenario(
  'the memory and the responses are limited, and one user does not crowd out another',
  async (node) => {
    const { logins, known } = node.router.sessions.devices;
    const device = (id: string) => ({
      user: 'ana',
      client: id,
      from: '127.0.0.1:1',
      credential: id,
    });
    for (const id of numbers(rememberedMax + 1)) {
      known.add(device(id));
      logins.record('ana', id, 'Refused.');
    }
    logins.record('bob', 'lamp', 'Refused.');

    assert.equal(
      numbers(2).map((id) => known.isAtItsHost(device(id))),
      [false, true],
    );
    assert.is(logins.list('ana').length, trackedMax.clients);
    assert.is(logins.list('bob').length, 1);
    assert.equal(await troubleOf(node), ['device_logins_fail 500']);
    assert.match((await causesOf(node))[0]!.details!.at(-1)!, 'at least 497 more devices.');
  },
);

scenario('the gauge has the causes of devices while they last, and names nobody', async (node) => {
  const seriesAfter = async (ms: number) => {
    await node.router.examiner.settled();
    aheadMs += ms;
    await node.router.examiner.settled();
    const text = await node.metrics();
    return text.match(/^chasqui_broker_trouble.*dropped.*/gm);
  };
  await node.call('POST', '/topics', { name: 'vault', private: true });
  const lamp = await node.connect({ keepalive: 0 });
  await lamp.publish('vault/door', 'open');
  aheadMs += 40_000;
  await lamp.publish('vault/door', 'open');

  assert.equal(await seriesAfter(61_000), [
    'chasqui_broker_trouble{cause="dropped_publishes",node=""} 1',
  ]);
  assert.is(await seriesAfter(300_000), null);
});

scenario(
  'a token for monitoring gets the cause without names, and a narrow one nothing',
  async (node) => {
    const { password, revoke } = await createToken(node);
    await node.connect({ clientId: 'meter', password });
    await revoke();
    await fail(node, { clientId: 'meter', password });

    const tokenFor = (pattern: string) => ({ ...admin, scope: { pattern, rights: [] } });
    const [cause] = await causesOf(node, tokenFor('*'));
    assert.is(cause!.kind, 'device_logins_fail');
    assert.not.match(JSON.stringify(cause), /meter|admin/);
    assert.equal(await causesOf(node, tokenFor('orders')), []);
  },
);

test.run();
