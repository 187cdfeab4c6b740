import { join } from 'node:path';
import { messagePaths, queuePaths } from '../../../../../proto/http/paths.ts';
import { allowedSkewMs } from '../../../../runtime/time/compare-clocks.ts';
import { missingPackage } from '../../../rig/test-unless.ts';
import { slowly, waitUntil } from '../../../rig/wait-until.ts';
import { WrongClock } from '../../../rig/wrong-clock.ts';
import { now } from '../cluster-client.ts';
import type { Fault, Storm } from '../storm.ts';

/** The error of the clock. Access tokens last longer, so the clients stay logged in. */
const wrongMs = 600_000;
/** The delay and the time to live of the messages that watch the clocks. */
const lastingMs = wrongMs - 60_000;
const timeoutMs = 10_000;

/** Kills all nodes, and starts first one whose clock is wrong. The others follow one by one. */
export const wrongClockAtStart =
  (where: 'ahead' | 'behind'): Fault =>
  async (storm, random) => {
    const nodes = storm.allFree;
    if (nodes.length < storm.cluster.nodes.length || missingPackage('libfaketime') !== undefined) {
      return false;
    }
    const wrong = random.pick(nodes);
    await storm.holding(nodes, async () => {
      const queue = `clock-${storm.faults.length}`;
      const sentAt = now();
      if (!(await sendWatchers(storm, queue))) {
        return;
      }
      storm.strike(`a clock ${where} at a start`, wrong.name, storm.map.partitions);
      await Promise.all(nodes.map((node) => node.kill()));
      const aheadMs = where === 'ahead' ? wrongMs : -wrongMs;
      const clock = new WrongClock(
        join(storm.cluster.directory, `${wrong.name}.clock`),
        aheadMs / 1_000,
      );
      wrong.wrongClock = clock;
      for (const node of [wrong, ...nodes.filter((other) => other !== wrong)]) {
        node.start();
        await storm.hold(random.between(1_000, 10_000));
      }
      await checkWatchers(storm, queue, sentAt);
      clock.set(0);
      wrong.wrongClock = undefined;
    });
    return true;
  };

/**
 * Sends one message that will expire and one that is delayed. Resolves with false if other faults
 * prevent that.
 */
async function sendWatchers({ cluster: { client } }: Storm, queue: string): Promise<boolean> {
  const messages = [
    { queue, payload: 'expires', dedupId: 'expires', ttlMs: lastingMs },
    { queue, payload: 'delayed', dedupId: 'delayed', delayMs: lastingMs },
  ];
  try {
    await client.insist({ method: 'POST', path: queuePaths.all, body: { name: queue }, timeoutMs });
    const { body } = await client.insist({
      method: 'POST',
      path: messagePaths.all,
      body: { messages },
      timeoutMs,
    });
    return body.results.every(({ id }: { id?: string }) => id !== undefined);
  } catch {
    return false;
  }
}

/** Records an anomaly if one of the two messages has expired or come due before its time. */
async function checkWatchers(storm: Storm, queue: string, sentAt: number): Promise<void> {
  const read = () =>
    storm.cluster.client.insist({ method: 'GET', path: queuePaths.one(queue), timeoutMs });
  const { ready, scheduled, expired } = (await waitUntil(`${queue} is counted`, read, slowly)).body
    .counts;
  const earlyMs = Math.round(sentAt + lastingMs - now());
  if (earlyMs <= allowedSkewMs || (ready === 1 && scheduled === 1)) {
    return;
  }
  const text = `${queue} has ${expired} expired, ${ready} ready and ${scheduled} delayed, ${earlyMs} ms before their time`;
  storm.anomalies.push({ kind: 'early', text });
}
