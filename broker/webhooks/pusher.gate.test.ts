// The timeouts of a pusher, on a manual clock.
import { pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NodeRouter } from '../router/node-router.ts';
import { changeLeaderOnce } from '../router/test/change-leader-once.ts';
import { type RuntimeRig, withRuntime } from '../runtime/test/with-runtime.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { AddressGuard } from '../webhook-security/address-guard.ts';
import { PusherSupervisor } from './pusher-supervisor.ts';
import { secret, type Target, withTarget } from './test/with-target.ts';

const ana = { user: 'ana', admin: false };
const leaseMs = 10_000;

/**
 * Runs a test in which two messages were pushed, and the target has not responded. Each message has
 * one attempt.
 */
const withOpenRequests = (
  body: (rig: RuntimeRig, target: Target, webhooks: PusherSupervisor) => Promise<void>,
) =>
  withTarget((target) =>
    withRuntime(async (rig) => {
      const { runtime, clock } = rig;
      const guard = new AddressGuard(['127.0.0.1']);
      const router = new NodeRouter(runtime, 'memory', guard);
      target.respond = () => undefined;
      await router.createQueue(ana, 'q', {
        webhook: target.url,
        webhookSecret: secret,
        leaseMs,
        maxAttempts: 1,
      });
      const message = {
        queue: 'q',
        payload: Buffer.from('1'),
        contentType: 'text/plain',
        headers: [],
        key: '',
      };
      await router.send(ana, Array(2).fill({ ...message, dueAt: 0 }));
      const webhooks = new PusherSupervisor({
        runtime,
        router,
        guard,
        clock,
        log: pino({ enabled: false }),
      });
      clock.tick(100);
      await target.received(2);
      await body({ ...rig, router }, target, webhooks);
    }),
  );

const countsOf = async ({ router }: RuntimeRig) => (await router.getQueue(ana, 'q')).counts;

test('the lease time is the timeout of a request', () =>
  withOpenRequests(async (rig, target, webhooks) => {
    rig.clock.tick(leaseMs - 1);
    target.requests[0]!.response.end();
    await waitUntil(
      'the message with a response is acked',
      async () => (await countsOf(rig)).acked === 1,
    );
    rig.clock.tick(1);
    await waitUntil('the other message is dead', async () => (await countsOf(rig)).dead === 1);
    const { items } = await rig.router.queues.browse(ana, 'q', { state: 'dead', limit: 1 });
    assert.match(JSON.stringify(items), 'no answer in time');
    await webhooks.close();
  }));

test('a stop lets open requests finish for 4 s, and then releases their messages', () =>
  withOpenRequests(async (rig, target, webhooks) => {
    const closed = webhooks.close();
    rig.clock.tick(3_999);
    target.requests[0]!.response.end();
    await waitUntil(
      'the message with a response is acked',
      async () => (await countsOf(rig)).acked === 1,
    );
    rig.clock.tick(1);
    await closed;
    const { ready, dead } = await countsOf(rig);
    assert.equal([ready, dead], [1, 0]);
  }));

test('a pusher that stops on a running node retries the release of its messages', () =>
  withOpenRequests(async (rig, _target, webhooks) => {
    await rig.router.updateQueue(ana, 'q', { webhook: '' });
    const refused = changeLeaderOnce(rig.router.queues, 'release');
    rig.clock.tick(100);
    rig.clock.tick(4_000);
    await refused;
    await waitUntil('both messages are ready', async () => {
      rig.clock.tick(10);
      return (await countsOf(rig)).ready === 2;
    });
    await webhooks.close();
  }));

for (const [kind, status, state] of [
  ['ack', 200, 'acked'],
  ['release', 503, 'ready'],
] as const) {
  test(`the ${kind} after a response of ${status} is retried after a change of leader`, () =>
    withOpenRequests(async (rig, target, webhooks) => {
      const refused = changeLeaderOnce(rig.router.queues, kind);
      target.requests[0]!.response.writeHead(status).end();
      await refused;
      await waitUntil(`the message is ${state}`, async () => {
        rig.clock.tick(10);
        return (await countsOf(rig))[state] === 1;
      });
      const closed = webhooks.close();
      rig.clock.tick(4_000);
      await closed;
    }));
}

/** Runs a test with the queue `q`. */
const withQueue = (options: object, body: (scene: Scene) => Promise<void>) =>
  withTarget((target) =>
    withRuntime(async ({ runtime, clock }) => {
      const guard = new AddressGuard(['127.0.0.1']);
      const router = new NodeRouter(runtime, 'memory', guard);
      await router.createQueue(ana, 'q', {
        webhook: target.url,
        webhookSecret: secret,
        leaseMs: 3_600_000,
        ...options,
      });
      const webhooks = new PusherSupervisor({
        runtime,
        router,
        guard,
        clock,
        log: pino({ enabled: false }),
      });
      const message = {
        queue: 'q',
        contentType: 'text/plain',
        headers: [],
        dueAt: 0,
        sequence: undefined,
      };
      await body({
        target,
        send: (text, key = '') =>
          router.send(ana, [{ ...message, payload: Buffer.from(text), key }]),
        async until(state, count) {
          await waitUntil(`${count} messages are ${state}`, async () => {
            const { counts } = await router.getQueue(ana, 'q');
            if (counts[state] >= count) {
              return true;
            }
            if (counts.leased === 0) {
              clock.tick(250);
            }
            return false;
          });
        },
        steady: () => runtime.steadyNow,
      });
      await webhooks.close();
    }),
  );

interface Scene {
  readonly target: Target;
  send(text: string, key?: string): Promise<unknown>;
  /** Lets time pass, while no request is open, until so many messages are in this state. */
  until(state: 'acked' | 'dead', count: number): Promise<void>;
  steady(): number;
}

for (const [status, limit] of [[410], [502], [503], [503, { maxLeased: 1 }]] as const) {
  test(`a message that alone gets ${status} dies and frees its key${limit ? ', also with a limit' : ''}`, () =>
    withQueue(
      { webhookConcurrency: 1, maxAttempts: 2, retryDelayMs: 100, ordered: 'key', ...limit },
      async (scene) => {
        scene.target.respond = ({ body }) => (String(body) === 'a1' ? status : 200);
        for (const text of ['a1', 'a2', 'b1', 'c1']) {
          await scene.send(text, text[0]);
        }
        await scene.until('acked', 3);
        await scene.until('dead', 1);
        assert.equal(
          scene.target.bodies.filter((text) => text !== 'a1'),
          ['b1', 'c1', 'a2'],
        );
      },
    ));
}

test('the backoff after a refusal does not use up the rate', () =>
  withQueue({ rate: '2/h' }, async ({ target, send, until, steady }) => {
    const startedAt = steady();
    target.respond = () => (target.requests.length === 1 ? 503 : 200);
    await send('1');
    await until('acked', 1);
    assert.ok(steady() - startedAt < 3_600_000);
  }));

test('a webhook gets the messages of other keys first, and the rest when their key opens', () =>
  withQueue({ ratePerKey: '1/10s' }, async ({ target, send, until, steady }) => {
    const startedAt = steady();
    for (const text of ['a1', 'a2', 'b1']) {
      await send(text, text[0]);
    }
    await until('acked', 3);
    assert.is(target.bodies.at(-1), 'a2');
    assert.ok(steady() - startedAt >= 10_000);
  }));

test.run();
