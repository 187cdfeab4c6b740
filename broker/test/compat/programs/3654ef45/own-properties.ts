// Programs of 3654ef45 that keep their own values on a job. They must compile and pass unchanged.
import type { Chasqui, ReceivedMessage } from 'chasqui/client';
import * as assert from 'uvu/assert';

/** A program gets an admin's client for a new node. */
type Program = (chasqui: Chasqui) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  async 'a handler keeps its signal on its job, and the job is acked'(chasqui) {
    await chasqui.queues.create({ name: 'jobs', maxAttempts: 1 });
    const queue = chasqui.queue('jobs');
    const ended = queue.send({ payload: 1 }, { wait: true });

    const worker = queue.work((message, { signal }) => {
      const job = message as ReceivedMessage & { signal?: unknown };
      job.signal = signal;
      assert.is(job.signal, signal);
      assert.is({ ...job }.signal, signal);

      Object.assign(job, { signal: 'SIGTERM' });
      assert.is(JSON.stringify(job), '{"group":"jobs","signal":"SIGTERM"}');
    });

    const { state, error } = await ended;
    await worker.stop();
    assert.equal([state, error], ['acked', undefined]);
  },
};
