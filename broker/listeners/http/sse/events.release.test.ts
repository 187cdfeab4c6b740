import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { changeLeaderOnce } from '../../../router/test/change-leader-once.ts';
import type { Call } from '../../../test/rig/http/call-app.ts';
import { type Follower, followEvents } from '../../../test/rig/http/follow-events.ts';
import {
  type BrokerEdge,
  password,
  withBrokerEdge,
} from '../../../test/rig/http/with-broker-edge.ts';
import { refusalOf } from '../../../test/rig/refusal-of.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';

interface FollowOptions {
  readonly query?: string;
  readonly lastEventId?: string;
  /** The URL path of the group to follow. Default: the queue. */
  readonly path?: string;
}

interface Served extends BrokerEdge {
  readonly ann: Call;
  follow(options?: FollowOptions): Promise<Follower>;
  send(...payloads: unknown[]): Promise<string[]>;
  /** The message counts of the queue. */
  counts(): Promise<Record<'ready' | 'leased' | 'acked' | 'dropped', number>>;
  settle(what: object): Promise<void>;
}

/** A node with the queue `q`, on a real port. */
function withServed(body: (served: Served) => Promise<void>): Promise<void> {
  return withBrokerEdge(async (edge) => {
    const ann = await edge.as('ann');
    const { accessToken: token } = (
      await edge.call('POST', '/v1/sessions', { json: { username: 'ann', password } })
    ).body;
    await ann('POST', '/v1/queues', { json: { name: 'q' } });
    await edge.app.listen({ host: '127.0.0.1', port: 0 });
    const { port } = edge.app.server.address() as AddressInfo;
    const followers: Follower[] = [];
    const follow = async ({ query = '', lastEventId, path = 'queues/q' }: FollowOptions = {}) => {
      const url = `http://127.0.0.1:${port}/v1/${path}/events?${query}`;
      const follower = await followEvents(url, {
        token,
        ...(lastEventId === undefined ? {} : { lastEventId }),
      });
      followers.push(follower);
      return follower;
    };
    const send = async (...payloads: unknown[]) => {
      const messages = payloads.map((payload) => ({ payload }));
      const { body: sent } = await ann('POST', '/v1/queues/q/messages', { json: { messages } });
      return sent.results.map(({ id }: { id: string }) => id);
    };
    try {
      await body({
        ...edge,
        ann,
        follow,
        send,
        counts: async () => (await ann('GET', '/v1/queues/q')).body.counts,
        settle: async (what) => void (await ann('POST', '/v1/queues/q/settle', { json: what })),
      });
    } finally {
      for (const follower of followers) {
        follower.vanish();
      }
    }
  });
}

const payloads = ({ events }: Follower) => events.map(({ data }) => data.payload);
const MiB = 'x'.repeat(1024 * 1024 - 100);

test('waiting and later messages arrive as events with their leases', () =>
  withServed(async ({ follow, send, ann, settle, counts }) => {
    const [first] = await send({ n: 1 });
    const reader = await follow();
    assert.is(reader.headers['content-type'], 'text/event-stream');
    assert.ok(reader.headers['x-request-id']);
    await send({ n: 2 });
    const [one, two] = await reader.until(2);
    assert.equal(
      [one?.event, one?.id, one?.data.id, one?.data.payload],
      ['message', first, first, { n: 1 }],
    );
    assert.equal(two?.data.payload, { n: 2 });
    await settle({ ack: [one?.data.lease, two?.data.lease] });
    const { leased, acked } = await counts();
    assert.equal([leased, acked], [0, 2]);
    assert.is((await ann('GET', '/v1/queues/q/consumers')).body.consumers[0].waiting, 1);
  }));

