const bold = 1;
const dim = 2;
const underline = 4;
const inverse = 7;
/** The terminal's own colours, which suit both light and dark backgrounds. */
const [red, green, yellow, blue, magenta, cyan] = [31, 32, 33, 34, 35, 36];

/** The SGR parameters for each kind of text. */
const styles = {
  plain: [],
  muted: [dim],
  title: [bold],
  accent: [cyan],
  ok: [green],
  warn: [yellow],
  danger: [red, bold],
  border: [dim],
  'border-focused': [cyan],
  key: [cyan, bold],
  selected: [inverse],
  'selected-elsewhere': [bold],
  tab: [inverse, bold],
  cursor: [inverse],
  'chart-in': [green],
  'chart-out': [magenta],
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

/** The escape sequence that starts a style. Bold, dim, underline and inverse also apply without colours. */
export function styleSequence(token: Token, isUnderlined: boolean, hasColor: boolean): string {
  const parameters = styles[token].filter((parameter) => hasColor || parameter < red);
  return `\u001b[${[0, ...parameters, ...(isUnderlined ? [underline] : [])].join(';')}m`;
}
