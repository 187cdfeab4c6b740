import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { commonestError } from './error-pattern.ts';

test('errors of one pattern count together, and have # only where they differ', () => {
  const hosts = [2, 4, 2].map((host) => `no route to 10.0.3.${host}:5432 for order #7`);
  assert.is(commonestError(['timeout', 'timeout', ...hosts]), 'no route to 10.0.3.#:5432 for order #7');
  assert.is(commonestError(['HTTP 500', 'HTTP 503', 'HTTP 503']), 'HTTP 503');
  assert.is(commonestError([]), undefined);
});

test.run();
