import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { MessageToSend } from '../messages/message-types.ts';
import { NodeRouter } from '../node-router.ts';
import { override } from '../test/override.ts';

const ann = { user: 'ann', admin: false };
const publisher: Actor = { ...ann, scope: { pattern: '*', rights: ['publish'] } };
const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  queue: 'q',
  key: '',
  payload: Buffer.from('1'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};
const shop = { queue: '', topic: { name: 'shop', path: '' } };

function tools({ router, runtime, clock }: RuntimeRig, kind: 'queue' | 'subscription' = 'queue') {
  const groups = kind === 'queue' ? router.queues : router.subscriptions;
  const send = (length: number, fields: Partial<MessageToSend> = {}) => {
    const to = kind === 'queue' ? {} : shop;
    const message = (n: number) => ({ ...blank, key: String(n), ...to, ...fields });
    const messages = Array.from({ length }, (_, n) => message(n));
    return router.send(ann, messages, {});
  };

  return {
    send,
    /** Sends messages, and leases them to a consumer. Returns a function that acks them. */
    async lease(consumer: string, count: number) {
      await send(count);
      const leases: string[] = [];
      while (leases.length < count) {
        const request = { max: count, waitMs: 0, leaseMs: 3_600_000, consumer };
        const taken = await groups.receive(ann, 'q', request, signal);
        leases.push(...taken.map(({ lease }) => lease));
      }
      return () => groups.settle(ann, 'q', { ...nothing, ack: leases });
    },
    /** Lets the leaders take their next reading. */
    pass() {
      clock.tick(2_000);
      for (const { machine } of runtime.queueRunners) {
        machine?.timekeeping.record(runtime.now);
      }
    },
    why: async (actor: Actor = ann) => (await router.overview.why(actor, kind, 'q'))[0]!,
  };
}

async function repeat(times: number, step: (round: number) => Promise<void>): Promise<void> {
  for (let round = 0; round < times; round++) {
    await step(round);
  }
}

const patient = { leaseMs: 3_600_000 };

test('a consumer that holds most of a growing number of leases is named, but only to readers', () =>
  withRuntime(async (rig) => {
    const { lease, pass, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', patient);
    await lease('quick-1', 3);
    await repeat(20, async () => {
      await lease('slow-1', 2);
      pass();
    });

    const numbers = '0 ready, 43 leased, in 0.8/s, out 0/s.';
    const growth = `${numbers} Leases rose in the last minute`;
    assert.is((await why()).sentence, `${growth}, and most are held by slow-1.`);
    assert.is((await why(publisher)).sentence, `${growth}.`);
    assert.not.match(JSON.stringify(await why(publisher)), 'slow-1');

    await repeat(30, async () => {
      await (await lease('quick-1', 1))();
      pass();
    });
    assert.not.match((await why()).sentence, 'rose', 'the number has stopped growing');
  }));

test('nobody is named if the consumers share the growing leases, or if the number only wavers', () =>
  withRuntime(async (rig) => {
    const { lease, pass, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', patient);
    await repeat(20, async (round) => {
      await lease(`worker-${round % 2}`, 2);
      pass();
    });
    assert.match((await why()).sentence, /^0 ready, 40 leased, in \S+ out 0\/s\.$/);

    await lease('worker-0', 100);
    await repeat(30, async () => pass());
    await repeat(12, async (round) => {
      const ack = await lease('worker-0', 1 + (round % 5));
      pass();
      assert.not.match((await why()).sentence, 'rose');
      await ack();
      pass();
    });
  }));

test("the leases of all of a subscription's partitions count together", () =>
  withRuntime(async (rig) => {
    const { lease, pass, why } = tools(rig, 'subscription');
    await rig.router.topics.create(ann, 'shop', { partitions: 3 });
    await rig.router.subscriptions.put(ann, 'q', { filter: 'shop' }, patient);
    await repeat(20, async () => {
      await lease('slow-1', 12);
      pass();
    });
    assert.match((await why()).sentence, /^0 ready, 240 leased.* most are held by slow-1\.$/);
  }));

test('a queue counts the sends that it ignores, also beside a cause', () =>
  withRuntime(async (rig) => {
    const { send, why } = tools(rig);
    rig.clock.tick(60_000);
    for (const options of [{}, { dedupUntil: 'end' }] as const) {
      const { createdAt } = await rig.router.createQueue(ann, 'q', options);
      await send(1, { dedupId: 'job' });
      assert.not('duplicates' in (await rig.router.getQueue(ann, 'q')));

      await send(77, { dedupId: 'job' });
      await rig.router.queues.pause(ann, 'q', true);
      const duplicates = { count: 77, since: new Date(createdAt).toISOString() };
      assert.equal((await rig.router.getQueue(ann, 'q')).duplicates, duplicates);
      assert.equal([(await why()).cause, (await why()).duplicates], ['paused', duplicates]);
      await rig.router.deleteQueue(ann, 'q', { ifEmpty: false });
    }
  }));

test('the retry of a stored send is no ignored duplicate', () =>
  withRuntime(async ({ router }) => {
    await router.createQueue(ann, 'q', {});
    const send = () => router.send(ann, [{ ...blank, dedupId: 'job' }], { idempotencyKey: 'k' });
    await send();
    await send();
    assert.not('duplicates' in (await router.getQueue(ann, 'q')));
  }));

test('a topic counts its duplicates, and shows no sum while a partition has not counted', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'shop', { partitions: 3 });
    await tools(rig, 'subscription').send(5, { key: 'one', dedupId: 'job' });
    assert.is((await rig.router.topics.get(ann, 'shop')).duplicates?.count, 4);

    const query = async (runner: never, asked: never) => {
      const parts = (await rig.runtime.query(runner, asked)) as { duplicates: { count: number } }[];
      return parts.map(({ duplicates, ...rest }) =>
        duplicates.count ? { ...rest, duplicates } : rest,
      );
    };
    const mixed = new NodeRouter(override(rig.runtime, { query }), 'memory');
    assert.not('duplicates' in (await mixed.topics.get(ann, 'shop')));
  }));

test.run();
