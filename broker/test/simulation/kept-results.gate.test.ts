import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runResults } from './run-results.ts';

test('under faults, a node keeps results and ids beyond the history, until their time', async () => {
  const seen = await runResults(false, 2);
  assert.ok(seen.has('result from before the history'), [...seen].join());
});

test.run();
