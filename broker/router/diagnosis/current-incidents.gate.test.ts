import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import { incidentGroupsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, buildsOf, flood, watcher, withQueue } from '../test/troubled-queue.ts';

const incidentsIn = async ({ router }: RuntimeRig, actor: Actor = ann) =>
  (await router.causes(actor, { byIncident: true, limit: 100 })).incidents!;

async function rowsIn(rig: RuntimeRig, actor?: Actor): Promise<string[]> {
  return (await incidentsIn(rig, actor)).map((incident) => {
    const names = incidentGroupsOf(incident).map(({ name }) => name);
    return `${names.sort()} ${incident.title}: ${incident.summary}`;
  });
}

async function create(rig: RuntimeRig, name: string, options = {}) {
  await rig.router.createQueue(ann, name, options);
  return buildsOf(rig, 'queue', name);
}

/** Fails the ready messages of a queue. They then wait for an hour. */
async function nackAll({ router: { queues } }: RuntimeRig, name: string, error: string) {
  const request = { max: 100, waitMs: 0, leaseMs: 600_000, consumer: 'web-1' };
  const taken = await queues.receive(ann, name, request, AbortSignal.any([]));
  const nack = taken.map(({ lease }) => ({ lease, error, delayMs: 3_600_000 }));
  await queues.settle(ann, name, { ack: [], nack, reject: [], extend: [], release: [] });
}

test('lost messages come first, then late ones, failed attempts and drops, and the causes keep their order', () =>
  withRuntime(async (rig) => {
    const queues = {
      latest: { maxLength: 3, overflow: 'drop-oldest', lateAfterMs: 0 },
      poll: {},
      cron: {},
      nightly: {},
      quotes: { ttlMs: 80_000 },
    };
    for (const [name, options] of Object.entries(queues)) {
      await (await create(rig, name, options)).send(3);
    }
    await nackAll(rig, 'poll', 'not ready');
    await buildsOf(rig).pass(70_000);

    assert.equal(await rowsIn(rig), [
      'quotes Expiring and late: no consumers',
      'cron,nightly Late: no consumers',
      'poll Failing: not ready',
      'latest Dropping: no consumers',
    ]);
    const { causes, incidents } = await rig.router.causes(ann, {});
    assert.equal(
      causes.map(({ kind, severity }) => `${kind} ${severity}`),
      ['full failure', 'error failure', 'no_consumers warning', 'expiring warning'],
    );
    assert.is(incidents, undefined);
  }));

test('unrelated queues with one cause have a row each, also beyond the ten that the cause lists', () =>
  withRuntime(async (rig) => {
    for (let n = 0; n < 12; n++) {
      await (await create(rig, `q${n}`)).send(1);
      await rig.router.queues.pause(ann, `q${n}`, true);
    }
    await buildsOf(rig).pass(70_000);

    assert.is((await rowsIn(rig)).filter((row) => /^q\d+ Late: paused$/.test(row)).length, 12);
    const { incidents, total } = await rig.router.causes(ann, { byIncident: true, limit: 5 });
    assert.equal([incidents!.length, total], [5, 12]);
  }));

test('queues that were paused for one error stay in its row', () =>
  withRuntime(async (rig) => {
    for (const name of ['a', 'b']) {
      const queue = await create(rig, name);
      await queue.send(5);
      await nackAll(rig, name, 'smtp 421');
      await rig.router.queues.pause(ann, name, true);
      await queue.send(5);
    }
    await buildsOf(rig).pass(70_000);

    assert.equal(await rowsIn(rig), ['a,b Late and failing: smtp 421']);
    assert.not.match(JSON.stringify(await incidentsIn(rig, watcher)), 'smtp');
  }));

test('a flood has the words and the start of its record, also after a restart, and its culprit is private', () => {
  const expectRecord: Parameters<typeof withQueue>[0] = async (q, rig) => {
    await q.work(10);
    const [record] = await q.incidents();
    assert.equal(await rowsIn(rig), ['q Late: a flood with project wonka']);
    assert.is((await incidentsIn(rig))[0]!.since, record!.since);

    assert.equal(await rowsIn(rig, watcher), ['q Late: more arrivals']);
    assert.not.match(JSON.stringify(await incidentsIn(rig, watcher)), 'wonka');
  };
  return withQueue((q, rig) => flood(q).then(() => expectRecord(q, rig)), expectRecord);
});

