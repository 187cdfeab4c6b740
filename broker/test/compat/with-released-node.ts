import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { unpackRelease } from './releases.ts';

/**
 * Runs `use` with the URL of a node of the previous release. Rejects with the node's output if it
 * does not start.
 */
export async function withReleasedNode(
  data: string,
  use: (url: string) => Promise<void>,
  options: readonly string[] = [],
): Promise<void> {
  const settings = ['--config', 'none', '--data', data, '--partitions', '4', ...options];
  const access = ['--listen', 'http://127.0.0.1:0', '--local-admin', '--registration', 'open'];
  const child = spawn(
    process.execPath,
    [unpackRelease().program, 'serve', ...settings, ...access],
    {
      stdio: ['ignore', 'ignore', 'pipe'],
    },
  );
  let output = '';
  let hasEnded = false;
  child.stderr.on('data', (text) => (output += text));
  const ended = once(child, 'close').then(() => (hasEnded = true));

  try {
    await waitUntil('the node serves or ends', () => hasEnded || output.includes('"serving"'), {
      ...slowly,
      seen: () => output,
    });
    if (hasEnded) {
      throw new Error(output);
    }
    await use(JSON.parse(readFileSync(join(data, 'node.json'), 'utf8')).address);
  } finally {
    child.kill();
    await ended;
  }
}
