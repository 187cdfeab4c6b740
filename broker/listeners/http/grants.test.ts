import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Call } from '../../test/rig/http/call-app.ts';
import { withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';

const consume = { json: { rights: ['consume'] } };

/** Alice owns the private queue `bills`. Bob, Eve and an admin have no grant for it. */
const withBills = (
  body: (people: Record<'alice' | 'bob' | 'eve' | 'admin', Call>) => Promise<void>,
) =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    const bob = await as('bob');
    const eve = await as('eve');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'bills', private: true } });
    await body({ alice, bob, eve, admin });
  });

const statusOf = async (response: ReturnType<Call>) => (await response).status;

test('an owner gives permissions to exactly the name of a queue, sees who has them, and takes them back', () =>
  withBills(async ({ alice, bob, admin }) => {
    await admin('PUT', '/v1/grants/eve/b*', consume);
    await admin('PUT', '/v1/grants/eve/orders', consume);
    assert.is(await statusOf(alice('PUT', '/v1/grants/bob/bills', consume)), 200);
    assert.is(await statusOf(bob('GET', '/v1/queues/bills')), 200);
    const { grants } = (await alice('GET', '/v1/grants?name=bills')).body;
    assert.equal(
      grants.map(({ username, pattern }: { username: string; pattern: string }) => [
        username,
        pattern,
      ]),
      [
        ['bob', 'bills'],
        ['eve', 'b*'],
      ],
    );
    assert.is(await statusOf(alice('DELETE', '/v1/grants/bob/bills')), 204);
    assert.is(await statusOf(bob('GET', '/v1/queues/bills')), 403);
  }));

test('other users neither grant nor see permissions to a name, and an owner cannot grant other names', () =>
  withBills(async ({ alice, bob, admin }) => {
    const full = { json: { rights: ['publish', 'consume', 'admin'] } };
    await admin('PUT', '/v1/grants/bob/bills', full);
    const wish = { name: 'ci', pattern: '*', rights: ['admin'] };
    const { token } = (await alice('POST', '/v1/tokens', { json: wish })).body;
    const ci: Call = (method, path, options) => alice(method, path, { token, ...options });
    for (const call of [bob, ci]) {
      assert.is(await statusOf(call('PUT', '/v1/grants/eve/bills', consume)), 403);
      assert.is(await statusOf(call('DELETE', '/v1/grants/bob/bills')), 403);
      assert.is(await statusOf(call('GET', '/v1/grants?name=bills')), 403);
    }
    for (const pattern of ['*', 'bills*', 'orders']) {
      assert.is(await statusOf(alice('PUT', `/v1/grants/eve/${pattern}`, consume)), 403, pattern);
    }
    assert.is(await statusOf(alice('GET', '/v1/grants')), 403);
  }));

test("an owner's grant covers only what that owner owns, and each owner of a name manages their own", () =>
  withBills(async ({ alice, bob, eve }) => {
    assert.is(
      await statusOf(bob('POST', '/v1/topics', { json: { name: 'bills', private: true } })),
      201,
    );
    for (const user of ['eve', 'bob']) {
      await bob('PUT', `/v1/grants/${user}/bills`, { json: { rights: ['admin'] } });
    }
    for (const call of [eve, bob]) {
      assert.is(await statusOf(call('DELETE', '/v1/queues/bills')), 403);
    }
    assert.is((await alice('PUT', '/v1/grants/eve/bills', consume)).body.owner, 'alice');
    assert.is(await statusOf(eve('POST', '/v1/queues/bills/receive', { json: {} })), 200);
    assert.is(await statusOf(eve('GET', '/v1/topics/bills/messages')), 403);
    assert.is(await statusOf(eve('DELETE', '/v1/topics/bills')), 204);
    assert.is(
      await statusOf(eve('GET', '/v1/queues/bills')),
      200,
      "Alice's grant outlives Bob's topic",
    );
    await alice('DELETE', '/v1/grants/eve/bills');
    assert.equal((await eve('GET', '/v1/grants?username=eve')).body.grants, []);
  }));

test("an owner's grant moves with a hand-over, and does not return to a later queue of the old owner", () =>
  withBills(async ({ alice, bob, eve, admin }) => {
    await alice('PUT', '/v1/grants/eve/bills', consume);
    await admin('POST', '/v1/users/alice/handover', { json: { to: 'bob' } });
    assert.is(await statusOf(eve('GET', '/v1/queues/bills')), 200);
    assert.is((await bob('GET', '/v1/grants?name=bills')).body.grants[0].owner, 'bob');
    await alice('POST', '/v1/topics', { json: { name: 'bills', private: true } });
    assert.is(await statusOf(eve('GET', '/v1/topics/bills')), 403);
  }));

test("an admin's grant for a name does not reach the private things of a second owner of that name", () =>
  withBills(async ({ alice, bob, eve, admin }) => {
    await bob('POST', '/v1/topics', { json: { name: 'wages' } });
    await admin('PUT', '/v1/grants/eve/wages', consume);
    const secret = await alice('POST', '/v1/queues', { json: { name: 'wages', private: true } });
    assert.equal([secret.status, secret.body.code], [403, 'forbidden']);
    assert.match(secret.body.detail, /bob has a topic with this name/);
    await alice('POST', '/v1/queues', { json: { name: 'wages' } });
    assert.is(await statusOf(alice('PATCH', '/v1/queues/wages', { json: { private: true } })), 403);
    assert.is(await statusOf(eve('GET', '/v1/queues/wages')), 200, 'it is open');
  }));

test('a reader of a private topic cannot share it through a subscription', () =>
  withBills(async ({ alice, bob }) => {
    await alice('POST', '/v1/topics', { json: { name: 'wages', private: true } });
    await alice('PUT', '/v1/grants/bob/wages', consume);
    assert.is(
      await statusOf(bob('PUT', '/v1/subscriptions/copy', { json: { filter: 'wages/#' } })),
      201,
    );
    assert.is(await statusOf(bob('PUT', '/v1/grants/eve/copy', consume)), 403);
  }));

test('a grant goes to the user whose name differs only by case, never to a stranger', () =>
  withBills(async ({ alice, bob }) => {
    assert.is((await alice('PUT', '/v1/grants/BOB/bills', consume)).body.username, 'bob');
    assert.is(await statusOf(bob('GET', '/v1/queues/bills')), 200);
    const json = { username: 'Bob', password: 'correct horse battery staple' };
    assert.is((await alice('POST', '/v1/users', { json })).body.code, 'user_exists');
  }));

test.run();
