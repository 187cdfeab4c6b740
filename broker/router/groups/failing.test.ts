import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { MessageToSend } from '../messages/message-types.ts';

const ann = { user: 'ann', admin: false };
const publisher: Actor = { ...ann, scope: { pattern: '*', rights: ['publish'] } };
const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  payload: Buffer.from('x'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};

function tools({ router }: Pick<RuntimeRig, 'router'>, kind: 'queue' | 'subscription' = 'queue') {
  const groups = kind === 'queue' ? router.queues : router.subscriptions;
  const take = (max: number) =>
    groups.receive(ann, 'q', { max, waitMs: 0, leaseMs: 60_000, consumer: 'c' }, signal);
  const leases = async (max: number) => (await take(max)).map(({ lease }) => lease);
  return {
    send(length: number, to: Partial<MessageToSend> = {}) {
      const messages = Array.from({ length }, (_, n) => ({
        ...blank,
        queue: 'q',
        key: String(n),
        ...to,
      }));
      return router.send(ann, messages, {});
    },
    ack: async (max: number) => groups.settle(ann, 'q', { ...nothing, ack: await leases(max) }),
    async fail(max: number, error: string, delayMs = 600_000) {
      const nack = (await leases(max)).map((lease) => ({ lease, error, delayMs }));
      await groups.settle(ann, 'q', { ...nothing, nack });
      return nack.length;
    },
    why: async (actor: Actor = ann) =>
      (await router.overview.why(actor, kind, 'q')).map(({ sentence }) => sentence),
  };
}

test('a failing queue names its share and commonest error, also after a restart, and only to readers', async () => {
  const node = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  await withRuntime(async (rig) => {
    const { send, ack, fail, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', {});
    await send(50);
    await ack(10);
    await fail(5, 'timeout');
    await fail(35, 'no database\n  at connect()');
    const counted = '80% of recent attempts failed, 40 waiting for a retry.';
    assert.equal(await why(), [`Failing: no database. ${counted}`]);
    assert.equal(await why(publisher), [`Failing: ${counted}`]);
    assert.is(await refusalOf(rig.router.queues.retry(publisher, 'q', {})), 'forbidden');
  }, node);
  await withRuntime(async (rig) => {
    const { ack, why } = tools(rig);
    assert.equal(await why(), ['Failing: no database. 40 waiting for a retry.']);
    assert.equal(await rig.router.queues.retry(ann, 'q', {}), { retried: 40 });
    await ack(40);
    assert.equal(await why(), ['0 ready, 0 leased, in 0/s, out 8/s.']);
  }, node);
});

test('a rare failure is no trouble, and failures without a pause are', () =>
  withRuntime(async (rig) => {
    const { send, ack, fail, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', {});
    await send(50);
    await fail(1, 'rare');
    await ack(49);
    assert.equal(await why(), ['0 ready, 0 leased, in 10/s, out 9.8/s.']);
    await rig.router.queues.purge(ann, 'q', 'all');
    rig.clock.tick(60_000);
    await send(10);
    await fail(10, 'at once', 0);
    assert.is((await why())[0], 'Failing: at once. 20% of recent attempts failed.');
  }));

test('only readers learn the blocked key', () =>
  withRuntime(async (rig) => {
    const { send, fail, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', { ordered: 'key' });
    await send(3, { key: 'account-7' });
    await fail(1, 'declined');
    assert.match((await why()).join(), 'Blocked key "account-7": ');
    assert.not.match(
      JSON.stringify(await rig.router.overview.why(publisher, 'queue', 'q')),
      /account|declined/,
    );
  }));

test('a used-up rate is a cause until it allows the next message', () =>
  withRuntime(async (rig) => {
    const { send, ack, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', { rate: '5/h' });
    await send(14);
    await ack(14);
    assert.equal(await why(), ['Rate limit 5/h is used up, 9 waiting.']);
    rig.clock.tick(3_600_000);
    assert.not.match((await why()).join(), 'Rate');
  }));

test('a subscription is counted, judged and retried over all its partitions', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    const { send, fail, why } = tools(rig, 'subscription');
    await topics.create(ann, 'shop', { partitions: 3 });
    await subscriptions.put(ann, 'q', { filter: 'shop' }, {});
    await send(30, { queue: '', topic: { name: 'shop', path: '' } });
    for (let failed = 0; failed < 30;) {
      failed += await fail(30, 'down');
    }
    assert.equal(await why(), [
      'Failing: down. 100% of recent attempts failed, 30 waiting for a retry.',
    ]);
    const { items } = await subscriptions.browse(ann, 'q', {
      state: 'retrying',
      limit: 25,
      withErrors: true,
    });
    assert.equal(
      new Set(items.map(({ state, error }) => `${state} ${error}`)),
      new Set(['scheduled down']),
    );
    assert.equal(await subscriptions.retry(ann, 'q', { ids: items.map(({ id }) => id) }), {
      retried: 25,
    });
    assert.is((await subscriptions.get(ann, 'q')).retrying, 5);
  }));

test.run();
