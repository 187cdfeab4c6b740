import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ana, withMqttNode } from '../../../../broker/test/mqtt/mqtt-node.ts';
import { waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../../../client/client.ts';
import { takeSnapshot } from '../../snapshot.ts';
import { toAscii } from '../../terminal/ascii.ts';
import { lineText, lineWidth } from '../../terminal/styled-line.ts';
import { createShop, orders } from '../../test/shop-fixture.ts';
import { TestScreen, withScreen } from '../../test/with-screen.ts';

/** Creates a queue whose messages have all failed once, and wait an hour for their retry. */
async function createFailing(
  client: Chasqui,
  name = 'payments',
  error = 'database is down',
): Promise<void> {
  await client.queues.create({ name, retryDelayMs: 3_600_000 });
  await client.queue(name).send(orders(12));
  // Without a name, the map would show the worker's host and process id.
  const batch = { max: 12, waitMs: 0, consumer: 'biller' };
  for (const message of await client.queue(name).receiveBatch(batch)) {
    await message.nack({ error });
  }
}

async function createAll(client: Chasqui): Promise<void> {
  await createShop(client);
  await createFailing(client);
  await client.schedules.create('digest', {
    queue: 'mail.notify',
    cron: '0 0 29 2 *',
    message: { payload: 1 },
  });
}

/** Repeats some work until the screen matches, because a rate fades within seconds. */
const whileDoing = (
  ui: TestScreen,
  work: () => Promise<unknown>,
  pattern: RegExp,
): Promise<string> =>
  waitUntil(
    `the screen shows ${pattern}`,
    async () => {
      await work();
      const text = await ui.press('<ctrl-r>');
      assert.match(text, pattern);
      return text;
    },
    { everyMs: 200 },
  );

const laneNames = (text: string): string[] => [...new Set(text.match(/\bq-\d+/g))];

test('the map looks like its recorded frames, and marks a failing edge with its error', () =>
  withScreen({ given: createAll, isSteady: true, view: 'flow' }, async (ui) => {
    await ui.until(/database is down/);
    await ui.expectFrames('flow', ['60x16', '80x24', '120x16', '120x40', '200x60']);
    const marked = ui.frame.rows.flat().filter(({ token }) => token === 'danger');
    assert.match(lineText(marked), /✖ database is down.*━+/);
    assert.not.match(toAscii(ui.text.split('\n').slice(2, -2).join('\n')), '?');
  }));

test('the pane fits every size from 56×5 on, at each position of the cursor, also with wide letters in an error', () =>
  withScreen({ given: createAll, view: 'contexts' }, async (ui, client) => {
    await createFailing(client, 'x'.repeat(60), `${'山田'.repeat(60)}\u001b[2J\nend`);
    await client.topics.create({ name: 'y'.repeat(60) });
    await client.subscriptions.put('z'.repeat(60), { filter: '#', deadTo: 'orders' });
    await ui.press('F');
    const pane = ui.screen.focused()!;
    for (const keys of ['g', 'hh', 'jjjjjll', 'Gll', 'hh']) {
      await ui.press(keys);
      for (const width of [56, 57, 71, 72, 95, 96, 99, 100, 159, 160, 400]) {
        for (const height of [5, 12, 17, 26, 40, 70]) {
          const { lines } = pane.draw({ width, height }, true);
          assert.is(lines.length, height);
          assert.ok(Math.max(...lines.map(lineWidth)) <= width, `${width}x${height}`);
          assert.ok(
            lines.flat().some(({ isSelected }) => isSelected),
            `no cursor at ${width}x${height} after ${keys}:\n${lines.map(lineText).join('\n')}`,
          );
        }
      }
      await ui.press('');
    }
  }));

test('the cursor starts on the worst trouble, R retries there, and Enter goes to the queue', () =>
  withScreen({ given: createFailing }, async (ui, client) => {
    await client.queues.create({ name: 'archive' });
    await ui.press(':map<enter>');
    await ui.until(/▸payments.*✖ database is down.*R retry now/s);
    assert.match(await ui.press('FR'), '12 messages ready now');
    assert.match(await ui.press('kR'), 'No message of archive waits for a retry.');
    assert.not.match(await ui.press('<escape>'), /▸archive/);
    await ui.press('Fj<enter>');
    assert.is(ui.screen.view?.name, 'queues');
    await ui.until(/▸ +[✖!] +payments/);
  }));

test('left and right reach the schedule, the topic and the dead letters, and a click selects', () =>
  withScreen({ given: createAll, view: 'flow' }, async (ui) => {
    await ui.until(/digest/);
    assert.match(await ui.click('mail.notify'), '▸mail.notify');
    assert.match(await ui.press('h'), '▸digest');
    await ui.press('<enter>');
    assert.is(ui.screen.view?.name, 'schedules');
    assert.match(await ui.press('FGh'), '▸sales');
    await ui.press('<enter>');
    assert.is(ui.screen.view?.name, 'topics');
    await ui.press('F');
    await ui.click('orders');
    assert.match(await ui.press('l'), '▸3 dead letters: card declined');
    assert.match(await ui.press('<enter>'), /Dead letters.*Ada Lovelace/s);
  }));

test('an edge ends in the host of its webhook, and a branch leads to the queue of the dead letters', () =>
  withScreen({ view: 'flow' }, async (ui, client) => {
    await client.queues.create({ name: 'parked' });
    await client.queues.create({ name: 'hooks', deadTo: 'parked' });
    const list = client.queues.list.bind(client.queues);
    client.queues.list = async (query, call) => {
      const page = await list(query, call);
      for (const { options } of page.queues) {
        if (options.deadTo) {
          options.webhook = 'https://shop.test/in?key=secret';
        }
      }
      return page;
    };
    await ui.press('<ctrl-r>');
    assert.not.match(
      await ui.until(/▶ webhook shop\.test .*\n.*╰─▶ dead letters to parked/),
      'secret',
    );
    await ui.press('gl<enter>');
    await ui.until(/▸ +parked/);
  }));

test('among many queues the map shows the troubled and the busiest, counts the rest, and keeps its rows', () =>
  withScreen({ view: 'flow' }, async (ui, client) => {
    await Promise.all(
      Array.from({ length: 150 }, (_, index) => client.queues.create({ name: `q-${index + 100}` })),
    );
    await createFailing(client, 'q-999');
    const busy = client.queue('q-222');
    const list = client.queues.list.bind(client.queues);
    const limits: number[] = [];
    client.queues.list = (query, call) => {
      limits.push(query?.limit ?? Infinity);
      return list(query, call);
    };
    await ui.resize(80, 24);
    // A delayed message counts as traffic, and is no trouble.
    const send = () => busy.send(orders(50).map((order) => ({ ...order, delayMs: 3_600_000 })));
    const text = await whileDoing(ui, send, /q-222.*q-999.*not shown: 143 queues/s);
    assert.ok(Math.max(...limits) <= 50);
    // Other queues lead both rankings, with a little more traffic than the shown ones.
    client.queues.list = async (query, call) => {
      const page = await list({ ...query, sort: 'name', order: 'desc' }, call);
      const idle = page.queues.filter(({ name }) => !laneNames(text).includes(name));
      return {
        ...page,
        queues: idle.map((queue) => ({ ...queue, traffic: { until: '', in: [1], out: [0] } })),
      };
    };
    assert.equal(laneNames(await ui.press('<ctrl-r>')), laneNames(text));
    client.queues.list = list;
    await client.queues.update('q-200', { lateAfterMs: 1 });
    await client.queue('q-200').send(orders(1));
    await ui.until(/q-200.*No consumers/);
  }));

test('the map names MQTT devices and subscribers, and other senders by their user', () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    const { accessToken } = await node.call('POST', '/sessions', {
      ...ana,
      password: String(ana.password),
    });
    await using client = await connect({ nodes: node.url('http'), token: accessToken });
    await (await node.connect({ clientId: 'panel', keepalive: 600 })).subscribe('home/#');
    const lamp = await node.connect({ clientId: 'lamp', keepalive: 600 });
    await lamp.publish('home/lamp', 'on');
    await using ui = new TestScreen(client, { view: 'flow' });
    assert.not.match(await ui.until(/devices .*▶ 1 MQTT client.*\n. lamp /), 'senders');
    const publish = async (): Promise<void> => {
      await lamp.publish('home/lamp', 'off');
      await client.topic('home').publish('door', { payload: 'open' });
    };
    await whileDoing(ui, publish, /─╮ [\d.]*[1-9][\d.]*k?\/s.*\n. ana .*\n. devices /);
    await client.topics.create({ name: 'news' });
    await client.schedules.create('tick', {
      queue: (await client.queues.create({ name: 'jobs' })).name,
      cron: '0 0 29 2 *',
      message: { payload: 1 },
    });
    await ui.press('<ctrl-r>');
    await ui.until(/\n. tick [^\n]*▶ none.*\n. senders [^\n]*no subscriptions/s);
    await client.subscriptions.put('audit', { filter: '#' });
    await ui.press('<ctrl-r>');
    assert.not.match(await ui.until(/all topics.*audit/), 'no subscriptions');
  }));

