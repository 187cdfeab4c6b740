import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { request } from 'node:http';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { frameKinds } from '../../../../proto/calls/call-frames.ts';
import { callSocket } from '../../../../proto/calls/websocket-framing.ts';
import { type Chasqui, connect } from '../../../../tui/client/client.ts';
import { rejection } from '../../../../tui/client/test/rejection.ts';
import { withNodeAndClient } from '../../../../tui/client/test/with-node.ts';
import { messageOf, openSocket } from '../../../test/rig/network/open-socket.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';
import { type TestNode, withNode } from '../../../test/rig/with-node.ts';

const headersOf = (token: string) => ({
  authorization: `Bearer ${token}`,
  'content-type': 'application/json',
});

function withQueue(body: (node: TestNode, client: Chasqui) => Promise<void>): Promise<void> {
  return withNode({ store: 'memory:' }, async (node) => {
    await using client = await connect({
      nodes: node.address,
      token: node.token,
      transport: 'rest',
    });
    await client.queues.create({ name: 'q' });
    await body(node, client);
  });
}

async function countRequests(work: () => Promise<unknown>): Promise<number> {
  let requests = 0;
  const count = () => requests++;
  subscribe('undici:request:create', count);
  await work().finally(() => unsubscribe('undici:request:create', count));
  return requests;
}

/** Sends until a send needs no REST request. */
const untilOnSocket = (client: Chasqui, queue: string) =>
  waitUntil(
    'the socket is used',
    async () => (await countRequests(() => client.queue(queue).send({ payload: 0 }))) === 0,
  );

const waiting = (client: Chasqui) =>
  client
    .queue('q')
    .consumers()
    .then((all) => all.length);
const queue = { queue: 'q' };
const longPoll = '{"waitMs":60000}';

test('a busy client moves to the socket, unless it is configured to stay with REST', () =>
  withQueue(async ({ address, token }, plain) => {
    await using client = await connect({ nodes: address, token });
    await untilOnSocket(client, 'q');
    const roundTrip = async (own: Chasqui) => {
      await own.queue('q').send({ payload: 1 });
      await (await own.queue('q').receiveBatch({ max: 1 }))[0]!.ack();
    };
    assert.is(await countRequests(() => roundTrip(client)), 0);
    for (let round = 0; round < 10; round++) {
      assert.ok((await countRequests(() => roundTrip(plain))) >= 3);
    }
    assert.match(
      (await rejection(connect({ nodes: address, transport: 'ws' as never }))).message,
      "'auto' or 'rest'",
    );
  }));

test('a wrong name is refused on the socket', () =>
  withQueue(async (node) => {
    const { call } = await openSocket(node);
    assert.is((await call('receive', { queue: 'no name' }, '{}')).status, 400);
  }));

test('a revoked token ends its waiting receive on the socket, and can neither send nor open another socket', () =>
  withQueue(async ({ address }, owner) => {
    const { id, token } = await owner.tokens.create({
      name: 'app',
      pattern: 'q',
      rights: ['publish', 'consume'],
    });
    const { call } = await openSocket({ address, token });
    const poll = call('receiveJson', queue, longPoll);
    await waitUntil('it waits', async () => (await waiting(owner)) === 1);
    await owner.tokens.remove(id);
    assert.equal(JSON.parse(String((await poll).body)).messages ?? [], []);
    const { body } = await call('sendJson', {}, '{"messages":[{"queue":"q","payload":1}]}');
    assert.is(JSON.parse(String(body)).code, 'invalid_token');
    assert.match(String(await openSocket({ address, token }).catch(String)), '401');
  }));

test('a cancellation that crosses the response gives the messages back without an attempt', () =>
  withQueue(async (node, client) => {
    const { call, cancelLast } = await openSocket(node);
    const receive = async (body: string) =>
      JSON.parse(String((await call('receiveJson', queue, body)).body)).messages;
    await client.queue('q').send({ payload: 1 });
    assert.is((await receive('{"leaseMs":3600000}')).length, 1);
    cancelLast();
    assert.is((await receive(longPoll))[0].attempt, 1);
  }));

