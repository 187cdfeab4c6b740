import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type DecodedCallFrame,
  decodeCallFrame,
  encodeCallFrame,
  FrameError,
  frameKinds,
} from './call-frames.ts';

const isFrameError = (error: unknown) => error instanceof FrameError;

test('a message is read as it was written', () => {
  const frames: DecodedCallFrame[] = [0, 2, 65_526].map((size, index) => ({
    kind: frameKinds.answer,
    id: 2 ** 32 - 1 - index,
    status: 207,
    head: size === 2 ? { queue: 'año' } : {},
    body: Buffer.from(Array.from({ length: size }, (_, at) => at * 7)),
  }));
  const encoded = frames.map(({ kind, id, head, body, status }) =>
    encodeCallFrame(kind, id, head.queue && JSON.stringify(head), body, status),
  );
  assert.equal(encoded.map(decodeCallFrame), frames);
});

test('a message without a whole head of strings is refused', () => {
  for (const head of ['[]', 'null', '"a"', '{"queue":1}', '{']) {
    assert.throws(() => decodeCallFrame(encodeCallFrame(1, 1, head)), isFrameError);
  }
  const whole = encodeCallFrame(1, 1, '{}');
  for (let size = 0; size < whole.length; size++) {
    assert.throws(() => decodeCallFrame(whole.subarray(0, size)), isFrameError);
  }
});

test.run();