test("home's map counts an MQTT subscriber that is offline, also during an incident", () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    const login = { ...ana, password: String(ana.password) };
    const { accessToken } = await node.call('POST', '/sessions', login);
    await using client = await connect({ nodes: node.url('http'), token: accessToken });
    await client.topics.create({ name: 'home' });
    await client.queues.create({ name: 'jobs', lateAfterMs: 1 });
    await client.queue('jobs').send({ payload: 1 });

    const persistent = { clean: false, properties: { sessionExpiryInterval: 3_600 } };
    const panel = await node.connect({ clientId: 'panel', ...persistent });
    await panel.subscribe('home/#');
    await panel.disconnect();

    await using ui = new TestScreen(client);
    await ui.until(/no consumers.*home .*▶ 1 MQTT client/is);
  }));

test('dots move only while messages flow and the map is drawn, and never for a screen reader', async () => {
  /** Whether drawing a frame asks for the next one. */
  const asksForFrame = (ui: TestScreen): boolean => {
    const { redraw } = ui.screen;
    let isAsked = false;
    Object.assign(ui.screen, { redraw: () => (isAsked = true) });
    ui.session.update();
    Object.assign(ui.screen, { redraw });
    return isAsked;
  };
  const given = (client: Chasqui) => client.queues.create({ name: 'jobs' });
  await withScreen({ given, view: 'flow' }, async (ui) => {
    ui.screen.hasMotion = true;
    assert.not.match(await ui.until(/senders ╌+▶/), /senders.*●/);
    assert.not.ok(asksForFrame(ui));
  });
  await withScreen({ given, view: 'flow', isSteady: true }, async (ui) => {
    const edge = () => /senders .*/.exec(ui.text)![0];
    await ui.until(/senders .*●/);
    assert.not.ok(asksForFrame(ui));
    assert.match(
      ui.frame.spoken(),
      'The queue jobs gets 5.0 per second from senders. 0 waiting. 5.0 per second go to',
    );
    const still = edge();
    ui.screen.hasMotion = true;
    assert.ok(asksForFrame(ui));
    await waitUntil('the dots have moved', () => edge() !== still);
    await ui.press('6');
    assert.not.ok(asksForFrame(ui));
  });
});

