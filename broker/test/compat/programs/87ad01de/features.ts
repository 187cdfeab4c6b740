// Programs that use the features added between 3654ef45 and 87ad01de. They must compile and pass
// unchanged.
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

/** A program gets an admin's client for a new node. */
type Program = (chasqui: Chasqui) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  async 'a send of a kept id gets the stored result, and makes no job'(chasqui) {
    await chasqui.queues.create({ name: 'parts', dedupUntil: 'end', keepAckedIds: true });
    const queue = chasqui.queue('parts');
    const child = { payload: 1, dedupId: 'video7/1' };
    const first = await queue.send(child);
    const [job] = await queue.receiveBatch({ max: 1, waitMs: 20_000 });
    await job!.ack({ result: 'encoded' });

    let ends = 0;
    const again = await queue.send(child, { wait: true, onEnd: () => void ends++ });

    assert.equal([again.id, again.duplicate, again.result], [first.id, true, 'encoded']);
    assert.is(ends, 1);
    assert.is((await queue.info()).counts.ready, 0);
  },

  async 'a cancel by prefix removes only its own jobs, and aborts the running one'(chasqui) {
    await chasqui.queues.create({ name: 'parts', dedupUntil: 'end', sendersCancel: true });
    const queue = chasqui.queue('parts');
    await queue.send(['video7/1', 'video7/2', 'video8/1'].map((id) => ({ payload: id, dedupId: id })));
    const [running] = await queue.receiveBatch({ max: 1, waitMs: 20_000 });
    const aborted = new Promise((resolve) => running!.signal.addEventListener('abort', resolve));

    const { cancelled } = await queue.cancelPrefix('video7/');
    await aborted;

    assert.is(cancelled, 2);
    assert.is((await queue.find('video8/1'))?.state, 'ready');
  },

  async 'a temporary nack holds back the whole queue'(chasqui) {
    await chasqui.queues.create({ name: 'calls', maxHoldMs: 3_600_000 });
    const queue = chasqui.queue('calls');
    await queue.send([{ payload: 1 }, { payload: 2 }]);
    const [job] = await queue.receiveBatch({ max: 1, waitMs: 20_000 });

    await job!.nack({ temporary: true, delayMs: 3_600_000, hold: 'queue', error: 'HTTP 429' });

    assert.equal(await queue.receiveBatch({ max: 1, waitMs: 0 }), []);
  },

  async 'a queue says which share of failures is normal'(chasqui) {
    await chasqui.queues.create({ name: 'crawls', allowFailuresPercent: 5 });

    assert.is((await chasqui.queue('crawls').info()).options.allowFailuresPercent, 5);
  },

  async 'a second rule of postponement takes only its own matches'(chasqui) {
    await chasqui.queues.create({ name: 'builds' });
    const queue = chasqui.queue('builds');
    await queue.send([7, 9].map((project) => ({ payload: { project } })));
    await queue.postpone('json.project:7');

    await queue.postpone('json.project:9', { whenIdle: true });

    const batch = await queue.receiveBatch({ max: 2, waitMs: 20_000 });
    assert.equal(batch.map((message) => message.json()), [{ project: 9 }]);
    assert.is((await queue.postponement()).postponed, 1);
  },
};
