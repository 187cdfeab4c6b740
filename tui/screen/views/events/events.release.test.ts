import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { orders } from '../../test/shop-fixture.ts';
import { withScreen } from '../../test/with-screen.ts';

test('a burst of dead letters appears among the events, and leaves them after a day', () =>
  withScreen({ view: 'events' }, async (ui, client) => {
    await client.queues.create({ name: 'orders' });
    await client.queue('orders').send(orders(50));
    const received = await client.queue('orders').receiveBatch({ max: 50 });
    await Promise.all(received.map((message) => message.reject('card declined')));
    await ui.press('/dead orders<enter>');
    await ui.until(/▸ ! .*orders.*╭ dead_letters /s);
    ui.screen.connection.now = () => Date.now() + 25 * 3_600_000;
    assert.match(await ui.press('<escape><ctrl-r>'), 'Nothing has happened in the last day.');
  }));

test.run();
