import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { handlePeerCall } from '../../runtime/membership/handle-peer-call.ts';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../rig/refusal-of.ts';
import { FuzzCounts } from './fuzz-counts.ts';
import { fuzzPeerCalls } from './fuzz-peer-calls.ts';

test('a node survives any peer call, intact or damaged', async () => {
  const counts = new FuzzCounts();
  for (const seed of [1, 2]) {
    await fuzzPeerCalls(1_500, seed, counts);
  }
  for (const outcome of [
    'publish: published',
    'receive: received',
    'purge: done',
    'means nothing',
  ]) {
    assert.ok(counts.of(outcome) > 10, `${counts}`);
  }
});

test('a leader refuses a catalog entry of a newer version that it does not know', () =>
  withRuntime(async ({ runtime, router, failures }) => {
    const { signal } = new AbortController();
    for (const entry of [{}, { timestamp: 1 }, { purged: { group: 1 } }]) {
      const refused = await refusalOf(
        handlePeerCall(runtime, 'n2', { type: 'appendToCatalog', entry }, signal),
      );
      assert.is(refused, 'catalog_unavailable');
    }
    await router.createQueue({ user: 'ann', admin: false }, 'orders', {});
    assert.equal(failures, []);
  }));

test.run();
