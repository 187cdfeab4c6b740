import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { connect } from '../client/client.ts';
import { rejection } from '../client/test/rejection.ts';
import { withEnvironment } from '../client/test/with-environment.ts';
import { startTestBroker } from './testing.ts';

const responds = (url: string): Promise<boolean> =>
  fetch(`${url}/healthz`).then(Boolean, () => false);

test('a test broker waits until a queue is empty, keeps messages across a restart, and leaves nothing behind', () =>
  withTemporaryDirectory(async (TMPDIR) => {
    await using broker = await withEnvironment(
      { TMPDIR, CHASQUI_NODE_LISTEN: 'wrong' },
      startTestBroker,
    );
    await using program = await withEnvironment(broker.env, connect);
    await program.queues.create({ name: 'q' });
    await program.queue('q').send([{ payload: 1 }, { payload: 2, delayMs: 3_600_000 }]);
    await broker.restart();
    const stuck = await rejection(broker.untilEmpty('q', { timeoutMs: 1 }));
    assert.match(stuck.message, /^q is not empty after 1 ms: 1 ready, 0 leased, 1 scheduled\. \w/);
    assert.is((await rejection(broker.untilEmpty('missing'))).code, 'queue_not_found');
    await program.queue('q').purge();
    await program.queue('q').send({ payload: 3, delayMs: 100 });
    const working = broker.client.queue('q').work(() => {});
    assert.is((await broker.untilEmpty(program.queue('q'))).acked, 1);
    assert.is(readdirSync(TMPDIR).length, 1);
    await Promise.all([broker.stop(), working]);
    assert.equal([readdirSync(TMPDIR), await responds(broker.url)], [[], false]);
  }));

for (const [how, last] of [
  ['forgets to stop it', ''],
  ['is killed with its process group', `process.kill(-process.pid, 'SIGKILL')`],
]) {
  test(`a test broker and its directory are removed when the test process ${how}`, () =>
    withTemporaryDirectory(async (TMPDIR) => {
      const program = `const { startTestBroker } = await import('${import.meta.resolve('./testing.js')}');
        console.log((await startTestBroker()).url); ${last}`;
      const child = spawn(process.execPath, ['--eval', program], {
        env: { ...process.env, TMPDIR },
        detached: true,
      });
      const [[url]] = await Promise.all([once(child.stdout, 'data'), once(child, 'exit')]);
      await waitUntil('the directory is removed', () => readdirSync(TMPDIR).length === 0);
      assert.not(await responds(String(url).trim()));
    }));
}

test('a test broker that cannot start says why', async () => {
  const error = await rejection(withEnvironment({ TMPDIR: '/dev/null' }, startTestBroker));
  assert.match(error.message, /^The test broker did not start\. ENOTDIR/);
});

test.run();
