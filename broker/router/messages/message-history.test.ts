import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { Delivery, SettleRequest } from './message-types.ts';

const ann = { user: 'ann', admin: false };
const bob = { user: 'bob', admin: true };
const never = new AbortController().signal;
const nothing: SettleRequest = { ack: [], nack: [], reject: [], extend: [], release: [] };
const message = {
  queue: 'orders',
  payload: Buffer.from('x'),
  contentType: 'text/plain',
  headers: [],
  key: '',
  dueAt: 0,
};

/** Waits for pending promise callbacks. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

async function send({ router }: RuntimeRig, count = 1): Promise<string> {
  const [receipt] = await router.send(
    ann,
    Array(count).fill({ ...message, sequence: undefined }),
    {},
  );
  return 'id' in receipt! ? receipt.id : '';
}

async function receive({ router }: RuntimeRig): Promise<Delivery> {
  const request = { max: 1, waitMs: 1_000, leaseMs: 5_000, consumer: 'worker-1' };
  return (await router.queues.receive(bob, 'orders', request, never))[0]!;
}

/**
 * The events of a message, each as its type, its time since the first message, and its other
 * fields.
 */
async function eventLines({ router }: RuntimeRig, id: string, since: number) {
  const [group] = (await router.messageStatus(ann, id, { history: true })).groups;
  const events = group!.events!.map(({ at, type, ...rest }) => {
    const said = Object.entries(rest).filter(([, value]) => value !== undefined);
    return [type, at - since, Object.fromEntries(said)];
  });
  return { events, isShort: group!.eventsMissing === true, state: group!.state };
}

test('the history of a message lists each delivery with its user and reason', () =>
  withRuntime(async (rig) => {
    const { clock, router } = rig;
    await router.createQueue(ann, 'orders', { maxAttempts: 3 });
    const since = clock.now();
    const id = await send(rig);
    assert.equal(await eventLines(rig, id, since), { events: [], isShort: false, state: 'ready' });
    clock.tick(1_000);
    const nack = { lease: (await receive(rig)).lease, delayMs: 2_000, error: 'no stock' };
    await router.queues.settle(bob, 'orders', { ...nothing, nack: [nack] });
    const first = [
      'returned',
      1_000,
      { by: 'bob', attempts: 1, reason: 'nacked', error: 'no stock', dueAt: since + 3_000 },
    ];
    assert.equal(await eventLines(rig, id, since), {
      events: [first],
      isShort: false,
      state: 'scheduled',
    });
    clock.tick(2_000);
    const reject = [{ lease: (await receive(rig)).lease, reason: 'broken' }];
    await router.queues.settle(bob, 'orders', { ...nothing, reject });
    const due = ['due', 3_000, {}];
    const dead = ['dead', 3_000, { by: 'bob', attempts: 2, reason: 'rejected', error: 'broken' }];
    assert.equal((await eventLines(rig, id, since)).events, [first, due, dead]);
    await router.queues.redrive(ann, 'orders', [id]);
    clock.tick(500);
    await router.queues.settle(bob, 'orders', { ...nothing, ack: [(await receive(rig)).lease] });
    const rest = [
      ['redriven', 3_000, { by: 'ann' }],
      ['acked', 3_500, { by: 'bob' }],
    ];
    assert.equal(await eventLines(rig, id, since), {
      events: [first, due, dead, ...rest],
      isShort: false,
      state: 'acked',
    });
  }));

test('the status of a leased message has its consumer and lease end', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'orders', {});
    const id = await send(rig);
    const { leaseUntil } = await receive(rig);
    const [group] = (await rig.router.messageStatus(ann, id)).groups;
    assert.equal(
      [group!.state, group!.consumer, group!.leaseUntil],
      ['leased', 'worker-1', leaseUntil],
    );
    assert.is(group!.events, undefined, 'nobody asked');
  }));

