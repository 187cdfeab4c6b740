import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backoffMs } from './backoff.ts';

test('the pause doubles each time, up to its limit', () => {
  const pauses = [0, 1, 2, 3, 4].map((times) => backoffMs(100, times, 500));
  assert.equal(pauses, [100, 200, 400, 500, 500]);
});

test('the pause stays at its limit when the doubling overflows', () => {
  assert.is(backoffMs(100, 5_000, 500), 500);
});

test.run();
