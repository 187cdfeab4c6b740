import * as assert from 'uvu/assert';
import type { RestRequest, RestResponse } from '../faults/cluster/cluster-client.ts';
import { waitUntil } from '../rig/wait-until.ts';

/** Makes a REST call at one node and resolves with the body. Rejects unless the call succeeds. */
export type Call = (
  method: RestRequest['method'] | 'PATCH',
  path: string,
  body?: object,
) => Promise<RestResponse['body']>;

/** The other questions about trouble. */
const questions = [
  '/v1/why',
  '/v1/incidents',
  '/v1/clients',
  '/v1/queues/{name}/workers',
  '/v1/queues/{name}/history',
  '/v1/queues/{name}/finished',
  '/v1/queues/{name}/postponement',
];

/** Uses every kind of request and query that a node forwards to the leader of a queue. */
export async function useQueue(call: Call, name: string): Promise<void> {
  const queue = `/v1/queues/${name}`;
  await call('POST', '/v1/queues', { name, private: true });
  await call('PATCH', queue, { leaseMs: 600_000 });
  const messages = [1, 2, 3, 4, 5].map((n) => ({
    payload: { n },
    key: 'k',
    headers: { a: 'b' },
    ttlMs: 3_600_000,
  }));
  await call('POST', `${queue}/messages`, { messages });
  // A leader that is handing over grants no lease, so the call must wait.
  const received = await call('POST', `${queue}/receive`, { max: 5, waitMs: 20_000 });
  const [acked, nacked, rejected, extended, released] = received.messages;
  assert.equal(
    [acked.payload, acked.key, acked.headers, acked.attempt],
    [{ n: 1 }, 'k', { a: 'b' }, 1],
  );
  const { results } = await call('POST', `${queue}/settle`, {
    ack: [acked.lease],
    nack: [{ lease: nacked.lease, delayMs: 600_000 }],
    reject: [{ lease: rejected.lease, reason: 'spoilt' }],
    extend: [{ lease: extended.lease, leaseMs: 600_000 }],
    release: [released.lease],
  });
  assert.equal(pluck(results, 'outcome'), ['acked', 'returned', 'dead', 'extended', 'released']);
  const counts = {
    accepted: 5,
    ready: 1,
    leased: 1,
    scheduled: 1,
    acked: 1,
    dead: 1,
    expired: 0,
    dropped: 0,
  };
  assert.equal((await call('GET', queue)).counts, counts);
  assert.is((await call('GET', `${queue}/consumers`)).consumers.length, 1);
  assert.equal(pluck((await call('GET', `${queue}/messages?state=dead`)).messages, 'error'), [
    'spoilt',
  ]);
  assert.match(
    JSON.stringify(await call('GET', `/v1/messages/${rejected.id}?history=true`)),
    'spoilt',
  );
  assert.ok(
    pluck((await call('GET', '/v1/queues?sort=dead&oldest=true')).queues, 'name').includes(name),
  );
  await call('GET', '/v1/stats');
  await call('POST', `${queue}/redrive`, {});
  await call('DELETE', `${queue}/messages/${released.id}`);
  await call('POST', `${queue}/purge`, {});
  assert.is((await call('GET', queue)).counts.dropped, 4);
  await call('DELETE', `${queue}?ifEmpty=true`);
}

/** Uses every kind of request and query that a node forwards to the leaders of a topic. */
export async function useTopic(call: Call, name: string): Promise<void> {
  const topic = `/v1/topics/${name}`;
  const subscription = `/v1/subscriptions/${name}`;
  const payloadsAt = async (path: string) => pluck((await call('GET', path)).messages, 'payload');
  await call('POST', '/v1/topics', { name, partitions: 2 });
  const publish = () =>
    call('POST', '/v1/messages', { messages: [{ topic: name, path: 'a', payload: 1 }] });
  await publish();
  assert.equal(await payloadsAt(`${topic}/messages`), [1]);
  assert.equal(await payloadsAt(`${topic}/messages?order=newest`), [1]);
  await call('GET', topic);
  await call('PUT', subscription, { filter: `${name}/#` });
  await call('POST', `${subscription}/seek`, { to: 'earliest' });
  assert.equal(await payloadsAt(`${subscription}/messages`), [1]);
  await call('DELETE', subscription);
  await call('POST', `${topic}/purge`);
  assert.equal(await payloadsAt(`${topic}/messages`), []);
  await useWildcard(call, name);
  // A slow leader may open its part of the feed after the first message.
  const feed = `/v1/feed?topic=${name}&waitMs=1000`;
  let page = await call('GET', feed);
  await waitUntil('the feed shows a message', async () => {
    await publish();
    page = await call('GET', `${feed}&cursor=${encodeURIComponent(page.cursor)}`);
    return page.messages[0]?.payload === 1;
  });
  await call('DELETE', topic);
}

/** Asks in each way why the jobs of a queue fail. Then it cancels a running job. */
export async function useDiagnosis(call: Call, name: string): Promise<void> {
  const queue = `/v1/queues/${name}`;
  const messages = Array.from({ length: 30 }, (_, n) => ({ payload: { n } }));
  await call('POST', '/v1/queues', { name, leaseMs: 600_000 });
  await call('POST', `${queue}/messages`, { messages });

  const received = await call('POST', `${queue}/receive`, { max: 20, waitMs: 20_000 });
  const [running, ...failing] = received.messages;
  const reject = pluck(failing, 'lease').map((lease) => ({ lease, reason: 'spoilt' }));
  await call('POST', `${queue}/settle`, { reject });

  // A leader leaves out the errors while its store counts as hung.
  await waitUntil('why names the error', async () => {
    const why = JSON.stringify(await call('GET', `${queue}/why`));
    assert.match(why, 'spoilt', why);
    return true;
  });
  for (const path of questions) {
    await call('GET', path.replace('{name}', name));
  }

  await call('DELETE', `${queue}/messages/${running.id}`);
  assert.is((await call('GET', queue)).counts.leased, 0);
  await call('DELETE', queue);
}

/** Receives from all partitions, with and without a wait. */
async function useWildcard(call: Call, topic: string): Promise<void> {
  const subscription = `/v1/subscriptions/${topic}-any`;
  const publish = (payload: number) =>
    call('POST', '/v1/messages', { messages: [{ topic, path: topic, payload }] });
  const receive = async (waitMs: number) =>
    pluck((await call('POST', `${subscription}/receive`, { waitMs })).messages, 'payload');
  await call('PUT', subscription, { filter: `+/${topic}`, leaseMs: 600_000 });

  // A change of leader may fail the receive before it is awaited.
  let hasEnded = false;
  const waiting = receive(20_000);
  void Promise.allSettled([waiting]).then(() => (hasEnded = true));
  await waitUntil('the consumer waits', async () => {
    const { consumers } = await call('GET', `${subscription}/consumers`);
    return hasEnded || consumers[0]?.waiting === 1;
  });
  await publish(2);
  assert.equal(await waiting, [2]);

  // A leader that is handing over grants no lease.
  await publish(3);
  await waitUntil('the message is received', async () => (await receive(0)).includes(3));
  await call('DELETE', subscription);
}

const pluck = (rows: readonly Record<string, unknown>[], field: string) =>
  rows.map((row) => row[field]);
