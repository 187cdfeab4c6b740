import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Chasqui, ChasquiError, connect } from '../../client/client.ts';
import { TestScreen, withScreen } from '../test/with-screen.ts';
import { givenQueue, givenRetrying, orders } from './test/queue-fixtures.ts';

const withRetrying = (count: number, body: Parameters<typeof withScreen>[1]) =>
  withScreen({ view: 'queues', given: (client) => givenRetrying(client, orders(count)) }, body);

async function readyOrders(client: Chasqui): Promise<number[]> {
  const { messages } = await client.queue('orders').browse();
  return messages.map(({ payload }) => (payload as { order: number }).order);
}

test('a failing queue opens on its errors, and R retries the marked, the matching, the open or all messages', () =>
  withRetrying(12, async (ui, client) => {
    await client.queue('orders').send({ payload: { order: 1 }, delayMs: 3_600_000 });
    await ui.until(
      /\[retrying 12\].*last error.* 1 +database is down +customer-0.*attempt 1 failed.*"order": 1000/s,
    );
    assert.not.match(ui.text, 'database.js');
    assert.match(await ui.press('<tab> j R'), '2 messages ready now');
    assert.equal(await readyOrders(client), [1000, 1002]);
    assert.match(await ui.press('g<enter>'), 'database.js');
    await ui.press('R<escape>/key:customer-2<enter>R');
    assert.equal(await readyOrders(client), [1000, 1001, 1002, 1005, 1008, 1011]);
    assert.match(
      await ui.press('<escape>hh R'),
      'Only messages of the tab "retrying" can be retried.',
    );
    assert.match(await ui.press('l<escape>R'), '6 messages ready now');
    assert.match(await ui.press('R'), 'No message of orders waits for a retry.');
    assert.is((await client.queues.info('orders')).counts.scheduled, 1);
  }));

test('a retrying message is not also counted or listed as scheduled, and has a count at 80 columns', () =>
  withRetrying(12, async (ui, client) => {
    assert.match(
      await ui.resize(80, 24),
      /leased +retry +sched .*▸ ✖ +orders +· +· +12 +· .*12\] scheduled 0/s,
    );
    assert.match(await ui.press('l'), /No message is scheduled.*see 12 retrying/s);
    await client.queue('orders').send({ payload: { order: 7777 }, delayMs: 3_600_000 });
    await ui.until(/\[scheduled 1\].*7777.*1 of 1 ╯/s);
  }));

test('marks end with a change of queue, tab, context or user', () =>
  withRetrying(12, async (ui, client) => {
    await client.queues.create({ name: 'other' });
    const mark = async () => assert.match(await ui.press(':queue orders<enter><tab> '), '1 marked');
    await mark();
    assert.not.match(await ui.press(':queue other<enter>:queue orders<enter>'), 'marked');
    await mark();
    assert.not.match(await ui.press('lh'), 'marked');
    await mark();
    ui.screen.connect({ client, contextName: 'another' }, ui.screen.view);
    assert.not.match(await ui.press(''), 'marked');
    await mark();
    const me = await client.users.me();
    client.users.me = async () => ({ ...me, username: 'bob' });
    assert.not.match(await ui.press('<ctrl-r>'), 'marked');
  }));

test('marks give a user no permission to retry or delete', () =>
  withRetrying(12, async (_, client, { url, tokenOf }) => {
    await using bob = await connect({ nodes: url, token: await tokenOf('bob') });
    await client.grants.put('bob', 'orders', ['consume']);
    await using ui = new TestScreen(bob, { view: 'queues' });
    await ui.until(/\[retrying 12\]/);
    await ui.press('<tab>*');
    for (const key of 'Rd') {
      assert.match(await ui.press(key), /12 marked.*orders belongs to \w+, so you may not/s);
    }
    assert.is((await client.queues.info('orders')).retrying, 12);
  }));

