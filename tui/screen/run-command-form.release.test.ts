import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { groupOptions, withDefaults } from '../../proto/options.ts';
import { type Chasqui, connect } from '../client/client.ts';
import { createShop } from './test/shop-fixture.ts';
import { TestScreen, withScreen } from './test/with-screen.ts';

const shop = { view: 'queues', given: createShop };
const countOf = async (client: Chasqui): Promise<number> =>
  (await client.queues.list()).queues.length;

test('no letter confirms a deletion, and u or quitting takes it back', () =>
  withScreen({ ...shop, undoMs: 600_000 }, async (ui, client) => {
    assert.match(await ui.press('d'), /Delete queue ledger\.export with 5 messages\?.*▸ Keep/s);
    assert.match(await ui.press('y'), 'Enter confirms, Esc cancels');
    assert.match(await ui.press('j<enter>'), 'unless you press u: chasqui queue rm ledger.export');
    assert.match(await ui.press('d<down><enter>'), 'This is already under way.');
    assert.match(await ui.press('d<escape>u'), 'Undone.');
    assert.match(await ui.press('u'), 'Nothing to undo.');
    await ui.press('d<down><enter>');
    assert.equal(await ui.session.stop(), [
      'Not done, because you quit: chasqui queue rm ledger.export',
    ]);
    assert.is(await countOf(client), 5);
  }));

test('pasted text with a newline deletes nothing, and the rest of it is dropped', () =>
  withScreen({ ...shop, undoMs: 600_000 }, async (ui) => {
    for (const text of ['td', 'adj', 'td<tab>7', 'dG']) {
      assert.match(await ui.press(`${text}<enter>z`), 'Keys typed since were dropped', text);
      assert.equal(ui.screen.activity.jobs, [], text);
    }
    assert.match(await ui.press('d<enter>'), 'Nothing was changed.');
  }));

test('purging is a choice within d, and u after its time only says so', () =>
  withScreen(shop, async (ui, client) => {
    assert.match(
      await ui.press('jd<down><down><down>'),
      /▸ Only purge 3 dead letters.*queue purge orders --scope dead/s,
    );
    await ui.press('<enter>');
    await ui.until(/\[ready 11\].* dead 0 /);
    await ui.press('gd<down><enter>');
    await ui.until(/Queue ledger\.export deleted/);
    assert.match(await ui.press('u'), /▸ ! +mail.*Too late, deleted \d+ s ago/s);
    assert.is(await countOf(client), 4);
    assert.not.match(
      await ui.press('G<tab>d'),
      'Delete queue',
      'd among no messages does not delete the queue',
    );
  }));

test('protected contexts, read-only screens and missing permissions stop a deletion early', () =>
  withScreen({ ...shop, mark: { protected: true } }, async (ui, admin, node) => {
    assert.match(await ui.press('d<down><enter>ledger<enter>'), '✖ Type ledger.export to confirm');
    await using reader = new TestScreen(admin, { view: 'queues', isReadOnly: true });
    for (const keys of ['d', 'c', 'p', 'r', 'z', 'O', 'T', ':topic rm<enter>']) {
      assert.match(await reader.press(keys), '• This screen is read-only');
    }
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await using stranger = new TestScreen(ana, { view: 'queues' });
    assert.match(await stranger.press('d'), /\n ✖ .*ledger\.export/);
    assert.is(stranger.screen.pages.length, 1);
    assert.is(await countOf(admin), 5);
    await ui.press('.export<enter>');
    await ui.until(/Queue ledger\.export deleted/);
  }));

test('the key in a verdict helps, on home and in the list, and a form sends only changes', () =>
  withScreen({ given: createShop }, async (ui, client) => {
    assert.match(ui.text, /▸ ✖ ledger\.export +Full.*5 of 5.*O options/s);
    await ui.press('O10');
    await client.queues.update('ledger.export', { maxAttempts: 9 });
    assert.not.match(await ui.press('<enter>'), 'Full');
    assert.equal((await client.queues.info('ledger.export')).options, {
      ...withDefaults(groupOptions),
      maxLength: 10,
      lateAfterMs: 1,
      maxAttempts: 9,
    });
    assert.match(await ui.press('0j<enter>'), /\[1 queues.*│ ! Paused, 9 waiting\..*Z resumes/s);
    assert.match(await ui.press('Z'), '│ ! No consumers, 9 waiting');
  }));

test('a form shows an error at its field, keeps a draft, and logs a command with the real characters', () =>
  withScreen({}, async (ui, client) => {
    assert.match(
      await ui.press('corders<tab>soon<up><enter>'),
      /Lease +┃ soon.*"soon" is not a duration/s,
    );
    await ui.press('<ctrl-u><enter>p');
    assert.equal((await client.queues.info('orders')).options, withDefaults(groupOptions));
    ui.session.input([{ pasted: '{\t"q": "it\'s"}' }]);
    assert.match(await ui.press('<escape>p<enter>@y'), /Request \S+.*Copied the command/s);
    assert.equal(ui.copied, [`chasqui queue send orders '{\t"q": "it'\\''s"}'`]);
  }));

test('a topic is created, subscribed to and deleted, and a subscription is moved by name', () =>
  withScreen({ view: 'topics' }, async (ui) => {
    assert.match(await ui.press('csales<enter>peu<tab>first<enter>'), /▸ sales +1 /);
    assert.match(await ui.press('Sworkers<enter>'), /\[3 subs \(1\)\].*▸ +workers +sales\/#/s);
    await ui.press(':sub seek<enter>earliest<enter><down><enter>');
    await ui.until(/\[ready 1\]/);
    assert.match(await ui.press('2d'), /and 1 subscription.*▸ Keep/s);
    await ui.press('<down><enter>');
    await ui.until(/No topics yet/);
  }));

test('a protected context asks before every change, and Enter alone changes nothing', () =>
  withScreen({ view: 'queues', mark: { protected: true } }, async (ui, client) => {
    await client.queues.create({ name: 'orders' });
    await client.queue('orders').send({ payload: 1 });
    await ui.press('<ctrl-r>');
    for (const keys of ['z', 'r', 'T', 'cother<enter>', ':queue pause<enter>']) {
      assert.match(await ui.press(keys), /This context is protected\..*▸ Cancel/s, keys);
      assert.match(await ui.press('<enter>'), 'Nothing was changed.');
    }
    assert.match(await ui.press('C'), '▸ Cancel');
    const { queues } = await client.queues.list();
    assert.equal(
      queues.map(({ name, paused, counts }) => [name, paused, counts.ready]),
      [['orders', false, 1]],
    );
    assert.match(await ui.press('<escape>r<down><enter>'), '✔ Received');
    assert.match(await ui.press('z<down><enter>'), 'orders is paused');
  }));

test('a payload is not lost when its question is cancelled', () =>
  withScreen({ ...shop, mark: { protected: true } }, async (ui) => {
    for (const keys of ['pkeep this<enter><escape>', '<enter><enter>', '<enter><down><enter>']) {
      assert.match(await ui.press(keys), /Send to ledger\.export.*┃ keep this/s, keys);
    }
  }));

test.run();
