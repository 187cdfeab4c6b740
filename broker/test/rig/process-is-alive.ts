import { readFileSync } from 'node:fs';

/** Whether the process is running. A zombie counts as dead. */
export function processIsAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch {
    return false;
  }
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    return !stat.slice(stat.lastIndexOf(')') + 2).startsWith('Z');
  } catch {
    // Other systems have no /proc. On Linux the process just exited.
    return process.platform !== 'linux';
  }
}
