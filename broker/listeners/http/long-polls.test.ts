import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type {
  Delivery,
  ReceiveRequest,
  SettleRequest,
} from '../../router/messages/message-types.ts';
import type { Router } from '../../router/router-interface.ts';
import { noLeader } from '../../router/test/change-leader-once.ts';
import {
  accessToken,
  alice,
  type Edge,
  type RouterScript,
  withHttpEdge,
} from '../../test/rig/http/with-http-edge.ts';

const path = '/v1/queues/orders/receive';
const delivery: Delivery = {
  id: '1-1',
  publishedAt: 0,
  publishedBy: 'bob',
  contentType: 'application/json',
  headers: [],
  key: '',
  payload: Buffer.from('{"n":1}'),
  lease: 'lease-1',
  attempt: 1,
  leaseUntil: 30_000,
};

/** A router whose receive waits for its abort signal. It signals when the call begins. */
function waitingRouter(deliveries: readonly Delivery[] = []) {
  const began = Promise.withResolvers<void>();
  const released: SettleRequest[] = [];
  const router: RouterScript = {
    receive: (_actor, _queue, _request, signal) =>
      new Promise((resolve) => {
        signal.addEventListener('abort', () => resolve(deliveries), { once: true });
        if (signal.aborted) {
          resolve(deliveries);
        }
        began.resolve();
      }),
    settle: async (_actor, _queue, request) => {
      released.push(request);
      return request.release.map(() => ({ outcome: 'released' as const }));
    },
  };
  return { router, began: began.promise, released };
}

test('a receive call gets its defaults and returns the deliveries', () => {
  const asked: [string, ReceiveRequest][] = [];
  const router: RouterScript = {
    receive: async (_actor, queue, request) => {
      asked.push([queue, request]);
      return [delivery];
    },
  };
  return withHttpEdge({ router }, async ({ call }) => {
    const { body } = await call('POST', path);
    assert.equal(body.messages, [
      {
        id: '1-1',
        publishedAt: '1970-01-01T00:00:00.000Z',
        publishedBy: 'bob',
        contentType: 'application/json',
        payload: { n: 1 },
        lease: 'lease-1',
        attempt: 1,
        leaseUntil: '1970-01-01T00:00:30.000Z',
      },
    ]);
    await call('POST', path, {
      json: { max: 5, waitMs: 60_000, leaseMs: 1000, consumer: 'worker-1', process: 'web:7' },
    });
    assert.equal(asked, [
      [
        'orders',
        {
          max: 1,
          waitMs: 0,
          leaseMs: undefined,
          consumer: 'alice',
          process: undefined,
          readyOnly: undefined,
          outlivesNode: true,
        },
      ],
      [
        'orders',
        {
          max: 5,
          waitMs: 60_000,
          leaseMs: 1000,
          consumer: 'worker-1',
          process: 'web:7',
          readyOnly: undefined,
          outlivesNode: true,
        },
      ],
    ]);
  });
});

test('a consumer whose session ends gets an empty response', () => {
  const { router, began } = waitingRouter();
  return withHttpEdge({ router }, async ({ call, endSession, sessionListeners }) => {
    const response = call('POST', path, { json: { waitMs: 60_000 } });
    await began;
    endSession();
    const { status, body } = await response;
    assert.is(status, 200);
    assert.equal(body, { messages: [] });
    assert.is(sessionListeners(), 0, 'nothing is left behind');
  });
});

test('a consumer whose token expires gets an empty response', () => {
  const { router } = waitingRouter();
  const auth = { verify: () => ({ ...alice, expiresAt: 1020 }) };
  return withHttpEdge({ router, auth, now: () => 1000 }, async ({ call }) => {
    assert.equal((await call('POST', path, { json: { waitMs: 60_000 } })).body, { messages: [] });
  });
});

test('messages that arrive after the session ended are released without counting an attempt', () => {
  const { router, began, released } = waitingRouter([delivery]);
  return withHttpEdge({ router }, async ({ call, endSession }) => {
    const response = call('POST', path, { json: { waitMs: 60_000 } });
    await began;
    endSession();
    assert.equal((await response).body, { messages: [] });
    assert.equal(released, [{ ack: [], nack: [], reject: [], extend: [], release: ['lease-1'] }]);
  });
});

test('a failed release is logged', () => {
  const { router, began } = waitingRouter([delivery]);
  const settle = () => Promise.reject(new Error('no leader'));
  return withHttpEdge({ router: { ...router, settle } }, async ({ call, endSession, logged }) => {
    const response = call('POST', path, { json: { waitMs: 60_000 } });
    await began;
    endSession();
    assert.is((await response).status, 200);
    assert.match(logged[0]?.[2] ?? '', /stay leased until their lease expires/);
  });
});

test('a listener that closes does not retry a release', () => {
  const { router, began } = waitingRouter([delivery]);
  let tries = 0;
  const settle = async () => {
    tries += 1;
    return [noLeader()];
  };
  return withHttpEdge({ router: { ...router, settle } }, async ({ app, call }) => {
    const response = call('POST', path, { json: { waitMs: 60_000 } });
    await began;
    await Promise.all([app.close(), response]);
    assert.is(tries, 1);
  });
});

const inject = (app: Edge['app'], url: string) =>
  app.inject({ method: 'POST', url, headers: { authorization: `Bearer ${accessToken}` } });

test('closing ends waiting calls with an empty response and a closed connection', () => {
  const { router, began } = waitingRouter();
  return withHttpEdge({ router }, async ({ app }) => {
    const response = inject(app, path);
    await began;
    const closed = app.close();
    const { statusCode, body, headers } = await response;
    assert.is(statusCode, 200);
    assert.is(body, '{"messages":[]}');
    assert.is(headers.connection, 'close');
    await closed;
  });
});

test('a wait for stats ends like a wait for messages', () => {
  const began = Promise.withResolvers<void>();
  const node = {
    queues: 0,
    messages: 0,
    dead: 0,
    inPerSecond: 0,
    outPerSecond: 0,
    redeliveredPerSecond: 0,
    rssBytes: 1,
  };
  const stats: Router['stats'] = (_actor, query, signal) =>
    new Promise((resolve) => {
      assert.equal(query, {
        scope: 'names',
        names: ['a', 'b'],
        limit: 100,
        cursor: 'c',
        waitMs: 60_000,
        seconds: undefined,
      });
      signal.addEventListener('abort', () => resolve({ cursor: 'd', at: 0, node, queues: [] }));
      began.resolve();
    });
  return withHttpEdge({ router: { stats } }, async ({ call, endSession }) => {
    const response = call('GET', '/v1/stats?names=a&names=b&cursor=c&waitMs=60000');
    await began.promise;
    endSession();
    assert.is((await response).body.cursor, 'd');
  });
});

test.run();
