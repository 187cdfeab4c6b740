import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withScreen } from '../../test/with-screen.ts';

test('the form of options asks before it deletes messages, and Enter alone returns to it', () =>
  withScreen({ view: 'queues' }, async (ui, client) => {
    const ttlOf = async () => (await client.queues.info('orders')).options.ttlMs;
    await client.queues.create({ name: 'orders' });
    await client.queue('orders').send({ payload: 1 });
    await ui.press('<ctrl-r>:queue update --ttl<enter>1d<enter>');
    assert.is(await ttlOf(), 86_400_000);

    const question = await ui.press(':queue update --ttl<enter>2s<enter>');
    assert.match(question, /deletes 1 message of the queue orders.*▸ Cancel/s);
    assert.match(await ui.press('<enter>'), /Options of orders.*2s/s);
    assert.is(await ttlOf(), 86_400_000);

    await ui.press('<enter>');
    await ui.press('<down><enter>');
    assert.is(await ttlOf(), 2_000);
  }));

test('the form sets the time of results, and asks before an empty field shortens it', () =>
  withScreen({ view: 'queues' }, async (ui, client) => {
    const timeOf = async () => (await client.queues.info('orders')).options.keepResultsMs;
    await client.queues.create({ name: 'orders' });
    await client.queue('orders').send({ payload: 1 });
    await (await client.queue('orders').receiveBatch())[0]!.ack({ result: 2 });
    await ui.press('<ctrl-r>:queue update --keep-results<enter>2d<enter>');
    assert.is(await timeOf(), 172_800_000);

    const question = await ui.press(':queue update --keep-results<enter><ctrl-u><enter>');
    assert.match(question, /shortens how long the queue orders keeps.*▸ Cancel/s);
    await ui.press('<down><enter>');
    assert.is(await timeOf(), undefined);
  }));

test.run();
