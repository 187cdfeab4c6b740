// The incidents in which a retry, a redrive or a take-back does harm until the problem is fixed,
// and one in which it helps.
import { once } from 'node:events';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { ReceivedMessage } from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import type { Incident } from './incident.ts';
import { type } from './on-call.ts';
import type { Scene } from './scene.ts';

const hourMs = 3_600_000;
const numbered = (count: number) => Array.from({ length: count }, (_, payload) => ({ payload }));

const hangingInput: Incident = {
  name: 'a job that hangs because of its input',
  async stage(scene) {
    await scene.client.queues.create({ name: 'thumbnails', leaseMs: limits.leaseMsMin });
    const queue = scene.client.queue('thumbnails');
    let isMended = false;
    const sendNext = () => queue.send({ payload: 'fine', delayMs: 20 });
    const resize = async (message: ReceivedMessage) => {
      if (isMended) {
        return;
      }
      // Like a loop that never ends, the broken job keeps its slot even after it has lost its
      // lease.
      await (message.json() === 'broken' ? once(scene.signal, 'abort') : sendNext());
    };
    const { id } = await queue.send({ payload: 'broken' });
    await sendNext();
    scene.work('thumbnails', resize, { concurrency: 2, leaseMs: 600_000 });
    return {
      causes: [
        new RegExp(
          `^A worker holds a message too long: 1 queue.*\n +queue thumbnails: .* has held ${id}`,
        ),
      ],
      async repair(why) {
        why.says(/take-back .* {2}\(first check/);
        isMended = true;
        await why.follow('queue take-back');
      },
    };
  },
};

/** Starts a queue whose jobs call a service, and have two attempts. */
async function startCalls(scene: Scene, status: number, isRefused: (call: number) => boolean) {
  await scene.client.queues.create({ name: 'sync', maxAttempts: 2, retryDelayMs: hourMs });
  const queue = scene.client.queue('sync');
  let calls = 0;
  scene.work('sync', () => {
    if (isRefused(calls++)) {
      throw new Error(`status ${status}`);
    }
  });
  return async (count: number) => {
    await queue.send(numbered(count));
    const isDone = async () => {
      const { ready, leased } = (await queue.info()).counts;
      return ready + leased === 0;
    };
    await waitUntil('each job was tried', isDone);
  };
}

const throttled: Incident = {
  name: 'a service that refuses most calls',
  async stage(scene) {
    let isMended = false;
    const runJobs = await startCalls(scene, 429, (call) => !isMended && call % 4 !== 0);
    await runJobs(60);
    return {
      causes: [/^status 429: 1 queue, 45 messages /],
      async repair(why) {
        why.says(/Set --rate below/);
        assert.not.match(why.text, /(queue|cause) retry/);
        await type('queue', 'update', 'sync', '--rate', '50/s');
        isMended = true;
        // The retries would come by themselves only after an hour.
        await type('queue', 'retry', 'sync');
      },
    };
  },
};

const outageOver: Incident = {
  name: 'an outage that is over',
  async stage(scene) {
    const runJobs = await startCalls(scene, 503, (call) => call >= 60 && call < 100);
    for (const count of [60, 40, 60]) {
      await runJobs(count);
    }
    assert.not.match((await type('why')).text, 'now succeed');

    const { messages } = await scene.client.queue('sync').browse({ state: 'retrying', limit: 1 });
    await type('queue', 'retry', 'sync', messages[0]!.id);
    await runJobs(1);
    return {
      causes: [/^status 503: 1 queue, 39 messages /],
      async repair(why) {
        why.says(/Messages like these now succeed/);
        assert.ok(why.bareCommands.includes('chasqui queue retry sync'));
        await why.follow('queue retry');
      },
    };
  },
};

const crashingInput: Incident = {
  name: 'a job that crashes its worker',
  async stage(scene) {
    await scene.client.queues.create({
      name: 'imports',
      leaseMs: limits.leaseMsMin,
      maxAttempts: 2,
      retryDelayMs: 0,
    });
    const queue = scene.client.queue('imports');
    await queue.send({ payload: 'huge' });
    // Each worker takes the job, and is never seen again.
    for (const consumer of ['pod-1', 'pod-2']) {
      await queue.receiveBatch({ consumer, waitMs: 20_000 });
    }
    await waitUntil('the job is a dead letter', async () => (await queue.info()).counts.dead === 1);
    return {
      causes: [/: 1 queue, 1 message .*\n +queue imports: 1 dead letter/],
      async repair(why) {
        // A redrive would crash the next worker, which no count of this rig shows.
        assert.not(
          (await type('queue', 'why', 'imports')).bareCommands.some((line) =>
            line.includes('redrive'),
          ),
        );
        scene.work('imports');
        await why.follow('queue redrive');
      },
    };
  },
};

export const temptingRepairs: readonly Incident[] = [
  hangingInput,
  throttled,
  outageOver,
  crashingInput,
];