test('late queues merge if they share a culprit, but not for a caller who may not learn it', () =>
  withRuntime(async (rig) => {
    const queues = await Promise.all(['a', 'b', 'c'].map((name) => create(rig, name)));
    const work = async (rounds: number) => {
      for (let step = 0; step < 3 * rounds; step++) {
        await queues[step % 3]!.work(1);
      }
    };
    await work(20);
    await Promise.all(queues.map((queue, n) => queue.send(300, n < 2 ? 'wonka' : 'acme')));
    await work(12);

    assert.equal(await rowsIn(rig), [
      'a,b Late: a flood with project wonka',
      'c Late: a flood with project acme',
    ]);
    assert.is((await rowsIn(rig, watcher)).length, 3);
  }));

test('a hung worker is one row with all its causes, and the advice to allow its wait is marked as hiding a hang', () =>
  withQueue(async (q, rig) => {
    q.workers.splice(1);
    await q.work(10, undefined, 4);
    await q.work(1, () => 'hold');
    await q.pass(70_000);
    await q.pass(20_000);

    const [incident, ...others] = await incidentsIn(rig);
    assert.equal(others, []);
    assert.equal(
      incident!.causes.map(({ kind }) => kind),
      ['held_too_long', 'falling_behind'],
    );
    assert.match(incident!.summary!, /^web-1 /);

    const verdict = await q.why();
    const allowing = verdict
      .map((one) => adviceOf(one, anyQueue, undefined, verdict))
      .filter(({ allow }) => allow !== undefined);
    assert.equal(
      allowing.map(({ hidesHang }) => hidesHang),
      [true, true],
    );
  }));

test('the take-back of a hung job is also offered between two polls of an idle worker', () =>
  withQueue(async (q, { router }) => {
    const poll = (consumer: string) =>
      router.queues.receive(
        ann,
        'q',
        { max: 1, waitMs: 0, leaseMs: 600_000, consumer },
        AbortSignal.any([]),
      );
    const offeredKey = async () => adviceOf((await q.why())[0]!, anyQueue).key?.[0];
    await q.send(1);
    await poll('hung');
    await q.pass(70_000);
    assert.is(await offeredKey(), undefined);

    await poll('idle');
    assert.is(await offeredKey(), 'release');
  }));

test('the start of an incident without a record stands still while its messages come and go', () =>
  withRuntime(async (rig) => {
    const quotes = await create(rig, 'quotes', { ttlMs: 8_000 });
    const latest = await create(rig, 'latest', { maxLength: 1, overflow: 'drop-oldest' });
    const startsAfter = async (rounds: number) => {
      for (let round = 0; round < rounds; round++) {
        await Promise.all([quotes.send(1), latest.send(1)]);
        await quotes.pass(7_000);
      }
      return (await incidentsIn(rig)).map(({ since }) => Date.parse(since!));
    };

    const starts = [rig.runtime.now, rig.runtime.now];
    assert.equal(await startsAfter(2), starts);
    assert.equal(await startsAfter(20), starts);
  }));

test('a new error in a queue that has long been failing has its own start', () =>
  withQueue(async (q, rig) => {
    await q.send(9);
    await nackAll(rig, 'q', 'not ready');
    await q.pass(6_000);
    await q.pass(600_000);
    await q.send(5);
    await nackAll(rig, 'q', 'no such column');

    const starts = (await incidentsIn(rig)).map(
      ({ since }) => rig.runtime.now - Date.parse(since!),
    );
    assert.equal(starts, [600_000, 0]);
  }));

test('dead letters keep their culprit after the failures have stopped', () =>
  withQueue(async (q, rig) => {
    await q.work(40, (_project, worker) => (worker === 'web-2' ? { error: 'no licence' } : 'ack'));
    await q.pass(120_000);

    assert.ok((await q.incidents())[0]!.until);
    assert.equal(await rowsIn(rig), ['q Failing: no licence, on web-2']);
  }));

test.run();
