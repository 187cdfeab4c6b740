import type { Look } from './look.ts';

const bold = 1;
const dim = 2;
const underline = 4;
const inverse = 7;
// The terminal's own colours, which follow its theme.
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
  'chart-out': [magenta],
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

/** The role of a piece of text, which decides its look. */
export type Token = keyof typeof styles;

/** The properties of a text that decide its look. */
export interface Styled {
  readonly token?: Token | undefined;
  /** Whether the text matches the search. Matches are underlined. */
  readonly isMatch?: boolean;
  /** Whether the text is in the selected row. It keeps its colour, on a tinted background. */
  readonly isSelected?: boolean;
  /** The height of the text in its chart, from 0 to below 1. It chooses a colour of the gradient. */
  readonly shade?: number;
}

/** The darker colours for a light background, on which the terminal's own are faint. */
const onLight: Readonly<Record<number, string>> = { [green]: '38;5;28', [yellow]: '38;5;130', [cyan]: '38;5;24' };

/** The gradients of the charts in the palette of 256 colours, from the bottom to the top. */
const gradients: Partial<Record<Token, Record<'dark' | 'light', readonly number[]>>> = {
  'chart-backlog': { dark: [32, 38, 44, 45, 87], light: [38, 32, 31, 25, 19] },
  'chart-in': { dark: [35, 41, 77, 113, 155], light: [71, 35, 29, 28, 22] },
  'chart-out': { dark: [98, 134, 170, 206, 212], light: [134, 128, 127, 91, 54] },
  'chart-failed': { dark: [160, 196, 203, 209, 215], light: [203, 196, 160, 124, 88] },
};

/** The style of a text before it is selected or underlined. Labels get a grey, because dim text is too faint in some themes. */
function baseStyleOf({ token = 'plain', isSelected, shade }: Styled, { colors }: Look, isLight: boolean): string[] {
  const gradient = gradients[token]?.[isLight ? 'light' : 'dark'];
  if (colors === 256 && gradient && shade !== undefined)
    return [`38;5;${gradient[Math.floor(shade * gradient.length)]}`];
  if (colors === 256 && token === 'muted' && !isSelected) return [isLight ? '38;5;242' : '38;5;246'];
  return styles[token]
    .filter((parameter) => colors > 0 || parameter < red)
    .map((parameter) => (isLight && onLight[parameter]) || String(parameter));
}

/** The SGR parameters of a text. Bold, dim, underline and inverse also apply without colours. */
export function styleOf(styled: Styled, look: Look): string[] {
  const { token = 'plain', isMatch, isSelected } = styled;
  const { colors, background = 24 } = look;
  const isLight = colors === 256 && background > 127;
  const own = [...baseStyleOf(styled, look, isLight), ...(isMatch ? [String(underline)] : [])];
  if (!isSelected && token !== 'selected') return own;
  // An inverse chart would look upside down.
  if (colors === 0) return token.startsWith('chart') ? own : [String(inverse), ...(isMatch ? [String(underline)] : [])];
  // The tint is a grey near the background. White text keeps it readable if a light background was not recognised.
  const tint = colors === 16 ? '44' : `48;5;${231 + Math.round((background + (isLight ? -25 : 35)) / 10)}`;
  return isLight || own.some((each) => endOf(each) === '39') ? [tint, ...own] : [tint, '97', ...own];
}

/** Whether a style has a background, an underline or inverse colours. */
export const showsOnBlanks = (style: readonly string[]): boolean => style.some((each) => '47'.includes(each[0]!));

/** The parameter that ends a style. */
const endOf = (style: string): string =>
  style.length > 1 ? (style[0] === '4' ? '49' : '39') : isWeight(style) ? '22' : `2${style}`;
const isWeight = (style: string): boolean => style === '1' || style === '2';

/** The sequences that lead from one style to the next. Ink would write the same ones, which saves it a second parse. */
export function styleChange(from: readonly string[], to: readonly string[]): string {
  if (from.join() === to.join()) return '';
  const isReplaced = (style: string) => !isWeight(style) && to.some((next) => endOf(next) === endOf(style));
  const ended = from.filter((style) => !to.includes(style) && !isReplaced(style));
  const ends = new Set(ended.map(endOf).reverse());
  const starts = to.filter((style) => !from.includes(style) || (isWeight(style) && ends.has('22')));
  return [...ends, ...starts].map((parameter) => `\u001b[${parameter}m`).join('');
}
