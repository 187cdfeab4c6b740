// Tells messages that always fail from outages, with a real queue and a simulated target.
import { pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { webhookTimeoutText } from '../../proto/shared/diagnosis/format-text.ts';
import { NodeRouter } from '../router/node-router.ts';
import { withRuntime } from '../runtime/test/with-runtime.ts';
import { AddressGuard } from '../webhook-security/address-guard.ts';
import { WebhookPusher } from './pusher.ts';
import { RequestSlotPool } from './request-slot-pool.ts';
import { secret } from './test/with-target.ts';
import type { TargetResponse, WebhookClient } from './webhook-client.ts';

const ana = { user: 'ana', admin: false };

/** Runs a webhook with default options whose target is simulated, so that hours take no time. */
const withSimulatedTarget = (options: object, body: (scene: Simulated) => Promise<void>) =>
  withRuntime(async ({ runtime, clock }) => {
    const router = new NodeRouter(runtime, 'memory', new AddressGuard(['127.0.0.1']));
    await router.createQueue(ana, 'q', {
      webhook: 'http://127.0.0.1:1/',
      webhookSecret: secret,
      ...options,
    });
    const pool = new RequestSlotPool(100, () => runtime.steadyNow);
    const post: WebhookClient['post'] = ({ body, timeoutMs }) => {
      const response = scene.respond(String(Buffer.from(body)));
      const ms = response === hang ? timeoutMs : 30;
      return new Promise((resolve) => runtime.after(ms, () => resolve(response)));
    };
    const tools = {
      runtime,
      pool,
      calls: router.queues,
      client: { post } as WebhookClient,
      log: pino({ enabled: false }),
      stopping: new AbortController().signal,
      requests: { succeeded: 0, failed: 0 },
      onOutOfFiles() {},
    };
    const start = () => new WebhookPusher(runtime.catalog.log.state.queues.get('q')!, tools);
    let pusher: WebhookPusher | undefined;
    const message = {
      queue: 'q',
      contentType: 'text/plain',
      headers: [],
      dueAt: 0,
      sequence: undefined,
    };
    const scene: Simulated = {
      respond: (text) => (text.startsWith('bad') ? hang : { status: 200 }),
      downMs: 0,
      send: (texts) =>
        router.send(
          ana,
          texts.map((text, at) => ({
            ...message,
            payload: Buffer.from(text),
            key: `${text}${at}`,
          })),
          {},
        ),
      async run(ms, isDone = () => false) {
        pusher ??= start();
        for (let passed = 0; ; passed += stepMs) {
          const { counts } = await router.getQueue(ana, 'q');
          if (passed >= ms || isDone(counts)) {
            return counts;
          }
          await finishPendingWork();
          clock.tick(stepMs);
          if (pusher.symptoms.webhookDown) {
            scene.downMs += stepMs;
          }
        }
      },
      async restart() {
        let isStopped = false;
        void pusher!.stop().then(() => (isStopped = true));
        await scene.run(60_000, () => isStopped);
        pusher = undefined;
      },
    };
    await body(scene);
    await scene.restart();
  });

/**
 * Lets the node write its entries and respond to its calls, which takes some ticks of the event
 * loop.
 */
async function finishPendingWork(): Promise<void> {
  for (let ticks = 0; ticks < 5; ticks++) {
    await new Promise(setImmediate);
  }
}

const stepMs = 1_000;
const minute = 60_000;
const hang = { error: webhookTimeoutText, wasConnected: true };
const reset = { error: 'connection closed without an answer', wasConnected: true };
const times = (count: number, text: string) => new Array<string>(count).fill(text);

type Counts = Record<'acked' | 'dead', number>;
interface Simulated {
  respond(text: string): TargetResponse;
  /** The time for which the target has counted as down. */
  downMs: number;
  send(texts: string[]): Promise<unknown>;
  /** Lets time pass, at most until `isDone`. */
  run(ms: number, isDone?: (counts: Counts) => boolean): Promise<Counts>;
  restart(): Promise<void>;
}

test('a target that hangs on one message in twenty is never called down, and the others flow', () =>
  withSimulatedTarget({}, async (scene) => {
    for (let round = 1; round <= 12; round++) {
      await scene.send(['bad', ...times(19, 'good')]);
      assert.is((await scene.run(25_000)).acked, 19 * round);
    }
    assert.is((await scene.run(30 * minute, ({ dead }) => dead === 12)).dead, 12);
    assert.is(scene.downMs, 0);
  }));

for (const [name, failure, options] of [
  ['hangs', hang, {}],
  ['hangs, with order by key', hang, { ordered: 'key' }],
  ['hangs, with a rate', hang, { rate: '1/s' }],
  ['closes the connection', reset, {}],
  ['responds with 500', { status: 500 }, { webhookConcurrency: 1 }],
  ['responds with 504', { status: 504 }, {}],
] as const) {
  test(`eight messages let fifty others pass and become dead letters, if the target ${name}`, () =>
    withSimulatedTarget(options, async (scene) => {
      scene.respond = (text) => (text === 'bad' ? failure : { status: 200 });
      await scene.send([...times(8, 'bad'), ...times(50, 'good')]);
      assert.is((await scene.run(3 * minute, ({ acked }) => acked === 50)).acked, 50);
      assert.is((await scene.run(30 * minute, ({ dead }) => dead === 8)).dead, 8);
    }));
}

test('after a restart, messages that have lost attempts are no sign of an outage', () =>
  withSimulatedTarget({}, async (scene) => {
    for (let round = 0; round < 6; round++) {
      await scene.send(['bad', 'good']);
      await scene.run(35_000);
    }
    await scene.restart();
    assert.is((await scene.run(30 * minute, ({ dead }) => dead === 6)).dead, 6);
    assert.is(scene.downMs, 0);
  }));

for (const failure of [hang, { status: 500 }, { status: 502 }]) {
  test(`two outages with ${JSON.stringify(failure)} in a row make no dead letter`, () =>
    withSimulatedTarget({ maxAttempts: 3 }, async (scene) => {
      await scene.send(times(20, 'good'));
      let accepts = 0;
      scene.respond = () => (accepts-- > 0 ? { status: 200 } : failure);
      await scene.run(5 * minute);
      accepts = 2;
      await scene.run(10 * minute);
      accepts = 100;
      const { acked, dead } = await scene.run(20 * minute, ({ acked }) => acked === 20);
      assert.equal({ acked, dead }, { acked: 20, dead: 0 });
    }));
}

test.run();
