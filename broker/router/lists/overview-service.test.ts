import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { MessageToSend } from '../messages/message-types.ts';
import type { ListRequest } from './list-types.ts';

const ann = { user: 'ann', admin: false };
const bob = { user: 'bob', admin: false };
const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  payload: Buffer.from('0123456789'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};
const messages = (count: number, to: Partial<MessageToSend>): MessageToSend[] =>
  Array.from({ length: count }, (_, n) => ({ ...blank, queue: '', key: String(n), ...to }));
const shop = { topic: { name: 'shop', path: '' } };

function tools({ router }: Pick<RuntimeRig, 'router'>) {
  const send = (queue: string, count: number) => router.send(ann, messages(count, { queue }), {});
  const take = (name: string, max: number) =>
    router.queues.receive(
      ann,
      name,
      { max, waitMs: 0, leaseMs: 3_600_000, consumer: 'worker-7' },
      signal,
    );
  const leases = async (name: string, max: number) =>
    (await take(name, max)).map(({ lease }) => lease);
  const list = (
    query: Partial<ListRequest>,
    kind: 'queue' | 'subscription' | 'topic' = 'queue',
    actor: Actor = ann,
  ) => router.overview.list(actor, kind, { limit: 100, ...query });
  return {
    send,
    take,
    list,
    async queue(name: string, count: number, options: Partial<GroupOptions> = {}) {
      await router.createQueue(ann, name, options);
      if (count > 0) {
        await send(name, count);
      }
    },
    ack: async (name: string, max: number) =>
      router.queues.settle(ann, name, { ...nothing, ack: await leases(name, max) }),
    async reject(name: string, max: number, reason = 'card declined') {
      const reject = (await leases(name, max)).map((lease) => ({ lease, reason }));
      await router.queues.settle(ann, name, { ...nothing, reject });
    },
    why: async (name: string, actor: Actor = ann) =>
      (await router.overview.why(actor, 'queue', name)).map(
        ({ cause, sentence }) => `${cause}: ${sentence}`,
      ),
    names: async (...query: Parameters<typeof list>) =>
      (await list(...query)).items.map(({ name }) => name).join(' '),
    totals: async (actor: Actor) =>
      (
        await router.stats(
          actor,
          { scope: 'names', names: [], limit: 1, cursor: undefined, waitMs: 0, seconds: 3 },
          signal,
        )
      ).node,
  };
}

const scenario = (
  title: string,
  body: (rig: RuntimeRig & ReturnType<typeof tools>) => Promise<void>,
) => test(title, () => withRuntime((rig) => body({ ...rig, ...tools(rig) })));

scenario(
  'a full, paused queue without consumers has three causes, worst first',
  async ({ queue, send, why, router, clock }) => {
    await queue('q', 0, { maxLength: 5 });
    assert.equal(await why('q'), ['keeping_up: 0 ready, 0 leased, in 0/s, out 0/s.']);
    await send('q', 5);
    const sentAt = new Date(clock.now()).toISOString();
    await router.queues.pause(ann, 'q', true);
    clock.tick(17 * 60_000);
    assert.equal(await why('q'), [
      'full: Full: 5 of 5 messages, so new messages are refused.',
      'paused: Paused, 5 waiting.',
      'no_consumers: No consumers, 5 waiting, oldest 17m.',
    ]);
    assert.equal(
      (await router.overview.why(ann, 'queue', 'q')).map(({ since }) => since),
      [sentAt, sentAt, sentAt],
    );
  },
);

scenario(
  'a queue is also full by bytes, and when the disk is full',
  async ({ queue, why, runtime }) => {
    await queue('q', 200, { maxBytes: 1024 });
    assert.match(
      (await why('q'))[0]!,
      /^full: Full: [\d,]+ of 1,024 bytes, so new messages are refused/,
    );
    for (const runner of runtime.queueRunners) {
      runner.notify({ type: 'room', freeBytes: 0 });
    }
    assert.is((await why('q'))[0], 'full: Full disk: new messages are refused.');
  },
);

