import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CommandError } from './commands/command-error.ts';
import type { ParsedCommandLine } from './commands/parse-arguments.ts';
import { reportError } from './commands/print/report-error.ts';
import { commandNames, loadCommands, loadCommandsForHelp, nouns } from './commands/registry.ts';
import { processShell } from './commands/shell/process-shell.ts';
import { ClosedPipe, canOpenScreen, type Shell } from './commands/shell/shell.ts';
import { safeLines } from './text/safe-text.ts';

/**
 * Parses a command line, runs the command and prints its output. Returns the exit code and never
 * rejects.
 */
export async function runCli(argv: readonly string[], shell: Shell): Promise<number> {
  // `chasqui` without a command is the screen for a person and help for a script.
  const wanted = namesOnlyBroker(argv) && canOpenScreen(shell) ? ['ui', ...argv] : argv;
  try {
    const parsed = await parse(wanted, shell.terminal.columns);
    if (parsed.kind === 'run') {
      const { runCommand } = await import('./commands/run-command.ts');
      return await runCommand(parsed, shell);
    }
    if (parsed.exitCode === 0) {
      await shell.writeOut(safeLines(parsed.text));
    } else {
      shell.writeError(safeLines(parsed.text));
    }
    return parsed.exitCode;
  } catch (error) {
    if (error instanceof ClosedPipe) {
      return 0;
    }
    return reportError(error, shell, argv.includes('--json'));
  }
}

/** Whether a command line has nothing but the options that choose a broker, such as --url. */
function namesOnlyBroker([first, ...rest]: readonly string[]): boolean {
  if (first === undefined) {
    return true;
  }
  const isConnectionOption = /^--(?:url|ca|context|token|timeout)(?:=|$)/.test(first);
  return isConnectionOption && namesOnlyBroker(first.includes('=') ? rest : rest.slice(1));
}

/**
 * Parses the command line, loading only the commands that `argv` names. Help and usage errors may
 * need more.
 */
async function parse(argv: readonly string[], columns: number): Promise<ParsedCommandLine> {
  const version = packageVersion();
  if (['--version', '-V', 'version'].includes(argv[0] ?? '')) {
    return { kind: 'help', text: `${version}\n`, exitCode: 0 };
  }
  const { parseArguments } = await import('./commands/parse-arguments.ts');
  const named = await loadCommands(argv);
  try {
    const parsed =
      named.length === 0
        ? undefined
        : parseArguments(argv, { version, nouns, commands: named }, columns);
    if (parsed?.kind === 'run') {
      return parsed;
    }
  } catch (error) {
    if (!(error instanceof CommandError)) {
      throw error;
    }
  }
  return parseArguments(
    argv,
    { version, nouns, names: commandNames, commands: await loadCommandsForHelp(argv) },
    columns,
  );
}

/** The CLI's entry point. Runs the command, then exits the process. */
export async function main(): Promise<void> {
  process.exit(await runCli(process.argv.slice(2), processShell()));
}

let knownVersion: string | undefined;

/** The program's version. It is read once. */
function packageVersion(): string {
  knownVersion ??= readVersion();
  return knownVersion;
}

/**
 * Reads the version from our package.json, whether this file runs compiled (`dist/tui`) or from
 * source (`tui`).
 */
function readVersion(): string {
  for (let directory = import.meta.dirname; ; directory = dirname(directory)) {
    try {
      return (
        JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { version: string }
      ).version;
    } catch (error) {
      if (directory === dirname(directory)) {
        throw error;
      }
    }
  }
}
