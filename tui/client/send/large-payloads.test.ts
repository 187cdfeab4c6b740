import { randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { packedBatchType } from '../../../proto/calls/packed-batch-media-types.ts';
import { connect as connectWithFetch } from '../browser.ts';
import { connect } from '../connect.ts';
import { isInPieces } from '../connections/connection-pool-types.ts';
import { undiciPools } from '../connections/undici-pool.ts';
import { withNode } from '../test/with-node.ts';
import { exchangeHttp } from '../transport/http-exchange.ts';
import { packedBody } from './send-body.ts';

function isCopied(...sizes: number[]): boolean {
  const batch = sizes.map((size, sequence) => ({
    fields: '{"queue":"q"',
    payload: new Uint8Array(size),
    size,
    route: { isTopic: false },
    partition: 1,
    sequence,
  }));
  return !isInPieces(packedBody('producer', batch, []));
}

test('a body is joined only if it may fit the socket, or if its payloads are small', () => {
  assert.ok(isCopied(60_000));
  assert.ok(isCopied(...Array(100).fill(1_000)));
  assert.not(isCopied(70_000));
  assert.not(isCopied(40_000, 40_000));
});

const bytesOf = (payload: string | Buffer) =>
  typeof payload === 'string' ? Buffer.from(JSON.stringify(payload)) : payload;

const batches = [
  ['€"'.repeat(100_000), randomBytes(300_001), randomBytes(49_152)],
  [randomBytes(200_000), 'small', Buffer.alloc(0), 'ñ'.repeat(20_000)],
  [randomBytes(40_000)],
];

for (const [transport, connectTo] of Object.entries({ undici: connect, fetch: connectWithFetch })) {
  test(`large payloads arrive byte for byte with ${transport}, also beside small ones`, () =>
    withNode(async ({ url, adminToken }) => {
      await using client = await connectTo({ nodes: url, refreshToken: adminToken });
      await client.queues.create({ name: 'q' });
      const queue = client.queue('q');
      for (const batch of batches) {
        await Promise.all(batch.map((payload) => queue.send({ payload })));
      }

      const expected = batches.flat().map(bytesOf);
      const received: Uint8Array[] = [];
      const done = new AbortController();
      await queue.work(
        (message) => received.push(message.bytes()) === expected.length && done.abort(),
        { signal: done.signal, concurrency: 3 },
      );

      assert.ok(expected.every((bytes, index) => bytes.equals(received[index]!)));
    }));
}

test('a large send gets the refusal that comes before its body is read', () =>
  withNode(async ({ url }) => {
    const pool = undiciPools()({
      origin: url,
      prefix: '',
      probePath: '/',
      onProbeResponse() {},
      onSilent() {},
    });
    const pieces = Array.from({ length: 8 }, () => new Uint8Array(1_000_000));
    const request = {
      method: 'POST',
      path: '/v1/messages',
      headers: { 'content-type': packedBatchType },
      body: { pieces, length: 8_000_000 },
      signal: undefined,
    };

    try {
      assert.is((await exchangeHttp(pool, request)).status, 401);
      assert.is((await exchangeHttp(pool, request)).status, 401);
    } finally {
      await pool.destroy();
    }
  }));

test.run();
