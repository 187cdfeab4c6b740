import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/feature-level.ts';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type NodeSettings, startNode } from '../../main.ts';
import { withTemporaryFolder } from '../rig/temporary-folder.ts';
import { adminToken } from '../rig/test-users.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { unpackRelease } from './releases.ts';

/** Runs `body` with a data folder of the first release. */
function withOldData(body: (data: string) => Promise<void>): Promise<void> {
  return withTemporaryFolder((data) => {
    execFileSync('tar', ['-xzf', 'broker/test/compat/store-format-1.tgz', '-C', data]);
    return body(data);
  });
}

async function runThisRelease(data: string, settings: Partial<NodeSettings>, use: (admin: Chasqui) => Promise<void>) {
  const node = await startNode(testNodeSettings(data, settings));
  try {
    const nodes = node.addresses[0]!;
    await using admin = await connect({ nodes, token: await adminToken(nodes, data) });
    await use(admin);
  } finally {
    await node.close();
  }
}

/** Starts the first release and stops it as soon as it serves. Resolves with `served`, or with its output. */
async function tryFirstRelease(data: string): Promise<string> {
  const { program } = unpackRelease('1e71801');
  const options = ['--data', data, '--listen', 'http://127.0.0.1:0', '--config', 'none'];
  const child = spawn(process.execPath, [program, 'serve', ...options], { stdio: ['ignore', 'ignore', 'pipe'] });
  let output = '';
  child.stderr.on('data', (text) => {
    output += text;
    if (output.includes('"serving"') && !child.killed) child.kill();
  });
  await once(child, 'close');
  return child.killed ? 'served' : output;
}

test('a single node that holds its feature level refuses newer features, and can go back to the first release', () =>
  withOldData(async (data) => {
    await runThisRelease(data, { maxFeatureLevel: 1 }, async (admin) => {
      const refusal = await admin.queues.create({ name: 'new', description: 'text' }).catch((error) => error);
      assert.is(refusal.code, 'upgrade_needed');
      await admin.queues.create({ name: 'new' });
      await admin.queue('new').send({ payload: 1 });
      assert.is((await admin.cluster()).featureLevel, 1);
    });
    assert.is(await tryFirstRelease(data), 'served');
  }));

test('after the level has risen the first release stops, at the log and at a checkpoint, and harms nothing', () =>
  withOldData((data) =>
    withTemporaryFolder(async (crashed) => {
      await runThisRelease(data, {}, async (admin) => {
        await admin.queue('orders').update({ description: 'text' });
        assert.ok((await admin.clusterEvents()).events.some(({ code }) => code === 'feature_level_raised'));
        cpSync(data, crashed, { recursive: true, filter: (file) => !file.endsWith('node.json') });
      });
      assert.match(await tryFirstRelease(data), /checkpoint holds no definition/);
      assert.match(await tryFirstRelease(crashed), /has no place in the catalog/);
      for (const folder of [data, crashed]) {
        // The setting only keeps the level from rising.
        await runThisRelease(folder, { maxFeatureLevel: 1 }, async (admin) => {
          assert.is((await admin.cluster()).featureLevel, supportedFeatureLevel);
          const { options, counts } = await admin.queue('orders').info();
          assert.equal([options.description, counts.ready], ['text', 4]);
        });
      }
    }),
  ));

test.run();
