import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import {
  ann,
  type Builds,
  buildsOf,
  drain,
  flood,
  watcher,
  withQueue,
} from '../test/troubled-queue.ts';

/** Creates the topic `t` with one partition, and a subscription of builds. */
async function subscribe(rig: RuntimeRig, filter: string): Promise<Builds> {
  await rig.router.topics.create(ann, 't', { partitions: 1 });
  await rig.router.subscriptions.put(ann, 's', { filter }, {});
  return buildsOf(rig, 'subscription', 's', { topic: { name: 't', path: 'builds' } });
}

const admin = { user: 'root', admin: true };
const searchesOf = (reasons: readonly Reason[]) =>
  reasons.flatMap(({ findings = [] }) => findings.flatMap(({ search }) => search ?? []));
const stored = ({ runtime }: RuntimeRig) =>
  runtime.queueRunners.flatMap(({ log }) =>
    [...log.state.incidents.groups].flatMap((g) => g.incidents),
  );
const rejectP7 = (project: string) => (project === 'p7' ? { error: 'no licence' } : 'ack');

/** Collects the types of the queries that `ask` makes. */
async function queriesOf({ runtime }: RuntimeRig, ask: () => Promise<unknown>): Promise<string[]> {
  const types: string[] = [];
  const { query } = runtime;
  runtime.query = (runner, asked, signal) => {
    types.push(asked.type);
    return query.call(runtime, runner, asked, signal) as never;
  };
  await ask();
  runtime.query = query;
  return types;
}

test('a flood is recorded although nobody asks, and is mentioned after its end and a restart', () =>
  withQueue(
    async (q) => {
      await flood(q);
      assert.equal(
        (await q.incidents()).map(({ kind, until }) => [kind, until]),
        [['late', undefined]],
      );
      assert.is((await q.why())[0]!.lastIncident, undefined);
      await drain(q);
    },
    async (q) => {
      const [{ sentence = '', lastIncident } = {}] = await q.why();
      assert.match(sentence, /^0 ready, 0 leased, in /);
      assert.equal([lastIncident], await q.incidents());
      assert.is(lastIncident!.summary, 'a flood with project wonka');
      assert.match(lastIncident!.sentence, /^Late by up to \d+[sm]: more arrivals\.$/);
      assert.ok(lastIncident!.until! > lastIncident!.since);
      assert.is(Math.round(Number(lastIncident!.facts.arrivalsBefore)), 4);
    },
  ));

test('after a restart, the culprit and the stats of before are still known, and the end is recorded', () =>
  withQueue(
    (q) => flood(q),
    async (q) => {
      await q.work(90);
      const [late] = await q.why();
      assert.match(late!.details!.join(), /^6\d\d messages came within .* as before\.$/);
      assert.equal(searchesOf([late!]), ['json.project:wonka']);

      await drain(q);
      const incidents = await q.incidents();
      assert.equal(
        incidents.map(({ until }) => until !== undefined),
        [true],
      );
    },
  ));

test('after a restart, a recorded value is as before only if the present one agrees', () =>
  withQueue(
    (q) => flood(q),
    async (q) => {
      await q.work(90, (_project, worker) => (worker === 'web-1' ? 'ack' : 'hold'));
      await q.pass(20_000);
      const reasons = await q.why();
      assert.not.match(JSON.stringify(reasons), /run time (is|and workers are) as before/i);
      assert.match(JSON.stringify(reasons), 'web-2, web-3 and web-4 run');
      assert.ok(searchesOf(reasons).includes('json.project:wonka'));
    },
  ));

test('after a restart, jobs that got slower are not called as before, and keep their culprit', () => {
  const holdP7 = (project: string) => (project === 'p7' ? 'hold' : 'ack');
  const searchesAt = async (q: Builds) => [...new Set(searchesOf(await q.why()))];
  return withQueue(
    async (q, { router }) => {
      await router.updateQueue(ann, 'q', { lateAfterMs: 10_000, maxLeased: 8 });
      await q.work(60);
      await q.work(100, holdP7);
      assert.equal(await searchesAt(q), ['json.project:p7']);
    },
    async (q) => {
      await q.work(30, holdP7);
      assert.match(JSON.stringify(await q.why()), 'Run time rose from 1s');
      assert.equal(await searchesAt(q), ['json.project:p7']);
    },
  );
});

test('after a restart, a value that had not changed is measured again', () =>
  withQueue(
    (q) => flood(q),
    async (q) => {
      q.workers.splice(1);
      await q.work(70);
      const { facts } = (await q.why())[0]!;
      assert.equal(facts, { ...facts, arrivalsBefore: 3.86, workersBefore: 4, workersAfter: 1 });
    },
  ));

