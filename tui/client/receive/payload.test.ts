import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { z } from 'zod';
import { jsonText } from '../../../broker/test/rig/samples/json-text-arbitrary.ts';
import { parseExactText } from '../../../proto/shared/text/json/exact-json.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { rejection } from '../test/rejection.ts';
import { sendUntilOnSocket } from '../test/send-until-on-socket.ts';
import { withClient } from '../test/with-client.ts';
import { withNode, withNodeAndClient } from '../test/with-node.ts';
import type { FeedMessage } from './follow-feed.ts';
import type { PayloadJson } from './payload-bytes.ts';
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
        got.map((text) => parseExactText(text)),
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

const long = 1234567890123456789n;
/** A payload with integers that need a bigint, and with large numbers that do not. */
const order = {
  id: long,
  n: [-9007199254740993n, 10n ** 21n],
  js: [2 ** 60, 1e20, 1e21, 0.1 + 0.2],
};

for (const transport of ['auto', 'rest'] as const) {
  test(`long integers survive each way to read a message, with the transport ${transport}`, () =>
    withNode(async ({ url, adminToken }) => {
      await using client = await connect({ nodes: url, refreshToken: adminToken, transport });
      await client.queues.create({ name: 'jobs' });
      await client.queues.create({ name: 'q' });
      await client.topics.create({ name: 't' });
      if (transport === 'auto') {
        await sendUntilOnSocket(client);
      }
      const queue = client.queue('q');

      const [fed] = await watch(client, 1, () => queue.send({ payload: order, dedupId: 'one' }));
      await client.topic('t').publish('', { payload: order, retain: true });
      const [stored] = await Array.fromAsync(client.topic('t').read());
      const [retained] = await Array.fromAsync(client.topic('t').latest());
      const seen: Record<string, unknown> = {
        feed: fed!.json(),
        read: stored!.json(),
        latest: retained!.json(),
        feedAsText: (parseExactText(JSON.stringify(fed)) as PayloadJson).payload,
        readAsText: (parseExactText(JSON.stringify(stored)) as PayloadJson).payload,
        browse: (await queue.browse()).messages[0]!.payload,
        status: (await client.messages.status(fed!.id)).payload,
      };

      const [delivery] = await client.messages.receive('q');
      seen.delivery = delivery!.payload;
      await queue.settle({ release: [delivery!.lease] });
      const worker = queue.work((message) => message.json(), { results: true });
      seen.ended = (await client.messages.ended(fed!.id)).result;
      seen.request = await queue.request({ payload: order });
      seen.find = (await queue.find('one'))!.result;
      await worker.stop();
      const [finished] = (await queue.finished()).messages;
      seen.finishedPayload = finished!.payload;
      seen.finishedResult = finished!.result;

      for (const [way, value] of Object.entries(seen)) {
        assert.equal(value, order, way);
      }
    }));
}

test('json() rounds with bigint: false, and gives each unsafe integer as a bigint with true', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    await client.queue('q').send({ payload: [long, 2 ** 60, 7n] });
    const [message] = await client.queue('q').receiveBatch();

    assert.equal(message!.json(), [long, 2 ** 60, 7]);
    assert.equal(message!.json({ bigint: false }), [Number(long), 2 ** 60, 7]);
    assert.equal(message!.json({ bigint: true }), [long, 1152921504606847000n, 7]);
  }));

test('a schema and a schedule get a long integer unchanged', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'q' });
    const queue = client.queue('q', { schema: z.object({ id: z.bigint() }) });
    const schedule = { queue: 'q', everyMs: 3_600_000, message: { payload: { id: long } } };
    await queue.send(schedule.message);
    await client.schedules.create('hourly', schedule);
    const found = await client.schedules.create('hourly', schedule, { ifNotExists: true });
    await client.schedules.run('hourly');

    const received = await queue.receiveBatch({ max: 2 });
    assert.equal(
      [found.message.payload, ...received.map((message) => message.json())],
      [{ id: long }, { id: long }, { id: long }],
    );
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
        [{ total: [1, Number.NaN] }, '/payload/total/1', /is NaN/],
        [{ id: 1n, a: { b: 1 / 0 } }, '/payload/a/b', /is Infinity/],
        [{ at: new Date('soon'), pad: 'x'.repeat(1_000) }, '/payload/at', /invalid Date/],
        [new Date('soon'), '/payload', /invalid Date/],
        [[{ toJSON: () => ({ n: 0 / 0 }) }], '/payload/0/n', /is NaN/],
        [{ samples: Float32Array.of(1, 0 / 0) }, '/payload/samples/1', /is NaN/],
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
      .send({ payload: { at, own, none: undefined, nil: null, call: () => 1, empty: {} } });
    const [message] = await client.queue('q').receiveBatch();
    assert.is(
      message!.text(),
      '{"at":"1970-01-01T00:00:00.000Z","own":{"own":{}},"nil":null,"empty":{}}',
    );
  }));

test.run();
