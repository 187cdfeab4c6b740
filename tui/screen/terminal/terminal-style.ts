/** The abilities and the background of a terminal. */
export interface TerminalStyle {
  readonly colors: 0 | 16 | 256;
  /** The brightness of the background, from 0 to 255. The default is that of a usual dark theme. */
  readonly background?: number;
  readonly isAscii?: boolean;
}

/**
 * The names of consoles, which have few characters and print the questions that they do not know.
 */
const consoleNames = /^(linux|vt\d+|dumb)\b/;
/**
 * The names that promise no more than 16 colours. This list is closed: every newer terminal
 * has 256.
 */
const oldNames =
  /^(|xterm|screen|tmux|rxvt|rxvt-unicode|putty|ansi|cons25|cygwin|eterm|sun)$|-(8|16|88)?color$/i;

export const isConsole = ({ TERM = '' }: NodeJS.ProcessEnv): boolean => consoleNames.test(TERM);

/**
 * Reads the terminal's style from the environment. `colorBits` is Node's estimate. Without any
 * locale, as in most containers, Unicode is assumed.
 */
export function detectTerminalStyle(env: NodeJS.ProcessEnv, colorBits: number): TerminalStyle {
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG || 'UTF-8';
  return {
    colors: colorsOf(env, colorBits),
    isAscii: isConsole(env) || !/utf-?8/i.test(locale),
    ...(/;(7|15)$/.test(env.COLORFGBG ?? '') && { background: 255 }),
  };
}

function colorsOf(env: NodeJS.ProcessEnv, colorBits: number): TerminalStyle['colors'] {
  if (env.NO_COLOR) {
    return 0;
  }
  if (colorBits >= 8) {
    return 256;
  }
  if (env.FORCE_COLOR !== undefined) {
    return 16;
  }
  // Node knows few terminals by name, and ssh passes on only the name.
  return isConsole(env) || oldNames.test(env.TERM ?? '') ? 16 : 256;
}