test('a waiting receive ends when it is cancelled or its socket closes', () =>
  withQueue(async (node, client) => {
    const { socket, call, cancelLast } = await openSocket(node);
    for (const end of [cancelLast, () => socket.terminate()]) {
      void call('receive', queue, longPoll);
      await waitUntil('it waits', async () => (await waiting(client)) === 1);
      end();
      await waitUntil('it has gone', async () => (await waiting(client)) === 0);
    }
  }));

test('a socket is closed for a malformed or oversized message, a repeated id, and too many open calls', () =>
  withQueue(async (node) => {
    const poll = (id: number, body = longPoll) =>
      messageOf(frameKinds.receive, id, JSON.stringify(queue), body);
    const many = Array.from({ length: callSocket.openCallsMax + 1 }, (_, at) => poll(at + 1));
    const malformed = [
      Buffer.alloc(0),
      poll(0),
      messageOf(frameKinds.receive, 1, '{'),
      poll(1, longPoll.padEnd(70_000)),
    ];
    for (const messages of [...malformed.map((one) => [one]), [poll(1), poll(1)], many]) {
      const { socket } = await openSocket(node);
      for (const message of messages) {
        socket.send(message);
      }
      await once(socket, 'close');
    }
  }));

test('the socket chooses among several subprotocols, responds to a ping, and sends a close frame at a stop', async () => {
  let closed: Promise<unknown[]> | undefined;
  await withNode({ store: 'memory:' }, async (node) => {
    const { socket } = await openSocket(node);
    assert.is(socket.protocol, callSocket.framesProtocol);
    socket.ping('hi');
    assert.is(String((await once(socket, 'pong'))[0]), 'hi');
    closed = once(socket, 'close');
  });
  assert.is((await closed)?.[0], 1001);
});

test('a request that offers another upgrade, as Java does for HTTP/2, is handled as REST', () =>
  withQueue(async ({ address, token }) => {
    const headers = { ...headersOf(token), connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c' };
    const call = request(`${address}/v1/queues/q/messages`, {
      method: 'POST',
      headers,
      agent: false,
    });
    const [response] = await once(call.end('{"messages":[{"payload":1}]}'), 'response');
    assert.is(response.resume().statusCode, 201);
    const plain = await fetch(address + callSocket.path, { headers: headersOf(token) });
    assert.match(await plain.text(), 'A proxy must pass on the header Upgrade');
  }));

test('sends and a worker on the socket go on across a restart, with each message once and each key in order', () =>
  withNodeAndClient(
    async (client, node) => {
      await client.queues.create({ name: 'warm' });
      await client.queues.create({ name: 'q', ordered: 'key', maxLeased: 2 });
      await untilOnSocket(client, 'warm');
      const seen: unknown[][] = [[], [], []];
      const stop = new AbortController();
      let restarted: Promise<void> | undefined;
      const handle = (job: { json(): unknown; key: string | undefined }) => {
        if (seen[Number(job.key)]!.push(job.json()) === 20) {
          restarted ??= node.restart();
        }
        if (seen.flat().length === 180) {
          stop.abort();
        }
      };
      const work = client.queue('q').work(handle, { concurrency: 3, signal: stop.signal });
      const produce = async (key: string) => {
        for (let payload = 0; payload < 60; payload++) {
          await client.queue('q').send({ key, payload });
        }
      };
      await Promise.all([work, ...['0', '1', '2'].map(produce)]);
      await restarted;
      assert.equal(seen, Array(3).fill([...Array(60).keys()]));
      assert.is((await client.queue('q').info()).counts.acked, 180);
    },
    (directory) => `sqlite:${directory}/chasqui.db`,
  ));

test.run();
