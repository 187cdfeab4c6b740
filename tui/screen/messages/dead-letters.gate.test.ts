import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui, OutgoingMessage } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';
import { givenDeadLetters, givenQueue, orders, readyAndDead } from './test/queue-fixtures.ts';

const withLetters = (
  messages: readonly OutgoingMessage[],
  body: Parameters<typeof withScreen>[1],
  isSteady = false,
) =>
  withScreen(
    { view: 'queues', isSteady, given: (client) => givenDeadLetters(client, messages) },
    body,
  );

const withHeaders = (count: number) =>
  orders(count).map((message) => ({ ...message, headers: { type: 'invoice' } }));

test('dead letters, the life of one and the form that repairs it look as recorded', () =>
  withLetters(
    withHeaders(40),
    async (ui) => {
      await ui.press('D  j');
      await ui.expectFrames('dead-letters', ['80x24', '120x40', '200x60', '60x16']);
      await ui.press('**<enter>');
      await ui.expectFrames('inspector');
      await ui.press('E');
      await ui.expectFrames('resend', ['80x24']);
    },
    true,
  ));

test('after a repair the inspector goes on to the next letter, and no letter is sent twice', () =>
  withLetters(withHeaders(2), async (ui, client) => {
    assert.match(
      await ui.press('D<enter>E<enter>'),
      /"order": 1001.*Resent as \S+, dead letter \S+ deleted/s,
    );
    assert.match(await ui.press('E<enter>E'), 'is no longer in this list');
    for (const key of 'md') {
      assert.match(await ui.press(key), 'is no longer in this list');
    }
    const { messages } = await client.queue('orders').browse();
    assert.equal(
      messages.map(({ key, payload, headers }) => ({ key, payload, headers })),
      withHeaders(2),
    );
    assert.match(await ui.press('<escape>'), 'orders has no dead letters.');
  }));

test('a letter that somebody else redrives while it is edited is not sent', () =>
  withLetters(orders(1), async (ui, client) => {
    await ui.press('DE');
    await client.queue('orders').redrive();
    assert.match(await ui.press('<enter>'), 'is not a dead letter');
    assert.equal(await readyAndDead(client), [1, 0]);
  }));

test('a letter is not deleted or resent if a restore has given its id to another message', () =>
  withLetters(orders(1), async (ui, client) => {
    await ui.press('D');
    const status = client.messages.status.bind(client.messages);
    client.messages.status = async (...call) => ({
      ...(await status(...call)),
      publishedAt: '2030-01-01T00:00:00.000Z',
    });
    assert.match(await ui.press('E'), 'Another message has its id');
    await ui.press('d<down><enter>');
    await ui.until(/Another message has its id/);
    assert.equal(await readyAndDead(client), [0, 1]);
  }));

test('a redriven letter cannot be deleted from a list that failed to refresh', () =>
  withLetters(orders(1), async (ui, client) => {
    await ui.press('D');
    client.queues.messages.browse = () => Promise.reject(new Error('No answer.'));
    assert.match(await ui.press('md'), 'The list is not current.');
  }));

test('a Python traceback is listed with its exception', () =>
  withScreen(
    {
      view: 'queues',
      async given(client) {
        await givenQueue(client, orders(2));
        const [one, other] = await client.queue('orders').receiveBatch({ max: 2 });
        const frames = 'Traceback (most recent call last):\n  File "shop.py", line 7, in charge\n';
        await one!.reject(`${frames}KeyError: 7`);
        await other!.reject(`${frames}TimeoutError`);
      },
    },
    async (ui) => {
      await ui.press('D');
      await ui.until(/\d+-\d+ [^\n]*KeyError: 7.*\d+-\d+ [^\n]*TimeoutError/s);
    },
  ));

