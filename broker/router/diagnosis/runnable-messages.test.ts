import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PostponeRequest } from '../../../proto/http/search-matches.ts';
import type { GroupPart } from '../../runtime/queries/partition-query-types.ts';
import { queueStats } from '../../runtime/stats/queue-stats.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { postponementFieldsOf } from '../groups/search-match-service.ts';
import { ann, type Builds, buildsOf, metricsOf } from '../test/troubled-queue.ts';

/** Runs the body with an empty queue `q` that is late after 5 s, and whose rule covers a flood. */
const withRule = (
  conditions: Omit<PostponeRequest, 'search'>,
  body: (q: Builds, rig: RuntimeRig) => Promise<void>,
) =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', { lateAfterMs: 5_000 });
    await rig.router.queues.matches.postpone(ann, 'q', { search: 'wonka', ...conditions });
    await body(buildsOf(rig), rig);
  });

async function flood(q: Builds, { router }: RuntimeRig): Promise<void> {
  await q.send(300, 'wonka');
  await waitUntil('the flood is postponed', async () => {
    await q.pass(1);
    return (await router.getQueue(ann, 'q')).postponed === 300;
  });
}

const causesOf = async (q: Builds) => (await q.why()).map(({ cause }) => cause);
const calm = ['keeping_up', 'postponed'];

for (const [conditions, runnable] of [
  [{ whenIdle: true }, 300],
  [{ maxLeased: 2 }, 2],
  [{ rate: '1/s' }, 1],
] as const) {
  const rule = Object.keys(conditions).join();

  test(`a flood under ${rule} without workers has no consumers and is late, but is not ready`, () =>
    withRule(conditions, async (q, rig) => {
      await flood(q, rig);
      await q.pass(20_000);

      assert.equal(await causesOf(q), ['no_consumers', 'falling_behind', 'postponed']);
      assert.equal((await q.why())[0]!.facts, { ready: 0, runnable });
      assert.is((await q.incidents())[0]?.kind, 'late');

      const metrics = await metricsOf(rig);
      assert.equal([metrics.messages.ready, metrics.runnable], [0, runnable]);
      assert.equal([metrics.waitSeconds, metrics.isLate], [0, true]);
    }));

  test(`a flood under ${rule} is calm while workers run, and waits from when they leave`, () =>
    withRule(conditions, async (q, rig) => {
      await flood(q, rig);
      await q.work(20, undefined, 2);
      assert.equal(await causesOf(q), calm);
      assert.equal(await q.incidents(), []);

      await q.pass(8_000);
      assert.match((await q.why())[1]!.sentence, 'has waited 8s');
    }));
}

test('a flood under a timed rule without workers is calm', () =>
  withRule({}, async (q, rig) => {
    await flood(q, rig);
    await q.pass(20_000);

    assert.equal(await causesOf(q), calm);
    assert.is((await metricsOf(rig)).runnable, 0);
  }));

test('a new match of an old rule is not late', () =>
  withRule({ whenIdle: true }, async (q, rig) => {
    await q.pass(60_000);
    await flood(q, rig);

    assert.equal(await causesOf(q), ['no_consumers', 'postponed']);
  }));

test('a quiet queue with runnable messages gets metrics beside the busiest one', () =>
  withRule({ whenIdle: true }, async (q, rig) => {
    await flood(q, rig);
    await rig.router.createQueue(ann, 'busy', {});
    await buildsOf(rig, 'queue', 'busy').send(1_000);
    await q.pass(2_000);

    const names = (await queueStats(rig.runtime, 1, { caller: ann })).map(({ name }) => name);
    assert.equal(names, ['busy', 'q', 'private']);
  }));

test('the runnable count is left out if a partition with postponed messages does not know it', () => {
  const runnableOf = (...parts: Partial<GroupPart>[]) =>
    postponementFieldsOf(parts as GroupPart[]).runnable;

  assert.is(runnableOf({ postponed: 5, runnable: 2 }, {}), 2);
  assert.is(runnableOf({ postponed: 5, runnable: 2 }, { postponed: 1 }), undefined);
});

test.run();
