import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderSurvey } from '../../../../broker/router/lists/leader-survey.ts';
import type { GroupHealth } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { Chasqui } from '../../../client/client.ts';
import { calmQueue, now, queueCases } from '../../diagnosis/test/cause-cases.ts';
import { lineText } from '../../terminal/styled-line.ts';
import { keyEvents, type TestScreen, withScreen } from '../../test/with-screen.ts';

/** Opens home at 80×24 with three queues. Each of `waiting` gets a message and no consumer. */
function withHome(waiting: readonly string[], body: Parameters<typeof withScreen>[1]) {
  const given = async (client: Chasqui) => {
    for (const name of ['bills', 'mails', 'orders']) {
      await client.queues.create({ name, leaseMs: 600_000, lateAfterMs: 1 });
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

const fallingBehind: GroupHealth = { ...calmQueue, ...queueCases.falling_behind!.health };
const late: GroupHealth = {
  ...fallingBehind,
  symptoms: { waiting: { since: now - 120_000, isArriving: true, isDraining: false } },
};

/** Makes the node judge these queues by the given facts, and all others as calm. */
function stage(queues: Record<string, GroupHealth>): void {
  mock.restoreAll();
  mock.method(
    LeaderSurvey.prototype,
    'health',
    ({ name }: { name: string }) => queues[name] ?? calmQueue,
  );
}

/** Presses a key in the moment in which the screen has changed. */
function pressAtOnce(ui: TestScreen, key: string): Promise<string> {
  ui.session.input(keyEvents(key));
  return ui.until(/./);
}

test.after.each(() => mock.restoreAll());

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

test('once the user has moved the cursor, a new cause never takes the focus', () =>
  withHome([], async (ui, client) => {
    await ui.press('j');
    await ui.pass(3_600_000);
    await client.queue('orders').send({ payload: 1 });
    assert.match(
      await notice(ui, /╭ ! Late: no consumers +orders/),
      /0 goes to the incidents.*│▸ /s,
    );
    assert.match(await ui.press('0'), '╭ ▸ ! Late: no consumers');
  }));

/** Pauses a queue with a message, which is an incident that Z repairs. */
async function pauseWithMessage(client: Chasqui, name: string): Promise<void> {
  await client.queues.pause(name);
  await client.queue(name).send({ payload: 1 });
}

/** Opens home on paused queues, each with a worker that ends its incident after Z. */
function withPaused(names: readonly string[], body: Parameters<typeof withScreen>[1]) {
  const given = async (client: Chasqui) => {
    for (const name of ['bills', 'mails', 'orders']) {
      await client.queues.create({ name, lateAfterMs: 1 });
    }
    for (const name of names) {
      await pauseWithMessage(client, name);
    }

    const resume = client.queues.resume.bind(client.queues);
    client.queues.resume = (name, call) => client.queues.purge(name).then(() => resume(name, call));
  };
  return withScreen({ given }, body);
}

test('after a repair, the cursor goes to the next incident, and the first key only names it', () =>
  withPaused(['bills', 'mails', 'orders'], async (ui, client) => {
    assert.match(await ui.press('jZ'), /! bills.*▸ ! orders.* 2 of 2 /s);
    await ui.pass(3_600_000);
    assert.match(await ui.press('Z'), /The cursor has moved to orders \(Late.*Press Z again/);
    assert.equal(await pausedIn(client), ['bills', 'orders']);

    assert.match(await ui.press('Z'), /▸ ! .*bills/);
    assert.equal(await pausedIn(client), ['bills']);
  }));

test('the next incident is the one that followed at the repair, although the repaired one sank', () =>
  withHome(['bills', 'mails', 'orders'], async (ui) => {
    const healthOf = (cause: string): GroupHealth => ({
      ...calmQueue,
      ...queueCases[cause]!.health,
    });
    const others = { mails: healthOf('dead_letters'), orders: late };
    stage({ bills: healthOf('webhook_down'), ...others });
    await notice(ui, /✖ bills.*✖ mails.*! orders/s);
    assert.match(await ui.press('gO<escape>'), '▸ ✖ bills');

    stage({ bills: fallingBehind, ...others });
    await notice(ui, /✖ mails.*▸ ! bills/s);
    stage(others);
    await notice(ui, /▸ ✖ mails/);
  }));

test('after the last repair, the cursor goes to a later incident, also after a stray key', async () => {
  for (const stray of ['', 'Z', 'z', '?<escape>']) {
    await withPaused(['orders'], async (ui, client) => {
      assert.match(await ui.press('Z'), /Nothing needs attention.*▸ +orders/s);
      if (stray === 'z') {
        await client.queues.remove('orders');
        await ui.press('<ctrl-r>');
      }
      await ui.press(stray);

      await pauseWithMessage(client, 'mails');
      await notice(ui, /╭ ▸ ! Late: paused +mails/);
      assert.match(await ui.press('Z'), 'The cursor has moved to mails', `after ${stray}`);
      await ui.press('Z');
      assert.equal(await pausedIn(client), []);
    });
  }
});

test('a cursor that the user has moved after a repair stays where it is', async () => {
  for (const keys of ['k', '<tab>']) {
    await withPaused(['orders'], async (ui, client) => {
      await ui.press('Z');
      await ui.press(keys);
      await pauseWithMessage(client, 'mails');
      await notice(ui, /╭ ! Late: paused +mails/);
    });
  }
});

test('a key for a cause that has ended by itself changes no other queue, also seconds later', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.remove('orders');
    await notice(ui, /Nothing needs attention.*▸ +bills/s);
    await ui.pass(3_000);
    assert.match(await ui.press('z'), 'The cursor has moved to bills. Press z again');
    assert.equal(await pausedIn(client), []);

    await ui.press('z');
    assert.equal(await pausedIn(client), ['bills']);
  }));

test('L asks at its first press after the cursor has moved, because it acts on no row', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.remove('orders');
    await notice(ui, /Nothing needs attention.*▸ +bills/s);

    assert.match(await ui.press('L'), '▸ Stay logged in');
  }));

