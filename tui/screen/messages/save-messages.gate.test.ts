import { statSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { parseSavedLine } from '../../operations/messages/message-file-format.ts';
import { givenQueue, jsonText, orders } from './test/queue-fixtures.ts';
import { withSaving } from './test/with-saving.ts';

const queueOf = (count: number) => (client: Chasqui) => givenQueue(client, orders(count));

test('w saves the marked messages whole, to a new file that only its owner can read', () => {
  const fields = { key: 'k', headers: { a: 'b' }, priority: 2 };
  const marked = [
    jsonText(' {"n": 12345678901234567890}\n'),
    { payload: Buffer.alloc(100_000, 0xfe), contentType: 'image/png' },
    { payload: Buffer.alloc(0), contentType: 'text/plain' },
  ].map((message) => ({ ...message, ...fields }));
  const given = (client: Chasqui) => givenQueue(client, [...marked, ...orders(1)]);

  return withSaving(given, async ({ ui, file, save, lines }) => {
    assert.match(await save('<tab>   w'), 'Saved 3 messages, left out none:');
    assert.is(statSync(file).mode & 0o777, 0o600);
    assert.equal(
      lines().map((line) => parseSavedLine(Buffer.from(line)).outgoing),
      marked.map(({ payload, ...rest }) => ({
        ...rest,
        payloadBase64: (payload as Buffer).toString('base64'),
      })),
    );

    assert.match(await ui.press('y'), 'y cannot act on the 3 marked messages');
    assert.not.match(await ui.press('d'), 'last save');
    assert.match(await ui.press('<escape> d'), 'deletes 1 message that your last save lacks');
    assert.match(await ui.press(`<escape>w${file}<enter>`), 'exists.');
  });
});

test('marks that leave the list are counted, and their key does not hit another message', () =>
  withSaving(queueOf(3), async ({ ui, client, save }) => {
    await ui.press('<tab>  ');
    await client.messages.receive('orders', { max: 1 });
    assert.match(await save('<ctrl-r>w'), 'Saved 1 message, left out 1 marked');

    await client.messages.receive('orders', { max: 1 });
    assert.match(await ui.press('<ctrl-r>d'), '2 marked messages left the list, so nothing');
    assert.match(await ui.press('d'), 'Delete message');
  }));

test('a mark far down the list stays when the cursor returns to the top', () =>
  withSaving(queueOf(200), async ({ ui, save, savedOrders }) => {
    await ui.press('<tab>G');
    await ui.until(/200 of 200/);
    await ui.press(' g ');

    await save('<ctrl-r>w');
    assert.equal(savedOrders(), [1000, 1199]);
  }));

test('Ctrl-S saves the messages that are not loaded too, and counts those that have gone', () =>
  withSaving(queueOf(250), async ({ ui, client, save, savedOrders }) => {
    await ui.press('<tab><ctrl-s>');
    await client.messages.receive('orders', { max: 5 });

    assert.match(await save(''), 'Saved 245 messages, left out at least 5');
    assert.equal(
      savedOrders(),
      Array.from({ length: 245 }, (_, n) => 1005 + n),
    );
  }));

test('a deleted message is listed without its payload, and no key saves or edits it', () =>
  withSaving(queueOf(2), async ({ ui, client, save, savedOrders }) => {
    const queue = client.queue('orders');
    await (await queue.receiveBatch({ max: 1 }))[0]!.ack();
    await queue.purge();

    await ui.press('<tab>hh');
    await ui.until(/ dropped.* \(deleted\)/);
    for (const key of ['w', 'E']) {
      assert.match(await ui.press(key), 'This message was deleted');
    }
    assert.match(await save('<ctrl-s>'), 'Saved 1 message, left out 1 deleted message');
    assert.equal(savedOrders(), [1000]);
    assert.match(await ui.press('<enter>'), /Payload +deleted, and so are the headers/);
  }));

test.run();
