import { execFile, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { installNode } from '../../broker/test/release/release-rig.ts';
import { processIsAlive } from '../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withNode } from '../client/test/with-node.ts';
import { program, type Spawned, spawnChasqui } from '../commands/test/spawn-chasqui.ts';

const oldNode = await installNode('20.18.1');

/** `serve` begun by the old Node, once it serves. */
async function withServe(
  body: (serve: Spawned & { readonly nodePid: number }) => Promise<void>,
): Promise<void> {
  await withTemporaryDirectory(async (data) => {
    const serve = spawnChasqui(
      ['serve', '--data', data, '--store', 'memory:', '--listen', 'http://127.0.0.1:0'],
      {
        node: oldNode,
      },
    );
    const nodePid = await waitUntil(
      'it serves',
      () => (JSON.parse(serve.out()) as { pid: number }).pid,
    );
    try {
      await body({ ...serve, nodePid });
    } finally {
      if (processIsAlive(nodePid)) {
        process.kill(nodePid, 'SIGKILL');
      }
    }
  });
}

test('an old Node hands over to the one in node_modules, with output, exit code and errors', () => {
  const run = (...args: string[]) => spawnSync(oldNode, [program, ...args], { encoding: 'utf8' });
  assert.match(run('--version').stdout, /^\d+\.\d+\.\d+\n$/);
  const failed = run('queue', 'create');
  assert.is(failed.status, 2);
  assert.match(failed.stderr, /^chasqui: Missing required argument 'queue'/);
});

test('a node that an old Node hands over has the settings of a node', () =>
  withServe(async ({ nodePid }) => {
    assert.match(readFileSync(`/proc/${nodePid}/cmdline`, 'utf8'), '--v8-pool-size=2');
    assert.match(readFileSync(`/proc/${nodePid}/environ`, 'utf8'), 'MALLOC_ARENA_MAX=2');
  }));

test('without a newer one it names the version and the command that helps', () => {
  const env = { ...process.env, CHASQUI_SECOND_NODE: '1' };
  const { status, stderr, stdout } = spawnSync(oldNode, [program, 'up'], {
    encoding: 'utf8',
    env,
  });
  assert.is(status, 1);
  assert.match(
    stderr,
    /^chasqui: Chasqui needs Node 26 or newer; this is [\d.]+\. Run npm start in \/.*\(failure\)\n$/,
  );
  assert.is(stdout, '');
});

test('a signal to the old Node is passed on, and both end', () =>
  withServe(async ({ child, ended, nodePid }) => {
    child.kill('SIGTERM');
    assert.is(await ended, 0);
    assert.not.ok(processIsAlive(nodePid));
  }));

test('after kill -9 of the old Node the newer one ends too', () =>
  withServe(async ({ child, nodePid }) => {
    child.kill('SIGKILL');
    await waitUntil('the node has ended', () => !processIsAlive(nodePid));
  }));

/** Without `await using`, which old Nodes cannot read. */
const oldProgram = `
  import { connect, Reject } from ${JSON.stringify(import.meta.resolve('../client/client.js'))};
  const chasqui = await connect();
  await chasqui.queues.create({ name: 'orders' });
  const orders = chasqui.queue('orders');
  await Promise.all([0, 1, 2].map((n) => orders.send({ payload: { n } })));
  const done = new AbortController();
  const seen = [];
  await orders.work(async (message) => {
    const { n } = message.json();
    if (seen.push(n) === 3) done.abort();
    if (n === 0) throw new Reject('there is no order 0');
  }, { signal: done.signal });
  const { counts } = await chasqui.queue('orders').info();
  await chasqui.close();
  console.log(JSON.stringify({ seen, acked: counts.acked, dead: counts.dead }));
`;

test('programs with the SDK run in the old Node itself', () =>
  withNode(async ({ url, tokenOf }) => {
    const env = { ...process.env, CHASQUI_URL: url, CHASQUI_TOKEN: await tokenOf('ann') };
    const run = promisify(execFile)(oldNode, ['--input-type=module', '--eval', oldProgram], {
      env,
    });
    assert.equal(JSON.parse((await run).stdout), { seen: [0, 1, 2], acked: 2, dead: 1 });
  }));

test.run();
