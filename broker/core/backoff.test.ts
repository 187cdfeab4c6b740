import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backoffMs } from './backoff.ts';

test('the delay doubles each time, up to its limit', () => {
  const delays = [0, 1, 2, 3, 4].map((times) => backoffMs(100, times, 500));
  assert.equal(delays, [100, 200, 400, 500, 500]);
});

test('the delay stays at its limit however often it doubles', () => {
  assert.is(backoffMs(100, 5_000, 500), 500);
  assert.is(backoffMs(0, 5_000, 0), 0);
});

test.run();
