import { WriteStream } from 'node:tty';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { toAscii } from './ascii.ts';
import { paintLine, span } from './styled-line.ts';
import { detectTerminalStyle, type TerminalStyle } from './terminal-style.ts';
import { textWidth } from './text-width.ts';

test('the console of Linux and a locale without UTF-8 get ASCII', () => {
  const isAscii = (env: NodeJS.ProcessEnv) =>
    detectTerminalStyle({ TERM: 'xterm-256color', ...env }, 8).isAscii;
  for (const env of [
    { TERM: 'linux', LANG: 'C.UTF-8' },
    { LANG: 'C' },
    { LC_ALL: 'POSIX', LANG: 'en_US.UTF-8' },
  ]) {
    assert.is(isAscii(env), true, JSON.stringify(env));
  }
  for (const env of [{}, { LANG: 'de_DE.utf8' }, { LC_CTYPE: 'UTF-8', LANG: 'C' }]) {
    assert.is(isAscii(env), false, JSON.stringify(env));
  }
});

test('ASCII replaces each character with as many columns', () => {
  assert.is(toAscii('╭─▸ ✖ ▼ ▾ ▹ ● ◆ → ▁▂▄▆█ año 世 …'), '+-> x v v > * * > _.:=# ano ?? .');
  const all = Array.from({ length: 0x900 }, (_, index) => String.fromCharCode(0x2100 + index));
  const signs = all.filter((sign) => /\p{S}/u.test(sign));
  assert.equal(
    signs.filter(
      (sign) => toAscii(sign).length !== textWidth(sign) || /[^ -~]/.test(toAscii(sign)),
    ),
    [],
  );
});

test('ASCII keeps the height of a curve of Braille dots', () => {
  assert.is(toAscii('⣀⣠⣤⣶⣿ ⠉⠒⠤'), '_::=# "--');
});

test('a curve has a gradient, and labels are a readable grey, if the terminal has 256 colours', () => {
  const row = [
    span('a', 'muted'),
    ...[0, 0.9].map((shade) => ({ ...span('⣿', 'chart-in'), shade })),
  ];
  const painted = (terminalStyle: TerminalStyle) =>
    paintLine(row, terminalStyle).replaceAll('\u001b', '');
  assert.is(painted({ colors: 256 }), '[38;5;246ma[38;5;35m⣿[38;5;155m⣿[39m');
  assert.is(painted({ colors: 256, background: 255 }), '[38;5;242ma[38;5;65m⣿[38;5;22m⣿[39m');
  assert.is(painted({ colors: 16 }), '[2ma[22m[32m⣿⣿[39m');
  assert.is(painted({ colors: 0 }), '[2ma[22m⣿⣿');
});

test('the selected row keeps its colours on a tint that suits the background', () => {
  const row = [span('a'), span('!', 'warn'), span('▂', 'chart-in')].map((each) => ({
    ...each,
    isSelected: true,
  }));
  const painted = (terminalStyle: TerminalStyle) =>
    paintLine(row, terminalStyle).replaceAll('\u001b', '');
  assert.is(painted({ colors: 256 }), '[48;5;237m[97ma[38;5;221m![38;5;114m▂[39m[49m');
  assert.is(painted({ colors: 256, background: 255 }), '[48;5;254ma[38;5;130m![38;5;28m▂[39m[49m');
  assert.is(painted({ colors: 16 }), '[7ma![27m[32m▂[39m');
  assert.is(painted({ colors: 0 }), '[7ma![27m▂');
});

test('a terminal has 256 colours unless its name promises fewer, or the user asks for fewer', () => {
  const colorsOf = (env: NodeJS.ProcessEnv) =>
    detectTerminalStyle(env, WriteStream.prototype.getColorDepth(env)).colors;
  const rich = [
    'tmux-256color',
    'screen-256color',
    'screen.xterm-256color',
    'rxvt-unicode-256color',
    'xterm-256color',
  ];
  for (const TERM of [
    ...rich,
    'alacritty',
    'foot',
    'wezterm',
    'xterm-ghostty',
    'xterm-kitty',
    'xterm-direct',
  ]) {
    assert.is(colorsOf({ TERM }), 256, TERM);
  }
  for (const TERM of [
    'xterm',
    'xterm-color',
    'xterm-16color',
    'screen',
    'rxvt',
    'linux',
    'vt220',
    '',
  ]) {
    assert.is(colorsOf({ TERM }), 16, TERM);
  }
  assert.is(colorsOf({ TERM: 'xterm', COLORTERM: 'truecolor' }), 256);
  assert.is(colorsOf({ TERM: 'foot', FORCE_COLOR: '1' }), 16);
  assert.is(colorsOf({ TERM: 'foot', NO_COLOR: '1' }), 0);
});

test.run();
