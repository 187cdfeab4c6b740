import { readFileSync } from 'node:fs';
import { readShellBlocks, type ShellCommand } from './read-shell-blocks.ts';
import { runCommands } from './run-commands.ts';
import type { Shell } from './with-shell.ts';

/** The pages whose examples are tested, in the README's order. A page may depend on the examples of earlier ones. */
const pages = [
  'README.md',
  ...[
    'screen',
    'queues',
    'delivery',
    'schedules',
    'topics',
    'programs',
    'results',
    'browser',
    'access',
    'definitions',
    'node',
    'webhooks',
    'secrets',
  ].map((name) => `docs/${name}.md`),
];

/** Shell code for the address of the node that the README starts. In a test the system chooses its port. */
const address = `$(node -p 'require(process.env.HOME + "/.local/share/chasqui/node.json").address')`;

/** Runs the examples of the README and the guides. JavaScript runs on the Node that started npm, as a reader's would. */
export async function runDocuments(shell: Shell): Promise<void> {
  await shell.run(`SYSTEM_NODE='${process.env.npm_node_execpath ?? process.execPath}'`);
  await runCommands(shell, pages.flatMap(commandsOf), (text) => text.replaceAll('http://127.0.0.1:7470', address));
}

export function commandsOf(page: string): ShellCommand[] {
  return readShellBlocks(readFileSync(page, 'utf8')).map((command) => ({
    ...command,
    section: `${page}: ${command.section}`,
  }));
}
