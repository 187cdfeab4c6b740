import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui, LatestQuery } from '../../../tui/client/client.ts';
import { rejection } from '../../../tui/client/test/rejection.ts';
import { withNodeAndClient } from '../../../tui/client/test/with-node.ts';

const payloads = async (client: Chasqui, query: LatestQuery) =>
  (await client.latestMessages(query)).messages.map(({ payload }) => payload);

test('the latest messages include consumed ones, newest first, of all or of one queue, topic or subscription', () =>
  withNodeAndClient(async (client) => {
    assert.equal(await payloads(client, {}), []);
    await client.queues.create({ name: 'orders' });
    await client.topics.create({ name: 'shop' });
    await client.subscriptions.put('eu', { filter: 'shop/eu' });
    assert.equal(await payloads(client, { queue: 'orders' }), []);
    await client.queue('orders').send(Array.from({ length: 40 }, (_, payload) => ({ payload })));
    for (const message of await client.queue('orders').receiveBatch({ max: 40 })) {
      await message.ack();
    }
    await client.topic('shop').publish('eu', { payload: 'eu' });
    await client.topic('shop').publish('us', { payload: 'us' });
    assert.equal(await payloads(client, { queue: 'orders', limit: 3 }), [39, 38, 37]);
    assert.equal(await payloads(client, { topic: 'shop' }), ['us', 'eu']);
    assert.equal(await payloads(client, { subscription: 'eu' }), ['eu']);
    const { messages } = await client.latestMessages({ limit: 100 });
    assert.is(messages.length, 42);
    assert.equal(
      messages.slice(0, 3).map(({ queue, address }) => queue ?? address),
      ['shop/us', 'shop/eu', 'orders'],
    );
    const since = new Date(Date.parse(messages[0]!.publishedAt) + 1).toISOString();
    assert.equal(await payloads(client, { since }), []);
    assert.ok((await payloads(client, { since: messages[0]!.publishedAt })).includes('us'));
  }));

test('the latest messages leave out a purged topic and a deleted queue', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'orders' });
    await client.topics.create({ name: 'shop' });
    await client.queue('orders').send({ payload: 1 });
    await client.topic('shop').publish('eu', { payload: 2 });
    await client.topics.purge('shop');
    assert.equal(await payloads(client, {}), [1]);
    await client.queues.remove('orders');
    assert.equal(await payloads(client, {}), []);
  }));

test('large payloads shorten the list of latest messages, and two names are refused', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'scans' });
    for (let count = 0; count < 8; count++) {
      await client.queue('scans').send({ payload: 'x'.repeat(300_000) });
    }
    assert.is((await payloads(client, {})).length, 2);
    assert.match(
      (await rejection(client.latestMessages({ queue: 'scans', topic: 'a' }))).message,
      'only one of',
    );
  }));

test.run();
