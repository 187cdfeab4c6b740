import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, buildsOf, metricsOf, withQueue } from '../test/troubled-queue.ts';

const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };

function toolsOf(rig: RuntimeRig, kind: 'queue' | 'subscription' = 'queue', to?: object) {
  const { router } = rig;
  const q = buildsOf(rig, kind, 'q', to);
  const groups = kind === 'queue' ? router.queues : router.subscriptions;
  const take = (consumer: string, leaseMs = 30_000) =>
    groups.receive(ann, 'q', { max: 100, waitMs: 0, leaseMs, consumer }, signal);
  const settle = (ends: object) => groups.settle(ann, 'q', { ...nothing, ...ends });

  /** Lets a worker run all ready jobs. With an error it fails them, and they are ready again. */
  async function run(worker: string, error?: string): Promise<void> {
    const leases = (await take(worker)).map(({ lease }) => lease);
    const nack = leases.map((lease) => ({ lease, error, delayMs: 0 }));
    await settle(error ? { nack } : { ack: leases });
  }

  /** Runs one job every two seconds. The last worker fails each, and the first repeats it. */
  async function work(jobs: number, workers = 3, errorOf = (_job: number) => 'EROFS') {
    for (let job = 1; job <= jobs; job++) {
      await q.send(1);
      if (job % workers === 0) {
        await run(`web-${workers}`, errorOf(job));
      }
      await run(`web-${job % workers || 1}`);
      await q.pass(2_000);
    }
  }

  /** Fails ten jobs at once. Their retries succeed. */
  async function burst(): Promise<void> {
    await q.send(10);
    await run('web-1', 'EROFS');
    await run('web-1');
  }

  const listed = async () =>
    (await router.causes(ann, {})).causes.map(({ title, severity }) => `${title} ${severity}`);

  /** The troubles according to `queue why`, `chasqui why` and the metrics. */
  async function troubles() {
    const reasons = (await q.why({ compare: false })).filter(({ severity }) => severity !== 'fine');
    const { causes = [] } = await metricsOf(rig);
    return [reasons.map(({ cause }) => cause), await listed(), causes];
  }

  return { ...q, rig, take, settle, run, work, burst, listed, troubles };
}

const failing = [['failing'], ['EROFS failure'], ['failing']];
const healthy = [[], [], []];

const scenario = (
  title: string,
  options: Partial<GroupOptions>,
  body: (q: ReturnType<typeof toolsOf>) => Promise<void>,
) =>
  test(title, () =>
    withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'q', options);
      await body(toolsOf(rig));
    }),
  );

scenario('a steady failure shows in every check, although no message waits', {}, async (q) => {
  await q.work(30);
  for (let check = 0; check < 15; check++) {
    await q.work(3);
    assert.equal(await q.troubles(), failing);
  }

  const [reason] = await q.why();
  assert.is(reason!.sentence, 'Failing: EROFS. 25% of recent attempts failed.');
  assert.is(reason!.causes![0]!.workers[0]!.name, 'web-3');

  const incidents = (await q.incidents()).map(({ summary, until }) => [summary, until]);
  assert.equal(incidents, [['EROFS, on web-3', undefined]]);
});

scenario('an empty queue that fails comes first in a list sorted by trouble', {}, async (q) => {
  const { router } = q.rig;
  await router.createQueue(ann, 'busy', {});
  await buildsOf(q.rig, 'queue', 'busy').send(3);
  await q.burst();

  for (const sort of ['trouble', 'severity'] as const) {
    const { items } = await router.listQueues(ann, { sort, limit: 10 });
    assert.is(items[0]!.name, 'q');
  }
});

scenario(
  'a burst ends a minute after its last failure, and its record has the error',
  {},
  async (q) => {
    await q.burst();
    await q.pass(55_000);
    assert.equal(await q.troubles(), failing);

    await q.pass(5_000);
    assert.equal(await q.troubles(), healthy);
    const [incident] = await q.incidents();
    assert.equal([incident!.summary, Boolean(incident!.until)], ['EROFS', true]);
  },
);

scenario('a burst lasts while one of its messages waits', {}, async (q) => {
  await q.send(10);
  await q.run('web-1', 'EROFS');
  await q.take('web-1', 600_000);
  await q.pass(120_000);
  assert.ok((await q.listed()).includes('EROFS failure'));
});

scenario('one failure in a quiet queue is no trouble', {}, async (q) => {
  await q.work(3);
  assert.equal(await q.troubles(), healthy);
});

