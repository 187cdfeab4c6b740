import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import { exactFileTextOf } from '../../../proto/shared/text/text-file.ts';
import { safeLines } from '../../text/safe-text.ts';
import type { Terminal } from '../screen.ts';

export const showInPager = (terminal: Terminal, bytes: Uint8Array): Promise<void> =>
  terminal.lend(() => runOnTerminal(process.env.PAGER || 'less', [], bytes));

const clearScreen = '\u001b[H\u001b[J';

/**
 * Shows a text on an empty screen until the user presses Enter. The terminal wraps it, so a
 * selection has no borders or line breaks in it. The alternate screen keeps the text out of the
 * scrollback.
 */
export function showOnBlankScreen(terminal: Terminal, text: string): Promise<void> {
  return terminal.lend(async () => {
    process.stdout.write(
      `\u001b[?1049h${clearScreen}${safeLines(text)}\n\nSelect and copy it. Enter goes back. `,
    );
    try {
      await once(spawn('sh', ['-c', 'read line'], { stdio: 'inherit' }), 'close');
    } finally {
      process.stdout.write(`${clearScreen}\u001b[?1049l`);
    }
  });
}

export async function editInEditor(terminal: Terminal, text: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'chasqui-'));
  const file = join(directory, /^\s*([{[]|$)/.test(text) ? 'payload.json' : 'payload.txt');
  try {
    await writeFile(file, text, { mode: 0o600 });
    await terminal.lend(() =>
      runOnTerminal(process.env.VISUAL || process.env.EDITOR || 'vi', [file]),
    );
    // Editors add a final newline.
    return exactFileTextOf(readSmallFile(file)).replace(/\r?\n$/, '');
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Runs a program through the shell, because $EDITOR and $PAGER may contain options. */
async function runOnTerminal(
  command: string,
  args: readonly string[],
  input?: Uint8Array,
): Promise<void> {
  const child = spawn('sh', ['-c', `${command} "$@"`, 'sh', ...args], {
    stdio: [input ? 'pipe' : 'inherit', 'inherit', 'inherit'],
  });
  // A program may exit before it has read all input.
  child.stdin?.on('error', () => {}).end(input);
  const [code] = await once(child, 'close');
  if (code === 127) {
    throw new Error(
      `${command.split(' ')[0]} was not found. Set $PAGER or $EDITOR to another program.`,
    );
  }
  if (code !== 0 && input === undefined) {
    throw new Error(`${command} exited with ${code}. Nothing was changed.`);
  }
}

const outputBytesMax = 4 * 1024 * 1024;

/** The output of a shell command so far. `ending` is set once the command has exited. */
export interface PipeResult {
  output: string;
  ending?: string;
  stop(): void;
}

/**
 * Starts a shell command with this input. It gets its own session, so it cannot draw on the
 * terminal.
 */
export function startPipe(command: string, input: Uint8Array, onChange: () => void): PipeResult {
  const child = spawn('sh', ['-c', command], { detached: true });
  const end = (ending: string): void => {
    result.ending ??= ending;
    onChange();
  };
  const stop = (): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      process.kill(-child.pid, 'SIGKILL');
    }
    child.stdout.destroy();
    child.stderr.destroy();
  };
  const result: PipeResult = { output: '', stop };
  const collect = (text: string): void => {
    result.output += text;
    onChange();
    if (result.output.length <= outputBytesMax) {
      return;
    }
    end('stopped after 4 MiB');
    stop();
  };
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', collect);
  }
  child.on('error', ({ message }) => end(message));
  child.on('exit', (code, signal) => end(code === 0 ? 'done' : `failed with ${code ?? signal}`));
  child.stdin.on('error', () => {}).end(input);
  return result;
}

/**
 * Stops the whole process group, as Ctrl-Z does. Stopping only this process would leave the shell
 * waiting for npm.
 */
export async function suspend(): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  // The kernel does not stop a group that has no shell to continue it.
  const timer = setTimeout(resolve, 500);
  process.once('SIGCONT', resolve);
  process.kill(0, 'SIGTSTP');
  await promise;
  process.off('SIGCONT', resolve);
  clearTimeout(timer);
}
