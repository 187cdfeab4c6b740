import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withProxy } from '../../../broker/test/rig/network/with-proxy.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { pollHeader, pollPaths, queuePaths } from '../../../proto/http/paths.ts';
import { connect } from '../connect.ts';
import { createFilledQueues, totals } from '../test/filled-queues.ts';
import { withNodeAndClient } from '../test/with-node.ts';

test('an aborted batch and a closed loop give back the messages that were on their way', () =>
  withNodeAndClient((admin, { url, adminToken }) =>
    withProxy(url, async (proxy) => {
      const queues = await createFilledQueues(admin, 1, 2);
      const client = await connect({
        nodes: proxy.address,
        learnNodes: false,
        refreshToken: adminToken,
      });
      const jobs = client.queue('jobs-0');
      await jobs.info();
      proxy.delayMs = 100;
      const stop = new AbortController();
      const untilLeased = () =>
        waitUntil('it is leased', async () => (await totals(queues)).leased === 1);
      const batch = jobs.receiveBatch({ signal: stop.signal });
      await untilLeased();
      stop.abort('enough');
      // On a busy machine the response may have come before the abort.
      await batch
        .then(([message]) => message!.release())
        .catch((reason) => assert.is(reason, 'enough'));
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
    await admin.queues.create({ name: 'jobs', shared: true });
    const ann = await tokenOf('ann');
    const bob = await tokenOf('bob');
    const headersOf = (token: string) => ({ authorization: `Bearer ${token}` });
    const headers = { ...headersOf(ann), 'content-type': 'application/json', [pollHeader]: 'p1' };
    const poll = fetch(url + queuePaths.receive('jobs'), {
      method: 'POST',
      headers,
      body: '{"waitMs":60000}',
    });
    await waitUntil('it waits', async () => (await admin.queue('jobs').consumers()).length === 1);
    const end = async (token: string, id: string) =>
      (
        await fetch(url + pollPaths.one(id), { method: 'DELETE', headers: headersOf(token) })
      ).json();
    assert.equal(
      [await end(bob, 'p1'), await end(ann, 'p2')],
      [{ ended: false }, { ended: false }],
    );
    assert.equal(await end(ann, 'p1'), { ended: true });
    assert.equal(await (await poll).json(), { messages: [] });
    assert.equal(await end(ann, 'p1'), { ended: false });
  }));

test('a stop gives up a poll that the node neither ends nor responds to', () =>
  withNodeAndClient((admin, { url, adminToken }) =>
    withProxy(url, async (proxy) => {
      await admin.queues.create({ name: 'jobs' });
      await using client = await connect({
        nodes: proxy.address,
        learnNodes: false,
        refreshToken: adminToken,
      });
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
