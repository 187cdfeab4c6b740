import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withClock } from '../../../tui/client/test/with-clock.ts';
import type { Delivery, SettleRequest } from '../../router/messages/message-types.ts';
import {
  accessToken,
  alice,
  type RouterScript,
  scriptedRouter,
} from '../../test/rig/http/with-http-edge.ts';
import { noopMetrics } from '../../test/rig/noop-metrics.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { ListenError, type ListenerContext, type OpenListener } from '../listener.ts';
import { buildApp } from './app.ts';
import { httpListener } from './http-listener.ts';

const hourMs = 3_600_000;
const silent = { error() {}, warn() {}, info() {}, debug() {} };
const context = (router: RouterScript): ListenerContext => ({
  router: scriptedRouter(router),
  auth: { verify: () => alice, onSessionEnd: () => () => {} } as never,
  log: silent as never,
  version: '0.0.0-test',
  metrics: noopMetrics,
  insecure: false,
});

async function withListener(
  router: RouterScript,
  body: (listener: OpenListener, url: (path: string) => string) => Promise<void>,
): Promise<void> {
  const listener = await httpListener.open(new URL('http://127.0.0.1:0'), context(router));
  try {
    await body(listener, (path) => `${listener.address}${path}`);
  } finally {
    await listener.close(0);
  }
}

test("every response is dated by the node's time, also a refusal that no route has made", async () => {
  const now = () => Date.UTC(2001, 1, 3, 4, 5, 6);
  const listener = await httpListener.open(new URL('http://127.0.0.1:0'), { ...context({}), now });
  try {
    for (const path of ['/healthz', '/v1/nothing', '/%zz']) {
      const response = await fetch(`${listener.address}${path}`);
      await response.arrayBuffer();
      assert.is(response.headers.get('date'), 'Sat, 03 Feb 2001 04:05:06 GMT', path);
    }
  } finally {
    await listener.close(0);
  }
});

const headers = { authorization: `Bearer ${accessToken}`, 'content-type': 'application/json' };
const receive = (url: string, waitMs = 60_000) =>
  fetch(url, { method: 'POST', headers, body: JSON.stringify({ waitMs }) });

/** A raw connection, for clients that vanish. */
async function withSocket(address: string, body: (socket: Socket) => Promise<void>): Promise<void> {
  const { hostname, port } = new URL(address);
  const socket = connect({ host: hostname, port: Number(port) });
  socket.on('error', () => {});
  try {
    await once(socket, 'connect');
    await body(socket);
  } finally {
    socket.destroy();
  }
}

const request = (method: string, path: string, body = '') =>
  [
    `${method} ${path} HTTP/1.1`,
    'Host: localhost',
    `Authorization: Bearer ${accessToken}`,
    'Content-Type: application/json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    '',
    body,
  ].join('\r\n');

async function readToEnd(socket: Socket): Promise<string> {
  let text = '';
  for await (const chunk of socket) {
    text += chunk;
  }
  return text;
}

const delivery: Delivery = {
  id: '1-1',
  publishedAt: 0,
  publishedBy: 'bob',
  contentType: 'application/octet-stream',
  headers: [],
  key: '',
  payload: Buffer.alloc(0),
  lease: 'lease-1',
  attempt: 1,
  leaseUntil: 30_000,
};

test('the address has the port that was taken', () =>
  withListener({}, async ({ address }, url) => {
    assert.match(address, /^http:\/\/127\.0\.0\.1:[1-9]\d+$/);
    assert.is((await fetch(url('/healthz'))).status, 200);
  }));

test('a port in use gives a clear error', () =>
  withListener({}, async ({ address }) => {
    const taken = await httpListener
      .open(new URL(address), context({}))
      .catch((error: unknown) => error);
    assert.instance(taken, ListenError);
    assert.is((taken as ListenError).reason, 'address_in_use');
    assert.match(
      (taken as ListenError).message,
      /^Something else listens on 127\.0\.0\.1:\d+ already: stop it, or choose another --listen/,
    );
  }));

