// Programs that use the features added between 1e71801 and c4bb6b09. They must compile and pass unchanged.
import type { Chasqui, DefinitionSet, PayloadSchema, QueueClient, ReceivedMessage } from 'chasqui/client';
import * as assert from 'uvu/assert';

export type Sdk = Pick<typeof import('chasqui/client'), 'ChasquiError' | 'Reject'>;

/** A program gets an admin's client for a new node, and the module that made the client. */
type Program = (chasqui: Chasqui, sdk: Sdk) => Promise<void>;

const payloadsOf = (messages: readonly Pick<ReceivedMessage, 'json'>[]) => messages.map((message) => message.json());
const failureOf = (call: Promise<unknown>) =>
  call.then(() => assert.unreachable('it succeeded')).catch((error) => error);

async function createQueue(chasqui: Chasqui, name: string, options = {}): Promise<QueueClient> {
  await chasqui.queues.create({ name, ...options });
  return chasqui.queue(name);
}

export const programs: Readonly<Record<string, Program>> = {
  async 'a request gets the result of a worker, or its rejection'(chasqui, { ChasquiError, Reject }) {
    const queue = await createQueue(chasqui, 'squares');
    const stop = new AbortController();
    const square = (message: ReceivedMessage) => {
      if (typeof message.json() !== 'number') throw new Reject('no number');
      return { square: message.json<number>() ** 2 };
    };
    const working = queue.work(square, { results: true, signal: stop.signal });
    try {
      assert.equal(await queue.request({ payload: 3 }), { square: 9 });
      const { id, state, result } = await queue.send({ payload: 4 }, { wait: true });
      assert.equal([state, result], ['acked', { square: 16 }]);
      assert.equal((await chasqui.messages.ended(id)).result, { square: 16 });
      const error = await failureOf(queue.request({ payload: 'four' }));
      assert.instance(error, ChasquiError);
      assert.is(error.code, 'not_acked');
    } finally {
      stop.abort();
      await working;
    }
  },

  async 'a schedule sends its message, and can be paused, run by hand and removed'(chasqui) {
    const queue = await createQueue(chasqui, 'reports');
    const { schedules } = chasqui;
    await schedules.create('often', { queue: 'reports', everyMs: 1_000, message: { payload: 'tick', key: 'k' } });
    for await (const message of queue.receive()) {
      assert.equal([message.json(), message.key], ['tick', 'k']);
      assert.ok(Date.parse(message.headers['chasqui-due-at']!) > 0);
      await message.ack();
      break;
    }
    await schedules.remove('often');

    const nightly = { queue: 'reports', cron: '0 3 * * *', timezone: 'America/Lima', message: { payload: 'night' } };
    await schedules.create('nightly', nightly);
    assert.is((await schedules.update('nightly', { paused: true })).paused, true);
    const { id } = await schedules.run('nightly');
    assert.is((await queue.browse()).messages.find((message) => message.id === id)?.payload, 'night');
    const listed = (await schedules.list()).schedules.map(({ name, cron, timezone }) => [name, cron, timezone]);
    assert.equal(listed, [['nightly', '0 3 * * *', 'America/Lima']]);
  },

  async 'an ordered queue delivers one message of a key at a time'(chasqui) {
    const queue = await createQueue(chasqui, 'accounts', { ordered: 'key' });
    await queue.send(['a1', 'a2', 'b1'].map((payload) => ({ payload, key: payload[0]! })));
    const first = await queue.receiveBatch({ max: 3 });
    assert.equal(payloadsOf(first), ['a1', 'b1']);
    await first[0]!.ack();
    assert.equal(payloadsOf(await queue.receiveBatch({ max: 3 })), ['a2']);
  },

  async 'higher priorities go first, up to the limit of leased messages'(chasqui) {
    const queue = await createQueue(chasqui, 'mail', { maxLeased: 2 });
    await queue.send([0, 9, 5].map((priority) => ({ payload: priority, priority })));
    const received = await queue.receiveBatch({ max: 3 });
    assert.equal([payloadsOf(received), received[0]!.priority], [[9, 5], 9]);
  },

  async 'a temporary failure costs no attempt, and a message has retry options of its own'(chasqui) {
    const queue = await createQueue(chasqui, 'calls');
    await queue.send({ payload: 'once', maxAttempts: 1 });
    const attempts: number[] = [];
    for await (const message of queue.receive()) {
      await message.nack({ delayMs: 10, temporary: attempts.push(message.attempt) === 1 });
      if (attempts.length === 2) break;
    }
    assert.equal([attempts, (await queue.info()).counts.dead], [[1, 1], 1]);

    await queue.send({ payload: 'later', retryDelayMs: 3_600_000 });
    await (await queue.receiveBatch())[0]!.nack();
    assert.is((await queue.info()).counts.scheduled, 1);
  },

  async 'definitions are planned, applied and exported'({ definitions }) {
    const wanted: DefinitionSet = {
      topics: [{ name: 'shop' }],
      queues: [{ name: 'orders', description: 'Paid orders', ordered: 'key' }],
      subscriptions: [{ name: 'eu', filter: 'shop/eu/#' }],
    };
    const planned = (await definitions.plan(wanted)).map(({ action, kind, name }) => `${action} ${kind} ${name}`);
    assert.equal(planned, ['create topic shop', 'create queue orders', 'create subscription eu']);
    await definitions.apply(wanted);
    assert.equal(await definitions.plan(wanted), []);
    const exported = await definitions.export();
    assert.equal([exported.queues![0]!.description, exported.subscriptions![0]!.filter], ['Paid orders', 'shop/eu/#']);
    assert.equal(await definitions.plan(exported), []);
  },

  async 'a topic keeps the latest retained message of each address'(chasqui) {
    await chasqui.topics.create({ name: 'home' });
    const home = chasqui.topic<number>('home');
    for (const payload of [20, 21]) await home.publish('kitchen', { payload, retain: true });
    await home.publish('hall', { payload: 18 });
    const latest: unknown[] = [];
    for await (const message of home.latest()) latest.push([message.address, message.json()]);
    assert.equal(latest, [['home/kitchen', 21]]);
  },

  async 'a schema refuses a payload before it is sent'(chasqui) {
    const validate = (value: unknown) =>
      typeof value === 'number' ? { value } : { issues: [{ message: 'no number' }] };
    const schema: PayloadSchema<number> = { '~standard': { version: 1, validate } };
    await chasqui.queues.create({ name: 'amounts' });
    const queue = chasqui.queue('amounts', { schema });
    assert.is((await failureOf(queue.send({ payload: 'five' as never }))).code, 'invalid_request');
    await queue.send({ payload: 5 });
    assert.equal(payloadsOf(await queue.receiveBatch({ max: 2 })), [5]);
  },

  async 'many concurrent sends keep their order'(chasqui) {
    const queue = await createQueue(chasqui, 'numbers');
    const payloads = Array.from({ length: 1_200 }, (_, n) => Buffer.from(`${n}`));
    await Promise.all(payloads.map((payload) => queue.send({ payload })));
    const texts: string[] = [];
    while (texts.length < payloads.length) {
      texts.push(...(await queue.receiveBatch({ max: 100 })).map((message) => message.text()));
    }
    assert.equal(texts, payloads.map(String));
  },
};
