import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { settled } from '../../runtime/test/runner-rig.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { FinishedMessage } from './read-finished.ts';

const ann = { user: 'ann', admin: false };
const plain = {
  contentType: 'application/json',
  headers: [],
  key: '',
  dueAt: 0,
  sequence: undefined,
};
const noLeases = { ack: [], nack: [], reject: [], extend: [], release: [] };
type Kind = 'queues' | 'subscriptions';

function send({ router }: RuntimeRig, count: number, to: object, padding = '') {
  const payloadOf = (n: number) => Buffer.from(JSON.stringify({ n, padding }));
  const messages = Array.from({ length: count }, (_, n) => ({
    ...plain,
    queue: '',
    ...to,
    payload: payloadOf(n),
  }));
  return router.send(ann, messages, {});
}

async function receive(
  { router }: RuntimeRig,
  max: number,
  kind: Kind = 'queues',
): Promise<string[]> {
  const request = { max, waitMs: 0, leaseMs: undefined, consumer: 'c' };
  return (await router[kind].receive(ann, 'q', request, new AbortController().signal)).map(
    ({ lease }) => lease,
  );
}

async function listAll(
  { router }: RuntimeRig,
  limit: number,
  search?: string,
  kind: Kind = 'queues',
) {
  const all: FinishedMessage[] = [];
  let cursor: string | undefined;
  do {
    const page = await router[kind].finished(ann, 'q', {
      limit,
      search,
      ...(cursor && { cursor }),
    });
    all.push(...page.items);
    cursor = page.cursor;
  } while (cursor !== undefined);
  return all;
}

const numbersOf = (messages: readonly FinishedMessage[]): number[] =>
  messages.map(({ payload }) => JSON.parse(Buffer.from(payload).toString()).n);

test('pages of any size list each finished message once, newest first, and no other message', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    await send(rig, 500, { queue: 'q' });
    const leases = await receive(rig, 450);
    const reject = [{ lease: leases[1]!, reason: 'bad' }];
    await rig.router.queues.settle(ann, 'q', {
      ...noLeases,
      ack: leases.filter((_, n) => n % 2 === 0),
      reject,
    });
    const acked = Array.from({ length: 225 }, (_, index) => 448 - 2 * index);
    for (const limit of [7, 75, 100]) {
      assert.equal(numbersOf(await listAll(rig, limit)), acked, `pages of ${limit}`);
    }
    const found = await listAll(rig, 1, 'json.n:<5');
    assert.equal(numbersOf(found), [4, 2, 0]);
    assert.ok(
      found.every(
        ({ state, endedAt = 0, publishedAt }) => state === 'acked' && endedAt >= publishedAt,
      ),
    );
  }));

test('large messages and large results are spread over pages, and none is left out', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    for (let batch = 0; batch < 10; batch += 1) {
      await send(rig, 10, { queue: 'q' }, 'x'.repeat(100_000));
    }
    const result = 'r'.repeat(59_998);
    for (let leases = await receive(rig, 10); leases.length > 0; leases = await receive(rig, 10)) {
      await rig.router.queues.settle(ann, 'q', {
        ...noLeases,
        ackWithResult: leases.map((lease) => ({ lease, result })),
      });
    }
    const all = await listAll(rig, 100);
    assert.equal([all.length, new Set(all.map(({ id }) => id)).size], [100, 100]);
    assert.ok(all.every((one) => one.result?.payload.length === 60_000));
  }));

test('each subscription has its own finished messages, from all partitions', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    await topics.create(ann, 'news', { partitions: 2 });
    for (const name of ['q', 'other']) {
      await subscriptions.put(ann, name, { filter: 'news/#' }, {});
    }
    for (const key of 'abcdef') {
      await send(rig, 1, { key, topic: { name: 'news', path: 'eu' } });
    }
    for (
      let ack = await receive(rig, 6, 'subscriptions');
      ack.length > 0;
      ack = await receive(rig, 6, 'subscriptions')
    ) {
      await subscriptions.settle(ann, 'q', { ...noLeases, ack });
    }
    assert.equal((await listAll(rig, 2, undefined, 'subscriptions')).map(({ key }) => key).sort(), [
      ...'abcdef',
    ]);
    assert.equal((await subscriptions.finished(ann, 'other', { limit: 9 })).items, []);
  }));

