import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(missingPackage('libfaketime'));

/** Runs the node on a machine whose date `setClock` sets, in seconds ahead of the real one. */
async function withClock(node: NodeProcess): Promise<(seconds: number) => void> {
  const file = join(node.data, 'clock');
  const setClock = (seconds: number) => writeFileSync(file, `${seconds < 0 ? '' : '+'}${seconds}`);
  setClock(0);
  await node.kill('SIGTERM');
  node.environment = {
    // The loader puts the folder of this machine in place of $LIB.
    LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1',
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
  await node.restart();
  return setClock;
}

for (const [where, seconds] of [
  ['ahead', 3_600],
  ['back', -3_600],
] as const) {
  test(`leases, long-polls and delays end in time, and nothing expires, when the clock is set ${where} by an hour`, () =>
    withNodeProcess({}, async (node) => {
      const setClock = await withClock(node);
      await using client = await connect({ nodes: node.address, token: node.token });
      for (const name of ['empty', 'leased', 'kept']) await client.queues.create({ name, leaseMs: 2_000 });
      await client.queue('kept').send({ payload: 'kept', ttlMs: 600_000 });
      await client.queue('leased').send({ payload: 'leased' });
      const receive = (queue: string, waitMs: number) => client.queue(queue).receiveBatch({ max: 1, waitMs });

      assert.is((await receive('leased', 0)).length, 1);
      const poll = receive('empty', 5_000);
      setClock(seconds);
      await waitUntil('the node says so', () => node.output.includes('clock_set'));

      assert.is((await poll).length, 0);
      assert.is((await receive('leased', 20_000)).length, 1, 'the lease has ended');
      await client.queue('empty').send({ payload: 'later', delayMs: 1_000 });
      assert.is((await receive('empty', 20_000)).length, 1);
      assert.is((await receive('kept', 0)).length, 1);
    }));
}

test.run();