test('a subscription is followed like a queue, and over all its partitions', () =>
  withServed(async ({ follow, ann }) => {
    await ann('POST', '/v1/topics', { json: { name: 't', partitions: 3 } });
    await ann('PUT', '/v1/subscriptions/s', { json: { filter: 't/#' } });
    const reader = await follow({ path: 'subscriptions/s' });
    const messages = Array.from({ length: 9 }, (_, n) => ({ path: `p/${n}`, payload: n }));
    await ann('POST', '/v1/topics/t/messages', { json: { messages } });
    const events = await reader.until(9);
    assert.equal(
      payloads(reader).sort(),
      messages.map(({ payload }) => payload),
    );
    assert.ok(new Set(events.map(({ id }) => id?.split('-')[0])).size > 1);
    const ack = events.map(({ data }) => data.lease);
    const { body } = await ann('POST', '/v1/subscriptions/s/settle', { json: { ack } });
    assert.equal(
      new Set(body.results.map(({ outcome }: { outcome: string }) => outcome)),
      new Set(['acked']),
    );
  }));

test('at most max messages are in flight, and any settlement or expired lease lets another one follow', () =>
  withServed(async ({ follow, send, settle, clock, counts }) => {
    await send(1, 2, 3, 4, 5);
    const reader = await follow({ query: 'max=2&leaseMs=5000' });
    const lease = (index: number) => reader.events[index]?.data.lease;
    await reader.until(2);
    await settle({ extend: [{ lease: lease(1), leaseMs: 60_000 }] });
    assert.equal((await counts()).leased, 2);
    await settle({ ack: [lease(0)] });
    await reader.until(3);
    await settle({ reject: [{ lease: lease(2) }] });
    await reader.until(4);
    clock.tick(6_000);
    await waitUntil(
      'the lease that ran out freed a slot, and the extended one did not',
      async () => {
        return reader.events.length === 5 && (await counts()).leased === 2;
      },
    );
  }));

test('with ack=true a message is acked after a delay, or when enough others have followed', () =>
  withServed(async ({ follow, send, clock, counts }) => {
    await send(1, 2, 3, 4, 5, 6, 7, 8);
    const reader = await follow({ query: 'ack=true&max=4' });
    await reader.until(8);
    await waitUntil('all but two are acknowledged', async () => (await counts()).acked === 6);
    clock.tick(limits.streamAckMs);
    await waitUntil('all are acknowledged', async () => (await counts()).acked === 8);
    assert.equal(payloads(reader), [1, 2, 3, 4, 5, 6, 7, 8]);
  }));

test('a consumer that stops reading gets no more messages and is finally disconnected', () =>
  withServed(async ({ follow, send, clock, counts, ann }) => {
    const reader = await follow({ query: 'max=500&leaseMs=3600000' });
    reader.pause();
    for (let n = 0; n < 40; n++) {
      await send(MiB);
    }
    await waitUntil('it holds some, and leaves the others', async () => {
      const { leased, ready } = await counts();
      return leased > 0 && ready > 0;
    });
    clock.tick(limits.streamStallMs);
    await waitUntil('it is cut off', async () => {
      return (await ann('GET', '/v1/queues/q/consumers')).body.consumers[0].waiting === 0;
    });
    const { body } = await ann('POST', '/v1/queues/q/receive');
    assert.is(body.messages[0].attempt, 1);
  }));

test('a slow reader gets everything in the end, each message once', () =>
  withServed(async ({ follow, send, counts }) => {
    const reader = await follow({ query: 'ack=true&max=4' });
    reader.pause();
    for (let n = 0; n < 20; n++) {
      await send(`${n}${MiB}`);
    }
    await waitUntil('it is held up', async () => (await counts()).leased > 0);
    reader.resume();
    await reader.until(20);
    assert.equal(
      payloads(reader).map((payload: string) => Number.parseInt(payload, 10)),
      Array.from({ length: 20 }, (_, n) => n),
    );
  }));

test('after a broken connection, sent messages stay leased and can be settled', () =>
  withServed(async ({ follow, send, counts, settle, clock, ann }) => {
    await send(1, 2, 3);
    const reader = await follow();
    const [first] = await reader.until(3);
    reader.vanish();
    await settle({ ack: [first?.data.lease] });
    const { leased, acked } = await counts();
    assert.equal([leased, acked], [2, 1]);
    await waitUntil('the node has noticed', async () => {
      return (await ann('GET', '/v1/queues/q/consumers')).body.consumers[0].waiting === 0;
    });
    clock.tick(limits.leaseMsDefault + 1_000);
    const next = await follow();
    await next.until(2);
    assert.equal(
      next.events.map(({ data }) => [data.payload, data.attempt]),
      [
        [2, 2],
        [3, 2],
      ],
    );
  }));

