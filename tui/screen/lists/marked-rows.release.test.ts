// Presses every offered key in every list with marks. Two messages are marked, and the cursor is on
// a third one.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { type KeyMeaning, keyGroups, keysOf } from '../key-bindings.ts';
import {
  givenDeadLetters,
  givenQueue,
  givenRetrying,
  orders,
} from '../messages/test/queue-fixtures.ts';
import { pageActions } from '../page-actions.ts';
import { lineText } from '../terminal/styled-line.ts';
import { type TestScreen, withScreen } from '../test/with-screen.ts';

/** The keys that act on no existing message. Any other key must obey the marks. */
const independent = new Set([
  ...Object.keys({ ...keyGroups.Move, ...keyGroups.Screen }),
  ...'search nextColumn previousColumn filterByCell history mark markAll'.split(' '),
  ...'create options access undo pause resume subscribe'.split(' '),
  ...'send receive consume deadLetters feed next previous format decode'.split(' '),
]);

const ready = (client: Chasqui) => givenQueue(client, orders(4));
const dead = (client: Chasqui) => givenDeadLetters(client, orders(4));
const retrying = (client: Chasqui) => givenRetrying(client, orders(4));
const scheduled = (client: Chasqui) =>
  givenQueue(
    client,
    orders(4).map((order) => ({ ...order, delayMs: 3_600_000 })),
  );

async function leased(client: Chasqui): Promise<void> {
  await ready(client);
  await client.messages.receive('orders', { max: 4, consumer: 'worker' });
}

async function postponed(client: Chasqui): Promise<void> {
  await ready(client);
  await client.queue('orders').postpone('order');
}

interface ListCase {
  given(client: Chasqui): Promise<void>;
  readonly keys: string;
  readonly tab?: string;
  /** The keys to press after marking. */
  readonly after?: string;
}

const listCases: Readonly<Record<string, ListCase>> = {
  'a search': { given: ready, keys: '<tab>/order<enter>' },
  'the ready tab, with a received message': { given: ready, keys: 'r<tab>', tab: 'ready' },
  'the own leases': { given: ready, keys: 'rrrr<tab>' },
  "a worker's leases": { given: leased, keys: '<tab>', tab: 'leased' },
  'the retrying tab': { given: retrying, keys: '<tab>', tab: 'retrying' },
  'the scheduled tab': { given: scheduled, keys: '<tab>', tab: 'scheduled' },
  'the postponed tab': { given: postponed, keys: '<tab>', tab: 'postponed' },
  'the dead tab': { given: dead, keys: '<tab>', tab: 'dead' },
  'the dead letters': { given: dead, keys: 'D' },
  'the consumed messages': { given: ready, keys: 'C<enter>' },
  'an opened dead letter': { given: dead, keys: 'D', after: '<enter>' },
  'an opened lease that is marked': { given: ready, keys: 'rrrr<tab>', after: 'k<enter>' },
};

const withMarks = (
  { given, keys, tab, after = '' }: ListCase,
  body: (ui: TestScreen) => Promise<void>,
) =>
  withScreen({ view: 'queues', given }, async (ui) => {
    await ui.press(keys);
    for (let presses = 0; tab && presses < 8 && !ui.text.includes(`[${tab} `); presses++) {
      await ui.press('l');
    }
    await ui.until(/\d of [34] /);
    assert.match(await ui.press('g  '), '2 marked');
    await ui.press(after);
    await body(ui);
  });

/** Presses a key, and returns its dialog or else its status message. */
async function outcomeOf(ui: TestScreen, key: KeyMeaning): Promise<string> {
  const name = keysOf(key)[0]!;
  await ui.press(name.length === 1 ? name : `<${name}>`);
  if (!ui.screen.page.isDialog) {
    return ui.screen.activity.feedback?.text ?? '';
  }
  const { title, lines } = ui.frame.picture.panes.find(({ isFocused }) => isFocused)!;
  return [title, ...lines].map(lineText).join(' ');
}

for (const [name, listCase] of Object.entries(listCases)) {
  test(`in ${name}, each key acts on both marked messages, or says that it cannot`, async () => {
    const working: KeyMeaning[] = [];
    await withMarks(listCase, async (ui) => {
      for (const [key, bound] of Map.groupBy(pageActions(ui.screen), (action) => action.key)) {
        if (typeof key !== 'string' || independent.has(key)) {
          continue;
        }
        if (bound.every(({ refusal }) => refusal)) {
          assert.is(await outcomeOf(ui, key), bound[0]!.refusal);
        } else {
          working.push(key);
        }
      }
    });
    assert.is(working.includes('save'), listCase.after === undefined);

    for (const key of working) {
      await withMarks(listCase, async (ui) => {
        const outcome = await outcomeOf(ui, key);
        assert.match(outcome, /\b2 (marked|messages|leases)/, `${key}: ${outcome}`);
      });
    }
  });
}

test('the marks also count while the list of queues has the focus', () =>
  withMarks({ given: ready, keys: 'rrrr<tab>', after: '<escape>' }, async (ui) => {
    assert.match(await outcomeOf(ui, 'copy'), 'Copied orders');
    assert.match(await outcomeOf(ui, 'ack'), '2 messages');
  }));

test('with one mark, a key for one message takes the marked one', () =>
  withScreen({ view: 'queues', given: ready }, async (ui) => {
    await ui.press('<tab> y');
    assert.match(ui.copied[0]!, '1000');
  }));

test.run();
