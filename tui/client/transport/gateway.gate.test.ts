import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { connect } from '../client.ts';
import { rejection } from '../test/rejection.ts';
import { type Gateway, withGateway } from '../test/with-gateway.ts';
import { withLedger } from '../test/with-ledger.ts';

const inMemory = { store: 'memory:' };
const oneAttempt = { name: 'jobs', maxAttempts: 1 };

test("a worker and its sends outlast a gateway's own responses, and no job loses its only attempt", () =>
  withNode(inMemory, (node) =>
    withLedger(
      node,
      { queue: oneAttempt, transport: 'rest' },
      async ({ gateway, pass, sendDirectly }) => {
        await pass(1);
        const statuses = [404, 403, 408, 421, 302, 500, 503, 200].map((status) => ({ status }));
        for (const response of [...statuses, { status: 404, text: '{"code":"NotFound"}' }]) {
          gateway.ownResponse = response;
          // The worker's poll ends with a job, so its ack and its next poll meet the response too.
          const passed = Promise.all([sendDirectly(), pass(2)]);
          const refusals = gateway.seen.refusals + 4;
          await Promise.race([
            passed,
            waitUntil('calls are refused', () => gateway.seen.refusals >= refusals),
          ]);
          gateway.ownResponse = undefined;
          await passed;
        }
      },
    ),
  ));

for (const status of [401, 403, 404, 405]) {
  test(`programs work behind a gateway that responds with ${status} to the path of a definition`, () =>
    withNode(inMemory, ({ address, token }) =>
      withGateway(address, async (gateway) => {
        gateway.ownResponse = { status };
        gateway.interceptedPaths = /\/definition$/;
        await using client = await connect({ nodes: gateway.url, token, learnNodes: false });
        await client.topics.create({ name: 'news' });
        await client.queues.create({ name: 'jobs' });

        await client.topic('news').publish('today', { payload: 1 });
        const worker = client.queue('jobs').work(() => 'done', { results: true });
        assert.is(await client.queue('jobs').request({ payload: 1 }), 'done');
        await worker.stop();
        assert.is(gateway.seen.refusals, 2);
      }),
    ));
}

const ownPages = [
  { status: 200, text: '<title>Welcome</title>' },
  { status: 200, text: '{"blocked":true}' },
  { status: 200, text: '[blocked]' },
  { status: 204, text: '' },
  { status: 302, text: '' },
];
for (const response of ownPages) {
  test(`programs start if a gateway responds with ${JSON.stringify(response)} for a definition`, () =>
    withNode(inMemory, ({ address, token }) =>
      withGateway(address, async (gateway) => {
        gateway.ownResponse = response;
        gateway.interceptedPaths = /\/definition$/;
        await using client = await connect({ nodes: gateway.url, token, learnNodes: false });
        await client.topics.create({ name: 'news' });
        await client.subscriptions.put('reader', { filter: 'news/#' });
        await client.queues.create({ name: 'jobs' });

        await client.topic('news').publish('today', { payload: 1 });
        assert.is((await client.subscription('reader').receive().next()).value!.json(), 1);
        void client.queue('jobs').work(() => 'done', { results: true });
        assert.is(await client.queue('jobs').request({ payload: 1 }), 'done');
        assert.is(gateway.seen.refusals, 3);
      }),
    ));
}

for (const status of [408, 429, 500, 503]) {
  test(`a worker asks for its definition again after a gateway's ${status}`, () =>
    withNode(inMemory, ({ address, token }) =>
      withGateway(address, async (gateway) => {
        const backoff = { baseMs: 1, maxMs: 5 };
        await using client = await connect({
          nodes: gateway.url,
          token,
          learnNodes: false,
          backoff,
          onOutage() {},
        });
        await client.queues.create({ name: 'jobs' });
        gateway.ownResponse = { status };
        gateway.interceptedPaths = /\/definition$/;

        void client.queue('jobs').work(() => 'done', { results: true });
        await waitUntil('it has asked again', () => gateway.seen.refusals >= 3);

        gateway.ownResponse = undefined;
        assert.is(await client.queue('jobs').request({ payload: 1 }), 'done');
      }),
    ));
}

