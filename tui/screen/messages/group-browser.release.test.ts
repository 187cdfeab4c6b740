import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { OutgoingMessage } from '../../client/client.ts';
import { lineWidth } from '../terminal/styled-line.ts';
import { keyEvents, withScreen } from '../test/with-screen.ts';
import { givenQueue, jsonText, orders, readyAndDead } from './test/queue-fixtures.ts';

const withQueue = (messages: readonly OutgoingMessage[], body: Parameters<typeof withScreen>[1]) =>
  withScreen({ view: 'queues', given: (client) => givenQueue(client, messages) }, body);

test('a message is sent, received, extended, released, nacked, rejected, redriven and acked', () =>
  withQueue([], async (ui, client) => {
    assert.match(await ui.press('r'), 'No message is ready in orders.');
    assert.match(await ui.press('p{"n":1}<enter>'), /\[ready 1\].*✔ Sent/s);
    assert.match(await ui.press('a'), 'Receive a message first');
    assert.match(await ui.press('r'), /\[leased 1\].* you .*✔ Received/s);
    assert.match(await ui.press('e330m<enter>'), /5h +you/);
    assert.match(await ui.press('b'), '[ready 1]');
    assert.match(
      await ui.press('rx<tab>no stock<enter>rXunknown<enter>h'),
      /\[dead 1\].*unknown +2 /s,
    );
    assert.match(
      await ui.press('<tab><enter>'),
      /attempt 1 failed.*no stock.*dead letter after 2 attempts.*unknown/s,
    );
    await ui.press('m<escape>ra');
    assert.is((await client.queues.info('orders')).counts.acked, 1);
  }));

test('the view of a leased message shows its progress', () =>
  withQueue(orders(1), async (ui, client) => {
    const [message] = await client.queue('orders').receiveBatch();
    await client
      .queue('orders')
      .settle({ extend: [{ lease: message!.lease, progress: { done: 3 } }] });
    await ui.press('<ctrl-r><tab><right>');
    await ui.until(/\[leased 1\]/);
    await ui.press('<enter>');
    await ui.until(/progress[\s│]+\{"done":3\}/);
  }));

test('a list of named jobs shows their names', () =>
  withQueue([{ name: 'resize', payload: 1 }], async (ui) => {
    assert.match(await ui.press('r'), / name .* resize /is);
  }));

test('a second ack does nothing, and another queue opens with its ready messages', () =>
  withQueue(orders(3), async (ui, client) => {
    await client.queues.create({ name: 'other' });
    assert.match(await ui.press('raa'), /\[ready 2\].*Receive a message first/s);
    assert.match(await ui.press('r'), '[leased 1]');
    assert.match(await ui.press(':queue other<enter>'), '[ready 0]');
    assert.match(await ui.press(':queue orders<enter>'), '[ready 1]');
    assert.match(await ui.press('zr'), 'orders is paused, 1 waiting. Z resumes.');
  }));

test("marked leases are settled together, and a lost lease or another consumer's is left alone", () =>
  withQueue(orders(5), async (ui, client) => {
    await client.queue('orders').receiveBatch({ consumer: 'worker-7' });
    assert.match(await ui.press('rrr<tab>Ga'), 'Only worker-7 can settle this message.');
    const { messages } = await client.queue('orders').browse({ state: 'leased' });
    assert.match(await ui.press('*a'), 'a cannot act on the 4 marked messages here, only on 3.');
    await ui.press(' ');
    await client
      .queue('orders')
      .removeMessage(messages.find(({ consumer }) => consumer === 'ui')!.id);
    await ui.press('a');
    const { acked, leased } = (await client.queues.info('orders')).counts;
    assert.equal([acked, leased], [2, 1]);
  }));

test('keys that are typed right after a filter act on the messages of the queue that it finds', () =>
  withQueue(orders(3), async (ui, client) => {
    await client.queues.create({ name: 'mail' });
    await client.queue('mail').send([{ payload: 1 }, { payload: 2 }]);
    await ui.press('/mail<enter><tab>jy');
    assert.equal(ui.copied, ['2']);
  }));

test('quitting releases the received messages without counting an attempt', () =>
  withQueue(orders(2), async (ui, client) => {
    await ui.press('rr');
    await ui.session.stop();
    assert.equal(
      (await client.queue('orders').browse()).messages.map(({ attempts }) => attempts),
      [0, 0],
    );
  }));

test('the screen says when a lease has ended', () =>
  withQueue(orders(1), async (ui) => {
    await ui.press('re1s<enter>');
    await ui.until(/Your lease of \S+ has expired/);
  }));

test('the preview follows the cursor, and long numbers stay exact when shown, copied and resent', () => {
  const json = '{"id": 12345678901234567890, "price":1.10}';
  return withQueue(
    [...orders(1), { ...jsonText(json), headers: { note: 'a\nb' } }],
    async (ui, client) => {
      assert.match(ui.text, /order 1000 .*"order": 1000/s);
      assert.match(await ui.press('<tab>jy'), /"id": 12345678901234567890,.*✔ Copied \d+-\d+\./s);
      assert.equal(ui.copied, [json]);
      await ui.press('E<enter>');
      const copy = (await client.queue('orders').receiveBatch({ max: 3 }))[1]!;
      assert.equal([copy.text(), copy.headers], [json, { note: 'a\nb' }]);
    },
  );
});