test('a purge appears in the history of dropped messages, not of messages acked before', () =>
  withRuntime(async (rig) => {
    const { clock, router } = rig;
    await router.createQueue(ann, 'orders', {});
    const since = clock.now();
    const acked = await send(rig);
    const waiting = await send(rig);
    await router.queues.settle(bob, 'orders', { ...nothing, ack: [(await receive(rig)).lease] });
    await router.queues.purge(ann, 'orders', 'all');
    assert.equal((await eventLines(rig, waiting, since)).events, [
      ['dropped', 0, { by: 'ann', reason: 'purged' }],
    ]);
    assert.equal((await eventLines(rig, acked, since)).events, [['acked', 0, { by: 'bob' }]]);
  }));

test('after a seek back, the history has both deliveries', () =>
  withRuntime(async (rig) => {
    const { clock, router } = rig;
    await router.topics.create(ann, 'news', { partitions: 1 });
    await router.subscriptions.put(ann, 'all', { filter: 'news/#' }, {});
    const since = clock.now();
    const published = {
      ...message,
      queue: '',
      topic: { name: 'news', path: 'a' },
      sequence: undefined,
    };
    const [receipt] = await router.send(ann, [published], {});
    const id = 'id' in receipt! ? receipt.id : '';
    const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c' };
    const ack = async () => {
      const [delivery] = await router.subscriptions.receive(bob, 'all', request, never);
      await router.subscriptions.settle(bob, 'all', { ...nothing, ack: [delivery!.lease] });
    };
    await ack();
    clock.tick(1_000);
    await router.subscriptions.seek(ann, 'all', 'earliest');
    await ack();
    assert.equal((await eventLines(rig, id, since)).events, [
      ['acked', 0, { by: 'bob' }],
      ['again', 1_000, {}],
      ['acked', 1_000, { by: 'bob' }],
    ]);
    await router.subscriptions.seek(ann, 'all', 'earliest');
    await router.subscriptions.seek(ann, 'all', 'latest');
    assert.equal((await eventLines(rig, id, since)).events.slice(3), [
      ['again', 1_000, {}],
      ['dropped', 1_000, { by: 'ann', reason: 'seek' }],
    ]);
  }));

test('a dead letter with pruned history is not reported as dropped by a purge of other messages', () => {
  const maintenance = { checkpointEntries: 1, checkpointMs: 0, history: { bytes: 256, ms: 2_000 } };
  return withRuntime(
    async (rig) => {
      const { clock, router, runtime } = rig;
      await router.createQueue(ann, 'orders', {});
      const since = clock.now();
      const id = await send(rig);
      const reject = [{ lease: (await receive(rig)).lease, reason: 'broken' }];
      await router.queues.settle(bob, 'orders', { ...nothing, reject });
      const [partition, offset] = id.split('-').map(Number);
      const { log } = runtime.runner(partition!)!;
      for (let sends = 0; log.trimmed <= offset! + 2; sends++) {
        assert.ok(sends < 50, 'the history is pruned');
        await send(rig);
        clock.tick(1_000);
        await settled();
      }
      await router.queues.purge(ann, 'orders', 'waiting');
      const dead = ['dead', 0, { by: 'bob', attempts: 1, reason: 'rejected', error: 'broken' }];
      assert.equal(await eventLines(rig, id, since), {
        events: [dead],
        isShort: true,
        state: 'dead',
      });
    },
    { maintenance },
  );
});

test('a history that is too long to scan is marked incomplete, and still has the reason of a dead letter', () =>
  withRuntime(async (rig) => {
    const { clock, router } = rig;
    await router.createQueue(ann, 'orders', {});
    const since = clock.now();
    const id = await send(rig);
    const { lease } = await receive(rig);
    for (let sent = 0; sent < 52_000; sent += 400) {
      await send(rig, 400);
    }
    await router.queues.settle(bob, 'orders', { ...nothing, reject: [{ lease, reason: 'late' }] });
    const dead = ['dead', 0, { by: 'bob', attempts: 1, reason: 'rejected', error: 'late' }];
    assert.equal(await eventLines(rig, id, since), {
      events: [dead],
      isShort: true,
      state: 'dead',
    });
  }));

test.run();
