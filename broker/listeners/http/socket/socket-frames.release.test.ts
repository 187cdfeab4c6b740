import { once } from 'node:events';
import { request } from 'node:http';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type FrameHead, frameKinds } from '../../../../proto/calls/call-frames.ts';
import { packedBatchType } from '../../../../proto/calls/packed-batch-media-types.ts';
import { SocketResponseReader } from '../../../../proto/calls/socket-response-reader.ts';
import {
  buildWebSocketFrame,
  callSocket,
  opcodes,
} from '../../../../proto/calls/websocket-framing.ts';
import { ReceiveRequest, SendMessages, SettleRequest } from '../../../../proto/http/messages.ts';
import { type Chasqui, connect } from '../../../../tui/client/client.ts';
import { type Body, messageOf, openSocket } from '../../../test/rig/network/open-socket.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';
import { type TestNode, withNode } from '../../../test/rig/with-node.ts';

type Kind = 'send' | 'sendJson' | 'receive' | 'settle';

function withQueue(body: (node: TestNode, client: Chasqui) => Promise<void>): Promise<void> {
  return withNode({ store: 'memory:' }, async (node) => {
    await using client = await connect({
      nodes: node.address,
      token: node.token,
      transport: 'rest',
    });
    await client.queues.create({ name: 'q' });
    await client.queues.create({ name: 'empty' });
    await client.topics.create({ name: 't' });
    await body(node, client);
  });
}

/**
 * Returns a function that makes a call by REST and as a frame, and asserts that the responses are
 * the same.
 */
async function comparer(node: TestNode) {
  const { call, useToken } = await openSocket(node);
  const statuses = new Set<number>();
  const comparable = (text: string) =>
    text
      .replace(/"(requestId|id|offset|count|duplicate|repeated)":("[^"]*"|\w+),?/g, '')
      .replaceAll(',}', '}');
  const compare = async (kind: Kind, head: FrameHead, body: Body, token = node.token) => {
    const group =
      head.queue === undefined ? `subscriptions/${head.subscription}` : `queues/${head.queue}`;
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': kind === 'send' ? packedBatchType : 'application/json',
      ...(head.idempotencyKey !== undefined && { 'idempotency-key': head.idempotencyKey }),
    };
    const path = kind.startsWith('send') ? 'messages' : `${group}/${kind}`;
    const rest = await fetch(`${node.address}/v1/${path}`, { method: 'POST', headers, body });
    useToken(token);
    const framed = await call(kind, head, body);
    const expected = [rest.status, comparable(await rest.text())];
    const about = `${kind} ${JSON.stringify(head)} ${body.toString().slice(0, 300)}`;
    assert.equal([framed.status, comparable(framed.body.toString().trim())], expected, about);
    statuses.add(rest.status);
  };
  return { compare, statuses };
}

/** Values of a wrong type, and the values at and beside each bound of a schema. */
function edgesOf(schema: object): unknown[] {
  const { minimum, maximum, minLength, maxLength, maxProperties } = schema as Record<
    string,
    number | undefined
  >;
  const around = (bound?: number) => (bound === undefined ? [] : [bound - 1, bound, bound + 1]);
  const texts = [...around(minLength), ...around(maxLength)].map((length) => 'x'.repeat(length));
  const records = around(maxProperties).map((count) =>
    Object.fromEntries([...Array(count).keys()].map((at) => [at, ''])),
  );
  return [
    null,
    true,
    1.5,
    'a b',
    '\ud800',
    [1],
    { a: 1 },
    ...around(minimum),
    ...around(maximum),
    ...texts,
    ...records,
  ];
}

/**
 * Copies of `valid` in which one field of the schema, or an unknown one, has one of its edge
 * values.
 */
const variantsOf = ({ properties }: { properties: object }, valid: object): object[] =>
  Object.entries({ ...properties, unknown: {} }).flatMap(([name, schema]) =>
    edgesOf(schema).map((value) => ({ ...valid, [name]: value })),
  );

function unpackDeliveries(body: Buffer) {
  const reader = new SocketResponseReader(true);
  reader.add(body);
  return reader.deliveries();
}

test('each bound of each field gives the same response by REST and as a frame', () =>
  withQueue(async (node) => {
    const { compare, statuses } = await comparer(node);
    const json = JSON.stringify;
    const item = SendMessages.properties.messages.items;
    for (const message of [{ queue: 'q' }, { topic: 't' }].flatMap((to) =>
      variantsOf(item, { ...to, payload: [1] }),
    )) {
      await compare('send', {}, `${json({ messages: [message] })}\n1`);
    }
    for (const message of variantsOf(item, { queue: 'q', payload: 1 })) {
      await compare('sendJson', {}, json({ messages: [message] }));
    }
    for (const batch of variantsOf(SendMessages, {
      messages: [{ queue: 'q', payload: [1], sequence: 0 }],
    })) {
      await compare('send', {}, `${json(batch)}\n1`);
    }
    const isQuick = ({ waitMs }: { waitMs?: unknown }) =>
      !(Number(waitMs) > 1 && Number(waitMs) <= waitMsMax);
    const { maximum: waitMsMax } = ReceiveRequest.properties.waitMs as never as { maximum: number };
    for (const body of variantsOf(ReceiveRequest, {}).filter(isQuick)) {
      await compare('receive', { queue: 'empty' }, json(body));
    }
    for (const body of variantsOf(SettleRequest, {})) {
      await compare('settle', { queue: 'q' }, json(body));
    }
    for (const list of ['nack', 'reject', 'extend', 'ackWithResult'] as const) {
      for (const one of variantsOf(SettleRequest.properties[list].items, { lease: 'x' })) {
        await compare('settle', { queue: 'q' }, json({ [list]: [one] }));
      }
    }
    assert.ok([200, 201, 400, 404].every((status) => statuses.has(status)));
  }));

