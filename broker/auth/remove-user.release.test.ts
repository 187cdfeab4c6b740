import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CatalogState } from '../core/catalog/catalog-state.ts';
import { admin, ana, withMqttNode } from '../test/mqtt/mqtt-node.ts';
import { withBrokerEdge } from '../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { freeAfterMs } from './remove-user.ts';

const password = 'a new long password';
const badUserNameOrPassword = 0x86;

test('a user who owns something, and the caller, cannot be deleted', () =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    const boss = await as('admin');
    for (const name of 'abcdefg') {
      await alice('POST', '/v1/queues', { json: { name } });
    }
    const { body } = await boss('DELETE', '/v1/users/alice');
    assert.is(body.code, 'user_in_use');
    assert.match(body.detail, /the queue e and 2 more\. .* chasqui user handover alice SUCCESSOR/);
    assert.is((await alice('GET', '/v1/me')).status, 200);
    assert.match(
      (await boss('DELETE', '/v1/users/admin')).body.detail,
      'Another admin must do this',
    );
    await boss('POST', '/v1/users/alice/handover', { json: { to: 'admin' } });
    assert.is((await boss('DELETE', '/v1/users/Alice')).body.username, 'alice');
  }));

test("a deleted user's tokens and grants end, and the name is reserved until an admin frees it", () =>
  withBrokerEdge(async ({ as, call, clock }) => {
    const alice = await as('alice');
    const boss = await as('admin');
    const register = () => call('POST', '/v1/users', { json: { username: 'Alice', password } });
    const names = async (query: string) =>
      (await boss('GET', `/v1/users${query}`)).body.users.map(
        (user: { username: string }) => user.username,
      );
    await boss('PUT', '/v1/grants/alice/bills', { json: { rights: ['consume'] } });
    const { token } = (
      await alice('POST', '/v1/tokens', { json: { name: 'ci', pattern: '*', rights: ['publish'] } })
    ).body;
    assert.match(
      (await boss('DELETE', '/v1/users/alice/reservation')).body.detail,
      'alice is not deleted',
    );

    const { body } = await boss('DELETE', '/v1/users/alice');
    assert.equal(body, { username: 'alice', endedTokens: 1, endedGrants: 1, endedClients: 0 });
    assert.is((await alice('GET', '/v1/me')).body.detail, 'The user is deleted.');
    const logIn = await call('POST', '/v1/sessions', { json: { username: 'alice', password } });
    assert.is(logIn.body.code, 'invalid_credentials');
    assert.equal([await names(''), await names('?deleted=true')], [['admin'], ['alice']]);
    for (const refused of [
      await register(),
      await boss('PATCH', '/v1/users/alice', { json: { disabled: false } }),
      await boss('PUT', '/v1/grants/alice/bills', { json: { rights: ['consume'] } }),
    ]) {
      assert.match(refused.body.detail, 'chasqui user free alice');
    }

    clock.tick(freeAfterMs);
    assert.is((await boss('DELETE', '/v1/users/alice/reservation')).status, 204);
    assert.is(
      (await call('POST', '/v1/users', { json: { username: 'alice', password } })).status,
      201,
    );
    assert.equal((await boss('GET', '/v1/grants?username=alice')).body.grants, []);
    assert.equal(
      [(await alice('GET', '/v1/me')).status, (await call('GET', '/v1/queues', { token })).status],
      [401, 401],
    );
  }));

test('a name is not freed while a dead-letter target would run on the permissions of its next user', () =>
  withBrokerEdge(async ({ as, clock }) => {
    const alice = await as('alice');
    const boss = await as('admin');
    await boss('POST', '/v1/queues', { json: { name: 'failed' } });
    await alice('POST', '/v1/queues', { json: { name: 'jobs', deadTo: 'failed' } });
    await boss('POST', '/v1/users/alice/handover', { json: { to: 'admin' } });
    await boss('DELETE', '/v1/users/alice');
    clock.tick(freeAfterMs);
    assert.match(
      (await boss('DELETE', '/v1/users/alice/reservation')).body.detail,
      'target of the queue jobs',
    );
    await boss('PATCH', '/v1/queues/jobs', { json: { deadTo: 'failed' } });
    assert.is((await boss('DELETE', '/v1/users/alice/reservation')).status, 204);
  }));

test("deleting a device's user publishes its will and ends its session", () =>
  withMqttNode({}, async (node) => {
    await node.router.topics.create(admin, 'home', {});
    await node.call('POST', '/users', { username: 'bob', password });
    const reader = await node.connect({ username: 'bob', password: Buffer.from(password) });
    await reader.subscribe('home/status');
    const will = {
      topic: 'home/status',
      payload: Buffer.from('offline'),
      qos: 1,
      retain: true,
    } as const;
    const lamp = { clientId: 'lamp', clean: false, properties: { sessionExpiryInterval: 3_600 } };
    await (await node.connect({ ...lamp, will })).subscribe('home/commands');
    assert.is((await node.call('DELETE', '/users/ana')).endedClients, 1);
    assert.equal(await reader.payloads(1), ['offline']);
    assert.is((await node.connect(lamp)).connack?.reasonCode, badUserNameOrPassword);
    await node.call('DELETE', '/users/ana/reservation');
    await node.call('POST', '/users', { username: 'ana', password: String(ana.password) });
    assert.is((await node.connect(lamp)).connack?.sessionPresent, false);
  }));

test('neither the topic of a will nor the session of a late device keeps a deleted name in use', () =>
  withMqttNode({}, async (node) => {
    const will = {
      topic: 'fresh/status',
      payload: Buffer.from('offline'),
      qos: 1,
      retain: true,
    } as const;
    await node.connect({ clientId: 'lamp', will });
    await node.call('DELETE', '/users/ana');
    assert.is((await node.call('GET', '/retained?filter=fresh/status')).messages.length, 1);
    const { catalog } = node.router.sessions.log;
    const late = {
      user: 'ana',
      client: 'late',
      node: 'gone',
      process: 'gone',
      serial: 1,
      expiryMs: 3_600_000,
    };
    await node.router.sessions.log.attach(late, () => false);
    await waitUntil('the session has ended', () => catalog.clients.size === 0);
    await node.call('DELETE', '/users/ana/reservation');
  }));

test('racing changes neither delete the last admin nor revive a deleted user, also after a checkpoint', () => {
  const state = new CatalogState();
  state.apply(1, { userDefined: { name: 'a', admin: true, passwordHash: 'secret' } });
  state.apply(2, { userDefined: { name: 'b', admin: true } });
  state.apply(3, { clientAttached: { user: 'a', client: 'late', expiryMs: 1_000 } });
  state.apply(4, { userRemoved: { id: 1, name: 'a' } });
  state.apply(5, { userRemoved: { id: 2, name: 'b' } });
  const restored = new CatalogState();
  restored.restore(state.header(), state.takeDirtyParts().filter(({ state }) => state) as never);
  restored.apply(6, { userDefined: { id: 1, name: 'a', admin: true, passwordHash: 'secret' } });
  const { deleted, disabled, passwordHash } = restored.user('a')!;
  assert.equal([deleted, disabled, passwordHash, restored.clients.size], [true, true, '', 0]);
  assert.is(restored.user('b')?.admin, true);
  assert.is(restored.hash(), state.hash());
});

test.run();
