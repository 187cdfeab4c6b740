import type { IConnectPacket } from 'mqtt-packet';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KeyedRateLimiter } from '../../auth/keyed-rate-limiter.ts';
import { bridgeStateName } from '../../listeners/mqtt/bridge-connection-states.ts';
import type { MqttService } from '../../listeners/mqtt/mqtt-service.ts';
import { waitUntil } from '../rig/wait-until.ts';
import {
  admin,
  ana,
  type MqttNode,
  numbers,
  replace,
  testsOnOneNode,
  withMqttNode,
} from './mqtt-node.ts';

const scenario = testsOnOneNode();
const persistent = { clean: false, properties: { sessionExpiryInterval: 3_600 } };
const willOn = (topic: string, text = '0') =>
  ({ topic, payload: Buffer.from(text), qos: 1, retain: true }) as const;
const codeOf = async (node: MqttNode, options: Partial<IConnectPacket>) =>
  (await node.connect(options)).connack.reasonCode;
let tokens = 0;

/** Creates a token of `ana`, as the password of a CONNECT. */
async function tokenFor(node: MqttNode, pattern: string, ...rights: string[]) {
  const post = async (path: string, body: object, headers = {}) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json', ...headers } };
    const response = await fetch(`${node.url('http')}/v1/${path}`, {
      ...request,
      body: JSON.stringify(body),
    });
    return (await response.json()) as { accessToken: string; token: string };
  };
  const { accessToken } = await post('sessions', {
    username: 'ana',
    password: ana.password.toString(),
  });
  const authorization = `Bearer ${accessToken}`;
  const { token } = await post(
    'tokens',
    { name: `t${++tokens}`, pattern, rights },
    { authorization },
  );
  return { password: Buffer.from(token) };
}

async function createUser(node: MqttNode, username: string) {
  await node.call('POST', '/users', { username, password: ana.password.toString() });
  return { username };
}

scenario('a token that may only watch does not connect', async (node) => {
  const { connack } = await node.connect(await tokenFor(node, '*', 'watch'));
  assert.is(connack.reasonCode, 0x87);
  assert.match(connack.properties!.reasonString!, 'may only watch');
});

scenario(
  'a token takes over a live session only if it covers the filters and the will',
  async (node) => {
    await node.router.topics.create(admin, 'wages', {});
    await node.call('PUT', '/subscriptions/payroll', { filter: 'wages/#', shared: true });
    const news = await tokenFor(node, 'news', 'publish', 'consume');
    const all = await tokenFor(node, '*', 'publish', 'consume');
    const cases = [
      ['wages/#', 'news', await tokenFor(node, 'wages', 'consume')],
      ['news', 'wages', await tokenFor(node, '*', 'consume')],
      ['#', 'news', news],
      ['$share/g/wages/#', undefined, await tokenFor(node, '*', 'publish')],
      ['$share/payroll/wages/#', undefined, await tokenFor(node, 'wages', 'consume')],
      ['wages/#', undefined, news],
    ] as const;
    for (const [index, [filter, will, narrow]] of cases.entries()) {
      const clientId = `backend${index}`;
      const backend = await node.connect({ clientId, ...(will && { will: willOn(will) }) });
      await backend.subscribe(filter);
      for (const token of [news, narrow]) {
        assert.is(await codeOf(node, { clientId, ...token }), 0x87, filter);
      }
      await backend.ping();
      assert.equal([await codeOf(node, { clientId, ...all }), await backend.closed()], [0, 0x8e]);
    }
  },
);

scenario(
  'a token neither resumes nor discards a stored session that it does not cover',
  async (node) => {
    const clientId = 'away';
    const backend = await node.connect({ clientId, ...persistent });
    await backend.subscribe('bills');
    await backend.subscribe('$SYS/#');
    await backend.disconnect();
    await (await node.connect()).publish('bills', 'kept');
    const news = await tokenFor(node, 'news', 'consume');
    for (const start of [{}, persistent]) {
      assert.is(await codeOf(node, { clientId, ...start, ...news }), 0x87);
    }
    const resumed = await node.connect({
      clientId,
      ...persistent,
      ...(await tokenFor(node, 'bills', 'consume')),
    });
    assert.equal(await resumed.payloads(1), ['kept']);
  },
);

scenario(
  'a device resumes its session after its permission was revoked, also with a new token',
  async (node) => {
    await node.router.topics.create(admin, 'lent', { private: true });
    await node.call('PUT', '/grants/ana/lent', { rights: ['consume'] });
    const token = await tokenFor(node, 'lent', 'consume');
    const next = await tokenFor(node, 'lent', 'consume');
    const device = { clientId: 'borrower', ...persistent };
    assert.is(await (await node.connect({ ...device, ...token })).subscribe('lent'), 1);
    await node.call('DELETE', '/grants/ana/lent');
    for (const login of [token, next, {}]) {
      assert.ok((await node.connect({ ...device, ...login })).connack.sessionPresent);
    }
  },
);

