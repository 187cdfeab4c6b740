import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';
import { type givenQueue, givenRetrying, orders } from './test/queue-fixtures.ts';

const withQueues = (
  given: (client: Chasqui) => Promise<unknown>,
  body: Parameters<typeof withScreen>[1],
) => withScreen({ view: 'queues', given }, body);

const payloadsOf = async (client: Chasqui, state: 'ready' | 'scheduled' = 'ready') =>
  (await client.queue('orders').browse({ state })).messages.map(({ payload }) => payload);

/** Creates the queue `orders` with options, and sends the messages. */
const queueWith =
  (options: object, messages: Parameters<typeof givenQueue>[1]) =>
  async (client: Chasqui): Promise<void> => {
    await client.queues.create({ name: 'orders', ...options });
    await client.queue('orders').send(messages);
  };

test('a correction replaces a delayed message, and keeps its due time and expiry', () =>
  withQueues(
    queueWith({}, [{ payload: 1, delayMs: 3_600_000, ttlMs: 7_200_000 }]),
    async (ui, client) => {
      const readTimes = async () => {
        const [message] = (await client.queue('orders').browse({ state: 'scheduled' })).messages;
        return (await client.messages.status(message!.id)).groups[0]!;
      };
      const before = await readTimes();
      assert.match(
        await ui.press('<tab>lllE'),
        /Edit and replace.*keeps the due time and the expiry/s,
      );
      assert.match(await ui.press('0<enter>'), /✔ Resent as \S+, which replaces/);
      const after = await readTimes();
      assert.equal([await payloadsOf(client, 'scheduled'), after.dueAt], [[10], before.dueAt]);
      assert.ok(Math.abs(Date.parse(after.expiresAt!) - Date.parse(before.expiresAt!)) < 30_000);
    },
  ));

test('the correction of a retrying message is ready at once', () =>
  withQueues(
    (client) => givenRetrying(client, [{ payload: 1 }]),
    async (ui, client) => {
      if (!ui.text.includes('[retrying')) {
        await ui.press('ll');
      }
      assert.match(await ui.press('<tab>E'), 'keeps the expiry, and is ready');
      await ui.press('0<enter>');
      assert.equal([await payloadsOf(client), await payloadsOf(client, 'scheduled')], [[10], []]);
    },
  ));

test('the form counts the messages of the key that will overtake a correction, and asks', () => {
  const steps = [1, 2, 3, 4, 5].map((payload) => ({ payload, key: payload === 3 ? 'bob' : 'ana' }));
  return withQueues(queueWith({ ordered: 'key' }, steps), async (ui, client) => {
    assert.match(await ui.press('<tab>E'), '3 messages with the key ana');
    assert.match(await ui.press('<escape>jE'), '2 messages with the key ana');
    assert.match(await ui.press('0<enter>'), /2 messages with the key ana.*▸ Cancel/s);
    assert.match(await ui.press('<enter>'), '┃ 20');
    assert.equal(await payloadsOf(client), [1, 2, 3, 4, 5]);
    await ui.press('<enter><down><enter>');
    assert.equal(await payloadsOf(client), [1, 3, 4, 5, 20]);
    assert.match(await ui.press('GE0<enter>'), 'which replaces');
  });
});

test('the correction of a unique job keeps its dedup id', () =>
  withQueues(
    queueWith({ dedupUntil: 'end' }, [{ payload: 1, dedupId: 'page-7' }]),
    async (ui, client) => {
      assert.match(await ui.press('<tab>E0<enter>'), 'which replaces');
      assert.ok((await client.queue('orders').send({ payload: 2, dedupId: 'page-7' })).duplicate);
      assert.equal(await payloadsOf(client), [10]);
    },
  ));

