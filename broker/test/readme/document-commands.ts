import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage } from '../rig/test-unless.ts';
import { patienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import { withRepositoryCopy } from '../rig/with-repository-copy.ts';
import { installProgram } from './install-program.ts';
import { readShellBlocks, type ShellCommand } from './read-shell-blocks.ts';
import { runCommands } from './run-commands.ts';
import { withShell } from './with-shell.ts';

/**
 * Shell code for the address of the node that the README starts. In a test the system chooses its
 * port.
 */
const address = `$(node -p 'require(process.env.HOME + "/.local/share/chasqui/node.json").address')`;

/**
 * Without a terminal, commands print JSON. Then only their exit codes count, and the output of
 * background jobs.
 */
const terminal = missingPackage('bsdutils') === undefined;

/** The state in which the README leaves its reader: a running node with the queue `orders`. */
export const afterReadme: readonly ShellCommand[] = [
  { command: 'chasqui up &', expected: ['…', 'stop …', '…'] },
  { command: 'chasqui queue create orders', expected: [] },
].map((step) => ({ ...step, section: 'before the page', line: 0 }));

/**
 * Runs the samples of each page in a terminal, in a copy of the repository. Each page has an empty
 * home, and begins with the commands `before`. `isRun` selects among a page's commands.
 */
export function runPages(
  pages: readonly string[],
  before: readonly ShellCommand[] = [],
  isRun = (_step: ShellCommand) => true,
): Promise<void> {
  return withRepositoryCopy(async (directory) => {
    const tools = dirname(directory);
    installProgram(join(tools, 'bin'), directory);
    const shared = {
      PATH: [join(tools, 'bin'), dirname(process.execPath), process.env.PATH].join(':'),
      LANG: 'C.UTF-8',
      XDG_CACHE_HOME: join(tools, 'cache'),
      CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0',
    };
    const here = (step: ShellCommand) => ({
      ...step,
      expected: terminal || step.command.endsWith('&') ? step.expected : [],
      command: step.command.replaceAll('http://127.0.0.1:7470', address),
    });
    for (const page of pages) {
      if (page === 'docs/schedules.md') {
        await waitUntil('no sample schedule is due soon', isFarFromSchedules, slowly);
      }
      const steps = commandsOf(page).filter(isRun).map(here);
      await withTemporaryDirectory((HOME) =>
        withShell({ directory, env: { ...shared, HOME }, terminal }, (shell) =>
          runCommands(shell, [...before, ...steps], undefined, {
            deadlineMs: patienceMs,
          }),
        ),
      );
    }
  });
}

export function commandsOf(page: string): ShellCommand[] {
  return readShellBlocks(readFileSync(page, 'utf8')).map((command) => ({
    ...command,
    section: `${page}: ${command.section}`,
  }));
}

/**
 * Whether the next two minutes are free of 08:00 and 09:30 UTC. A sample schedule would run then,
 * and change the output.
 */
function isFarFromSchedules(): boolean {
  const minuteOfDay = (Date.now() / 60_000) % (24 * 60);
  return [8 * 60, 9 * 60 + 30].every((due) => minuteOfDay < due - 2 || minuteOfDay > due);
}
