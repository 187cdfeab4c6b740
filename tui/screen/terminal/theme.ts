import type { TerminalStyle } from './terminal-style.ts';

const bold = 1;
const dim = 2;
const underline = 4;
const inverse = 7;
// The hues. A palette below says how each is drawn.
const red = 31;
const green = 32;
const yellow = 33;
const blue = 34;
const magenta = 35;
const cyan = 36;

/** The SGR parameters for each kind of text. */
const styles = {
  plain: [],
  muted: [dim],
  title: [bold],
  accent: [cyan],
  ok: [green],
  warn: [yellow],
  danger: [red, bold],
  'behind-dialog': [dim],
  border: [dim],
  'border-focused': [cyan],
  key: [cyan, bold],
  selected: [],
  'selected-elsewhere': [bold],
  tab: [inverse, bold],
  // The terminal's cursor stands on this cell, and would cancel inverse colours.
  cursor: [underline],
  proposed: [inverse],
  'chart-backlog': [cyan],
  changed: [green, bold],
  'chart-in': [green],
  'chart-out': [blue],
  'chart-failed': [red],
  'json-name': [cyan],
  'json-string': [green],
  'json-number': [yellow],
  'json-literal': [magenta],
  'context-red': [inverse, bold, red],
  'context-green': [inverse, green],
  'context-yellow': [inverse, yellow],
  'context-blue': [inverse, blue],
  'context-magenta': [inverse, magenta],
  'context-cyan': [inverse, cyan],
};

/** The role of a piece of text, which decides its style. */
export type StyleToken = keyof typeof styles;
export const tokens = Object.keys(styles) as StyleToken[];

/** The properties of a text that decide its style. */
export interface Styled {
  readonly token?: StyleToken | undefined;
  /** Whether the text matches the search. Matches are underlined. */
  readonly isMatch?: boolean;
  /** Whether the text is in the selected row. It keeps its colour, on a tinted background. */
  readonly isSelected?: boolean;
  /** The token of the text's row. If it has a colour, the text takes that and keeps its weight. */
  readonly rowToken?: StyleToken | undefined;
  /**
   * The height of the text in its chart, from 0 to below 1. It chooses a colour of the gradient.
   */
  readonly shade?: number;
}

/**
 * The SGR parameter that draws each hue. A hue that is missing is drawn in the colour of plain
 * text.
 */
type Palette = Readonly<Record<number, string>>;

const palettes = {
  /** The terminal's own colours, which follow its theme. Some plain ones are too dark. */
  dark: { [red]: '91', [green]: '32', [yellow]: '33', [blue]: '94', [magenta]: '95', [cyan]: '36' },
  /** Pale colours for the grey of the selected row. */
  darkSelected: {
    [red]: '38;5;210',
    [green]: '38;5;114',
    [yellow]: '38;5;221',
    [blue]: '38;5;111',
    [magenta]: '38;5;213',
    [cyan]: '38;5;80',
  },
  light: {
    [red]: '38;5;160',
    [green]: '38;5;28',
    [yellow]: '38;5;130',
    [blue]: '38;5;61',
    [magenta]: '38;5;127',
    [cyan]: '38;5;24',
  },
  /** Of the terminal's own colours, only red, blue and magenta can be read on white. */
  light16: { [red]: '31', [yellow]: '35', [blue]: '34', [magenta]: '35', [cyan]: '34' },
} satisfies Record<string, Palette>;

/**
 * The background and the text of an inverse hue. They are the same in all themes, because the user
 * chose the hue.
 */
const badges: Readonly<Record<number, readonly string[]>> = {
  [red]: ['41', '97'],
  [green]: ['42', '30'],
  [yellow]: ['43', '30'],
  [blue]: ['44', '97'],
  [magenta]: ['45', '97'],
  [cyan]: ['46', '30'],
};

/** The gradients of the charts in the palette of 256 colours, from the bottom to the top. */
const gradients: Partial<Record<StyleToken, Record<'dark' | 'light', readonly number[]>>> = {
  'chart-backlog': { dark: [32, 38, 44, 45, 87], light: [32, 31, 25, 24, 19] },
  'chart-in': { dark: [35, 41, 77, 113, 155], light: [65, 64, 29, 28, 22] },
  'chart-out': { dark: [67, 68, 104, 110, 111], light: [67, 62, 61, 60, 18] },
  'chart-failed': { dark: [196, 202, 203, 209, 215], light: [167, 196, 160, 124, 88] },
};

/** The brightness of a usual dark background, for a terminal that does not report its own. */
const usualBackground = 24;
const isLight = ({ background = usualBackground }: TerminalStyle): boolean => background > 127;
const isHue = (parameter: number): boolean => parameter >= red;

/** The SGR parameters of a text. Bold, dim, underline and inverse also apply without colours. */
export function styleOf(styled: Styled, terminalStyle: TerminalStyle): string[] {
  const style = rowStyleOf(styled, terminalStyle) ?? ownStyleOf(styled, terminalStyle);
  return styled.isMatch ? [...style, String(underline)] : style;
}

