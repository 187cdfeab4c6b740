// Programs that use the features added between c4bb6b09 and e2a567f4. They must compile and pass unchanged.
import { once } from 'node:events';
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

type Sdk = Pick<typeof import('chasqui/client'), 'ChasquiError' | 'Reject'>;

/** A program gets an admin's client for a new node, and the module that made the client. */
type Program = (chasqui: Chasqui, sdk: Sdk) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  async 'a batch fails one message, and its dead letter moves to another queue'(chasqui, { Reject }) {
    await chasqui.queues.create({ name: 'failed' });
    await chasqui.queues.create({ name: 'clicks', deadTo: 'failed', labels: { team: 'shop' } });
    const clicks = chasqui.queue('clicks');
    await clicks.send(['good', 'bad', 'good'].map((payload) => ({ payload })));
    const stop = new AbortController();
    await clicks.workBatch(
      (messages, { fail }) => {
        for (const message of messages) if (message.json() === 'bad') fail(message, new Reject('no page'));
        stop.abort();
      },
      { size: 3, waitMs: 60_000, stopGraceMs: 60_000, signal: stop.signal, onError: () => {} },
    );
    for await (const letter of chasqui.queue('failed').receive()) {
      assert.equal([letter.json(), letter.headers['chasqui-dead-queue']], ['bad', 'clicks']);
      await letter.ack();
      break;
    }
    const { counts, options } = await clicks.info();
    assert.equal([counts.acked, options.labels], [2, { team: 'shop' }]);
  },

  async 'a job that runs out of time fails, and is retried early on request'(chasqui) {
    await chasqui.queues.create({ name: 'slow', maxAttempts: 2, retryDelayMs: 3_600_000 });
    const queue = chasqui.queue('slow');
    await queue.send({ payload: 1 });
    const stop = new AbortController();
    let kind: unknown;
    await queue.work(
      async (_message, { signal }) => {
        await once(signal, 'abort');
        kind = signal.reason.kind;
      },
      { timeoutMs: 20, signal: stop.signal, onError: () => stop.abort() },
    );
    assert.is(kind, 'timeout');
    assert.is((await queue.retry()).retried, 1);
    const [again] = await chasqui.messages.receive('slow', { waitMs: 20_000 });
    assert.equal([again!.attempt, again!.lastAttempt], [2, true]);
  },

  async 'start-up code creates its subscription and its schedule at each start'(chasqui) {
    const again = { ifNotExists: true };
    const schedule = { queue: 'reports', cron: '@yearly', overlap: 'skip', message: { payload: 1 } } as const;
    for (let start = 1; start <= 2; start++) {
      await chasqui.topics.create({ name: 'sales' }, again);
      await chasqui.queues.create({ name: 'reports', rate: '1000/d' }, again);
      assert.is((await chasqui.subscriptions.put('eu', { filter: 'sales/eu' }, again)).filter, 'sales/eu');
      assert.is((await chasqui.schedules.create('yearly', schedule, again)).overlap, 'skip');
    }
  },

  async 'an admin closes the broker, and gives a user a quota and a part of a topic'(chasqui) {
    await chasqui.users.register({ username: 'lamp', password: 'long password' });
    await chasqui.updateClusterSettings({ closed: true });
    await chasqui.topics.create({ name: 'fleet' });
    await chasqui.grants.put('lamp', 'fleet/%u/#', ['publish']);
    assert.is((await chasqui.users.update('lamp', { maxQueues: 3 })).maxQueues, 3);
    for (const [name, allowed] of Object.entries({ 'fleet/lamp/state': true, 'fleet/door/state': false })) {
      const { decisions } = await chasqui.grants.explain({ username: 'lamp', action: 'publish', name });
      assert.is(decisions[0]!.allowed, allowed);
    }
  },
};
