import { stripVTControlCharacters } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { compare } from 'uvu/diff';
import { onlyDifferences } from './only-differences.ts';

const lines = Array.from({ length: 2_000 }, (_, index) => `line${index}`);
const changed = lines.with(1_000, 'changed');

for (const [kind, actual, expected] of [
  ['texts', changed.join('\n'), lines.join('\n')],
  ['lists', changed, lines],
  ['objects', { lines: changed }, { lines }],
] as const) {
  test(`a comparison of two long ${kind} shows the line that differs, with its neighbours`, () => {
    const shown = onlyDifferences(stripVTControlCharacters(compare(actual, expected)));
    for (const word of ['line999', 'changed', 'line1000', 'line1001', 'equal lines']) {
      assert.match(shown, word);
    }
    assert.ok(shown.split('\n').length < 30, shown);
  });
}

test.run();
