import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const run = promisify(execFile);

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

interface TerminalOptions {
  readonly size: TerminalSize;
  /** The shell command that runs in the terminal. */
  readonly command: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** A real terminal that a program types into and reads. */
export interface TmuxTerminal {
  /** Presses keys by their tmux names, such as `Enter` or `C-c`, in one write. */
  readonly press: (...keys: readonly string[]) => Promise<void>;
  /** Types literal text in one write. */
  readonly type: (text: string) => Promise<void>;
  /** Pastes text, as a bracketed paste if the program has enabled that. */
  readonly paste: (text: string) => Promise<void>;
  /** Resizes the terminal, and waits until its program can read the new size. */
  readonly resize: (size: TerminalSize) => Promise<void>;
  /** Clears the screen without notifying the program, which shows what it draws afterwards. */
  readonly wipe: () => Promise<void>;
  /** The rows that are on the screen now. */
  readonly screen: () => Promise<string>;
  /**
   * The lines on the screen as a selection copies them: rows that the terminal has wrapped are
   * joined.
   */
  readonly unwrapped: () => Promise<string>;
  /** The rows on the screen, with their colour sequences. */
  readonly styled: () => Promise<string>;
  /**
   * Waits until the screen matches, and returns it. The error after a timeout contains the screen.
   */
  readonly until: (what: RegExp, deadlineMs?: number) => Promise<string>;
  /** Evaluates a tmux format, such as `#{alternate_on}`. */
  readonly format: (format: string) => Promise<string>;
}

const patienceMs = () => Number(process.env.CHASQUI_TEST_PATIENCE_MS ?? 30_000);

let count = 0;

/** Runs `body` with a terminal in its own tmux server, then stops that server and its programs. */
export async function withTmuxTerminal<T>(
  options: TerminalOptions,
  body: (terminal: TmuxTerminal) => Promise<T>,
): Promise<T> {
  count += 1;
  const server = ['-L', `chasqui-${process.pid}-${count}`, '-u', '-f', '/dev/null'];
  const tmux = async (...args: readonly string[]): Promise<string> =>
    (await run('tmux', [...server, ...args])).stdout;
  const { columns, rows } = options.size;
  const env = Object.entries(options.env ?? {}).flatMap(([name, value]) => [
    '-e',
    `${name}=${value}`,
  ]);
  const size = ['-x', String(columns), '-y', String(rows)];
  const session = ['new-session', '-d', '-s', 'main', ...size, ...env, options.command];
  await tmux(...session, ';', 'set', '-g', 'set-clipboard', 'on');
  try {
    return await body(terminalOn(tmux));
  } finally {
    await tmux('kill-server').catch(() => {}); // It ends by itself when the command does.
  }
}

function terminalOn(tmux: (...args: readonly string[]) => Promise<string>): TmuxTerminal {
  const screen = () => tmux('capture-pane', '-p', '-t', 'main');
  const format = async (text: string) =>
    (await tmux('display-message', '-p', '-t', 'main', text)).trim();

  return {
    press: async (...keys) => void (await tmux('send-keys', '-t', 'main', ...keys)),
    type: async (text) => void (await tmux('send-keys', '-t', 'main', '-l', text)),
    paste: async (text) => {
      await tmux('set-buffer', '-b', 'paste', text);
      await tmux('paste-buffer', '-p', '-r', '-b', 'paste', '-t', 'main');
    },
    resize: async ({ columns, rows }) => {
      await tmux('resize-window', '-t', 'main', '-x', String(columns), '-y', String(rows));

      // tmux passes on at most one size per 250 ms.
      const device = await format('#{pane_tty}');
      const readSize = async () => (await run('sh', ['-c', 'stty size < "$0"', device])).stdout;
      await until(readSize, new RegExp(`^${rows} ${columns}\\n`), patienceMs());
    },
    wipe: async () => void (await tmux('send-keys', '-R', '-t', 'main')),
    screen,
    unwrapped: () => tmux('capture-pane', '-p', '-J', '-t', 'main'),
    styled: () => tmux('capture-pane', '-p', '-e', '-t', 'main'),
    until: (what, deadlineMs = patienceMs()) => until(screen, what, deadlineMs),
    format,
  };
}

async function until(
  screen: () => Promise<string>,
  what: RegExp,
  deadlineMs: number,
): Promise<string> {
  const deadline = performance.now() + deadlineMs;
  let shown = '';
  while (performance.now() < deadline) {
    shown = await screen();
    if (what.test(shown)) {
      return shown;
    }
    await sleep(60);
  }
  throw new Error(`${what} did not come within ${deadlineMs} ms; the screen is\n${shown}`);
}
