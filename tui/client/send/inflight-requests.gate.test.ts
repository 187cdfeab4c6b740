import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { packedBatchType } from '../../../proto/calls/packed-batch-media-types.ts';
import { messagePaths } from '../../../proto/http/paths.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { seededRandom } from '../test/seeded-random.ts';
import { withNode } from '../test/with-node.ts';

interface Send {
  readonly body: Buffer;
  readonly isPacked: boolean;
  readonly response: ServerResponse;
  /**
   * Passes the request to the node. With `getsResponse` false, the client's connection breaks
   * instead of the response.
   */
  forward(getsResponse?: boolean): Promise<void>;
}

/**
 * Runs a real node with the queue `orders` behind a proxy. `meddle` decides the fate of each send
 * request.
 */
function withMeddler(meddle: (send: Send) => unknown, body: (client: Chasqui) => Promise<void>) {
  return withNode(async ({ url, adminToken }) => {
    const proxy = createServer(async (incoming, response) => {
      const { method, headers } = incoming;
      const body = await buffer(incoming);
      const forward = async (getsResponse = true) => {
        const outgoing = request(url + incoming.url, { method, headers }).end(body);
        const [upstreamResponse] = (await once(outgoing, 'response')) as [IncomingMessage];
        const bytes = await buffer(upstreamResponse);
        if (getsResponse) {
          response.writeHead(upstreamResponse.statusCode!, upstreamResponse.headers).end(bytes);
        } else {
          response.destroy();
        }
      };
      if (incoming.url !== messagePaths.all) {
        await forward();
      } else {
        await meddle({
          body,
          response,
          forward,
          isPacked: headers['content-type'] === packedBatchType,
        });
      }
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    try {
      const nodes = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
      const options = { learnNodes: false, timeoutMs: 300_000, backoff: { baseMs: 1, maxMs: 5 } };
      await using client = await connect({ nodes, refreshToken: adminToken, ...options });
      await client.queues.create({ name: 'orders' });
      await client.queue('orders').send({ payload: -1 });
      await body(client);
    } finally {
      proxy.close().closeAllConnections();
    }
  });
}

const numbers = (count: number) => Array.from({ length: count }, (_, index) => index);

async function payloadsIn(client: Chasqui): Promise<unknown[]> {
  const payloads: unknown[] = [];
  for await (const { payload } of client.messages.search('orders', '')) {
    payloads.push(payload);
  }
  return payloads.slice(1);
}

test('a request that overtakes another is stored after it', async () => {
  let held: Send | undefined;
  let sends = 0;
  const swapTwo = (send: Send) => {
    if (++sends === 2) {
      held = send;
    } else {
      return Promise.all([send.forward(), sends === 3 && held!.forward()]);
    }
    return undefined;
  };
  await withMeddler(swapTwo, async (client) => {
    await client.queue('orders').send(numbers(400).map((payload) => ({ payload })));
    assert.equal(await payloadsIn(client), numbers(400));
  });
});

for (const seed of [1, 2, 3]) {
  test(`lost, doubled and refused requests leave each message once and in order (seed ${seed})`, async () => {
    const roll = seededRandom(seed);
    const refusal = JSON.stringify({
      type: 'about:blank',
      title: '',
      status: 429,
      code: 'too_many_requests',
    });
    const fates: ((send: Send) => unknown)[] = [
      ({ response }) => response.destroy(),
      ({ response }) => response.writeHead(429).end(refusal),
      ({ forward }) => forward(false),
      ({ forward }) => forward(false).then(() => forward(false)),
    ];
    await withMeddler(
      (send) => fates[roll(8)]?.(send) ?? send.forward(),
      async (client) => {
        const receipts = await client
          .queue('orders')
          .send(numbers(6_000).map((payload) => ({ payload })));
        assert.equal(await payloadsIn(client), numbers(6_000));
        assert.ok(receipts.every(({ offset }, index) => offset === receipts[0]!.offset + index));
      },
    );
  });
}

for (const seed of [1, 2]) {
  test(`every outcome is true when sends are also cancelled, too large or misdirected (seed ${seed})`, async () => {
    const roll = seededRandom(seed);
    const aborters = numbers(1_500).map(() => new AbortController());
    const refuseEach = (code: string) => (send: Send) => {
      const { messages } = JSON.parse(send.body.toString().split('\n')[0]!) as {
        messages: { payload: number[] }[];
      };
      const results = messages.flatMap(({ payload }) => payload.map(() => ({ error: { code } })));
      return send.response.writeHead(207).end(JSON.stringify({ results }));
    };
    const fates: ((send: Send) => unknown)[] = [
      ({ response }) => response.destroy(),
      ({ response }) => response.writeHead(413).end(),
      ({ forward }) => forward(false),
      refuseEach('partition_unavailable'),
      refuseEach('too_many_requests'),
    ];
    let isCalm = true;
    const meddle = (send: Send) => {
      if (isCalm) {
        return send.forward();
      }
      for (let count = 0; count < 20; count++) {
        aborters[roll(aborters.length)]!.abort({ code: 'cancelled' });
      }
      return fates[roll(10)]?.(send) ?? send.forward();
    };
    await withMeddler(meddle, async (client) => {
      isCalm = false;
      const send = ({ signal }: AbortController, payload: number) =>
        client.queue(payload % 50 === 0 ? 'missing' : 'orders').send({ payload }, { signal });
      const outcomes = await Promise.allSettled(aborters.map(send));
      const stored = (await payloadsIn(client)) as number[];
      assert.ok(stored.length > 500, `only ${stored.length} are stored`);
      assert.equal(
        stored,
        [...new Set(stored)].toSorted((a, b) => a - b),
      );
      for (const [payload, outcome] of outcomes.entries()) {
        const code = outcome.status === 'fulfilled' ? 'ok' : outcome.reason.code;
        if (code === 'cancelled' || code === 'outcome_unknown') {
          continue;
        }
        assert.ok(
          ['ok', 'queue_not_found', 'body_too_large'].includes(code),
          `${payload}: ${code}`,
        );
        assert.is(stored.includes(payload), code === 'ok', `${payload}: ${code}`);
      }
    });
  });
}

test('messages keep their order when a proxy refuses large requests', () =>
  withMeddler(
    ({ body, response, forward }) =>
      body.length > 1_500 ? response.writeHead(413).end() : forward(),
    async (client) => {
      const long = (payload: number) => (payload === 7 ? 'x'.repeat(1_000) : payload);
      await client
        .queue('orders')
        .send(numbers(300).map((payload) => ({ payload: long(payload) })));
      assert.equal(await payloadsIn(client), numbers(300).map(long));
    },
  ));

test('the client sends JSON when a proxy refuses packed batches', () =>
  withMeddler(
    ({ isPacked, response, forward }) => (isPacked ? response.writeHead(415).end() : forward()),
    async (client) => {
      await client.queue('orders').send(numbers(300).map((payload) => ({ payload })));
      assert.equal(await payloadsIn(client), numbers(300));
    },
  ));

test('a program may reuse its buffer as soon as send returns', () =>
  withMeddler(
    ({ forward }) => forward(),
    async (client) => {
      const bytes = Buffer.from('one');
      const sent = client.queue('orders').send({ payload: bytes });
      bytes.write('two');
      assert.is((await client.messages.status((await sent).id)).payloadBase64, btoa('one'));
    },
  ));

test.run();
