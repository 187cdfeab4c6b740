import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Call } from '../../test/rig/http/call-app.ts';
import { password, withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const send = (call: Call, queue: string) =>
  call('POST', `/v1/queues/${queue}/messages`, { json: { messages: [{ payload: 'secret' }] } });
const publish = (call: Call, topic: string) =>
  call('POST', `/v1/topics/${topic}/messages`, {
    json: { messages: [{ payload: 'secret', path: 'eu' }] },
  });
const subscribe = (call: Call, name: string, filter: string, more: object = {}) =>
  call('PUT', `/v1/subscriptions/${name}`, { json: { filter, ...more } });
const receive = (call: Call, resource: string) =>
  call('POST', `/v1/${resource}/receive`, { json: { max: 10 } });

/**
 * Gives alice a private queue and a private topic with one message each, and a subscription to the
 * topic.
 */
const withSecrets = (
  body: (people: Record<'alice' | 'eve' | 'admin', Call>, ids: string[]) => Promise<void>,
) =>
  withBrokerEdge(async ({ as }) => {
    const alice = await as('alice');
    const eve = await as('eve');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'hidden', private: true } });
    await alice('POST', '/v1/topics', { json: { name: 'quiet', private: true } });
    assert.is((await subscribe(alice, 'mine', 'quiet/#')).body.options.private, true);
    const sent = [await send(alice, 'hidden'), await publish(alice, 'quiet')];
    await body(
      { alice, eve, admin },
      sent.map(({ body: { results } }) => results[0].id),
    );
  });

test('no route reveals a private queue or topic to other users', () =>
  withSecrets(async ({ eve }, ids) => {
    const tried = [
      eve('GET', '/v1/queues/hidden'),
      eve('GET', '/v1/queues/hidden/consumers'),
      eve('GET', '/v1/queues/hidden/messages?state=ready'),
      receive(eve, 'queues/hidden'),
      eve('POST', '/v1/queues/hidden/settle', { json: { ack: ['x'] } }),
      eve('GET', '/v1/feed?queue=hidden'),
      eve('GET', '/v1/topics/quiet'),
      eve('GET', '/v1/topics/quiet/messages'),
      eve('GET', '/v1/feed?topic=quiet'),
      eve('GET', '/v1/feed?filter=quiet/%23'),
      subscribe(eve, 'hers', 'quiet/eu'),
      eve('GET', '/v1/subscriptions/mine'),
      receive(eve, 'subscriptions/mine'),
    ];
    for (const [index, { status, body }] of (await Promise.all(tried)).entries()) {
      assert.equal(
        [status, body.code],
        [403, 'forbidden'],
        `call ${index}: ${JSON.stringify(body)}`,
      );
    }
    for (const id of ids) {
      assert.is((await eve('GET', `/v1/messages/${id}`)).body.code, 'message_not_found');
    }
    const lists = ['queues', 'queues?sort=depth', 'topics', 'subscriptions', 'stats'];
    for (const list of lists) {
      assert.not.match(JSON.stringify((await eve('GET', `/v1/${list}`)).body), /hidden|quiet|mine/);
    }
  }));

test('other users cannot send to a private queue or topic, with or without sequence numbers', () =>
  withSecrets(async ({ eve, alice }) => {
    const refused = [await send(eve, 'hidden'), await publish(eve, 'quiet')];
    assert.equal(
      refused.map(({ body }) => body.results[0].error.code),
      ['forbidden', 'forbidden'],
    );
    const json = {
      messages: [{ payload: 1, sequence: 0 }],
      producerId: 'one-of-sixteen-characters',
    };
    const numbered = await eve('POST', '/v1/queues/hidden/messages', { json });
    assert.is(numbered.body.results[0].error.code, 'forbidden');
    assert.is((await alice('GET', '/v1/queues/hidden')).body.counts.accepted, 1);
  }));

test('a filter that begins with a wildcard never matches the messages of a private topic, old or new', () =>
  withSecrets(async ({ eve, alice, admin }) => {
    for (const [index, filter] of ['#', '*/eu', '+/#'].entries()) {
      for (const start of ['earliest', 'latest']) {
        await subscribe(eve, `all-${index}-${start}`, filter, { start });
      }
    }
    const feed = await eve('GET', '/v1/feed?filter=%23');
    await publish(alice, 'quiet');
    await admin('POST', '/v1/topics', { json: { name: 'loud' } });
    await publish(admin, 'loud');
    for (const index of [0, 1, 2]) {
      for (const start of ['earliest', 'latest']) {
        const { messages } = (await receive(eve, `subscriptions/all-${index}-${start}`)).body;
        assert.equal(
          messages.map(({ address }: { address: string }) => address),
          ['loud/eu'],
        );
      }
    }
    const shown = (await eve('GET', `/v1/feed?filter=%23&cursor=${feed.body.cursor}&waitMs=100`))
      .body.messages;
    assert.equal(
      shown.map(({ address }: { address: string }) => address),
      ['loud/eu'],
    );
  }));

