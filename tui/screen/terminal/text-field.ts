import { type Line, span } from './styled-line.ts';
import { graphemes, headOf, safeRowText, tailOf, textWidth, wrapText } from './text-width.ts';

/** A text being edited. `cursor` is a UTF-16 index that never splits a grapheme. */
export interface TextField {
  readonly value: string;
  readonly cursor: number;
  /** Whether the text is a suggestion. Typing replaces it, and moving the cursor keeps it. */
  readonly isProposed?: true;
}

export type TextEdit =
  | { readonly kind: 'insert'; readonly text: string }
  | { readonly kind: 'delete'; readonly span: CursorMotion }
  | { readonly kind: 'move'; readonly by: CursorMotion };

/** A distance from the cursor. A line is a line of the text, not of the screen. */
export type CursorMotion =
  | 'character-left'
  | 'character-right'
  | 'word-left'
  | 'word-right'
  | 'line-start'
  | 'line-end'
  | 'line-up'
  | 'line-down';

const segmenter = new Intl.Segmenter(undefined, { granularity: 'grapheme' });
/** An upper limit for the length of a grapheme, so that an edit need not scan a long text. */
const graphemeReach = 64;

export const emptyField: TextField = { value: '', cursor: 0 };

export function textFieldOf(value: string): TextField {
  return { value, cursor: value.length };
}

export function proposedField(value: string): TextField {
  return { ...textFieldOf(value), isProposed: true };
}

export function editField(before: TextField, edit: TextEdit): TextField {
  const { isProposed, ...own } = before;
  const field = isProposed && edit.kind !== 'move' ? emptyField : own;
  switch (edit.kind) {
    case 'insert':
      return replace(field, field.cursor, field.cursor, edit.text);

    case 'move':
      return { ...field, cursor: target(field, edit.by) };
    case 'delete': {
      const end = target(field, edit.span);
      return replace(field, Math.min(end, field.cursor), Math.max(end, field.cursor), '');
    }
  }
}

function replace({ value }: TextField, from: number, to: number, text: string): TextField {
  return { value: value.slice(0, from) + text + value.slice(to), cursor: from + text.length };
}

function target(field: TextField, motion: CursorMotion): number {
  const { value, cursor } = field;
  switch (motion) {
    case 'character-left':
      return previousGrapheme(value, cursor);
    case 'character-right':
      return nextGrapheme(value, cursor);
    case 'word-left':
      return graphemeStart(value, skipBack(value, skipBack(value, cursor, notWord), inWord));
    case 'word-right':
      return graphemeStart(value, skipAhead(value, skipAhead(value, cursor, notWord), inWord));
    case 'line-start':
      return lineStart(value, cursor);
    case 'line-end':
      return lineEnd(value, cursor);
    case 'line-up':
      return otherLine(field, lineStart(value, cursor) - 1);
    case 'line-down':
      return otherLine(field, lineEnd(value, cursor) + 1);
  }
}

function lineStart(value: string, cursor: number): number {
  return cursor === 0 ? 0 : value.lastIndexOf('\n', cursor - 1) + 1;
}

function lineEnd(value: string, cursor: number): number {
  const end = value.indexOf('\n', cursor);
  return end === -1 ? value.length : end;
}

/** The cursor's column in the line that contains `index`. Without such a line, the cursor stays. */
function otherLine({ value, cursor }: TextField, index: number): number {
  if (index < 0 || index > value.length) {
    return cursor;
  }
  const column = cursor - lineStart(value, cursor);
  const start = lineStart(value, index);
  const line = value.slice(start, lineEnd(value, index));
  return (
    start + (segmenter.segment(line).containing(column)?.index ?? Math.min(column, line.length))
  );
}

const inWord = /[\p{L}\p{M}\p{N}_]/u;
const notWord = /[^\p{L}\p{M}\p{N}_]/u;

function skipBack(value: string, from: number, kind: RegExp): number {
  let at = from;
  while (at > 0) {
    const character = value.slice(previousCodePoint(value, at), at);
    if (!kind.test(character)) {
      break;
    }
    at -= character.length;
  }
  return at;
}

function skipAhead(value: string, from: number, kind: RegExp): number {
  let at = from;
  while (at < value.length) {
    const character = String.fromCodePoint(value.codePointAt(at)!);
    if (!kind.test(character)) {
      break;
    }
    at += character.length;
  }
  return at;
}