test('a reconnect with Last-Event-ID resends only the messages after that event', () =>
  withServed(async ({ follow, send, settle, counts }) => {
    await send(1, 2, 3, 4);
    const reader = await follow({ query: 'max=4' });
    const events = await reader.until(4);
    reader.vanish();
    await send(5);
    const again = await follow({ query: 'max=4', lastEventId: events[1]!.id! });
    await again.until(2);
    assert.equal(
      again.events.map(({ data }) => [data.payload, data.attempt]),
      [
        [3, 1],
        [4, 1],
      ],
      'no attempt is counted',
    );
    assert.is((await counts()).leased, 4, 'what it saw is its own, and in flight');
    await settle({ ack: [events[0]?.data.lease, events[1]?.data.lease] });
    await again.until(3);
    assert.equal(payloads(again), [3, 4, 5]);
  }));

test('a reconnect takes over a connection that failed unnoticed, and closes it', () =>
  withServed(async ({ follow, send }) => {
    await send(1, 2);
    const reader = await follow();
    const [first] = await reader.until(2);
    const again = await follow({ lastEventId: first!.id! });
    await again.until(1);
    await waitUntil('the first has ended', () => reader.hasEnded);
    await send(3);
    await again.until(2);
    assert.equal(payloads(again), [2, 3]);
    assert.equal(payloads(reader), [1, 2]);
  }));

test('a consumer with another name does not take over a stream', () =>
  withServed(async ({ follow, send }) => {
    await send(1, 2);
    const one = await follow({ query: 'consumer=one' });
    const [first] = await one.until(2);
    const two = await follow({ query: 'consumer=two', lastEventId: first!.id! });
    await send(3);
    await waitUntil('it comes to one of them', () => one.events.length + two.events.length === 3);
    assert.not(one.hasEnded);
  }));

test('with ack=true Last-Event-ID acknowledges', () =>
  withServed(async ({ follow, send, counts }) => {
    await send(1, 2, 3);
    const reader = await follow({ query: 'ack=true' });
    const events = await reader.until(3);
    reader.vanish();
    const again = await follow({ query: 'ack=true', lastEventId: events[1]!.id! });
    await again.until(1);
    assert.equal(payloads(again), [3]);
    assert.is((await counts()).acked, 2);
  }));

test('a Last-Event-ID from before a restore acks nothing, even if a new message has that id', () =>
  withServed(async ({ follow, send, counts }) => {
    const [, lastEventId] = await send(1, 2);
    const options = { query: 'ack=true', lastEventId: lastEventId! };
    const lost = await follow(options);
    await lost.until(2);
    lost.vanish();
    const again = await follow(options);
    assert.is((await counts()).acked, 0);
    await again.until(2);
    assert.equal(payloads(again), [1, 2]);
  }));

test('an unknown Last-Event-ID starts a new stream', () =>
  withServed(async ({ follow, send }) => {
    await send(1);
    for (const lastEventId of ['1-99999', 'nonsense', '']) {
      const reader = await follow({ query: 'ack=true&max=1', lastEventId });
      await send(2);
      await reader.until(1);
      reader.vanish();
    }
  }));

test('an idle stream sends heartbeats', () =>
  withServed(async ({ follow, clock }) => {
    const reader = await follow();
    clock.tick(limits.streamHeartbeatMs);
    await waitUntil('a comment has come', () => reader.comments === 1);
  }));

test('a node that stops ends its streams, says so, and is not held up', () =>
  withServed(async ({ follow, send, app, counts }) => {
    await send(1);
    const settled = await follow({ query: 'ack=true' });
    await settled.until(1);
    const leased = await follow();
    const { leased: before } = await counts();
    assert.is(before, 1);
    await app.close();
    for (const reader of [settled, leased]) {
      await waitUntil('it has ended', () => reader.hasEnded);
      assert.equal(
        [reader.events.at(-1)?.event, reader.events.at(-1)?.data.code],
        ['end', 'shutting_down'],
      );
    }
  }));

