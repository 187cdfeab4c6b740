import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { packedBatchType } from '../../../../proto/calls/packed-batch-media-types.ts';
import type { Call } from '../../../test/rig/http/call-app.ts';
import { withBrokerEdge } from '../../../test/rig/http/with-broker-edge.ts';

const headers = { 'content-type': packedBatchType };
const pack = (head: object, ...payloads: (string | Buffer)[]) =>
  Buffer.concat([`${JSON.stringify(head)}\n`, ...payloads].map((piece) => Buffer.from(piece)));

function withOrders(
  body: (send: (payload: Buffer) => ReturnType<Call>, call: Call) => Promise<void>,
) {
  return withBrokerEdge(async ({ as }) => {
    const call = await as('ana');
    await call('POST', '/v1/queues', { json: { name: 'orders' } });
    await body((payload) => call('POST', '/v1/messages', { raw: payload, headers }), call);
  });
}

test('a packed batch stores its payloads byte for byte, and neighbours share a receipt', () =>
  withOrders(async (send, call) => {
    const messages = [
      { queue: 'orders', payload: [4, 22], key: 'k' },
      { queue: 'nowhere', payload: [1] },
      { queue: 'orders', payload: [2], contentType: 'image/png' },
    ];
    const { status, body } = await send(
      pack({ messages }, '"é"', '[1688888483063664642]\n', '1', Buffer.of(10, 255)),
    );
    assert.is(status, 207);
    assert.equal(
      body.results.map(
        ({ count, error }: { count?: number; error?: { code: string } }) => count ?? error?.code,
      ),
      [2, 'queue_not_found', 1],
    );
    const { text } = await call('POST', '/v1/queues/orders/receive', { json: { max: 9 } });
    for (const piece of [
      '"key":"k","payload":"é"',
      '"key":"k","payload":[1688888483063664642]\n',
      '"Cv8="',
    ]) {
      assert.ok(text.includes(piece), `${piece} in ${text}`);
    }
  }));

test('the messages of one item have consecutive sequence numbers', () =>
  withOrders(async (send) => {
    const batch = (sequence: number, payload: number[]) => ({
      producerId: 'producer-0123456789',
      messages: [{ queue: 'orders', sequence, payload }],
    });
    const [first] = (await send(pack(batch(0, [1, 1, 1]), '123'))).body.results;
    const [again] = (await send(pack(batch(2, [1]), '3'))).body.results;
    assert.equal([again.offset, again.duplicate], [first.offset + 2, true]);
  }));

test('a damaged packed batch is refused with its cause, and nothing of it is stored', () =>
  withOrders(async (send, call) => {
    const sized = (...payload: unknown[]) => ({ messages: [{ queue: 'orders', payload }] });
    const cases: [Buffer, RegExp][] = [
      [Buffer.from('{"messages":[]}'), /begins with a line of JSON/],
      [pack(sized(1, 2), '12'), /does not fit the body/],
      [pack(sized(1, -1), '12'), /does not fit the body/],
      [pack(sized(1), '12'), /leave 1 bytes of the body unused/],
      [pack(sized()), /is not a list of sizes/],
      [pack({ messages: [null] }), /is not a list of sizes/],
      [pack(sized(1, 1), '1{'), /is not JSON/],
      [pack(sized(3), Buffer.of(34, 255, 34)), /is not JSON/],
      [pack(sized(...Array(501).fill(1)), '1'.repeat(501)), /batch_too_large/],
      [pack({ ...sized(1), decidedBelow: { 1: 0 } }, '1'), /needs producerId/],
      [pack({ messages: [{ queue: 'orders', payload: [1], colour: 1 }] }, '1'), /colour/],
    ];
    for (const [body, cause] of cases) {
      assert.match((await send(body)).text, cause);
    }
    assert.is((await call('GET', '/v1/queues/orders')).body.counts.accepted, 0);
  }));

test.run();