test('a worker takes no JSON of another server for the response of a node', () =>
  withNode(inMemory, ({ address, token }) =>
    withGateway(address, async (gateway) => {
      await using client = await connect({
        nodes: gateway.url,
        token,
        learnNodes: false,
        transport: 'rest',
        onOutage() {},
      });
      await client.queues.create({ name: 'q' });
      const next = client.queue('q').receive({ waitMs: 10 }).next();
      await waitUntil('it polls', async () => (await client.queue('q').consumers()).length > 0);
      for (const text of ['', '{"maintenance":true}']) {
        gateway.ownResponse = { status: 200, text };
        const refusals = gateway.seen.refusals + 2;
        await Promise.race([
          next,
          waitUntil('polls are refused', () => gateway.seen.refusals >= refusals),
        ]);
      }
      gateway.ownResponse = undefined;
      await client.queue('q').send({ payload: 1 });
      assert.is((await next).value?.json(), 1);
    }),
  ));

test('a worker waits for a gateway that has no route yet, while a single call says at once that the address is wrong', () =>
  withNode(inMemory, ({ address, token }) =>
    withGateway(address, async (gateway) => {
      await using direct = await connect({ nodes: address, token });
      await direct.queues.create({ name: 'q' });
      await direct.queue('q').send({ payload: 1 });
      gateway.ownResponse = { status: 404 };
      await using client = await connect({
        nodes: gateway.url,
        token,
        timeoutMs: 3_600_000,
        onOutage() {},
      });
      assert.match(
        (await rejection(client.queues.list())).message,
        'status 404. Is this the address of a node?',
      );
      assert.is(gateway.seen.refusals, 1);
      const stop = new AbortController();
      const work = client.queue('q').work(() => stop.abort(), { signal: stop.signal });
      await Promise.race([work, waitUntil('it has tried again', () => gateway.seen.refusals > 3)]);
      gateway.ownResponse = undefined;
      await work;
      assert.is((await direct.queue('q').info()).counts.acked, 1);
    }),
  ));

test('large jobs with one attempt pass a gateway that limits the messages of a socket', () =>
  withNode(inMemory, (node) => {
    const prepare = (gateway: Gateway) => (gateway.messageBytesMax = 32 * 1024);
    return withLedger(
      node,
      { queue: oneAttempt, prepare },
      async ({ gateway, pass, untilOnSocket }) => {
        await untilOnSocket();
        const { messages } = gateway.seen;
        await pass(5, 100_000);
        assert.ok(gateway.seen.messages >= messages + 20, 'the jobs came on the socket, in parts');
        assert.is(gateway.seen.upgrades, 1);
      },
    );
  }));

test('no call is made on a socket that loses its messages, or passes only tiny ones', () =>
  withNode(inMemory, async (node) => {
    for (const [name, fault] of Object.entries({
      lost: { dropsMessages: true },
      tiny: { messageBytesMax: 4_096 },
    })) {
      const prepare = (gateway: Gateway) => Object.assign(gateway, fault);
      await withLedger(
        node,
        { queue: { ...oneAttempt, name }, prepare },
        async ({ gateway, pass }) => {
          await waitUntil('a socket is opened', () =>
            pass(3).then(() => gateway.seen.upgrades > 0),
          );
          await pass(10);
          await pass(3, 10_000);
          assert.equal([gateway.seen.upgrades, gateway.seen.messages], [1, 0]);
        },
      );
    }
  }));

test('sends and acks are split for a gateway that limits bodies, and a message that cannot pass is reported', () =>
  withNode(inMemory, ({ address, token }) =>
    withGateway(address, async (gateway) => {
      gateway.bodyBytesMax = 1_000;
      await using client = await connect({
        nodes: gateway.url,
        token,
        learnNodes: false,
        transport: 'rest',
      });
      await client.queues.create({ name: 'q' });
      const queue = client.queue('q');
      await queue.send(Array.from({ length: 60 }, () => ({ payload: 'x'.repeat(50) })));
      await Promise.all((await queue.receiveBatch({ max: 60 })).map((message) => message.ack()));
      assert.is((await queue.info()).counts.acked, 60);
      assert.is(
        (await rejection(queue.send({ payload: 'x'.repeat(1_000) }))).code,
        'body_too_large',
      );
      for (const status of [414, 431]) {
        gateway.ownResponse = { status };
        assert.is((await rejection(queue.work(() => {}))).code, 'headers_too_large');
      }
    }),
  ));

test.run();
