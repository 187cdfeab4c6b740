import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type NodeSettings, startNode } from '../../main.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { previousRelease } from './releases.ts';
import { withReleasedNode } from './with-released-node.ts';

const { version, featureLevel } = previousRelease;

type Use = (admin: Chasqui) => Promise<void>;

async function asAdmin(nodes: string, data: string, use: Use): Promise<void> {
  await using admin = await connect({ nodes, token: await adminToken(nodes, data) });
  await use(admin);
}

const runPreviousRelease = (data: string, use: Use) =>
  withReleasedNode(data, (url) => asAdmin(url, data, use));

async function runThisRelease(data: string, settings: Partial<NodeSettings>, use: Use) {
  const node = await startNode(testNodeSettings(data, settings));
  await asAdmin(node.addresses[0]!, data, use).finally(node.close);
}

/**
 * Sends one message with the previous release, and one with this release. Returns the data
 * directory after a clean stop, and a copy of it as after a crash.
 */
async function upgradedData(directory: string, level: number): Promise<string[]> {
  const data = join(directory, 'data');
  const crashed = join(directory, 'crashed');

  await runPreviousRelease(data, async (admin) => {
    await admin.queues.create({ name: 'orders' });
    await admin.queue('orders').send({ payload: 'before' });
  });
  await runThisRelease(data, { maxFeatureLevel: level }, async (admin) => {
    const hasLevel = async () => (await admin.cluster()).featureLevel === level;
    await waitUntil(`the level is ${level}`, hasLevel);
    await admin.queue('orders').send({ payload: 'after' });
    cpSync(data, crashed, { recursive: true, filter: (file) => !file.endsWith('node.json') });
  });
  return [data, crashed];
}

async function expectBothMessages(admin: Chasqui): Promise<void> {
  const { messages } = await admin.queue('orders').browse();
  assert.equal(
    messages.map(({ payload }) => payload),
    ['before', 'after'],
  );
}

test(`${version} serves a store whose level was held, after a clean stop and after a crash`, () =>
  withTemporaryDirectory(async (directory) => {
    for (const data of await upgradedData(directory, featureLevel)) {
      await runPreviousRelease(data, expectBothMessages);
    }
  }));

if (featureLevel < supportedFeatureLevel) {
  test(`${version} refuses a store whose level has risen, and does not harm it`, () =>
    withTemporaryDirectory(async (directory) => {
      for (const data of await upgradedData(directory, supportedFeatureLevel)) {
        const outcome = await runPreviousRelease(data, async () => {}).then(() => 'served', String);
        assert.match(outcome, `The data is at feature level ${supportedFeatureLevel}`);
        await runThisRelease(data, {}, expectBothMessages);
      }
    }));
}

test.run();
