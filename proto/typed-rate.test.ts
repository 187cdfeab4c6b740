import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rateOf } from './typed-rate.ts';

test('a rate is a count per second, minute or hour', () => {
  assert.equal(['100/s', '30/m', '36/h'].map(rateOf), [100, 0.5, 0.01]);
});

test('other texts and a count of 0 are invalid', () => {
  for (const typed of ['', '100', '0/s', '-1/s', '1.5/s', '100/d', '/s', ' 1/s', '9999999999/s'])
    assert.is(rateOf(typed), undefined, typed);
});

test.run();
