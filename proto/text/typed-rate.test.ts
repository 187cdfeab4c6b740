import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseRate, rateOf } from './typed-rate.ts';

test('a rate is a count per second, minute or hour', () => {
  assert.equal(['100/s', '30/m', '36/h'].map(rateOf), [100, 0.5, 0.01]);
});

test('other texts and a count of 0 are invalid', () => {
  for (const typed of [
    '',
    '100',
    '0/s',
    '-1/s',
    '1.5/s',
    '100/w',
    '1/0s',
    '1/05m',
    '1/1.5h',
    '1/32d',
    '1/745h',
    '1/5ms',
    '/s',
    ' 1/s',
    '9999999999/s',
  ]) {
    assert.is(rateOf(typed), undefined, typed);
  }
});

test('a period may be a day, or several units', () => {
  const periods = ['1000/d', '100/10m', '1/2s', '5/31d'].map((typed) => parseRate(typed)?.periodMs);
  assert.equal(periods, [86_400_000, 600_000, 2_000, 31 * 86_400_000]);
});

test.run();
