import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../rig/with-node.ts';
import { FuzzCounts } from './fuzz-counts.ts';
import { fuzzHttp } from './fuzz-http.ts';

test('a node answers thousands of requests of every kind without an internal error', () =>
  withNode({}, async ({ address }) => {
    const counts = new FuzzCounts();
    await fuzzHttp(address, 4_000, 1, counts);
    for (const status of ['200', '201', '400', '404']) {
      assert.ok(counts.of(status) > 10, `${counts}`);
    }
  }));

test.run();
