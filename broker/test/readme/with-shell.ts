import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';
import { openTerminal, type Terminal, visibleText } from './open-terminal.ts';
import { outputFits } from './output-fits.ts';

export interface Shell {
  /**
   * Runs a shell command to completion. Without a terminal, its stdin is empty. Variables and the
   * working directory carry over.
   */
  run(
    command: string,
    limit?: Limit,
  ): Promise<{ readonly output: string; readonly exitCode: number }>;
  /** Starts a background command (ending in `&`) and waits for its expected output. */
  start(
    command: string,
    expected: readonly string[],
    limit?: Limit,
  ): Promise<{ readonly output: string; readonly fits: boolean }>;
}

export type Limit = { readonly deadlineMs: number };

interface ShellOptions {
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;
  /** A cleanup command that runs when the shell exits, even after a failure. */
  readonly atEnd?: string;
  /**
   * Runs commands in a pseudo-terminal, where they print what a person sees. Background jobs write
   * to a file.
   */
  readonly terminal?: boolean;
  /** A prefix for the bash command. It must keep the process id. */
  readonly prefix?: readonly string[];
}

/** Separates a command's output from its exit code. No program prints this character. */
const separator = '\u001e';

/**
 * Runs `body` with one bash session, then stops its background jobs with SIGTERM and waits for
 * them. If the test process is killed, bash sees its input close and cleans up after the current
 * command.
 */
export function withShell<T>(
  options: ShellOptions,
  body: (shell: Shell) => Promise<T>,
): Promise<T> {
  const { directory, atEnd = ':', prefix = [] } = options;
  return withTemporaryDirectory(async (logs) => {
    const env = { ...runnerVariables, ...options.env };
    const [program, ...args] = [...prefix, 'bash', '--noprofile', '--norc'];
    const bash = spawn(program, args, { cwd: directory, env, stdio: 'pipe' });
    const exit = once(bash, 'exit');
    bash.stdin.write(
      `exec 2>&1\ntrap '{ ${atEnd}; kill $(jobs -p); wait; } >/dev/null 2>&1' EXIT\n`,
    );
    try {
      using terminal = options.terminal ? await openTerminal(bash.pid!) : undefined;
      if (terminal) {
        bash.stdin.write(`exec >${terminal.path} 2>&1\n`);
      }
      return await body(shellOver(bash, logs, terminal));
    } finally {
      bash.stdin.end();
      await exit;
    }
  });
}

function shellOver(bash: ChildProcess, logs: string, terminal?: Terminal): Shell {
  let received = '';
  let jobs = 0;
  (terminal?.output ?? bash.stdout!).setEncoding('utf8').on('data', (chunk: string) => {
    received += chunk;
  });
  const type = (command: string, redirection: string) => {
    received = '';
    bash.stdin!.write(`{ ${command}\n} ${redirection}\nprintf '\\n${separator}%s\\n' $?\n`);
  };
  const ended = (command: string, limit?: Limit) =>
    waitUntil(
      `this command ended: ${command}`,
      () => {
        const [output, exitCode] = received.split(separator);
        return exitCode?.endsWith('\n')
          ? { output: visibleText(output!), exitCode: Number(exitCode) }
          : undefined;
      },
      limit,
    ).catch(({ message }: Error) => {
      bash.kill(); // Bash is stuck in this command and would not read the next one.
      throw new Error(`${message}; it printed:\n${received}`);
    });
  return {
    async run(command, limit) {
      type(command, `<${terminal?.path ?? '/dev/null'}`);
      return await ended(command, limit);
    },
    async start(command, expected, limit) {
      jobs += 1;
      const log = join(logs, String(jobs));
      type(command, `</dev/null >'${log}' 2>&1`);
      await ended(command);
      const output = () => (existsSync(log) ? readFileSync(log, 'utf8') : '');
      const fits = await waitUntil(
        'it printed what it should',
        () => expected.length === 0 || outputFits(expected, output()),
        limit,
      ).catch(() => false);
      return { output: output(), fits };
    },
  };
}
