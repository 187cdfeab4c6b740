import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readCells } from './terminal-cells.ts';

test('a style lasts until the next escape sequence, also across rows', () => {
  const rows = readCells('a\u001b[1;31mb\u001b[22mc\nd\u001b[0me\n');
  const described = rows.map((row) =>
    row.map(({ text, style }) => [text, style.bold, style.foreground]),
  );
  assert.equal(described, [
    [
      ['a', false, undefined],
      ['b', true, 1],
      ['c', false, 1],
    ],
    [
      ['d', false, 1],
      ['e', false, undefined],
    ],
  ]);
});

test('dim, underline, inverse, background and the bright colours are read', () => {
  const [[run] = []] = readCells('\u001b[2;4;7;96;45mx');
  assert.equal(run?.style, {
    foreground: 14,
    background: 5,
    bold: false,
    dim: true,
    underline: true,
    inverse: true,
  });
  const [[plain] = []] = readCells('\u001b[2;4;7;96;45m\u001b[mx');
  assert.is(plain?.style.inverse, false);
});

test('a colour of the 256, or an exact one, is one parameter', () => {
  const [runs = []] = readCells('\u001b[38;5;1;48;5;236ma\u001b[38;5;130;48;2;1;2;7mb');
  assert.equal(
    runs.map(({ style }) => [style.foreground, style.background, style.bold, style.inverse]),
    [
      [1, 'rgb(48,48,48)', false, false],
      ['rgb(175,95,0)', 'rgb(1,2,7)', false, false],
    ],
  );
});

test.run();
