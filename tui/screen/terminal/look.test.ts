import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { toAscii } from './ascii.ts';
import { paintLine, span } from './line.ts';
import { type Look, lookOf, withoutAnswer } from './look.ts';
import { textWidth } from './text-width.ts';

test('the console of Linux and a locale without UTF-8 get ASCII', () => {
  const isAscii = (env: NodeJS.ProcessEnv) => lookOf({ TERM: 'xterm-256color', ...env }, 8).isAscii;
  for (const env of [{ TERM: 'linux', LANG: 'C.UTF-8' }, { LANG: 'C' }, { LC_ALL: 'POSIX', LANG: 'en_US.UTF-8' }])
    assert.is(isAscii(env), true, JSON.stringify(env));
  for (const env of [{}, { LANG: 'de_DE.utf8' }, { LC_CTYPE: 'UTF-8', LANG: 'C' }])
    assert.is(isAscii(env), false, JSON.stringify(env));
});

test('ASCII replaces each character with as many columns', () => {
  assert.is(toAscii('╭─▸ ✖ ▼ ▾ ▹ ● ◆ → ▁▂▄▆█ año 世 …'), '+-> x v v > * * > _.:=# ano ?? .');
  const all = Array.from({ length: 0x900 }, (_, index) => String.fromCharCode(0x2100 + index));
  const signs = all.filter((sign) => /\p{S}/u.test(sign));
  assert.equal(
    signs.filter((sign) => toAscii(sign).length !== textWidth(sign) || /[^ -~]/.test(toAscii(sign))),
    [],
  );
});

test('ASCII keeps the height of a curve of Braille dots', () => {
  assert.is(toAscii('⣀⣠⣤⣶⣿ ⠉⠒⠤'), '_::=# "--');
});

test('a curve has a gradient, and labels are a readable grey, if the terminal has 256 colours', () => {
  const row = [span('a', 'muted'), ...[0, 0.9].map((shade) => ({ ...span('⣿', 'chart-in'), shade }))];
  const painted = (look: Look) => paintLine(row, look).replaceAll('\u001b', '');
  assert.is(painted({ colors: 256 }), '[38;5;246ma[38;5;35m⣿[38;5;155m⣿[39m');
  assert.is(painted({ colors: 256, background: 255 }), '[38;5;242ma[38;5;71m⣿[38;5;22m⣿[39m');
  assert.is(painted({ colors: 16 }), '[2ma[22m[32m⣿⣿[39m');
  assert.is(painted({ colors: 0 }), '[2ma[22m⣿⣿');
});

test('the selected row keeps its colours on a tint that suits the background', () => {
  const row = [span('a'), span('!', 'warn'), span('▂', 'chart-in')].map((each) => ({ ...each, isSelected: true }));
  const painted = (look: Look) => paintLine(row, look).replaceAll('\u001b', '');
  assert.is(painted({ colors: 256 }), '[48;5;237m[97ma[33m![32m▂[39m[49m');
  assert.is(painted({ colors: 256, background: 255 }), '[48;5;254ma[38;5;130m![38;5;28m▂[39m[49m');
  assert.is(painted({ colors: 16 }), '[44m[97ma[33m![32m▂[39m[49m');
  assert.is(painted({ colors: 0 }), '[7ma![27m▂');
});

test('the answer about the background is not taken for keys, and the keys around it are kept', () => {
  for (const [names, kept, brightness] of [
    [['j', 'alt-]', ...'11;rgb:ffff/ffff/ffff', 'alt-\\', 'd'], 'jd', [255]],
    [['alt-]', ...'11;rgba:00/00/00/dd', 'ctrl-g', '1'], '1', [0]],
    [['alt-]', 'd', '1'], 'd1', []],
  ] as const) {
    const heard: number[] = [];
    const isTyped = withoutAnswer((value) => heard.push(Math.round(value)));
    assert.is(names.filter((name) => isTyped({ name, text: '' })).join(''), kept);
    assert.equal(heard, brightness);
  }
});

test.run();
