// Every URL here leads to a server of the test.
import http from 'node:http';
import { pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../proto/options.ts';
import { connect } from '../../tui/client/client.ts';
import { NodeRouter } from '../router/node-router.ts';
import { withRuntime } from '../runtime/test/with-runtime.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { withNode } from '../test/rig/with-node.ts';
import { AddressGuard } from '../webhook-security/address-guard.ts';
import { PusherSupervisor } from './pusher-supervisor.ts';
import { secret, type Target, withTarget } from './test/with-target.ts';

const hour = 3_600_000;
const admin = { user: 'admin', admin: true };
const hookTo = ({ url }: Target, path: string) => ({
  webhook: `${url}/${path}`,
  webhookSecret: secret,
  leaseMs: hour,
});
const hangsUnlessHealthy: Target['respond'] = ({ path }) =>
  path.endsWith('healthy') ? 204 : undefined;

interface Scene {
  readonly target: Target;
  readonly webhooks: PusherSupervisor;
  /** Creates a queue with a webhook, and sends it `count` messages that have one attempt each. */
  fill(user: string, name: string, count: number, options?: Partial<GroupOptions>): Promise<void>;
  countsOf(name: string): Promise<Readonly<Record<'ready' | 'leased' | 'acked' | 'dead', number>>>;
  /** Moves the manual clock until `check` holds. */
  passUntil(what: string, check: () => boolean | Promise<boolean>): Promise<unknown>;
  eventCodes(): string[];
}

const withLimit = (connectionsMax: number, body: (scene: Scene) => Promise<void>) =>
  withTarget((target) =>
    withRuntime(async ({ runtime, clock }) => {
      const guard = new AddressGuard(['127.0.0.1']);
      const router = new NodeRouter(runtime, 'memory', guard);
      const webhooks = new PusherSupervisor({
        runtime,
        router,
        guard,
        clock,
        log: pino({ enabled: false }),
        connectionsMax,
      });
      target.respond = hangsUnlessHealthy;
      const fill: Scene['fill'] = async (user, queue, count, options) => {
        const actor = { user, admin: false };
        await router.createQueue(actor, queue, {
          ...hookTo(target, queue),
          maxAttempts: 1,
          ...options,
        });
        const message = {
          queue,
          payload: Buffer.from('1'),
          contentType: 'text/plain',
          headers: [],
          key: '',
          dueAt: 0,
        };
        if (count > 0) {
          await router.send(actor, Array(count).fill(message));
        }
      };
      await body({
        target,
        webhooks,
        fill,
        countsOf: async (name) => (await router.getQueue(admin, name)).counts,
        passUntil: (what, check) =>
          waitUntil(what, async () => {
            if (await check()) {
              return true;
            }
            clock.tick(500);
            return false;
          }),
        eventCodes: () =>
          runtime.events
            .since()
            .events.flatMap(({ code }) => (code.startsWith('webhook') ? code : [])),
      });
      const closed = webhooks.close();
      clock.tick(4_000);
      await closed;
    }),
  );

test('a hanging request yields to another user, and no waiting message is leased or uses an attempt', () =>
  withLimit(4, async ({ target, webhooks, fill, countsOf, passUntil, eventCodes }) => {
    await fill('ana', 'hanging', 10, { webhookConcurrency: 10 });
    await passUntil(
      'the limit is reached',
      () => target.open.length === 4 && webhooks.load.waiting === 1,
    );
    const { ready, leased } = await countsOf('hanging');
    assert.equal([ready, leased], [6, 4]);
    await fill('ben', 'healthy', 20);
    await passUntil(
      'the other user is served',
      async () => (await countsOf('healthy')).acked === 20,
    );
    target.respond = () => 204;
    for (const { response } of target.open) {
      response.end();
    }
    await passUntil(
      'the first user is served',
      async () => (await countsOf('hanging')).acked === 10,
    );
    assert.ok(target.requests.every(({ headers }) => headers['chasqui-attempt'] === '1'));
    assert.equal([webhooks.requests.failed, eventCodes()[0]], [0, 'webhooks_limited']);
  }));

test('idle webhooks take no connection from a busy one', () =>
  withLimit(2, async ({ target, fill, passUntil }) => {
    for (const name of ['a', 'b', 'c']) {
      await fill('ana', name, 0);
    }
    await fill('ana', 'hanging', 2);
    await passUntil('both requests are open', () => target.open.length === 2);
  }));

test('many webhooks start in steps of 50', () =>
  withLimit(2, async ({ webhooks, fill, passUntil }) => {
    for (let index = 0; index < 120; index++) {
      await fill('ana', `q${index}`, 0);
    }
    const started: number[] = [];
    await passUntil('all have started', () => started.push(webhooks.states.working) > 3);
    assert.equal(started, [0, 50, 100, 120]);
  }));

test('a webhook with a rate gets through while another fills the limit', () =>
  withLimit(2, async ({ target, fill, countsOf, passUntil }) => {
    await fill('ana', 'hanging', 9);
    await passUntil('the limit is reached', () => target.open.length === 2);
    await fill('ben', 'healthy', 1, { rate: '1/m' });
    await passUntil(
      'the other user is served',
      async () => (await countsOf('healthy')).acked === 1,
    );
  }));

test('a node that cannot open a file blames neither the target nor the message', async () => {
  const { createConnection } = http.Agent.prototype;
  let refusals = 0;
  http.Agent.prototype.createConnection = function (options, done) {
    const socket = createConnection.call(this, options, done)!;
    return ++refusals > 6
      ? socket
      : socket.destroy(Object.assign(new Error('too many open files'), { code: 'EMFILE' }));
  };
  try {
    await withLimit(4, async ({ webhooks, fill, countsOf, passUntil, eventCodes }) => {
      await fill('ana', 'healthy', 1);
      let wasDown = false;
      await passUntil('the message is acked', async () => {
        wasDown ||= webhooks.states.down > 0;
        return (await countsOf('healthy')).acked === 1;
      });
      assert.equal(
        [wasDown, webhooks.requests.failed, eventCodes()[0]],
        [false, 0, 'webhooks_out_of_files'],
      );
    });
  } finally {
    http.Agent.prototype.createConnection = createConnection;
  }
});

test('the verdict and the metrics show that the limit of the settings is reached', () =>
  withTarget((target) =>
    withNode({ webhookAllow: ['127.0.0.1'], webhookConnections: 2 }, async ({ address, token }) => {
      await using client = await connect({ nodes: [address], token });
      target.respond = hangsUnlessHealthy;
      await client.queues.create({ name: 'q', ...hookTo(target, 'q') });
      for (const payload of [1, 2, 3]) {
        await client.queue('q').send({ payload });
      }
      const isWaiting = async () =>
        (await client.queues.why('q')).find(({ cause }) => cause === 'webhook_waiting');
      assert.equal((await waitUntil('the webhook waits', isWaiting)).facts.max, 2);
      const metrics = await (await fetch(`${address}/metrics`)).text();
      for (const line of [
        'webhook_connections 2',
        'webhook_connections_max 2',
        'webhooks_waiting 1',
      ]) {
        assert.match(metrics, `\nchasqui_${line}\n`);
      }
      target.respond = () => 204;
      for (const { response } of target.open) {
        response.end();
      }
    }),
  ));

test.run();
