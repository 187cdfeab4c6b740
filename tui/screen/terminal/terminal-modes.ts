import { InputDecoder, type InputListener } from './input-decoder.ts';
import { isConsole } from './terminal-style.ts';
import type { WindowTitle } from './window-title.ts';

const { stdin, stdout } = process;

/** The sequences that switch each mode on and off. */
const modes = {
  /** Without line wrap, a character of unexpected width cannot shift the rows below. */
  noWrap: { on: '\u001b[?7l', off: '\u001b[?7h' },
  /** Marks pasted text, so that it is not taken for keys. */
  paste: { on: '\u001b[?2004h', off: '\u001b[?2004l' },
  mouse: { on: '\u001b[?1000h\u001b[?1006h', off: '\u001b[?1006l\u001b[?1000l' },
  /** Kitty's keyboard protocol, which tells Shift-Enter from Enter. */
  keyboard: { on: '\u001b[>5u', off: '\u001b[<u' },
} as const;

type Mode = keyof typeof modes;

/**
 * Asks for the background colour and for kitty's protocol. The screen does not wait, because many
 * never respond.
 */
const questions = '\u001b]11;?\u001b\\\u001b[?u';
/** Erases keys that the terminal has echoed before the screen took it. */
const eraseLine = '\r\u001b[K';

/**
 * Takes the terminal for the screen, and gives it back: its modes, its title and its input. Ink
 * only draws.
 */
export class TerminalModes {
  readonly #title: WindowTitle;
  readonly #hasMouse: boolean;
  readonly #decoder: InputDecoder;
  readonly #active = new Set<Mode>();
  readonly #read = (chunk: string): void => this.#decoder.write(chunk);

  constructor(
    title: WindowTitle,
    hasMouse: boolean,
    listener: Omit<InputListener, 'onKeyboardProtocol'>,
  ) {
    this.#title = title;
    this.#hasMouse = hasMouse;
    this.#decoder = new InputDecoder({
      ...listener,
      onKeyboardProtocol: () => this.#switchOn('keyboard'),
    });
  }

  set(): void {
    stdin.setRawMode(true);
    stdin.setEncoding('utf8').on('data', this.#read).resume();
    if (!isConsole(process.env)) {
      stdout.write(questions);
    }
    stdout.write(eraseLine);
    this.#switchOn('noWrap');
    this.#switchOn('paste');
    if (this.#hasMouse) {
      this.#switchOn('mouse');
    }
    this.#title.take();
  }

  /** Must be called before the alternate screen is left, because that has its own keyboard mode. */
  reset(): void {
    for (const mode of this.#active) {
      stdout.write(modes[mode].off);
    }
    this.#active.clear();
    this.#title.restore();
    this.#decoder.reset();
    stdin.off('data', this.#read).pause();
    stdin.setRawMode(false);
  }

  #switchOn(mode: Mode): void {
    if (!this.#active.has(mode)) {
      stdout.write(modes[mode].on);
    }
    this.#active.add(mode);
  }
}