test('with ack=true a clean end acks all sent messages', () =>
  withServed(async ({ follow, send, app, router }) => {
    await send(1);
    const reader = await follow({ query: 'ack=true' });
    await reader.until(1);
    await app.close();
    await waitUntil('it has ended', () => reader.hasEnded);
    const { counts: after } = await router.getQueue({ user: 'ann', admin: false }, 'q');
    assert.is(after.acked, 1);
  }));

test('the end of the session and of the queue end a stream with their codes', () =>
  withServed(async ({ follow, ann }) => {
    const reader = await follow();
    await ann('DELETE', '/v1/queues/q');
    const [deleted] = await reader.until(1);
    assert.equal([deleted?.event, deleted?.data.code], ['end', 'queue_not_found']);
    await ann('POST', '/v1/queues', { json: { name: 'q' } });
    const other = await follow();
    const json = { currentPassword: password, newPassword: `${password}!` };
    assert.is((await ann('PUT', '/v1/me/password', { json })).status, 204);
    assert.is((await other.until(1))[0]?.data.code, 'invalid_token');
  }));

test('line breaks in a stored payload do not break the event', () =>
  withServed(async ({ follow, ann }) => {
    const payloadBase64 = Buffer.from('{"a":\r\n "b\\nc",\n\n"d": 1}').toString('base64');
    const messages = [
      { payloadBase64, contentType: 'application/json', key: 'k\n' },
      { payloadBase64 },
    ];
    await ann('POST', '/v1/queues/q/messages', { json: { messages } });
    const [event, bytes] = await (await follow()).until(2);
    assert.equal([event?.data.payload, event?.data.key], [{ a: 'b\nc', d: 1 }, 'k\n']);
    assert.is(bytes?.data.payloadBase64, payloadBase64);
  }));

test('an invalid stream request gets a normal error response', () =>
  withServed(async ({ follow, app, call }) => {
    const refused: [FollowOptions, string][] = [
      [{ path: 'queues/none' }, 'queue_not_found'],
      [{ path: 'subscriptions/none' }, 'subscription_not_found'],
      [{ path: 'queues/a%2Fb' }, 'invalid_name'],
      [{ query: 'max=501' }, 'invalid_request'],
      [{ query: 'max=0' }, 'invalid_request'],
      [{ query: 'ack=perhaps' }, 'invalid_request'],
      [{ query: 'wait=1' }, 'invalid_request'],
      [{ lastEventId: 'x'.repeat(65) }, 'invalid_request'],
    ];
    for (const [options, code] of refused) {
      assert.is(await refusalOf(follow(options)), code, JSON.stringify(options));
    }
    assert.is((await call('GET', '/v1/queues/q/events')).body.code, 'unauthenticated');
    assert.is((await app.inject({ method: 'HEAD', url: '/v1/queues/q/events' })).statusCode, 405);
  }));

test('the number of streams per user is limited, and ended streams do not count', () =>
  withServed(async ({ follow }) => {
    const readers = await Promise.all(
      Array.from({ length: limits.streamsPerUserMax }, () => follow()),
    );
    assert.is(await refusalOf(follow()), 'limit_reached');
    readers[0]?.vanish();
    await waitUntil('there is capacity', async () => (await follow()) !== undefined);
  }));

test('an automatic ack is retried after a change of leader', () =>
  withServed(async ({ router, follow, send, counts }) => {
    const refused = changeLeaderOnce(router.queues, 'ack');
    await send(1);
    await follow({ query: 'ack=true&max=1&leaseMs=3600000' });
    await refused;
    await waitUntil('the message is acked', async () => (await counts()).acked === 1);
  }));

test('the release of unseen messages is retried after a change of leader, and costs no attempt', () =>
  withServed(async ({ router, follow, send }) => {
    const [seen] = await send(1, 2);
    const query = 'leaseMs=3600000';
    const first = await follow({ query });
    await waitUntil('both messages have arrived', () => first.events.length === 2);
    const refused = changeLeaderOnce(router.queues, 'release');
    const second = await follow({ query, lastEventId: seen! });
    await refused;
    const { data } = await waitUntil('the unseen message comes again', () => second.events[0]);
    assert.equal([data.payload, data.attempt], [2, 1]);
  }));

test.run();
