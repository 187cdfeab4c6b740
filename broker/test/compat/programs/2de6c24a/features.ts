// Programs that use the features added between 87ad01de and 2de6c24a. They must compile and pass
// unchanged.
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

/** A program gets an admin's client for a new node. */
type Program = (chasqui: Chasqui) => Promise<void>;

async function createUniqueQueue(chasqui: Chasqui, options = {}) {
  await chasqui.queues.create({ name: 'jobs', dedupUntil: 'end', ...options });
  return chasqui.queue('jobs');
}

export const programs: Readonly<Record<string, Program>> = {
  async 'the sends and cancels of an id take effect in the order of their calls'(chasqui) {
    const queue = await createUniqueQueue(chasqui);

    await Promise.all([
      queue.send({ payload: 'old', dedupId: 'a' }),
      queue.cancel('a'),
      queue.send({ payload: 'new', dedupId: 'a' }),
    ]);

    const jobs = await queue.receiveBatch({ max: 10, waitMs: 20_000 });
    assert.equal(jobs.map((job) => job.json()), ['new']);
  },

  async 'a client that closes finishes its cancel, and the send behind it'(chasqui) {
    const queue = await createUniqueQueue(chasqui);
    await queue.send({ payload: 'old', dedupId: 'a' });

    const cancel = queue.cancel('a');
    const send = queue.send({ payload: 'new', dedupId: 'a' });
    await chasqui.close();

    assert.is((await cancel).cancelled.length, 1);
    assert.not((await send).duplicate);
  },

  async 'a job waits while a purged run of its id is leased'(chasqui) {
    const queue = await createUniqueQueue(chasqui);
    await queue.send({ payload: 'old', dedupId: 'a' });
    const [running] = await queue.receiveBatch({ waitMs: 20_000 });

    await queue.purge();
    await queue.send({ payload: 'new', dedupId: 'a' });
    assert.equal(await queue.receiveBatch({ waitMs: 0 }), []);

    await running!.release().catch(() => {});
    const [next] = await queue.receiveBatch({ waitMs: 20_000 });
    assert.is(next!.json(), 'new');
  },

  async 'the copy of a job takes its kept id back when an admin returns it'(chasqui) {
    const queue = await createUniqueQueue(chasqui, { keepAckedIds: true });
    await chasqui.queues.create({ name: 'parked' });
    const move = async (from: string, to: string) => {
      const [job] = await chasqui.queue(from).receiveBatch({ waitMs: 20_000 });
      await chasqui.queues.copyMessages(from, { to, ids: [job!.id] });
      await job!.ack();
    };
    await queue.send({ payload: 1, dedupId: 'a' });

    await move('jobs', 'parked');
    await move('parked', 'jobs');

    assert.is((await queue.find('a'))?.state, 'ready');
  },

  async 'a broker without trouble lists no incidents'(chasqui) {
    assert.equal((await chasqui.why({ byIncident: true })).incidents, []);
  },
};