scenario(
  'a parent that holds the only slot while it waits for its child is a deadlock',
  async (rig) => {
    const { queue, take, why, clock, router } = rig;
    await queue('q', 2);
    const [parent] = await take('q', 1);
    clock.tick(6_000);
    assert.match((await why('q')).join(), /^keeping_up: 1 ready, 1 leased/, 'a long job is none');
    const child = (await router.queues.browse(ann, 'q', { state: 'ready', limit: 1 })).items[0]!.id;
    const stop = new AbortController();
    const wait = router.messageEnds(ann, { ids: [parent!.id, child], waitMs: 60_000 }, stop.signal);
    let found: string[] = [];
    for (let asked = 0; asked < 1_000 && !found[0]?.startsWith('deadlock'); asked++) {
      found = await why('q');
    }
    assert.equal(found, [
      `deadlock: Possible deadlock: a caller waits for job ${child}, while job ${parent!.id} has run for 6s.`,
    ]);
    await take('q', 1);
    assert.equal(await why('q'), ['keeping_up: 0 ready, 2 leased, in 0.1/s, out 0/s.']);
    stop.abort();
    await wait.catch(() => {});
  },
);

scenario(
  'jobs that wait for their own cancelled runs are no backlog and no deadlock',
  async ({ queue, take, why, clock, router }) => {
    await queue('q', 1, { dedupUntil: 'end' });
    await take('q', 1);
    clock.tick(6_000);

    const jobs = messages(20, { queue: 'q' }).map((job) => ({ ...job, dedupId: job.key }));
    await router.send(ann, jobs, {});
    await take('q', jobs.length);
    await Promise.all(jobs.map(({ dedupId }) => router.cancelJob(ann, 'q', dedupId!)));
    await router.send(ann, jobs, {});

    const { items } = await router.queues.browse(ann, 'q', { state: 'ready', limit: 1 });
    const stop = new AbortController();
    const wait = router.messageEnds(ann, { ids: [items[0]!.id], waitMs: 60_000 }, stop.signal);
    for (let asked = 0; asked < 20; asked++) {
      assert.equal(await why('q'), ['keeping_up: 20 ready, 1 leased, in 8.1/s, out 0/s.']);
    }
    stop.abort();
    await wait.catch(() => {});
  },
);

scenario(
  'a message that is held for twice the lease time names its consumer',
  async ({ queue, take, why, clock }) => {
    await queue('q', 2);
    clock.tick(600_000);
    const [held] = await take('q', 1);
    clock.tick(59_000);
    await take('q', 1);
    assert.equal(await why('q'), ['keeping_up: 0 ready, 2 leased, in 0/s, out 0/s.']);
    clock.tick(2_000);
    assert.equal(await why('q'), [`held_too_long: worker-7 has held ${held!.id} for 1m.`]);
  },
);

scenario(
  'an SQS worker may delay a retry, but not renew a short lease for ever',
  async ({ queue, why, clock, router }) => {
    await queue('q', 1);
    const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'sqs 10.0.0.1' };
    const [held] = await router.queues.receive(ann, 'q', request, signal);
    const hide = (leaseMs: number) =>
      router.queues.settle(ann, 'q', { ...nothing, extend: [{ lease: held!.lease, leaseMs }] });
    await hide(600_000);
    clock.tick(590_000);
    assert.equal(await why('q'), ['keeping_up: 0 ready, 1 leased, in 0/s, out 0/s.']);
    await hide(30_000);
    assert.match((await why('q'))[0]!, 'held_too_long');
  },
);

scenario(
  'a queue falls behind a slow consumer, and catches up when the sends end',
  async ({ queue, ack, why, clock }) => {
    await queue('q', 500);
    await ack('q', 60);
    assert.equal(await why('q'), ['falling_behind: Falling behind: in 100/s, out 12/s.']);
    clock.tick(5_000);
    await ack('q', 1);
    assert.match((await why('q'))[0]!, /^keeping_up: 439 ready/);
    clock.tick(60_000);
    await ack('q', 60);
    assert.equal(await why('q'), ['keeping_up: 379 ready, 0 leased, in 0/s, out 12/s.']);
  },
);

test('dead letters lead for an hour, also after a restart, and only readers see their error', async () => {
  const node = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  await withRuntime(async (rig) => {
    const { queue, reject, why } = tools(rig);
    await queue('q', 3);
    await reject('q', 1, 'timeout');
    assert.is((await why('q'))[0], 'dead_letters: 1 dead letter: timeout.');
    await reject('q', 2, 'card declined\n  at charge()');
    assert.equal(await why('q'), [
      'dead_letters: 3 dead letters, 2 of them with this error: card declined.',
    ]);
  }, node);
  await withRuntime(async (rig) => {
    const { why } = tools(rig);
    assert.equal(await why('q', { ...ann, scope: { pattern: '*', rights: ['publish'] } }), [
      'dead_letters: 3 dead letters.',
    ]);
    node.clock.tick(3_600_000);
    assert.equal(await why('q'), [
      'keeping_up: 0 ready, 0 leased, in 0/s, out 0/s.',
      'dead_letters: 3 dead letters, 2 of them with this error: card declined.',
    ]);
  }, node);
});

