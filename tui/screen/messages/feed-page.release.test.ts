import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { FeedMessage } from '../../client/receive/follow-feed.ts';
import { type TestScreen, withScreen } from '../test/with-screen.ts';
import { openFeed } from './feed-page.ts';
import { givenQueue, orders } from './test/queue-fixtures.ts';

test('a feed follows, pauses on a move, searches, opens a message and says why it has ended', () =>
  withScreen({ view: 'queues', given: (client) => givenQueue(client, []) }, async (ui, client) => {
    await ui.press('f');
    await ui.until(/● following.*New messages appear here/s);
    await client.queue('orders').send(orders(3));
    await ui.until(/▸ .*1002/);
    await ui.press('k');
    await client.queue('orders').send({ payload: 'latest' });
    assert.not.match(await ui.until(/paused, 1 new/), 'latest');
    assert.match(await ui.press('Z'), /▸ .*latest/);
    assert.match(await ui.press('/key:customer-* after:2h<enter>'), ' 3 of 3 ');
    assert.match(await ui.press('/key:customer<enter>'), 'No message matches');
    assert.match(await ui.press('/after:soon<enter>'), 'soon is not a time');
    assert.match(await ui.press('/key:customer-1 grace<enter>'), ' 1 of 1 ');
    assert.match(await ui.press('<enter>'), /queue orders: ready.*"order": 1001/s);
    await ui.press('<escape>');
    await client.queues.remove('orders');
    await ui.until(/The feed has ended/);
  }));

test('a feed opens with the latest messages of its queue or filter, also with consumed ones', () =>
  withScreen(
    { view: 'queues', given: (client) => givenQueue(client, orders(2)) },
    async (ui, client) => {
      for (const message of await client.queue('orders').receiveBatch({ max: 2 })) {
        await message.ack();
      }
      await ui.press('f');
      await ui.until(/● following.* 1000 .*\n.*▸ .* 1001 /s);
      await client.queue('orders').send({ payload: 'new' });
      await ui.until(/1 seen.*▸ [^\n]*new.* 3 of 3 /s);
      await client.topics.create({ name: 'shop' });
      for (const path of ['eu', 'us']) {
        await client.topic('shop').publish(path, { payload: `sold in ${path}` });
      }
      for (const filter of ['shop/eu/#', '*/eu']) {
        await ui.press('<escape>');
        openFeed(ui.screen, { filter });
        await ui.until(/Live feed of [^\n]*eu.*sold in eu.* 1 of 1 /s);
      }
    },
  ));

/**
 * Opens a feed that gets these payloads at once. A number or `undefined` is a gap that the node
 * reports.
 */
function openScriptedFeed(
  ui: TestScreen,
  client: Chasqui,
  script: readonly (object | number | undefined)[],
): void {
  const common = {
    address: 'shop/eu',
    publishedAt: '2030-01-01T11:59:58.250Z',
    publishedBy: 'ana',
    contentType: '',
  };
  client.feed = async function* (_, options) {
    options?.onOpen?.();
    for (const [index, payload] of script.entries()) {
      if (typeof payload === 'object') {
        yield new FeedMessage({ ...common, id: `3-${index}`, payload });
      } else {
        options?.onDropped?.(payload);
      }
    }
  };
  openFeed(ui.screen, { filter: 'shop/#' });
}

test('a feed marks its gaps, and looks as recorded', () =>
  withScreen({ view: 'topics', isSteady: true }, async (ui, client) => {
    const payloads = orders(20).map(({ payload }) => payload as object);
    openScriptedFeed(ui, client, [...payloads, 120, ...payloads.slice(0, 3)]);
    await ui.until(/── 120 skipped/);
    await ui.expectFrames('feed');
    openScriptedFeed(ui, client, [undefined, {}]);
    await ui.until(/── some skipped/);
  }));

test('a feed keeps a limited number of messages and bytes, also while it is paused', () =>
  withScreen({ view: 'topics' }, async (ui, client) => {
    openScriptedFeed(ui, client, Array(6_000).fill({}));
    await ui.until(/6,000 seen, none skipped.*5,000 of 5,000/s);
    openScriptedFeed(ui, client, Array(12).fill(['x'.repeat(1_000_000)]));
    await ui.until(/12 seen.* 8 of 8 /s);
    openScriptedFeed(ui, client, Array(3_000).fill({}));
    await ui.press('z');
    await ui.until(/paused, 3,000 new +3,000 seen, 500 skipped/);
    assert.match(await ui.press('Zg'), /── 500 skipped.* 1 of 2,500/s);
  }));

test.run();
