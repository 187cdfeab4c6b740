import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withProxy } from '../../../broker/test/rig/with-proxy.ts';
import { pollHeader, pollPaths, queuePaths } from '../../../proto/http/paths.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import type { QueueClient } from '../resources/queue-client.ts';
import { gate } from '../test/gate.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const leaseMs = 3_600_000;

/** Creates queues on which a lost lease makes a dead letter, each with `length` messages. */
async function filledQueues(admin: Chasqui, count: number, length: number): Promise<QueueClient[]> {
  const fill = async (name: string) => {
    await admin.queues.create({ name, maxAttempts: 1, leaseMs });
    await admin.queue(name).send(Array.from({ length }, (_, payload) => ({ payload })));
    return admin.queue(name);
  };
  return Promise.all(Array.from({ length: count }, (_, at) => fill(`jobs-${at}`)));
}

async function totals(queues: readonly QueueClient[]) {
  const all = await Promise.all(queues.map(async (queue) => (await queue.info()).counts));
  const sum = (name: 'leased' | 'dead' | 'acked') => all.reduce((total, counts) => total + counts[name], 0);
  return { leased: sum('leased'), dead: sum('dead'), acked: sum('acked') };
}

for (const transport of ['rest', 'auto'] as const) {
  test(`100 stops of busy workers behind a slow proxy leave no lease and no dead letter (${transport})`, () =>
    withNodeAndClient((admin, { url, adminToken }) =>
      withProxy(url, async (proxy) => {
        proxy.delayMs = 15;
        const queues = await filledQueues(admin, 50, 100);
        let done = 0;
        for (let round = 0; round < 2; round++) {
          const client = await connect({
            nodes: proxy.address,
            learnNodes: false,
            refreshToken: adminToken,
            transport,
          });
          const busy = gate();
          const goal = done + 300 + round * 7;
          for (const { name } of queues) void client.queue(name).work(() => ++done === goal && busy.open());
          await busy.opened;
          await client.close();
          assert.equal(await totals(queues), { leased: 0, dead: 0, acked: done });
        }
      }),
    ));
}

test('an aborted batch and a closed loop give back the messages that were on their way', () =>
  withNodeAndClient((admin, { url, adminToken }) =>
    withProxy(url, async (proxy) => {
      const queues = await filledQueues(admin, 1, 2);
      const client = await connect({ nodes: proxy.address, learnNodes: false, refreshToken: adminToken });
      const jobs = client.queue('jobs-0');
      await jobs.info();
      proxy.delayMs = 100;
      const stop = new AbortController();
      const untilLeased = () => waitUntil('it is leased', async () => (await totals(queues)).leased === 1);
      const batch = jobs.receiveBatch({ signal: stop.signal });
      await untilLeased();
      stop.abort('enough');
      // On a busy machine the answer may have come before the abort.
      await batch.then(([message]) => message!.release()).catch((reason) => assert.is(reason, 'enough'));
      assert.is((await totals(queues)).leased, 0);
      const next = jobs.receive().next();
      await untilLeased();
      await client.close();
      assert.is((await totals(queues)).leased, 0);
      await next;
    }),
  ));

test('only the caller of a poll can end it', () =>
  withNodeAndClient(async (admin, { url, tokenOf }) => {
    await admin.queues.create({ name: 'jobs' });
    const ann = await tokenOf('ann');
    const bob = await tokenOf('bob');
    const headersOf = (token: string) => ({ authorization: `Bearer ${token}` });
    const headers = { ...headersOf(ann), 'content-type': 'application/json', [pollHeader]: 'p1' };
    const poll = fetch(url + queuePaths.receive('jobs'), { method: 'POST', headers, body: '{"waitMs":60000}' });
    await waitUntil('it waits', async () => (await admin.queue('jobs').consumers()).length === 1);
    const end = async (token: string, id: string) =>
      (await fetch(url + pollPaths.one(id), { method: 'DELETE', headers: headersOf(token) })).json();
    assert.equal([await end(bob, 'p1'), await end(ann, 'p2')], [{ ended: false }, { ended: false }]);
    assert.equal(await end(ann, 'p1'), { ended: true });
    assert.equal(await (await poll).json(), { messages: [] });
    assert.equal(await end(ann, 'p1'), { ended: false });
  }));

test('a stop gives up a poll that the node neither ends nor answers', () =>
  withNodeAndClient((admin, { url, adminToken }) =>
    withProxy(url, async (proxy) => {
      await admin.queues.create({ name: 'jobs' });
      await using client = await connect({ nodes: proxy.address, learnNodes: false, refreshToken: adminToken });
      const stop = new AbortController();
      const batch = client.queue('jobs').receiveBatch({ waitMs: 60_000, signal: stop.signal });
      await waitUntil('it waits', async () => (await admin.queue('jobs').consumers()).length === 1);
      proxy.refusing = true;
      proxy.responses = 'swallow';
      stop.abort('enough');
      assert.is(await batch.catch((reason) => reason), 'enough');
    }),
  ));

test.run();
