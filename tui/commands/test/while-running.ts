import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type StartedCommand, startCommandLine } from './with-commands.ts';

/** Runs the command during `use`, then interrupts it and expects exit code 0. */
export async function whileRunning(
  command: readonly string[],
  use: (serving: StartedCommand) => Promise<void>,
): Promise<void> {
  const started = startCommandLine(command);
  const ended = started.ended.then(({ err }) => err);
  const first = waitUntil('it serves', () => started.shell.out() !== '');
  const early = await Promise.race([first.then(() => undefined), ended]);
  assert.is(early, undefined);
  try {
    await use(started);
  } finally {
    started.shell.interrupt();
    assert.is((await started.ended).exitCode, 0);
  }
}
