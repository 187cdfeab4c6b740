import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../../../client/client.ts';
import { withNode } from '../../../client/test/with-node.ts';
import { accessOf } from '../../../text/access-text.ts';
import { givenDeadLetters, orders } from '../../messages/test/queue-fixtures.ts';
import { TestScreen } from '../../test/with-screen.ts';

/** Runs a test with two ordinary users. */
const withUsers = (body: (ana: Chasqui, leo: Chasqui) => Promise<void>) =>
  withNode(async (node) => {
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await using leo = await connect({ nodes: node.url, token: await node.tokenOf('leo') });
    await body(ana, leo);
  });

async function narrowScreen(client: Chasqui, view: string): Promise<TestScreen> {
  const ui = new TestScreen(client, { view });
  await ui.resize(80, 24);
  return ui;
}

const withoutBorders = (text: string): string => text.replace(/[\s│]+/g, ' ');

test('one field chooses the access, and an edit that leaves it alone sends neither option', () =>
  withUsers(async (ana) => {
    const accessOfOrders = async () => accessOf((await ana.queues.info('orders')).options);
    await using ui = await narrowScreen(ana, 'queues');
    const form = await ui.press('corders');
    assert.match(form, /Access +│ ● not shared {2}○ shared {2}○ private/);
    assert.match(form, 'chasqui queue create orders ╯');
    assert.match(
      await ui.press(`${'<tab>'.repeat(4)}s`),
      /Every user can read.*create orders --shared yes ╯/s,
    );
    await ui.press('<enter>');
    assert.is(await accessOfOrders(), 'shared');

    assert.match(await ui.press('O1m'), /● shared.*update orders --lease 1m ╯/s);
    assert.match(await ui.press('<escape>:update --shared<enter>p'), 'orders --private yes ╯');
    await ui.press('<enter>');
    assert.is(await accessOfOrders(), 'private');

    assert.match(await ui.press('iOn'), 'orders --private no --shared no ╯');
    await ui.press('<enter>');
    assert.is(await accessOfOrders(), 'not shared');
  }));

test('a node that knows no option shared shares all that is not private', () => {
  assert.is(accessOf({ private: false }), 'shared');
});

test('an owner grants a subscription from its view, and removes the grant', () =>
  withUsers(async (ana, leo) => {
    const mayReceive = async () =>
      (await leo.users.rights({ kind: 'subscription', name: 'reader' })).actions.includes(
        'receive',
      );
    await ana.topics.create({ name: 'news' });
    await using ui = await narrowScreen(ana, 'topics');
    await ui.press('Sreader<enter>');
    assert.is(await mayReceive(), false);

    assert.match(await ui.press('3icleo<enter>'), /leo +consume +grant for reader/);
    assert.is(await mayReceive(), true);

    assert.not.match(await ui.press('Gd<down><enter>'), 'grant for reader');
    assert.is(await mayReceive(), false);
  }));

test('the form asks before a grant opens a namesake', () =>
  withUsers(async (ana) => {
    await ana.queues.create({ name: 'orders' });
    await ana.topics.create({ name: 'orders', private: true });
    await using ui = await narrowScreen(ana, 'queues');
    assert.match(
      withoutBorders(await ui.press('icleo<enter>')),
      'opens the queue orders and the private topic orders. Grant it anyway? ▸ Cancel',
    );
    assert.equal((await ana.grants.list({ name: 'orders' })).grants, []);
    assert.match(await ui.press('<down><enter>'), /leo +consume/);
  }));

test('a second user sends, and sees the whole refusal wherever messages would be', () =>
  withUsers(async (ana, leo) => {
    await givenDeadLetters(ana, orders(2));
    await using ui = await narrowScreen(leo, 'queues');
    assert.match(await ui.press('phello<enter>'), '✔ Sent');

    const request = 'Ask ana to run: chasqui grant add leo orders --';
    assert.match(ui.text, `│ ${request}consume`);
    assert.match(await ui.press('<enter>/Grace<enter>'), `│ ${request}consume`);
    assert.match(await ui.press('<escape><escape>D'), /\? +all causes.*orders --consume/s);
    await ui.press('<escape>f');
    await ui.until(new RegExp(`You may not watch.*│ ${request}watch`, 's'));
    await ui.press('<escape>');
    for (const key of 'rrrCi') {
      assert.match(withoutBorders(await ui.press(key)), new RegExp(`✖ orders .*${request}consume`));
    }
    assert.not.match(await ui.press('<ctrl-r>'), 'A program of user leo');
  }));

test('a user who loses the grant sees the refusal instead of the messages', () =>
  withUsers(async (ana, leo) => {
    await ana.queues.create({ name: 'orders' });
    await ana.queue('orders').send(orders(1));
    await ana.grants.put('leo', 'orders', ['consume']);
    await using ui = await narrowScreen(leo, 'queues');
    await ui.until(/Ada Lovelace/);

    await ana.grants.remove('leo', 'orders');
    await ui.press('<ctrl-r>');
    assert.not.match(await ui.until(/Ask ana to run/), 'Ada Lovelace');

    await ana.grants.put('leo', 'orders', ['consume']);
    await ui.press('<ctrl-r>');
    await ui.until(/Ada Lovelace/);
  }));

test("the demo creates nothing while another user's demo has its queues", () =>
  withUsers(async (ana, leo) => {
    await ana.queues.create({ name: 'demo.mail' });
    await using ui = await narrowScreen(leo, 'home');
    await ui.press('T');
    await ui.until(/The demo needs demo.mail, which belongs to ana/);
    assert.is((await ana.queues.list()).queues.length, 1);
  }));

test.run();
