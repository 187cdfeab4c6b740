import { setTimeout as sleep } from 'node:timers/promises';
import type { ZooKeeperEnsemble } from '../../test/rig/with-zookeeper.ts';
import { type BenchBroker, inSync, startCluster, withBenchZooKeeper } from '../bench-broker.ts';
import { readThreadTimes, sumTimes } from '../measure.ts';
import type { Answer, Question, Scale } from '../question.ts';

const few = 8;
const idleRounds = 3;

async function answer(scale: Scale): Promise<Answer> {
  return withBenchZooKeeper(async (ensemble) => {
    const least = await observe(ensemble, few, scale);
    const most = await observe(ensemble, scale.partitions, scale);
    const eachCosts = (most.idle - least.idle) / (scale.partitions - few);
    const started = (what: string, value: number, atMost?: number) =>
      ({ what, value, unit: 's', ...(atMost !== undefined && { atMost }) }) as const;
    return {
      rows: [],
      findings: [
        started(`a new cluster with ${few} partitions, until all are led and have their copies`, least.startSeconds),
        started(`with ${scale.partitions}`, most.startSeconds),
        started(`the ${scale.partitions - few} more`, most.startSeconds - least.startSeconds, 5),
        started(`all nodes started again, ${few} partitions`, least.restartSeconds),
        started(`with ${scale.partitions}`, most.restartSeconds, 5),
        { what: `three nodes that nobody uses, ${few} partitions`, value: least.idle, unit: '% of a core' },
        { what: `with ${scale.partitions}`, value: most.idle, unit: '% of a core' },
        { what: 'an idle partition, all three copies', value: eachCosts, unit: '% of a core', atMost: 0.01 },
      ],
      durability: most.durability,
    };
  });
}

async function observe(ensemble: ZooKeeperEnsemble, partitions: number, scale: Scale) {
  scale.note(`a new cluster with ${partitions} partitions`);
  const startedAt = performance.now();
  await using cluster = await startCluster(scale, ensemble, { name: `of${partitions}x`, partitions });
  const startSeconds = (performance.now() - startedAt) / 1000;
  const idle = await idleLoad(cluster, scale.seconds);
  await Promise.all(cluster.processes.map((node) => node.end('SIGTERM')));
  const stoppedAt = performance.now();
  await Promise.all(cluster.processes.map((node) => node.start()));
  await inSync(cluster.client);
  return { startSeconds, restartSeconds: (performance.now() - stoppedAt) / 1000, idle, durability: cluster.durability };
}

/** The idle load in % of a core. It is the lowest of several rounds, because new nodes are still busy at first. */
async function idleLoad({ processes }: BenchBroker, seconds: number): Promise<number> {
  const used = () => sumTimes(readThreadTimes(processes.map(({ pid }) => pid)));
  let least = Number.POSITIVE_INFINITY;
  for (let round = 0; round < idleRounds; round++) {
    const before = used();
    const since = performance.now();
    await sleep(seconds * 1000);
    least = Math.min(least, (used() - before) / (performance.now() - since) / 10);
  }
  return least;
}

export const partitions: Question = {
  name: 'partitions',
  asks: 'How soon a cluster of many partitions serves, and the cost of idle partitions',
  answer,
};
