import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { lineText } from '../../terminal/styled-line.ts';
import { detailsOf, type TestScreen, withScreen } from '../../test/with-screen.ts';

const sizes = [
  [80, 24],
  [120, 40],
] as const;

/** Creates a topic, and queues whose messages are late at once. */
const lateQueues =
  (names: readonly string[], messages = 1) =>
  async (client: Chasqui) => {
    for (const name of names) {
      await client.queues.create({ name, lateAfterMs: 1, leaseMs: 600_000 });
      await client.queue(name).send(Array.from({ length: messages }, () => ({ payload: 'job' })));
    }
    await client.topics.create({ name: 'news' });
  };

/** Runs a check with the focus in each pane, in a small and in a large terminal. */
async function inEachPane(ui: TestScreen, check: () => unknown): Promise<void> {
  for (const [width, height] of sizes) {
    await ui.resize(width, height);
    for (const _ of ui.screen.focusable(ui.screen.page)) {
      await check();
      await ui.press('<tab>');
    }
  }
}

test('home names a cause once, with one queue, with three, and beside another cause', async () => {
  for (const names of [['bills'], ['bills', 'mails', 'orders']]) {
    await withScreen({ given: lateQueues(names) }, async (ui, client) => {
      const expectOnce = (text: string) =>
        assert.is(ui.text.toLowerCase().split(text).length, 2, ui.text);
      await ui.until(/no consumers/);
      await inEachPane(ui, () => expectOnce('no consumers'));

      await client.queues.create({ name: 'held', lateAfterMs: 1 });
      await client.queues.pause('held');
      await client.queue('held').send({ payload: 1 });
      await ui.press('<ctrl-r>');
      await ui.until(/! held +Late: paused/);
      await ui.press('0G');
      await inEachPane(ui, () => ['no consumers', 'paused'].map(expectOnce));
    });
  }
});

test('creating, sending and receiving work in each pane while a cause is shown, but do not lead', () =>
  withScreen({ given: lateQueues(['bills', 'mails', 'orders'], 10) }, async (ui) => {
    await ui.until(/bills, mails, orders +Late: no consumers.*r receive from bills/s);
    await inEachPane(ui, async () => {
      assert.not.match(ui.text, /\n (c create|p send|p publish).*$/);
      assert.match(await ui.press('c'), /Create a (queue|topic)/);
      assert.match(await ui.press('<escape>p'), /(Send|Publish) to/);
      assert.match(await ui.press('<escape>r'), 'Received', ui.text);
      assert.match(await ui.press('a'), 'Acked');
    });
  }));

test('r on a paused queue takes no message from another one', () =>
  withScreen({ given: lateQueues(['bills', 'orders']) }, async (ui, client) => {
    await client.queues.pause('orders');
    await ui.until(/! orders +Late: paused/);
    assert.match(await ui.press('0r'), 'orders is paused');
  }));

test('a backlog of one is a low bar', () =>
  withScreen({ given: lateQueues(['bills']) }, async (ui) => {
    await ui.resize(80, 24);
    await ui.until(/│ backlog [·▁]*[▂-▇]/);
    assert.not.match(detailsOf(ui), /[▃-▇]/);
  }));

test('home stays calm while a user sends three messages and receives them by hand', () =>
  withScreen({}, async (ui) => {
    await ui.resize(80, 24);
    for (const keys of ['corders<enter>', ...Array(3).fill('pjob<enter>'), ...'rarara']) {
      await ui.press(keys);
      assert.match(await ui.press('<ctrl-r>'), /Nothing needs.*c create +p send +r receive/s);
      assert.not.match(ui.text, /[!✖]|No consumers/);
    }
  }));

test('only the form of O says how to declare a warning normal, and it opens at that option', () =>
  withScreen({ given: lateQueues(['bills', 'orders']) }, async (ui) => {
    await ui.resize(80, 24);
    assert.not.match(await ui.until(/Start the workers/), /normal/i);
    assert.not.match(await ui.press('1'), /normal/i);

    assert.match(await ui.press('0O'), /Options of bills.*is normal, set --late-after \w+\./s);
    await ui.press('<ctrl-u>1h<enter>');
    await ui.until(/no consumers +orders/);
  }));

test('allowed waits and failures have no colour of trouble, and the details still state them', () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'bills', allowFailuresPercent: 100, lateAfterMs: 0 });
    await client.queue('bills').send([{ payload: 1 }, { payload: 2 }]);
    const [message] = await client.queue('bills').receiveBatch({ max: 1 });
    await message!.reject('not valid');
    await client.queues.pause('bills');
  };
  return withScreen({ given }, async (ui) => {
    for (const view of '0F1') {
      await ui.press(view);
      const alarms = ui.frame.rows
        .flat()
        .filter(({ token }) => token === 'warn' || token === 'danger');
      assert.is(lineText(alarms), '', ui.text);
    }
    assert.match(ui.text, /· Paused, 1 waiting.*Z resumes.*· 1 dead letter/s, ui.text);
  });
});

test.run();
