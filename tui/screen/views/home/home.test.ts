import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { createShop } from '../../test/shop.ts';
import { withScreen } from '../../test/with-screen.ts';

const feedOf = (text: string): string => text.slice(text.indexOf('Live feed'));

async function createTraffic(client: Chasqui): Promise<void> {
  for (const name of ['bills', 'orders']) {
    await client.queues.create({ name });
    await client.queue(name).send({ payload: `for ${name}` });
    for (const message of await client.queue(name).receiveBatch({ max: 1 })) await message.ack();
  }
  await client.topics.create({ name: 'shop' });
  await client.subscriptions.put('doors', { filter: 'shop/door' });
  await client.topic('shop').publish('freezer', { payload: { celsius: -18 } });
}

test('the feed opens with the latest messages, the selection narrows it, and Esc shows all again', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    assert.match(feedOf(await ui.resize(80, 24)), /shop\/freezer +celsius -18.*orders +for orders.*bills +for bills/s);
    assert.match(feedOf(await ui.press('j')), /queue orders.*for orders/s);
    assert.not.match(feedOf(ui.text), /bills|freezer/);
    assert.match(feedOf(await ui.press('<tab>')), /topic shop.*celsius.*-18/s);
    assert.match(feedOf(await ui.press('j')), /subscription doors.*Messages appear here/s);
    await client.topic('shop').publish('door', { payload: 'open' });
    assert.not.match(feedOf(await ui.until(/shop\/door +open/)), 'freezer');
    assert.match(feedOf(await ui.press('<escape>')), /all queues and topics.*open.*celsius.*for orders/s);
  }));

test('moving in the feed pauses it, Enter opens the message, and g follows again', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    await ui.press('<tab><tab>j');
    await client.queue('bills').send({ payload: 'later' });
    assert.not.match(feedOf(await ui.press('<ctrl-r>')), 'later');
    assert.match(await ui.press('<enter>'), /Message \d+-\d+.*acked.*for orders/s);
    assert.match(feedOf(await ui.press('<escape>g')), /▸ .*later/);
  }));

test('a full quota is one problem however many queues it stops, and Enter shows what fills it', async () => {
  const given = async (client: Chasqui) => {
    await createTraffic(client);
    await client.users.update('admin', { maxBytes: 1 });
  };
  await withScreen({ given }, async (ui) => {
    const text = await ui.until(/Needs attention.*admin +Full quota.*retention.*shop/s);
    assert.is(text.match(/admin +Full quota|(?:bills|orders) +Full quota/g)?.length, 1);
    await ui.press('<shift-tab><enter>');
    await ui.until(/Users.*full quota +the retention: \d+ B, most in the topic shop/s);
  });
});

test('a red problem stands above four yellow ones, with its whole error, and R retries in place', async () => {
  const error = 'connect ECONNREFUSED: the database of the payment service is down';
  const given = async (client: Chasqui) => {
    for (const name of ['a', 'b', 'c', 'd', 'payments']) {
      await client.queues.create({ name, retryDelayMs: 600_000 });
      await client.queue(name).send([{ payload: 1 }, { payload: 2 }]);
    }
    for (const message of await client.queue('payments').receiveBatch({ max: 2 })) await message.nack({ error });
  };
  await withScreen({ given }, async (ui, client) => {
    const [, , title, ...rows] = (await ui.resize(80, 24)).split('\n');
    assert.match(title!, 'Needs attention');
    assert.match(rows.join('').replace(/[│ ]+/g, ' '), new RegExp(`^ ✖ payments Failing: ${error}`));
    await ui.press('R');
    assert.is((await client.queues.info('payments')).counts.ready, 2);
    assert.is(ui.screen.view?.name, 'home');
  });
});

test('an unused cursor goes to the queue with the worst trouble, and a used one stays', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    await client.queue('orders').send({ payload: 1 });
    await ui.until(/▸ ! +orders +1 /);
    await ui.press('j');
    await client.queue('orders').send({ payload: 2 });
    assert.match(await ui.until(/! +orders +2 /), /▸ +bills/);
  }));

test('the panes stay in their places when trouble comes and goes', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    const places = () => ui.frame.picture.panes.map(({ area }) => area);
    for (const [width, height] of [
      [80, 24],
      [120, 40],
    ] as const) {
      await client.queues.purge('orders');
      await ui.resize(width, height);
      await ui.until(/Nothing needs attention/);
      const calm = places();
      await client.queue('orders').send({ payload: 1 });
      await ui.until(/orders +No consumers/);
      assert.equal(places(), calm);
    }
  }));

test('the cursor reaches every problem, and a key acts on its queue', () =>
  withScreen({ given: createShop }, async (ui, client) => {
    await ui.resize(60, 16);
    assert.match(await ui.press('<shift-tab>G'), /▸ ! +eu-dashboard +No consumers/);
    assert.match(await ui.press('gjj'), /▸ ! +mail\.notify +Paused/);
    await ui.press('Z');
    assert.is((await client.queues.info('mail.notify')).paused, false);
  }));

test('a new problem does not take the focus, and a key for a solved problem hits no other queue', () =>
  withScreen({ given: (client) => client.queues.create({ name: 'calm' }) }, async (ui, client) => {
    await ui.resize(80, 24);
    await ui.press('y');
    for (const name of ['one', 'two']) {
      await client.queues.create({ name });
      await client.queue(name).send({ payload: 1 });
    }
    await ui.press('<ctrl-r>y<shift-tab>gzy');
    assert.equal(ui.copied, ['calm', 'calm', 'one']);
    for (const name of ['one', 'two']) await client.queues.remove(name);
    await ui.press('<ctrl-r>z');
    assert.not.ok((await client.queues.info('calm')).paused);
    await ui.press('1');
    assert.match(await ui.press('0y'), 'Copied calm.');
  }));

test.run();