test('a host that is not this machine gives a clear error', async () => {
  const url = new URL('http://192.0.2.1:0');
  const error = await httpListener
    .open(url, { ...context({}), insecure: true })
    .catch((cause: unknown) => cause);
  assert.is((error as ListenError).reason, 'address_unavailable');
});

test('a hundred waiting consumers get an empty response when the listener closes, long before it would cut them off', async () => {
  let waiting = 0;
  const router: RouterScript = {
    receive: (_actor, _queue, _request, signal) =>
      new Promise((resolve) => {
        waiting += 1;
        signal.addEventListener('abort', () => resolve([]));
      }),
  };
  await withListener(router, async (listener, url) => {
    const responses = Array.from({ length: 100 }, () => receive(url('/v1/queues/q/receive')));
    await waitUntil('all wait', () => waiting === 100);
    await listener.close(hourMs);
    for (const response of await Promise.all(responses)) {
      assert.is(response.status, 200);
      assert.equal(await response.json(), { messages: [] });
    }
  });
});

test('a connection stays open between requests for 72 s, or as long as the setting says', () => {
  const timeoutOf = (httpKeepAliveMs?: number) =>
    buildApp({ ...context({}), httpKeepAliveMs }).server.keepAliveTimeout;
  assert.equal([timeoutOf(), timeoutOf(620_000)], [72_000, 620_000]);
});

test('closing does not wait for idle connections', async () => {
  const app = buildApp({ ...context({}), idleMs: hourMs });
  // No timeout may close the connections first.
  Object.assign(app.server, {
    headersTimeout: hourMs,
    requestTimeout: hourMs,
    keepAliveTimeout: hourMs,
  });
  const address = await app.listen({ host: '127.0.0.1', port: 0 });
  await withSocket(address, () =>
    withSocket(address, async (idle) => {
      idle.write(request('GET', '/healthz'));
      await once(idle, 'data');
      await app.close();
    }),
  );
});

test('calls still open at the deadline are cut off', () =>
  withListener({ getQueue: () => new Promise(() => {}) }, async (listener, url) => {
    const response = fetch(url('/v1/queues/q'), { headers }).catch((error: unknown) => error);
    await waitUntil('the call is open', async () => (await fetch(url('/healthz'))).ok);
    await listener.close(50);
    assert.instance(await response, TypeError);
  }));

test('a call that comes while the listener closes is refused, and its connection closed', async () => {
  const app = buildApp(context({}));
  const connected = once(app.server, 'connection') as Promise<[Socket]>;
  await app.listen({ host: '127.0.0.1', port: 0 });
  const { port } = app.server.address() as AddressInfo;
  await withSocket(`http://127.0.0.1:${port}`, async (socket) => {
    const whole = request('GET', '/v1/me');
    socket.write(whole.slice(0, 40));
    const [served] = await connected;
    await waitUntil('half of the request is there', () => served.bytesRead === 40);
    const closed = app.close();
    socket.write(whole.slice(40));
    const text = await readToEnd(socket);
    assert.match(text, /^HTTP\/1\.1 503 /);
    assert.match(text, /retry-after: 1\r\n/);
    assert.match(text, /"code":"shutting_down"/);
    await closed;
  });
});

test('a call on an idle connection of a closing listener is refused cleanly', () =>
  withListener({}, async (listener) => {
    await withSocket(listener.address, async (socket) => {
      socket.write(request('GET', '/healthz'));
      await once(socket, 'data');
      await withClock(async (pass) => {
        // This also stops the timers that modules have imported, and so keeps the idle connection
        // open.
        syncBuiltinESMExports();
        const closed = listener.close(1000);
        // Let all work finish that does not wait for a timer.
        for (let tick = 0; tick < 50; tick++) {
          await new Promise((resolve) => setImmediate(resolve));
        }
        socket.write(request('GET', '/v1/me'));
        const text = await readToEnd(socket);
        assert.match(text, /^HTTP\/1\.1 503 /);
        assert.match(text, /"code":"shutting_down"/);
        await pass(1000);
        await closed;
      }).finally(syncBuiltinESMExports);
    });
  }));

