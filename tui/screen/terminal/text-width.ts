import stringWidth from 'string-width';
import { safeText } from '../../text/safe-text.ts';

const segmenter = new Intl.Segmenter(undefined, { granularity: 'grapheme' });

/** ASCII, Latin and Cyrillic letters, and the characters of borders, charts and signs. */
const oneColumnEach = /^[\x20-\x7e\xc0-\u024f\u0400-\u045f\u2500-\u25fc\u2800-\u28ff·…‖•★✔✖←↑→↓]*$/;

/** Whether each character takes one column. Such text skips the slow split into graphemes. */
export const isSingleWidth = (text: string): boolean => oneColumnEach.test(text);

export function graphemes(text: string): string[] {
  return isSingleWidth(text)
    ? [...text]
    : Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/** The widths of texts that were measured lately. Most of them occur again in the next frame. */
const widths = new Map<string, number>();

/** Measures text in terminal columns. */
export function textWidth(text: string): number {
  if (isSingleWidth(text)) {
    return text.length;
  }
  if (widths.size > 5_000) {
    widths.clear();
  }
  // The key is a copy, because a slice would keep its whole payload in memory.
  if (!widths.has(text)) {
    widths.set(structuredClone(text), stringWidth(text));
  }
  return widths.get(text)!;
}

/** Characters that combine emoji: variation selectors, skin tones and joiners. */
const pictureParts =
  /[\ufe00-\ufe0f]|(?<=\p{Emoji_Modifier_Base}\ufe0f?)\p{Emoji_Modifier}|(?<=[\ufe0f\p{Emoji_Modifier}\p{Extended_Pictographic}])\u200d(?=\p{Extended_Pictographic})/gu;

/**
 * Makes text safe for one row. Control characters become visible. Combined emoji are split, because
 * terminals disagree about their width.
 */
export function safeRowText(text: string): string {
  return isSingleWidth(text) ? text : safeText(text.replace(pictureParts, ''));
}

/** The longest beginning of `text` that takes at most `width` columns. */
export function headOf(text: string, width: number): string {
  if (isSingleWidth(text)) {
    return text.slice(0, Math.max(0, width));
  }
  let head = '';
  let used = 0;
  for (const { segment: grapheme } of segmenter.segment(text)) {
    used += textWidth(grapheme);
    if (used > width) {
      break;
    }
    head += grapheme;
  }
  return head;
}

/** Cuts text to at most `width` columns. A final `…` marks the cut. */
export function truncateText(text: string, width: number): string {
  // A payload may be a mebibyte long, so only its start is examined.
  const clean = safeRowText(
    text.length > 32 * (width + 1) ? text.slice(0, 32 * (width + 1)) : text,
  );
  if (headOf(clean, width) === clean) {
    return clean;
  }
  return width < 1 ? '' : `${headOf(clean, width - 1)}…`;
}

/** Cuts or pads text to exactly `width` columns. */
export function fitText(text: string, width: number, align: 'left' | 'right' = 'left'): string {
  const cut = truncateText(text, width);
  const padding = ' '.repeat(Math.max(0, width - textWidth(cut)));
  return align === 'left' ? cut + padding : padding + cut;
}

/** The longest end of `text` that takes at most `width` columns. */
export function tailOf(text: string, width: number): string {
  let tail = '';
  for (const grapheme of graphemes(text).reverse()) {
    if (textWidth(grapheme + tail) > width) {
      break;
    }
    tail = grapheme + tail;
  }
  return tail;
}

/** Cuts a name in the middle, because similar names usually differ at their start or their end. */
export function truncateName(name: string, width: number): string {
  const clean = safeRowText(name);
  if (textWidth(clean) <= width || width < 3) {
    return truncateText(clean, width);
  }
  const head = headOf(clean, Math.floor((width - 1) / 2));
  return `${head}…${tailOf(clean, width - 1 - textWidth(head))}`;
}

/** One row of a wrapped text. `start` and `end` are indexes into the original. */
export interface WrappedRow {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Wraps text at newlines and between any two graphemes. Returns at least one row. */
export function wrapText(text: string, width: number): WrappedRow[] {
  const rows: WrappedRow[] = [];
  let start = 0;
  for (const line of text.split('\n')) {
    wrapLine(line, start, Math.max(1, width), rows);
    start += line.length + 1;
  }
  return rows;
}

function wrapLine(line: string, lineStart: number, width: number, rows: WrappedRow[]): void {
  // A payload may be a line of a mebibyte.
  if (isSingleWidth(line)) {
    for (let at = 0; at === 0 || at < line.length; at += width) {
      const text = line.slice(at, at + width);
      rows.push({ text, start: lineStart + at, end: lineStart + at + text.length });
    }
    return;
  }
  let shown = '';
  let used = 0;
  let start = lineStart;
  let end = lineStart;
  for (const grapheme of graphemes(line)) {
    const visible = safeRowText(grapheme);
    const columns = textWidth(visible);
    if (used + columns > width && used > 0) {
      rows.push({ text: shown, start, end });
      shown = '';
      used = 0;
      start = end;
    }
    shown += visible;
    used += columns;
    end += grapheme.length;
  }
  rows.push({ text: shown, start, end });
}

/** Wraps prose between words. */
export function wrapWords(text: string, width: number): string[] {
  const rows: string[] = [];
  for (const paragraph of text.split('\n')) {
    let row = '';
    for (const word of paragraph
      .split(' ')
      .flatMap((each) => wrapText(each, width).map(({ text }) => text))) {
      const longer = row === '' ? word : `${row} ${word}`;
      if (row !== '' && textWidth(longer) > width) {
        rows.push(row);
        row = word;
      } else {
        row = longer;
      }
    }
    rows.push(row);
  }
  return rows;
}
