// The meaning of the characters and escape sequences that terminals send for keys and for the
// mouse.
import type { KeyEvent, MouseEvent } from './input-events.ts';

const controls: Readonly<Record<string, string>> = {
  '\r': 'enter',
  '\r\n': 'enter',
  '\t': 'tab',
  '\u001b': 'escape',
  '\b': 'backspace',
  '\u007f': 'backspace',
  '\0': 'ctrl- ',
};

/** The key that types a grapheme or a control character. */
export function keyEventOf(grapheme: string, hasAlt = false): KeyEvent {
  const prefix = hasAlt ? 'alt-' : '';
  const control = controls[grapheme];
  if (control !== undefined) {
    return { name: prefix + control, text: '' };
  }
  const code = grapheme.charCodeAt(0);
  if (code < 0x20) {
    return { name: `ctrl-${prefix}${String.fromCharCode(code + 0x60)}`, text: '' };
  }
  return { name: prefix + grapheme, text: hasAlt ? '' : grapheme };
}

/**
 * The keys by the end of their sequence, without its modifiers. The long numbers are the keypad in
 * kitty's protocol.
 */
const names: Readonly<Record<string, string>> = {
  A: 'up',
  B: 'down',
  C: 'right',
  D: 'left',
  H: 'home',
  F: 'end',
  Z: 'shift-tab',
  '1~': 'home',
  '3~': 'delete',
  '4~': 'end',
  '5~': 'pageup',
  '6~': 'pagedown',
  '7~': 'home',
  '8~': 'end',
  '57414u': 'enter',
  '57417u': 'left',
  '57418u': 'right',
  '57419u': 'up',
  '57420u': 'down',
  '57421u': 'pageup',
  '57422u': 'pagedown',
  '57423u': 'home',
  '57424u': 'end',
  '57426u': 'delete',
};

/**
 * The sequences that only one terminal sends: Konsole's Shift-Enter, and rxvt's Ctrl with an arrow.
 */
const oddNames: Readonly<Record<string, string>> = {
  OM: 'shift-enter',
  Oc: 'ctrl-right',
  Od: 'ctrl-left',
};

const buttons: Readonly<Record<string, MouseEvent['mouse']>> = { 0: 'click', 64: 'up', 65: 'down' };

interface Modifiers {
  readonly shift: boolean;
  readonly alt: boolean;
  readonly ctrl: boolean;
}

/**
 * The event for a whole sequence, given without its Esc. It is undefined if the screen has no use
 * for the sequence.
 */
export function parseSequence(sequence: string): KeyEvent | MouseEvent | undefined {
  const odd = oddNames[sequence];
  if (odd !== undefined) {
    return { name: odd, text: '' };
  }
  if (sequence.startsWith('[<')) {
    return mouseEventOf(sequence);
  }
  const final = sequence.at(-1)!;
  const [first = '', second = '1', third = ''] = sequence.slice(1, -1).split(';');
  const bits = Number.parseInt(second, 10) - 1;
  // The bits of Super, Hyper and Meta. Such a key must not act as the plain one.
  if ((bits & 0b111000) !== 0) {
    return undefined;
  }
  const modifiers = { shift: (bits & 1) !== 0, alt: (bits & 2) !== 0, ctrl: (bits & 4) !== 0 };
  const isNumbered = final === '~' || final === 'u';
  // The Linux console sends `[[A` for F1, which is no arrow.
  const name = first === '[' ? undefined : names[isNumbered ? first + final : final];
  if (name !== undefined) {
    return { name: name === 'shift-tab' ? name : prefixOf(modifiers) + name, text: '' };
  }
  if (final === '~' && first === '27') {
    return modifiedCharacter(Number(third), modifiers);
  }
  if (final !== 'u') {
    return undefined;
  }
  // On a layout such as the Russian one, Ctrl-C is known only by the key's position on a US
  // keyboard.
  const [code = 0, , codeInUs] = first.split(':').map(Number);
  return modifiedCharacter(code < 0x80 ? code : (codeInUs ?? 0), modifiers);
}

function prefixOf({ ctrl, alt, shift }: Modifiers): string {
  return `${ctrl ? 'ctrl-' : ''}${alt ? 'alt-' : ''}${shift ? 'shift-' : ''}`;
}

/**
 * The key for an ASCII code with modifiers. Except for Shift-Enter, it is the key that an older
 * terminal would send.
 */
function modifiedCharacter(code: number, { shift, alt, ctrl }: Modifiers): KeyEvent | undefined {
  if (!(code > 0 && code < 0x80)) {
    return undefined;
  }
  const character = String.fromCharCode(code);
  if (shift && character === '\r') {
    return { name: 'shift-enter', text: '' };
  }
  if (shift && character === '\t') {
    return { name: 'shift-tab', text: '' };
  }
  if (ctrl && /[a-z[ ]/i.test(character)) {
    return keyEventOf(String.fromCharCode(code & 0x1f), alt);
  }
  return keyEventOf(shift ? character.toUpperCase() : character, alt);
}

function mouseEventOf(sequence: string): MouseEvent | undefined {
  const [, button = '', column, row] = /^\[<(\d+);(\d+);(\d+)M/.exec(sequence) ?? [];
  const mouse = buttons[button];
  return mouse && { mouse, column: Number(column) - 1, row: Number(row) - 1 };
}