test('a listener with an idle connection closes although the global timers stand still', () =>
  withListener({}, async (listener) => {
    await withSocket(listener.address, async (socket) => {
      socket.write(request('GET', '/healthz'));
      await once(socket, 'data');
      const ended = readToEnd(socket);
      await withClock(() => listener.close(1000));
      assert.is(await ended, '');
    });
  }));

test('a consumer that vanishes while it waits ends its wait', async () => {
  const began = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  const router: RouterScript = {
    receive: (_actor, _queue, _request, signal) =>
      new Promise((resolve) => {
        signal.addEventListener('abort', () => {
          resolve([]);
          ended.resolve();
        });
        began.resolve();
      }),
  };
  await withListener(router, (listener) =>
    withSocket(listener.address, async (socket) => {
      socket.write(request('POST', '/v1/queues/q/receive', '{"waitMs":60000}'));
      await began.promise;
      socket.destroy();
      await ended.promise;
    }),
  );
});

/**
 * A router whose receive returns these deliveries after the client has gone. It records released
 * leases.
 */
function lateRouter(deliveries: readonly Delivery[]) {
  const began = Promise.withResolvers<void>();
  const released = Promise.withResolvers<SettleRequest>();
  const router: RouterScript = {
    receive: (_actor, _queue, _request, signal) =>
      new Promise((resolve) => {
        signal.addEventListener('abort', () => resolve(deliveries));
        began.resolve();
      }),
    settle: async (_actor, _queue, settle) => {
      released.resolve(settle);
      return settle.release.map(() => ({ outcome: 'released' as const }));
    },
  };
  return { router, began: began.promise, released: released.promise };
}

test('messages leased to a disconnected consumer are released', async () => {
  const { router, began, released } = lateRouter([delivery]);
  await withListener(router, (listener) =>
    withSocket(listener.address, async (socket) => {
      socket.write(request('POST', '/v1/queues/q/receive', '{"waitMs":60000}'));
      await began;
      socket.destroy();
      assert.equal((await released).release, ['lease-1']);
    }),
  );
});

test('messages are released if the consumer disconnects in the middle of the response', async () => {
  const released = Promise.withResolvers<SettleRequest>();
  const large = { ...delivery, payload: Buffer.alloc(1024 * 1024) };
  const router: RouterScript = {
    receive: async () => Array.from({ length: 16 }, (_, n) => ({ ...large, lease: `lease-${n}` })),
    settle: async (_actor, _queue, settle) => {
      released.resolve(settle);
      return [];
    },
  };
  await withListener(router, (listener) =>
    withSocket(listener.address, async (socket) => {
      socket.write(request('POST', '/v1/queues/q/receive', '{"max":16}'));
      await once(socket, 'readable');
      socket.destroy();
      assert.is((await released.promise).release.length, 16);
    }),
  );
});

test('messages of a completely written response stay leased', async () => {
  let settled = 0;
  const router: RouterScript = {
    receive: async () => [delivery],
    settle: async () => {
      settled += 1;
      return [];
    },
  };
  await withListener(router, async (listener, url) => {
    const response = await receive(url('/v1/queues/q/receive'), 0);
    assert.match(await response.text(), /"lease":"lease-1"/);
    await listener.close(1000);
    assert.is(settled, 0);
  });
});

test('a request that is not HTTP gets an error and a closed connection', () =>
  withListener({}, (listener) =>
    withSocket(listener.address, async (socket) => {
      socket.write('HELO there\r\n\r\n');
      const text = await readToEnd(socket);
      assert.match(text, /^HTTP\/1\.1 400 Bad Request\r\nContent-Type: application\/problem\+json/);
      assert.is(JSON.parse(text.slice(text.indexOf('\r\n\r\n'))).code, 'invalid_request');
    }),
  ));

test('headers that are too large are refused with 431', () =>
  withListener({}, (listener) =>
    withSocket(listener.address, async (socket) => {
      socket.write(`GET /healthz HTTP/1.1\r\nHost: a\r\nX: ${'x'.repeat(20_000)}\r\n\r\n`);
      assert.match(await readToEnd(socket), /^HTTP\/1\.1 431 [\s\S]*headers_too_large/);
    }),
  ));

test.run();
