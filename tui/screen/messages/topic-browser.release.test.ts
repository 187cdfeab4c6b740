import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';
import { orders } from './test/queue-fixtures.ts';

async function given(client: Chasqui): Promise<void> {
  await client.topics.create({ name: 'shop' });
  await client.subscriptions.put('billing', { filter: 'shop/#' });
  await client.subscriptions.put('mail', { filter: 'shop/eu' });
  await client.topic('shop').publish('eu', orders(150));
}

test('a topic shows its newest message, until the user moves into the list', () =>
  withScreen({ view: 'topics', given }, async (ui) => {
    assert.match(await ui.press('phello<shift-tab><end>/us<enter>'), / us .*hello/);
    assert.match(await ui.press('<tab>pagain<enter>'), /again.*\n.*▸ .*hello/);
  }));

test('a topic is read from its start or from an offset, and is searched as a whole', () =>
  withScreen({ view: 'topics', given }, async (ui, client) => {
    assert.match(await ui.press('<tab>/1003<enter>'), /\[oldest\].*"order": 1003/s);
    assert.match(await ui.press('<escape>l'), /\[oldest\].*"order": 1000/s);
    const { offset } = (await client.topics.read('shop', { limit: 8 })).messages[7]!;
    assert.match(await ui.press(':topic read<enter>soon<enter>'), /Read shop.*✖/s);
    assert.match(await ui.press(`<ctrl-u>${offset}<enter>`), /\[from \d+\].*"order": 1007/s);
  }));

test('retained messages have a tab of their own', () =>
  withScreen({ view: 'topics', given }, async (ui, client) => {
    for (const path of ['door', 'lamp']) {
      await client.topic('shop').publish(path, { payload: 'on', retain: true });
    }
    await ui.until(/retained 2/);
    assert.match(
      await ui.press('<tab>h/address:*/lamp<enter>'),
      /\[retained 2\].* lamp .* 1 of 1 /s,
    );
  }));

test('a subscription delivers like a queue, and the life of its message names every subscription', () =>
  withScreen({ view: 'subscriptions', given }, async (ui) => {
    const text = await ui.press('/billing<enter>rXlate<enter>D<enter>');
    assert.match(
      text,
      /subscription billing: dead.*late.*subscription mail: ready.*Address +shop\/eu/s,
      text,
    );
    assert.match(await ui.press('E<enter>'), /1 other subscriber will get this.*▸ Cancel/s);
    assert.match(await ui.press('<down><enter>'), 'Resent as');
  }));

test('a topic lists its subscription also behind 500 others', () =>
  withScreen({ view: 'users', given }, async (ui, client) => {
    await client.topics.create({ name: 'zoo' });
    // With 500 calls at once, the last would time out on a busy machine.
    for (let first = 0; first < 500; first += 25) {
      const names = Array.from({ length: 25 }, (_, n) => `a${first + n}`);
      await Promise.all(names.map((name) => client.subscriptions.put(name, { filter: 'zoo/#' })));
    }
    assert.match(await ui.press('2'), /billing +shop\/# +150/);
  }));

test.run();