test('the inspector moves to other messages, changes the format and scrolls through a large payload', () =>
  withQueue(
    [{ payload: Array(20_000).fill(7), ttlMs: 19_800_000 }, { payload: Buffer.from([0, 255, 65]) }],
    async (ui) => {
      assert.match(
        await ui.press('<tab><enter>'),
        'queue orders: ready, not delivered yet, expires in 5h',
      );
      assert.match(await ui.press('G'), /│ \] .*line 20,007 of 20,007/s);
      assert.match(await ui.press('n'), /shown as bytes.*00 ff 41 +··A/s);
      assert.match(await ui.press('n'), 'There is no next message.');
      assert.match(await ui.press('E'), 'A binary payload cannot be edited');
      assert.match(await ui.press('Nv'), /shown as text.*\[7,7,7/s);
    },
  ));

test('a message that a consumer takes stays readable, and no key acts on it or on the next one', () =>
  withQueue(orders(2), async (ui, client) => {
    await ui.press('<tab><enter>');
    await (await client.queue('orders').receiveBatch())[0]!.ack();
    await ui.until(/no longer in the list.*queue orders: acked.*"order": 1000/s);
    for (const key of 'dE') {
      assert.match(await ui.press(key), 'is no longer in this list');
    }
    assert.match(await ui.press('n'), '"order": 1001');
    await ui.press('d<down><enter>');
    await ui.until(/✔ Message \S+ deleted/);
    assert.equal(await readyAndDead(client), [0, 0]);
  }));

test('scrolling loads more messages, and the node searches all of them', () =>
  withQueue(orders(300), async (ui) => {
    await ui.press('<tab>');
    // On a busy machine the first request can time out, and G would then find an empty list.
    await ui.until(/ 1 of 300 /);
    await ui.press('G');
    await ui.until(/ 300 of 300 /);
    assert.match(await ui.press('/key:customer-2 129<enter>'), /1290 +Alan.* 1 of 4 /s);
    assert.match(await ui.press('/nowhere<enter>'), 'No message matches the filter.');
    assert.match(await ui.press('/colour:3<enter>'), 'At character 1');
    assert.match(await ui.press('<escape>'), '1 of 300');
  }));

test('a long search shows its progress and its first matches, and Esc stops it', () =>
  withQueue(orders(300), async (ui, client) => {
    const { messages } = client.queues;
    const browse = messages.browse.bind(messages);
    const secondPage = Promise.withResolvers<AbortSignal>();
    messages.browse = (name, query, call) =>
      query?.search && query.cursor
        ? new Promise(() => secondPage.resolve(call!.signal!))
        : browse(name, query, call);
    ui.session.input(keyEvents('<tab>/customer<enter>'));
    const signal = await secondPage.promise;
    ui.session.update();
    assert.match(ui.text, /Ada Lovelace.*Searched 100 of 300\. Esc stops/s);
    assert.match(await ui.press('<escape>'), '1 of 300');
    assert.ok(signal.aborted);
  }));

test('control characters and wide characters in a message stay inside their panes', () => {
  const text = '\u001b[2J\u202e日本語👩‍👩‍👧\t\n'.repeat(5);
  return withQueue(
    [{ payload: { [text]: text }, key: text, headers: { note: text } }],
    async (ui) => {
      await ui.resize(60, 16);
      for (const keys of ['<tab>', '<enter>', 'vG', 'v']) {
        assert.not.match((await ui.press(keys)).replaceAll('\n', ''), /[\p{Cc}\u202e]/u);
        assert.ok(ui.frame.rows.every((line) => lineWidth(line) === 60));
      }
    },
  );
});

test('a blocked key is shown with the message that blocks it, and a message with its priority', () =>
  withQueue([], async (ui, client) => {
    await client.queues.create({ name: 'accounts', ordered: 'key' });
    const accounts = client.queue('accounts');
    const { id } = await accounts.send({ payload: 1, key: 'ana', priority: 7 });
    await accounts.send({ payload: 2, key: 'ana' });
    await (await accounts.receiveBatch())[0]!.nack();
    await ui.press(':queue accounts<enter>');
    await ui.until(new RegExp(`blocks 1.*blocked by ${id}.*Blocked key "ana": ${id} `, 's'));
    assert.match(await ui.press('<tab><enter>'), /Order +blocks 1.*Options +priority 7/s);
  }));

test('a queue at its limits counts its leases as used, and says why r gets nothing', () =>
  withScreen(
    { view: 'queues', given: (client) => givenQueue(client, orders(3)) },
    async (ui, client) => {
      await client.queues.update('orders', { maxLeased: 1, maxLength: 3 });
      assert.match(
        await ui.press('rr'),
        /orders +3 of 3 .*2 ready in orders, but only 1 may be leased at once/s,
      );
    },
  ));

test('a queue without a leader shows no count', () =>
  withScreen(
    { view: 'queues', given: (client) => givenQueue(client, orders(1)) },
    async (ui, client) => {
      const page = await client.queues.list();
      const why = [
        {
          cause: 'no_leader',
          severity: 'failure' as const,
          since: null,
          facts: {},
          sentence: 'No leader.',
        },
      ];
      client.queues.list = async () => ({
        ...page,
        queues: page.queues.map((queue) => ({ ...queue, why })),
      });
      assert.match(
        await ui.press('<ctrl-r>'),
        /orders( +\?){8}.*\[ready\] leased +scheduled +finished +dead /s,
      );
    },
  ));

test.run();