test('after a checkpoint, finished messages are still listed, found by dedup id and shown as the latest', async () => {
  const storage = new MemoryStorageAdapter();
  await withRuntime(
    async (rig) => {
      const { router } = rig;
      await router.createQueue(ann, 'q', { dedupUntil: 'end' });
      await router.topics.create(ann, 'news', { partitions: 3 });
      await router.subscriptions.put(ann, 'q', { filter: 'news/eu' }, {});
      await send(rig, 1, { queue: 'q', dedupId: 'first' });
      // More entries than one slice of a search examines lie between the first job and the others.
      const neighbour = [...'abcdefghijklmnop'].find(
        (name) => partitionOfQueue(name, 3) === partitionOfQueue('q', 3),
      )!;
      await router.createQueue(ann, neighbour, {});
      for (let batch = 0; batch < 40; batch++) {
        await send(rig, 500, { queue: neighbour });
      }
      await send(rig, 2, { queue: 'q' });
      for (const path of ['eu', 'us', 'eu']) {
        await send(rig, 1, { key: 'a', topic: { name: 'news', path } });
      }
      for (const kind of ['queues', 'subscriptions'] as const) {
        await router[kind].settle(ann, 'q', { ...noLeases, ack: await receive(rig, 9, kind) });
      }
    },
    { storage },
  );
  await withRuntime(
    async (rig) => {
      assert.equal(numbersOf(await listAll(rig, 2)), [1, 0, 0]);
      const addresses = (await listAll(rig, 9, undefined, 'subscriptions')).map(
        ({ address }) => address,
      );
      assert.equal(addresses, ['news/eu', 'news/eu']);
      assert.is((await rig.router.findJob(ann, 'q', 'first'))?.state, 'acked');
      assert.is(await rig.router.findJob(ann, 'q', 'never'), undefined);
      await send(rig, 1, { queue: 'q', dedupId: 'never' });
      await rig.router.queues.settle(ann, 'q', { ...noLeases, ack: await receive(rig, 1) });
      assert.is((await rig.router.findJob(ann, 'q', 'never'))?.state, 'acked');
      assert.is((await rig.router.findJob(ann, 'q', 'first'))?.state, 'acked');
      assert.is(
        (await rig.router.latest(ann, { subscription: 'q', since: 0, limit: 9 })).length,
        2,
      );
    },
    { storage },
  );
});

test('a subscription that began in the past does not list the messages that were purged before it existed', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    for (const name of ['kept', 'purged']) {
      await topics.create(ann, name, { partitions: 3 });
      for (let count = 0; count < 3; count++) {
        await send(rig, 1, { topic: { name, path: 'x' } });
      }
    }
    await topics.purge(ann, 'purged');
    await subscriptions.put(ann, 'q', { filter: '*/x', start: 'earliest' }, {});
    rig.clock.tick(1_000);
    await settled();
    for (let count = 0; count < 3; count++) {
      await send(rig, 1, { topic: { name: 'purged', path: 'x' } });
    }
    for (
      let ack = await receive(rig, 9, 'subscriptions');
      ack.length > 0;
      ack = await receive(rig, 9, 'subscriptions')
    ) {
      await subscriptions.settle(ann, 'q', { ...noLeases, ack });
    }
    const addresses = (await listAll(rig, 9, undefined, 'subscriptions')).map(
      ({ address }) => address,
    );
    assert.equal(addresses.sort(), [...Array(3).fill('kept/x'), ...Array(3).fill('purged/x')]);
  }));

test('finished messages are shown only to users who may read the queue', () =>
  withRuntime(async ({ router }) => {
    await router.createQueue(ann, 'q', { private: true });
    assert.ok(
      await refusalOf(router.queues.finished({ user: 'bob', admin: false }, 'q', { limit: 1 })),
    );
    assert.is(
      await refusalOf(router.queues.finished(ann, 'q', { limit: 1, search: 'a:b' })),
      'invalid_search',
    );
  }));

test('the samples of a diagnosis leave out deleted messages', () =>
  withRuntime(async (rig) => {
    const { router, runtime } = rig;
    await router.createQueue(ann, 'q', {});
    await send(rig, 1, { queue: 'q' }, 'failing');
    const [deleted] = await send(rig, 1, { queue: 'q' }, 'hunter2');
    await send(rig, 1, { queue: 'q' }, 'failing');
    const { id } = runtime.catalog.log.state.queues.get('q')!;
    const runner = runtime.runner(partitionOfQueue('q', 3))!;
    const sample = async () =>
      JSON.stringify(await runtime.query(runner, { type: 'failureSample', group: id, share: 1 }));

    const [first, , last] = await receive(rig, 3);
    const reject = [first!, last!].map((lease) => ({ lease, reason: 'bad' }));
    await router.queues.settle(ann, 'q', { ...noLeases, reject });
    assert.match(await sample(), 'hunter2');

    await router.queues.deleteMessage(ann, 'q', (deleted as { id: string }).id);
    assert.match(await sample(), 'failing');
    assert.not.match(await sample(), 'hunter2');
  }));

test('a dead letter that has just moved is still in the samples of its queue', () =>
  withRuntime(async (rig) => {
    const { router, runtime, clock } = rig;
    await router.createQueue(ann, 'failed', {});
    await router.createQueue(ann, 'q', { deadTo: 'failed' });
    await send(rig, 1, { queue: 'q' }, 'failing');
    const reject = (await receive(rig, 1)).map((lease) => ({ lease, reason: 'bad' }));
    await router.queues.settle(ann, 'q', { ...noLeases, reject });
    await waitUntil('it has moved', async () => {
      clock.tick(500);
      return (await listAll(rig, 1)).length === 1;
    });

    const { id } = runtime.catalog.log.state.queues.get('q')!;
    const runner = runtime.runner(partitionOfQueue('q', 3))!;
    const sample = await runtime.query(runner, { type: 'failureSample', group: id, share: 1 });
    assert.match(JSON.stringify(sample.messages), 'failing');
  }));

test.run();
