import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type DecodedCallFrame,
  decodeCallFrame,
  encodeCallFrame,
  frameKinds,
} from './call-frames.ts';
import {
  buildWebSocketFrame,
  FrameError,
  type FrameSender,
  opcodes,
  WebSocketReader,
} from './websocket-framing.ts';

/** Reads bytes in chunks of `step`, through one buffer that is overwritten after each chunk. */
function readAll(sender: FrameSender, bytes: Buffer, step = bytes.length, bytesMax = 100_000) {
  const messages: [opcode: number, payload: Buffer][] = [];
  const reader = new WebSocketReader(sender, bytesMax, (opcode, payload) => {
    messages.push([opcode, Buffer.from(payload)]);
  });
  const reused = Buffer.alloc(step);
  for (let at = 0; at < bytes.length; at += step) {
    reader.read(reused.subarray(0, bytes.copy(reused, 0, at)));
    reused.fill(255);
  }
  return messages;
}

/** A node's frame with the given first byte. */
const withFirstByte = (first: number, text: string) =>
  buildWebSocketFrame('node', 0, text, '').fill(first, 0, 1);

const isFrameError = (error: unknown) => error instanceof FrameError;

test('frames of every size arrive as they were sent, however the bytes are cut', () => {
  const frames: DecodedCallFrame[] = [0, 1, 2, 3, 116, 117, 118, 65_526, 65_527, 70_001].map(
    (size, index) => ({
      kind: frameKinds.answer,
      id: 2 ** 32 - 1 - index,
      status: 207,
      head: size === 2 ? { queue: 'año' } : {},
      body: Buffer.from(Array.from({ length: size }, (_, at) => at * 7)),
    }),
  );
  for (const sender of ['client', 'node'] as const) {
    const encoded = frames.map(({ kind, id, head, body, status }) =>
      encodeCallFrame(sender, kind, id, head.queue && JSON.stringify(head), body, status),
    );
    for (const step of [1, 3, 11, 1000, 300_000]) {
      const decoded = readAll(sender, Buffer.concat(encoded), step).map(([, payload]) =>
        decodeCallFrame(payload),
      );
      assert.equal(decoded, frames);
    }
  }
});

test('a client masks each frame anew', () => {
  const masks = Array.from({ length: 3_000 }, () =>
    encodeCallFrame('client', frameKinds.cancel, 1).readUInt32BE(2),
  );
  assert.ok(new Set(masks).size > 2_990);
});

test('fragments are joined, also with a ping between them', () => {
  const bytes = Buffer.concat([
    withFirstByte(2, 'a'),
    withFirstByte(137, 'p'),
    withFirstByte(0, 'b'),
    withFirstByte(128, 'c'),
  ]);
  const texts = readAll('node', bytes, 3).map(([opcode, payload]) => [opcode, String(payload)]);
  assert.equal(texts, [
    [opcodes.ping, 'p'],
    [opcodes.binary, 'abc'],
  ]);
});

test('frames that RFC 6455 forbids are refused, and so are large messages before their bytes arrive', () => {
  const refused: [FrameSender, Buffer[], number][] = [
    ['client', [buildWebSocketFrame('node', opcodes.binary, 'no mask', '')], 1002],
    ['node', [buildWebSocketFrame('client', opcodes.binary, 'a mask', '')], 1002],
    ['node', [withFirstByte(128 + 64 + 2, 'a reserved bit')], 1002],
    ['node', [withFirstByte(128 + 3, 'an unknown opcode')], 1002],
    ['node', [withFirstByte(9, 'a fragment of a ping')], 1002],
    ['node', [withFirstByte(137, 'x'.repeat(126))], 1002],
    ['node', [withFirstByte(128, 'nothing to continue')], 1002],
    ['node', [withFirstByte(2, 'a'), withFirstByte(130, 'b')], 1002],
    ['node', [Buffer.from([130, 127, 1, 0, 0, 0, 0, 0, 0, 0])], 1009],
    ['node', [withFirstByte(2, 'x'.repeat(150)), withFirstByte(128, 'x'.repeat(51))], 1009],
    ['node', [withFirstByte(2, ''), ...Array(2_000).fill(withFirstByte(0, ''))], 1009],
  ];
  for (const [sender, frames, status] of refused) {
    assert.throws(
      () => readAll(sender, Buffer.concat(frames), 5, 200),
      (error: FrameError) => error.status === status,
    );
  }
});

test('a message without a whole head of strings is refused', () => {
  for (const head of ['[]', 'null', '"a"', '{"queue":1}', '{']) {
    assert.throws(
      () => decodeCallFrame(encodeCallFrame('node', 1, 1, head).subarray(2)),
      isFrameError,
    );
  }
  const whole = encodeCallFrame('node', 1, 1, '{}').subarray(2);
  for (let size = 0; size < whole.length; size++) {
    assert.throws(() => decodeCallFrame(whole.subarray(0, size)), isFrameError);
  }
});

test.run();
