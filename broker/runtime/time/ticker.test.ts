import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { MessageToSend } from '../../router/messages/message-types.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { type RuntimeRig, withRuntime } from '../test/with-runtime.ts';

const ana = { user: 'ana', admin: false };
const content = { payload: Buffer.from('a'), contentType: 'text/plain', headers: [], key: '' };

/** Moves the clock by `ms` in small steps, and returns the number of the node's ticks. */
async function ticksIn({ runtime, clock }: RuntimeRig, ms: number): Promise<number> {
  let ticks = 0;
  runtime.addHooks({ tickQuotas: () => void ticks++ });
  for (let passed = 0; passed < ms; passed += 10) {
    clock.tick(10);
    await new Promise(setImmediate);
  }
  return ticks;
}

/** Runs a node that has been idle for a while. Its queue `q` moves dead letters to `failed`. */
function withRestingNode(use: (rig: RuntimeRig) => Promise<void>): Promise<void> {
  return withRuntime(async (rig) => {
    await rig.router.createQueue(ana, 'failed', {});
    await rig.router.createQueue(ana, 'q', { deadTo: 'failed' });
    await ticksIn(rig, 3_100);
    await use(rig);
  });
}

function send({ router }: RuntimeRig, changes: Partial<MessageToSend> = {}) {
  return router.send(ana, [{ queue: 'q', ...content, dueAt: 0, sequence: undefined, ...changes }]);
}

function receive({ router }: RuntimeRig, waitMs: number) {
  const request = { max: 1, waitMs, leaseMs: undefined, consumer: '' };
  return router.queues.receive(ana, 'q', request, new AbortController().signal);
}

test('an idle node wakes once a second', () =>
  withRuntime(async (rig) => {
    await ticksIn(rig, 3_000);
    assert.is(await ticksIn(rig, 10_000), 10);
  }));

test('light traffic causes about four ticks per second', () =>
  withRestingNode(async (rig) => {
    let ticks = 0;
    for (let sent = 0; sent < 60; sent++) {
      await send(rig);
      ticks += await ticksIn(rig, 50);
    }
    assert.ok(ticks >= 9 && ticks <= 13, `${ticks} ticks`);
  }));

test('a large write makes the ticks fast for a second', () =>
  withRestingNode(async (rig) => {
    await send(rig, { payload: new Uint8Array(100_000) });
    assert.is(await ticksIn(rig, 1_000), 20);
    assert.ok((await ticksIn(rig, 2_000)) <= 3);
  }));

test('a change of the catalog makes the ticks fast', () =>
  withRestingNode(async (rig) => {
    await rig.router.createQueue(ana, 'another', {});
    assert.is(await ticksIn(rig, 500), 10);
  }));

for (const delayMs of [120, 5_230]) {
  test(`a resting node delivers a message with a delay of ${delayMs} ms on time`, () =>
    withRestingNode(async (rig) => {
      await send(rig, { dueAt: rig.clock.now() + delayMs });
      let isDelivered = false;
      void receive(rig, 10_000).then(() => (isDelivered = true));

      await ticksIn(rig, delayMs - 10);
      assert.not.ok(isDelivered);
      await ticksIn(rig, 10);
      await waitUntil('the message is delivered', () => isDelivered);
    }));
}

test('a resting node runs a schedule on time', () =>
  withRuntime(async (rig) => {
    // The slow timer then fires between two full seconds.
    rig.clock.setBy = 400;
    await rig.router.createQueue(ana, 'q', {});
    const schedule = { queue: 'q', cron: '*/5 * * * * *', message: content };
    await rig.router.schedules.create(ana, 'reports', schedule);

    await ticksIn(rig, 4_600);
    await waitUntil('the run is sent', () => rig.runtime.stats.scheduleRuns.sent === 1);
  }));

test('a resting node moves a dead letter within 50 ms', () =>
  withRestingNode(async (rig) => {
    await send(rig);
    const [message] = await receive(rig, 0);
    await ticksIn(rig, 2_000);
    const reject = [{ lease: message!.lease, reason: 'bad' }];
    await rig.router.queues.settle(ana, 'q', {
      ack: [],
      nack: [],
      extend: [],
      release: [],
      reject,
    });

    await ticksIn(rig, 50);
    const counts = async () => (await rig.router.getQueue(ana, 'failed')).counts;
    await waitUntil('the letter has moved', async () => (await counts()).ready === 1);
  }));

test('a busy node checks for due checkpoints twice per second, and not at each tick', () =>
  withRuntime(async (rig) => {
    const { span } = rig.runtime.queueRunners[0]!.log;
    let checks = 0;
    span.dueTrim = () => void checks++;

    await rig.router.createQueue(ana, 'q', {});
    assert.is(await ticksIn(rig, 1_000), 20);
    assert.is(checks, 2);
  }));

test.run();
