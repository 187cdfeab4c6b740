import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { GroupCalls } from '../groups/group-types.ts';

const ann = { user: 'ann', admin: false };
const never = new AbortController().signal;
const wish = { sort: 'name', order: 'asc', limit: 10, oldest: true } as const;

type Step =
  'publish' | 'schedule' | 'receive' | 'ack' | 'nack' | 'reject' | 'redrive' | 'purge' | 'pass';
const steps = fc.array(
  fc.constantFrom<Step>(
    'publish',
    'publish',
    'schedule',
    'receive',
    'ack',
    'nack',
    'reject',
    'redrive',
    'purge',
    'pass',
  ),
  { minLength: 10, maxLength: 40 },
);

/** The `oldestAt` that lists report for the queue and the subscription. */
async function oldestTimes({ router }: RuntimeRig): Promise<(number | undefined)[]> {
  const { items: queues } = await router.listQueues(ann, wish);
  const { items: subscriptions } = await router.subscriptions.list(ann, wish);
  return [...queues, ...subscriptions].map(({ oldestAt }) => oldestAt);
}

/** Finds the oldest unsettled message by browsing all of them. */
async function oldestOf(calls: GroupCalls, name: string): Promise<number | undefined> {
  const pages = await Promise.all(
    (['ready', 'leased', 'scheduled'] as const).map((state) =>
      calls.browse(ann, name, { state, limit: 500 }),
    ),
  );
  const times = pages.flatMap(({ items }) => items.map(({ publishedAt }) => publishedAt));
  return times.length === 0 ? undefined : Math.min(...times);
}

async function publish({ clock, router }: RuntimeRig, delayMs: number): Promise<void> {
  const dueAt = delayMs === 0 ? 0 : clock.now() + delayMs;
  const more = {
    contentType: 'text/plain',
    headers: [],
    key: '',
    sequence: undefined,
    payload: Buffer.from('x'),
    dueAt,
  };
  const topic = { name: 'news', path: String(clock.now()) };
  await router.send(
    ann,
    [
      { ...more, queue: 'orders' },
      { ...more, queue: '', topic },
    ],
    {},
  );
}

async function take(rig: RuntimeRig, step: Step, leases: Map<GroupCalls, string[]>): Promise<void> {
  const { clock, router } = rig;
  if (step === 'pass') {
    clock.tick(3_000);
  }
  if (step === 'publish') {
    await publish(rig, 0);
  }
  if (step === 'schedule') {
    await publish(rig, 5_000);
  }
  for (const [calls, name] of [
    [router.queues, 'orders'],
    [router.subscriptions, 'all'],
  ] as const) {
    const held = leases.get(calls) ?? [];
    const settle = { ack: [], nack: [], reject: [], extend: [], release: [] };
    const lease = held.at(-1)!;
    if (step === 'receive') {
      const got = await calls.receive(
        ann,
        name,
        { max: 1, waitMs: 0, leaseMs: 3_600_000, consumer: 'c' },
        never,
      );
      leases.set(calls, [...held, ...got.map((delivery) => delivery.lease)]);
    } else if (step === 'redrive') {
      await calls.redrive(ann, name, undefined);
    } else if (step === 'purge') {
      await calls.purge(ann, name, 'waiting');
    } else if (lease !== undefined && (step === 'ack' || step === 'nack' || step === 'reject')) {
      const each = {
        ack: [lease],
        nack: [{ lease, delayMs: 0, error: '' }],
        reject: [{ lease, reason: '' }],
      };
      await calls.settle(ann, name, { ...settle, [step]: each[step] });
      leases.set(calls, held.slice(0, -1));
    }
  }
  clock.tick(10);
}

test('a list with `oldest` reports the oldest message, however earlier ones ended', async () =>
  await fc.assert(
    fc.property(steps, (taken) =>
      withRuntime(async (rig) => {
        const { router } = rig;
        await router.createQueue(ann, 'orders', {});
        await router.topics.create(ann, 'news', { partitions: 2 });
        await router.subscriptions.put(ann, 'all', { filter: 'news/#' }, {});
        const leases = new Map<GroupCalls, string[]>();
        for (const step of taken) {
          await take(rig, step, leases);
          const expected = [
            await oldestOf(router.queues, 'orders'),
            await oldestOf(router.subscriptions, 'all'),
          ];
          assert.equal(await oldestTimes(rig), expected, step);
        }
      }),
    ),
    { numRuns: 30 },
  ));

test('a list without `oldest` reads no message', () =>
  withRuntime(async ({ router }) => {
    await router.createQueue(ann, 'orders', {});
    const { items } = await router.listQueues(ann, { ...wish, oldest: false });
    assert.not.ok('oldestAt' in items[0]!);
  }));

test.run();
