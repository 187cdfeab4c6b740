import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withTemporaryFolder } from '../rig/temporary-folder.ts';
import { patienceMs } from '../rig/wait-until.ts';
import { withRepositoryCopy } from '../rig/with-repository-copy.ts';
import { installProgram } from './install-program.ts';
import { readShellBlocks, type ShellCommand } from './read-shell-blocks.ts';
import { runCommands } from './run-commands.ts';
import { withShell } from './with-shell.ts';

/** Shell code for the address of the node that the README starts. In a test the system chooses its port. */
const address = `$(node -p 'require(process.env.HOME + "/.local/share/chasqui/node.json").address')`;

/**
 * Runs the examples of these pages in a copy of the repository, with an empty home. A page may depend on the examples
 * of earlier ones. JavaScript runs on the Node that started npm, as a reader's would.
 */
export function runPages(pages: readonly string[]): Promise<void> {
  return withRepositoryCopy((folder) =>
    withTemporaryFolder((home) => {
      const bin = join(home, 'bin');
      installProgram(bin, folder);
      // The same Node for everything, ahead of the system's, as npm's scripts have it.
      const path = [bin, dirname(process.execPath), process.env.PATH].join(':');
      const env = { PATH: path, HOME: home, LANG: 'C.UTF-8', CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0' };
      return withShell({ folder, env }, async (shell) => {
        await shell.run(`SYSTEM_NODE='${process.env.npm_node_execpath ?? process.execPath}'`);
        const here = (text: string) => text.replaceAll('http://127.0.0.1:7470', address);
        await runCommands(shell, pages.flatMap(commandsOf), here, { deadlineMs: patienceMs });
      });
    }),
  );
}

export function commandsOf(page: string): ShellCommand[] {
  return readShellBlocks(readFileSync(page, 'utf8')).map((command) => ({
    ...command,
    section: `${page}: ${command.section}`,
  }));
}
