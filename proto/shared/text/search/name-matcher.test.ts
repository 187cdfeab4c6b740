import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nameMatcher } from './name-matcher.ts';

const piece = fc.string({ unit: fc.constantFrom('a', 'b', '.'), maxLength: 3 });
const way = fc
  .tuple(
    fc.constantFrom('', '^'),
    fc.array(piece, { minLength: 1, maxLength: 4 }),
    fc.constantFrom('', '$'),
  )
  .map(([begin, pieces, end]) => begin + pieces.join('.*') + end);

test('an expression finds what the regular expression finds', async () => {
  await fc.assert(
    fc.property(
      fc.array(way, { minLength: 1, maxLength: 3 }).map((ways) => ways.join('|')),
      fc.string({ unit: fc.constantFrom('a', 'B', 'c'), maxLength: 9 }),
      (written, name) => {
        // With only name characters it is plain text, and a dot is literal.
        fc.pre(/[*|^$]/.test(written));
        assert.is(
          nameMatcher(written)!(name),
          new RegExp(written, 'i').test(name),
          `${written} in ${name}`,
        );
      },
    ),
    { numRuns: 5_000 },
  );
});

test('a text is found whatever the case; ! finds all others', () => {
  const found = (written: string) =>
    ['eu.paid', 'EU-paid', 'us.open'].filter(nameMatcher(written)!);
  assert.equal(found('eu'), ['eu.paid', 'EU-paid']);
  assert.equal(found('u.P'), ['eu.paid']);
  assert.equal(found('!eu'), ['us.open']);
  assert.equal(found('!^eu|open$'), []);
  assert.equal(
    [found(''), found('!')].map((names) => names.length),
    [3, 3],
  );
});

test('expressions that could be slow are refused', () => {
  for (const written of ['(a+)+$', 'a+', '[ab]', 'a{3}', 'a*', 'a b', 'a?', '(?=a)']) {
    assert.is(nameMatcher(written), undefined, written);
  }
});

test.run();
