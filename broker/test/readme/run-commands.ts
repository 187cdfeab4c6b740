import { setTimeout as sleep } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import { slowly } from '../rig/wait-until.ts';
import { outputFits } from './output-fits.ts';
import type { ShellCommand } from './read-shell-blocks.ts';
import type { Limit, Shell } from './with-shell.ts';

/**
 * Runs a document's commands in order, and fails at the first error or unexpected output. `here`
 * adapts commands and expected output to the test environment. A command may use a message id or a
 * lease that the document showed earlier.
 */
export async function runCommands(
  shell: Shell,
  commands: readonly ShellCommand[],
  here = (text: string): string => text,
  limit: Limit = slowly,
): Promise<void> {
  assert.ok(commands.length > 0, 'the document shows commands');
  const learned = new Map<string, string>();
  for (const { section, line, command, expected } of commands) {
    const where = `"${section}", line ${line}: ${command}`;
    const wanted = expected.map(here);
    if (/&\s*$/.test(command)) {
      const { fits, output } = await shell.start(here(command), wanted, limit);
      assert.ok(fits, `${where}\nprinted:\n${output}`);
      continue;
    }
    const typed = here(command).replace(/[\w.-]+/g, (word) => learned.get(word) ?? word);
    const { output, exitCode } = await runUntilSettled(shell, typed, limit);
    assert.is(exitCode, 0, `${where}\nended with ${exitCode}:\n${output}`);
    assert.ok(
      wanted.length === 0 || outputFits(wanted, output, learned),
      `${where}\nprinted:\n${output}`,
    );
  }
}

/**
 * Runs a command. Repeats a readiness check while it warns, because replicas on a busy machine need
 * time to catch up.
 */
async function runUntilSettled(
  shell: Shell,
  command: string,
  limit: Limit,
): ReturnType<Shell['run']> {
  const deadline = performance.now() + limit.deadlineMs;
  for (;;) {
    const ran = await shell.run(command, limit);
    if (
      !command.includes('/readyz') ||
      !ran.output.includes('"warning"') ||
      performance.now() > deadline
    ) {
      return ran;
    }
    await sleep(500);
  }
}
