import type { KeyEvent } from './input.ts';

/** The abilities and the background of a terminal. */
export interface Look {
  readonly colors: 0 | 16 | 256;
  /** The brightness of the background, from 0 to 255. The default is that of a usual dark theme. */
  readonly background?: number;
  readonly isAscii?: boolean;
}

/** Reads the look from the environment. Without any locale, as in most containers, Unicode is assumed. */
export function lookOf(env: NodeJS.ProcessEnv, colorBits: number): Look {
  const locale = env.LC_ALL || env.LC_CTYPE || env.LANG || 'UTF-8';
  return {
    colors: env.NO_COLOR ? 0 : colorBits < 8 ? 16 : 256,
    isAscii: /^(linux|vt\d+|dumb)\b/.test(env.TERM ?? '') || !/utf-?8/i.test(locale),
    ...(/;(7|15)$/.test(env.COLORFGBG ?? '') && { background: 255 }),
  };
}

/** Asks the terminal for its background colour. The screen does not wait, because some terminals never answer. */
export const backgroundQuery = '\u001b]11;?\u001b\\';

/** Returns a filter that takes the terminal's answer out of the keys. Ink reads it as Alt-], text, and an end mark. */
export function withoutAnswer(onBackground: (brightness: number) => void): (key: KeyEvent) => boolean {
  let answer: string | undefined;
  return ({ name }) => {
    const before = answer;
    const goesOn = before !== undefined && /^(11?|11;[rgba-f\d:/]{0,30})$/i.test(before + name);
    answer = name === 'alt-]' ? '' : goesOn ? before + name : undefined;
    if (before === undefined || (name !== 'ctrl-g' && name !== 'alt-\\')) return answer === undefined;
    const [red, green, blue] = (before.match(/(?<=[:/])[\da-f]{2}/gi) ?? []).map((hex) => Number.parseInt(hex, 16));
    if (blue !== undefined) onBackground(0.3 * red! + 0.6 * green! + 0.1 * blue);
    return false;
  };
}
