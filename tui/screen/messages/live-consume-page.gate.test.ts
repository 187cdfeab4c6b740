import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { fetchListWindow } from '../../operations/fetch-resource-overview.ts';
import type { Screen } from '../screen.ts';
import { TestScreen, withScreen } from '../test/with-screen.ts';
import { groupActions, queuesView } from '../views/queues/queues-and-subscriptions.ts';
import { givenQueue, orders } from './test/queue-fixtures.ts';

const withOrders = (count: number, body: Parameters<typeof withScreen>[1]) =>
  withScreen({ view: 'queues', given: (client) => givenQueue(client, orders(count)) }, body);

/** Waits until `count` messages are ready, and checks that none has used an attempt. */
async function assertUntouched(client: Chasqui, count: number): Promise<void> {
  await waitUntil(
    'the messages are back',
    async () => (await client.queues.info('orders')).counts.ready === count,
  );
  const { messages } = await client.queue('orders').browse({ limit: 50 });
  assert.equal(
    messages.map(({ attempts }) => attempts),
    Array(count).fill(0),
  );
}

test('messages arrive by themselves up to a limit, keys ack them, and Esc gives back the rest', () =>
  withOrders(0, async (ui, client) => {
    assert.match(await ui.press('C<enter>'), 'Waiting for a message of orders.');
    await client.queue('orders').send(orders(25));
    await ui.until(/20 held: ack some to get more/);
    assert.is((await client.queues.info('orders')).counts.ready, 5);
    await ui.press('aaa');
    await ui.until(/20 held/);
    assert.is((await client.queues.info('orders')).counts.acked, 3);
    await ui.press('<escape>');
    await ui.until(/Stopped consuming orders\. Gave back 20 messages/);
    await assertUntouched(client, 22);
  }));

test('S and C both consume a queue or a subscription, but on home S adds to the topic', () =>
  withOrders(0, async (ui, client) => {
    await client.topics.create({ name: 'news' });
    await client.subscriptions.put('archive', { filter: 'news/#' });
    for (const key of ['S', 'C']) {
      assert.match(await ui.press(`1${key}`), 'Consume orders?');
      assert.match(await ui.press(`<escape>3${key}`), 'Consume archive?');
      await ui.press('<escape>');
    }

    assert.match(await ui.press(':subscribe'), '▸ sub create');

    await ui.press('<escape>0<ctrl-r>');
    await ui.until(/└ archive/);
    assert.match(await ui.press('<tab>GS'), 'Subscribe to news');
    assert.match(await ui.press('<escape>C'), 'Consume archive?');
  }));

test('quitting or another context gives back the held messages, and one that arrives at that moment', () =>
  withOrders(2, async (ui, client) => {
    await ui.press('C<enter>');
    await ui.until(/2 held/);
    const { screen } = ui;
    screen.connect({ client, contextName: 'other' }, screen.view);
    await screen.disconnect();
    await assertUntouched(client, 2);
    await ui.press('C<enter>');
    await ui.until(/2 held/);
    await Promise.all([ui.session.stop(), client.queue('orders').send(orders(1))]);
    await assertUntouched(client, 3);
  }));

test('the status line says that the queue was deleted, also while messages are held', () =>
  withOrders(1, async (ui, client) => {
    await ui.press('C<enter>');
    await ui.until(/1 held/);
    await client.queues.remove('orders');
    await ui.until(/\n ✖ There is no queue/);
  }));

test('the lease of a held message does not end', () =>
  withOrders(1, async (ui, client) => {
    await client.queues.update('orders', { leaseMs: 3_000 });
    await ui.press('<ctrl-r>C<enter>');
    await ui.until(/1 held/);
    const leased = async () =>
      (await client.queue('orders').browse({ state: 'leased' })).messages[0];
    const { leaseUntil } = (await leased())!;
    await waitUntil(
      'the lease is extended',
      async () => ((await leased())?.leaseUntil ?? '') > leaseUntil!,
    );
    await ui.press('<escape>');
    await assertUntouched(client, 1);
  }));

test('automatic acks need an answer that pasted text cannot give, and an unprotected context', () =>
  withOrders(150, async (ui, client) => {
    await ui.press('Cj<enter>');
    await ui.until(/20 held/);
    await ui.press('<escape>');
    ui.screen.connection.mark = { protected: true };
    assert.match(await ui.press('C<down><down><enter>'), 'This context is protected.');
    ui.screen.connection.mark = {};
    await ui.press('C<down><enter>');
    await ui.until(/150 acked automatically.*100 of 100/s);
    assert.match(await ui.press('a'), 'This message is already acked.');
    assert.is((await client.queues.info('orders')).counts.acked, 150);
  }));

test('a subscription is consumed too, and a deleted one says so', () =>
  withScreen({ view: 'topics' }, async (ui, client) => {
    await ui.press('csales<enter>Saudit<enter>3C<enter>');
    await client.topic('sales').publish('eu', { payload: 1 });
    await ui.until(/Consuming audit.*1 held.*sales\/eu/s);
    await client.subscriptions.remove('audit');
    await ui.until(/Consuming audit +There is no/);
  }));

test('a user without the permission is refused before the question', () =>
  withOrders(1, async (_, admin, node) => {
    await admin.queues.update('orders', { private: true });
    const token = await node.tokenOf('ana');
    await admin.grants.put('ana', 'orders', ['watch']);
    await using client = await connect({ nodes: node.url, token });
    await using ui = new TestScreen(client, { view: 'queues' });
    assert.match(
      await ui.press('C'),
      /orders belongs to admin, and you lack the consume permission.*--consume --watch/s,
    );
  }));

test('a view without a list of messages receives and acks in place, and shares its leases with the queues', () =>
  withOrders(2, async (_, client) => {
    const { items } = await fetchListWindow(
      client,
      'queue',
      { search: '', sort: 'name', limit: 1 },
      {},
    );
    const open = (screen: Screen) => ({
      layout: () => [],
      actions: () => groupActions(screen, 'queue', items[0]),
    });
    await using ui = new TestScreen(client, {
      view: 'plain',
      views: [{ name: 'plain', open }, queuesView],
    });
    assert.match(await ui.press('r'), /Received \S+ Settle it within .*1000/);
    await ui.press('ar1a');
    assert.is((await client.queues.info('orders')).counts.acked, 2);
  }));

test.run();
