// The benchmark that sizes a small server: the CPU time of warm nodes that have little to do.
import { setTimeout as sleep } from 'node:timers/promises';
import { queue, startCluster, withBenchZooKeeper } from './bench-broker.ts';
import type { Benchmark, Scale } from './harness/benchmark.ts';
import { Latency, type Measured, readThreadTimes, sumTimes } from './harness/measure.ts';
import { short } from './harness/report.ts';
import { queueCalls } from './rivals/chasqui.ts';
import { type Calls, findProgram } from './rivals/rival.ts';
import { connectTo, rabbitMq } from './steady/contenders.ts';
import { sendAtRate, withWorker } from './steady/load.ts';

const warmUpRate = 1_000;
const lightRate = 20;
const worker = { concurrency: 10, prefetch: 0 };

const columns = ['% of a core', 'least busy node', 'second node', 'busiest node'];

export const lightLoad: Benchmark = {
  name: 'light-load',
  asks: `Each node's share of a core, idle and at ${lightRate} jobs per second, beside RabbitMQ`,
  async run(scale) {
    const remarks = [
      `Each cluster first did ${scale.warmUp} jobs. Jobs have 1 KiB. ZooKeeper is not counted.`,
    ];
    const { lines, durability } = await withBenchZooKeeper(async (ensemble) => {
      await using cluster = await startCluster(scale, ensemble, 'light');
      const calls = queueCalls(cluster.client, queue);
      const lines = await measureCluster('Chasqui', cluster, calls, scale);
      return { lines, durability: cluster.durability };
    });

    if (findProgram('rabbitmq-server') === undefined) {
      remarks.push('RabbitMQ needs rabbitmq-server in PATH.');
    } else if (scale.only?.test('RabbitMQ') !== false) {
      await using stack = new AsyncDisposableStack();
      const cluster = await rabbitMq(3)(stack);
      const calls = stack.use(await connectTo(cluster.address, queue));
      lines.push(...(await measureCluster('RabbitMQ', cluster, calls, scale)));
    }

    return { rows: [], findings: [], table: [columns, ...lines], remarks, durability };
  },
};

/** Warms a cluster up, and returns its lines of the table. */
async function measureCluster(
  name: string,
  nodes: Measured,
  calls: Calls,
  { warmUp, seconds, logProgress }: Scale,
): Promise<string[][]> {
  const workDuring = (period: Promise<unknown>, perSecond: number) =>
    withWorker(calls, (send) => sendAtRate(send, perSecond, period, new Latency()), worker);

  logProgress(`warming up ${name}`);
  await workDuring(sleep((1_000 * warmUp) / warmUpRate), warmUpRate);

  logProgress(`${name} at ${lightRate} jobs per second`);
  const working = measureShares(nodes, seconds);
  await workDuring(working, lightRate);

  logProgress(`${name} idle`);
  const idle = await measureShares(nodes, seconds);

  return [
    [`idle, ${name}`, ...idle.map(short)],
    [`${lightRate} jobs/s, ${name}`, ...(await working).map(short)],
  ];
}

/** Measures each node's share of a core in percent, and returns the shares in ascending order. */
async function measureShares({ processes }: Measured, seconds: number): Promise<number[]> {
  const readCpuMs = () => processes.map(({ pid }) => sumTimes(readThreadTimes([pid])) / 1_000);

  // The nodes first finish the work of the period before.
  await sleep(5_000 * seconds);

  const before = readCpuMs();
  const since = performance.now();
  await sleep(10_000 * seconds);
  const elapsedMs = performance.now() - since;

  const shares = readCpuMs().map((cpuMs, node) => (100 * (cpuMs - before[node]!)) / elapsedMs);
  // RabbitMQ has a fourth process, Erlang's port mapper, which is idle.
  return shares.sort((a, b) => a - b).slice(-3);
}
