import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { slowly, waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { connect } from '../connect.ts';
import { gate } from '../test/gate.ts';
import { problem, type ScriptedRequest } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { withClient } from '../test/with-client.ts';
import { withGateway } from '../test/with-gateway.ts';
import { withNodeAndClient } from '../test/with-node.ts';

/** Collects the connections that this process opens. */
function watchConnections(): Socket[] & Disposable {
  const sockets: Socket[] = [];
  const record = (event: unknown) => sockets.push((event as { socket: Socket }).socket);
  subscribe('net.client.socket', record);
  return Object.assign(sockets, {
    [Symbol.dispose]: () => void unsubscribe('net.client.socket', record),
  });
}

const times = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make);

test('a client with 1,000 workers stays on a few sockets, also after they all broke', () =>
  withNodeAndClient((admin, node) =>
    withGateway(node.url, async (gateway) => {
      await admin.queues.create({ name: 'jobs' });
      await using client = await connect({ nodes: gateway.url, refreshToken: node.adminToken });
      using sockets = watchConnections();
      const port = Number(new URL(gateway.url).port);
      const connections = () =>
        sockets.filter((one) => !one.destroyed && one.remotePort === port).length;

      let running = 0;
      let done = 0;
      const allRun = gate();
      const handle = () => (++running === 1_000 ? allRun.open() : allRun.opened);
      times(1_000, () => client.queue('jobs').work(handle, { onDone: () => done++ }));

      await Promise.all(times(1_000, () => admin.queue('jobs').send({ payload: 1 })));
      await waitUntil('each worker has done a job', () => done === 1_000, slowly);
      assert.ok(connections() < 2 * limits.clientRequestsMax, `${connections()} connections`);

      const { upgrades } = gateway.seen;
      using opened = watchConnections();
      gateway.cut();
      await waitUntil('the polls are back', () => gateway.seen.upgrades >= upgrades + 8, slowly);
      // The gateway opens one connection to the node for each of the client's.
      assert.ok(opened.length < 2 * 20, `${opened.length} new connections`);
    }),
  ));

test('calls beyond the limit of connections wait, and one that is aborted meanwhile is never sent', async () => {
  const responses = gate();
  const script = () => responses.opened.then(() => ({ body: { name: 'q' } }));
  await withClient(script, async ({ client, node }) => {
    using sockets = watchConnections();
    const calls = times(300, () => client.queues.info('q'));
    const stop = new AbortController();
    const aborted = client.queues.info('other', { signal: stop.signal }).catch(() => 'aborted');
    await waitUntil('the limit is reached', () => node.asked.length >= limits.clientRequestsMax);
    stop.abort();
    assert.is(await aborted, 'aborted');

    responses.open();
    await Promise.all(calls);
    assert.equal([node.asked.length, sockets.length], [300, limits.clientRequestsMax]);
  });
});

test('many workers go on over REST if their upgrade hangs', () => {
  const queue = new ScriptedQueue('jobs');
  const script = (asked: ScriptedRequest) =>
    asked.method === 'POST' ? gate().opened.then(() => ({})) : queue.script(asked);
  return withClient(script, async ({ client, node }) => {
    node.hangsAtUpgrades = true;
    times(20, () => client.queue('jobs').work(() => {}));
    await waitUntil('all poll', () => node.askedOf('/v1/queues/jobs/receive').length >= 20);
    assert.is(node.upgrades, 1);
  });
});

const overloads = {
  'refuses calls': () => problem('too_many_requests'),
  'never responds': () => gate().opened.then(() => ({})),
};
for (const [what, response] of Object.entries(overloads)) {
  test(`a starting worker outlasts a node that ${what} for longer than the client's timeout`, () => {
    const queue = new ScriptedQueue('jobs');
    queue.push('one');
    const timeoutMs = 500;
    const until = performance.now() + 2.5 * timeoutMs;
    const script = (asked: ScriptedRequest) =>
      performance.now() < until ? response() : queue.script(asked);
    return withClient(
      script,
      async ({ client }) => {
        const stop = new AbortController();
        await client.queue('jobs').work(() => stop.abort(), { signal: stop.signal });
        assert.ok(stop.signal.aborted);
      },
      { timeoutMs },
    );
  });
}

test.run();