test('marks, a cause or a search decide which letters are redriven or deleted', () =>
  withLetters(orders(20), async (ui, client) => {
    assert.match(
      await ui.press('Dmm'),
      /18 +all causes.*14 +rejected: card declined.*4 +rejected: no stock/s,
    );
    assert.match(await ui.press('  m'), 'Redrive 2 marked dead letters of orders?');
    await ui.press('<enter>');
    await ui.until(/16 +all causes/);
    assert.match(await ui.press('llM'), 'Redrive 4 listed dead letters of orders?');
    await ui.press('<enter>');
    await ui.until(/▸ +12 +all causes/);
    assert.match(await ui.press('/ada<enter>d<down><down>'), '▸ Delete all 4 listed');
    await ui.press('<enter>');
    await ui.until(/No dead letter matches/);
    assert.equal(await readyAndDead(client), [8, 8]);
    await ui.press('<escape>d<down><down><enter>');
    await ui.until(/orders has no dead letters/);
    assert.equal(await readyAndDead(client), [8, 0]);
  }));

test('errors that differ only in a number are one cause, and its keys act on just its letters', async () => {
  const errors = ['amount 17 is not valid', 'amount 18 is not valid', 'no stock'];
  const given = async (client: Chasqui) => {
    await givenQueue(client, orders(3));
    const batch = await client.messages.receive('orders', { max: 3 });
    await client.messages.settle('orders', {
      reject: batch.map(({ lease }, n) => ({ lease, reason: errors[n]! })),
    });
  };
  await withScreen({ view: 'queues', given }, async (ui, client) => {
    assert.match(await ui.press('Dl'), /▸ +2 +rejected: amount # is not valid.*amount 18 is/s);
    await ui.press('/order<enter>');
    await ui.press('<ctrl-x>');
    await ui.until(/2 of 3 dead letters match/);
    await ui.press('<down><enter>');
    await ui.until(/2 dead letters deleted/);
    assert.equal(await readyAndDead(client), [0, 1]);
  });
});

test('a redrive at a rate shows its progress, protects its letters from deletion, and stops at Esc', () =>
  withLetters(orders(5), async (ui, client) => {
    assert.match(await ui.press('DMfast<enter>'), '"fast" is not a rate');
    await ui.press('<ctrl-u>1/h<enter>');
    await ui.until(/1 of 5\. Esc stops/);
    assert.match(await ui.press('d'), 'A redrive is running.');
    await ui.press('<escape>');
    await ui.until(/4 +all causes.*1 dead letter ready again/s);
    assert.equal(await readyAndDead(client), [1, 4]);
  }));

test('redriving all matches includes the letters that are not loaded', () =>
  withLetters(orders(2_800), async (ui, client) => {
    assert.match(await ui.press('D'), /2,000\+ all causes.*first 2,000 of 2,800/s);
    assert.match(await ui.press('lM'), /Redrive 1,500 listed.*800 more are not loaded/s);
    assert.match(await ui.press('<escape>h/declined<enter>'), /as of \S+, Ctrl-R searches again/);
    assert.match(await ui.press('M'), 'Redrive all matching dead letters');
    await ui.press('<enter>');
    await ui.until(/✔ 2,?100 dead letters/);
    assert.equal(await readyAndDead(client), [2_100, 700]);
  }));

test('the questions about listed letters name a negated term that excludes nothing', () =>
  withLetters(orders(8), async (ui) => {
    const warning = 'The term !json.ordr:1001 excludes no message.';
    await ui.press('D/!json.ordr:1001<enter>');
    assert.match(await ui.press('M'), warning);
    assert.match(await ui.press('<escape><ctrl-x>'), warning);
    assert.match(await ui.press('<escape>d<down><down>'), warning);
  }));

test('a letter that is about to be deleted cannot be redriven or resent, but its neighbour can', () =>
  withScreen(
    { view: 'queues', undoMs: 600_000, given: (client) => givenDeadLetters(client, orders(3)) },
    async (ui, client) => {
      await ui.press('Dd<down><enter>');
      for (const keys of [
        'm',
        'M',
        'E',
        '<escape>M',
        '0:queue redrive<enter>orders<enter><enter>',
      ]) {
        assert.match(await ui.press(keys), 'A deletion in orders is under way.');
      }
      await ui.press('1Djm');
      assert.equal(await readyAndDead(client), [1, 2]);
    },
  ));

test('a letter that somebody else redrives before its deletion stays alive', () =>
  withLetters(orders(1), async (ui, client) => {
    await ui.press('Dd<down>');
    await client.queue('orders').redrive();
    await ui.press('<enter>');
    await ui.until(/not a dead letter|deleted/);
    assert.equal(await readyAndDead(client), [1, 0]);
  }));

test.run();
