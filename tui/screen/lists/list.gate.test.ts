import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { createShop } from '../test/shop-fixture.ts';
import { withScreen } from '../test/with-screen.ts';

const nameOf = (index: number): string => `q-${String(index).padStart(3, '0')}`;

async function createMany(client: Chasqui): Promise<void> {
  await Promise.all(
    Array.from({ length: 300 }, (_, index) =>
      client.queues.create({ name: nameOf(index), lateAfterMs: 1 }),
    ),
  );
}

test('a list that is longer than its window behaves as if it were all loaded', () =>
  withScreen({ view: 'queues', given: createMany }, async (ui, client) => {
    assert.match(await ui.press('G'), /▸ +q-299.* 300 of 300/s);
    assert.match(await ui.press(`${'k'.repeat(150)}y`), /▸ +q-149.* 150 of 300/s);
    assert.match(await ui.press('gy'), /▸ +q-000.* 1 of 300/s);
    assert.equal(
      ui.copied,
      ['q-149', 'q-000'],
      'a key after a jump acts on the row that the jump leads to',
    );
    assert.match(await ui.press(':q-200<enter>'), /▸ +q-200.* 201 of 300/s);
    await client.queues.remove('q-003');
    assert.match(
      await ui.press('<ctrl-r>'),
      /▸ +q-200.* 200 of 299/s,
      'the cursor stays on its queue',
    );
    await client.queues.remove('q-200');
    assert.match(await ui.press('<ctrl-r>'), /▸ +q-201/, 'the cursor goes to the next queue');
    await client.queue('q-201').send({ payload: 1 });
    assert.match(
      await ui.press('<ctrl-r>'),
      /▸ ! +q-201.* 1 of 298/s,
      'the cursor follows a queue that gets into trouble',
    );
    assert.match(await ui.press('sj<enter>'), /by name.*▸ +q-000/s);
    assert.match(
      await ui.press('/27<down><enter><escape>'),
      /▸ +q-127.* of 298/s,
      'Esc keeps the queue that was found',
    );
    assert.match(
      await ui.press('/27<enter>cq-250b<enter>'),
      /▸ +q-250b/,
      'a new queue is selected',
    );
  }));

test('a search needs all words, underlines them, knows states, and replaces the last one', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui) => {
    assert.match(await ui.press('/05 MEDIA<enter>'), /▸ +media\S+05 .*1 of 1/s);
    assert.equal(
      ui.frame.rows
        .flat()
        .filter(({ isMatch }) => isMatch)
        .map(({ text }) => text),
      ['media', '05'],
    );
    for (const [search, name] of [
      ['is:dead', 'orders'],
      ['is:paused', 'mail'],
      ['is:full', 'ledger'],
      ['no:consumers !e', 'mail'],
    ]) {
      assert.match(
        await ui.press(`/${search}<enter>`),
        new RegExp(`/ ${search} ─.*▸ . +${name}.* 1 of 1 `, 's'),
      );
    }
    assert.match(await ui.press('/nothing<enter>'), 'No queue matches the filter.');
    assert.match(await ui.press('<escape>/<up><enter>'), '/ nothing');
    assert.match(
      await ui.press('/is:odd<enter>'),
      '"is:odd" is neither part of a name nor one of is:dead',
    );
    assert.match(await ui.press('3'), 'eu-dashboard', 'each view has its own filter');
    assert.match(await ui.press('1<escape>'), ' of 5 ');
  }));

test('long names that differ only in the middle still look different at 80 columns', () =>
  withScreen({ view: 'queues' }, async (ui, client) => {
    for (const verb of ['import', 'export']) {
      const { name } = await client.queues.create({
        name: `billing.invoices.monthly.${verb}.europe-west.primary.00`,
        lateAfterMs: 1,
      });
      await client.queue(name).send({ payload: 1 });
    }
    await ui.resize(80, 24);
    assert.match(await ui.press('<ctrl-r>'), /! +billing\S+export.*\n.*! +billing\S+import/);
  }));

test('the mouse chooses a row, a tab or a footer key, and the wheel scrolls', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui) => {
    assert.match(await ui.click('mail.notify'), /▸ ! +mail/);
    assert.match(await ui.click('ledger.export', 'down'), ' 5 of 5 ╯');
    assert.match(await ui.click('2 topics'), '[2 topics (1)]');
    assert.match(await ui.click('c create'), 'Create a topic');
    assert.match(
      await ui.click('3 subs'),
      'Create a topic',
      'a click beside a dialog does nothing',
    );
    assert.not.match(await ui.click('Esc cancel'), 'Create a topic');
  }));

test('an unused cursor returns to the worst row, and a key meant for the old row does nothing', () =>
  withScreen(
    { view: 'queues', given: (client) => client.queues.create({ name: 'calm' }) },
    async (ui, client) => {
      await ui.resize(80, 24);
      await ui.press('5');
      for (let index = 0; index < 12; index++) {
        await client.queues.create({ name: nameOf(index), lateAfterMs: 1 });
        await client.queue(nameOf(index)).send({ payload: 1 });
      }
      assert.match(await ui.press('1z'), /▸ ! +q-000.* 1 of 13 .*The cursor has moved to q-000/s);
      assert.match(
        await ui.press('ra'),
        /▸ +q-000.* 13 of 13 /s,
        'a cursor that was used stays on its queue',
      );
    },
  ));

test('a queue that is named like a command can be reached by its name', () =>
  withScreen({ view: 'queues', given: createShop }, async (ui, client) => {
    await client.queues.create({ name: 'pause' });
    assert.match(await ui.press(':pause<down><enter>'), /▸ +pause /);
  }));

test.run();
