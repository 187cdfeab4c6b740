import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { lineText } from '../../terminal/styled-line.ts';
import { createShop } from '../../test/shop-fixture.ts';
import { detailsOf, withScreen } from '../../test/with-screen.ts';

const feedOf = (text: string): string => text.slice(text.indexOf('Live feed'));

async function createTraffic(client: Chasqui): Promise<void> {
  for (const name of ['bills', 'orders']) {
    await client.queues.create({ name, lateAfterMs: 1 });
    await client.queue(name).send({ payload: `for ${name}` });
    for (const message of await client.queue(name).receiveBatch({ max: 1 })) {
      await message.ack();
    }
  }
  await client.topics.create({ name: 'shop' });
  await client.subscriptions.put('doors', { filter: 'shop/door' });
  await client.topic('shop').publish('freezer', { payload: { celsius: -18 } });
}

test('the feed opens with the latest messages, the selection narrows it, and Esc shows all again', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    assert.match(
      feedOf(await ui.resize(80, 24)),
      /shop\/freezer +celsius -18.*orders +for orders.*bills +for bills/s,
    );
    assert.match(feedOf(await ui.press('j')), /queue orders.*for orders/s);
    assert.not.match(feedOf(ui.text), /bills|freezer/);
    assert.match(feedOf(await ui.press('<tab>')), /topic shop.*celsius.*-18/s);
    assert.match(feedOf(await ui.press('j')), /subscription doors.*Messages that you may read/s);
    await client.topic('shop').publish('door', { payload: 'open' });
    assert.not.match(feedOf(await ui.until(/shop\/door +open/)), 'freezer');
    assert.match(
      feedOf(await ui.press('<escape>')),
      /all queues and topics.*open.*celsius.*for orders/s,
    );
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
    const text = await ui.until(/The quota of admin is full/);
    assert.match(text, /▸ ✖ bills, doors, orders +The quota.*1 of 1/s);
    await ui.press('<enter>');
    await ui.until(/Users.*full quota +the retention: \d+ B, most in the topic shop/s);
  });
});

test('failed attempts stand above late queues, with their whole error, and R retries in place', async () => {
  const error = 'connect ECONNREFUSED: the database of the payment service is down';
  const given = async (client: Chasqui) => {
    for (const name of ['a', 'b', 'c', 'd', 'payments']) {
      await client.queues.create({ name, retryDelayMs: 600_000, lateAfterMs: 1 });
      await client.queue(name).send([{ payload: 1 }, { payload: 2 }]);
    }
    for (const message of await client.queue('payments').receiveBatch({ max: 2 })) {
      await message.nack({ error });
    }
  };
  await withScreen({ given }, async (ui, client) => {
    assert.match(
      await ui.resize(80, 24),
      /▸ ✖ payments +Failing: connect ECONN.*! a, b, c, d +Late: no consumers/s,
    );
    assert.match(detailsOf(ui), error);
    await ui.press('R');
    assert.is((await client.queues.info('payments')).counts.ready, 2);
    assert.is(ui.screen.view?.name, 'home');
  });
});

test('a new cause takes an unused cursor, also after the help was open, and a used cursor stays', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    await ui.press('?<escape>');
    await client.queue('orders').send({ payload: 1 });
    assert.is((await ui.until(/▸ ! Late: no consumers +orders/)).split('▸').length, 2);
    await ui.press('<tab>');
    await client.queue('bills').send({ payload: 2 });
    const text = await ui.until(/! bills, orders +Late: no consumers/);
    assert.match(text, /▸ [ !] {2}bills/);
    assert.is(text.split('▸').length, 2);
  }));

test('in a large terminal, the lists and the feed stay in place when trouble comes', () =>
  withScreen({ given: createTraffic }, async (ui, client) => {
    const positions = () =>
      ui.frame.picture.panes
        .filter(({ title }) => /^(Queues|Topics|Live)/.test(lineText(title)))
        .map(({ area }) => area);
    await ui.until(/Nothing needs attention/);
    const calm = positions();
    await client.queue('orders').send({ payload: 1 });
    await ui.press('<ctrl-r>');
    await ui.until(/no consumers +orders/);
    assert.equal(positions(), calm);
  }));

test('the cursor reaches every cause, and a key acts on its queue', () =>
  withScreen({ given: createShop }, async (ui, client) => {
    await ui.resize(60, 16);
    assert.match(await ui.press('G'), /▸ ! .* (\d) of \1 /s);
    assert.match(await ui.press('gjj'), /▸ ! mail\.notify +Late: paused/);
    await ui.press('Z');
    assert.is((await client.queues.info('mail.notify')).paused, false);
  }));

test('a new cause does not take a used cursor, and a key for a solved cause hits no other queue', () =>
  withScreen({ given: (client) => client.queues.create({ name: 'calm' }) }, async (ui, client) => {
    await ui.resize(80, 24);
    await ui.press('y');
    for (const name of ['one', 'two']) {
      await client.queues.create({ name, lateAfterMs: 1 });
      await client.queue(name).send({ payload: 1 });
    }
    await ui.press('<ctrl-r>');
    await ui.press('y<shift-tab>gy');
    assert.equal(ui.copied, ['calm', 'calm', 'Late: no consumers']);
    for (const name of ['one', 'two']) {
      await client.queues.remove(name);
    }
    await ui.press('<ctrl-r>z');
    assert.not.ok((await client.queues.info('calm')).paused);
    await ui.press('1');
    assert.match(await ui.press('0y'), 'Copied calm.');
  }));

test.run();
