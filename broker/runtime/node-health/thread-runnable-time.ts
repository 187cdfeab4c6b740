import { readFileSync } from 'node:fs';

/**
 * The total time in which the node's thread has run, or has waited for a free CPU. It does not grow
 * while the process is frozen or swapped out. Only Linux reports the wait. Elsewhere, this is all
 * the time that the event loop was not idle.
 */
export function runnableMs(): number {
  try {
    const [ranNs, waitedNs] = readFileSync('/proc/self/schedstat', 'latin1').split(' ');
    return (Number(ranNs) + Number(waitedNs)) / 1e6;
  } catch {
    return performance.now() - performance.nodeTiming.idleTime;
  }
}
