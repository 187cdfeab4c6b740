import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NextOffsetsBuffer } from './next-offsets-buffer.ts';

test('each message comes with the start of its interval', () => {
  const window = new NextOffsetsBuffer();
  window.add({ from: 3, offsets: [5, 6, 9] });
  assert.equal({ ...window.take() }, { offset: 5, from: 3 });
  assert.equal({ ...window.take() }, { offset: 6, from: 6 });
  assert.equal({ ...window.take() }, { offset: 9, from: 7 });
  assert.is(window.take(), undefined);
});

test('an added run follows the remaining offsets', () => {
  const window = new NextOffsetsBuffer();
  window.add({ from: 0, offsets: [2, 4] });
  window.add({ from: 5, offsets: [7] });
  assert.is(window.left, 3);
  window.take();
  window.add({ from: 8, offsets: [9] });
  assert.is(window.end, 10);
  assert.equal(
    [window.take(), window.take(), window.take()].map((match) => ({ ...match })),
    [
      { offset: 4, from: 3 },
      { offset: 7, from: 5 },
      { offset: 9, from: 8 },
    ],
  );
});

test('an interval starts where its own run says, even if an ended message is missing before it', () => {
  const window = new NextOffsetsBuffer();
  window.add({ from: 0, offsets: [19] });
  window.add({ from: 26, offsets: [31] });
  window.take();
  assert.equal({ ...window.take() }, { offset: 31, from: 26 });
});

test('an empty scan advances the end of the window, which never moves back', () => {
  const window = new NextOffsetsBuffer();
  window.add({ from: 0, offsets: [4] });
  window.nothingBelow(3);
  assert.is(window.end, 5);
  window.nothingBelow(50);
  assert.is(window.end, 50);
});

test.run();
