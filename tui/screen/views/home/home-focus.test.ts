import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { lineText } from '../../terminal/line.ts';
import { keyEvents, type TestScreen, withScreen } from '../../test/with-screen.ts';

/** Opens home at 80×24 with three queues. Each of `waiting` gets a message and no consumer. */
function withHome(waiting: readonly string[], body: Parameters<typeof withScreen>[1]) {
  const given = async (client: Chasqui) => {
    for (const name of ['bills', 'mails', 'orders']) {
      await client.queues.create({ name, leaseMs: 600_000 });
    }
    for (const name of waiting) {
      await client.queue(name).send({ payload: `for ${name}` });
    }
  };
  return withScreen({ given }, async (ui, client, node) => {
    await ui.resize(80, 24);
    await body(ui, client, node);
  });
}

/** Lets the screen see a change, without a key and without time passing. */
function notice(ui: TestScreen, pattern: RegExp): Promise<string> {
  ui.screen.connection.polls.refresh();
  return ui.until(pattern);
}

const countsOf = async (client: Chasqui, name: string) => (await client.queues.info(name)).counts;
const pausedIn = async (client: Chasqui) =>
  (await client.queues.list()).queues.filter(({ paused }) => paused).map(({ name }) => name);

test('r and then a acks the message, although receiving it ends the cause with the focus', () =>
  withHome(['orders'], async (ui, client) => {
    assert.match(await ui.press('r'), /Nothing needs attention.*▸ +orders.*\n a ack /s);
    ui.session.input(keyEvents('a'));
    await ui.until(/Acked/);
    assert.is((await countsOf(client, 'orders')).acked, 1);
  }));

test('receiving goes on in the same queue after its cause has ended', () =>
  withHome(['orders', 'orders'], async (ui, client) => {
    await ui.press('rara');
    assert.is((await countsOf(client, 'orders')).acked, 2);
  }));

test('the settling keys reach a received message from other rows, panes and views', () =>
  withHome(Array(7).fill('orders'), async (ui, client) => {
    const elsewhere = ['g', '<tab>', '<tab><tab>', '2', '4', 'F', '1:orders<enter><enter>'];
    for (const [index, keys] of elsewhere.entries()) {
      await ui.press('0:orders<enter>r0');
      await ui.press(keys);
      assert.match(await ui.press('a'), 'Acked', `after ${keys}`);
      assert.is((await countsOf(client, 'orders')).acked, index + 1);
    }
  }));

test('a settling key is typed into a field, and leaves a message that others hold alone', () =>
  withHome(['orders', 'orders'], async (ui, client) => {
    await ui.press('rpa<escape>');
    await client.queue('orders').receiveBatch({ max: 1 });
    assert.match(await ui.press(':orders<enter><ctrl-r><enter><right>Ga'), /Only .* can settle/);
    assert.is((await countsOf(client, 'orders')).acked, 0);
  }));

test('once the user has acted, a new cause never takes the focus, however long the user rests', async () => {
  for (const keys of ['j', '10']) {
    await withHome([], async (ui, client) => {
      await ui.press(keys);
      await ui.pass(3_600_000);
      await client.queue('orders').send({ payload: 1 });
      assert.match(await notice(ui, /╭ ! No consumers +orders/), /0 goes to the causes.*│▸ /s);
      assert.match(await ui.press('0'), '╭ ▸ ! No consumers');
    });
  }
});

test('a key for a cause that has ended by itself changes no other queue, also seconds later', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.remove('orders');
    await notice(ui, /Nothing needs attention.*▸ +bills/s);
    await ui.pass(3_000);
    assert.match(await ui.press('z'), 'The cursor has just moved');
    assert.equal(await pausedIn(client), []);

    await ui.press('z');
    assert.equal(await pausedIn(client), ['bills']);
  }));

test('a key does not follow a cause that has passed to another queue', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.purge('orders');
    await client.queue('mails').send({ payload: 1 });
    await notice(ui, /▸ ! No consumers +mails/);
    assert.match(await ui.press('z'), 'The cursor has just moved');
    assert.equal(await pausedIn(client), []);
  }));

test('a cause that follows another in the same queue takes its key at the first press', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.pause('orders');
    await notice(ui, /▸ ! Paused +orders/);
    await ui.press('Z');
    assert.equal(await pausedIn(client), []);
  }));

test('a command that is chosen in a dialog acts on the cause that was marked when it opened', () =>
  withHome(['orders'], async (ui, client) => {
    await ui.press(':queue pause');
    await client.queues.purge('orders');
    await notice(ui, /./);
    await ui.press('<enter>');
    assert.equal(await pausedIn(client), ['orders']);
  }));

test('the footer and : offer to subscribe to a queue', () =>
  withHome([], async (ui) => {
    assert.match(ui.text, 'S subscribe');
    assert.match(await ui.press('S'), 'Consume bills?');
    assert.match(await ui.press('<escape>:subscribe<enter>'), 'Consume bills?');
    assert.match(
      await ui.press('<escape>4:subscribe'),
      /sub create.*queue work|queue work.*sub create/s,
    );
  }));

test('an empty pane teaches a key only while that key works', () =>
  withScreen({}, async (ui) => {
    assert.not.match(await ui.resize(80, 24), 'p  send one');
    assert.match(
      await ui.press('<tab>'),
      /^(?!.*c {2}create a queue +│)(?=.*c {2}create a topic)/s,
    );
    assert.match(await ui.press('cnews<enter>'), 'p  send one');
  }));

test('a calm home names the postponed messages', () =>
  withHome(['orders', 'orders'], async (ui, client) => {
    await client.queue('orders').postpone('orders');
    await notice(ui, /✔ Nothing needs attention · 2 postponed in orders/);
    assert.match(await ui.resize(120, 40), /backlog +postponed.*orders +2 +2 /s);
  }));

test('in a finding, only the culprit and the keys stand out', () =>
  withHome([], async (ui, client) => {
    const currencyOf = (n: number) => (n % 3 ? 'EUR' : 'JPY');
    const queue = client.queue('orders');
    await queue.send(
      Array.from({ length: 96 }, (_, n) => ({ payload: { currency: currencyOf(n) } })),
    );
    const messages = await queue.receiveBatch({ max: 96 });
    await Promise.all(messages.map((each, n) => (n % 3 ? each.ack() : each.reject('not valid'))));
    await notice(ui, /All 32 have/);

    const { lines } = ui.frame.picture.panes[0]!;
    const sentences = lines.filter((line) => /dead letters|All 32|Make the/.test(lineText(line)));
    const stressed = sentences.flat().filter(({ token, text }) => token && text !== '');
    assert.is(sentences.length, 3);
    assert.equal(
      stressed.map(({ text }) => text),
      ['currency JPY'],
    );
  }));

test.run();
