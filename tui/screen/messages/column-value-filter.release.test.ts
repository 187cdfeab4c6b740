import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';
import { givenDeadLetters, givenQueue, readyAndDead } from './test/queue-fixtures.ts';

const invoices = (count: number) =>
  Array.from({ length: count }, (_, id) => ({
    payload: { customer: { id, country: id % 10 === 1 ? 'DE' : 'X Y' } },
  }));

const withQueues = (
  given: (client: Chasqui) => Promise<unknown>,
  body: Parameters<typeof withScreen>[1],
) => withScreen({ view: 'queues', given }, body);

test('a chosen column is counted, and one key filters by its cell', () =>
  withQueues(
    (client) => givenQueue(client, invoices(200)),
    async (ui) => {
      await ui.press('<tab>>>');
      assert.not.match(await ui.until(/customer\.country +X Y █{7} 180 +DE █ 20 /), 'sample');
      assert.match(
        await ui.press('='),
        /json\.customer\.country:"X Y".*X Y █{8} 180 .* 1 of 180 /s,
      );
      assert.match(await ui.press('<escape>/id=17<enter>'), /json\.customer\.id:17 .* 1 of 1 /s);
      assert.not.match(await ui.press('<escape><escape>'), 'X Y █');
    },
  ));

test('a field can be chosen among payloads of different shapes', () =>
  withQueues(
    (client) =>
      givenQueue(client, [
        { payload: { kind: '7' } },
        { payload: { kind: 7, more: 1 } },
        { payload: 1 },
      ]),
    async (ui) => {
      assert.match(await ui.press('<tab>>'), /kind +7 █+ 2 +\(none\) █+ 1 /);
      assert.match(await ui.press('='), /json\.kind:"7".* 1 of 1 /s);
    },
  ));

test('counts of a long list say that they are a sample, and a deletion counts all matches', () =>
  withQueues(
    (client) => givenQueue(client, invoices(2_500)),
    async (ui) => {
      await ui.press('<tab>>>');
      await ui.until(/DE █ 200 +sample of 2,000/);
      assert.match(
        await ui.press('=<ctrl-x>'),
        /2,250 of 2,500 ready messages match.*▸ Keep.*Delete matches/s,
      );
      await ui.press('<escape>/customer.id=2400<enter><ctrl-x><down><enter>');
      await ui.until(/No message matches.*1 ready message deleted/s);
    },
  ));

test('a deletion of all matches leaves a match that arrives after the count', () =>
  withQueues(
    (client) => givenQueue(client, invoices(30)),
    async (ui, client) => {
      assert.match(await ui.press('<tab><ctrl-x>'), 'Find the messages first');
      assert.match(await ui.press('/country=DE<enter><ctrl-x>'), '3 of 30 ready messages match');
      await client.queue('orders').send(invoices(2)[1]!);
      await ui.press('<down><enter>');
      await ui.until(/3 ready messages deleted/);
      assert.equal(await readyAndDead(client), [28, 0]);
    },
  ));

test('a search among dead letters limits a redrive, and a chosen cause limits a deletion', () =>
  withQueues(
    (client) => givenDeadLetters(client, invoices(40)),
    async (ui, client) => {
      await ui.press('<tab>h/country=DE<enter>M<enter>');
      await ui.until(/4 dead letters of queue orders ready again/);
      assert.match(await ui.press('Dll/id<9<enter><ctrl-x>'), '3 of 36 dead letters match');
      await ui.press('<down><enter>');
      await ui.until(/3 dead letters deleted/);
      assert.equal(await readyAndDead(client), [4, 33]);
    },
  ));

test('the tab of finished messages finds an acked message by a field, and offers only a copy', () =>
  withQueues(
    (client) => givenQueue(client, invoices(3)),
    async (ui) => {
      assert.match(await ui.press('rara<tab>hh'), /\[finished\].* acked .* 1 of 2 /s);
      assert.match(await ui.press('/customer.id:0<enter>'), / acked .* 1 of 1 /s);
      assert.not.match(await ui.press('d'), 'Delete');
      assert.match(await ui.press('E'), 'Edit and send a copy');
    },
  ));

test.run();
