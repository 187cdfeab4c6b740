import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { readShellBlocks, type ShellCommand } from '../readme/read-shell-blocks.ts';
import { runCommands } from '../readme/run-commands.ts';
import type { Shell } from '../readme/with-shell.ts';
import { slowly } from '../rig/wait-until.ts';

export const guideText = readFileSync('deploy/README.md', 'utf8');
export const provision = 'deploy/provision.sh --servers servers.txt';

/** The limit of a command, which may install three servers. */
export const installing = { deadlineMs: 3 * slowly.deadlineMs };

const guideCommands = [guideText, readFileSync('docs/backups.md', 'utf8')].flatMap(readShellBlocks);

/** The commands under a heading of the deployment guide, or of the page about backups. */
export function commandsOf(heading: string): ShellCommand[] {
  const commands = guideCommands.filter(({ section }) => section === heading);
  assert.ok(commands.length > 0, `The guide has no commands under "${heading}".`);
  return commands;
}

/** Runs the commands of these sections of the deployment guide. */
export async function follow(shell: Shell, ...headings: readonly string[]): Promise<void> {
  for (const heading of headings) {
    await runCommands(shell, commandsOf(heading), undefined, installing);
  }
}

/** Runs a command that must succeed, and returns its output. */
export async function outputOf(shell: Shell, command: string): Promise<string> {
  const { output, exitCode } = await shell.run(command, installing);
  assert.is(exitCode, 0, `${command}\n${output}`);
  return output.trim();
}