test('a wide screen shows the life of the selected message in a third pane', () =>
  withRetrying(12, async (ui) => {
    await ui.resize(200, 60);
    assert.match(
      await ui.press('<tab>j'),
      /╭ Message \d+-\d+ .*attempt 1 failed.*Key +customer-1.*"order": 1001/s,
    );
    assert.match(await ui.press('+'), /│ ── \d+-\d+ ─.*attempt 1 failed.*"order": 1001/s);
  }));

/** Runs a test with a worker that acks every order. `send` resolves when the worker has done so. */
const withFlow = (
  body: (
    ui: TestScreen,
    client: Chasqui,
    send: (...texts: string[]) => Promise<void>,
  ) => Promise<void>,
) =>
  withScreen(
    { view: 'queues', given: (client) => givenQueue(client, orders(10)) },
    async (ui, client) => {
      const stop = new AbortController();
      const working = client
        .queue('orders')
        .work(async () => {}, { signal: stop.signal, concurrency: 50 });
      const send = async (...texts: string[]): Promise<void> => {
        await client.queue('orders').send(texts.map((payload) => ({ payload })));
        await waitUntil('all are acked', async () => {
          const { acked, accepted } = (await client.queues.info('orders')).counts;
          return acked === accepted;
        });
      };
      // Rates fade with time, and the test must not depend on that.
      const read = ui.screen.read.bind(ui.screen);
      const rates = { inPerSecond: 1_000, outPerSecond: 1_000 };
      const flowing = (response: unknown) => {
        for (const row of (response as { items?: object[] } | undefined)?.items ?? []) {
          Object.assign(row, { rates, why });
        }
        return response as never;
      };
      const why = [
        {
          cause: 'keeping_up',
          severity: 'fine' as const,
          since: null,
          facts: {},
          sentence: 'Keeps up.',
        },
      ];
      ui.screen.read = (key, fetch, options) =>
        read(key, async (call) => flowing(await fetch(call)), options);
      try {
        await body(ui, client, send);
      } finally {
        stop.abort();
        await working;
      }
    },
  );

test('a healthy queue shows its messages as they pass, takes none, and shows a sample of a flood', () =>
  withFlow(async (ui, _, send) => {
    await ui.until(/\[live\]/);
    await send('first', 'second');
    await ui.until(/second.*\n.*first.*as they pass through/s);
    assert.match(await ui.press('<tab>j '), /▸ [^\n]*first.*paused, g follows/s);
    await send('third');
    assert.not.match(await ui.press(''), /third|marked/);
    await ui.press('g');
    await ui.until(/▸ [^\n]*third/);
    await send(...Array<string>(200).fill('flood'));
    await ui.until(/flood.*a sample/s);
  }));

test('the tab live previews the newest row, and draws a gap after a visit to another tab', () =>
  withFlow(async (ui, _, send) => {
    await ui.until(/\[live\]/);
    for (const text of ['first', 'second']) {
      await send(text);
      const row = new RegExp(`│ {2}(\\d+-\\d+) .*${text}`);
      const shown = await ui.until(row);
      assert.match(shown, `── ${row.exec(shown)![1]} ─`);
      assert.not.match(shown, 'skipped');
    }
    await ui.press('l');
    await send('unseen');
    await ui.press('h');
    await send('third');
    await ui.until(/third.*\n.*── some skipped ─.*\n.*second/);
  }));

test('the feed of a healthy queue ends with its view, and a user who may not watch gets the ready messages', () =>
  withFlow(async (ui, client) => {
    const signals: AbortSignal[] = [];
    const queue = client.queue.bind(client);
    client.queue = ((name: string) => {
      const handle = queue(name);
      const feed = handle.feed.bind(handle);
      handle.feed = (options) => {
        if (signals.push(options!.signal!) > 1) {
          throw new ChasquiError('forbidden');
        }
        return feed(options);
      };
      return handle;
    }) as typeof client.queue;
    await ui.until(/\[live\]/);
    await ui.press('2');
    assert.ok(signals[0]!.aborted);
    await ui.press('1');
    await ui.until(/\[ready 0\]/);
  }));

test.run();
