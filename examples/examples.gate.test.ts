import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../broker/main.ts';
import { withTemporaryDirectory } from '../broker/test/rig/temporary-directory.ts';
import { adminToken } from '../broker/test/rig/test-users.ts';
import { longPatienceMs, waitUntil } from '../broker/test/rig/wait-until.ts';
import { connect } from '../tui/client/connect.ts';
import { withNode } from '../tui/client/test/with-node.ts';
import { testExamples } from './test/example-scenarios.ts';

const fileOf = (name: string): string => join(import.meta.dirname, name, `${name}.js`);

testExamples('examples', fileOf);

function run(
  name: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<{ stdout: string }> {
  return promisify(execFile)(process.execPath, [fileOf(name), ...args], {
    env,
    timeout: longPatienceMs,
  });
}

/** Runs an example until it fails, and returns its complaint. */
function complaintOf(
  name: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string> {
  return run(name, args, env).then(
    () => 'it did not fail',
    ({ stderr }: { stderr: string }) => stderr,
  );
}

/** The tutorial's test covers a device that works. */
const complaintOfDevice = (url: string, token: string) =>
  complaintOf('device', [url], { DEVICE_TOKEN: token });

test('each receiver may start first, and outlives a message that is not an order', () =>
  withNode(async ({ url, tokenOf }) => {
    const env = { CHASQUI_URL: url, CHASQUI_TOKEN: await tokenOf('ada') };
    await using client = await connect({ nodes: url, token: env.CHASQUI_TOKEN });
    using children = new DisposableStack();
    /** Starts an example, and returns a function that waits for a text in its output. */
    const start = (name: string, ...args: string[]) => {
      const child = children.adopt(
        spawn(process.execPath, [fileOf(name), ...args], { env }),
        (one) => void one.kill(9),
      );
      let output = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (text) => (output += text));
      }
      return (text: string) =>
        waitUntil(`${name} says ${text}`, () => output.includes(text), { seen: () => output });
    };
    const sendTo = async (queue: string, ...payloads: unknown[]) => {
      await waitUntil(`${queue} exists`, () => client.queues.info(queue));
      for (const payload of payloads) {
        await client.queue(queue).send({ payload });
      }
    };
    const order = { order: 7, amount: 1, account: 'ana' };

    const events = start('events', 'c');
    await events('there is no queue c yet');
    await client.queues.create({ name: 'c' });
    const receivers = { a: start('consumer', 'a'), b: start('worker', 'b', '0'), c: events };
    for (const [queue, says] of Object.entries(receivers)) {
      await sendTo(queue, 'hello', order);
      await Promise.all([says('is not an order'), says('order 7')]);
    }

    const subscriber = start('subscriber', 's', 'news/#');
    await waitUntil('the topic exists', () => client.topics.info('news'));
    await client.topic('news').publish('eu', { payload: 'hello' });
    await subscriber('news/eu: not an order');

    const shop = start('shop');
    await sendTo('orders', 'hello', order);
    await shop('"text":"Thank you"');
  }));

test("the examples run on the reader's own Node", () =>
  withNode(async ({ url, tokenOf }) => {
    const env = { CHASQUI_URL: url, CHASQUI_TOKEN: await tokenOf('ada') };
    assert.match((await run('producer', ['orders', '1'], env)).stdout, 'order 1 is message');
    assert.match((await run('consumer', ['orders', '1'], env)).stdout, '1 received');
    assert.match((await run('dead-letters', ['orders'], env)).stdout, '0 dead letters seen');
    assert.match((await run('publisher', ['orders', '1'], env)).stdout, '1 orders published');
  }));

test('an example without its settings says in one line what to set', () =>
  withTemporaryDirectory(async (HOME) => {
    for (const name of [
      'producer',
      'consumer',
      'worker',
      'dead-letters',
      'publisher',
      'subscriber',
      'events',
    ]) {
      assert.match(await complaintOf(name, [], { HOME }), /^.*CHASQUI_(URL|TOKEN).*\n$/, name);
    }
    assert.match(
      await complaintOf('shop', [], { HOME, SERVICES_URL: 'x' }),
      /^.*set WAREHOUSE_SECRET.*\n$/,
    );
  }));

test('the device says what is wrong with its address or its token', () =>
  withTemporaryDirectory(async (data) => {
    const node = await startNode({
      node: 'a',
      data,
      store: 'memory:',
      listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'],
      partitions: 1,
      localAdmin: true,
      registration: 'open',
      logLevel: 'silent',
      insecure: false,
    });
    const [rest, mqtt] = node.addresses as [string, string];
    try {
      await using client = await connect({ nodes: rest, token: await adminToken(rest, data) });
      const { token } = await client.tokens.create({
        name: 'lamp',
        pattern: 'home',
        rights: ['publish'],
      });
      assert.match(await complaintOfDevice(mqtt, ''), 'Set DEVICE_TOKEN');
      assert.match(await complaintOfDevice(rest, token), 'is not an address like mqtt://');
      assert.match(await complaintOfDevice(mqtt, 'mistyped'), 'refused the login');
      assert.match(await complaintOfDevice(mqtt, token), 'May the token publish to shop/freezer?');
    } finally {
      await node.close();
    }
  }));

test.run();