function previousCodePoint(value: string, at: number): number {
  return at > 1 && value.codePointAt(at - 2)! > 0xffff ? at - 2 : at - 1;
}

/** The start of the grapheme that contains the index `at`. */
function graphemeStart(value: string, at: number): number {
  const from = Math.max(0, at - graphemeReach);
  const around = segmenter.segment(value.slice(from, at + graphemeReach));
  return from + (around.containing(at - from)?.index ?? at - from);
}

function nextGrapheme(value: string, cursor: number): number {
  const ahead = value.slice(cursor, cursor + graphemeReach);
  const [first] = segmenter.segment(ahead);
  return cursor + (first?.segment.length ?? 0);
}

function previousGrapheme(value: string, cursor: number): number {
  const from = Math.max(0, cursor - graphemeReach);
  const last = Array.from(segmenter.segment(value.slice(from, cursor))).at(-1);
  return last === undefined ? 0 : from + last.index;
}

/** A key that edits text. */
export interface FieldKey {
  readonly keys: readonly string[];
  readonly help: string;
  readonly edit: TextEdit;
}

const move = (by: CursorMotion, help: string, ...keys: string[]): FieldKey => ({
  keys,
  help,
  edit: { kind: 'move', by },
});
const remove = (span: CursorMotion, help: string, ...keys: string[]): FieldKey => ({
  keys,
  help,
  edit: { kind: 'delete', span },
});

export const fieldKeys: readonly FieldKey[] = [
  move('character-left', 'One character back', 'left', 'ctrl-b'),
  move('character-right', 'One character forward', 'right', 'ctrl-f'),
  move('word-left', 'One word back', 'alt-b', 'ctrl-left', 'alt-left'),
  move('word-right', 'One word forward', 'alt-f', 'ctrl-right', 'alt-right'),
  move('line-start', 'To the start of the line', 'home', 'ctrl-a'),
  move('line-end', 'To the end of the line', 'end', 'ctrl-e'),
  remove('character-left', 'Delete the character before', 'backspace'),
  remove('character-right', 'Delete the character after', 'delete', 'ctrl-d'),
  remove('word-left', 'Delete the word before', 'ctrl-w', 'alt-backspace'),
  remove('word-right', 'Delete the word after', 'alt-d'),
  remove('line-start', 'Delete to the start of the line', 'ctrl-u'),
  remove('line-end', 'Delete to the end of the line', 'ctrl-k'),
];

/** Draws a field in one row, scrolled to its cursor. */
export function fieldLine({ value, cursor, isProposed }: TextField, width: number): Line {
  const before = tailOf(
    safeRowText(value.slice(Math.max(0, cursor - 8 * width), cursor)),
    width - 2,
  );
  const after = headOf(
    safeRowText(value.slice(cursor, cursor + 8 * width)),
    width - textWidth(before),
  );
  return isProposed ? [span(before, 'proposed'), span(' ', 'cursor')] : withCursor(before, after);
}

/** Draws a field in at most `height` rows, scrolled to its cursor. */
export function fieldLines(field: TextField, width: number, height: number): Line[] {
  // Only the text near the cursor is wrapped. That part moves in large steps, so the rows stay
  // steady while typing.
  const step = 4 * (width - 1) * height;
  const from = graphemeStart(field.value, Math.max(0, Math.floor(field.cursor / step) - 1) * step);
  const value = field.value.slice(from, from + 3 * step);
  const cursor = field.cursor - from;
  const rows = wrapText(value, width - 1);
  const cursorRow = rows.findLastIndex(({ start }) => start <= cursor);
  const top = Math.max(0, Math.min(cursorRow - Math.floor(height / 2), rows.length - height));
  return rows
    .slice(top, top + height)
    .map(({ text, start, end }, index) =>
      top + index === cursorRow
        ? withCursor(value.slice(start, cursor), value.slice(cursor, end))
        : [span(text)],
    );
}

function withCursor(before: string, after: string): Line {
  const [at = ' ', ...rest] = graphemes(after);
  return [span(before), span(at, 'cursor'), span(rest.join(''))];
}

/** Adapts an edit to a field of one line: line breaks in pasted text become spaces. */
export const oneLine = (edit: TextEdit): TextEdit =>
  edit.kind === 'insert'
    ? { ...edit, text: edit.text.replace(/\n+$/, '').replace(/\p{Cc}+/gu, ' ') }
    : edit;
