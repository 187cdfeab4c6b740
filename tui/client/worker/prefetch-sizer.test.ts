import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReceivedMessage } from '../receive/received-message.ts';
import { type AdvanceClock, withClock } from '../test/with-clock.ts';
import {
  type HighLatencyRig,
  roundTripMs,
  withHighLatencyQueue,
} from '../test/with-high-latency-queue.ts';
import { PrefetchSizer } from './prefetch-sizer.ts';
import type { WorkOptions } from './work-options.ts';

const concurrency = 10;
const prefetch = 250;
const hangMs = 3_600_000;
/** The time in which a worker with quick handlers reaches its full speed. */
const warmUpMs = 1_000;
/** The time in which a worker notices that its handlers have become slow. */
const noticeMs = 2_200;

/** Starts a worker whose jobs take `jobs.runMs`, which a test may replace. */
async function startWorker(
  rig: HighLatencyRig,
  runMs: (payload: number) => number,
  more?: WorkOptions,
) {
  const jobs = { runMs, started: 0, end: (_job: ReceivedMessage): unknown => 0 };
  const worker = rig.jobs.work(
    async (job, { signal }) => {
      jobs.started += 1;
      await rig.takeTime(jobs.runMs(job.json<number>()), signal);
      await jobs.end(job);
    },
    { ...rig.options, concurrency, prefetch, ...more },
  );
  await rig.polled;
  return { jobs, worker };
}

/** Starts a worker on a backlog of quick jobs, and waits until it has a large buffer. */
async function startQuickWorker(rig: HighLatencyRig) {
  rig.fill(10_000);
  const started = await startWorker(rig, () => 1);
  await rig.pass(warmUpMs);

  const isLarge = () => 10_000 - rig.queue.waiting - started.jobs.started >= 100;
  for (let ms = 0; ms < 3 * roundTripMs && !isLarge(); ms++) {
    await rig.pass(1);
  }
  assert.ok(isLarge(), 'the buffer stays small');
  return started;
}

/** The sizes of the receives from the one with the index `from`. */
const sizesOf = ({ queue }: HighLatencyRig, from = 0) =>
  queue.received.slice(from).map(({ max }) => Number(max));

test('quick handlers far from the broker do over four times the jobs with a prefetch', async () => {
  const jobsPerRoundTrip: number[] = [];
  for (const more of [{ prefetch: 0 }, { prefetch }]) {
    await withHighLatencyQueue(async (rig) => {
      rig.fill(10_000);
      const { jobs } = await startWorker(rig, () => 1, more);
      await rig.pass(warmUpMs);

      const before = jobs.started;
      await rig.pass(20 * roundTripMs);
      jobsPerRoundTrip.push((jobs.started - before) / 20);
      assert.ok(Math.max(...sizesOf(rig)) <= concurrency + more.prefetch);
    });
  }

  const [plain, prefetching] = jobsPerRoundTrip as [number, number];
  assert.ok(plain > 0 && plain <= concurrency, `${plain} without a prefetch`);
  assert.ok(prefetching > 4 * concurrency, `${prefetching} with a prefetch`);
});

test('a new worker asks for its free slots, and never for more jobs than it has done', () =>
  withHighLatencyQueue(async (rig) => {
    rig.fill(10_000);
    const { jobs } = await startWorker(rig, () => 1);

    for (let trip = 0; trip < 10; trip++) {
      await rig.pass(roundTripMs);
      assert.ok(sizesOf(rig).at(-1)! <= Math.max(concurrency, jobs.started));
    }
    assert.is(sizesOf(rig)[0], concurrency);
  }));

for (const [name, runMs] of [
  ['100 ms', () => 100],
  ['5 s', () => 5_000],
  ['1 ms and 100 ms in turn', (payload: number) => (payload % 2 ? 100 : 1)],
] as const) {
  test(`a worker with jobs of ${name} never asks for more than its slots`, () =>
    withHighLatencyQueue(async (rig) => {
      rig.fill(1_000);
      await startWorker(rig, runMs);
      await rig.pass(20 * roundTripMs + runMs(1));

      assert.is(Math.max(...sizesOf(rig)), concurrency);
      assert.equal(rig.queue.leases('release'), []);
    }));
}

for (const [name, runMs] of [
  ['hang', () => hangMs],
  ['take 100 ms', () => 100],
  ['take 5 s in every other job', (payload: number) => (payload % 2 ? 5_000 : 1)],
] as const) {
  test(`a worker gives its buffer back when its quick handlers begin to ${name}`, () =>
    withHighLatencyQueue(async (rig) => {
      const { jobs } = await startQuickWorker(rig);
      jobs.runMs = runMs;
      await rig.pass(noticeMs);

      const buffered = 10_000 - rig.queue.waiting - jobs.started;
      assert.ok(rig.queue.leases('release').length > 0);
      assert.ok(buffered <= concurrency, `${buffered} are buffered`);
    }));
}

