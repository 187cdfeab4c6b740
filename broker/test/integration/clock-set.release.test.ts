import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { WrongClock } from '../rig/wrong-clock.ts';

const test = testUnless(missingPackage('libfaketime'));

/** Runs the node on a machine whose date `setClock` sets, in seconds ahead of the real one. */
async function withClock(node: NodeProcess): Promise<(seconds: number) => void> {
  const clock = new WrongClock(join(node.data, 'clock'));
  await node.kill('SIGTERM');
  node.environment = clock.environment;
  await node.restart();
  return (seconds) => clock.set(seconds);
}

for (const [where, seconds] of [
  ['ahead', 3_600],
  ['back', -3_600],
] as const) {
  test(`leases, long-polls and delays end in time, and nothing expires, when the clock is set ${where} by an hour`, () =>
    withNodeProcess({}, async (node) => {
      const setClock = await withClock(node);
      await using client = await connect({ nodes: node.address, token: node.token });
      for (const name of ['empty', 'leased', 'kept']) {
        await client.queues.create({ name, leaseMs: 2_000 });
      }
      await client.queue('kept').send({ payload: 'kept', ttlMs: 600_000 });
      await client.queue('leased').send({ payload: 'leased' });
      const receive = (queue: string, waitMs: number) =>
        client.queue(queue).receiveBatch({ max: 1, waitMs });

      assert.is((await receive('leased', 0)).length, 1);
      const poll = receive('empty', 5_000);
      setClock(seconds);
      await waitUntil('the node says so', () => node.output.includes('clock_set'));

      const { headers } = await fetch(`${node.address}/healthz`);
      assert.ok(
        Math.abs(Date.parse(headers.get('date')!) - Date.now()) < 600_000,
        "responses have the node's time",
      );
      assert.is((await poll).length, 0);
      assert.is((await receive('leased', 20_000)).length, 1, 'the lease has ended');
      await client.queue('empty').send({ payload: 'later', delayMs: 1_000 });
      assert.is((await receive('empty', 20_000)).length, 1);
      assert.is((await receive('kept', 0)).length, 1);
    }));
}

test.run();
