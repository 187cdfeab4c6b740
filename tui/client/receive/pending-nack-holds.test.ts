import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { gate } from '../test/gate.ts';
import type { Script } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { withClock } from '../test/with-clock.ts';
import type { ReceivedMessage } from './received-message.ts';

const holding = { temporary: true, delayMs: 5_000, hold: 'queue' } as const;

for (const consumer of ['a worker', 'a receive loop']) {
  test(`${consumer} starts no job ahead of its holding nack, and releases the prefetched ones`, () =>
    withClock(async (pass) => {
      const queue = new ScriptedQueue('jobs');
      queue.push(...Array.from({ length: 100 }, (_, n) => n));
      const asked = gate();
      const response = gate();
      const script: Script = async (call) => {
        if (call.body?.nack) {
          asked.open();
          await response.opened;
        }
        return queue.script(call);
      };

      await withClient(script, async ({ client }) => {
        const jobs = client.queue('jobs');
        const started: number[] = [];
        const run = (job: ReceivedMessage) => {
          started.push(job.json() as number);
          void (started.length === 20 ? job.nack(holding) : job.ack());
        };
        const loop = async () => {
          for await (const job of jobs.receive({ max: 10 })) {
            run(job);
          }
        };
        void (consumer === 'a worker' ? jobs.work(run, { prefetch: 10 }) : loop());

        await asked.opened;
        await pass(500);
        const startedBefore = started.length;
        response.open();

        await waitUntil('all jobs', () => started.length === 100);
        assert.is(startedBefore, 20);
        assert.ok(queue.leases('release').length > 0);
      });
    }));
}

for (const [hold, released] of [
  ['queue', ['lease-a2', 'lease-b1']],
  ['key', ['lease-a2']],
] as const) {
  test(`a worker releases the held jobs of a poll that was open at its hold of a ${hold}`, async () => {
    const queue = new ScriptedQueue('jobs');
    const script: Script = async (call) => {
      const response = await queue.script(call);
      for (const message of Object(response).body?.messages ?? []) {
        message.key = message.payload[0];
      }
      return response;
    };

    await withClient(script, async ({ client }) => {
      queue.push('a1');
      const handler = async (job: ReceivedMessage) => {
        if (job.json() === 'a1') {
          await waitUntil('the next poll', () => queue.received.length === 2);
          await job.nack({ ...holding, hold });
          queue.push('a2', 'b1');
        }
      };
      void client.queue('jobs').work(handler, { concurrency: 3 });

      await waitUntil('the releases', () => queue.leases('release').length > 0);
      assert.equal(queue.leases('release'), released);
    });
  });
}

test.run();