scenario('--allow-failures covers a steady failure', { allowFailuresPercent: 50 }, async (q) => {
  await q.work(30);
  assert.equal(await q.troubles(), healthy);
});

scenario('rejected jobs are dead letters, and no second cause', {}, async (q) => {
  await q.send(10);
  const reject = (await q.take('web-1')).map(({ lease }) => ({ lease, reason: 'EROFS' }));
  await q.settle({ reject });
  await q.pass(5_000);
  assert.equal(await q.troubles(), [['dead_letters'], ['EROFS failure'], ['dead_letters']]);
});

scenario('nacks that ask for a hold are no failures', { maxHoldMs: 60_000 }, async (q) => {
  await q.send(10);
  const failure = { delayMs: 1_000, error: 'HTTP 429', temporary: true, hold: 'queue' };
  await q.settle({ nack: (await q.take('web-1')).map(({ lease }) => ({ lease, ...failure })) });
  await q.pass(2_000);
  await q.run('web-1');
  await q.pass(5_000);
  assert.equal(await q.troubles(), healthy);
});

scenario('errors that take turns are all listed', {}, async (q) => {
  await q.work(30, 3, (job) => (job % 2 ? 'EROFS' : 'ENOSPC'));
  assert.equal(await q.listed(), ['ENOSPC failure', 'EROFS failure']);
});

scenario('an old dead letter does not hide a steady failure with its error', {}, async (q) => {
  await q.send(1);
  await q.settle({ reject: [{ lease: (await q.take('web-1'))[0]!.lease, reason: 'EROFS' }] });
  await q.pass(7_200_000);
  await q.work(30);
  assert.equal(await q.troubles(), failing);
});

scenario('an unhealthy worker among many is listed, although few attempts fail', {}, async (q) => {
  await q.work(120, 12);
  assert.equal(await q.troubles(), [[], ['EROFS failure'], []]);
});

scenario('a healthy queue is not listed under the error of a failing one', {}, async (q) => {
  const { router } = q.rig;
  await router.createQueue(ann, 'other', {});
  await buildsOf(q.rig, 'queue', 'other').send(10);
  const request = { max: 10, waitMs: 0, leaseMs: 30_000, consumer: 'web-1' };
  const taken = await router.queues.receive(ann, 'other', request, signal);
  const nack = taken.map(({ lease }) => ({ lease, error: 'EROFS', delayMs: 0 }));
  await router.queues.settle(ann, 'other', { ...nothing, nack });
  await q.work(3);

  const [cause] = (await router.causes(ann, {})).causes;
  assert.equal([cause!.queues, cause!.affected[0]!.name], [1, 'other']);
});

test('the list judges a subscription by the attempts of all its partitions', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'shop', { partitions: 3 });
    await rig.router.subscriptions.put(ann, 'q', { filter: 'shop' }, {});
    const withKey = (key: string) =>
      toolsOf(rig, 'subscription', { topic: { name: 'shop', path: '' }, key });
    const q = withKey('acme');
    for (let tenant = 0; tenant < 30; tenant++) {
      await withKey(`tenant-${tenant}`).send(5);
      await q.run('web-1');
    }

    await q.burst();
    assert.equal([(await q.why())[0]!.cause, await q.listed()], ['keeping_up', []]);

    await q.burst();
    await q.burst();
    await q.burst();
    assert.equal([(await q.why())[0]!.cause, await q.listed()], ['failing', ['EROFS failure']]);
  }));

test('a new leader continues a steady failure from the first failure that it sees', () =>
  withQueue(
    (_, rig) => toolsOf(rig).work(30),
    async (_, rig) => {
      const q = toolsOf(rig);
      await q.pass(20_000);
      assert.equal((await metricsOf(rig)).causes, ['failing']);

      for (let check = 0; check < 6; check++) {
        await q.work(3);
        assert.equal(await q.troubles(), failing);
        await q.pass(20_000);
      }
      assert.is((await q.incidents()).length, 1);
    },
  ));

test('a new leader ends a failure of which it sees nothing for a minute', () =>
  withQueue(
    (_, rig) => toolsOf(rig).work(30),
    async (_, rig) => {
      const q = toolsOf(rig);
      await q.pass(60_000);
      assert.equal(await q.troubles(), healthy);

      await q.work(3);
      assert.equal(await q.troubles(), healthy);
    },
  ));

test.run();