test('an older feed does not show a new private topic, and a message status hides private groups', () =>
  withSecrets(async ({ alice, eve }) => {
    const { cursor } = (await eve('GET', '/v1/feed?filter=later/%23')).body;
    await alice('POST', '/v1/topics', { json: { name: 'later', private: true } });
    await publish(alice, 'later');
    assert.is(
      (await eve('GET', `/v1/feed?filter=later/%23&cursor=${cursor}&waitMs=1000`)).status,
      403,
    );
    await alice('POST', '/v1/topics', { json: { name: 'open' } });
    await subscribe(alice, 'silent', 'open/#', { private: true });
    const { results } = (await publish(alice, 'open')).body;
    const namesFor = async (call: Call) =>
      (await call('GET', `/v1/messages/${results[0].id}`)).body.groups.map(
        ({ name }: { name: string }) => name,
      );
    assert.equal([await namesFor(alice), await namesFor(eve)], [['silent'], []]);
  }));

test('a token reads only the names in its pattern, on every route', () =>
  withSecrets(async ({ alice }, ids) => {
    const { token, id } = (
      await alice('POST', '/v1/tokens', {
        json: { name: 'shop', pattern: 'hid*', rights: ['publish', 'admin'] },
      })
    ).body;
    const shop: Call = (method, path, options) => alice(method, path, { token, ...options });
    const refused = [
      shop('GET', '/v1/feed?filter=%23'),
      subscribe(shop, 'hid-all', '#'),
      shop('GET', '/v1/tokens'),
      shop('DELETE', `/v1/tokens/${id}`),
    ];
    for (const { status } of await Promise.all(refused)) {
      assert.is(status, 403);
    }
    assert.is((await shop('GET', `/v1/messages/${ids[0]}`)).body.code, 'message_not_found');
    assert.is((await send(shop, 'hidden')).body.results[0].error, undefined);
  }));

test('the owner and admins use private things normally, and see addresses as they were written', () =>
  withSecrets(async ({ alice, admin }) => {
    for (const call of [alice, admin]) {
      const { messages } = (await call('GET', '/v1/topics/quiet/messages?filter=*/eu')).body;
      assert.equal(
        messages.map(({ address }: { address: string }) => address),
        ['quiet/eu'],
      );
      assert.is((await call('GET', '/v1/queues/hidden')).body.counts.ready, 1);
    }
    const { messages } = (await receive(alice, 'subscriptions/mine')).body;
    assert.equal(
      messages.map(({ address }: { address: string }) => address),
      ['quiet/eu'],
    );
    assert.is((await receive(admin, 'queues/hidden')).body.messages.length, 1);
  }));

test('an owner opens a queue to all, and closes it again', () =>
  withSecrets(async ({ alice, eve }) => {
    await alice('PATCH', '/v1/queues/hidden', { json: { private: false } });
    assert.is((await eve('GET', '/v1/queues/hidden')).status, 200);
    await alice('PATCH', '/v1/queues/hidden', { json: { private: true } });
    assert.is((await eve('GET', '/v1/queues/hidden')).status, 403);
  }));

test('a user who loses the permission to a queue gets no more messages from an open feed or receive', () =>
  withSecrets(async ({ alice, eve }) => {
    await alice('POST', '/v1/queues', { json: { name: 'open', shared: true } });
    const { cursor } = (await eve('GET', '/v1/feed?queue=open')).body;
    const waits = eve('POST', '/v1/queues/open/receive', { json: { waitMs: 60_000 } });
    await waitUntil(
      'eve waits',
      async () => (await alice('GET', '/v1/queues/open')).body.consumers === 1,
    );
    await alice('PATCH', '/v1/queues/open', { json: { private: true } });
    await send(alice, 'open');
    assert.is((await waits).status, 403);
    assert.is((await eve('GET', `/v1/feed?queue=open&cursor=${cursor}`)).status, 403);
    const { messages } = (await receive(alice, 'queues/open')).body;
    assert.equal(
      messages.map(({ attempt }: { attempt: number }) => attempt),
      [1],
      'it was given back',
    );
  }));

