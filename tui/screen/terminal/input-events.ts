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

export type TerminalInput = KeyEvent | MouseEvent | { readonly pasted: string };

/** Says that the last Esc was the first byte of another key. */
export const undoEscape: KeyEvent = { name: 'undo-escape', text: '' };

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
  if (parts === null) {
    return name;
  }
  const [, ctrl, alt, shift, key = ''] = parts;
  const modifiers = `${ctrl ? 'Ctrl-' : ''}${alt ? 'Alt-' : ''}${shift ? 'Shift-' : ''}`;
  return modifiers + (glyphs[key] ?? (modifiers === '' ? key : key.toUpperCase()));
}