test('a snapshot shows the map, and an empty map says how to fill it', () =>
  withScreen({ view: 'flow' }, async (ui, client) => {
    await ui.until(/The map shows how messages flow.*T +start demo traffic/s);
    await createFailing(client);
    const options = { client, contextName: 'local', view: 'flow' };
    const text = await takeSnapshot(
      options,
      { width: 80, height: 24 },
      false,
      new AbortController().signal,
    );
    assert.match(text, /payments.*✖ database is down/);
  }));

test('the map names the workers, and marks one that fails every job while the others succeed', async () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'mail' });
    await client.queue('mail').send(orders(91));
    for (let round = 0; round < 90; round += 1) {
      const consumer = `web-${round % 3}`;
      const [message] = await client.queue('mail').receiveBatch({ max: 1, consumer });
      await (consumer === 'web-2'
        ? message!.nack({ error: 'EROFS', delayMs: 600_000 })
        : message!.ack());
    }
    await client.queue('mail').receiveBatch({ max: 1, consumer: 'web-2', leaseMs: 600_000 });
    await client.queues.create({ name: 'reports' });
    await client.queue('reports').send(orders(2));
    for (const consumer of ['a', 'b']) {
      await client.queue('reports').receiveBatch({ max: 1, consumer, leaseMs: 600_000 });
    }
  };
  await withScreen({ view: 'flow', given }, async (ui) => {
    await ui.until(/admin .*▶ ✖ web-2.*▶ a, b .*All 30 failed attempts were on web-2/s);
  });
});

test('the map draws ? for the stats of a queue without a leader', () =>
  withScreen(
    { view: 'flow', given: (client) => client.queues.create({ name: 'orders' }) },
    async (ui, client) => {
      const list = client.queues.list.bind(client.queues);
      const why = [
        {
          cause: 'no_leader',
          severity: 'failure' as const,
          since: null,
          facts: {},
          sentence: 'No leader.',
        },
      ];
      client.queues.list = async (...call) => {
        const page = await list(...call);
        return { ...page, queues: page.queues.map((queue) => ({ ...queue, why })) };
      };
      assert.match(await ui.press('<ctrl-r>'), /· +\? .*▶ \?/);
      assert.not.match(
        ui.text.slice(ui.text.indexOf('╭ Flow'), ui.text.indexOf('╭ Queue ')),
        /0\/s|▶ none/,
      );
    },
  ));

test.run();
