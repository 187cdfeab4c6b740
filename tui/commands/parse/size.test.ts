import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sizeText } from '../../text/number-text.ts';
import type { CommandError } from '../command-error.ts';
import { parseSize } from './size.ts';

test('a size is written with a unit or without', () => {
  assert.equal(['0', '1000000', '64KiB', '10M', '1gib', '2T'].map(parseSize), [
    0,
    1_000_000,
    65_536,
    10_485_760,
    1_073_741_824,
    2 * 1024 ** 4,
  ]);
});

test('an invalid size is refused with an example', () => {
  for (const wrong of ['', 'much', '-1', '1.5GiB', '1KB', '1 GiB', '1e6']) {
    assert.throws(
      () => parseSize(wrong),
      (error: CommandError) => /is not a size; write it like/.test(error.message),
    );
  }
});

test('a size that was written out is read as the same', () => {
  for (const bytes of [0, 1, 1023, 1024, 1_000_000, 65_536, 1024 ** 3, 3 * 1024 ** 4]) {
    assert.is(parseSize(sizeText(bytes)), bytes);
  }
  assert.equal([0, 1_000_000, 65_536, 1024 ** 3].map(sizeText), ['0', '1000000', '64KiB', '1GiB']);
});

test.run();