scenario('queues are sorted by trouble, searched and paged', async (rig) => {
  for (const [name, count] of Object.entries({
    'a.idle': 0,
    'b.few': 1,
    'c.many': 9,
    'd.dead': 20,
    'e.paused': 1,
  })) {
    await rig.queue(name, count, { lateAfterMs: 1 });
  }
  rig.clock.tick(10);
  await rig.queue('f.full', 1, { maxLength: 1 });
  await rig.reject('d.dead', 20);
  await rig.router.queues.pause(ann, 'e.paused', true);
  const { names, list } = rig;
  assert.is(
    await names({ sort: 'oldest', order: 'asc' }),
    'a.idle d.dead f.full b.few c.many e.paused',
  );
  const sort = 'trouble';
  assert.is(await names({ sort }), 'f.full d.dead e.paused c.many b.few a.idle');
  assert.is(
    await names({ sort, limit: 2, cursor: (await list({ sort, limit: 2 })).cursor! }),
    'e.paused c.many',
  );
  assert.equal((await list({ sort, limit: 3, part: { around: 'c.many' } })).place, {
    start: 2,
    total: 6,
  });
  assert.is(await names({ sort: 'severity' }), 'd.dead f.full b.few c.many e.paused a.idle');
  assert.is(await names({ sort, search: 'D  a !idle' }), 'd.dead e.paused');
  for (const state of ['d.dead', 'e.paused', 'f.full']) {
    assert.is(await names({ search: `is:${state.slice(2)}` }), state);
  }
  assert.is(
    await names({ search: 'no:consumers !is:dead e', order: 'desc' }),
    'e.paused b.few a.idle',
  );
  assert.is(await refusalOf(rig.list({ search: 'is:sad' })), 'invalid_search');
});

scenario(
  'healthy queues keep their positions by severity, whatever their backlog',
  async ({ queue, take, names, clock }) => {
    for (const [name, count] of Object.entries({ a: 0, b: 1, c: 3, d: 1 })) {
      await queue(name, count);
    }
    clock.tick(61_000);
    await take('b', 1);
    await take('c', 3);
    assert.is(await names({ sort: 'trouble' }), 'd c b a');
    assert.is(await names({ sort: 'severity' }), 'd a b c');
  },
);

scenario(
  'a subscription is judged and charted over all its partitions',
  async ({ router, list, names, clock }) => {
    await router.topics.create(ann, 'quiet', {});
    await router.topics.create(ann, 'shop', { partitions: 3 });
    await router.subscriptions.put(ann, 'a', { filter: 'quiet' }, {});
    await router.subscriptions.put(ann, 'b', { filter: 'shop' }, {});
    await router.subscriptions.put(ann, 'c', { filter: '#' }, { maxLength: 2 });
    await router.subscriptions.pause(ann, 'a', true);
    await router.send(ann, messages(30, shop), {});
    clock.tick(1_000);
    const { items } = await list({ sort: 'trouble', seconds: 1 }, 'subscription');
    assert.equal(
      items.map(({ why, traffic }) => `${traffic!.in} ${why![0]!.sentence}`),
      [
        '30 Full: 2 of 2 messages, so the oldest are dropped.',
        '30 No consumers, 30 waiting, oldest 1s.',
        '0 Paused: 0 ready, 0 leased, in 0/s, out 0/s.',
      ],
    );
    assert.is(await names({ search: 'is:paused' }, 'subscription'), 'a');
    assert.equal(
      (await list({ sort: 'kept', seconds: 1 }, 'topic')).items.map(({ traffic }) => traffic!.in),
      [[30], [0]],
    );
  },
);

scenario(
  'a burst is one bar, and the seconds before the leader began are unknown',
  async ({ queue, send, ack, list, clock }) => {
    const traffic = async (seconds: number) => (await list({ seconds })).items[0]!.traffic!;
    await queue('q', 7);
    clock.tick(2_000);
    await ack('q', 3);
    await send('q', 1);
    clock.tick(1_500);
    await send('q', 2);
    assert.equal(await traffic(4), {
      until: new Date(clock.now() - 500).toISOString(),
      in: [null, 7, 0, 1],
      out: [null, 0, 0, 3],
    });
    clock.tick(117_000);
    assert.equal((await traffic(120)).in.slice(0, 5), [7, 0, 1, 2, 0]);
  },
);

