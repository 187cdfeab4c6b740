import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { culpritsIn } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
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

const summariesOf = async (q: Builds) => (await q.incidents()).map(({ summary }) => summary);
const storedKinds = ({ runtime }: RuntimeRig) =>
  runtime.queueRunners
    .flatMap(({ log }) => [...log.state.incidents.groups])
    .flatMap(({ incidents }) => incidents.map(({ kind }) => kind));

/** For each second, one project sends four builds more than the workers can run. */
async function floodSlowly(q: Builds, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await q.send(4, 'wonka');
    await q.work(1);
  }
}

test('workers that are absent for 21 minutes are recorded from the first late minute', () =>
  withQueue(async (q, { runtime }) => {
    await q.work(30);
    const leftAt = runtime.now;
    for (let minute = 0; minute < 21; minute++) {
      await q.send(20);
      await q.pass(60_000);
    }
    await q.work(120, undefined, 2);

    const [{ since = '', until, sentence } = {}, ...others] = await q.incidents();
    assert.equal([Date.parse(since) - leftAt, Boolean(until), others], [60_000, true, []]);
    assert.match(sentence!, /^Late by up to 21m.*: no consumers\.$/);
  }));

test('a key that is blocked after the incident began becomes its cause', () =>
  withRuntime(async (rig) => {
    const { queues } = rig.router;
    await rig.router.createQueue(ann, 'q', { lateAfterMs: 10_000, ordered: 'key' });
    const q = buildsOf(rig, 'queue', 'q', { queue: 'q', key: 'k' });
    const request = { max: 1, waitMs: 0, leaseMs: 600_000, consumer: 'web-1' };
    await buildsOf(rig).work(30);
    await q.send(5);
    const [first] = await queues.receive(ann, 'q', request, AbortSignal.any([]));
    await q.pass(20_000);
    assert.is((await q.incidents()).length, 1);

    const nack = [{ lease: first!.lease, delayMs: 600_000, error: 'no licence' }];
    await queues.settle(ann, 'q', { ack: [], nack, reject: [], extend: [], release: [] });
    await buildsOf(rig).work(20);
    assert.is((await q.why())[0]!.cause, 'blocked_key');
    assert.equal(await summariesOf(q), ['a failed message blocks its key']);
  }));

test('a short absence of the workers does not become the cause of a flood', () =>
  withQueue(async (q) => {
    await flood(q);
    await q.work(60);
    await q.pass(6_000);
    await q.pass(6_000);
    assert.is((await q.why())[0]!.cause, 'no_consumers');
    await q.work(10);
    assert.equal(await summariesOf(q), ['a flood with project wonka']);
  }));

test('a hung worker heads the record, although a flood came too', () =>
  withQueue(async (q) => {
    await q.work(30);
    await q.work(1, (_project, worker) => (worker === 'web-4' ? 'hold' : 'ack'));
    q.workers.pop();
    await q.send(600, 'wonka');
    await q.work(100);

    assert.equal(await summariesOf(q), ['web-4 finished no jobs, and a flood with project wonka']);
    assert.not.match(JSON.stringify(await q.incidents(watcher)), 'web-4');
  }));

test('an inspection after the flood has left keeps its evidence', () =>
  withQueue(async (q) => {
    await flood(q);
    await q.work(330);

    const [{ until, findings } = {}] = await q.incidents();
    assert.is(until, undefined);
    assert.ok(findings![0]!.having! > 0, findings![0]!.sentence);
  }));

for (const lateAfterMs of [-1, 70_000]) {
  test(`a restart before a flood is late keeps its culprit, with lateAfterMs ${lateAfterMs}`, () =>
    withQueue(
      async (q, { router }) => {
        await router.updateQueue(ann, 'q', { lateAfterMs });
        await q.work(60);
        await floodSlowly(q, 50);
        assert.equal(await q.incidents(), []);
      },
      async (q, rig) => {
        await floodSlowly(q, 60);
        assert.is(culpritsIn(await q.why())[0]?.search, 'json.project:wonka');
        assert.equal(await summariesOf(q), ['a flood with project wonka']);
        assert.equal(storedKinds(rig), ['late']);
      },
    ));
}

test('a flood that never turns late leaves no record', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    const q = buildsOf(rig);
    await q.work(60);
    await floodSlowly(q, 40);
    assert.equal(storedKinds(rig), ['backlog']);

    await drain(q);
    assert.equal(storedKinds(rig), []);
  }));

test.run();
