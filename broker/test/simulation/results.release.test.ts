import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runResults } from './run-results.ts';

/** Set `RESULT_SEEDS` for a longer run. */
const seeds = Number(process.env.RESULT_SEEDS ?? 24);
const expected = [
  'acked',
  'dead',
  'dropped',
  'expired',
  'replaced kept id',
  'result',
  'result from before the history',
  'result_gone',
  'result_gone after its time',
  'result_gone at a limit',
];

for (const cluster of [false, true]) {
  test(`under faults, ${cluster ? 'a cluster' : 'a node'} gives no wrong result, and loses none before its time`, async () => {
    const seen = await runResults(cluster, seeds);
    const missing = expected.filter((kind) => !seen.has(kind));
    assert.equal(missing, []);
  });
}

test.run();