scenario("totals, lists and verdicts leave out other users' private things", async (rig) => {
  await rig.queue('open', 1);
  await rig.queue('wages', 9, { private: true });
  await rig.reject('wages', 2);
  await rig.ack('wages', 3);
  await rig.router.topics.create(ann, 'shop', { private: true });
  await rig.router.subscriptions.put(ann, 's', { filter: 'shop' }, {});
  await rig.router.send(ann, messages(10, shop), {});
  rig.clock.tick(1_000);
  const seenBy = async (actor: Actor) => {
    const { queues, subscriptions, messages, dead, traffic, outPerSecond } =
      await rig.totals(actor);
    return [
      queues,
      subscriptions,
      messages,
      dead,
      traffic!.in.at(-1),
      traffic!.out.at(-1),
      outPerSecond > 0,
    ];
  };
  assert.equal(await seenBy(ann), [2, 1, 15, 2, 20, 3, true]);
  assert.equal(await seenBy(bob), [1, 0, 1, 0, 1, 0, false]);
  assert.is(await rig.names({ sort: 'trouble' }, 'queue', bob), 'open');
  assert.is(await rig.names({ sort: 'trouble' }, 'subscription', bob), '');
  assert.is(await refusalOf(rig.why('wages', bob)), 'forbidden');
});

scenario(
  'a burst of dead letters is one event, and a few are none',
  async ({ queue, reject, clock, runtime }) => {
    await queue('many', 30);
    await queue('few', 9);
    for (let round = 0; round < 3; round++) {
      await reject('many', 10);
      await reject('few', 3);
      clock.tick(1_000);
    }
    for (let second = 0; second < 70; second++) {
      clock.tick(1_000);
    }
    const bursts = runtime.events.since().events.filter(({ code }) => code === 'dead_letters');
    assert.equal(
      bursts.map(({ text }) => text),
      ['30 new dead letters in the queue many.'],
    );
  },
);

scenario(
  'pages of mostly idle queues equal those of a full sort, also after changes',
  async ({ queue, send, ack, list, router, clock }) => {
    for (let n = 0; n < 150; n++) {
      await queue(`q${n}`, n % 29 === 0 ? 1 + (n % 3) : 0);
    }
    const changes = [
      async () => {},
      () => ack('q29', 9).then(() => clock.tick(200_000)),
      () => send('q29', 5),
      () => router.updateQueue(ann, 'q7', { private: true }),
      () => router.deleteQueue(ann, 'q8'),
    ];
    const parts = [
      'first',
      'last',
      ...['q0', 'q29', 'q31', 'q60', 'q99'].map((around) => ({ around })),
    ] as const;
    const queries = parts.flatMap((part) =>
      (['asc', 'desc'] as const).map((order) => ({
        sort: 'depth' as const,
        limit: 5,
        part,
        order,
      })),
    );
    for (const change of changes) {
      await change();
      for (const query of queries) {
        const pages = [await list(query, 'queue', bob), await router.listQueues(bob, query)];
        const [quick, full] = pages.map(({ items, ...page }) => [
          page,
          items.map(({ name }) => name),
        ]);
        assert.equal(quick, full);
      }
    }
  },
);

test('why reports forgotten dedup ids until their window has ended, and only for their queue', () =>
  withRuntime(async (rig) => {
    const { queue, why, names, ack } = tools(rig);
    for (const name of ['a', 'busy']) {
      await queue(name, 0);
    }
    // A small budget saves the test from sending a million messages.
    const dedupRule = { key: new Uint8Array(32), idsMax: 10 };
    for (const { log } of rig.runtime.queueRunners) {
      log.state.apply(0, { dedupRule });
    }
    const sent = messages(11, { queue: 'busy' }).map((message) => ({
      ...message,
      dedupId: message.key,
    }));
    await rig.router.send(ann, sent, {});
    await ack('busy', 11);
    const sentence = 'Too many dedup ids: they are forgotten 5m early.';
    assert.equal(
      [await why('a'), await why('busy')],
      [['keeping_up: 0 ready, 0 leased, in 0/s, out 0/s.'], [`dedup_full: ${sentence}`]],
    );
    assert.is(await names({ sort: 'trouble' }), 'busy a');
    assert.is(rig.runtime.stats.forgottenIds, 2);
    rig.clock.tick(300_000);
    assert.equal(await why('busy'), ['keeping_up: 0 ready, 0 leased, in 0/s, out 0/s.']);
  }));

test.run();
