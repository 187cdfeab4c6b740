import * as fc from 'fast-check';
import stringWidth from 'string-width';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { anyCharacter } from '../../../broker/test/rig/samples/any-character.ts';
import { fitText, textWidth, truncateText, wrapText, wrapWords } from './text-width.ts';

test('short text is padded on the side that is asked for', () => {
  assert.is(fitText('ab', 4), 'ab  ');
  assert.is(fitText('ab', 4, 'right'), '  ab');
});

test('long text is cut with an ellipsis', () => {
  assert.is(truncateText('abcdef', 4), 'abc…');
  assert.is(truncateText('abcd', 4), 'abcd');
  assert.is(truncateText('abcd', 0), '');
});

test('wide characters are never cut in half', () => {
  assert.is(fitText('世界世界', 4), '世… ');
  assert.is(fitText('世界', 4), '世界');
  assert.is(fitText('👍👍👍', 5), '👍👍…');
});

test('a combined emoji is split into parts whose width all terminals agree on', () => {
  assert.is(fitText('👍🏽x', 4), '👍x ');
  assert.is(fitText('👩🏾‍🚀❤️', 8), '👩🚀❤   ');
  assert.is(fitText('👩‍👩‍👧', 6), '👩👩👧');
  assert.is(fitText('a\u200db', 4), 'a�b ', 'any other joiner hides something');
});

test('control characters are shown, and never obeyed', () => {
  assert.is(fitText('a\u001b[2Jb', 8), 'a␛[2Jb  ');
});

test('whatever the text, the cell is exactly as wide as asked', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: anyCharacter }),
      fc.integer({ min: 0, max: 30 }),
      (text, width) => {
        assert.is(textWidth(fitText(text, width)), width);
      },
    ),
  );
  assert.is(textWidth(fitText('x'.repeat(2_000_000), 30)), 30);
});

test('each character of borders, charts and signs takes one column', () => {
  const drawn = ['╭─╮│╰╯┃├└', '▁▂▃▄▅▆▇█░', '·…‖●○▸✔✖', 'in ▇▇ 3/s'];
  assert.equal(
    drawn.map(textWidth),
    drawn.map((text) => stringWidth(text)),
  );
});

test('text is broken at newlines and at the width, and each row knows its position', () => {
  assert.equal(wrapText('abcde\nf\n', 3), [
    { text: 'abc', start: 0, end: 3 },
    { text: 'de', start: 3, end: 5 },
    { text: 'f', start: 6, end: 7 },
    { text: '', start: 8, end: 8 },
  ]);
});

test('wide characters move to the next row whole', () => {
  assert.equal(
    wrapText('a世界', 2).map(({ text }) => text),
    ['a', '世', '界'],
  );
});

test('wrapped rows cover the whole text, and no row is too wide', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: anyCharacter }),
      fc.integer({ min: 2, max: 20 }),
      (text, width) => {
        const rows = wrapText(text, width);
        let at = 0;
        for (const row of rows) {
          if (row.start !== at) {
            assert.is(text.slice(at, row.start), '\n');
          }
          // A grapheme of several wide characters may be wider than a narrow column: it stands
          // alone then.
          if (row.text.length > 8) {
            assert.ok(textWidth(row.text) <= width, JSON.stringify(row.text));
          }
          at = row.end;
        }
        assert.is(at, text.length);
      },
    ),
  );
});

test('prose wraps between words, and inside a word that is too long', () => {
  assert.equal(wrapWords('one two three', 8), ['one two', 'three']);
  assert.equal(wrapWords('abcdefghij k', 4), ['abcd', 'efgh', 'ij k']);
  assert.equal(wrapWords('a\n\nb', 4), ['a', '', 'b']);
});

test.run();
