import { type } from 'arktype';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { z } from 'zod';
import {
  type Chasqui,
  connect,
  type Handler,
  type QueueClient,
  type ReceivedMessage,
  Reject,
} from '../client.ts';
import { rejection } from '../test/rejection.ts';
import { withNodeAndClient } from '../test/with-node.ts';

interface Order {
  readonly id: number;
  readonly items: { readonly count: number }[];
}

const schemas = {
  Zod: z.object({ id: z.number(), items: z.array(z.object({ count: z.number() })) }),
  Valibot: v.object({ id: v.number(), items: v.array(v.object({ count: v.number() })) }),
  ArkType: type({ id: 'number', items: type({ count: 'number' }).array() }),
};
const Dated = z.object({
  at: z.iso.datetime().transform((text) => new Date(text)),
  tries: z.number().default(1),
});

const good: Order = { id: 1, items: [{ count: 2 }] };
const bad = { id: 2, items: [{ count: 1 }, { count: 'many' }] };

const withQueue = (body: (chasqui: Chasqui) => Promise<void>) =>
  withNodeAndClient(async (chasqui) => {
    await chasqui.queues.create({ name: 'q' });
    await body(chasqui);
  });

const deadErrors = async (chasqui: Chasqui) =>
  (await chasqui.queue('q').browse({ state: 'dead' })).messages.map(({ error }) => error);

test('each library refuses a wrong send with its path, and makes a wrong message a dead letter that says why', () =>
  withQueue(async (chasqui) => {
    for (const [library, schema] of Object.entries(schemas)) {
      const orders = chasqui.queue<Order>('q', { schema });
      const { code, issues } = await rejection(orders.send({ payload: bad as never }));
      assert.equal(
        [code, issues.map(({ path }) => path)],
        ['invalid_request', ['/payload/items/1/count']],
        library,
      );
      await chasqui.queue('q').send({ payload: bad });
      await orders.send({ payload: good });
      const done = new AbortController();
      const seen: unknown[] = [];
      const onError = (error: unknown) => seen.push(error instanceof Reject);
      await orders.work((message) => seen.push(message.json()) && done.abort(), {
        signal: done.signal,
        onError,
      });
      assert.equal(seen, [true, good], library);
      const errors = await deadErrors(chasqui);
      assert.is(errors.length, 1);
      assert.match(
        errors[0]!,
        /^The payload does not fit the schema: payload\/items\/1\/count: .*number/,
      );
      await orders.purge({ scope: 'dead' });
    }
  }));

test("loops and batches get the schema's output, and never a message that is not JSON", () =>
  withQueue(async (chasqui) => {
    const queue = chasqui.queue('q', { schema: Dated });
    const at = new Date(0);
    const sendBoth = async () => {
      await chasqui.queue('q').send({ payload: 'plain', contentType: 'text/plain' });
      await queue.send({ payload: { at: at.toISOString() } });
    };
    await sendBoth();
    const batch = await queue.receiveBatch({ max: 10 });
    assert.equal(
      batch.map((one) => [one.json(), one.text()]),
      [[{ at, tries: 1 }, `{"at":"${at.toISOString()}"}`]],
    );
    await sendBoth();
    for await (const message of queue.receive()) {
      assert.is(message.json().at.getTime(), 0);
      break;
    }
    assert.equal(
      await deadErrors(chasqui),
      Array(2).fill('The payload does not fit the schema: it is not JSON.'),
    );
  }));

test('a payload is checked as its consumer will read it', () =>
  withQueue(async (chasqui) => {
    const dates = chasqui.queue('q', { schema: z.object({ 'a/b': z.date() }) });
    assert.is(
      (await rejection(dates.send({ payload: { 'a/b': new Date() } }))).issues[0]!.path,
      '/payload/a~1b',
    );
    const anything = chasqui.queue('q', { schema: z.any() });
    for (const message of [
      { payload: new Uint8Array(1) },
      { payload: 'a', contentType: 'text/plain' },
    ]) {
      assert.match((await rejection(anything.send(message))).message, 'is not a JSON value');
    }
    assert.match(
      (await rejection(anything.send(undefined as never))).message,
      'payload is missing',
    );
  }));

test('with an asynchronous schema a list keeps its order, and only its wrong messages are refused', () =>
  withQueue(async (chasqui) => {
    const first = Promise.withResolvers<void>();
    // The check of the first message ends last.
    const isPositive = async (n: number) => {
      if (n === 1) {
        await first.promise;
      }
      if (n === 3) {
        setImmediate(first.resolve);
      }
      return n > 0;
    };
    const queue = chasqui.queue('q', { schema: v.pipeAsync(v.number(), v.checkAsync(isPositive)) });
    const { results } = await rejection(queue.send([1, -1, 2, 3].map((payload) => ({ payload }))));
    assert.equal(
      results!.map((one) => one instanceof Error),
      [false, true, false, false],
    );
    assert.equal(
      (await queue.receiveBatch({ max: 10 })).map((one) => one.json()),
      [1, 2, 3],
    );
  }));

