import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as assert from 'uvu/assert';
import { visibleText } from '../readme/open-terminal.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { installing } from './follow-guide.ts';
import type { Laptop } from './with-servers.ts';

export const ctrlC = '\x03';

export interface ProvisionRun {
  readonly list?: string;
  readonly exitCode?: number;
  /** The keys that the operator types as soon as the output matches. */
  readonly typing?: readonly [at: RegExp, keys: string];
}

/**
 * Runs provision.sh in a terminal, and returns its output. Checks its exit code, and that it has
 * logged in to each server at most once.
 */
export async function runProvision(
  laptop: Laptop,
  args: string,
  { list = 'servers.txt', exitCode = 0, typing }: ProvisionRun = {},
): Promise<string> {
  using logins = laptop.network.limitLogins();
  const command = `stty cols 200; exec deploy/provision.sh --servers ${list} ${args}`;
  const [program, ...rest] = [...laptop.prefix, 'script', '-qfec', command, '/dev/null'];
  const script = spawn(program, rest, { cwd: laptop.clone, env: { ...laptop.env, SHELL: 'sh' } });
  const closed = once(script, 'close');

  let written = '';
  let pending = typing;
  script.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    written += chunk;
    if (pending?.[0].test(visibleText(written))) {
      script.stdin.write(pending[1]);
      pending = undefined;
    }
  });

  try {
    const limit = { ...installing, seen: () => written };
    await waitUntil(`${command} has ended`, () => script.exitCode !== null, limit);
    await closed;
  } finally {
    script.kill('SIGKILL');
  }

  const output = visibleText(written);
  assert.is(script.exitCode, exitCode, output);
  assert.equal(logins.repeated(), [], `these servers had a second login:\n${output}`);
  return output;
}
