import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HoldScope } from '../../../proto/holds.ts';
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

/** Lets `web-1` answer all ready builds with a hold, again and again. */
async function throttle(rig: RuntimeRig, hold: HoldScope, delayMs: number, seconds: number) {
  const { queues } = rig.router;
  const request = { max: 100, waitMs: 0, leaseMs: undefined, consumer: 'web-1' };
  const failure = { delayMs, error: 'HTTP 429', temporary: true, hold } as const;

  for (let second = 0; second < seconds; second++) {
    await buildsOf(rig).pass(1_000);
    const builds = await queues.receive(ann, 'q', request, new AbortController().signal);
    const nack = builds.map(({ lease }) => ({ lease, ...failure }));
    if (nack.length > 0) {
      await queues.settle(ann, 'q', { ...nothing, nack });
    }
  }
}

for (const [hold, options, lateAfterSeconds] of [
  ['queue', { lateAfterMs: 10_000 }, 10],
  ['queue', {}, 60],
  ['key', { lateAfterMs: 10_000, fairBy: 'key' }, 10],
] as const) {
  test(`jobs that one short hold after another keeps back are late: ${JSON.stringify(options)}`, () =>
    withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'q', { ...options, maxHoldMs: 600_000 });
      const builds = buildsOf(rig, 'queue', 'q', { queue: 'q', key: 'acme' });
      const judged = async () =>
        (await builds.why()).map(({ cause, severity, facts }) => [cause, severity, facts.held]);
      await builds.send(30);

      const delayMs = 500 * lateAfterSeconds;
      await throttle(rig, hold, delayMs, 8);
      assert.equal(await judged(), [['on_hold', 'fine', 30]]);

      await throttle(rig, hold, delayMs, lateAfterSeconds + 1);
      assert.equal(await judged(), [['on_hold', 'warning', 30]]);
      assert.is((await metricsOf(rig)).isLate, true);
    }));
}

test.run();
