// Programs that use the features added between 53d98636 and dbfc4a4f. They must compile and pass
// unchanged.
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

/** A program gets an admin's client for a new node. */
type Program = (chasqui: Chasqui) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  async 'postponed messages let the others go first, and come back on request'(chasqui) {
    await chasqui.queues.create({ name: 'builds', lateAfterMs: 5_000 });
    const queue = chasqui.queue('builds');
    await queue.send([7, 7, 8].map((project) => ({ payload: { project } })));

    const { postponed, rule } = await queue.postpone('json.project:7');
    assert.equal([postponed, rule?.search], [2, 'json.project:7']);
    const [other] = await queue.receiveBatch({ max: 3, waitMs: 20_000 });
    assert.equal(other!.json(), { project: 8 });
    await other!.ack();

    assert.equal(await queue.retry({ postponed: true }), { retried: 2 });
    assert.is((await queue.postponement()).postponed, 0);
  },

  async 'the matches of a range are counted and deleted'(chasqui) {
    await chasqui.queues.create({ name: 'orders' });
    const queue = chasqui.queue('orders');
    await queue.send([5, 50, 500].map((total) => ({ payload: { total } })));

    const matches = await queue.countMatches('exact.json.total:10..1000');
    assert.equal([matches.count, matches.looked], [2, 3]);
    assert.equal(await queue.deleteMatches(matches), { deleted: 2 });
    assert.is((await queue.info()).counts.ready, 1);
  },

  async 'a worker learns that its job is dead, and a redrive gives the job its id back'(chasqui) {
    await chasqui.queues.create({
      name: 'mail',
      dedupUntil: 'end',
      maxAttempts: 1,
      deadTtlMs: 3_600_000,
    });
    const queue = chasqui.queue('mail');
    await queue.send({ payload: 1, dedupId: 'welcome-42' });

    const died = Promise.withResolvers<unknown>();
    const worker = queue.work(() => Promise.reject(new Error('no address')), {
      onError: () => {},
      onDead: (message) => died.resolve(message.json()),
    });
    assert.is(await died.promise, 1);
    await worker.stop();

    await queue.redrive();
    assert.ok((await queue.send({ payload: 2, dedupId: 'welcome-42' })).duplicate);
  },
};
