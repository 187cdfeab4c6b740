import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Spawned, spawnChasqui } from '../../../tui/commands/test/spawn-chasqui.ts';
import { waitUntil } from './wait-until.ts';

export interface Serving {
  readonly address: string;
  readonly process: Spawned;
}

/**
 * Runs `chasqui serve` on this store and a free port. Rejects with its output if it does not start.
 */
export async function serveAt(
  data: string,
  store: string,
  ...more: readonly string[]
): Promise<Serving> {
  const serveArgs = [`--data=${data}`, '--listen=http://127.0.0.1:0', '--log-level=error'];
  const options = [`--store=${store}`, '--registration=open', ...more];
  const process = spawnChasqui(['serve', ...serveArgs, ...options]);
  await waitUntil('the node serves', () => process.out() !== '' || process.child.exitCode !== null);
  if (process.child.exitCode !== null) {
    throw new Error(`it ended: ${process.err()}`);
  }
  const { address } = JSON.parse(readFileSync(join(data, 'node.json'), 'utf8')) as {
    address: string;
  };
  return { address, process };
}
