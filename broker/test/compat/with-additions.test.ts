import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { missingResults, resultsWithAdditions } from './frozen-results.ts';
import { missingEntries } from './missing-entries.ts';
import { withAdditions } from './with-additions.ts';

/** Compares as text, because the order of fields counts. */
const assertSame = (actual: unknown, expected: unknown) =>
  assert.is(JSON.stringify(actual), JSON.stringify(expected));

test('freezing appends new fields and items, and leaves the frozen ones in their positions', () => {
  assertSame(withAdditions({ b: ['y', 'x'], a: 1 }, { c: 2, a: 1, b: ['w', 'x', 'y'] }), {
    b: ['y', 'x', 'w'],
    a: 1,
    c: 2,
  });
});

test('freezing extends the item of a list that has gained a field', () => {
  assertSame(withAdditions([{ a: 1 }, { b: 1 }], [{ c: 1, b: 1 }, { a: 1 }, { a: 1, d: 1 }]), [
    { a: 1 },
    { b: 1, c: 1 },
    { a: 1, d: 1 },
  ]);
});

test('freezing keeps an item that another one covers, a nested union, and an old arity', () => {
  assertSame(withAdditions([{ a: 1 }, { a: 1, b: 1 }], [{ a: 1, b: 1 }, 'new']), [
    { a: 1 },
    { a: 1, b: 1 },
    'new',
  ]);
  assertSame(withAdditions([{ anyOf: ['a', 'b'] }], ['a', { anyOf: ['b', 'c'] }]), [
    { anyOf: ['a', 'b'] },
    'c',
  ]);
  assertSame(withAdditions({ arity: 'one' }, { arity: 'optional' }), { arity: 'one' });
});

test('freezing a list loses no frozen entry, adds every new one, and is done after one run', async () => {
  const { list } = fc.letrec((tie) => ({
    list: fc.array(tie('item'), { maxLength: 3 }),
    item: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('x', 'y'),
      fc.record({ a: fc.nat(1), b: tie('list') }, { requiredKeys: ['a'], noNullPrototype: true }),
    ),
  }));

  await fc.assert(
    fc.property(list, list, (frozen, current) => {
      const extended = withAdditions(frozen, current);
      assert.equal(missingEntries(frozen, extended), []);
      assert.equal(missingEntries(current, extended), []);
      assertSame(withAdditions(extended, current), extended);
    }),
  );
});

test('freezing keeps the dedup id that `queue resend` no longer adds, and appends a new run', () => {
  const frozen = JSON.parse(readFileSync('broker/test/compat/command-answers.json', 'utf8'));
  const current: { command: string; rows: { dedupId?: string }[] }[] = structuredClone(frozen);
  const [, resent] = current.filter(({ command }) => command === 'queue receive failed');
  delete resent!.rows[0]!.dedupId;
  const newRun = { command: 'queue new', rows: [] };
  current.unshift(newRun);

  assert.equal(missingResults(frozen, current), []);
  assertSame(resultsWithAdditions(frozen, current), [...frozen, newRun]);
});

test.run();
