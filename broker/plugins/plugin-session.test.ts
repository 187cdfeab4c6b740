import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../tui/client/client.ts';
import { refusalOf } from '../auth/test/with-auth.ts';
import { openSession } from '../listeners/plugin-session.ts';
import type { PluginContext, Session } from '../plugin.ts';
import { NodeMemory } from '../runtime/node-memory.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { type TestNode, withNode } from '../test/rig/with-node.ts';

const orders = { queue: 'orders' };

/**
 * Starts a node with a plugin that gives its context to the test, logs in, and creates the queue
 * `orders`.
 */
const withSession = (
  body: (session: Session, node: PluginContext & TestNode) => Promise<void>,
  contract = 2,
) =>
  withTemporaryDirectory((directory) => {
    const file = join(directory, 'plugin.mjs');
    const create = "(_, given) => { context = given; return { address: 'x://here', close() {} }; }";
    const plugin = `{ contract: ${contract}, socket: 'listener', scheme: 'x', create: ${create} }`;
    writeFileSync(file, `export let context; export default ${plugin};`);
    return withNode(
      { plugins: [file], listen: ['http://127.0.0.1:0', 'x://here'], store: 'memory:' },
      async (node) => {
        const { context } = (await import(file)) as { context: PluginContext };
        const session = await context.logIn({ token: node.token });
        await session.create(orders);
        await body(session, { ...context, ...node });
      },
    );
  });

test('a session creates, sends, receives, settles and gets, for queues and for topics', () =>
  withSession(async (session) => {
    await session.create({ topic: 'news' });
    await session.create({ subscription: 'sport' }, { filter: 'news/sport' });
    const routes = [
      [orders, orders],
      [{ topic: 'news', path: 'sport' }, { subscription: 'sport' }],
    ] as const;
    for (const [to, from] of routes) {
      const { id } = await session.send(to, { payload: 'hello', headers: { 'x-trace': '1' } });
      const message = (await session.receive(from, { waitMs: 30_000 }))[0]!;
      assert.equal(
        [message.id, message.publishedBy, `${Buffer.from(message.payload)}`],
        [id, session.user, 'hello'],
      );
      assert.is(JSON.stringify(message.headers), '[{"name":"x-trace","value":"1"}]');
      assert.equal(await session.settle(from, { ack: [message.lease] }), [{ outcome: 'acked' }]);
    }
    assert.is((await session.get(orders)).counts.acked, 1);
    assert.is((await session.get({ subscription: 'sport' })).counts.acked, 1);
    assert.is((await session.get({ topic: 'news' })).accepted, 1);
  }));

test('input that REST refuses is refused with a code, and nothing is stored', () =>
  withSession(async (session, { router, auth, token, logIn }) => {
    const send = (message: object) => session.send(orders, { payload: 'x', ...message });
    const raw = { ...orders, payload: Buffer.from('x'), headers: { 'x-trace': '1' } };
    for (const call of [
      () => send({ payload: '{not json', contentType: 'application/json' }),
      () => send({ payload: '1,"publishedBy":"admin"', contentType: 'application/json' }),
      () => send({ payload: { n: 1 } }),
      () => send({ headers: { count: 1 } }),
      () => send({ headers: new Map([['a', 'b']]) }),
      () => send({ contentType: 'text' }),
      () => send({ dueAt: Number.NaN }),
      () => session.send('orders' as never, { payload: 'x' }),
      () => session.receive({ topic: 'news' } as never),
      () => session.receive(orders, { max: -1 }),
      () => session.settle(orders, { ack: 'lease' } as never),
      () => session.create({ queue: 'q' }, { leaseMs: -1 }),
      () => router.send(auth.verify(token), [raw as never], {}),
    ]) {
      assert.is(await refusalOf(call), 'invalid_request', String(call));
    }
    assert.is(await refusalOf(() => session.create({ queue: 'a b' })), 'invalid_name');
    assert.is(
      await refusalOf(() => session.create({ subscription: 's' }, {} as never)),
      'invalid_filter',
    );
    assert.is(
      await refusalOf(() => session.send({ queue: 'none' }, { payload: 'x' })),
      'queue_not_found',
    );
    assert.is(await refusalOf(() => logIn({ token: undefined } as never)), 'unauthenticated');
    assert.is((await session.get(orders)).counts.accepted, 0);
  }));

