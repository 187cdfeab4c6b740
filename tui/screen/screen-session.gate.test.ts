import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { ChasquiError } from '../client/client.ts';
import { withNodeAndClient } from '../client/test/with-node.ts';
import { paintLine } from './terminal/styled-line.ts';
import { createShop } from './test/shop-fixture.ts';
import { keyEvents, TestScreen, withScreen } from './test/with-screen.ts';

test('keys that are typed ahead act in order, and are dropped after an error', () =>
  withNodeAndClient(async (client) => {
    await using ui = new TestScreen(client);
    await ui.press('corders<ctrl-j>phello<enter>rapbye<enter>');
    const { ready, acked } = (await client.queues.info('orders')).counts;
    assert.equal([ready, acked], [1, 1]);
    assert.match(
      await ui.press('corders<enter>d<enter>'),
      /┃ orders .*exists.*Keys typed since were dropped/s,
    );
    assert.match(await ui.press('<alt-z>'), /▸ ‖ +orders/, 'Esc and z arrive together as Alt-Z');
    ui.session.input([{ pasted: 'd\rq' }]);
    assert.match(ui.text, 'Pasted text was ignored');
    await ui.press('qZ');
    assert.equal([ui.quitReason, (await client.queues.info('orders')).paused], ['quit', true]);
  }));

test('a narrow screen leaves out the counts of the tabs, and then those tabs that are far from the open one', () =>
  withScreen({ given: createShop }, async (ui) => {
    const tabsAt = async (width: number) => (await ui.resize(width, 30)).split('\n')[1]!;
    assert.match(
      await tabsAt(120),
      /^\[0 home\] 1 queues \(5\) {2}2 topics \(1\) {2}3 subs \(2\) .* 9 schedules$/,
    );
    assert.is(
      await tabsAt(80),
      '[0 home] 1 queues  2 topics  3 subs  4 cluster  5 users  6 contexts  7-9 more',
    );
    await ui.click('7-9');
    assert.is(
      await tabsAt(80),
      ' 0-3 more  4 cluster  5 users  6 contexts [7 events] 8 mqtt  9 schedules',
    );
    for (let key = 0; key < 10; key++) {
      await ui.press(String(key));
      assert.match(await tabsAt(60), new RegExp(`\\[${key} \\w+\\]`));
    }
  }));

test('a slow response is shown as such, and Esc stops waiting for it', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui, client) => {
    client.queues.pause = () => new Promise(() => {});
    ui.session.input(keyEvents('zjj'));
    await waitUntil('the wait is shown', () =>
      ui.text.includes('Waiting for the node. 2 keys typed ahead.'),
    );
    assert.match(await ui.press('<escape>'), /▸ ✖ +ledger.*Stopped waiting/s);
    ui.session.input(keyEvents(`z${'j'.repeat(10_005)}`));
    assert.match(ui.screen.activity.feedback!.text, 'Too much was typed ahead.');
  }));

test('a lost node leaves the data on the screen with its age, and its return is noticed', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui, client) => {
    const { stats, cluster } = client;
    const refuse = () =>
      Promise.reject(new ChasquiError('unreachable', { detail: 'connection reset' }));
    Object.assign(client, { stats: refuse, cluster: refuse });
    assert.match(
      await ui.press('<ctrl-r>'),
      /✖ disconnected, retrying, data \d+s old.*ledger\.export.*connection reset/s,
    );
    assert.not.match(await ui.press('p'), 'Send to');
    Object.assign(client, { stats, cluster });
    await ui.until(/● live/);
  }));

test('a hidden view is not polled, and a notice never replaces the feedback on an action', () =>
  withScreen({ view: 'topics', given: createShop }, async (ui, client) => {
    await ui.press('1');
    let calls = 0;
    client.topics.list = () => Promise.reject(calls++);
    await ui.press('<ctrl-r>y');
    ui.screen.activity.notify('A leader changed.');
    assert.match(await ui.press(''), 'Copied ledger.export.');
    assert.is(calls, 0);
  }));

test('Ctrl-C warns once about unsent text, and a screen that is too small only quits', () =>
  withScreen({}, async (ui, client) => {
    await ui.press('cord');
    assert.match(await ui.press('<ctrl-c>'), 'Your text is not sent.');
    assert.is(ui.quitReason, undefined);
    await ui.press('<ctrl-c>');
    assert.is(ui.quitReason, 'quit');
    await using small = new TestScreen(client);
    assert.match(await small.resize(50, 12), /too small: 50×12\s+needs 60×16/);
    await small.press('cq');
    assert.is(small.quitReason, 'quit');
  }));

test('the palette finds commands and names, says why a command cannot run, and remembers', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui) => {
    assert.match(
      await ui.press(':resume<enter>'),
      /▸ queue resume +Z +ledger\.export is not paused/,
    );
    assert.match(await ui.press('<ctrl-u>xyzzy'), 'No command or name matches "xyzzy".');
    assert.match(await ui.press('<ctrl-u>refun<tab>'), '> sub refunds');
    assert.match(await ui.press('<enter>'), /\[3 subs \(2\)\].*▸ +refunds/s);
    assert.match(await ui.press('0:'), '▸ sub refunds');
    assert.match(await ui.press('topic create<enter>news<enter>'), /\[0 home\].*▸ +news/s);
    assert.match(await ui.press(":feed 'sales/eu/#'<enter>"), /eed.*sales\/eu\/#/);
    assert.not.match(await ui.press('1<tab>+'), 'mail.notify');
    assert.match(await ui.press('+'), 'mail.notify');
  }));

test('the screen works without colours and for a screen reader, and escapes what users wrote', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui, client) => {
    assert.match(
      ui.frame.spoken(),
      /Full: 5 of 5.*name ledger\.export, ready 5 of 5.*\nKeys: .*p send/s,
    );
    const { moment } = ui.frame;
    await client.queues.update('ledger.export', { description: '\u001b[31mred' });
    await ui.until(/␛\[31mred/);
    assert.is(ui.frame.moment, moment, 'new data alone is not read out');
    const painted = ui.frame.rows
      .map((line) => paintLine(line, { colors: 0 }))
      .join('')
      .replaceAll('\u001b', 'ESC');
    assert.not.match(painted, /ESC\[[\d;]*3\d/);
    assert.match(painted, 'ESC[7m▸');
  }));

test.run();
