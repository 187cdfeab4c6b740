import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterPaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { withHttpEdge } from '../../test/rig/http/with-http-edge.ts';

/**
 * Writes all requests at once. Returns everything received until the node closes the connection.
 */
async function exchange(address: string, ...requests: readonly string[]): Promise<string> {
  const { hostname, port } = new URL(address);
  const socket = connect(Number(port), hostname).setEncoding('utf8');
  let responses = '';
  socket.on('data', (text: string) => {
    responses += text;
  });
  for (const [index, request] of requests.entries()) {
    if (index > 0) {
      await once(socket, 'data');
    }
    socket.write(request);
  }
  await once(socket, 'close');
  return responses;
}

const good = `GET ${clusterPaths.healthz} HTTP/1.1\r\nhost: x\r\n\r\n`;
const tooLong = `GET /${'x'.repeat(20_000)} HTTP/1.1\r\nhost: x\r\n\r\n`;

test('an oversized or malformed request gets an error, also on a reused connection', () =>
  withHttpEdge({}, async ({ app }) => {
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    for (const before of [[], [good], [good, good]]) {
      const responses = await exchange(url, ...before, tooLong);
      assert.is(responses.split('HTTP/1.1 200').length - 1, before.length);
      assert.match(
        responses,
        /HTTP\/1\.1 431 Request Header Fields Too Large\r\n[\s\S]*headers_too_large/,
      );
    }
    assert.match(await exchange(url, good, 'what?\r\n\r\n'), 'This is not an HTTP/1.1 request.');
  }));

test('a malformed request does not corrupt a response that has begun', () =>
  withHttpEdge({}, async ({ app }) => {
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    app.server
      .removeAllListeners('request')
      .on('request', (_request, response) => response.write('begun'));
    assert.match(await exchange(url, good, 'what?\r\n\r\n'), /^HTTP\/1\.1 200 .*begun\r\n$/s);
  }));

test('a request with too many headers is refused before anything is done, and one with many is not', () =>
  withHttpEdge({}, async ({ app }) => {
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    const withHeaders = (count: number) =>
      `GET ${clusterPaths.healthz} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n${'a: b\r\n'.repeat(count - 2)}\r\n`;
    assert.match(await exchange(url, withHeaders(limits.requestHeadersMax)), 'HTTP/1.1 200');
    for (const count of [limits.requestHeadersMax + 1, 1_000]) {
      assert.match(
        await exchange(url, withHeaders(count)),
        /HTTP\/1\.1 431 .*[\s\S]*at most 200 headers/,
      );
    }
  }));

test('a request that does not arrive in full in time gets status 408, an unused connection is closed without a response', () =>
  withHttpEdge({}, async ({ app }) => {
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    Object.assign(app.server, { headersTimeout: 50, requestTimeout: 50 });
    const headers = 'POST /v1/sessions HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\n';
    const parts = ['', good.slice(0, 20), `${headers}content-length: 100\r\n\r\n{`];
    const [unused, ...slow] = await Promise.all(parts.map((part) => exchange(url, part)));
    assert.is(unused, '');
    for (const response of slow) {
      assert.match(response, /^HTTP\/1\.1 408 Request Timeout\r\n[\s\S]*"code":"request_timeout"/);
    }
  }));

test('a request that got status 408 has no effect when its rest arrives', () =>
  withHttpEdge({}, async ({ app }) => {
    const { port } = new URL(await app.listen({ host: '127.0.0.1', port: 0 }));
    Object.assign(app.server, { headersTimeout: 50, requestTimeout: 50 });
    let requests = 0;
    app.server.on('request', () => ++requests);
    const closed = new Promise((resolve) =>
      app.server.once('connection', (peer) => peer.once('close', resolve)),
    );
    const socket = connect({ port: Number(port), host: '127.0.0.1', allowHalfOpen: true }).on(
      'error',
      () => {},
    );
    socket.write(good.slice(0, 20));
    assert.match(String(await once(socket, 'data')), 'HTTP/1.1 408');
    socket.end(good.slice(20));
    await closed;
    assert.is(requests, 0);
  }));

test('a client that reaches the request limit of a connection continues on a new one', () =>
  withHttpEdge({}, async ({ app }) => {
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    app.server.maxRequestsPerSocket = 2;
    let connections = 0;
    app.server.on('connection', () => ++connections);
    for (let request = 0; request < 6; request++) {
      assert.is((await fetch(new URL(clusterPaths.healthz, url))).status, 200);
    }
    assert.ok(connections >= 3, `${connections} connections`);
  }));

test.run();
