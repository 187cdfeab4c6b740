import { randomInt } from 'node:crypto';
import { withNodeProcess } from '../rig/with-node-process.ts';
import { prepareStorm, runCrashStorm, type StormReport } from './crash-storm.ts';

/**
 * An artificial commit delay that simulates a slow disk. A fast disk takes a millisecond or less.
 */
export const slowCommitMs = 40;

/**
 * Repeatedly kills a node under load with SIGKILL and restarts it on its data. A commit delay
 * widens the window in which a kill exposes a confirmation that was sent before the commit.
 */
export function killAgainAndAgain(
  kills: number,
  seed: number,
  commitDelayMs = 0,
): Promise<StormReport> {
  return withNodeProcess({ commitDelayMs }, async (node) => {
    const interrupt = async () => {
      await node.kill('SIGKILL');
      await node.restart();
    };
    const stormed = {
      addresses: [node.address],
      token: node.token,
      log: () => node.output,
      interrupt,
    };
    await prepareStorm(stormed);
    return runCrashStorm(stormed, kills, seed);
  });
}

/**
 * Reads the number of kills and the seed from `KILLS` and `SEED`, so that one command can repeat a
 * run.
 */
export function killSettings(killsDefault: number): {
  readonly kills: number;
  readonly seed: number;
} {
  return {
    kills: Number(process.env.KILLS ?? killsDefault),
    seed: Number(process.env.SEED ?? randomInt(1_000_000)),
  };
}
