// A program has 30 workers with long jobs under `--rate-limit 20`, and sends twice per second. The
// workers alone send more heartbeats than that limit.
import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type * as sdk from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type TestNode, withNode } from '../rig/with-node.ts';
import { importReleased, previousRelease } from './releases.ts';

const old = await importReleased<typeof sdk>('tui/client/client.js');

const workerCount = 30;

/** Waits until each job has had a further heartbeat, which takes a second. */
async function nextHeartbeats(jobs: readonly sdk.ReceivedMessage[]): Promise<void> {
  const ends = jobs.map(({ leaseUntil }) => leaseUntil);
  await waitUntil('all leases are extended', () =>
    jobs.every(({ leaseUntil }, at) => leaseUntil > ends[at]!),
  );
}

/** Sends without a retry, and returns the status. */
async function send({ address, token }: TestNode): Promise<number> {
  const response = await fetch(`${address}/v1/messages`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ messages: [{ queue: 'jobs', payload: 'later' }] }),
  });
  await response.arrayBuffer();
  return response.status;
}

for (const transport of ['rest', 'auto'] as const) {
  test(`with transport ${transport}, the heartbeats of ${previousRelease.version} leave the rate limit to sends`, () =>
    withNode({ store: 'memory:', rateLimit: 20 }, async (node) => {
      await using client = await old.connect({ nodes: node.address, token: node.token, transport });
      await client.queues.create({ name: 'jobs' });
      const queue = client.queue('jobs');
      await queue.send(Array.from({ length: workerCount }, (_, payload) => ({ payload })));

      const running: sdk.ReceivedMessage[] = [];
      const stop = new AbortController();
      const handle: sdk.Handler = (job, { signal }) => {
        running.push(job);
        return once(signal, 'abort');
      };
      const options = { concurrency: 1, signal: stop.signal };
      const workers = Array.from({ length: workerCount }, () => queue.work(handle, options));

      const statuses: number[] = [];
      try {
        await waitUntil('each worker has a job', () => running.length === workerCount);
        while (statuses.length < 6) {
          await nextHeartbeats(running);
          statuses.push(await send(node), await send(node));
        }
      } finally {
        stop.abort();
        await Promise.all(workers);
      }
      assert.equal(statuses, Array(6).fill(201));
    }));
}

test.run();
