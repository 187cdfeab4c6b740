import { toAscii } from './ascii.ts';
import { detectTerminalStyle } from './terminal-style.ts';
import { safeRowText, truncateText } from './text-width.ts';

const titleWidthMax = 120;

/**
 * The title of the terminal's window. The terminal keeps the earlier title on its stack while the
 * screen runs.
 */
export class WindowTitle {
  readonly #write: (sequence: string) => unknown;
  readonly #isAscii: boolean;
  #text = '';
  #isTaken = false;

  constructor(output: { write(text: string): unknown }, env: NodeJS.ProcessEnv) {
    // The Linux console has no title.
    this.#write = (sequence) => env.TERM === 'linux' || output.write(sequence);
    this.#isAscii = detectTerminalStyle(env, 1).isAscii === true;
  }

  /** Saves the earlier title, and shows the screen's. */
  take(): void {
    this.#isTaken = true;
    this.#write('\u001b[22;2t');
    if (this.#text !== '') {
      this.#show();
    }
  }

  set(text: string): void {
    if (text === this.#text) {
      return;
    }
    this.#text = text;
    if (this.#isTaken) {
      this.#show();
    }
  }

  /**
   * Brings the earlier title back. A terminal without a stack of titles is left with an empty one.
   */
  restore(): void {
    if (this.#isTaken) {
      this.#write('\u001b]2;\u001b\\\u001b[23;2t');
    }
    this.#isTaken = false;
  }

  #show(): void {
    const text = truncateText(safeRowText(this.#text), titleWidthMax);
    this.#write(`\u001b]2;${this.#isAscii ? toAscii(text) : text}\u001b\\`);
  }
}
