import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../broker/main.ts';
import { withTemporaryFolder } from '../broker/test/rig/temporary-folder.ts';
import { adminToken } from '../broker/test/rig/test-users.ts';
import { longPatienceMs } from '../broker/test/rig/wait-until.ts';
import { connect } from '../tui/client/connect.ts';
import { withNode } from '../tui/client/test/with-node.ts';
import { testExamples } from './test/example-scenarios.ts';

const fileOf = (name: string): string => join(import.meta.dirname, name, `${name}.js`);

testExamples('examples', fileOf);

/** Runs an example on the Node that started npm, as a reader does. That Node may be older than the broker's. */
function run(name: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<{ stdout: string }> {
  const node = process.env.npm_node_execpath ?? process.execPath;
  return promisify(execFile)(node, [fileOf(name), ...args], { env, timeout: longPatienceMs });
}

/** Runs an example until it fails, and returns its complaint. */
function complaintOf(name: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  return run(name, args, env).then(
    () => 'it did not fail',
    ({ stderr }: { stderr: string }) => stderr,
  );
}

/** The tutorial's test covers a device that works. */
const complaintOfDevice = (url: string, token: string) => complaintOf('device', [url], { DEVICE_TOKEN: token });

test("the examples run on the reader's own Node, and name a missing queue in one line", () =>
  withNode(async ({ url, tokenOf }) => {
    const env = { CHASQUI_URL: url, CHASQUI_TOKEN: await tokenOf('ada') };
    for (const name of ['consumer', 'worker', 'dead-letters', 'events']) {
      assert.match(await complaintOf(name, ['orders'], env), /^.*queue_not_found.*\n$/, name);
    }
    assert.match((await run('producer', ['orders', '1'], env)).stdout, 'order 1 is message');
    assert.match((await run('consumer', ['orders', '1'], env)).stdout, '1 received');
    assert.match((await run('dead-letters', ['orders'], env)).stdout, '0 dead letters seen');
    assert.match((await run('publisher', ['orders', '1'], env)).stdout, '1 orders published');
  }));

test('an example without its settings says in one line what to set', () =>
  withTemporaryFolder(async (HOME) => {
    for (const name of ['producer', 'consumer', 'worker', 'dead-letters', 'publisher', 'subscriber', 'events']) {
      assert.match(await complaintOf(name, [], { HOME }), /^.*CHASQUI_URL.*\n$/, name);
    }
    assert.match(await complaintOf('shop', [], { HOME }), /^Set SERVICES_URL.*\n$/);
  }));

test('the device says what is wrong with its address or its token', () =>
  withTemporaryFolder(async (data) => {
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
      const { token } = await client.tokens.create({ name: 'lamp', pattern: 'home', rights: ['publish'] });
      assert.match(await complaintOfDevice(mqtt, ''), 'Set DEVICE_TOKEN');
      assert.match(await complaintOfDevice(rest, token), 'is not an address like mqtt://');
      assert.match(await complaintOfDevice(mqtt, 'mistyped'), 'refused the login');
      assert.match(await complaintOfDevice(mqtt, token), 'May the token publish to shop/freezer?');
    } finally {
      await node.close();
    }
  }));

test.run();
