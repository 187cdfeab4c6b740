import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RuntimeRig } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { ann, buildsOf, flood, metricsOf, withQueue } from '../test/troubled-queue.ts';
import { troubledNamedMax } from './unhealthy-group-metrics.ts';

async function troubleOf(rig: RuntimeRig) {
  const { isLate, causes } = await metricsOf(rig);
  return [isLate, ...causes!];
}

/** Runs `before` ahead of each query of one type. */
function intercept({ runtime }: RuntimeRig, type: string, before: () => unknown) {
  const { query } = runtime;
  runtime.query = async (runner, asked, signal) => {
    if (asked.type === type && signal) {
      await before();
    }
    return query.call(runtime, runner, asked, signal) as never;
  };
}

test('lateness is unknown before the first survey, and then follows the verdict', () =>
  withQueue(async (q, rig) => {
    await q.send(3);
    assert.equal(await troubleOf(rig), [undefined]);
    await q.pass(5_000);
    assert.equal(await troubleOf(rig), [false]);
    await q.pass(60_000);
    assert.equal(await troubleOf(rig), [true, 'no_consumers']);

    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 7_200_000 });
    await q.pass(5_000);
    assert.equal(await troubleOf(rig), [false]);
    assert.ok((await q.incidents())[0]!.until);
  }));

test('trouble that is no incident has its cause too', () =>
  withQueue(async (q, rig) => {
    await q.work(1, (project) => (project === 'p7' ? { error: 'no licence' } : 'ack'));
    await rig.router.updateQueue(ann, 'q', { maxLength: 2 });
    await q.send(2);
    await q.pass(5_000);
    assert.equal(await troubleOf(rig), [false, 'full', 'dead_letters']);
  }));

test('a queue is late although its record cannot be stored, and the record keeps the beginning', () =>
  withQueue(async (q, rig) => {
    const notifyAll = (areEnough: boolean) =>
      rig.runtime.queueRunners.map((runner) => runner.notify({ type: 'replicas', areEnough }));
    const sentAt = rig.runtime.now;
    await q.send(1);
    notifyAll(false);
    await q.pass(65_000);
    assert.equal(await troubleOf(rig), [true, 'not_enough_copies', 'no_consumers']);

    notifyAll(true);
    await q.pass(600_000);
    assert.is(Date.parse((await q.incidents())[0]!.since), sentAt + 60_000);
  }));

test('a queue turns late while the store is unavailable, and the survey counts as incomplete', () =>
  withQueue(async (q, rig) => {
    await q.send(1);
    await q.pass(5_000);
    Object.assign(rig.storage, { outage: 'connection refused' });
    await q.pass(5_000);
    assert.is((await metricsOf(rig)).isLate, undefined);
    await q.pass(60_000);
    assert.equal([(await metricsOf(rig)).isLate, rig.router.examiner.surveyAgeMs], [true, 65_000]);
    Object.assign(rig.storage, { outage: undefined });
  }));

test('a restart does not interrupt the metrics of a late queue', () =>
  withQueue(
    (q) => flood(q),
    async (q, rig) => {
      assert.equal(await troubleOf(rig), [true, 'falling_behind']);
      await q.pass(10_000);
      for (let second = 0; second < 70; second++) {
        assert.equal(await troubleOf(rig), [true, 'falling_behind']);
        await q.work(1);
      }
    },
  ));

test('a survey that fails keeps the trouble, is counted, and is logged once without its text', () =>
  withQueue(async (q, rig) => {
    const { examiner } = rig.router;
    const logged: unknown[] = [];
    examiner.failures.log = { error: (fields: unknown) => logged.push(fields) };
    await q.send(1);
    await q.pass(65_000);

    intercept(rig, 'groups', () => Promise.reject(new RangeError('wonka\n    at wonka')));
    await q.pass(5_000);
    await q.pass(5_000);
    assert.equal(await troubleOf(rig), [true, 'no_consumers']);
    assert.equal([examiner.failures.count, examiner.surveyAgeMs, logged.length], [2, 10_000, 1]);
    assert.match(JSON.stringify(logged), /RangeError.*unhealthy-group-metrics\.gate/);
    assert.not.match(JSON.stringify(logged), 'wonka');
  }));

test('a healthy queue is unknown after three minutes without a survey', () =>
  withQueue(async (q, rig) => {
    await q.pass(5_000);
    intercept(rig, 'suspects', () => Promise.reject(new Error()));
    await q.pass(180_000);
    assert.equal(await troubleOf(rig), [undefined]);
  }));

test('a queue that is deleted during an inspection is no failure', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    await q.send(1);
    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 1_000 });
    intercept(rig, 'waitSample', () => rig.router.deleteQueue(ann, 'q'));
    await q.pass(60_000);
    assert.equal([rig.router.examiner.failures.count, (await metricsOf(rig)).name], [0, 'private']);
  }));

test('a slow inspection delays no survey, and does not reopen an incident that has ended', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    const began = Promise.withResolvers<void>();
    const mayEnd = Promise.withResolvers<void>();
    intercept(rig, 'waitSample', () => {
      began.resolve();
      return mayEnd.promise;
    });
    await q.send(1);
    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 1_000 });
    rig.clock.tick(20_000);
    await began.promise;

    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 0 });
    await waitUntil('the incident has ended', async () => {
      rig.clock.tick(1_000);
      return (await q.incidents())[0]!.until !== undefined;
    });
    mayEnd.resolve();
    await q.pass(0);
    assert.ok((await q.incidents())[0]!.until);
  }));

test('the trouble of a private queue has its name only for a caller who may see it', () =>
  withQueue(async (q, { router }) => {
    await router.updateQueue(ann, 'q', { private: true });
    await q.send(1);
    await q.pass(65_000);

    const lateFor = (caller?: typeof ann) =>
      router.examiner.queueTrouble([], caller).flatMap(({ name, isLate }) => (isLate ? name : []));
    assert.equal([lateFor(), lateFor(ann)], [['private'], ['q']]);
  }));

test('one survey finds all late queues, and those beyond the limit share a name', () =>
  withQueue(async (q, rig) => {
    for (let n = 0; n < troubledNamedMax + 2; n++) {
      await rig.router.createQueue({ ...ann, admin: true }, `q${n}`, {});
      await buildsOf(rig, 'queue', `q${n}`).send(1);
    }
    await q.pass(65_000);

    const late = rig.router.examiner.queueTrouble([], ann).filter(({ isLate }) => isLate);
    assert.equal([late.length, late.at(-1)!.name], [troubledNamedMax + 1, 'other']);
  }));

test.run();
