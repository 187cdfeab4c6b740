// Programs that use the features added between e2a567f4 and 8cfcedac. They must compile and pass unchanged.
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

/** A program gets an admin's client for a new node. */
type Program = (chasqui: Chasqui) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  async 'a unique job is sent once, is replaced while it waits, and frees its id when it ends'(chasqui) {
    await chasqui.queues.create({ name: 'index', dedupUntil: 'end' });
    const queue = chasqui.queue('index');
    const first = await queue.send({ payload: 1, dedupId: 'page' });
    assert.ok((await queue.send({ payload: 2, dedupId: 'page' })).duplicate);
    await queue.send({ payload: 3, dedupId: 'page', replace: true });
    assert.is((await chasqui.messages.ended(first.id)).reason, 'replaced');
    const [job] = await queue.receiveBatch({ waitMs: 20_000 });
    assert.is(job!.json(), 3);
    await job!.ack();
    assert.not.ok((await queue.send({ payload: 4, dedupId: 'page' })).duplicate);
  },

  async 'a named job reports its progress to the sender, and its worker can be paused'(chasqui) {
    await chasqui.queues.create({ name: 'media' });
    const media = chasqui.queue('media');
    const stop = new AbortController();
    const seen = Promise.withResolvers<unknown>();
    const worker = media.work(
      {
        resize(job) {
          job.progress({ done: 1 });
          return seen.promise;
        },
      },
      { results: true, signal: stop.signal },
    );
    const { result } = await media.send({ name: 'resize', payload: 640 }, { wait: true, onProgress: seen.resolve });
    assert.equal(result, { done: 1 });
    worker.pause();
    worker.concurrency = 4;
    assert.equal([worker.state, worker.concurrency], ['paused', 4]);
    stop.abort();
    await worker;
  },

  async 'a payload of 3 MiB arrives whole'(chasqui) {
    await chasqui.queues.create({ name: 'scans' });
    const payload = new Uint8Array(3 * 2 ** 20).fill(7);
    await chasqui.queue('scans').send({ payload });
    const [scan] = await chasqui.queue('scans').receiveBatch({ waitMs: 20_000 });
    assert.is(Buffer.compare(scan!.bytes(), payload), 0);
  },

  async 'an admin deletes a user, frees the name at once, and gives it to a new user'(chasqui) {
    const device = { username: 'aa:bb:cc', password: 'long password' };
    await chasqui.users.register(device);
    await chasqui.grants.put(device.username, 'fleet/%u/#', ['publish']);
    assert.is((await chasqui.users.delete(device.username)).endedGrants, 1);
    assert.is((await chasqui.users.register(device).catch((error) => error)).code, 'user_exists');
    await chasqui.users.freeName(device.username);
    assert.is((await chasqui.users.register(device)).username, device.username);
  },
};