test('once its owner may not read a private topic, a subscription delivers only to users who may', () =>
  withSecrets(async ({ alice, eve, admin }) => {
    await admin('PUT', '/v1/grants/eve/quiet', { json: { rights: ['consume'] } });
    await subscribe(eve, 'hers', 'quiet/#', { private: false });
    await publish(alice, 'quiet');
    const { cursor } = (await eve('GET', '/v1/feed?subscription=hers')).body;
    assert.is((await receive(eve, 'subscriptions/hers')).body.messages.length, 1);
    await publish(alice, 'quiet');
    await admin('DELETE', '/v1/grants/eve/quiet');
    for (const refused of [
      await receive(eve, 'subscriptions/hers'),
      await eve('GET', '/v1/subscriptions/hers/messages'),
      await eve('GET', `/v1/feed?subscription=hers&cursor=${cursor}`),
    ]) {
      assert.is(refused.status, 403);
      assert.match(refused.body.detail, /may not read the topic quiet any more/);
    }
    assert.is((await receive(admin, 'subscriptions/hers')).body.messages.length, 1);
  }));

test('a demoted admin gets no more private messages from open calls', () =>
  withSecrets(async ({ alice, admin }) => {
    await admin('POST', '/v1/users', { json: { username: 'boss', password } });
    await admin('PATCH', '/v1/users/boss', { json: { admin: true } });
    const { accessToken } = (
      await admin('POST', '/v1/sessions', { json: { username: 'boss', password } })
    ).body;
    const boss: Call = (method, path, options) =>
      admin(method, path, { token: accessToken, ...options });
    await receive(boss, 'queues/hidden');
    const { cursor } = (await boss('GET', '/v1/feed?queue=hidden')).body;
    const waits = [
      boss('POST', '/v1/queues/hidden/receive', { json: { waitMs: 60_000 } }),
      boss('GET', `/v1/feed?queue=hidden&cursor=${cursor}&waitMs=60000`),
    ];
    await waitUntil(
      'boss waits',
      async () => (await alice('GET', '/v1/queues/hidden')).body.consumers === 1,
    );
    await admin('PATCH', '/v1/users/boss', { json: { admin: false } });
    await send(alice, 'hidden');
    for (const { status, body } of await Promise.all(waits)) {
      assert.is(status, 403, JSON.stringify(body));
    }
    assert.is((await boss('GET', '/v1/queues/hidden')).status, 403);
  }));

test('an event stream ends with the permission to its queue, without another message', () =>
  withBrokerEdge(async ({ app, as, call }) => {
    const alice = await as('alice');
    const admin = await as('admin');
    await as('boss');
    await admin('PATCH', '/v1/users/boss', { json: { admin: true } });
    await alice('POST', '/v1/queues', { json: { name: 'hidden', private: true } });
    const { accessToken } = (
      await call('POST', '/v1/sessions', { json: { username: 'boss', password } })
    ).body;
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    const headers = { authorization: `Bearer ${accessToken}` };
    const stream = await fetch(`${url}/v1/queues/hidden/events`, { headers });
    await waitUntil(
      'boss waits',
      async () => (await alice('GET', '/v1/queues/hidden')).body.consumers === 1,
    );
    await admin('PATCH', '/v1/users/boss', { json: { admin: false } });
    await send(alice, 'hidden');
    const events = await stream.text();
    assert.match(events, /event: end\ndata: .*forbidden/);
    assert.not.match(events, /secret/);
  }));

test('leases end when their holder may not settle them any more, and no attempt is counted', () =>
  withBrokerEdge(async ({ as, clock }) => {
    const alice = await as('alice');
    const bob = await as('bob');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'work', shared: true } });
    await send(alice, 'work');
    const wish = { name: 'worker', pattern: 'work', rights: ['consume'] };
    const token = (await bob('POST', '/v1/tokens', { json: wish })).body;
    const worker: Call = (method, path, options) =>
      bob(method, path, { token: token.token, ...options });
    const take = (call: Call) =>
      call('POST', '/v1/queues/work/receive', { json: { leaseMs: 43_200_000 } });
    const losses: [Call, () => Promise<unknown>][] = [
      [worker, () => bob('DELETE', `/v1/tokens/${token.id}`)],
      [bob, () => alice('PATCH', '/v1/queues/work', { json: { private: true } })],
      [bob, () => admin('PATCH', '/v1/users/bob', { json: { disabled: true } })],
    ];
    for (const [index, [holder, losePermission]] of losses.entries()) {
      assert.is((await take(holder)).body.messages.length, 1, `holder ${index}`);
      await losePermission();
      await waitUntil('the lease has ended', async () => {
        clock.tick(50);
        return (await alice('GET', '/v1/queues/work')).body.counts.ready === 1;
      });
      const [message] = (await take(alice)).body.messages;
      assert.is(message.attempt, 1);
      await alice('POST', '/v1/queues/work/settle', { json: { release: [message.lease] } });
      await alice('PATCH', '/v1/queues/work', { json: { shared: true } });
    }
  }));

