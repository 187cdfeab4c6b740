import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { withScreen } from '../../test/with-screen.ts';

const hundred = Array.from({ length: 100 }, (_, n) => `shop/region ${n}/paid`);

async function given(client: Chasqui): Promise<void> {
  await client.topics.create({ name: 'shop' });
  await client.subscriptions.put('audit', { filters: hundred });
}

test("a topic's form takes one path in each line", () =>
  withScreen({ view: 'topics', given }, async (ui, client) => {
    await ui.resize(80, 24);
    assert.match(await ui.press('Stwo<tab>eu/#<ctrl-j>us/#'), /┃ shop\/eu\/#.*┃ shop\/us\/#/s);
    await ui.press('<enter>');
    assert.equal((await client.subscriptions.info('two')).filters, ['shop/eu/#', 'shop/us/#']);
  }));

test('a small screen counts 100 filters, and its form changes one of them', () =>
  withScreen({ view: 'subscriptions', given }, async (ui, client) => {
    await ui.resize(80, 24);
    await ui.until(/audit +100: shop.*filters shop.region 0.paid, .* and 98 more/s);
    assert.match(await ui.press('O'), 'lines 1 to 4 of 100');
    assert.match(await ui.press('<shift-tab>'), 'lines 97 to 100 of 100');
    assert.match(await ui.press('<ctrl-u>shop/new<enter>'), 'Added: shop/new.');
    const { filters } = await client.subscriptions.info('audit');
    assert.equal(filters, hundred.with(99, 'shop/new'));
  }));

test("a subscription's feed shows the messages of all its filters", () =>
  withScreen({ view: 'subscriptions', given }, async (ui, client) => {
    await ui.press('f');
    await ui.until(/following/);
    await client.topic('shop').publish('region 99/paid', { payload: 'last' });
    await ui.until(/Live feed of audit.*region 99\/paid/s);
  }));

test.run();
