import { join } from 'node:path';
import { type NodeSettings, startNode } from '../../../broker/main.ts';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { runCli } from '../../run-cli.ts';
import { type MemoryShell, type MemoryShellOptions, memoryShell } from './memory-shell.ts';

export interface CommandResult {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
  /** The lines of stdout as JSON. */
  readonly rows: readonly Row[];
}
// biome-ignore lint/suspicious/noExplicitAny: rows are inspected by the tests that know them
type Row = any;

export interface CommandRig {
  readonly url: string;
  /** The URLs of all listeners. */
  readonly addresses: readonly string[];
  readonly directory: string;
  /** Runs a command in this process; a text is split at its spaces. */
  run(command: string | readonly string[], given?: MemoryShellOptions): Promise<CommandResult>;
}

export const password = 'long password';

/** Returns the URL of a loopback port on which nothing listens. */
export const closedUrl = async () => `http://127.0.0.1:${(await freePorts(1))[0]}`;

/**
 * A node in memory and a directory of its own for contexts, with the users ana and bob logged in:
 * `--context bob` is Bob, without it Ana acts.
 */
export async function withCommands(
  body: (rig: CommandRig) => Promise<void>,
  settings: Partial<NodeSettings> = {},
): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    const node = await startNode(
      testNodeSettings(join(directory, 'data'), { store: 'memory:', ...settings }),
    );
    const before = { ...process.env };
    process.env.CHASQUI_CONFIG_DIR = join(directory, 'config');
    for (const name of ['CHASQUI_URL', 'CHASQUI_TOKEN', 'CHASQUI_CONTEXT']) {
      delete process.env[name];
    }
    const url = node.addresses[0]!;
    try {
      if (settings.registration !== 'closed') {
        await logInUsers(url);
      }
      await body({ url, addresses: node.addresses, directory, run: runCommandLine });
    } finally {
      for (const name of Object.keys(process.env)) {
        if (!(name in before)) {
          delete process.env[name];
        }
      }
      Object.assign(process.env, before);
      await node.close();
    }
  });
}

async function logInUsers(url: string): Promise<void> {
  for (const user of ['bob', 'ana']) {
    for (const verb of ['register', 'login']) {
      const { exitCode, err } = await runCommandLine(
        `${verb} ${user} --password-stdin --url ${url} --context ${user}`,
        {
          stdin: password,
        },
      );
      if (exitCode !== 0) {
        throw new Error(`${verb} ${user}: ${err}`);
      }
    }
  }
}

/** Runs a command in this process with an in-memory shell. Starts no node. */
export async function runCommandLine(
  command: string | readonly string[],
  given: MemoryShellOptions = {},
): Promise<CommandResult> {
  return startCommandLine(command, given).ended;
}

/**
 * Runs a command that fails only at its --timeout. The timeout grows until a busy machine gives the
 * expected error.
 */
export async function runUntilError(
  expected: RegExp,
  command: string,
  given: MemoryShellOptions = {},
): Promise<CommandResult> {
  for (let timeoutMs = 200; ; timeoutMs *= 4) {
    const ran = await runCommandLine(`${command} --timeout ${timeoutMs}ms`, given);
    if (expected.test(ran.err) || timeoutMs > 30_000) {
      return ran;
    }
  }
}

export interface StartedCommand {
  readonly shell: MemoryShell;
  readonly ended: Promise<CommandResult>;
}

/** Starts a long-running command. Its shell can be inspected and interrupted. */
export function startCommandLine(
  command: string | readonly string[],
  given: MemoryShellOptions = {},
): StartedCommand {
  const shell = memoryShell({ env: process.env, ...given });
  const ended = runCli(typeof command === 'string' ? command.split(' ') : command, shell).then(
    (exitCode) => ({
      exitCode,
      out: shell.out(),
      err: shell.err(),
      get rows() {
        return shell
          .out()
          .split('\n')
          .filter((line) => line !== '')
          .map((line) => JSON.parse(line) as Row);
      },
    }),
  );
  return { shell, ended };
}
