import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SocketResponseReader } from './socket-response-reader.ts';
import { FrameError } from './websocket-framing.ts';

/** Passes `body` in parts of `partBytes`, through a buffer that is overwritten after each. */
function read(body: Buffer, partBytes: number, isPacked = true): SocketResponseReader {
  const reader = new SocketResponseReader(isPacked);
  for (let at = 0; at < body.length; at += partBytes) {
    const reused = Buffer.from(body.subarray(at, at + partBytes));
    reader.add(reused);
    reused.fill(0);
  }
  return reader;
}

function pack(payloads: readonly Uint8Array[]): Buffer {
  const messages = payloads.map(({ length }) => ({ key: 'ñ', payload: length }));
  return Buffer.concat([Buffer.from(`${JSON.stringify({ messages })}\n`), ...payloads]);
}

test('a packed response gives its payloads, wherever its parts are cut', async () => {
  const payloads = fc.array(fc.uint8Array({ max: 12, maxLength: 40 }), { maxLength: 4 });
  const property = fc.property(payloads, fc.integer({ min: 1, max: 200 }), (sent, partBytes) => {
    const deliveries = read(pack(sent), partBytes).deliveries();
    assert.equal(
      deliveries.map(({ key, payload }) => [key, ...payload]),
      sent.map((payload) => ['ñ', ...payload]),
    );
  });
  await fc.assert(property);
});

test('a packed response with too few or too many bytes is refused', () => {
  const whole = pack([Buffer.from('abc')]);
  const wrong = [whole.subarray(0, -1), whole.subarray(0, 5), Buffer.concat([whole, whole])];
  for (const body of wrong) {
    assert.throws(
      () => read(body, 7).deliveries(),
      (error: unknown) => error instanceof FrameError,
    );
  }
});

test('the refusal of a receive and a response with line feeds are joined as they are', () => {
  assert.is(String(read(Buffer.from('{"code":"forbidden"}'), 3).body()), '{"code":"forbidden"}');
  assert.is(String(read(Buffer.from('{"a":\n1}'), 3, false).body()), '{"a":\n1}');
});

test('a large payload takes its own size in new memory while it arrives, and no more', () => {
  const body = pack([Buffer.alloc(4_000_000)]);
  const reader = new SocketResponseReader(true);
  const before = process.memoryUsage().arrayBuffers;

  for (let at = 0; at < body.length; at += 16_384) {
    reader.add(body.subarray(at, at + 16_384));
  }

  assert.is(reader.deliveries()[0]!.payload.length, 4_000_000);
  assert.ok(process.memoryUsage().arrayBuffers - before < 5_000_000);
});

test.run();
