import { once } from 'node:events';
import type { Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { packedBatchType } from '../../../proto/calls/packed-batch-media-types.ts';
import { AdaptiveTimeoutConnectors } from '../../../tui/client/connections/adaptive-timeout-connectors.ts';
import { upgradeToWebSocket } from '../../../tui/client/connections/websocket-upgrade.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { AdmissionQueues } from '../../runtime/admission-queue.ts';
import { accessToken, withHttpEdge } from '../../test/rig/http/with-http-edge.ts';

const headers = { authorization: `Bearer ${accessToken}`, 'content-type': packedBatchType };
const loopback = { host: '127.0.0.1', port: 0 };

/** A node whose line of sends leaves each call to `run`. */
const lineThat = (run: (user: string, start: () => Promise<unknown>) => Promise<unknown>) => ({
  router: { lines: { sends: { run } } as never },
});
const overloaded = lineThat(() => Promise.reject(new BrokerError('too_many_requests')));

test('an overloaded node refuses a packed batch unparsed, and keeps its connection', () =>
  withHttpEdge(overloaded, async ({ app }) => {
    const url = await app.listen(loopback);
    const response = await fetch(`${url}/v1/messages`, {
      method: 'POST',
      headers,
      body: 'nonsense',
    });
    assert.is(response.status, 429);
    assert.is.not(response.headers.get('connection'), 'close');
  }));

test('an overloaded node refuses a send on a socket unparsed', () =>
  withHttpEdge(overloaded, async ({ app }) => {
    const url = new URL('/v1/socket', await app.listen(loopback));
    const socket = await upgradeToWebSocket(url, new AdaptiveTimeoutConnectors({}), accessToken);
    await socket.echoed;

    const refusal = await new Promise<object>((onFailure, onResult) => {
      const call = { kind: 'send', body: 'nonsense', repeatable: true } as const;
      const begun = performance.now();
      socket.call({ call, token: accessToken, begun, timeoutMs: 60_000, onFailure, onResult });
    });
    socket.destroy();
    assert.is(Reflect.get(refusal, 'status'), 429);
  }));

test('a packed batch is not parsed if its client has left during the wait', () => {
  const waiting = Promise.withResolvers<() => Promise<unknown>>();
  const slow = lineThat(async (_user, start) => waiting.resolve(start));

  return withHttpEdge(slow, async ({ app }) => {
    const url = await app.listen(loopback);
    const client = new AbortController();
    const request = { method: 'POST', headers, body: 'nonsense', signal: client.signal };
    fetch(`${url}/v1/messages`, request).catch(() => {});
    const [socket] = (await once(app.server, 'connection')) as [Socket];
    const start = await waiting.promise;

    client.abort();
    await once(socket, 'close');
    assert.is(await start().catch(({ code }) => code), 'too_many_requests');
  });
});

for (const size of [10, 900_000]) {
  const text = JSON.stringify('x'.repeat(size));
  const bodies = {
    'application/json': `{"messages":[{"queue":"orders","payload":${text}}]}`,
    [packedBatchType]: `{"messages":[{"queue":"orders","payload":[${text.length}]}]}\n${text}`,
  };

  for (const [type, body] of Object.entries(bodies)) {
    test(`a send of ${size} bytes as ${type} waits in line once`, () => {
      const lines = new AdmissionQueues();
      let waits = 0;
      lines.sends.run = (_user, start) => {
        waits += 1;
        return start();
      };
      const receipt = { id: '0-1', partition: 0, offset: 1, copies: 1, duplicate: false };

      return withHttpEdge({ router: { lines, send: async () => [receipt] } }, async ({ app }) => {
        const url = await app.listen(loopback);
        const request = { method: 'POST', headers: { ...headers, 'content-type': type }, body };
        const response = await fetch(`${url}/v1/messages`, request);
        assert.equal([response.status, waits], [201, 1]);
      });
    });
  }
}

test.run();
