// Programs of 3654ef45 whose jobs end their own messages, and then go on working. They must compile
// and pass unchanged.
import { setTimeout as work } from 'node:timers/promises';
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

/** A program gets an admin's client for a new node. */
type Program = (chasqui: Chasqui) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  async 'jobs of 4 s finish after they have cancelled their own id, or acked by settle'(chasqui) {
    await chasqui.queues.create({ name: 'jobs', dedupUntil: 'end' });
    const queue = chasqui.queue('jobs');
    await queue.send(['cancels', 'acks'].map((dedupId) => ({ payload: 1, dedupId })));

    const finished: unknown[] = [];
    let started = 0;
    const worker = queue.work(
      async (job, { signal }) => {
        if (++started === 2) {
          void worker.stop();
        }
        await (job.dedupId === 'cancels'
          ? queue.cancel(job.dedupId)
          : queue.settle({ ack: [job.lease] }));
        await work(4_000, undefined, { signal });
        finished.push(job.dedupId);
      },
      { concurrency: 2, onError: () => {} },
    );

    await worker;
    assert.equal(finished.sort(), ['acks', 'cancels']);
  },
};
