import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import type { TmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';

/** The names that tmux has for the keys that the screen shows. */
const tmuxKeys: Readonly<Record<string, string>> = { Esc: 'Escape', '↓': 'Down', '↑': 'Up' };

/**
 * A user who has read no manual. The test names what the user wants to do, and the user presses the
 * key that the screen shows for that at this moment.
 */
export class SimulatedUser {
  readonly #terminal: TmuxTerminal;

  constructor(terminal: TmuxTerminal) {
    this.#terminal = terminal;
  }

  /** Waits until the screen matches. Borders and line breaks count as one space. */
  async sees(pattern: RegExp): Promise<string> {
    let screen = '';
    const isShown = async () => {
      screen = await this.#terminal.screen();
      return pattern.test(screen.replace(/[\s│┃]+/g, ' '));
    };
    await waitUntil(`the screen shows ${pattern}`, isShown).catch((error: Error) =>
      assert.unreachable(`${error.message}\n${screen}`),
    );
    return screen;
  }

  /** Presses the key that the footer or the tabs show before this label. */
  async presses(label: string): Promise<void> {
    const keyIn = async () => {
      const rows = (await this.#terminal.screen()).trimEnd().split('\n');
      return keyBefore(label, `${rows.at(-1)}  ${rows[1]!.replace(/[[\]]/g, ' ')}`);
    };
    const seen = () => this.#terminal.screen();
    await this.#press(await waitUntil(`a key for "${label}" is shown`, keyIn, { seen }));
  }

  /** Looks up a label in the help, closes the help, and presses the key. */
  async looksUp(label: string): Promise<void> {
    await this.#press(await this.#keyInHelp(label));
  }

  /** Moves the cursor of the list with the focus to the row with this name. */
  async selects(name: string): Promise<void> {
    await this.sees(new RegExp(`▸.* ${name} | ${name} .*▸`));
    const down = await this.#keyInHelp('down');
    await this.looksUp('first row');
    await this.sees(/▸.* 1 of \d/);

    while (!(await this.#selectedRow()).includes(` ${name} `)) {
      const before = await this.#selectedLine();
      await this.#press(down);
      await waitUntil('the cursor has moved', async () => (await this.#selectedLine()) > before);
    }
  }

  /** Fills in the fields of a form, from the one with the cursor on, and confirms it. */
  async fillsIn(...texts: readonly string[]): Promise<void> {
    for (const [index, text] of texts.entries()) {
      if (index > 0) {
        await this.presses('next field');
      }
      await this.#terminal.type(text);
    }
    await this.presses('confirm');
  }

  /** Moves to the answer that starts with this text, and confirms it. */
  async answers(answer: string): Promise<void> {
    await this.sees(new RegExp(`▸ .*${answer}|${answer}.*▸ `));
    for (let row = await this.#selectedRow(); !row.startsWith(`▸ ${answer}`);) {
      const before = row;
      await this.presses('next choice');
      row = await waitUntil('the cursor has moved', async () => {
        const now = await this.#selectedRow();
        return now !== before && now;
      });
    }
    await this.presses('confirm');
  }

  /** The selected row, up to the border of its pane. */
  async #selectedRow(): Promise<string> {
    return /▸[^│\n]*/.exec(await this.#terminal.screen())?.[0] ?? '';
  }

  /** The number of the screen's line with the cursor. */
  async #selectedLine(): Promise<number> {
    return (await this.#terminal.screen()).split('\n').findIndex((line) => line.includes('▸'));
  }

  async #keyInHelp(label: string): Promise<string> {
    await this.presses('all keys');
    const key = keyBefore(label, await this.sees(new RegExp(`╭ Keys .* ${label} .*Esc cancel`)))!;
    await this.presses('cancel');
    await this.sees(/q quit $/);
    return key;
  }

  #press(key: string): Promise<void> {
    return this.#terminal.press(tmuxKeys[key] ?? key);
  }
}

/** Finds the key of a label in a text such as `c create  p send`. */
const keyBefore = (label: string, text: string): string | undefined =>
  new RegExp(`(?<=^| )(\\S) ${label}(?= |$)|(Enter|Esc|Tab) ${label}(?= |$)`)
    .exec(text)
    ?.slice(1)
    .find(Boolean);
