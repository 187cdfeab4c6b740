import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';

import {
  type TerminalSize,
  type TmuxTerminal,
  withTmuxTerminal,
} from '../../docs/tools/pictures/tmux-terminal.ts';

const node = process.execPath;
export const main = join(import.meta.dirname, '../main.js');
export const narrow: TerminalSize = { columns: 80, rows: 24 };
export const wide: TerminalSize = { columns: 120, rows: 40 };

export interface UpRig {
  readonly terminal: TmuxTerminal;
  readonly directory: string;
}

/**
 * Runs `chasqui up` in tmux and a temporary directory. Records the terminal's settings before and
 * after.
 */
export async function withUpCommand(
  size: TerminalSize,
  body: (rig: UpRig) => Promise<void>,
  envIn: (directory: string) => Readonly<Record<string, string>> = () => ({}),
): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    // So that the SDK of this test finds the context that up makes.
    process.env.CHASQUI_CONFIG_DIR = directory;
    const command = [
      `cd "${directory}"`,
      `echo before the screen; stty -a > "${directory}/stty-before"`,
      `"${node}" "${main}" up --data "${directory}/data" --listen http://127.0.0.1:0; echo "exit code $?"`,
      `stty -a > "${directory}/stty-after"; cat`,
    ].join('; ');
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8', ...envIn(directory) };
    await withTmuxTerminal({ size, command, env }, async (terminal) => {
      await terminal.until(/● live/);
      await body({ terminal, directory });
    });
    await waitUntil('no process is left', () => processesOf(directory).length === 0);
  });
}

/**
 * Leaves the screen with q, and stops the broker also if programs use it: the test's own client is
 * one.
 */
export async function quit(terminal: TmuxTerminal): Promise<void> {
  await terminal.type('q');
  await confirmQuit(terminal);
}

/** Waits for the screen to close, and answers "Stop it" if it asks. */
export async function confirmQuit(terminal: TmuxTerminal): Promise<void> {
  const screen = await terminal.until(/Stop it|stopp(?:ing|ed)|exit code|left \d|shell>/);
  if (/Stop it/.test(screen)) {
    await terminal.press('Enter');
  }
}

/** Processes that were started with this directory in their arguments. */
export function processesOf(directory: string): string[] {
  return readdirSync('/proc').filter((entry) => {
    if (!/^\d+$/.test(entry)) {
      return false;
    }
    try {
      return readFileSync(`/proc/${entry}/cmdline`, 'utf8').includes(`${directory}/data`);
    } catch {
      return false; // It has just ended.
    }
  });
}

/** The id of the process that runs this command. */
export function processOf(directory: string, command: 'up' | 'serve'): number {
  const runs = (pid: string) =>
    readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`\0${command}\0`);
  return Number(processesOf(directory).find(runs));
}

/** Asserts that the terminal's settings, the shell's screen and the cursor are restored. */
export async function assertTerminalRestored({ terminal, directory }: UpRig): Promise<void> {
  const screen = await terminal.until(/exit code \d+/);
  await waitUntil('the settings are written', () => existsSync(`${directory}/stty-after`));
  await waitUntil('they are complete', () => readFileSync(`${directory}/stty-after`).length > 0);
  assert.match(screen, /before the screen/);
  assert.not.match(screen, /Queues/);
  assert.is(
    readFileSync(`${directory}/stty-after`, 'utf8'),
    readFileSync(`${directory}/stty-before`, 'utf8'),
  );
  assert.is(
    await terminal.format('#{alternate_on} #{cursor_flag} #{mouse_any_flag} #{wrap_flag}'),
    '0 1 0 1',
  );
}
