import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { spawnChasqui } from '../test/spawn-chasqui.ts';

/** Signals that are closer together count as one, because npm forwards a duplicate. */
const apartMs = 100;

/** A listener that never closes, as one would that waits for a client for ever. */
const stuckListener = `export default {
  socket: 'listener',
  scheme: 'stuck',
  create: async () => ({ address: 'stuck://here', close: () => new Promise(() => setInterval(() => {}, 1000)) }),
};`;

test('a node that something keeps from stopping ends at the second signal', () =>
  withTemporaryDirectory(async (directory) => {
    const plugin = join(directory, 'stuck.mjs');
    writeFileSync(plugin, stuckListener);
    const nodeArgs = ['--data', directory, '--log-level', 'silent', '--config', 'none'];
    const node = spawnChasqui([
      'serve',
      ...nodeArgs,
      '--plugin',
      plugin,
      '--listen',
      'stuck://here',
    ]);
    try {
      await waitUntil('it serves', () => node.out() !== '');
      node.child.kill('SIGTERM');
      await waitUntil('it stops', () => !existsSync(join(directory, 'node.json')));
      const handledAt = performance.now();
      await waitUntil(
        'the next signal counts as a second one',
        () => performance.now() > handledAt + apartMs,
      );
      assert.is(node.child.exitCode, null, 'the listener keeps it');
      node.child.kill('SIGTERM');
      assert.is(await node.ended, 130);
      assert.match(node.err(), /^chasqui: Interrupted\. \(interrupted\)$/m);
    } finally {
      node.child.kill('SIGKILL');
    }
  }));

test.run();
