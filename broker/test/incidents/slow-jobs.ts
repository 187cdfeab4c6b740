// The incidents in which jobs get slow or their workers die, and a healthy queue whose jobs are
// always slow.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { extname, join } from 'node:path';
import { setTimeout as workFor } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type Incident, noProblem } from './incident.ts';
import { type } from './on-call.ts';

const program = join(import.meta.dirname, `../../../tui/main${extname(import.meta.filename)}`);
const jobs = (count: number, payload: number) => Array.from({ length: count }, () => ({ payload }));

const allSlower: Incident = {
  name: 'all jobs slower',
  async stage(scene) {
    await scene.client.queues.create({ name: 'orders', lateAfterMs: 3_000 });
    const queue = scene.client.queue('orders');
    let queryMs = 10;
    let isSending = true;
    for (const consumer of ['web-1', 'web-2']) {
      scene.work('orders', () => workFor(queryMs), { consumer });
    }
    const send = async () => {
      while (isSending && !scene.signal.aborted) {
        await Promise.all([queue.send({ payload: 'order' }), workFor(100)]);
      }
    };
    const sending = send();
    await waitUntil('the queue has a past', async () => (await queue.info()).counts.acked >= 60);
    queryMs = 1_000;
    const changed =
      /Run time rose from \d+ms to \S+, \d+s ago\. Arrivals and workers are as before\./;
    return {
      causes: [new RegExp(`^Late: 1 queue.*\n +queue orders: Late: [\\s\\S]*${changed.source}`)],
      past: { queue: 'orders', cause: 'slower jobs' },
      async repair(why) {
        why.says(/Check the services that the slow jobs call/);
        assert.not.match(why.text, /add consumers/i);
        queryMs = 10;
        isSending = false;
        await sending;
        await scene.allDone('orders');
      },
    };
  },
};

const killedWorkers: Incident = {
  name: 'workers killed while they hold long leases',
  async stage(scene) {
    await scene.client.queues.create({ name: 'tasks', leaseMs: 1_800_000, lateAfterMs: 1_000 });
    const queue = scene.client.queue('tasks');
    await queue.send([...jobs(3, 0), ...jobs(20, 1)]);
    // A long job lasts as long as its worker. It has a process group of its own, so the kill does
    // not reach it.
    const job = 'read -r isLong; while [ "$isLong" = 1 ] && kill -0 $PPID; do sleep 1; done';
    const args = [program, 'queue', 'work', 'tasks', '--concurrency', '2', '--', 'sh', '-c', job];
    const env = { ...process.env, CHASQUI_TOKEN: scene.access.token };
    const worker = spawn(process.execPath, args, { env, stdio: 'ignore', detached: true });
    const counts = async () => (await queue.info()).counts;
    try {
      await waitUntil('two long jobs run', async () => (await counts()).ready === 18, {
        seen: counts,
      });
    } finally {
      process.kill(-worker.pid!, 'SIGKILL');
    }
    await once(worker, 'exit');
    await waitUntil(
      'the leases count as no consumer',
      async () => (await queue.info()).consumers === 0,
      slowly,
    );
    return {
      causes: [
        /^No consumers: 1 queue, 18 messages [\s\S]*2 messages are leased, but no worker has polled or settled for/,
      ],
      async repair(why) {
        why.says(/Start the workers/);
        const { text } = await why.follow('queue browse');
        scene.work('tasks');
        why.says(/return when their leases end/);
        for (const [id] of text.matchAll(/\b\d+-\d+\b(?!-|T)/g)) {
          await type('queue', 'take-back', 'tasks', id, '--yes');
        }
        await scene.allDone('tasks');
      },
    };
  },
};

const alwaysLong: Incident = {
  name: 'jobs that always take three leases',
  async stage(scene) {
    const leaseMs = limits.leaseMsMin;
    await scene.client.queues.create({ name: 'videos', leaseMs });
    const queue = scene.client.queue('videos');
    const isOverdue = Promise.withResolvers<void>();
    const mayEnd = Promise.withResolvers<void>();
    let started = 0;
    const encode = async () => {
      started += 1;
      const isSecond = started === 2;
      await workFor(3 * leaseMs);
      if (!isSecond) {
        return;
      }
      isOverdue.resolve();
      await mayEnd.promise;
    };
    // The worker's own lease is long, so that it also holds on a busy machine.
    scene.work('videos', encode, { leaseMs: 600_000 });
    await queue.send(jobs(2, 0));
    await isOverdue.promise;
    const why = await queue.why();
    mayEnd.resolve();
    assert.equal(
      why.map(({ cause }) => cause),
      ['keeping_up'],
    );
    return { causes: [noProblem], repair: () => scene.allDone('videos') };
  },
};

export const slowJobs: readonly Incident[] = [allSlower, killedWorkers, alwaysLong];
