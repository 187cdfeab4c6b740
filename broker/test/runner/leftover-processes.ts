import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { processIsAlive } from '../rig/process-is-alive.ts';

/**
 * The environment variable that marks everything a test file starts, whatever process group or
 * session it hides in.
 */
export const testRunVariable = 'CHASQUI_TEST_RUN';

/**
 * The variables of the test runner. A test that builds a child's environment from scratch must pass
 * them on.
 */
export const runnerVariables = {
  [testRunVariable]: process.env[testRunVariable],
  NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
  CHASQUI_TEST_PATIENCE_MS: process.env.CHASQUI_TEST_PATIENCE_MS,
};

/**
 * Returns the ids of processes that a test file left running. On Linux they are found by
 * `testRunVariable`, elsewhere by the process group. Zombies do not count: they hold no resources.
 */
export function leftoverProcesses(group: number, marker: string): number[] {
  return processesWithMarker(marker) ?? (groupIsAlive(group) ? [-group] : []);
}

/**
 * Returns the ids of the other processes with this marker, or undefined on a system that does not
 * show them.
 */
export function processesWithMarker(marker: string): number[] | undefined {
  if (!existsSync('/proc/self/environ')) {
    return undefined;
  }
  const entry = Buffer.from(`${testRunVariable}=${marker}\0`);
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => pid !== process.pid && carriesMarker(pid, entry) && processIsAlive(pid));
}

export function killProcesses(pids: readonly number[]): void {
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}

function carriesMarker(pid: number, entry: Buffer): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`).includes(entry);
  } catch {
    return false; // The process has exited, or belongs to another user.
  }
}

function groupIsAlive(group: number): boolean {
  try {
    process.kill(-group, 0);
    return true;
  } catch {
    return false;
  }
}
