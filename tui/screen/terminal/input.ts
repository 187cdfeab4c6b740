import type { Key } from 'ink';
import { graphemes } from './text-width.ts';

export interface KeyEvent {
  /** The key's name, such as `j`, `enter` or `ctrl-d`. */
  readonly name: string;
  /** The character that the key types, or an empty string. */
  readonly text: string;
}

/** A click or a turn of the wheel. Columns and rows count from 0. */
export interface MouseEvent {
  readonly mouse: 'click' | 'up' | 'down';
  readonly column: number;
  readonly row: number;
}

export type Input = KeyEvent | MouseEvent | { readonly pasted: string };

const buttons: Readonly<Record<string, MouseEvent['mouse']>> = { 0: 'click', 64: 'up', 65: 'down' };

/** Finds the SGR mouse reports in terminal input. */
export function mouseEvents(input: string): MouseEvent[] {
  return input
    .split('\u001b')
    .slice(1)
    .flatMap((sequence) => {
      const [, button = '', column, row] = /^\[<(\d+);(\d+);(\d+)M/.exec(sequence) ?? [];
      const mouse = buttons[button];
      return mouse === undefined ? [] : [{ mouse, column: Number(column) - 1, row: Number(row) - 1 }];
    });
}

const named = [
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['leftArrow', 'left'],
  ['rightArrow', 'right'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
  ['return', 'enter'],
  ['escape', 'escape'],
  ['tab', 'tab'],
  ['backspace', 'backspace'],
  ['delete', 'delete'],
] as const satisfies readonly (readonly [keyof Key, string])[];

/** Splits one of Ink's input events into keys. Keys that are typed fast, such as `jjjq`, arrive as one event. */
export function splitKeys(input: string, key: Key): KeyEvent[] {
  if (key.eventType === 'release') return [];
  const special = named.find(([flag]) => key[flag] === true)?.[1];
  if (special !== undefined) return [{ name: modified(special, key), text: '' }];
  if (key.ctrl) return [{ name: modified(input.toLowerCase(), key), text: '' }];
  return graphemes(input).map((grapheme) => keyOf(grapheme, key.meta));
}

function modified(name: string, { ctrl, meta, shift }: Pick<Key, 'ctrl' | 'meta' | 'shift'>): string {
  return `${ctrl ? 'ctrl-' : ''}${meta ? 'alt-' : ''}${shift ? 'shift-' : ''}${name}`;
}

const controls: Readonly<Record<string, string>> = {
  '\r': 'enter',
  '\r\n': 'enter',
  '\t': 'tab',
  '\u001b': 'escape',
  '\b': 'backspace',
  '\u007f': 'backspace',
  '\0': 'ctrl- ',
};

function keyOf(grapheme: string, alt: boolean): KeyEvent {
  const prefix = alt ? 'alt-' : '';
  const control = controls[grapheme];
  if (control !== undefined) return { name: prefix + control, text: '' };
  const code = grapheme.charCodeAt(0);
  if (code < 0x20) return { name: `ctrl-${prefix}${String.fromCharCode(code + 0x60)}`, text: '' };
  return { name: prefix + grapheme, text: alt ? '' : grapheme };
}

const glyphs: Readonly<Record<string, string>> = {
  up: '↑',
  down: '↓',
  left: '←',
  right: '→',
  pageup: 'PgUp',
  pagedown: 'PgDn',
  home: 'Home',
  end: 'End',
  enter: 'Enter',
  escape: 'Esc',
  tab: 'Tab',
  backspace: 'Backspace',
  delete: 'Del',
  ' ': 'Space',
};

/** A key's name for display: `Ctrl-C`, `Esc`, `↑`, `G`. */
export function keyLabel(name: string): string {
  const parts = /^(ctrl-)?(alt-)?(shift-)?(.+)$/s.exec(name);
  if (parts === null) return name;
  const [, ctrl, alt, shift, key = ''] = parts;
  const modifiers = `${ctrl ? 'Ctrl-' : ''}${alt ? 'Alt-' : ''}${shift ? 'Shift-' : ''}`;
  return modifiers + (glyphs[key] ?? (modifiers === '' ? key : key.toUpperCase()));
}
