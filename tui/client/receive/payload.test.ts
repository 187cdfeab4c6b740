import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { jsonText } from '../../../broker/test/rig/samples/json-text-arbitrary.ts';
import type { Chasqui } from '../chasqui.ts';
import { rejection } from '../test/rejection.ts';
import { withClient } from '../test/with-client.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import type { FeedMessage } from './follow-feed.ts';
import type { PublishedMessage } from './published-message.ts';

const contentType = 'application/json';

/** Collects `count` feed messages while `send` runs. */
async function watch(
  client: Chasqui,
  count: number,
  send: () => Promise<unknown>,
): Promise<FeedMessage[]> {
  const opened = Promise.withResolvers<void>();
  const shown = (async () => {
    const messages: FeedMessage[] = [];
    for await (const message of client.queue('q').feed({ onOpen: opened.resolve })) {
      messages.push(message);
      if (messages.length === count) {
        break;
      }
    }
    return messages;
  })();
  await opened.promise;
  await send();
  return shown;
}

test('any JSON text that is sent as bytes comes back byte by byte, white space at its ends too', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    await client.topics.create({ name: 't' });
    const texts = await fc.sample(
      fc
        .tuple(fc.constantFrom('', '\n '), jsonText, fc.constantFrom('', '\r\n'))
        .map((parts) => parts.join('')),
      { numRuns: 100 },
    );
    const messages = texts.map((text) => ({ payload: Buffer.from(text), contentType }));
    const check = (from: string, received: readonly PublishedMessage[]) => {
      const got = received.map((message) => message.text());
      assert.equal(got, texts.slice(0, got.length), from);
      assert.equal(
        received.map((message) => Buffer.from(message.bytes()).toString()),
        got,
      );
      assert.equal(
        received.map((message) => message.json()),
        got.map((text) => JSON.parse(text)),
      );
    };
    check('feed', await watch(client, texts.length, () => client.queue('q').send(messages)));
    check('receive', await client.queue('q').receiveBatch({ max: texts.length }));
    await client.topic('t').publish('', messages);
    const kept: PublishedMessage[] = [];
    for await (const message of client.topic('t').read()) {
      kept.push(message);
    }
    check('topic', kept);
  }));

test('json() rounds long integers unless they are asked for as bigint', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    const text =
      '{"id":1688888483063664642,"n":[-9007199254740993,9007199254740991],"s":"1688888483063664642","x":1e20}';
    await client.queue('q').send({ payload: Buffer.from(text), contentType });
    const [message] = await client.queue('q').receiveBatch();
    assert.equal(message!.json(), JSON.parse(text));
    const exact = { id: 1688888483063664642n, n: [-9007199254740993n, 9007199254740991] };
    assert.equal(message!.json({ bigint: true }), { ...exact, s: '1688888483063664642', x: 1e20 });
  }));

test('binary payloads arrive as bytes', () =>
  withNodeAndClient(async (client) => {
    const queue = client.queue('q');
    await client.queues.create({ name: 'q' });
    const bytes = Uint8Array.of(0, 255, 10, 1);
    const payloads = [
      bytes,
      bytes.buffer,
      new DataView(bytes.buffer),
      new Uint16Array(bytes.buffer),
      new Blob([bytes]),
    ];
    await queue.send(payloads.map((payload) => ({ payload })));
    await queue.send({ payload: new Blob([bytes]) });
    for (const message of await queue.receiveBatch({ max: 10 })) {
      assert.equal(
        [message.contentType, ...message.bytes()],
        ['application/octet-stream', ...bytes],
      );
    }
    assert.is((await queue.info()).counts.leased, payloads.length + 1);
  }));

const circular: { list: unknown[] } = { list: [] };
circular.list.push({ circular });

test('a value that would arrive as another one is refused, with its path', () =>
  withClient(
    () => ({ body: {} }),
    async ({ client, node }) => {
      const wrong: [payload: unknown, path: string, says: RegExp][] = [
        [new Map([['a', 1]]), '/payload', /type Map/],
        [{ order: { tags: [{}, new Set(['x'])] } }, '/payload/order/tags/1', /type Set/],
        [{ file: new ArrayBuffer(3) }, '/payload/file', /type ArrayBuffer/],
        [{ ids: new Map([[1, 2]]).keys() }, '/payload/ids', /type Map Iterator/],
        [new Error('no stock'), '/payload', /type Error/],
        [Promise.resolve(1), '/payload', /type Promise/],
        [Number.NaN, '/payload', /is NaN/],
        [Number.NEGATIVE_INFINITY, '/payload', /is -Infinity/],
        [() => 1, '/payload', /is not a JSON value/],
        [{ total: [1, 2n] }, '/payload/total/1', /BigInt/],
        [circular, '/payload/list/0/circular', /circular/],
      ];
      for (const [payload, path, says] of wrong) {
        const error = await rejection(client.queue('q').send({ payload }));
        assert.equal([error.code, error.issues[0]?.path], ['invalid_request', path]);
        assert.match(error.message, says);
        const plain = await rejection(client.messages.send([{ queue: 'q', payload }]));
        assert.equal(
          [plain.code, plain.issues[0]?.path],
          ['invalid_request', `/messages/0${path}`],
        );
      }
      const headers = new Map([['a', 'b']]) as never;
      assert.match(
        (await rejection(client.queue('q').send({ payload: 1, headers }))).message,
        /Object\.fromEntries/,
      );
      assert.is(node.askedOf('/v1/messages').length, 0);
    },
  ));

test('values inside an object become JSON as JavaScript does it', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    const at = new Date(0);
    const own = { toJSON: () => ({ own: {} }) };
    await client
      .queue('q')
      .send({ payload: { at, own, none: undefined, nan: Number.NaN, call: () => 1, empty: {} } });
    const [message] = await client.queue('q').receiveBatch();
    assert.is(
      message!.text(),
      '{"at":"1970-01-01T00:00:00.000Z","own":{"own":{}},"nan":null,"empty":{}}',
    );
  }));

test('a bigint in any other request is a ChasquiError too', () =>
  withClient(
    () => ({ body: {} }),
    async ({ client }) => {
      const create = async () => client.queues.create({ name: 'q', maxLength: 1n as never });
      assert.is((await rejection(create())).issues[0]?.path, '/maxLength');
    },
  ));

test.run();
