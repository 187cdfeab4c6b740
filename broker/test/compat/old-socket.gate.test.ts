// Nodes no longer speak `chasqui.calls.1`, the WebSocket protocol of release 0.2.0. Its SDK must
// work over REST.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type * as sdk from '../../../tui/client/client.ts';
import { withNode } from '../rig/with-node.ts';
import { unpackRelease } from './releases.ts';

const entry = join(unpackRelease('e2a567f4').dist, 'tui', 'client', 'client.js');
const old: typeof sdk = await import(pathToFileURL(entry).href);

/** Sends and works often enough for the old SDK to want a socket. No call may need a retry. */
async function sendAndWork(name: string, options: sdk.ConnectOptions): Promise<void> {
  const retries: sdk.Retry[] = [];
  await using client = await old.connect({ ...options, onRetry: (retry) => retries.push(retry) });
  await client.queues.create({ name });
  const payloads = [...Array(20).keys()];
  for (const payload of payloads) {
    await client.queue(name).send({ payload });
  }
  const seen: unknown[] = [];
  const stop = new AbortController();
  const handle = (job: sdk.ReceivedMessage) =>
    seen.push(job.json()) === payloads.length && stop.abort();
  await client.queue(name).work(handle, { signal: stop.signal });
  assert.equal(
    [seen, (await client.queue(name).info()).counts.acked, retries],
    [payloads, payloads.length, []],
  );
}

test('the SDK of 0.2.0 sends, receives and acks with each value of `transport`', () =>
  withNode({ store: 'memory:' }, async ({ address, token }) => {
    for (const transport of [undefined, 'auto', 'rest'] as const) {
      await sendAndWork(`with-${transport}`, { nodes: address, token, transport });
    }
  }));

test('it also works if an older node behind the same balancer has offered the old protocol', () =>
  withNode({ store: 'memory:' }, async ({ address, token }) => {
    const upgrades: (number | undefined)[] = [];
    const balancer = createServer((asked, response) => {
      const { method, headers, url } = asked;
      const passedOn = request(address + url, { method, headers, agent: false }, (upstream) => {
        if (headers.upgrade !== undefined) {
          upgrades.push(upstream.statusCode);
        }
        upstream.pipe(
          response.writeHead(upstream.statusCode!, {
            ...upstream.headers,
            'chasqui-socket': 'chasqui.calls.1',
          }),
        );
      });
      asked.pipe(passedOn.on('error', () => response.destroy()));
    });
    await once(balancer.listen(0, '127.0.0.1'), 'listening');
    try {
      const nodes = `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
      await sendAndWork('balanced', { nodes, token, learnNodes: false });
      assert.equal(upgrades, [400]);
    } finally {
      balancer.close().closeAllConnections();
    }
  }));

test.run();
