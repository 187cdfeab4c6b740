import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { extname, join } from 'node:path';
import type { BenchBroker } from './bench-broker.ts';

/** The program `chasqui`. */
export const program = join(
  import.meta.dirname,
  '..',
  '..',
  'tui',
  `main${extname(import.meta.filename)}`,
);

/** The program `chasqui` of another built checkout, or of this one. */
export const programOf = (checkout: string | undefined): string =>
  checkout === undefined ? program : join(checkout, 'dist/tui/main.js');

export const escapeKey = '\x1b';

// biome-ignore lint/suspicious/noControlCharactersInRegex: escape sequences begin with one
const pieces = /\x1b\[([\d;?]*)([a-zA-Z])|\x1b\].*?\x1b\\|(\n)|([^\x1b\r\n]+)/g;

/**
 * The text in a terminal. Ink writes only the changed end of a row, so its output alone does not
 * show a result.
 */
class ShownText {
  readonly rows: string[] = [];
  #row = 0;
  #column = 0;
  #unread = '';

  write(chunk: string): void {
    // A chunk may end inside an escape sequence.
    const output = this.#unread + chunk;
    const last = output.lastIndexOf(escapeKey);
    const end = last >= 0 && !/[a-zA-Z\\]/.test(output.slice(last)) ? last : output.length;
    this.#unread = output.slice(end);
    for (const [, count, command, newLine, text] of output.slice(0, end).matchAll(pieces)) {
      this.#apply(newLine ? 'E' : command, Number(count || 1), text);
    }
  }

  #apply(command: string | undefined, count: number, text = ''): void {
    if (text !== '' || command === 'K') {
      this.rows[this.#row] =
        (this.rows[this.#row] ?? '').slice(0, this.#column).padEnd(this.#column) + text;
    }
    this.#column += text.length;
    if (command === 'A') {
      this.#row -= count;
    }
    if (command === 'B' || command === 'E') {
      this.#row += count;
    }
    if (command === 'G' || command === 'E') {
      this.#column = command === 'G' ? count - 1 : 0;
    }
  }
}

/** Runs the real screen in a pseudo-terminal of 120×40, which `script` from util-linux provides. */
export async function openScreen(
  { token, url, folder }: Pick<BenchBroker, 'token' | 'url' | 'folder'>,
  view: string,
  main = program,
) {
  const connection = {
    CHASQUI_URL: url,
    CHASQUI_TOKEN: token,
    CHASQUI_CONFIG_DIR: join(folder, 'config'),
    // A user has a compile cache, which makes each start quicker.
    XDG_CACHE_HOME: join(folder, 'cache'),
  };
  const env = {
    ...connection,
    PATH: process.env.PATH,
    TERM: 'xterm-256color',
    NODE: process.execPath,
    MAIN: main,
  };
  const command = `stty cols 120 rows 40; echo "pid $$"; exec "$NODE" "$MAIN" ui --view ${view}`;
  const child = spawn('script', ['-qfc', command, '/dev/null'], { env });
  const terminal = new ShownText();
  const shown = () => terminal.rows.join('\n');
  child.stdout.setEncoding('utf8').on('data', (text) => terminal.write(text));
  /**
   * Types keys, and returns the ms until the screen has drawn the expected text. Without one, any
   * output counts.
   */
  const press = async (keys: string, expected?: RegExp): Promise<number> => {
    const since = performance.now();
    const signal = AbortSignal.timeout(60_000);
    child.stdin.write(keys);
    let hasDrawn = false;
    while (!(expected?.test(shown()) ?? hasDrawn)) {
      await once(child.stdout, 'data', { signal }).catch(() => {
        throw new Error(`The screen did not draw ${expected}:\n${shown()}`);
      });
      hasDrawn = true;
    }
    return performance.now() - since;
  };
  await press('', /pid \d+/);
  return {
    pid: Number(/pid (\d+)/.exec(shown())![1]),
    /** The variables with which a command reaches the same broker. */
    environment: connection,
    press,
    shown,
    [Symbol.dispose]: () => void child.kill(),
  };
}

export const homeText = /╭ Topics/;