test('an inspection that knows less keeps the finding, and a fresh comparison falls back on it', () =>
  withQueue(async (q, { runtime, router }) => {
    await flood(q);
    const runner = runtime.queueRunners.find(({ log }) => log.state.incidents.groups.size > 0)!;
    runner.notify({ type: 'trim', below: runner.log.highWatermark });
    await q.work(80);

    const [late] = await q.why();
    assert.equal(searchesOf([late!]), ['json.project:wonka']);
    assert.is(late!.examinedAt, (await q.incidents())[0]!.examinedAt);
    assert.ok(runtime.now - Date.parse(late!.examinedAt!) >= 80_000);
    assert.is(late!.facts.ready, (await router.getQueue(ann, 'q')).counts.ready);
  }));

test('a response from the record reads no sample, and has its age in the list of causes too', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    const [{ examinedAt } = {}] = await q.incidents();

    assert.not.ok((await queriesOf(rig, () => q.why({ recorded: true }))).includes('waitSample'));
    assert.equal(searchesOf(await q.why({ recorded: true })), ['json.project:wonka']);
    assert.is((await q.why({ recorded: true }))[0]!.examinedAt, examinedAt);
    assert.is((await rig.router.causes(ann, {})).causes[0]!.affected[0]!.examinedAt, examinedAt);
    assert.is((await q.why())[0]!.examinedAt, undefined);
  }));

test('a record from before a rule is compared afresh, because the rule may uncover a culprit', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    await rig.router.queues.matches.postpone(ann, 'q', { search: 'json.project:p7' });
    assert.ok((await queriesOf(rig, () => q.why({ recorded: true }))).includes('waitSample'));
  }));

test('failures are recorded with their value, and returned with live counts', () =>
  withQueue(async (q, rig) => {
    await q.work(30, (project) => (project < 'p13' ? { error: 'no licence' } : 'ack'));
    await q.work(0);
    const [incident] = await q.incidents();
    assert.match(incident!.sentence, /^Up to \d+% of attempts failed\.$/);
    assert.match(incident!.summary!, /^no licence/);

    const types = await queriesOf(rig, () => q.why({ recorded: true }));
    const [dead] = await q.why({ recorded: true });
    assert.not.ok(types.includes('failureSample'));
    assert.is(dead!.causes![0]!.count, (await rig.router.getQueue(ann, 'q')).counts.dead);
    assert.ok(dead!.examinedAt);
  }));

test('dead letters keep their culprit when their successes have left the history', () =>
  withQueue(async (q, { runtime }) => {
    for (let round = 0; round < 40; round++) {
      await q.send(round % 4);
      await q.send(1, 'p7');
      await q.work(1, rejectP7, 100);
    }
    await q.pass(120_000);
    assert.is((await q.incidents())[0]!.summary, 'no licence, for messages with project p7');
    await q.pass(2 * limits.historyMsDefault);
    await q.pass(20_000);
    assert.ok(runtime.queueRunners.some(({ log }) => log.trimmed > 0));

    const [, dead] = await q.why();
    assert.equal(
      dead!.causes![0]!.shared.map(({ search }) => search),
      ['json.project:p7'],
    );
    assert.ok(dead!.examinedAt);
  }));

test('old dead letters do not explain a new incident', () =>
  withQueue(async (q) => {
    await q.work(90, rejectP7, 100);
    await q.pass(60_000);
    await q.pass(600_000);
    await q.work(7, () => ({ error: 'disk full' }), 100);
    assert.is((await q.incidents())[0]!.summary, 'disk full');
  }));

test('a subscription is examined even if its first partition is calm', () =>
  withRuntime(async (rig) => {
    const s = await subscribe(rig, '*/builds');
    assert.is.not((await rig.router.topics.get(ann, 't')).partitions[0], 1);

    await flood(s);
    assert.equal(
      (await s.incidents()).map(({ summary }) => summary),
      ['a flood with project wonka'],
    );
    assert.is(rig.runtime.runner(1)!.log.state.incidents.groups.size, 1);
  }));

test('a caller who may only see the queue gets no value and no error', () =>
  withQueue(async (q, { router }) => {
    await flood(q);
    await q.work(20, () => ({ error: 'no licence' }));
    const responsesFor = async (actor: typeof watcher) =>
      JSON.stringify([
        await q.why({ recorded: true }, actor),
        await q.incidents(actor),
        await router.overview.brokerIncidents(actor, {}),
        await router.overview.list(actor, 'queue', { limit: 10 }),
        await router.causes(actor, {}),
      ]);

    assert.match(await responsesFor(ann), /wonka/);
    assert.not.match(await responsesFor(watcher), /wonka|licence/);
    assert.is((await q.incidents(watcher)).length, 2);
    await drain(q);
    assert.not.match(await responsesFor(watcher), /wonka|licence/);
    assert.not.match(JSON.stringify(await router.events(admin, undefined)), /wonka|licence/);
  }));