test('a key does not follow a cause that has passed to another queue', () =>
  withHome(['orders'], async (ui, client) => {
    await ui.withPollsPaused(async () => {
      await client.queues.purge('orders');
      await client.queue('mails').send({ payload: 1 });
    });
    await notice(ui, /▸ ! Late: no consumers +mails/);
    await ui.press('z');
    assert.equal(await pausedIn(client), []);
  }));

test('a cause that follows another in the same queue takes its key at the first press', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.pause('orders');
    await notice(ui, /▸ ! Late: paused +orders/);
    await ui.press('Z');
    assert.equal(await pausedIn(client), []);
  }));

test('a key works in the moment in which "Falling behind" becomes "Late"', () =>
  withHome(['orders'], async (ui, client) => {
    stage({ orders: fallingBehind });
    await notice(ui, /▸ ! Falling behind +orders/);
    await ui.pass(60_000);

    stage({ orders: late });
    await notice(ui, /▸ ! Late +orders/);
    assert.not.match(await pressAtOnce(ui, 'z'), 'The cursor has moved');
    assert.equal(await pausedIn(client), ['orders']);
  }));

test('among several causes, the cursor stays on a queue that becomes late', () =>
  withHome(['mails', 'orders'], async (ui, client) => {
    const mails = { ...calmQueue, ...queueCases.dedup_full!.health };
    stage({ orders: fallingBehind, mails });
    await notice(ui, /▸ ! orders +Falling behind.*Too many/s);
    await ui.press('jk');

    stage({ orders: late, mails });
    await notice(ui, /▸ ! orders +Late/);
    await ui.press('z');
    assert.equal(await pausedIn(client), ['orders']);
  }));

test('the cursor stays on its queue when that becomes late and another falls behind', () =>
  withHome(['mails', 'orders'], async (ui, client) => {
    stage({ orders: fallingBehind });
    await notice(ui, /▸ ! Falling behind +orders/);
    await ui.press('j');

    stage({ orders: late, mails: fallingBehind });
    await notice(ui, /▸ ! orders +Late/);
    await ui.press('z');
    assert.equal(await pausedIn(client), ['orders']);
  }));

test('a cause that has ended and come back takes its repair key at the first press', () =>
  withHome([], async (ui, client) => {
    const queue = client.queue('orders');
    const reject = async () => {
      const [message] = await queue.receiveBatch({ max: 1 });
      await message!.reject('not valid');
      stage({ orders: { ...calmQueue, ...queueCases.dead_letters!.health } });
      await notice(ui, /▸ . Failing: not valid +orders.*M redrive/s);
    };
    stage({});
    await queue.send([{ payload: 1 }, { payload: 2 }]);
    await reject();
    stage({});
    await notice(ui, /Nothing needs attention/);

    await reject();
    assert.match(await ui.press('M'), 'chasqui queue redrive orders');
  }));

test('a key for a queue does not reach a subscription of the same name', () =>
  withHome(['orders'], async (ui, client) => {
    await client.topics.create({ name: 'shop' });
    await client.subscriptions.put('orders', { filter: 'shop/#', lateAfterMs: 1 });
    await ui.withPollsPaused(async () => {
      await client.queues.purge('orders');
      await client.topic('shop').publish('paid', { payload: 1 });
      await client.topic('shop').publish('paid', { payload: 2 });
    });
    await notice(ui, /▸ ! Late: no consumers +orders.*2 waiting/s);
    await ui.press('z');
    assert.not.ok((await client.subscriptions.info('orders')).paused);
  }));

test('a worse incident takes the first row, but not the cursor, even if nobody has pressed a key', () =>
  withHome(['orders'], async (ui, client) => {
    await client.queues.update('mails', { maxLength: 1 });
    await client.queue('mails').send({ payload: 1 });
    assert.match(await notice(ui, /✖ mails +Full/), /✖ mails.*\n│▸ ! orders/);
    assert.match(await ui.press('0'), '│▸ ✖ mails');
  }));

test('the arrows choose the queue of an incident that its details and keys are about', () =>
  withHome(['mails', 'orders'], async (ui) => {
    assert.match(ui.text, /Queue mails: 1 waiting.*→ next queue/s);
    assert.match(await ui.press('<right><ctrl-r>'), 'Queue orders: 1 waiting');
    assert.match(await ui.press('O'), 'Options of orders');
  }));

test('a command that is chosen in a dialog acts on the cause that was selected when it opened', () =>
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
    await ui.withPollsPaused(async () => {
      await queue.send(
        Array.from({ length: 96 }, (_, n) => ({ payload: { currency: currencyOf(n) } })),
      );
      const messages = await queue.receiveBatch({ max: 96 });
      await Promise.all(messages.map((each, n) => (n % 3 ? each.ack() : each.reject('not valid'))));
    });
    await notice(ui, /All 32 have/);

    const { lines } = ui.frame.picture.panes[0]!;
    const sentences = lines.filter((line) => /dead letters|All 32|make the/.test(lineText(line)));
    const stressed = sentences.flat().filter(({ token, text }) => token && text !== '');
    assert.is(sentences.length, 3);
    assert.equal(
      stressed.map(({ text }) => text),
      ['currency JPY', 'M'],
    );
  }));

test.run();