test('an unknown field is refused, so that no delay, lease time or ack is lost', () =>
  withSession(async (session) => {
    const send = (fields: object) => session.send(orders, { payload: 'x', ...fields });
    const cases = [
      [() => send({ delayMs: 3_600_000 }), /delayMs is not a known field. Use .*dueAt/],
      [() => send({ dedupID: 'a' }), /dedupID is not a known field. Use .*dedupId/],
      [() => session.send({ ...orders, key: 'a' } as never, { payload: 'x' }), /key is not/],
      [() => session.send({ ...orders, path: 'a' } as never, { payload: 'x' }), /path is not/],
      [() => session.create({ queue: 'q', private: true } as never), /private is not/],
      [() => session.receive(orders, { lease: 60_000 } as never), /lease is not .*leaseMs/],
      [() => session.settle(orders, { acks: ['lease'] } as never), /acks is not .*ack,/],
    ] as const;
    for (const [call, detail] of cases) {
      assert.match(await call().then(() => 'accepted', String), detail);
    }
    assert.is((await session.get(orders)).counts.accepted, 0);
  }));

test('a received message can be sent on as it is', () =>
  withSession(async (session) => {
    await session.send(orders, { payload: 'x', key: 'a', dedupId: 'a', ttlMs: 3_600_000 });
    const [message] = await session.receive(orders);

    await session.create({ queue: 'copies' });
    await session.send({ queue: 'copies' }, message!);
    assert.is((await session.receive({ queue: 'copies' }))[0]!.key, 'a');
  }));

for (const contract of [1, 2]) {
  test(`the router refuses an identity that auth did not make, under contract version ${contract}`, () =>
    withSession(async (_, { router, auth, token }) => {
      const madeUp = { user: 'admin', admin: true };
      assert.is(await refusalOf(() => router.getQueue(madeUp, 'orders')), 'unauthenticated');
      assert.is(
        await refusalOf(() => router.queues.purge(madeUp, 'orders', 'all')),
        'unauthenticated',
      );
      assert.is((await router.getQueue(auth.verify(token), 'orders')).name, 'orders');
      assert.is(router.notReadyReason(), undefined);
    }, contract));
}

test('a waiting receive ends when its user is disabled, its session closes or the node stops', () =>
  withSession(async (disabled, { address, adminToken: token, logIn, running }) => {
    const closed = await logIn({ token });
    const stopped = await logIn({ token });
    const waits = [disabled, closed, stopped].map((session) =>
      session.receive(orders, { waitMs: 3_600_000 }),
    );
    await using admin = await connect({ nodes: address, token });
    await admin.users.update(disabled.user, { disabled: true });
    assert.equal(await waits[0], []);
    assert.is(await refusalOf(() => disabled.get(orders)), 'invalid_token');
    closed.close();
    assert.equal(await waits[1], []);
    await running.close();
    assert.equal(await waits[2], []);
    assert.is(await refusalOf(() => stopped.receive(orders)), 'shutting_down');
  }));

test('the audit log shows neither the secret of a webhook nor the path of its URL', () =>
  withSession(async (_, { auth, token }) => {
    const changes: unknown[] = [];
    const log = { info: ({ change }: { change?: object }) => change && changes.push(change) };
    const createQueue = async () => ({});
    const context = { router: { createQueue, memory: new NodeMemory() }, auth, log };
    const session = await openSession(context as never, { token }, new AbortController().signal);
    await session.create(
      { queue: 'q' },
      { webhook: 'https://shop.example/token', webhookSecret: 'whsec_1' },
    );
    assert.equal(changes, [{ webhook: 'https://shop.example', webhookSecret: 'changed' }]);
  }));

test('sessions and their waiting receives count in the budget of connections', () =>
  withSession(async (_, { auth, token }) => {
    const memory = new NodeMemory();
    const context = { router: { memory }, auth, log: { info() {} } };
    const logIn = () => openSession(context as never, { token }, new AbortController().signal);
    const session = await logIn();
    const rest = memory.connections.hold(
      session.user,
      Math.floor(memory.connections.roomOf(session.user)),
    );
    assert.is(await refusalOf(logIn), 'too_many_requests');
    assert.is(await refusalOf(() => session.receive(orders, { waitMs: 1 })), 'too_many_requests');
    rest[Symbol.dispose]();
    session.close();
    assert.is(memory.connections.total, 0);
  }));

test.run();
