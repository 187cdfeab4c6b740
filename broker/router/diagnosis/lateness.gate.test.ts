import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { adviceOf } from '../../../proto/shared/diagnosis/advice.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { MessageToSend } from '../messages/message-types.ts';
import { metricsOf } from '../test/troubled-queue.ts';

const ann = { user: 'ann', admin: false };
const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  payload: Buffer.from('1'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};

/** Shortcuts for the queue `q`. */
function tools({ router, runtime, clock }: RuntimeRig) {
  const send = (count: number, fields: Partial<MessageToSend> = {}) =>
    router.send(
      ann,
      Array.from({ length: count }, () => ({ ...blank, queue: 'q', key: '', ...fields })),
      {},
    );
  const take = async (max: number, consumer = 'web-1') => {
    const request = { max, waitMs: 0, leaseMs: 1_800_000, consumer, outlivesNode: true };
    return (await router.queues.receive(ann, 'q', request, signal)).map(({ lease }) => lease);
  };
  const ack = (leases: string[]) => router.queues.settle(ann, 'q', { ...nothing, ack: leases });
  const reasons = () => router.overview.why(ann, 'queue', 'q');
  return {
    send,
    take,
    ack,
    /**
     * For so many seconds, `arriving` messages come in each second, and each worker runs `each`
     * jobs of one second.
     */
    async work(seconds: number, arriving: number, each: number, workers = ['web-1']) {
      for (let second = 0; second < seconds; second++) {
        if (arriving > 0) {
          await send(arriving);
        }
        const leases: string[] = [];
        for (const worker of workers) {
          leases.push(...(await take(each, worker)));
        }
        clock.tick(1_000);
        if (leases.length > 0) {
          await ack(leases);
        }
      }
    },
    causes: async () => (await reasons()).map(({ cause }) => cause),
    why: async () =>
      (await reasons()).flatMap(({ sentence, details = [] }) => [sentence, ...details]).join('\n'),
    metrics: () => metricsOf({ router, runtime }),
    /** The metric of lateness after the next survey. */
    async isLate() {
      await router.examiner.settled();
      clock.tick(5_000);
      await router.examiner.settled();
      return (await metricsOf({ router, runtime })).isLate;
    },
  };
}

type Body = (rig: RuntimeRig & ReturnType<typeof tools>) => Promise<void>;
const scenario = (title: string, options: Partial<GroupOptions>, body: Body) =>
  test(title, () =>
    withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'q', options);
      await body({ ...rig, ...tools(rig) });
    }),
  );

scenario(
  'after a flood a queue is late, first by its processing rate and then by its oldest message',
  {},
  async (rig) => {
    await rig.work(30, 2, 5);
    await Promise.all([rig.send(500), rig.send(500)]);
    await rig.work(20, 2, 5);
    const [late, changed] = (await rig.why()).split('\n');
    assert.match(late!, /^Late: a new message waits about 2m\. 940 waiting, out \S+\/s\.$/);
    assert.match(
      changed!,
      /^1,0\d\d messages came within \ds, at \d\d:\d\d UTC\. Run time and workers are as before\.$/,
      changed,
    );
    await rig.work(45, 2, 5);
    assert.match(await rig.why(), /^Late: the oldest message has waited 1m\./);
    const { waitSeconds, runSeconds } = await rig.metrics();
    assert.equal([waitSeconds, runSeconds], [65, 1]);
    const { waitMs, runMs } = await rig.router.overview.history(
      ann,
      {},
      { kind: 'queue', name: 'q' },
    );
    assert.equal([waitMs![0], waitMs![40], runMs![0], runMs![100]], [null, 0, null, 1_000]);
    assert.ok(waitMs![118]! > 60_000);
  },
);

scenario('workers that leave are named', {}, async ({ work, why }) => {
  await work(30, 6, 2, ['web-1', 'web-2', 'web-3', 'web-4']);
  await work(30, 6, 2);
  assert.match(
    await why(),
    /\nWorkers fell from 4 to 1, \d+s ago\. Arrivals and run time are as before\.$/,
  );
});