test('the time of hung handlers counts, so the last slot gets a buffer for one slot', () =>
  withHighLatencyQueue(async (rig) => {
    const { jobs } = await startQuickWorker(rig);
    let hung = 0;
    jobs.runMs = () => (++hung < concurrency ? hangMs : 5);
    await rig.pass(noticeMs);

    const from = rig.queue.received.length;
    await rig.pass(1_000);
    assert.ok(Math.max(...sizesOf(rig, from)) <= concurrency + 1, `${sizesOf(rig, from)}`);
  }));

test('one hung handler does not slow down the other slots, and no job is given back', () =>
  withHighLatencyQueue(async (rig) => {
    rig.fill(10_000);
    const { jobs } = await startWorker(rig, (payload) => (payload === 0 ? hangMs : 1));
    await rig.pass(50 * roundTripMs);

    assert.ok(jobs.started > 50 * 4 * concurrency, `${jobs.started} jobs`);
    assert.equal(rig.queue.leases('release'), []);
  }));

test('a worker that has been idle takes only its slots from a burst of slow jobs', () =>
  withHighLatencyQueue(async (rig) => {
    rig.fill(1_000);
    const { jobs } = await startWorker(rig, () => 1);
    await rig.pass(warmUpMs + 2_500);
    assert.is(rig.queue.leases('ack').length, 1_000);

    jobs.runMs = () => 5_000;
    rig.fill(1_000);
    await rig.pass(500);
    assert.is(rig.queue.leased, concurrency);
  }));

test('slow jobs that reach a poll from the time of the quick ones are given back', () =>
  withHighLatencyQueue(async (rig) => {
    rig.fill(1_000);
    const { jobs } = await startWorker(rig, () => 1);
    while (rig.queue.leases('ack').length < 1_000) {
      await rig.pass(10);
    }

    jobs.runMs = () => 5_000;
    rig.fill(1_000);
    await rig.pass(noticeMs);
    assert.ok(rig.queue.leases('release').length > 0);
    assert.is(rig.queue.leased, concurrency);
  }));

test('a quick worker fetches nothing ahead while messages are redelivered', () =>
  withHighLatencyQueue(async (rig) => {
    await startQuickWorker(rig);
    for (let payload = 0; payload < 10_000; payload++) {
      rig.queue.attempts.set(payload, 2);
    }
    await rig.pass(3 * roundTripMs);

    const from = rig.queue.received.length;
    await rig.pass(5 * roundTripMs);
    assert.ok(Math.max(...sizesOf(rig, from)) <= concurrency);
  }));

test('a holding nack releases the buffer', () =>
  withHighLatencyQueue(async (rig) => {
    const { jobs } = await startQuickWorker(rig);
    jobs.end = (job) => void job.nack({ temporary: true, delayMs: 5_000, hold: 'queue' });
    await rig.pass(2 * roundTripMs);

    assert.ok(rig.queue.leases('release').length > concurrency);
  }));

test('a stop releases the buffer', () =>
  withHighLatencyQueue(async (rig) => {
    const { jobs, worker } = await startQuickWorker(rig);
    void worker.stop();
    await rig.pass(5 * roundTripMs);

    assert.is(rig.queue.leased, 0);
    assert.is(rig.queue.waiting, 10_000 - jobs.started);
  }));

test('a handler that waits for its own ack is as slow as the round trip', () =>
  withHighLatencyQueue(async (rig) => {
    rig.fill(1_000);
    const { jobs } = await startWorker(rig, () => 1);
    jobs.end = (job) => job.ack();
    await rig.pass(warmUpMs);

    assert.is(Math.max(...sizesOf(rig)), concurrency);
  }));

test('a batch worker prefetches only by the messages that it has just settled', () =>
  withHighLatencyQueue(async (rig) => {
    rig.fill(1_000);
    void rig.jobs.workBatch(() => rig.takeTime(1), {
      ...rig.options,
      size: 1,
      concurrency,
      prefetch,
    });
    await rig.polled;
    await rig.pass(warmUpMs);

    assert.is(Math.max(...sizesOf(rig)), concurrency);
  }));

/** Reports to `ahead` ten jobs that take all slots for `runMs`. */
async function runTen(ahead: PrefetchSizer, pass: AdvanceClock, runMs: number): Promise<void> {
  const startedAt = ahead.started(1);
  await pass(runMs);
  for (let job = 0; job < 10; job++) {
    ahead.ended(startedAt, 0);
  }
}

test('working ahead begins only with jobs below 50 ms, and if it more than doubles a fetch', () =>
  withClock(async (pass) => {
    const ahead = new PrefetchSizer([], () => {});
    await runTen(ahead, pass, 50);
    assert.is(ahead.lacking(1), undefined);

    await runTen(ahead, pass, 49);
    assert.equal([ahead.lacking(4), ahead.lacking(5)], [10, undefined]);
  }));

test('a buffer that has passed a check is checked again', () =>
  withClock(async (pass) => {
    const buffer = ['a', 'b'];
    const ahead = new PrefetchSizer(buffer, () => buffer.splice(0));
    ahead.watch();
    await pass(900);
    await runTen(ahead, pass, 1);
    await pass(100);
    assert.is(buffer.length, 2);

    await pass(1_000);
    assert.is(buffer.length, 0);
  }));

test.run();
