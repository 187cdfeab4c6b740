// Every pair of limits, with each as the tighter one. A tight limit allows about two jobs per
// second, and a loose one about six. The test lifts the limit that `why` names first, and counts
// the acks.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { adviceOf } from '../../../proto/shared/diagnosis/advice.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { type ConsumerKind, type LimitedQueue, limitedQueue } from '../test/limited-queue.ts';
import { ann } from '../test/troubled-queue.ts';

interface Setting {
  options?: Partial<GroupOptions>;
  workers?: number;
  keys?: number;
  /** `one key` is a tenant with a single job. */
  held?: 'queue' | 'all keys' | 'one key';
}

const keysFrom = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}${index}`);

const update = (rig: RuntimeRig, options: Partial<GroupOptions>) =>
  rig.router.updateQueue(ann, 'q', options);

const byKey = { maxHoldMs: 600_000, fairBy: 'key' } as const;

const limits: Record<
  string,
  { tight: Setting[]; loose: Setting; lift(q: LimitedQueue, rig: RuntimeRig): unknown }
> = {
  rate: {
    tight: [{ options: { rate: '2/s' } }],
    loose: { options: { rate: '6/s' } },
    lift: (_, rig) => update(rig, { rate: '100/s' }),
  },
  ratePerKey: {
    tight: [{ options: { ratePerKey: '1/2s', fairBy: 'key' }, keys: 4 }],
    loose: { options: { ratePerKey: '6/s', fairBy: 'key' } },
    lift: (_, rig) => update(rig, { ratePerKey: '100/s' }),
  },
  maxLeased: {
    tight: [{ options: { maxLeased: 2 } }],
    loose: { options: { maxLeased: 6 } },
    lift: (_, rig) => update(rig, { maxLeased: 100 }),
  },
  maxLeasedPerKey: {
    tight: [{ options: { maxLeasedPerKey: 1, fairBy: 'key' }, keys: 2 }],
    loose: { options: { maxLeasedPerKey: 1, fairBy: 'key' }, keys: 6 },
    lift: (_, rig) => update(rig, { maxLeasedPerKey: 100 }),
  },
  keyOrder: {
    tight: [{ options: { ordered: 'key' }, keys: 2 }],
    loose: { options: { ordered: 'key' }, keys: 6 },
    lift: (q) => q.send(keysFrom('new', 20), 3),
  },
  hold: {
    tight: [
      { options: { maxHoldMs: 600_000 }, held: 'queue' },
      { options: byKey, held: 'all keys' },
    ],
    loose: { options: byKey, held: 'one key' },
    lift: (_, rig) => rig.router.queues.pause(ann, 'q', false),
  },
  workers: {
    tight: [{ workers: 2 }],
    loose: { workers: 6 },
    lift: (q) => q.addWorkers(10),
  },
};

const limitOfCause: Record<string, string> = {
  rate_limited: 'rate',
  key_rate_limited: 'ratePerKey',
  key_at_limit: 'maxLeasedPerKey',
  on_hold: 'hold',
};

const namedBy = ([first]: readonly Reason[]): string =>
  limitOfCause[first!.cause] ?? String(first!.facts.limit ?? first!.cause);

/** Fills a queue with 240 jobs, and starts its workers. */
async function start(rig: RuntimeRig, kind: ConsumerKind, setting: Setting) {
  const { options, workers = 12, keys = 20, held } = setting;
  await rig.router.createQueue(ann, 'q', { lateAfterMs: 2_000, ...options });
  const q = limitedQueue(rig, kind);

  if (held === 'one key') {
    await q.send(['acme'], 1);
    await q.hold('key');
  }
  await q.send(keysFrom('tenant', keys), 240 / keys);
  for (let count = held === 'all keys' ? keys : 0; count > 0; count--) {
    await q.hold('key');
  }
  if (held === 'queue') {
    await q.hold('queue');
  }

  // A rate has counted the nacked jobs.
  await q.work(1_000);
  q.addWorkers(workers);
  return q;
}

function scenario(
  title: string,
  kind: ConsumerKind,
  setting: Setting,
  body: (q: LimitedQueue, rig: RuntimeRig) => Promise<void>,
) {
  test(`${title}, with ${kind} consumers`, () =>
    withRuntime(async (rig) => {
      const q = await start(rig, kind, setting);
      await body(q, rig).finally(q.stop);
    }));
}

function pair(kind: ConsumerKind, tighter: string, tight: Setting, looser: string) {
  const { loose } = limits[looser]!;
  const setting = { ...loose, ...tight, options: { ...loose.options, ...tight.options } };
  if (tight.held === 'all keys') {
    setting.keys = 6;
    // The nacked jobs must fit into one period of a rate.
    setting.options.rate &&= '7/s';
  }

  // An ordered key never has a second lease, so its own limit cannot be the tighter one.
  const wanted = tighter === 'maxLeasedPerKey' && looser === 'keyOrder' ? looser : tighter;
  const scope = tight.held ? ` of ${tight.held}` : '';
  const title = `why names ${wanted} under a tight ${tighter}${scope} and a loose ${looser}`;

  scenario(title, kind, setting, async (q, rig) => {
    await q.work(3_000);
    const named = new Set<string>();
    const before = await q.work(3_000, async () => void named.add(namedBy(await q.why())));
    assert.equal([...named], [wanted]);

    await limits[wanted]!.lift(q, rig);
    await q.work(1_500);
    const after = await q.work(3_000);
    assert.ok(after >= Math.max(6, 1.5 * before), `${before} acks before, and ${after} after`);
  });
}

for (const kind of ['waiting', 'polling'] as const) {
  for (const [tighter, { tight }] of Object.entries(limits)) {
    for (const looser of Object.keys(limits).filter((name) => name !== tighter)) {
      for (const setting of tight) {
        pair(kind, tighter, setting, looser);
      }
    }
  }

  scenario(
    'a rate is named although maxLeased is reached most of the time',
    kind,
    { options: { rate: '7/5s', maxLeased: 2 } },
    async (q) => {
      await q.work(6_000);
      await q.work(10_000, async () => assert.is(namedBy(await q.why()), 'rate'));
    },
  );

  scenario(
    'a rate so low that acks are rare is not taken for missing consumers',
    kind,
    { options: { rate: '1/m' } },
    async (q) => {
      await q.work(15_000);
      assert.equal((await q.why()).map(({ cause }) => cause).join(), 'rate_limited');
    },
  );

  scenario(
    'a limit that was lifted is no longer named',
    kind,
    { options: { maxLeased: 2 }, workers: 4 },
    async (q, rig) => {
      await q.work(4_000);
      await update(rig, { maxLeased: 5 });
      await q.work(1_000, async () => assert.is(namedBy(await q.why()), 'workers'));
    },
  );
}

scenario(
  'the advice for maxLeased raises that limit',
  'waiting',
  { options: { maxLeased: 2, maxLeasedPerKey: 1, fairBy: 'key' } },
  async (q) => {
    await q.work(4_000);
    const reasons = await q.why();

    assert.match(reasons[0]!.sentence, /^Late: .*, limited to 2 at once by --max-leased\.$/);
    const { repair } = adviceOf(reasons[0]!, { noun: 'queue', name: 'q' });
    assert.equal(repair?.command, ['queue', 'update', 'q', '--max-leased', '4']);
  },
);

scenario(
  'a held key counts only its own messages, and comes after the limit of the others',
  'waiting',
  { options: { ...byKey, rate: '1/s' }, held: 'one key' },
  async (q, rig) => {
    await q.send(['acme'], 2);
    await q.work(4_000);

    const { causes } = await rig.router.causes(ann, {});
    assert.equal(causes.map(({ kind }) => kind).join(), 'rate_limited,on_hold');
    assert.is(causes[1]!.messages, 3);
  },
);

scenario(
  'the record of an incident does not blame a held key for the backlog of the others',
  'waiting',
  { options: byKey, workers: 2, held: 'one key' },
  async (q, rig) => {
    await q.work(12_000);

    const [incident] = await rig.router.overview.incidents(ann, 'queue', 'q');
    assert.match(incident!.sentence, /^Late/);
    assert.not.match(incident!.sentence, 'hold');
  },
);

scenario(
  'within the allowed wait, the limit of a backlog still comes before a held key',
  'waiting',
  { options: { ...byKey, maxLeased: 2, lateAfterMs: 3_600_000 }, held: 'one key' },
  async (q) => {
    await q.work(4_000);
    const reasons = await q.why();

    assert.equal(reasons.map(({ cause }) => cause).join(), 'keeping_up,on_hold');
    assert.is(namedBy(reasons), 'maxLeased');
  },
);

test.run();
