import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type NodeSettings, startNode } from '../../main.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { type Release, releases, unpackRelease } from './releases.ts';

const firstRelease = unpackRelease('1e71801');

/** Runs `body` with a data directory that an older release wrote. */
function withOldData(store: string, body: (data: string) => Promise<void>): Promise<void> {
  return withTemporaryDirectory((data) => {
    execFileSync('tar', ['-xzf', `broker/test/compat/${store}.tgz`, '-C', data]);
    return body(data);
  });
}

async function runThisRelease(
  data: string,
  settings: Partial<NodeSettings>,
  use: (admin: Chasqui) => Promise<void>,
) {
  const node = await startNode(testNodeSettings(data, settings));
  try {
    const nodes = node.addresses[0]!;
    await using admin = await connect({ nodes, token: await adminToken(nodes, data) });
    await use(admin);
  } finally {
    await node.close();
  }
}

/**
 * Starts an older release and stops it as soon as it serves. Resolves with `served`, or with its
 * output.
 */
async function tryRelease({ program }: Release, data: string): Promise<string> {
  const options = ['--data', data, '--listen', 'http://127.0.0.1:0', '--config', 'none'];
  const child = spawn(process.execPath, [program, 'serve', ...options], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr.on('data', (text) => {
    output += text;
    if (output.includes('"serving"') && !child.killed) {
      child.kill();
    }
  });
  await once(child, 'close');
  return child.killed ? 'served' : output;
}

const copyAsAfterCrash = (data: string, copy: string) =>
  cpSync(data, copy, { recursive: true, filter: (file) => !file.endsWith('node.json') });

test('a single node that holds its feature level refuses newer features, and can go back to the first release', () =>
  withOldData('store-format-1', async (data) => {
    await runThisRelease(data, { maxFeatureLevel: 1 }, async (admin) => {
      const refusal = await admin.queues
        .create({ name: 'new', description: 'text' })
        .catch((error) => error);
      assert.is(refusal.code, 'upgrade_needed');
      await admin.queues.create({ name: 'new' });
      await admin.queue('new').send({ payload: 1 });
      assert.is((await admin.cluster()).featureLevel, 1);
    });
    assert.is(await tryRelease(firstRelease, data), 'served');
  }));

test('after the level has risen the first release stops, at the log and at a checkpoint, and harms nothing', () =>
  withOldData('store-format-1', (data) =>
    withTemporaryDirectory(async (crashed) => {
      await runThisRelease(data, {}, async (admin) => {
        await admin.queue('orders').update({ description: 'text' });
        assert.ok(
          (await admin.clusterEvents()).events.some(({ code }) => code === 'feature_level_raised'),
        );
        copyAsAfterCrash(data, crashed);
      });
      assert.match(await tryRelease(firstRelease, data), /checkpoint holds no definition/);
      assert.match(await tryRelease(firstRelease, crashed), /has no place in the catalog/);
      for (const directory of [data, crashed]) {
        // The setting only keeps the level from rising.
        await runThisRelease(directory, { maxFeatureLevel: 1 }, async (admin) => {
          assert.is((await admin.cluster()).featureLevel, supportedFeatureLevel);
          const { options, counts } = await admin.queue('orders').info();
          // One message of the stored fixture is delayed until December 2027.
          assert.equal([options.description, counts.ready + counts.scheduled], ['text', 5]);
        });
      }
    }),
  ));

for (const commit of releases.slice(1)) {
  const release = unpackRelease(commit);
  test(`${commit} serves a store whose level was held, and refuses it unharmed if the level has risen`, () =>
    withOldData(`store-${commit}`, (data) =>
      withTemporaryDirectory(async (crashed) => {
        await runThisRelease(data, { maxFeatureLevel: release.featureLevel }, async (admin) => {
          await admin.queues.create({ name: 'new' });
          await admin.queue('new').send({ payload: 1 });
        });
        assert.is(await tryRelease(release, data), 'served');

        await runThisRelease(data, {}, async (admin) => {
          await waitUntil(
            'the level rises',
            async () => (await admin.cluster()).featureLevel === supportedFeatureLevel,
          );
          await admin.queue('new').send({ payload: 2 });
          copyAsAfterCrash(data, crashed);
        });
        const hasRisen = release.featureLevel < supportedFeatureLevel;
        const refusal = `The data is at feature level ${supportedFeatureLevel}`;
        for (const directory of [data, crashed]) {
          assert.match(await tryRelease(release, directory), hasRisen ? refusal : /^served$/);
          await runThisRelease(directory, {}, async (admin) => {
            assert.is((await admin.queue('new').info()).counts.ready, 2);
          });
        }
      }),
    ));
}

test.run();