test('wrong tokens, names, permissions and bodies give the same response by REST and as a frame', () =>
  withQueue(async (node) => {
    await using admin = await connect({ nodes: node.address, token: node.adminToken });
    await admin.queues.create({ name: 'secret', private: true });
    const { compare } = await comparer(node);
    const one = '{"messages":[{"queue":"q","payload":[1]}]}\n1';
    const many = (item: string) => Array(1_001).fill(item).join();
    const bodies = [
      '',
      '{',
      'null',
      '[]',
      '\ufeff{}',
      '['.repeat(2_000),
      Buffer.from([34, 255, 34]),
    ];
    for (const kind of ['send', 'sendJson', 'receive', 'settle'] as const) {
      for (const body of bodies) {
        await compare(kind, { queue: 'empty' }, body);
      }
      for (const token of ['no-token', `${node.token}x`]) {
        await compare(kind, { queue: 'q' }, '{}', token);
      }
    }
    for (const name of ['none', 'secret', 'no name', 'x'.repeat(128), 'x'.repeat(129)]) {
      await compare('receive', { queue: name }, '{}');
      await compare('settle', { subscription: name }, '{"ack":["x"]}');
      await compare('send', {}, one.replace('"q"', `"${name}"`));
      await compare(
        'sendJson',
        {},
        `{"messages":[{"queue":"q","payload":1},{"queue":"${name}","payload":1}]}`,
      );
    }
    for (const idempotencyKey of ['', 'é', 'x'.repeat(129)]) {
      await compare('send', { idempotencyKey }, one);
    }
    for (const body of [
      `${one}2`,
      one.slice(0, -1),
      one.replace(/1$/, '{'),
      one.replace('[1]', `[${many('0')}]`),
    ]) {
      await compare('send', {}, body);
    }
    await compare('sendJson', {}, `{"messages":[${many('{"queue":"q","payload":1}')}]}`);
    await compare('settle', { queue: 'q' }, `{"ack":[${many('"x"')}]}`);
  }));

test('bodies with random damage give the same response by REST and as a frame', () =>
  withQueue(async (node) => {
    const { compare } = await comparer(node);
    const valid: [Kind, string][] = [
      ['send', '{"messages":[{"queue":"q","key":"k","headers":{"a":"b"},"payload":[2,1]}]}\n{}1'],
      ['sendJson', '{"messages":[{"topic":"t","path":"a/b","payloadBase64":"AA=="}]}'],
      ['settle', '{"ack":["a"],"nack":[{"lease":"b","delayMs":1}]}'],
    ];
    const damages = fc.tuple(fc.constantFrom(...valid), fc.nat(), fc.nat(255));
    for (const [[kind, text], at, byte] of await fc.sample(damages, { seed: 45, numRuns: 200 })) {
      await compare(
        kind,
        { queue: 'q' },
        Buffer.from(text).fill(byte, at % text.length, (at % text.length) + 1),
      );
    }
  }));

test('random messages get a response or close their socket, and the node goes on', () =>
  withQueue(async (node) => {
    const valid = messageOf(frameKinds.settle, 9, '{"queue":"q"}', '{"ack":["x"]}');
    const damaged = fc
      .tuple(fc.nat(21), fc.nat(255))
      .map(([at, byte]) => Buffer.from(valid).fill(byte, at, at + 1));
    const outcomes = new Set<unknown>();
    for (const message of await fc.sample(fc.oneof(damaged, fc.uint8Array()), {
      seed: 45,
      numRuns: 100,
    })) {
      const { socket, call } = await openSocket(node);
      socket.send(message);
      const closed = once(socket, 'close').then(([status]) => status);
      outcomes.add(
        await Promise.race([closed, call('echo', {}, 'hi').then(({ body }) => String(body))]),
      );
      socket.terminate();
    }
    assert.equal([...outcomes].sort(), [1002, 'hi']);
  }));

test('a close frame with half a status or a reserved one is treated as a protocol error', () =>
  withQueue(async (node) => {
    const responses: number[] = [];
    for (const status of ['', '03e8', '0fa0', '03', '03ed', '03e8ff']) {
      const { socket } = await openSocket(node);
      // The library refuses to send such frames.
      Reflect.get(socket, '_socket').write(
        buildWebSocketFrame('client', opcodes.close, '', Buffer.from(status, 'hex')),
      );
      responses.push((await once(socket, 'close'))[0]);
    }
    assert.equal(responses, [1000, 1000, 1000, 1002, 1002, 1007]);
  }));

