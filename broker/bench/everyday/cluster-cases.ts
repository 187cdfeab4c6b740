import { setTimeout as sleep } from 'node:timers/promises';
import { Latency, measure, sumTimes } from '../harness/measure.ts';
import { sendAtRate, withWorker } from '../steady/load.ts';
import type { Case, Side } from './case.ts';

export const clusterSize = 3;
const lightRate = 20;

/** Measures the mean share of a core that a node of the cluster uses, in percent. */
async function measureShare(side: Side, title: string, seconds: number): Promise<number> {
  // The nodes first finish the work of the period before.
  await sleep(1_000 * seconds);

  const { nodeMicros, perSecond } = await measure(side, title, () =>
    sleep(2_000 * seconds, { messages: 1 }),
  );
  return (sumTimes(nodeMicros) * perSecond) / 10_000 / clusterSize;
}

export const clusterCases: readonly Case[] = [
  {
    title: `a node of three, ${lightRate} jobs per second`,
    metrics: [{ name: '% of a core', atMost: 2 }],
    async run(side, title, { seconds }) {
      const share = measureShare(side, title, seconds);
      const worker = { concurrency: 10, prefetch: 0 };
      await withWorker(
        side.calls,
        (send) => sendAtRate(send, lightRate, share, new Latency()),
        worker,
      );
      return [await share];
    },
  },
  {
    title: 'a node of three, idle',
    metrics: [{ name: '% of a core', atMost: 5 }],
    run: async (side, title, { seconds }) => [await measureShare(side, title, seconds)],
  },
];
