import { Text, Transform } from 'ink';
import { createContext, type FunctionComponent, memo, use } from 'react';
import { fitLine, type Line, paintLine } from '../styled-line.ts';
import type { TerminalStyle } from '../terminal-style.ts';
import { isSingleWidth } from '../text-width.ts';

export const TerminalStyleContext = createContext<TerminalStyle>({ colors: 256 });

/**
 * Memoises a component by the content of its props, because views make new records for each frame.
 */
export const memoByContent = <Props extends object>(component: FunctionComponent<Props>) =>
  memo(component, isSame);

/** Compares records deeply. Functions are not drawn, so they count as equal. */
function isSame(a: unknown, b: unknown): boolean {
  if (a === b || (typeof a === 'function' && typeof b === 'function')) {
    return true;
  }
  if (!(a instanceof Object && b instanceof Object)) {
    return false;
  }
  const keys = Object.keys(a) as (keyof typeof a)[];
  return (
    keys.length === Object.keys(b).length && keys.every((key) => key in b && isSame(a[key], b[key]))
  );
}

interface RowProps {
  readonly line: Line;
  readonly width: number;
  /**
   * Whether the blanks at the end are drawn, to hide what lies below. Ink spends time on each of
   * them.
   */
  readonly isOpaque?: boolean;
}

/** One row of a table, a chart, a text or a bar. */
export const Row = memoByContent(function Row({ line, width, isOpaque }: RowProps) {
  const fitted = fitLine(line, width);
  const painted = paintLine(fitted, use(TerminalStyleContext));
  const text = isOpaque ? painted : painted.trimEnd() || ' ';
  if (!fitted.every((each) => isSingleWidth(each.text))) {
    return <Text wrap="truncate">{separated(text)}</Text>;
  }
  // Ink cleans and measures a Text in every frame, but not the result of a Transform. A plain row
  // is known to fit.
  return <Transform transform={() => text}> </Transform>;
});

/**
 * Splits the joined letters of Indic scripts, Thai and Lao. Ink gives such a pair one column, and
 * terminals two.
 */
const separated = (text: string): string =>
  text
    .replace(/(?<=\u094d|\u09cd|\u0acd|\u0b4d|\u0c4d|\u0d4d|\u1039|\u17d2)(?=\p{Lo})/gu, '\u200c')
    .replace(/[\u0e33\u0eb3]/g, (vowel) => vowel.normalize('NFKC'));
