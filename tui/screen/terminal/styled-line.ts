import { sumOf } from '../../../proto/shared/sum.ts';
import { toAscii } from './ascii.ts';
import type { TerminalStyle } from './terminal-style.ts';
import { graphemes, safeRowText, textWidth, truncateText, wrapWords } from './text-width.ts';
import { type Styled, type StyleToken, showsOnBlanks, styleChange, styleOf } from './theme.ts';

/** A piece of one row. */
export interface TextSpan extends Styled {
  readonly text: string;
  readonly onClick?: () => void;
  /** The key that the span's row teaches. The row is left blank while that key does not work. */
  readonly teaches?: string;
}

/** One row of the screen. */
export type Line = readonly TextSpan[];

export function span(text: string, token?: StyleToken): TextSpan {
  return { text: safeRowText(text), token };
}

export function lineWidth(line: Line): number {
  return sumOf(line, ({ text }) => textWidth(text));
}

/** Cuts or pads a line to exactly `width` columns. */
export function fitLine(line: Line, width: number, padding?: StyleToken): Line {
  const fitted: TextSpan[] = [];
  let left = width;
  for (const each of line) {
    const wide = textWidth(each.text);
    if (wide <= left) {
      fitted.push(each);
      left -= wide;
      continue;
    }
    const text = truncateText(each.text, left);
    fitted.push({ ...each, text });
    left -= textWidth(text);
    break;
  }
  return left > 0 ? [...fitted, span(' '.repeat(left), padding)] : fitted;
}

/** Joins as many facts as fit. The most important one comes first, and is always shown. */
export function joinFacts(facts: readonly Line[], width: number): Line {
  const joined = facts.flatMap((fact, index) =>
    index === 0 ? fact : [span(' · ', 'muted'), ...fact],
  );
  return facts.length > 1 && lineWidth(joined) > width
    ? joinFacts(facts.slice(0, -1), width)
    : joined;
}

/** Draws `over` on top of `line`, from column `left` on. */
export function overlayLine(line: Line, left: number, over: Line): Line {
  const right = left + lineWidth(over);
  return [
    ...sliceLine(line, 0, left),
    ...over,
    ...sliceLine(line, right, Number.POSITIVE_INFINITY),
  ];
}

/** The part of a line between two columns. */
export function sliceLine(line: Line, from: number, to: number): TextSpan[] {
  const kept: TextSpan[] = [];
  let column = 0;
  for (const each of line) {
    const start = column;
    column += textWidth(each.text);
    if (column <= from || start >= to) {
      continue;
    }
    const whole = start >= from && column <= to;
    kept.push(whole ? each : { ...each, text: sliceText(each.text, from - start, to - start) });
  }
  return kept;
}

/** The part of a text between two columns. A wide character that is cut becomes blanks. */
function sliceText(text: string, from: number, to: number): string {
  let sliced = '';
  let column = 0;
  for (const grapheme of graphemes(text)) {
    const start = column;
    column += textWidth(grapheme);
    if (column <= from || start >= to) {
      continue;
    }
    const whole = start >= from && column <= to;
    sliced += whole ? grapheme : ' '.repeat(Math.min(column, to) - Math.max(start, from));
  }
  return sliced;
}

/**
 * Converts a line to terminal output. All text passes through here, and no control character gets
 * past.
 */
export function paintLine(line: Line, terminalStyle: TerminalStyle): string {
  let painted = '';
  let blanks = '';
  let last: readonly string[] = [];
  for (const each of line.filter(({ text }) => text !== '')) {
    const style = styleOf(each, terminalStyle);
    // Ink is slow with escape sequences, so plain blanks keep the style around them if that cannot
    // be seen.
    if (/^ +$/.test(each.text) && !showsOnBlanks(style)) {
      blanks += each.text;
      continue;
    }
    const between = showsOnBlanks(style) ? [] : style;
    if (blanks !== '') {
      painted += styleChange(last, between) + blanks;
      last = between;
      blanks = '';
    }
    painted +=
      styleChange(last, style) +
      (terminalStyle.isAscii ? toAscii(safeRowText(each.text)) : safeRowText(each.text));
    last = style;
  }
  return painted + styleChange(last, []) + blanks;
}

export const lineText = (line: Line): string => line.map(({ text }) => text).join('');

export const clickable = (line: Line, onClick: () => void): Line =>
  line.map((each) => ({ ...each, onClick }));

/** Wraps prose to `width` columns, with a margin of one column on both sides. */
export const paragraph = (text: string, width: number, token?: StyleToken): Line[] =>
  wrapWords(text, width - 2).map((row) => [span(` ${row}`, token)]);

/** Wraps prose like `paragraph`, and makes the first occurrence of `stressed` stand out. */
export function paragraphWith(text: string, width: number, stressed: string | undefined): Line[] {
  const rows = wrapWords(text, width - 2);
  const phrase = safeRowText(stressed ?? '');
  const found = phrase === '' ? -1 : rows.join(' ').indexOf(phrase);
  if (found < 0) {
    return paragraph(text, width);
  }

  let rowStart = 0;
  return rows.map((row) => {
    const from = Math.max(0, found - rowStart);
    const to = Math.max(0, found + phrase.length - rowStart);
    rowStart += row.length + 1;
    return [
      span(` ${row.slice(0, from)}`),
      span(row.slice(from, to), 'title'),
      span(row.slice(to)),
    ];
  });
}

/** Puts `right` at the end of the line, if both parts fit. */
export function justify(left: Line, right: Line, width: number): Line {
  const gap = width - lineWidth(left) - lineWidth(right);
  return gap < 2 ? left : [...left, span(' '.repeat(gap)), ...right];
}

/** Joins facts in as many rows as they need, with a margin of one column. */
export function wrapFacts(facts: readonly Line[], width: number): Line[] {
  const rows: Line[] = [];
  for (const fact of facts) {
    const joined = [...(rows.at(-1) ?? []), span(' · ', 'muted'), ...fact];
    if (rows.length > 0 && lineWidth(joined) < width) {
      rows[rows.length - 1] = joined;
    } else {
      rows.push(...paragraph(lineText(fact), width, fact[0]?.token));
    }
  }
  return rows;
}
