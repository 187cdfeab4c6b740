import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { countBefore, findBlock } from './binary-search.ts';

test('a search finds each position of a list, also in an empty list and behind the last item', () => {
  for (let length = 0; length < 20; length++) {
    for (let position = 0; position <= length; position++) {
      const count = countBefore(length, (index) => index < position);
      assert.is(count, position);
    }
  }
});

test('a position before all blocks belongs to the first one', () => {
  const starts = [10, 20, 30];
  const blockOf = (position: number) =>
    findBlock(starts.length, (index) => starts[index]! <= position);
  assert.equal([5, 10, 19, 20, 99].map(blockOf), [0, 0, 0, 1, 2]);
});

test.run();
