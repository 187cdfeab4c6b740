import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { applyMutant, type Mutant } from './mutant.ts';

const mutant: Mutant = {
  name: 'sum',
  find: 'add(a, b);',
  replace: 'a;',
  killer: { simulator: 'standalone' },
};

const apply = (files: Record<string, string>, changes: Partial<Mutant> = {}) =>
  applyMutant({ ...mutant, ...changes }, new Map(Object.entries(files)));

test('a mutant finds its code in any file, whatever the comments and line breaks', () => {
  const moved = 'return add(\n  a, // first\n  /** second */\n  b,\n);\n';
  assert.equal(apply({ 'old.ts': '', 'new.ts': moved }), { path: 'new.ts', text: 'return a;\n' });
});

test('a mutant whose code has changed is refused', () => {
  for (const code of ['add(a, c);', 'readd(a, b);', 'add(a, /* x */ c, /* y */ b);']) {
    assert.throws(() => apply({ 'sum.ts': code }), /No source contains its code/);
  }
});

test('code that occurs in two files needs the name of one', () => {
  const files = { 'one.ts': 'add(a, b);', 'two.ts': 'add(a, b);' };
  assert.throws(() => apply(files), /occurs in one.ts and two.ts/);
  assert.is(apply(files, { file: 'two' }).path, 'two.ts');
});

test.run();