test('a message is retried, and is no dead letter, when the schema itself throws', () =>
  withQueue(async (chasqui) => {
    await chasqui.queue('q').send({ payload: 1 });
    const schema = v.pipeAsync(
      v.number(),
      v.checkAsync(() => Promise.reject(new Error('database down'))),
    );
    const done = new AbortController();
    const options = {
      signal: done.signal,
      onError: () => done.abort(),
      backoff: { baseMs: 600_000, maxMs: 600_000 },
    };
    await chasqui.queue('q', { schema }).work(() => {}, options);
    const { counts } = await chasqui.queue('q').info();
    assert.equal([counts.scheduled, counts.dead, counts.acked], [1, 0, 0]);
  }));

test('a schema checks what a topic publishes and what a subscription receives', () =>
  withNodeAndClient(async (chasqui) => {
    await chasqui.topics.create({ name: 't' });
    const subscription = chasqui.subscription('s', { schema: schemas.Zod });
    await subscription.put({ filter: 't/#' });
    const topic = chasqui.topic('t', { schema: schemas.Zod });
    assert.is(
      (await rejection(topic.publish('a', { payload: bad as never }))).code,
      'invalid_request',
    );
    await chasqui.topic('t').publish('a', { payload: bad });
    await topic.publish('a', { payload: good });
    assert.equal(
      (await subscription.receiveBatch({ max: 10 })).map((one) => one.json()),
      [good],
    );
    assert.is((await subscription.info()).counts.dead, 1);
  }));

test('a schema in the wrong place, or of another kind, is refused at once', async () => {
  await using chasqui = await connect({ nodes: 'http://a.invalid' });
  for (const schema of Object.values(schemas)) {
    assert.throws(() => chasqui.queue('q', schema as never), /write \{ schema \}/);
  }
  assert.throws(
    () => chasqui.queue('q', { schema: { type: 'object' } as never }),
    /not a Standard Schema/,
  );
});

test('the functions that return handles work as callbacks of map', async () => {
  await using chasqui = await connect({ nodes: 'http://a.invalid' });
  for (const handles of [
    ['a', 'b'].map(chasqui.queue, chasqui),
    ['a', 'b'].map(chasqui.topic, chasqui),
    ['a', 'b'].map(chasqui.subscription, chasqui),
  ]) {
    assert.is(handles[1]!.name, 'b');
  }
});

// The functions below are never called. The build fails if a line after `@ts-expect-error`
// compiles.

export async function typedHandles(chasqui: Chasqui): Promise<QueueClient> {
  const orders = chasqui.queue<Order>('q');
  await orders.send([{ payload: good, key: 'k' }]);
  // @ts-expect-error
  await orders.send({ payload: bad });
  // @ts-expect-error
  await orders.send([{ payload: good }, { payload: bad }]);
  await orders.work((message) => message.json().id satisfies number);
  // @ts-expect-error
  await orders.work((message): string => message.json());
  // @ts-expect-error
  await orders.work((message) => message.json<string>());
  // @ts-expect-error
  await orders.work((() => {}) as Handler<string>);
  await orders.work((() => {}) as Handler);
  for await (const message of orders.receive()) {
    // @ts-expect-error
    message.json().missing;
  }
  for await (const message of orders.feed()) {
    message.json().id satisfies number;
  }
  for (const message of await chasqui.subscription<Order>('s').receiveBatch()) {
    message.json().id satisfies number;
  }
  // @ts-expect-error
  await chasqui.topic<Order>('t').publish('a', { payload: bad });
  for await (const message of chasqui.topic<Order>('t').read()) {
    message.json().id satisfies number;
  }
  return orders;
}

export async function inferredTypes(chasqui: Chasqui): Promise<void> {
  // @ts-expect-error
  await chasqui.queue('q', { schema: schemas.Zod }).send({ payload: bad });
  // @ts-expect-error
  await chasqui.queue('q', { schema: schemas.Valibot }).send({ payload: bad });
  // @ts-expect-error
  await chasqui.queue('q', { schema: schemas.ArkType }).send({ payload: bad });
  await chasqui
    .queue('q', { schema: schemas.Valibot })
    .work((message) => message.json().id satisfies number);
  await chasqui
    .queue('q', { schema: schemas.ArkType })
    .work((message) => message.json().id satisfies number);
  // @ts-expect-error
  await chasqui.queue('q', { schema: Dated }).send({ payload: { at: new Date() } });
  await chasqui.queue('q', { schema: Dated }).work((message) => message.json().at satisfies Date);
  // @ts-expect-error
  chasqui.queue<string>('q', { schema: schemas.Zod });
}

export async function untypedHandles(chasqui: Chasqui, message: ReceivedMessage): Promise<Order[]> {
  const queues: QueueClient[] = [chasqui.queue('q')];
  await queues[0]!.send([{ payload: bad }, { payload: new Uint8Array(1) }]);
  // @ts-expect-error
  message.json().id;
  return [message.json(), message.json<Order>()];
}

test.run();