test('no token changes users, passwords, grants or nodes, not even one of an admin with all permissions', () =>
  withSecrets(async ({ admin }) => {
    const wish = { name: 'ci', pattern: '*', rights: ['publish', 'consume', 'admin'] };
    const { token } = (await admin('POST', '/v1/tokens', { json: wish })).body;
    const ci: Call = (method, path, options) => admin(method, path, { token, ...options });
    const refused = [
      ci('GET', '/v1/users'),
      ci('PATCH', '/v1/users/alice', { json: { password: 'another good password' } }),
      ci('PATCH', '/v1/users/eve', { json: { admin: true } }),
      ci('PUT', '/v1/me/password', {
        json: { currentPassword: password, newPassword: 'another good password' },
      }),
      ci('PUT', '/v1/grants/eve/hidden', { json: { rights: ['consume'] } }),
      ci('DELETE', '/v1/grants/eve/hidden'),
      ci('GET', '/v1/grants'),
      ci('POST', '/v1/cluster/nodes/n1/drain'),
      ci('PUT', '/v1/cluster/partitions/1/leader', { json: { node: 'n1' } }),
    ];
    for (const [index, { status, body }] of (await Promise.all(refused)).entries()) {
      assert.equal(
        [status, body.code],
        [403, 'forbidden'],
        `call ${index}: ${JSON.stringify(body)}`,
      );
    }
    assert.is((await ci('PATCH', '/v1/queues/hidden', { json: { leaseMs: 5_000 } })).status, 200);
  }));

test('only the owner and admins make a private queue public, and no token can', () =>
  withSecrets(async ({ alice, eve, admin }) => {
    await admin('PUT', '/v1/grants/eve/*', { json: { rights: ['admin'] } });
    const wish = { name: 'ci', pattern: '*', rights: ['admin'] };
    const { token } = (await alice('POST', '/v1/tokens', { json: wish })).body;
    const ci: Call = (method, path, options) => alice(method, path, { token, ...options });
    for (const call of [eve, ci]) {
      assert.is(
        (await call('PATCH', '/v1/queues/hidden', { json: { private: false } })).status,
        403,
      );
      const unchanged = await call('PATCH', '/v1/queues/hidden', {
        json: { private: true, leaseMs: 5_000 },
      });
      assert.equal([unchanged.status, unchanged.body.options.private], [200, true]);
    }
    for (const call of [alice, admin]) {
      assert.is(
        (await call('PATCH', '/v1/queues/hidden', { json: { private: false } })).status,
        200,
      );
      await call('PATCH', '/v1/queues/hidden', { json: { private: true } });
    }
  }));

test('a subscription to a private topic is private, whatever was asked for', () =>
  withSecrets(async ({ alice, eve }) => {
    const made = await subscribe(alice, 'wages', 'quiet/#', { private: false });
    const again = await subscribe(alice, 'wages', 'quiet/#', { private: false });
    const opened = await alice('PATCH', '/v1/subscriptions/wages', { json: { private: false } });
    assert.equal(
      [made, again, opened].map(({ status, body }) => [status, body.options.private]),
      [201, 200, 200].map((status) => [status, true]),
    );
    assert.is((await receive(eve, 'subscriptions/wages')).status, 403);
  }));

test('permissions to exactly one name end with the queue, topic or subscription of that name', () =>
  withSecrets(async ({ alice, eve, admin }) => {
    for (const resource of ['queues/hidden', 'subscriptions/mine', 'topics/quiet']) {
      const [, name] = resource.split('/');
      await admin('PUT', `/v1/grants/eve/${name}`, { json: { rights: ['consume'] } });
      assert.is((await eve('GET', `/v1/${resource}`)).status, 200);
      assert.is((await alice('DELETE', `/v1/${resource}`)).status, 204);
    }
    await admin('PUT', '/v1/grants/eve/kept*', { json: { rights: ['consume'] } });
    assert.is(
      (await admin('POST', '/v1/queues', { json: { name: 'hidden', private: true } })).status,
      201,
    );
    assert.is((await eve('GET', '/v1/queues/hidden')).status, 403);
    const patterns = (await eve('GET', '/v1/grants?username=eve')).body.grants.map(
      ({ pattern }: { pattern: string }) => pattern,
    );
    assert.equal(patterns, ['kept*']);
  }));

test.run();
