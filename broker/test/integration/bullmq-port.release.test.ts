// Runs the example imports through the mishaps that docs/coming-from.md#move-from-bullmq describes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const sdk = import.meta.resolve(
  `../../../tui/client/client.${import.meta.filename.split('.').at(-1)}`,
);
const program = readFileSync('dist/examples/imports/imports.js', 'utf8')
  .replace('chasqui-client', sdk)
  .replace('stopGraceMs: 20_000', 'stopGraceMs: 100');

/**
 * Starts the program, and ends it with `signal` once it has printed a line. Returns the lines after
 * `ready`.
 */
async function runUntil(line: string, signal: NodeJS.Signals): Promise<string[]> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  try {
    await waitUntil(`the program prints "${line}"`, () => output.includes(line), slowly);
  } finally {
    child.kill(signal);
    await closed;
  }
  return output.trim().split('\n').slice(1);
}

test('a ported import survives deploys and one kill -9, and is cleaned up once after the second', () =>
  withCommands(async ({ run }) => {
    await runUntil('ready', 'SIGTERM');
    await run('queue update imports --lease 5s');
    await run(['queue', 'send', 'imports', '{"file":"big.csv","ms":600000}']);
    for (const signal of ['SIGTERM', 'SIGTERM', 'SIGKILL', 'SIGTERM', 'SIGKILL'] as const) {
      assert.equal(await runUntil('importing', signal), ['importing big.csv']);
    }
    assert.equal(await runUntil('deleting', 'SIGTERM'), [
      'deleting the upload big.csv after: lease_expired',
    ]);
    const countsOf = async (queue: string) => (await run(`queue info ${queue}`)).rows[0].counts;
    assert.equal(
      [(await countsOf('imports')).dead, (await countsOf('failed-imports')).acked],
      [0, 1],
    );
  }));

test.run();
