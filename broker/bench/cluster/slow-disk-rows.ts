// The rows of the benchmark `outages` in which one node's disk becomes slow.
import { join } from 'node:path';
import type { ZooKeeperEnsemble } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingSlowDisks, SlowDisk } from '../../test/rig/disks/slow-disk.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { type BenchBroker, inSync, queue, startCluster } from '../bench-broker.ts';
import type { Finding, Scale } from '../harness/benchmark.ts';
import { median } from '../harness/measure.ts';

const syncDelayMs = 250;
/** The aim: within this time, sends take at most this many times their usual time again. */
const aim = { seconds: 15, factor: 2 };
/** The bench gives up when sends are still slow after this time. */
const timeoutMs = 60_000;
/** The number of sends whose median is the usual time. */
const manySends = 200;
/** The number of sends whose median shows that the slowness is over. */
const fewSends = 5;

/** Slows the disk of a queue's follower, and in another cluster that of its leader. */
export async function measureSlowDisks(
  scale: Scale,
  ensemble: ZooKeeperEnsemble,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const role of ['follower', 'leader'] as const) {
    const title = `a slow ${role}`;
    if (scale.only?.test(title) === false) {
      continue;
    }
    const missing = missingSlowDisks();
    scale.logProgress(missing === undefined ? title : `without ${title}: ${missing}`);
    if (missing !== undefined) {
      continue;
    }
    const { seconds, factor } = await withTemporaryDirectory(async (directory) => {
      const disks = new Map<string, SlowDisk>();
      const environmentOf = (node: string) => {
        disks.set(node, new SlowDisk(join(directory, node)));
        return disks.get(node)!.environment;
      };
      await using cluster = await startCluster(
        { ...scale, environmentOf },
        ensemble,
        `slow-${role}`,
      );
      return await measureSlowness(cluster, disks.get(await nodeIn(role, cluster))!);
    });
    findings.push(
      {
        what: `${title}: until sends are fast again`,
        value: seconds,
        unit: 's',
        atMost: aim.seconds,
      },
      { what: `${title}: a send then : before`, value: factor, unit: '×', atMost: aim.factor },
    );
  }
  return findings;
}

async function nodeIn(
  role: 'follower' | 'leader',
  { client, processes }: BenchBroker,
): Promise<string> {
  const { partition } = await client.queues.info(queue);
  const { leader } = (await inSync(client)).partitions.find(
    (each) => each.partition === partition,
  )!;
  return processes.find(({ name }) => (name === leader) === (role === 'leader'))!.name;
}

/** Sends one message at a time, before and after the disk has become slow. */
async function measureSlowness({ client }: BenchBroker, disk: SlowDisk) {
  const timeSend = async () => {
    const since = performance.now();
    await client.queue(queue).send({ payload: 'x' });
    return performance.now() - since;
  };
  const medianOfMany = async () => {
    const times: number[] = [];
    while (times.length < manySends) {
      times.push(await timeSend());
    }
    return median(times);
  };
  await medianOfMany(); // Warms the nodes up.
  const usualMs = await medianOfMany();
  disk.delay(syncDelayMs);
  const slowedAt = performance.now();
  const times: number[] = [];
  while (times.length < fewSends || median(times.slice(-fewSends)) > aim.factor * usualMs) {
    if (performance.now() - slowedAt > timeoutMs) {
      throw new Error(`sends are still slow after ${timeoutMs} ms`);
    }
    times.push(await timeSend());
  }
  const seconds = (performance.now() - slowedAt) / 1000;
  return { seconds, factor: (await medianOfMany()) / usualMs };
}
