import {
  type BenchBroker,
  inSync,
  queue,
  startBroker,
  startCluster,
  withBenchZooKeeper,
} from './bench-broker.ts';
import type { Benchmark, BenchResult } from './harness/benchmark.ts';
import { keepSending } from './harness/traffic.ts';
import { cases, largest } from './limits/cases.ts';
import { type Cost, Trial } from './limits/trial.ts';

const heapMegabytes = 256;
const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'];

function resultOf(
  costs: readonly Cost[],
  durability: BenchResult['durability'],
  more: readonly string[] = [],
): BenchResult {
  const lines = costs.map(({ what, cpuMs, longestTickMs, peakBytes }) => [
    what,
    `${(cpuMs / 1_000).toFixed(2)} s`,
    `${Math.round(longestTickMs)} ms`,
    `${Math.round(peakBytes / 1e6)} MB`,
  ]);
  const table = [['what', 'CPU', 'longest turn', 'peak memory'], ...lines];
  const remarks = [
    `Each heap is limited to ${heapMegabytes} MB. The longest turn is CPU time.`,
    ...more,
  ];
  return { rows: [], findings: [], table, remarks, durability };
}

export const atTheLimits: Benchmark = {
  name: 'limits',
  asks: 'What do the heaviest requests cost a node with a small heap?',
  async run(scale) {
    const idle = (trial: Trial) => trial.measure('no request', async () => {});
    const chosen = Object.entries({ idle, ...cases }).filter(
      ([name]) => scale.only?.test(name) !== false,
    );
    const costs: Cost[] = [];
    const remarks: string[] = [];
    let durability = {};
    for (const [name, run] of chosen) {
      await using broker = await startBroker({ ...scale, heapMegabytes }, [{ listen }]);
      using trial = new Trial(broker, scale);
      await run(trial);
      costs.push(...trial.costs);
      remarks.push(...trial.remarks.map((remark) => `${name}: ${remark}`));
      durability = broker.durability;
    }
    return resultOf(costs, durability, remarks);
  },
};

/** The leader of the queue, and one of its followers. */
async function rolesIn({ client, processes }: BenchBroker) {
  const { partition } = await client.queues.info(queue);
  const name = (await client.cluster()).partitions.find(
    (one) => one.partition === partition,
  )!.leader;
  return {
    leader: processes.find((node) => node.name === name)!,
    follower: processes.findLast((node) => node.name !== name)!,
  };
}

export const clusterAtTheLimits: Benchmark = {
  name: 'limits',
  asks: 'What do the largest messages cost three nodes with small heaps?',
  run: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      await using cluster = await startCluster({ ...scale, heapMegabytes }, ensemble, 'three');
      using trial = new Trial(cluster, scale);
      const { leader, follower } = await rolesIn(cluster);
      const count = trial.count(25);
      const send = () => cluster.client.queue(queue).send({ payload: largest });
      const sendAll = () => keepSending(send, { inFlight: 5, messages: count });
      const roles = new Map([
        [`${count} sends of 4 MiB, on the leader`, leader],
        [`${count} sends of 4 MiB, on a follower`, follower],
      ]);
      await trial.measureOn(roles, sendAll);
      await follower.end('SIGTERM');
      await sendAll();
      await trial.measureOn(
        new Map([[`a follower catches up with ${count} more, on the leader`, leader]]),
        async () => {
          await follower.start();
          const stop = await trial.startMeter(
            `a follower catches up with ${count} more, on itself`,
            follower,
          );
          await inSync(cluster.client);
          trial.costs.push(await stop());
        },
      );
      return resultOf(trial.costs, cluster.durability);
    }),
};
