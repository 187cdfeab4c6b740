import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../rig/with-node.ts';
import { FuzzCounts } from './fuzz-counts.ts';
import { fuzzHttp } from './fuzz-http.ts';

/**
 * Each change of the OpenAPI document draws other requests, and only about one in 400 creates
 * something. So the sample must be large enough to reach every status with any draw.
 */
const requests = 12_000;

test('a node responds to thousands of requests of every kind without an internal error', () =>
  withNode({}, async ({ address }) => {
    const counts = new FuzzCounts();
    await fuzzHttp(address, requests, 1, counts);
    for (const status of ['200', '201', '400', '404']) {
      assert.ok(counts.of(status) > 10, `${counts}`);
    }
  }));

test.run();
