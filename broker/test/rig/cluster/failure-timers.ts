import { timerFactorVariable } from '../../../start/failure-detection-timers.ts';

/**
 * The factor that the runner gives to the failure timers of all nodes. A node that is short of CPU
 * then keeps its partitions. A killed node is still noticed at once, because its connections close.
 */
export const generousTimerFactor = 5;

/**
 * Gives the timers of production to the nodes that this file starts. Call it in a test of frozen
 * nodes, cut links or slow disks.
 */
export function keepRealFailureTimers(): void {
  delete process.env[timerFactorVariable];
}
