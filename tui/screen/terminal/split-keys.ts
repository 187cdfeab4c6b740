import type { KeyEvent } from './input.ts';

/** The longest pause within the bytes of one key. Ink waits only 20 ms, so that Esc is fast. */
const pauseMs = 1_000;

/** The keys by their bytes after Esc and `[`. */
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
};

/** Says that the last Esc was the first byte of another key. */
export const undoEscape: KeyEvent = { name: 'undo-escape', text: '' };

/** Joins a key whose bytes arrive apart, as on a slow connection. Esc never waits: it is undone if `[` follows. */
export class SplitKeys {
  #previous = { name: '', at: 0 };
  /** The bytes after Esc and `[`, while a key is incomplete. */
  #collected: string | undefined;
  #isCut = false;

  /** Notes whether the terminal's bytes end within a key. Ink passes that start on as typed text, without its Esc. */
  noteBytes(bytes: string): void {
    this.#isCut = /^\[[\d;]*$/.test(bytes.split('\u001b').slice(1).at(-1) ?? '');
  }

  join(key: KeyEvent, now = performance.now()): KeyEvent[] {
    const isSoon = now - this.#previous.at < pauseMs;
    const followsEscape = isSoon && this.#previous.name === 'escape';
    const collected = isSoon ? this.#collected : undefined;
    this.#previous = { name: key.name, at: now };
    this.#collected = undefined;
    if (key.name === '[' && (followsEscape || this.#isCut)) {
      this.#collected = '';
      return this.#isCut ? [] : [undoEscape];
    }
    if (collected === undefined || key.text === '') return [key];
    const bytes = collected + key.text;
    if (/^[\d;<]{1,20}$/.test(bytes)) this.#collected = bytes;
    return Object.hasOwn(names, bytes) ? [{ name: names[bytes]!, text: '' }] : [];
  }
}
