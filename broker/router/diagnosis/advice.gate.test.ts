import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import { fullAdviceText } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, buildsOf } from '../test/troubled-queue.ts';

const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const overRest = { waitMs: 0, leaseMs: undefined, consumer: 'web-1', outlivesNode: true };

/** Shortcuts for the queue `q`. Its workers use REST. */
function tools(rig: RuntimeRig) {
  const { queues } = rig.router;
  const builds = buildsOf(rig);

  const take = (max: number, request = {}) =>
    queues.receive(ann, 'q', { ...overRest, max, ...request }, signal);
  const settle = (ends: object) => queues.settle(ann, 'q', { ...nothing, ...ends });
  const ack = (taken: readonly { lease: string }[]) =>
    settle({ ack: taken.map(({ lease }) => lease) });

  /** Lets time pass in steps, because one large step is a stall of the node. */
  async function wait(seconds: number): Promise<void> {
    for (let step = 0; step < 4 * seconds; step++) {
      await builds.pass(250);
    }
  }

  /** Runs new jobs of one project, one after the other. Returns their ids. */
  async function run(count: number, project: string, end: (lease: string) => object) {
    const ids: string[] = [];
    await builds.send(count, project);
    while (ids.length < count) {
      const [job] = await take(1);
      await builds.pass(10);
      await settle(end(job!.lease));
      ids.push(job!.id);
    }
    return ids;
  }

  /** The advice for each reason, with its repair. */
  async function advice(query = {}): Promise<string> {
    const reasons = await builds.why(query);
    const all = reasons.map((reason) => adviceOf(reason, anyQueue, reason.causes?.[0], reasons));
    return all
      .map((one) => [fullAdviceText(one), ...(one.repair?.command ?? [])].join(' '))
      .join('\n');
  }

  const whyText = async (query = {}) => JSON.stringify(await builds.why(query));
  return { ...builds, queues, take, ack, wait, run, advice, whyText };
}

type Queue = ReturnType<typeof tools>;

const scenario = (title: string, options: Partial<GroupOptions>, body: (q: Queue) => unknown) =>
  test(title, () =>
    withRuntime(async (rig) => {
      rig.runtime.health.watch();
      await rig.router.createQueue(ann, 'q', options);
      await body(tools(rig));
    }),
  );

const acked = (lease: string) => ({ ack: [lease] });
const rejected = (reason: string) => (lease: string) => ({ reject: [{ lease, reason }] });
const nacked = (error: string, delayMs: number) => (lease: string) => ({
  nack: [{ lease, error, delayMs }],
});

scenario('dead letters "now succeed" only after one of them has succeeded', {}, async (q) => {
  const [id] = await q.run(6, 'wonka', rejected('exit code 1'));
  await q.wait(40);
  await q.run(20, 'acme', acked);
  assert.not.match(await q.advice(), 'now succeed');

  // Another kind of job fails once with the same error.
  await q.run(1, 'acme', nacked('exit code 1', 1_000));
  await q.wait(2);
  await q.ack(await q.take(1, { waitMs: 1_000 }));
  assert.not.match(await q.advice(), 'now succeed');
  assert.not.match(await q.advice({ recorded: true }), 'now succeed');

  await q.queues.redrive(ann, 'q', [id!]);
  await q.ack(await q.take(1));
  assert.match(await q.advice(), 'Messages like these now succeed.');
  assert.match(await q.advice({ recorded: true }), 'now succeed');
});

for (const error of ['HTTP 429', 'Too Many Requests', 'ThrottlingException', 'RateLimitError']) {
  scenario(`after "${error}", the advice names --rate and repeats no burst`, {}, async (q) => {
    await q.run(10, 'acme', nacked(error, 600_000));
    await q.run(1, 'acme', nacked(error, 1_000));
    await q.wait(2);
    await q.ack(await q.take(1, { waitMs: 1_000 }));
    assert.match(await q.advice(), /--rate.*--max-hold/);
    assert.not.match(await q.advice(), /queue retry|now succeed/);

    await q.run(3, 'acme', rejected(error));
    assert.match(await q.advice(), 'queue redrive NAME --rate 1/s');
  });
}

scenario('a 429 that is no status does not call for a rate', {}, async (q) => {
  await q.run(1, 'acme', rejected('order 429 has no address'));
  assert.not.match(await q.advice(), '--rate');
});