scenario('silent workers count until their leases run out', {}, async (rig) => {
  const busy = ['web-2', 'web-3', 'web-4'];
  await rig.work(30, 6, 2, ['web-1', ...busy]);
  await rig.send(3);
  await Promise.all(busy.map((worker) => rig.take(1, worker)));
  await rig.work(100, 6, 2);
  assert.match(
    await rig.why(),
    /Arrivals and workers are as before\.\nThe oldest job has run for 1m/,
  );

  await rig.work(1_720, 2, 2);
  assert.match(await rig.why(), /Workers fell from 4 to 1, 30m ago/);
});

scenario(
  'a backlog that drains while nothing arrives is not late, unless the option is set',
  {},
  async (rig) => {
    await rig.send(500);
    await rig.work(70, 0, 1);
    assert.match(await rig.why(), /^430 ready, 0 leased, in 0\/s/);
    assert.is((await rig.metrics()).waitSeconds, 70);
    await rig.take(1);
    assert.is(await rig.isLate(), false);
    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 60_000 });
    assert.match(await rig.why(), /^Late: the oldest message has waited 1m\./);
    assert.is(await rig.isLate(), true);
    const { options } = await rig.router.updateQueue(ann, 'q', { lateAfterMs: -1 });
    assert.equal([options.lateAfterMs, await rig.causes()], [undefined, ['keeping_up']]);
  },
);

scenario(
  'a queue without consumers is late after one minute, or as the option says',
  {},
  async (rig) => {
    await rig.send(3);
    rig.clock.tick(120_000);
    assert.equal([await rig.causes(), await rig.isLate()], [['no_consumers'], true]);
    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 90_000 });
    assert.equal(
      [await rig.causes(), await rig.isLate()],
      [['no_consumers', 'falling_behind'], true],
    );

    const { causes } = await rig.router.causes(ann, {});
    assert.equal(
      causes.map(({ kind }) => kind),
      ['no_consumers'],
      'the broker lists it once',
    );
  },
);

scenario(
  'a late queue without consumers only gets the advice to start them',
  { lateAfterMs: 1_000 },
  async (rig) => {
    await rig.send(3);
    rig.clock.tick(2_000);
    const reasons = await rig.router.overview.why(ann, 'queue', 'q');
    const advice = reasons.map((reason) => adviceOf(reason, { noun: 'queue', name: 'q' }).text);
    assert.equal(advice, ['Start the workers.', 'Start the workers.']);
  },
);

scenario('0 turns lateness and the early warning off', { lateAfterMs: 0 }, async (rig) => {
  await rig.work(100, 10, 1);
  assert.equal([await rig.causes(), await rig.isLate()], [['keeping_up'], false]);
  assert.is((await rig.router.getQueue(ann, 'q')).options.lateAfterMs, 0);
});

scenario('a delay and the backoff of a retry are no wait', { lateAfterMs: 10_000 }, async (rig) => {
  const { router, clock } = rig;
  await rig.send(1, { dueAt: clock.now() + 60_000 });
  await rig.send(1);
  const nack = (await rig.take(1)).map((lease) => ({ lease, delayMs: 60_000, error: '' }));
  await router.queues.settle(ann, 'q', { ...nothing, nack });
  const dueAt = clock.now() + 60_000;
  clock.tick(60_000);
  await rig.send(1);
  clock.tick(5_000);
  const { readySince, counts } = await router.getQueue(ann, 'q');
  assert.equal([readySince, counts.ready], [dueAt, 3]);
  assert.not.match(await rig.why(), 'Late');
  clock.tick(6_000);
  assert.match(await rig.why(), 'Late: the oldest message has waited 11s.');
});

scenario(
  'the age of a running job is no wait',
  { lateAfterMs: 10_000, leaseMs: 60_000 },
  async (rig) => {
    await rig.send(1);
    await rig.take(1);
    rig.clock.tick(20_000);
    await rig.send(1);
    rig.clock.tick(2_000);
    assert.equal([await rig.causes(), (await rig.metrics()).waitSeconds], [['keeping_up'], 2]);
  },
);

scenario(
  'a pause that explains the wait is named instead',
  { lateAfterMs: 10_000 },
  async (rig) => {
    await rig.work(20, 5, 1);
    assert.equal(await rig.causes(), ['falling_behind']);
    await rig.router.queues.pause(ann, 'q', true);
    assert.equal(await rig.causes(), ['paused']);
  },
);

