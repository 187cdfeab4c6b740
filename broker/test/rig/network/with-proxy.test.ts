import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../wait-until.ts';
import { type FaultProxy, withProxy } from './with-proxy.ts';

/** Runs a server that counts its requests, behind a proxy. */
async function withServer(
  body: (proxy: FaultProxy, handled: () => number) => Promise<void>,
): Promise<void> {
  let handled = 0;
  const server = createServer((_, response) => {
    handled += 1;
    response.end('done');
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    await withProxy(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, (proxy) =>
      body(proxy, () => handled),
    );
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

/** Sends a request on a new connection, so an earlier cut leaves no stale socket. */
const ask = async (proxy: FaultProxy, signal: AbortSignal | null = null) =>
  (await fetch(proxy.address, { headers: { connection: 'close' }, signal })).text();

const failure = (call: Promise<unknown>) =>
  call.then(
    () => undefined,
    (error: Error) => error,
  );

test('bytes pass in both directions', () =>
  withServer(async (proxy) => {
    assert.is(await ask(proxy), 'done');
    assert.is(proxy.connections, 1);
  }));

test('a cut response breaks the call after the server did the work, once', () =>
  withServer(async (proxy, handled) => {
    proxy.once('cut');
    assert.ok(await failure(ask(proxy)));
    assert.is(handled(), 1);
    assert.is(await ask(proxy), 'done');
  }));

test('a swallowed response leaves the caller waiting after the server did the work', () =>
  withServer(async (proxy, handled) => {
    proxy.responses = 'swallow';
    const stop = new AbortController();
    const waiting = failure(ask(proxy, stop.signal));
    await waitUntil('the server was asked', () => handled() === 1);
    stop.abort();
    assert.is((await waiting)?.name, 'AbortError');
  }));

test('a swallowed request leaves the caller waiting, and the server does nothing', () =>
  withServer(async (proxy, handled) => {
    proxy.requests = 'swallow';
    const stop = new AbortController();
    const waiting = failure(ask(proxy, stop.signal));
    await waitUntil('the proxy was reached', () => proxy.connections === 1);
    stop.abort();
    assert.is((await waiting)?.name, 'AbortError');
    proxy.requests = 'pass';
    assert.is(await ask(proxy), 'done');
    assert.is(handled(), 1);
  }));

test('a held request arrives when it is released', () =>
  withServer(async (proxy, handled) => {
    proxy.requests = 'hold';
    const waiting = ask(proxy);
    await waitUntil('the proxy was reached', () => proxy.connections === 1);
    assert.is(handled(), 0);
    proxy.requests = 'pass';
    assert.is(await waiting, 'done');
  }));

test('resetAll breaks open connections', () =>
  withServer(async (proxy, handled) => {
    proxy.responses = 'swallow';
    const waiting = failure(ask(proxy));
    await waitUntil('the server was asked', () => handled() === 1);
    proxy.resetAll();
    assert.ok(await waiting);
  }));

test('cutAll breaks open connections, and a refusing proxy accepts no new ones', () =>
  withServer(async (proxy, handled) => {
    proxy.responses = 'swallow';
    const waiting = failure(ask(proxy));
    await waitUntil('the server was asked', () => handled() === 1);
    proxy.cutAll();
    assert.ok(await waiting);
    proxy.responses = 'pass';
    proxy.refusing = true;
    assert.ok(await failure(ask(proxy)));
    assert.is(handled(), 1);
  }));

test('a delayed response comes whole, and late', () =>
  withServer(async (proxy) => {
    proxy.delayMs = 60;
    const startedAt = performance.now();
    assert.is(await ask(proxy), 'done');
    assert.ok(performance.now() - startedAt >= 59);
  }));

test.run();
