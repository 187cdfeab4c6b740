import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ReleasedTopicRanges } from './released-topic-ranges.ts';

test('overlapping releases are taken once, in order', () => {
  const released = new ReleasedTopicRanges();
  released.add(1_000, 1_001);
  released.add(3, 70);
  released.add(100, 130);
  assert.equal(released.take(), [
    [0, 192],
    [960, 1_024],
  ]);
  assert.equal(released.take(), []);
});

test('many scattered releases take a limited number of ranges, which cover them all', () => {
  const released = new ReleasedTopicRanges();
  const offsets = Array.from({ length: 5_000 }, (_, index) => ((index * 7_919) % 5_003) ** 2 * 50);
  for (const offset of offsets) {
    released.add(offset, offset + 1);
  }
  assert.ok(offsets.every((offset) => released.has(offset)));
  assert.ok(released.take().length <= 2_048);
});

test.run();