test('a job is found by its dedup id, and cancelled', () => {
  const jobs = [41, 42].map((payload) => ({ payload, dedupId: `remind-${payload}` }));
  return withQueues(queueWith({ dedupUntil: 'end' }, jobs), async (ui, client) => {
    const found = await ui.press('<tab>/dedup=remind-42<enter>');
    assert.match(found, /remind-42 .*1 of 1/s);
    assert.not.match(found, 'remind-41');
    await ui.press(':queue cancel<enter>orders<tab>remind-42<enter>');
    await ui.until(/Cancelled/);
    assert.equal(await payloadsOf(client), [41]);

    await ui.press(':queue cancel<enter>orders<tab><tab>remind-<enter>');
    await ui.until(/Cancel 1 job of queue orders, such as remind-41/);
  });
});

test('the correction of a redriven job does not drop the newer job that has its dedup id', () =>
  withQueues(
    queueWith({ dedupUntil: 'end' }, [{ payload: 1, dedupId: 'page-7' }]),
    async (ui, client) => {
      const queue = client.queue('orders');
      await ui.press('<tab>E0');
      await (await queue.receiveBatch())[0]!.reject('bad');
      const newer = await queue.send({ payload: 2, dedupId: 'page-7' });
      await queue.redrive();
      assert.match(await ui.press('<enter>'), /will run without its dedup id.*▸ Cancel/s);
      assert.match(await ui.press('<down><enter>'), /Resent as \S+ without its dedup id/);
      assert.equal(
        [await payloadsOf(client), (await queue.find('page-7'))?.id],
        [[2, 10], newer.id],
      );
    },
  ));

test('nothing is sent if the original has run while it was edited', () =>
  withQueues(queueWith({}, orders(1)), async (ui, client) => {
    await ui.press('<tab>E');
    await (await client.queue('orders').receiveBatch())[0]!.ack();
    assert.match(await ui.press('<enter>'), 'ran meanwhile, and is acked. Nothing was sent.');
    assert.equal(await payloadsOf(client), []);
  }));

test('an original that is received during the correction keeps its lease, and nothing is sent', () =>
  withQueues(queueWith({}, orders(1)), async (ui, client) => {
    const correct = client.messages.correct.bind(client.messages);
    client.messages.correct = async (...call) => {
      await client.queue('orders').receiveBatch();
      return correct(...call);
    };
    assert.match(await ui.press('<tab>E<enter>'), 'is leased');
    const { ready, leased } = (await client.queues.info('orders')).counts;
    assert.equal([ready, leased], [0, 1]);
  }));

test('the original stays if its correction is refused', () =>
  withQueues(queueWith({ maxBytes: 1 }, [{ payload: 1 }]), async (ui, client) => {
    assert.match(await ui.press('<tab>E0<enter>'), /┃ 10.*│ ✖ /s);
    assert.equal(await payloadsOf(client), [1]);
  }));

test('a leased message and the message of a subscription are copied, and the form says who gets the copy', () =>
  withQueues(queueWith({}, orders(1)), async (ui, client) => {
    assert.match(await ui.press('r<tab>E'), /send a copy.*A consumer of orders gets the copy/s);
    await client.topics.create({ name: 'shop' });
    for (const name of ['billing', 'stock']) {
      await client.subscriptions.put(name, { filter: 'shop/#' });
    }
    await client.topic('shop').publish('eu', { payload: 1 });
    assert.match(
      await ui.press('<escape>3<tab>E'),
      'Every subscriber of shop/eu gets the copy: billing, stock.',
    );
  }));

test('b takes the selected message back from another consumer', () =>
  withQueues(queueWith({ leaseMs: 3_600_000 }, orders(2)), async (ui, client) => {
    const [first, second] = await client
      .queue('orders')
      .receiveBatch({ max: 2, consumer: 'worker-7' });
    assert.match(await ui.press('<ctrl-r><tab>ljb'), `message ${second!.id}?`);
    await ui.press('<down><enter>');
    await ui.until(/\[leased 1\]/);
    assert.is((await client.messages.status(first!.id)).groups[0]!.state, 'leased');
  }));

test.run();