function ownStyleOf(styled: Styled, terminalStyle: TerminalStyle): string[] {
  const { token = 'plain', isSelected } = styled;
  return isSelected || token === 'selected'
    ? selectedStyleOf(token, terminalStyle)
    : usualStyleOf(styled, terminalStyle);
}

const parametersOf = (token: StyleToken = 'plain'): readonly number[] => styles[token];

/** The style of a text in a row that has a colour. Undefined in any other row. */
function rowStyleOf({ token, rowToken, isSelected = false }: Styled, terminalStyle: TerminalStyle) {
  if (!parametersOf(rowToken).some(isHue)) {
    return undefined;
  }

  // The selected row is inverse in a terminal with few colours. Its colour is then the background.
  const isInverse = isSelected && terminalStyle.colors !== 256;
  const colored = ownStyleOf(
    { token: rowToken, isSelected: isSelected && !isInverse },
    terminalStyle,
  );
  const hue = colored.filter((parameter) => !isWeight(parameter));
  if (isInverse) {
    return [...hue, String(inverse)];
  }

  const isBold =
    parametersOf(token).includes(bold) && !(terminalStyle.colors === 16 && isLight(terminalStyle));
  return isBold ? [...hue, String(bold)] : hue;
}

function usualStyleOf(styled: Styled, terminalStyle: TerminalStyle): string[] {
  const { token = 'plain' } = styled;
  if (terminalStyle.colors === 0) {
    return inPalette(token, {});
  }
  const parameters: readonly number[] = styles[token];
  const hue = parameters.find(isHue);
  if (hue !== undefined && parameters.includes(inverse)) {
    return [...badges[hue]!];
  }
  const theme = isLight(terminalStyle) ? 'light' : 'dark';
  if (terminalStyle.colors === 16) {
    if (theme === 'dark') {
      return inPalette(token, palettes.dark);
    }
    // Many terminals draw bold text in the bright form of its colour, which is faint on white.
    const style = inPalette(token, palettes.light16);
    const hasColor = hue !== undefined && hue in palettes.light16;
    return hasColor ? style.filter((parameter) => parameter !== String(bold)) : style;
  }
  return styleIn256(styled, theme);
}

function styleIn256({ token = 'plain', shade }: Styled, theme: 'dark' | 'light'): string[] {
  const gradient = gradients[token]?.[theme];
  if (gradient && shade !== undefined) {
    return [`38;5;${gradient[Math.floor(shade * gradient.length)]}`];
  }
  // Healthy traffic fills much of the screen, and must be quieter than a warning.
  if (token === 'chart-out') {
    return [`38;5;${gradient![0]}`];
  }
  // Labels get a grey, because dim text is too faint in some themes.
  if (token === 'muted') {
    return [theme === 'light' ? '38;5;242' : '38;5;246'];
  }
  return inPalette(token, palettes[theme]);
}

/**
 * The style in the selected row: on a grey near the background, or inverse if the terminal has no
 * such grey.
 */
function selectedStyleOf(token: StyleToken, terminalStyle: TerminalStyle): string[] {
  // An inverse chart would look upside down.
  if (terminalStyle.colors !== 256) {
    return token.startsWith('chart') ? usualStyleOf({ token }, terminalStyle) : [String(inverse)];
  }
  const { background = usualBackground } = terminalStyle;
  const brightness = background + (isLight(terminalStyle) ? -25 : 35);
  // The colours 232 to 255 are greys, in steps of 10.
  const tint = `48;5;${231 + Math.round(brightness / 10)}`;
  if (isLight(terminalStyle)) {
    return [tint, ...inPalette(token, palettes.light)];
  }
  const style = inPalette(token, palettes.darkSelected);
  const hasColor = style.some((parameter) => endOf(parameter) === '39');
  // White text stays readable if a light background was not recognised.
  return hasColor ? [tint, ...style] : [tint, '97', ...style];
}

function inPalette(token: StyleToken, palette: Palette): string[] {
  return styles[token].flatMap((parameter) =>
    isHue(parameter) ? (palette[parameter] ?? []) : String(parameter),
  );
}

/** Whether a style has a background, an underline or inverse colours. */
export const showsOnBlanks = (style: readonly string[]): boolean =>
  style.some((each) => '47'.includes(each[0]!));

/** The parameter that ends a style. */
const endOf = (style: string): string =>
  style.length > 1 ? (style[0] === '4' ? '49' : '39') : isWeight(style) ? '22' : `2${style}`;
const isWeight = (style: string): boolean => style === '1' || style === '2';

/**
 * The sequences that lead from one style to the next. Ink would write the same ones, which saves it
 * a second parse.
 */
export function styleChange(from: readonly string[], to: readonly string[]): string {
  if (from.join() === to.join()) {
    return '';
  }
  const isReplaced = (style: string) =>
    !isWeight(style) && to.some((next) => endOf(next) === endOf(style));
  const ended = from.filter((style) => !to.includes(style) && !isReplaced(style));
  const ends = new Set(ended.map(endOf).reverse());
  const starts = to.filter((style) => !from.includes(style) || (isWeight(style) && ends.has('22')));
  return [...ends, ...starts].map((parameter) => `\u001b[${parameter}m`).join('');
}
