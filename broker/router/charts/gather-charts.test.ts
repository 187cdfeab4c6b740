import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { MessageToSend } from '../messages/message-types.ts';

const ann = { user: 'ann', admin: false };
const bob = { user: 'bob', admin: false };
const admin = { user: 'root', admin: true };
const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  payload: Buffer.from('x'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};
const q = { kind: 'queue', name: 'q' } as const;
const shop = { kind: 'topic', name: 'shop' } as const;

function tools({ router }: RuntimeRig) {
  const leases = async (max: number) =>
    (
      await router.queues.receive(
        ann,
        'q',
        { max, waitMs: 0, leaseMs: 1_000, consumer: 'w' },
        signal,
      )
    ).map(({ lease }) => lease);
  return {
    leases,
    send: (count: number, to: Partial<MessageToSend> = { queue: 'q' }) =>
      router.send(
        ann,
        Array.from({ length: count }, (_, n) => ({ ...blank, queue: '', key: `${n}`, ...to })),
        {},
      ),
    ack: async (max: number) =>
      router.queues.settle(ann, 'q', { ...nothing, ack: await leases(max) }),
    async fail(...errors: string[]) {
      const nack = (await leases(errors.length)).map((lease, n) => ({
        lease,
        delayMs: 0,
        error: errors[n]!,
      }));
      await router.queues.settle(ann, 'q', { ...nothing, nack });
    },
    /** The last seconds, each as backlog/in/done/failed. */
    async last(seconds: number, actor: Actor, of?: Parameters<typeof router.overview.history>[2]) {
      const { backlog, done, failed, in: sent } = await router.overview.history(actor, {}, of);
      return backlog
        .map((live, step) => [live, sent[step], done[step], failed[step]].join('/'))
        .slice(-seconds)
        .join(' ');
    },
  };
}

const scenario = (
  title: string,
  body: (rig: RuntimeRig & ReturnType<typeof tools>) => Promise<void>,
) => test(title, () => withRuntime((rig) => body({ ...rig, ...tools(rig) })));

scenario(
  'a history has the counts of each second, and markers of failures, pauses and purges',
  async (rig) => {
    const { router, clock } = rig;
    await router.createQueue(ann, 'q', {});
    await rig.send(5);
    clock.tick(1_000);
    await rig.ack(2);
    await rig.fail('down');
    await router.queues.pause(ann, 'q', true);
    clock.tick(2_000);
    await router.queues.purge(ann, 'q', 'waiting');
    clock.tick(1_000);
    for (const group of [q, undefined]) {
      assert.is(await rig.last(5, ann, group), '/// 5/5/0/0 3/0/2/1 3/0/0/0 0/0/0/0');
    }
    const { marks } = await router.overview.history(ann, { span: '1d' });
    assert.equal(
      marks.map(({ name, what }) => `${name} ${what}`),
      ['q failing', 'q paused', 'q purged'],
    );
    clock.tick(200_000);
    assert.equal((await router.overview.history(ann, {}, q)).marks, []);
  },
);

scenario(
  'errors that differ only in numbers are one cause, and only readers get them',
  async (rig) => {
    await rig.router.createQueue(ann, 'q', { maxAttempts: 20 });
    await rig.send(6);
    await rig.fail(
      'order 17 is unknown',
      'order a9-f3 is unknown',
      'order 4 is unknown\n at x',
      'HTTP 500',
      'HTTP 500',
      'HTTP 404',
    );
    const errors = async (actor: Actor) =>
      (await rig.router.overview.history(actor, {}, q)).errors.map(
        ({ count, error }) => `${count} ${error}`,
      );
    assert.equal(await errors(ann), ['3 order # is unknown', '2 HTTP 500', '1 HTTP 404']);
    assert.equal(await errors({ ...ann, scope: { pattern: '*', rights: ['publish'] } }), []);
    for (const word of 'abcdefgh') {
      await rig.fail(word);
    }
    assert.equal((await errors(ann)).slice(0, 2), ['3 order # is unknown', '2 HTTP 500']);
    assert.is((await errors(ann)).length, 5);
  },
);

scenario(
  'a lease that runs out at the last try is described in words',
  async ({ router, clock, send, leases }) => {
    await router.createQueue(ann, 'q', { maxAttempts: 1 });
    await send(1);
    await leases(1);
    clock.tick(2_000);
    // The send gets its response after the expiry is committed.
    await send(1);
    assert.is(
      (await router.overview.why(ann, 'queue', 'q'))[0]!.sentence,
      '1 dead letter: the lease ran out.',
    );
    assert.is((await router.overview.history(ann, {}, q)).errors[0]!.error, 'the lease ran out');
  },
);

scenario(
  'the sums leave out private things, also after their deletion, and partly granted topics',
  async (rig) => {
    const { router, last } = rig;
    await router.createQueue(ann, 'q', { private: true });
    await router.topics.create(ann, 'shop', { private: true, partitions: 3 });
    await router.subscriptions.put(ann, 's', { filter: 'shop/#' }, {});
    await router.queues.pause(ann, 'q', true);
    await rig.send(2);
    await rig.send(10, { topic: { name: 'shop', path: 'a' } });
    rig.clock.tick(1_000);
    const granted = (pattern: string): Actor => ({
      ...bob,
      grants: [{ pattern, rights: ['consume'] }],
    });
    assert.is(await last(1, ann, { kind: 'subscription', name: 's' }), '10/10/0/0');
    assert.is(await last(1, ann), '12/12/0/0');
    assert.is(await last(1, granted('shop/#')), '0/10/0/0');
    assert.is(await last(1, granted('shop/#'), shop), '0/10/0/0');
    assert.is(await last(1, granted('shop/bob/#')), '0/0/0/0');
    assert.is(await refusalOf(last(1, granted('shop/bob/#'), shop)), 'forbidden');
    assert.is(await refusalOf(last(1, bob, q)), 'forbidden');
    assert.equal((await router.overview.history(bob, {})).marks, []);
    await router.deleteQueue(ann, 'q');
    await router.subscriptions.delete(ann, 's');
    await router.topics.delete(ann, 'shop');
    rig.clock.tick(1_000);
    assert.is(await last(2, bob), '0/0/0/0 0/0/0/0');
    assert.is(await last(2, admin), '12/12/0/0 0/0/0/0');
  },
);

scenario(
  'a queue reports the median and p99 of the time from send to ack, and forgets old acks',
  async (rig) => {
    const times = async () => (await rig.router.getQueue(ann, 'q')).sendToAck;
    await rig.router.createQueue(ann, 'q', {});
    await rig.send(100);
    assert.is(await times(), undefined);
    rig.clock.tick(64);
    await rig.ack(96);
    rig.clock.tick(2_000);
    await rig.ack(4);
    assert.equal(await times(), { medianMs: 64, p99Ms: 2_000 });
    rig.clock.tick(600_000);
    await rig.send(1);
    rig.clock.tick(8);
    await rig.ack(1);
    assert.equal(await times(), { medianMs: 8, p99Ms: 8 });
    rig.clock.tick(3_600_000);
    assert.is(await times(), undefined);
  },
);

test.run();
