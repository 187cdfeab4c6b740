import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { ann, buildsOf } from '../test/troubled-queue.ts';

const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const rejectAll = () => ({ error: 'no licence' });

function toolsOf(rig: RuntimeRig) {
  const q = buildsOf(rig);
  const judged = async (name = 'q') =>
    (await rig.router.overview.why(ann, 'queue', name))
      .map(({ cause, severity, allowWith = '' }) => `${cause} ${severity} ${allowWith}`.trim())
      .join(', ');
  const until = (wanted: string, name = 'q') =>
    waitUntil(
      wanted,
      async () => {
        await q.pass(100);
        return (await judged(name)) === wanted;
      },
      { seen: () => judged(name) },
    );
  const listed = async () => (await rig.router.causes(ann, {})).causes.map(({ kind }) => kind);
  return { ...q, rig, judged, until, listed };
}

const scenario = (
  title: string,
  options: Partial<GroupOptions>,
  body: (q: ReturnType<typeof toolsOf>) => Promise<void>,
) =>
  test(title, () =>
    withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'morgue', {});
      await rig.router.createQueue(ann, 'q', options);
      await body(toolsOf(rig));
    }),
  );

scenario('no consumers are a harmless fact for a minute, and then a warning', {}, async (q) => {
  await q.send(3);
  await q.pass(59_000);
  assert.equal([await q.judged(), await q.listed()], ['no_consumers fine', []]);

  await q.pass(2_000);
  assert.is(await q.judged(), 'no_consumers warning --late-after 1h');
  assert.equal(await q.listed(), ['no_consumers']);
});

scenario(
  'the time without workers is no part of their rate',
  { lateAfterMs: 3_600_000 },
  async (q) => {
    await q.work(5);
    await q.send(2_000);
    for (let step = 0; step < 120; step++) {
      await q.pass(10_000);
    }
    assert.is(await q.judged(), 'no_consumers fine');

    for (let second = 0; second < 15; second++) {
      await q.work(1);
      assert.is(await q.judged(), 'keeping_up fine');
    }
  },
);

scenario(
  'a blocked key is late, although its retries look like work and nothing arrives',
  { ordered: 'key', maxAttempts: 100, allowFailuresPercent: 100 },
  async ({ rig, pass, judged }) => {
    const { queues } = rig.router;
    await buildsOf(rig, 'queue', 'q', { queue: 'q', key: 'k' }).send(3);
    for (let attempt = 0; attempt < 7; attempt++) {
      const [job] = await queues.receive(
        ann,
        'q',
        { max: 1, waitMs: 0, consumer: 'w', leaseMs: 30_000 },
        signal,
      );
      await pass(10_000);
      if (attempt < 6) {
        await queues.settle(ann, 'q', {
          ...nothing,
          nack: [{ lease: job!.lease, delayMs: 0, error: 'x' }],
        });
      }
    }
    assert.match(await judged(), /^blocked_key warning/);
  },
);

scenario('a long job is no trouble within a chosen wait', { lateAfterMs: 600_000 }, async (q) => {
  await q.work(1, () => 'hold');
  await q.pass(590_000);
  assert.is(await q.judged(), 'held_too_long fine');
  await q.pass(20_000);
  assert.is(await q.judged(), 'held_too_long warning --late-after 1h');
});

const brief = { ttlMs: 30_000, lateAfterMs: 0 };

scenario('messages warn before they expire, and for a minute afterwards', brief, async (q) => {
  await q.send(10);
  await q.pass(20_000);
  assert.equal(await q.listed(), []);
  await q.pass(5_000);
  assert.is(await q.judged(), 'expiring warning --allow-failures 100%, no_consumers fine');

  await q.pass(6_000);
  await q.until('messages_lost warning --allow-failures 100%');
  assert.equal(await q.listed(), ['messages_lost']);
  await q.pass(60_000);
  assert.is(await q.judged(), 'keeping_up fine, messages_lost fine');
});

scenario('a message with its own time to live warns too', { lateAfterMs: 0 }, async (q) => {
  const expiresAt = q.rig.clock.now() + 30_000;
  await buildsOf(q.rig, 'queue', 'q', { queue: 'q', expiresAt, ttlMs: 30_000 }).send(1);
  await q.pass(25_000);
  assert.equal(await q.listed(), ['expiring']);
});

for (const [allowFailuresPercent, causes] of [
  [5, ['expiring']],
  [100, []],
] as const) {
  scenario(
    `a backlog that will expire whole counts against a share of ${allowFailuresPercent} %`,
    { ...brief, allowFailuresPercent },
    async (q) => {
      await q.work(30);
      await q.send(50);
      await q.pass(25_000);
      assert.equal(await q.listed(), causes);
    },
  );
}

scenario(
  'messages that expire into dead letters count against the share',
  { ...brief, expiredTo: 'dead', allowFailuresPercent: 5 },
  async (q) => {
    await q.work(30);
    await q.send(50);
    await q.pass(31_000);
    await q.until('dead_letters failure --allow-failures 75%');
  },
);

scenario(
  'dead letters that reach their age limit are no loss',
  { deadTtlMs: 10_000 },
  async (q) => {
    await q.work(1, rejectAll);
    await q.pass(11_000);
    await waitUntil('they have expired', async () => {
      await q.pass(100);
      return (await q.judged()).includes('messages_lost');
    });
    assert.is(await q.judged(), 'keeping_up fine, messages_lost fine');
  },
);

scenario('a dead-letter queue without consumers is not late', { deadTo: 'morgue' }, async (q) => {
  await q.work(1, rejectAll);
  await q.until('keeping_up fine, dead_letters_wait fine', 'morgue');
  await q.pass(120_000);
  assert.equal(await q.rig.router.overview.incidents(ann, 'queue', 'morgue'), []);
});

scenario(
  'no share allows a queue to refuse messages',
  { maxLength: 1, allowFailuresPercent: 100 },
  async (q) => {
    await q.send(1);
    assert.is(await q.judged(), 'full failure, no_consumers fine');
  },
);

for (const [seconds, severity] of [
  [1, 'fine'],
  [10, 'failure'],
] as const) {
  test(`the dead letters of ${seconds} s keep the severity ${severity} across a restart`, async () => {
    const kept = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
    const check = async (rig: RuntimeRig) =>
      assert.match(await toolsOf(rig).judged(), `dead_letters ${severity}`);

    await withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'q', { allowFailuresPercent: 5 });
      await buildsOf(rig).work(30);
      await buildsOf(rig).work(seconds, rejectAll);
      await check(rig);
    }, kept);
    await withRuntime(check, kept);
  });
}

test.run();
