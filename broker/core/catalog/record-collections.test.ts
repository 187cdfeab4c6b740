import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NamedRecords } from './record-collections.ts';

test('records come in the code-unit order of their names, in every locale', () => {
  const records = new NamedRecords();
  for (const name of ['b', 'a', 'B', 'a-b', 'a.b', '_', '10', '9']) {
    records.set({ name });
  }
  assert.equal(
    records.sorted().map(({ name }) => name),
    ['10', '9', 'B', '_', 'a', 'a-b', 'a.b', 'b'],
  );
});

test('records stay sorted through changes before and after the first listing', async () => {
  const step = fc.record({
    name: fc.stringMatching(/^[ab._Z0-]{1,3}$/),
    reads: fc.boolean(),
    removes: fc.boolean(),
  });
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 60 }),
      fc.stringMatching(/^[ab._Z0-]{0,3}$/),
      (steps, from) => {
        const present = new Map<string, { name: string; version: number }>();
        const records = new NamedRecords();
        steps.forEach(({ name, reads, removes }, version) => {
          if (reads) {
            records.sorted();
          }
          const record = { name, version };
          if (removes && present.has(name)) {
            records.delete(record);
          } else {
            records.set(record);
          }
          if (removes && present.has(name)) {
            present.delete(name);
          } else {
            present.set(name, record);
          }
        });
        const expected = [...present.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
        assert.equal(records.sorted(), expected);
        assert.is(records.indexFrom(from), expected.filter(({ name }) => name < from).length);
      },
    ),
  );
});

test.run();