scenario('a token resumes its own session, whatever its permissions cover', async (node) => {
  const device = { clientId: 'own', ...persistent, ...(await tokenFor(node, 'lamps', 'consume')) };
  await (await node.connect(device)).subscribe('lamps');
  assert.ok((await node.connect(device)).connack.sessionPresent);
  assert.ok(node.router.sessions.log.catalog.clients.get('ana/own')!.token);
  using _ = replace(node.router.mqttTopics, 'mustRead', () =>
    assert.unreachable('the filter is not checked'),
  );
  assert.ok((await node.connect(device)).connack.sessionPresent);
});

scenario(
  "a bridge's state and will appear under $SYS, and no other user changes them",
  async (node) => {
    const clientId = 'pi.home';
    const name = bridgeStateName('pi.home');
    const watcher = await node.connect();
    await watcher.subscribe('$SYS/broker/connection/#');
    const bridge = await node.connect({
      clientId,
      will: willOn(name),
      ...(await tokenFor(node, 'home', 'publish')),
    });
    assert.equal([await bridge.publish(name, 'up'), await bridge.publish(name, '1')], [0x99, 0]);
    const ben = await createUser(node, 'ben');
    const namesake = await node.connect({ clientId, will: willOn(name), ...ben });
    assert.equal(
      [await namesake.publish(name, '0'), await watcher.publish(name, '0')],
      [0x87, 0x90],
    );
    await node.call('DELETE', `/clients/ben/${clientId}`);
    bridge.send(bridge.message(name, '1', { qos: 2, messageId: 9 }), {
      cmd: 'pubrel',
      messageId: 9,
    });
    await bridge.take('pubcomp');
    bridge.socket.destroy();
    assert.equal(await watcher.payloads(3), ['1', '1', '0']);
    for (const filter of [name, '$SYS/+/+/+/state', '$SYS/broker/connection/pi.home/#']) {
      const late = await node.connect();
      await late.subscribe(filter);
      assert.equal(await late.payloads(1), ['0']);
    }
  },
);

scenario(
  'the log line about a refused CONNECT names the client, and a refused will',
  async (node) => {
    const lines: string[] = [];
    const { log } = (node.router.clients.local as MqttService).context;
    using _log = replace(log, 'info', (fields: unknown) => lines.push(JSON.stringify(fields)));
    // Earlier tests may have used up the log lines of this address.
    using _limit = replace(KeyedRateLimiter.prototype, 'waitMs', () => 0);
    await node.connect({ clientId: 'plug', username: 'typed-password' });
    await node.connect({ clientId: 'gate', will: willOn('$SYS/gate') });
    assert.match(lines[0]!, /^{"client":"plug","from"/);
    assert.match(
      lines[1]!,
      /^{"client":"gate","user":"ana".*The will cannot be published to \$SYS\/gate/,
    );
    assert.not.match(lines.join(), 'typed-password');
  },
);

test('a setting lets unknown users in as the anonymous user, but no wrong password, disabled user or bad token', async () => {
  const factory = { clientId: 'plug', username: 'DVES_USER', password: Buffer.from('DVES_PASS') };
  await withMqttNode({ mqttAnonymousUser: 'ana' }, async (node) =>
    assert.is(await codeOf(node, factory), 0x86),
  );
  await withMqttNode({ mqttAnonymousUser: 'ana', mqttUnknownUsers: 'anonymous' }, async (node) => {
    assert.is(await codeOf(node, factory), 0);
    assert.ok(node.router.clients.local!.get('ana', 'plug'));
    const leaver = await createUser(node, 'leo');
    await node.call('PATCH', '/users/leo', { disabled: true });
    const { password } = await tokenFor(node, '*', 'publish');
    const wrong = [{ username: 'ana' }, { username: 'ANA' }, { ...leaver, password: ana.password }];
    const damaged = [password.subarray(0, 64), Buffer.from(`cq_${'a'.repeat(44)}`)].map(
      (password) => ({ password }),
    );
    for (const change of [...wrong, ...damaged]) {
      assert.is(await codeOf(node, { ...factory, ...change }), 0x86);
    }
  });
});

test('while publishers use up the rate limit, clients connect, and a slowed message lands before the will', () =>
  withMqttNode({ rateLimit: 5 }, async (node) => {
    const token = await tokenFor(node, 'door', 'publish');
    const { waitMs } = KeyedRateLimiter.prototype;
    using _ = replace(
      KeyedRateLimiter.prototype,
      'waitMs',
      function (this: KeyedRateLimiter, key: string) {
        return key === 'ana' ? 3_600_000 : waitMs.call(this, key);
      },
    );
    const clients = await Promise.all(numbers(7).map(() => node.connect()));
    assert.equal(new Set(clients.map(({ connack }) => connack.reasonCode)), new Set([0]));
    await clients[0]!.subscribe('door');
    const device = await node.connect({ will: willOn('door', 'offline'), ...token });
    device.send(device.message('door', 'online', { retain: true }));
    await waitUntil(
      'the message waits',
      async () => (await node.metric('waiting_bytes{direction="in"}')) > 0,
    );
    device.socket.destroy();
    assert.equal(await clients[0]!.payloads(2), ['online', 'offline']);
  }));

test.run();
