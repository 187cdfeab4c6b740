import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { IdPrefixFilter } from './id-prefix-filter.ts';

const candidatesOf = (filter: IdPrefixFilter, prefix: string) =>
  filter.candidates(prefix, 0, 1e6, { rows: 1e6, checks: 1e6 }).offsets;

test('a job is a candidate for every prefix of its id', async () => {
  const ids = fc.string({ unit: 'binary', minLength: 1, maxLength: 128, size: 'max' });
  await fc.assert(
    fc.property(ids, (id) => {
      const filter = new IdPrefixFilter(new Float64Array());
      filter.add(7, id);
      for (let length = 1; length <= id.length; length++) {
        assert.equal(candidatesOf(filter, id.slice(0, length)), [7]);
      }
    }),
  );
});

test('restored jobs are candidates until their ids are learned, and then few are', () => {
  const offsets = new Float64Array(3_000).map((_, index) => index);
  const filter = new IdPrefixFilter(offsets);
  filter.remove(5);
  assert.is(candidatesOf(filter, 'flow-1234/child-').length, 2_999);

  for (const offset of offsets) {
    filter.learn(offset, `flow-${offset}/child-1`);
  }
  const found = candidatesOf(filter, 'flow-1234/child-');
  assert.ok(found.includes(1234) && found.length < 30);
  assert.is(candidatesOf(filter, 'flow-').length, 2_999);
});

test.run();
