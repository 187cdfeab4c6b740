import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { givenDeadLetters, givenQueue, jsonText, orders } from './test/queue-fixtures.ts';
import { withSaving } from './test/with-saving.ts';

const queueOf = (count: number) => (client: Chasqui) => givenQueue(client, orders(count));

test('a search is saved beyond its loaded matches, and deleting warns of a later match', () =>
  withSaving(queueOf(3_300), async ({ ui, client, save }) => {
    await ui.press('<tab>/!Ada<enter>');
    assert.match(await save('<ctrl-s>'), 'Saved 2,200 messages, left out none');
    assert.not.match(await ui.press('<ctrl-x>'), 'last save');

    await client.queue('orders').send({ payload: 'late' });
    assert.match(await ui.press('<escape><ctrl-x>'), 'deletes 1 message that your last save lacks');
  }));

test('the dead letters of one cause are saved beyond the loaded ones', () =>
  withSaving(
    (client) => givenDeadLetters(client, orders(2_400)),
    async ({ ui, save, lines }) => {
      await ui.press('D');
      assert.match(await save('ll<ctrl-s>'), 'Saved 600 messages, left out none');
      assert.ok(lines().every((line) => line.includes('no stock')));
      assert.match(await ui.press('hhd<down><down>'), 'Your last save has 600 messages.');
    },
  ));

for (const count of [5, 250]) {
  test(`a topic of ${count} messages is saved oldest first`, () => {
    const given = async (client: Chasqui): Promise<void> => {
      await client.topics.create({ name: 'news' });
      await client.messages.send(orders(count).map(({ payload }) => ({ topic: 'news', payload })));
    };
    return withSaving(given, async ({ ui, save, savedOrders }) => {
      await ui.press('2');
      await save('<tab><ctrl-s>');
      assert.equal(
        savedOrders(),
        Array.from({ length: count }, (_, n) => 1000 + n),
      );
    });
  });
}

test('a paused feed saves exact payloads, and counts the messages that it does not show', () =>
  withSaving(queueOf(1), async ({ ui, client, save, lines }) => {
    await ui.press('f');
    await ui.until(/following.*Ada/s);
    await client.queue('orders').send(jsonText('{"long": 12345678901234567890}'));
    await ui.until(/long/);
    await ui.press('z');
    await client.queue('orders').send(orders(3));
    await ui.until(/3 new/);

    assert.match(await save('<ctrl-s>'), 'Saved 2 messages, left out 3 that');
    assert.match(lines()[1]!, '"payload":{"long": 12345678901234567890}');
  }));

test("home's feed says that it does not know how many messages it left out", () =>
  withSaving(queueOf(60), async ({ ui, save }) => {
    await ui.press('0');
    await ui.click('Live feed');
    assert.match(await save('<ctrl-s>'), 'Saved 50 messages, left out an unknown number');
  }));

test('nothing is deleted during a save, and a stopped save leaves no file', () =>
  withSaving(queueOf(250), async ({ ui, client, file }) => {
    await ui.press('<tab>');
    const { messages } = client.queues;
    const browse = messages.browse.bind(messages);
    messages.browse = async (name, query, call) => {
      if (query?.cursor !== undefined) {
        await once(call!.signal!, 'abort');
      }
      return browse(name, query, call);
    };

    await ui.press(`<ctrl-s>${file}<enter>`);
    await ui.until(/100 of 250/);
    assert.match(await ui.press('d'), 'Messages are being saved.');

    await ui.press('<escape>');
    await ui.until(/Nothing was saved/);
    assert.equal(readdirSync(dirname(file)), []);
    assert.match(await ui.press('d'), 'Your last save did not finish');
  }));

test.run();
