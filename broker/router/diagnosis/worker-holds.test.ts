import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HoldScope } from '../../../proto/nack-hold-types.ts';
import { adviceOf } from '../../../proto/shared/diagnosis/advice.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, buildsOf, metricsOf, watcher } from '../test/troubled-queue.ts';

const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };

/** Lets `web-1` nack up to 20 builds with a hold of ten minutes, and then wait for more. */
async function holdBuilds(rig: RuntimeRig, hold: HoldScope, signal: AbortSignal) {
  const { queues } = rig.router;
  const builds = buildsOf(rig, 'queue', 'q', { queue: 'q', key: 'acme' });
  const receive = (waitMs: number) =>
    queues.receive(ann, 'q', { max: 20, waitMs, leaseMs: undefined, consumer: 'web-1' }, signal);
  await builds.send(100);

  const failure = { delayMs: 600_000, error: 'HTTP 429', temporary: true, hold } as const;
  const nack = (await receive(0)).map(({ lease }) => ({ lease, ...failure }));
  await queues.settle(ann, 'q', { ...nothing, nack });

  const judgedAfter = async (ms: number) => {
    await builds.pass(ms);
    receive(10_000).catch(() => {});
    await builds.send(1);
    return (await builds.why()).map(({ cause, severity }) => `${cause} ${severity}`).join(', ');
  };
  return { ...builds, judgedAfter };
}

for (const [hold, options, says] of [
  ['queue', {}, 'delivery for another 8m, 102 waiting'],
  ['key', { fairBy: 'key' }, 'key "acme" for another 8m'],
  ['key', { ordered: 'key' }, 'key "acme" for another 8m'],
] as const) {
  test(`why names only the hold, and warns once the queue is late: ${JSON.stringify(options)}`, () =>
    withRuntime(async (rig) => {
      const polls = new AbortController();
      await rig.router.createQueue(ann, 'q', { ...options, maxHoldMs: 600_000 });
      const builds = await holdBuilds(rig, hold, polls.signal);

      const betweenPolls = (await builds.why()).map(({ cause }) => cause);
      assert.equal(betweenPolls, ['on_hold']);
      assert.is(await builds.judgedAfter(10_000), 'on_hold fine');
      assert.is(await builds.judgedAfter(60_000), 'on_hold warning');
      assert.is((await builds.why())[0]!.sentence, `On hold: web-1 holds ${says}.`);
      assert.not.match(JSON.stringify(await builds.why({}, watcher)), /web-1|acme/);

      await rig.router.queues.pause(ann, 'q', false);
      await builds.pass(10);
      assert.not.match(await builds.judgedAfter(10), /on_hold|failing/);
      polls.abort();
    }));
}

/** Lets `web-1` respond to builds with a hold, again and again. Each call takes a second. */
function throttled(rig: RuntimeRig, max: number, hold: HoldScope, delayMs: number) {
  const { queues } = rig.router;
  const builds = buildsOf(rig, 'queue', 'q', { queue: 'q', key: 'acme' });
  const request = { max, waitMs: 0, leaseMs: undefined, consumer: 'web-1' };
  const failure = { delayMs, error: 'HTTP 429', temporary: true, hold } as const;

  /** Returns the different verdicts of these seconds. */
  async function run(seconds: number): Promise<string[]> {
    const verdicts = new Set<string>();
    for (let second = 0; second < seconds; second++) {
      const taken = await queues.receive(ann, 'q', request, new AbortController().signal);
      await builds.pass(1_000);
      const reasons = await builds.why({ compare: false });
      verdicts.add(reasons.map(({ cause, severity }) => `${cause} ${severity}`).join(', '));

      const nack = taken.map(({ lease }) => ({ lease, ...failure }));
      if (nack.length > 0) {
        await queues.settle(ann, 'q', { ...nothing, nack });
      }
    }
    return [...verdicts];
  }
  return { ...builds, run };
}

// Repeated nacks back off, so the delays of the jobs soon outlast a short hold.
for (const [hold, max, delayMs, options] of [
  ['queue', 30, 30_000, {}],
  ['queue', 30, 1_000, { lateAfterMs: 10_000 }],
  ['queue', 1, 1_000, { lateAfterMs: 10_000 }],
  ['key', 30, 5_000, { lateAfterMs: 10_000, fairBy: 'key' }],
  ['key', 1, 1_000, { lateAfterMs: 10_000, fairBy: 'key' }],
] as const) {
  const setting = `${max} at once, ${hold} held for ${delayMs} ms`;
  test(`jobs that one hold after another keeps back are late, and never failing: ${setting}`, () =>
    withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'q', { ...options, maxHoldMs: 600_000 });
      const builds = throttled(rig, max, hold, delayMs);
      await builds.send(30);

      await builds.run(1);
      assert.equal(await builds.run(5), ['on_hold fine']);

      await builds.run('lateAfterMs' in options ? 10 : 60);
      assert.equal(await builds.run(70), ['on_hold warning']);
      assert.is((await metricsOf(rig)).isLate, true);

      const [held] = await builds.why();
      assert.ok(rig.clock.now() - Date.parse(held!.since!) > 70_000);
    }));
}

test("a held job is on hold until its nack's delay ends, and no longer after another outcome", () =>
  withRuntime(async (rig) => {
    const { queues } = rig.router;
    await rig.router.createQueue(ann, 'q', { maxHoldMs: 1_000 });
    const builds = throttled(rig, 2, 'queue', 60_000);
    await builds.send(2);
    await builds.run(3);

    const [held] = await builds.why();
    assert.is(
      held!.sentence,
      'On hold: the nacks of web-1 delay messages for another 58s, 2 waiting.',
    );
    assert.equal(adviceOf(held!, { noun: 'queue', name: 'q' }).repair?.command, [
      'queue',
      'retry',
      'q',
    ]);

    await builds.pass(60_000);
    const request = { max: 2, waitMs: 1_000, leaseMs: undefined, consumer: 'web-1' };
    const [first, second] = await queues.receive(ann, 'q', request, new AbortController().signal);
    const nack = [{ lease: second!.lease, delayMs: 60_000, error: 'no licence' }];
    await queues.settle(ann, 'q', { ...nothing, ack: [first!.lease], nack });
    assert.not.match(JSON.stringify(await builds.why()), 'on_hold');
  }));

test.run();