test('the list of the broker leaves out the queues that the caller may not see', () =>
  withQueue(async (q, { router }) => {
    await flood(q);
    await router.updateQueue(ann, 'q', { private: true });
    const listFor = (user: string) => router.overview.brokerIncidents({ user, admin: false }, {});

    assert.equal((await listFor('ann')).incidents[0]!.group, { kind: 'queue', name: 'q' });
    assert.equal(await listFor('bob'), { incidents: [], total: 0, missingPartitions: 0 });
  }));

test('a purge erases the findings for good, and keeps the times', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    await rig.router.queues.purge(ann, 'q', 'dead');
    await q.work(40);

    const [incident] = await q.incidents();
    assert.equal([incident!.isErased, incident!.summary], [true, 'more arrivals']);
    assert.not.match(JSON.stringify(stored(rig)), 'wonka');
  }));

for (const [title, historyMs, then] of [
  ['shortening the history erases the findings', 7_200_000, 3_600_000],
  ['a history of under an hour limits the age of findings', 600_000, 600_000],
] as const) {
  test(title, () =>
    withQueue(async (q, rig) => {
      await rig.router.updateSettings(admin, { historyMs });
      await flood(q);
      await drain(q);
      assert.match(JSON.stringify(stored(rig)), 'wonka');

      await rig.router.updateSettings(admin, { historyMs: then });
      await q.pass(600_000);
      assert.not.match(JSON.stringify(stored(rig)), 'wonka');
      assert.is((await q.incidents())[0]!.isErased, true);
    }),
  );
}

test('a queue keeps its last five incidents for three days, and a short gap ends none', () =>
  withQueue(async (q, rig) => {
    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 1_000 });
    await q.pass(60_000);
    const beLate = async (gapMs: number) => {
      await q.send(1);
      await q.pass(5_000);
      await q.work(1, undefined, 10);
      await q.pass(5_000);
      await q.pass(gapMs);
    };

    await beLate(5_000);
    await beLate(60_000);
    assert.is(stored(rig).length, 1);
    for (let round = 0; round < 6; round++) {
      await beLate(60_000);
    }
    assert.equal([stored(rig).length, (await q.incidents()).length], [5, 5]);

    await q.pass(limits.incidentKeptMs - 600_000);
    assert.is(stored(rig).length, 5);
    await q.pass(600_000);
    assert.is(stored(rig).length, 0);
  }));

test('a purge that commits during an inspection keeps its values out of the log', () =>
  withQueue(async (q, rig) => {
    const { runtime, router } = rig;
    const { query } = runtime;
    runtime.query = async (runner, asked, signal) => {
      const response = await query.call(runtime, runner, asked, signal);
      if (asked.type === 'waitSample') {
        await router.queues.purge(ann, 'q', 'dead');
      }
      return response as never;
    };
    await flood(q);

    const { partition, log } = runtime.queueRunners.find(({ log }) => log.state.groups.size > 0)!;
    const rows = await rig.storage.read(partition, 0, log.logEnd, { rows: 9_999, bytes: 1e8 });
    const changes = rows.flatMap(
      ({ bytes }) => Entry.decode(bytes).incidentsChanged?.changes ?? [],
    );
    assert.ok(changes.length > 0);
    assert.not.match(JSON.stringify(changes), 'wonka');
  }));

test('the purge of a topic erases the findings of its subscriptions', () =>
  withRuntime(async (rig) => {
    const s = await subscribe(rig, 't/builds');
    await flood(s);
    await rig.router.topics.purge(ann, 't');
    assert.equal(
      stored(rig).map(({ findings }) => findings),
      [''],
    );
  }));

test('a deleted queue takes its records with it', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    await rig.router.deleteQueue(ann, 'q');
    await q.pass(20_000);
    assert.equal([stored(rig), rig.failures], [[], []]);
  }));

test('a healthy queue writes nothing, and is not compared', () =>
  withQueue(async (q, rig) => {
    const types = await queriesOf(rig, () => q.work(70));
    assert.equal([[...new Set(types)], stored(rig)], [['suspects', 'groups'], []]);
  }));

test('a late queue in which nothing moves writes ever more seldom', () =>
  withQueue(async (q, rig) => {
    await flood(q);
    for (let hour = 0; hour < 24; hour++) {
      await q.pass(3_600_000);
    }

    const [before] = stored(rig);
    for (let inspection = 0; inspection < 6; inspection++) {
      await q.pass(300_000);
    }
    assert.is(stored(rig)[0], before);
  }));

test('a write that lacks replicas is skipped, and made up for later', () =>
  withQueue(async (q, rig) => {
    const notifyAll = (areEnough: boolean) => {
      for (const runner of rig.runtime.queueRunners) {
        runner.notify({ type: 'replicas', areEnough });
      }
    };
    await rig.router.updateQueue(ann, 'q', { lateAfterMs: 1_000 });
    await q.send(1);

    notifyAll(false);
    await q.pass(5_000);
    assert.is(stored(rig).length, 0);
    notifyAll(true);
    await q.pass(5_000);
    assert.is((await q.incidents())[0]!.sentence, 'Late by up to 10s: no consumers.');
  }));

test.run();