test('payloads arrive as the bytes that were sent, with the fields of REST, and large responses come in parts', () =>
  withQueue(async (node, client) => {
    const { socket, call } = await openSocket(node);
    assert.is(socket.protocol, callSocket.framesProtocol);
    const payloads = [Buffer.from([0, 10, 255]), Buffer.alloc(0), Buffer.alloc(40_000, 7)];
    const traceparent = `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01`;
    const item = {
      queue: 'q',
      key: 'ñ',
      contentType: 'image/png',
      payload: payloads.map(({ length }) => length),
    };
    const batch = Buffer.concat([
      Buffer.from(`${JSON.stringify({ messages: [item] })}\n`),
      ...payloads,
    ]);
    assert.is(
      JSON.parse(String((await call('send', { traceparent }, batch)).body)).results[0].count,
      3,
    );
    const { body, parts } = await call('receive', { queue: 'q' }, '{"max":3}');
    const deliveries = unpackDeliveries(body);
    // The large payload has three parts of its own, between the first line and the empty last part.
    assert.equal([deliveries.map(({ payload }) => payload), parts], [payloads, 5]);
    await call(
      'settle',
      { queue: 'q' },
      JSON.stringify({ release: deliveries.map(({ lease }) => lease) }),
    );
    const [byRest] = await client.messages.receive('q');
    const own = { lease: 0, leaseUntil: 0, payload: 0, payloadBase64: 0 };
    assert.equal({ ...deliveries[0], ...own }, { ...byRest, ...own });
    assert.equal(byRest!.headers, { traceparent });
  }));

test('a response with refused messages, and a refusal, name the request', () =>
  withQueue(async (node) => {
    const { call } = await openSocket(node);
    const mixed = '{"messages":[{"queue":"q","payload":1},{"queue":"none","payload":1}]}';
    assert.equal((await call('sendJson', { requestId: 'r1' }, mixed)).head, { requestId: 'r1' });
    for (const head of [{}, { queue: 'q', subscription: 's' }]) {
      const { code, requestId } = JSON.parse(
        String((await call('receive', { ...head, requestId: 'r2' })).body),
      );
      assert.equal([code, requestId], ['route_not_found', 'r2']);
    }
  }));

test('a cancel ends a wait, or gives back the messages of a response that crossed it', () =>
  withQueue(async (node, client) => {
    const { call, cancelLast } = await openSocket(node);
    const receive = async () =>
      unpackDeliveries((await call('receive', { queue: 'q' }, '{"waitMs":60000}')).body);
    const poll = receive();
    cancelLast();
    assert.equal(await poll, []);
    await client.queue('q').send({ payload: 1 });
    assert.is((await receive()).length, 1);
    cancelLast();
    assert.is((await receive())[0]!.attempt, 1);
  }));

test('each call is checked with the latest token, and its revocation ends a wait', () =>
  withQueue(async (node, owner) => {
    const { id, token } = await owner.tokens.create({
      name: 'app',
      pattern: 'q',
      rights: ['publish', 'consume'],
    });
    const { call, useToken } = await openSocket(node);
    const statusAt = async (queue: string) => (await call('receive', { queue })).status;
    assert.is(await statusAt('empty'), 200);
    useToken(token);
    assert.equal([await statusAt('q'), await statusAt('empty')], [200, 403]);
    const poll = call('receive', { queue: 'q' }, '{"waitMs":60000}');
    await waitUntil('it waits', async () => (await owner.queue('q').consumers()).length === 1);
    await owner.tokens.remove(id);
    await poll;
    assert.is(await statusAt('q'), 401);
    useToken('');
    assert.is(await statusAt('q'), 401);
    useToken(node.token);
    assert.is(await statusAt('q'), 200);
  }));

test('a node offers its protocol, refuses a wrong handshake, and responds to a close frame', () =>
  withQueue(async (node) => {
    const authorization = `Bearer ${node.token}`;
    const { headers } = await fetch(`${node.address}/v1/queues/q/receive`, {
      method: 'POST',
      headers: { authorization },
    });
    assert.is(headers.get('chasqui-socket-protocols'), 'chasqui.calls.2');
    const upgrade = {
      connection: 'upgrade',
      upgrade: 'websocket',
      'sec-websocket-protocol': 'chasqui.calls.2',
    };
    const asked = request(node.address + callSocket.path, {
      headers: { authorization, ...upgrade },
      agent: false,
    });
    const [refusal] = await once(asked.end(), 'response');
    assert.equal(
      [refusal.resume().statusCode, refusal.headers['sec-websocket-version']],
      [400, '13'],
    );
    const { socket } = await openSocket(node);
    socket.close();
    assert.is((await once(socket, 'close'))[0], 1000);
  }));

test.run();
