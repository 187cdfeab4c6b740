import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Styled, type StyleToken, styleOf, tokens } from './theme.ts';

type Rgb = readonly number[];

/** The sixteen colours of common terminals. */
const terminals = {
  xterm:
    '000000 cd0000 00cd00 cdcd00 0000ee cd00cd 00cdcd e5e5e5 7f7f7f ff0000 00ff00 ffff00 5c5cff ff00ff 00ffff ffffff',
  linux:
    '000000 aa0000 00aa00 aa5500 0000aa aa00aa 00aaaa aaaaaa 555555 ff5555 55ff55 ffff55 5555ff ff55ff 55ffff ffffff',
  tango:
    '2e3436 cc0000 4e9a06 c4a000 3465a4 75507b 06989a d3d7cf 555753 ef2929 8ae234 fce94f 729fcf ad7fa8 34e2e2 eeeeec',
  gnome:
    '171421 c01c28 26a269 a2734c 12488b a347ba 2aa1b3 d0cfcc 5e5c64 f66151 33da7a e9ad0c 2a7bde c061cb 33c7de ffffff',
};

/** Pairs of a background and the colour of plain text. */
const grounds = [
  ['000000', 'aaaaaa'],
  ['1e1e1e', 'ffffff'],
  ['300a24', 'ffffff'],
  ['ffffff', '000000'],
  ['fdf6e3', '2e3436'],
] as const;

/** The lowest contrast that WCAG allows for anything that must be read. */
const contrastMin = 3;

const rgbOf = (hex: string): Rgb => [...Buffer.from(hex, 'hex')];

function rgbOf256(index: number): Rgb {
  if (index >= 232) {
    return Array(3).fill(8 + 10 * (index - 232));
  }
  const levels = [0, 95, 135, 175, 215, 255];
  return [36, 6, 1].map((step) => levels[Math.floor((index - 16) / step) % 6]!);
}

function luminance(rgb: Rgb): number {
  const linear = rgb.map((value) =>
    value <= 10 ? value / 255 / 12.92 : ((value / 255 + 0.055) / 1.055) ** 2.4,
  );
  return 0.2126 * linear[0]! + 0.7152 * linear[1]! + 0.0722 * linear[2]!;
}

function contrast(one: Rgb, other: Rgb): number {
  const ratio = (luminance(one) + 0.05) / (luminance(other) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

interface Emulated {
  readonly name: string;
  readonly palette: readonly Rgb[];
  readonly background: Rgb;
  readonly foreground: Rgb;
  readonly isBoldBright: boolean;
}

const emulated: Emulated[] = Object.entries(terminals).flatMap(([name, colors]) =>
  grounds.flatMap(([background, foreground]) =>
    [false, true].map((isBoldBright) => ({
      name: `${name} on ${background}`,
      palette: colors.split(' ').map(rgbOf),
      background: rgbOf(background),
      foreground: rgbOf(foreground),
      isBoldBright,
    })),
  ),
);

/**
 * The contrast with which a terminal draws a style. Dim text keeps two thirds of its distance from
 * the background.
 */
function contrastOf(
  style: readonly string[],
  { palette, background, foreground, isBoldBright }: Emulated,
): number {
  const brightening = isBoldBright && style.includes('1') ? 8 : 0;
  let text = foreground;
  let ground = background;
  for (const parameter of style) {
    const [code = 0, , index = 0] = parameter.split(';').map(Number);
    if (code === 38) {
      text = rgbOf256(index);
    } else if (code === 48) {
      ground = rgbOf256(index);
    } else if (code >= 90) {
      text = palette[code - 90 + 8]!;
    } else if (code >= 40) {
      ground = palette[code - 40]!;
    } else if (code >= 30) {
      text = palette[code - 30 + brightening]!;
    }
  }
  if (style.includes('2')) {
    text = text.map((value, at) => (2 * value + ground[at]!) / 3);
  }
  return contrast(text, ground);
}

const everyText: Styled[] = tokens.flatMap((token) =>
  [false, true].flatMap((isSelected) => [
    { token, isSelected },
    ...(['danger', 'warn'] as const).map((rowToken) => ({ token, isSelected, rowToken })),
    ...[0, 0.2, 0.4, 0.6, 0.8].map((shade) => ({ token, isSelected, shade })),
  ]),
);

for (const colors of [0, 16, 256] as const) {
  test(`with ${colors} colours, every text can be read on dark and light, in common terminals`, () => {
    const faint = new Set<string>();
    for (const terminal of emulated) {
      const [red, green, blue] = terminal.background;
      const terminalStyle = { colors, background: 0.3 * red! + 0.6 * green! + 0.1 * blue! };
      for (const styled of everyText) {
        const style = styleOf(styled, terminalStyle);
        const ratio = contrastOf(style, terminal);
        if (ratio < contrastMin) {
          faint.add(`${styled.token} as ${style} in ${terminal.name}: ${ratio.toFixed(1)}`);
        }
      }
    }
    assert.equal([...faint], []);
  });
}

test('danger, warning and health differ in every theme that has colours', () => {
  for (const colors of [16, 256] as const) {
    for (const background of [0, 255]) {
      const terminalStyles = (['danger', 'warn', 'ok'] as const).map((token) =>
        styleOf({ token }, { colors, background }).join(),
      );
      assert.is(new Set(terminalStyles).size, 3, terminalStyles.join(' '));
    }
  }
});

test('all text in a row has the colour of the row, also under the cursor', () => {
  const terminalStyles = ([16, 256] as const).flatMap((colors) =>
    [0, 255].map((background) => ({ colors, background })),
  );
  for (const terminalStyle of terminalStyles) {
    for (const isSelected of [false, true]) {
      const colorOf = (styled: Styled) =>
        styleOf({ ...styled, isSelected }, terminalStyle)
          .filter((parameter) => parameter !== '1')
          .join();
      const colorsIn = (rowToken: StyleToken) =>
        tokens.map((token) => colorOf({ token, rowToken }));

      const colors = new Set([...colorsIn('danger'), ...colorsIn('warn'), colorOf({})]);
      assert.is(colors.size, 3, [...colors].join(' '));
    }
  }
});

test.run();