scenario('a recorded finding names no other number of dead letters', {}, async (q) => {
  for (let round = 0; round < 12; round++) {
    await q.run(1, 'wonka', rejected('no licence'));
    await q.run(3, 'acme', acked);
  }
  await q.wait(10);
  assert.match(await q.whyText({ recorded: true }), /12 dead letters.*All 12 have project wonka/);

  await q.run(3, 'wonka', rejected('no licence'));
  const text = await q.whyText({ recorded: true });
  assert.match(text, /15 dead letters.*All sampled failures have project wonka, but none of /);
  assert.not.match(text, 'All 12');
});

scenario('a recorded flood has a share instead of a count', { lateAfterMs: 5_000 }, async (q) => {
  await q.work(30);
  await q.send(200, 'wonka');
  await q.work(15);
  assert.match(await q.whyText(), /\d+ of \d+ waiting messages have project wonka/);
  assert.match(await q.whyText({ recorded: true }), /"\d+% of the waiting messages have project w/);
});

scenario('workers that rest between their polls have not left', {}, async (q) => {
  await q.work(60);
  for (let round = 0; round < 12; round++) {
    await q.send(40);
    await q.wait(10);
    if (round > 0) {
      assert.not.match(await q.whyText(), 'Workers fell');
    }
    await q.work(1);
  }
  assert.match(await q.whyText(), /workers are as before/i);

  q.workers.length = 1;
  await q.work(90);
  assert.match(await q.whyText(), 'Workers fell from 4 to');
});

scenario('a stall of the node is no fall of the workers', { lateAfterMs: 5_000 }, async (q) => {
  await q.work(60);
  await q.pass(50_000);
  await q.send(200);
  await q.work(10);
  assert.match(await q.whyText(), /Late: /);
  assert.not.match(await q.whyText(), /Workers (fell|went)/);
});

scenario('a stall of the node does not call for a longer lease', { leaseMs: 5_000 }, async (q) => {
  async function ackAfter(delay: () => Promise<void>): Promise<void> {
    await q.send(4);
    const taken = await q.take(4);
    await delay();
    await q.why();
    await q.ack(taken);
  }

  await ackAfter(() => q.pass(20_000));
  assert.not.match(await q.advice(), 'Raise the lease');

  await q.wait(1);
  await ackAfter(() => q.wait(8));
  assert.match(await q.advice(), /Raise the lease.* --lease 16s/);
});

const hourMs = 3_600_000;

/** Lets each of the four workers hang in two jobs of one project, until the queue is late. */
async function hangAll(q: Queue, request = {}): Promise<void> {
  await q.work(40);
  await q.send(8, 'wonka');
  for (const consumer of q.workers.splice(0)) {
    await q.take(2, { consumer, leaseMs: hourMs, outlivesNode: false, ...request });
  }
  await q.work(90);
}

for (const [workers, outlivesNode] of [
  ['connected', false],
  ['silent', true],
] as const) {
  scenario(`${workers} workers that all hang only get the advice to restart`, {}, async (q) => {
    await hangAll(q, { outlivesNode });
    for (const query of [{}, { recorded: true }, { compare: false }]) {
      for (const line of (await q.advice(query)).split('\n')) {
        assert.match(line, /restart.*timeoutMs.*--job-timeout/);
        assert.not.match(line, /take-back|take them back|postpone/);
      }
    }

    q.workers.push('web-5');
    await q.work(2);
    assert.match(await q.advice(), /restart.*queue take-back/);
  });
}

scenario('the record of hung workers asks for no restart after their end', {}, async (q) => {
  await hangAll(q, { leaseMs: 100_000 });
  await q.wait(12);
  q.workers.push('web-5');
  await q.work(3);
  assert.match(await q.whyText({ recorded: true }), 'Late: ');
  assert.not.match(await q.advice({ recorded: true }), 'restart');
  assert.not.match(await q.whyText({ recorded: true }), /"web-1[^"]* run 8 jobs/);
});

// A new leader knows only the user of a lease that it takes over.
scenario("a user's name is not given as the name of a worker", {}, async (q) => {
  await hangAll(q, { consumer: ann.user });
  assert.match(await q.whyText(), 'A worker of user ann has held');
  assert.match(await q.whyText(), 'Unidentified workers of user ann run 8 jobs, and have');
});

scenario("the advice never shortens the queue's lease", { leaseMs: 60_000 }, async (q) => {
  await q.send(4);
  const taken = await q.take(4, { leaseMs: 1_000 });
  await q.wait(3);
  await q.ack(taken);
  assert.match(await q.advice(), /The queue's lease is long enough/);
  assert.not.match(await q.advice(), 'queue update');
});

test.run();