scenario(
  'a rate that explains the wait is named instead',
  { lateAfterMs: 10_000, rate: '5/m' },
  async (rig) => {
    await rig.work(20, 5, 5);
    await rig.take(5);
    assert.not.ok((await rig.causes()).includes('falling_behind'));
    assert.ok((await rig.causes()).includes('rate_limited'));
  },
);

scenario(
  'a key that keeps workers idle is named',
  { lateAfterMs: 10_000, ordered: 'key' },
  async (rig) => {
    await rig.send(40, { key: 'acme' });
    await rig.work(15, 0, 4);
    await rig.take(1);
    const stop = new AbortController();
    const request = { max: 1, waitMs: 20_000, leaseMs: undefined, consumer: 'web-2' };
    const waiting = rig.router.queues.receive(ann, 'q', request, stop.signal).catch(() => []);
    await rig.send(1, { key: 'acme' });
    assert.match(
      await rig.why(),
      'The order of keys limits delivery: the key "acme" has the most waiting messages.',
    );
    stop.abort();
    await waiting;
  },
);

scenario(
  'a holder of leases that is silent for long is no consumer',
  { leaseMs: 1_800_000 },
  async (rig) => {
    await rig.work(10, 2, 2);
    await rig.send(60);
    const leases = await rig.take(3);
    rig.clock.tick(25_000);
    assert.is((await rig.metrics()).consumers, 1);
    rig.clock.tick(10_000);
    const silence = '3 messages are leased, but no worker has polled or settled for 35s.';
    assert.match(await rig.why(), `No consumers, 57 waiting, oldest 35s.\n${silence}`);
    assert.is((await rig.metrics()).consumers, 0);
    await rig.ack(leases.slice(0, 1));
    assert.not.ok((await rig.causes()).includes('no_consumers'));
  },
);

scenario(
  'a job is held too long only after twice the longest recent run time',
  { leaseMs: 1_000 },
  async (rig) => {
    await rig.send(7);
    for (let job = 0; job < 6; job++) {
      const leases = await rig.take(1);
      rig.clock.tick(3_000);
      assert.equal(await rig.causes(), [job === 0 ? 'held_too_long' : 'keeping_up']);
      await rig.ack(leases);
    }
    await rig.take(1);
    rig.clock.tick(7_000);
    assert.match(
      await rig.why(),
      /has held \S+ for 7s\.\nThe longest recent job took 3s\.\nRun time was 3s before\. Arrivals and workers/,
    );
  },
);

test('a subscription has waited as long as its slowest partition, and that alone makes it late', () =>
  withRuntime(async (rig) => {
    const { router, clock } = rig;
    const { send, metrics } = tools(rig);
    await router.topics.create(ann, 'shop', { partitions: 3 });
    await router.subscriptions.put(ann, 'q', { filter: 'shop' }, { lateAfterMs: 60_000 });
    const publish = (key: string) => send(1, { queue: '', topic: { name: 'shop', path: '' }, key });
    const late = async () =>
      (await router.overview.why(ann, 'subscription', 'q')).find(
        ({ cause }) => cause === 'falling_behind',
      );
    const waitingPartitions = async () => {
      const { items } = await router.subscriptions.browse(ann, 'q', {
        state: 'ready',
        limit: 100,
        withErrors: false,
      });
      return new Set(items.map(({ id }) => id.split('-')[0])).size;
    };
    const keys = ['a', 'b', 'c', 'd', 'e', 'f'];
    // The oldest message is in another partition from round to round.
    for (const oldKey of keys) {
      await publish(oldKey);
      clock.tick(50_000);
      for (const key of keys) {
        await publish(key);
      }
      assert.equal([await waitingPartitions(), await late()], [3, undefined]);
      clock.tick(20_000);
      const { waitedMs, ready } = (await late())!.facts;
      assert.equal([waitedMs, ready, (await metrics()).waitSeconds], [70_000, 7, 70], oldKey);
      const request = { max: 10, waitMs: 0, leaseMs: 60_000, consumer: 'web-1' };
      while ((await waitingPartitions()) > 0) {
        const ack = (await router.subscriptions.receive(ann, 'q', request, signal)).map(
          ({ lease }) => lease,
        );
        await router.subscriptions.settle(ann, 'q', { ...nothing, ack });
      }
    }
  }));

test.run();
