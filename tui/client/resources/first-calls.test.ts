// The first lines of a program, with an unset variable or a token that may do little.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { rejection } from '../test/rejection.ts';
import { sendUntilOnSocket } from '../test/send-until-on-socket.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const message = { payload: 1 };
const schedule = { queue: 'q', everyMs: 60_000, message };
const ifNotExists = { ifNotExists: true };

const callsByName: Record<string, (client: Chasqui, name: string) => Promise<unknown>> = {
  'queues.create': ({ queues }, name) => queues.create({ name }, ifNotExists),
  'queues.remove': ({ queues }, name) => queues.remove(name),
  'topics.create': ({ topics }, name) => topics.create({ name }),
  'schedules.create': ({ schedules }, name) => schedules.create(name, schedule),
  'schedules.get': ({ schedules }, name) => schedules.get(name),
  send: (client, name) => client.queue(name).send(message),
  'send of a list': (client, name) => client.queue(name).send([message]),
  request: (client, name) => client.queue(name).request(message),
  info: (client, name) => client.queue(name).info(),
  cancel: (client, name) => client.queue(name).cancel('a'),
  receive: (client, name) => client.queue(name).receive().next(),
  receiveBatch: (client, name) => client.queue(name).receiveBatch(),
  settle: (client, name) => client.queue(name).settle({ ack: ['x'] }),
  work: (client, name) =>
    client.queue(name).work(() => {}, { retryForMs: Number.POSITIVE_INFINITY }),
  feed: (client, name) => client.queue(name).feed().next(),
  put: (client, name) => client.subscription(name).put({ filter: '#' }),
  'feed of a subscription': (client, name) => client.subscription(name).feed().next(),
  publish: (client, name) => client.topic(name).publish('a', message),
  latest: (client, name) => client.topic(name).latest().next(),
  read: (client, name) => client.topic(name).read().next(),
};

test('each call refuses the names undefined and null, even if a resource has that word as its name', () =>
  withNodeAndClient(async (client) => {
    for (const name of ['q', 'undefined', 'null']) {
      await client.queues.create({ name });
      await client.topics.create({ name });
      await client.queue(name).send(message);
    }
    await sendUntilOnSocket(client);

    for (const [call, make] of Object.entries(callsByName)) {
      for (const name of [undefined, null]) {
        const { code, detail } = await rejection(make(client, name as never));
        assert.is(code, 'invalid_name', `${call} with ${name}`);
        assert.match(detail!, 'The name is undefined or null.');
      }
    }
    assert.equal((await client.subscriptions.list()).subscriptions, []);
    assert.is((await client.queue('undefined').info()).counts.ready, 1);
  }));

test('a handle without a name may be made, and a number still names a queue', () =>
  withNodeAndClient(async (client) => {
    assert.is(client.queue(undefined as never).name, undefined);

    await client.queues.create({ name: '42' });
    await client.queue('42').send(message);
    const byNumber = client.queue(42 as never);
    assert.is((await byNumber.info()).name, '42');
    assert.is((await byNumber.receiveBatch()).length, 1);
  }));

test('with ifNotExists, a token that may only publish gets what exists, and forbidden for the rest', () =>
  withNodeAndClient(async (admin, { url }) => {
    await admin.queues.create({ name: 'mine', maxAttempts: 3 });
    await admin.queues.create({ name: 'hidden', private: true });
    await admin.topics.create({ name: 'mine' });
    const { token } = await admin.tokens.create({
      name: 'app',
      pattern: 'mine*',
      rights: ['publish'],
    });
    await using client = await connect({ nodes: url, token });
    const { queues, topics } = client;

    assert.is(
      (await queues.create({ name: 'mine', maxAttempts: 9 }, ifNotExists)).options.maxAttempts,
      3,
    );
    assert.is((await topics.create({ name: 'mine' }, ifNotExists)).name, 'mine');

    for (const name of ['mine2', 'hidden']) {
      const { code, about } = await rejection(queues.create({ name }, ifNotExists));
      assert.equal([code, about], ['forbidden', 'POST /v1/queues']);
    }
    assert.is((await rejection(queues.create({ name: 'mine' }))).code, 'forbidden');
  }));

test.run();
