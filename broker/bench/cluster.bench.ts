import { setTimeout as sleep } from 'node:timers/promises';
import { request } from 'undici';
import type { Cluster } from '../../proto/http/cluster.ts';
import { queuePaths } from '../../proto/http/paths.ts';
import { connect } from '../../tui/client/client.ts';
import type { ZooKeeperEnsemble } from '../test/rig/cluster/with-zookeeper.ts';
import {
  type BenchBroker,
  inSync,
  queue,
  startCluster,
  withBenchZooKeeper,
} from './bench-broker.ts';
import { measureCuts } from './cluster/measure-cuts.ts';
import { measureSlowDisks } from './cluster/slow-disk-rows.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { median, readThreadTimes, sumTimes } from './harness/measure.ts';
import { compareTraffic } from './harness/traffic.ts';

export const forward: Benchmark = {
  name: 'forward',
  asks: 'The cost of calling a node that does not lead the queue',
  run: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      await using cluster = await startCluster(scale, ensemble, 'three');
      const { client, token, processes } = cluster;
      const { partition } = await client.queues.info(queue);
      const { leader } = (await client.cluster()).partitions.find(
        (each) => each.partition === partition,
      )!;
      const through = async (title: string, leads: boolean) => {
        const { url } = processes.find(({ name }) => (name === leader) === leads)!;
        return {
          ...cluster,
          title,
          client: cluster.use(await connect({ nodes: url, token, learnNodes: false })),
        };
      };
      const sides = [await through('by the leader', true), await through('by another node', false)];
      const { send, rows } = await compareTraffic(sides, queue, scale);
      const value = send[1]!.perSecond / send[0]!.perSecond;
      const ratio: Finding = {
        what: 'send, another node : leader',
        value,
        unit: '×',
        atLeast: 0.7,
      };
      return { rows, findings: [ratio], durability: cluster.durability };
    }),
};

const failoverPartitions = 12;
/**
 * Target outages in seconds. For a frozen node it is a ZooKeeper session timeout plus one second.
 */
const targets = { killed: 3, frozen: 11 };
/** The bench fails if a partition refuses sends for this long. */
const timeoutMs = 30_000;

/** The zones of the five nodes. */
const zones = ['a', 'a', 'b', 'b', 'c'];
/** A killed node's connections close at once, those of a frozen node stay open. */
const failures = ['killed', 'frozen'] as const;
type Failure = (typeof failures)[number];

/**
 * Chooses a zone of two nodes: that of the controller, unless the controller is alone in its zone.
 */
function isInLostZone({ zone }: Cluster['nodes'][number], cluster: Cluster): boolean {
  const controller = cluster.nodes.find(({ name }) => name === cluster.controller)!;
  return zone === (controller.zone === 'b' ? 'b' : 'a');
}

export const outages: Benchmark = {
  name: 'outages',
  asks: 'How long clients wait after a disk gets slow, a link is cut, or a machine or a zone is lost',
  async run(scale) {
    const processes = await failZonesAndDisks(scale);
    const { table, remarks, durability } = await measureCuts(scale);
    return { ...processes, table, remarks, durability: { ...processes.durability, ...durability } };
  },
};

function failZonesAndDisks(scale: Scale): Promise<BenchResult> {
  return withBenchZooKeeper(async (ensemble) => {
    const findings: Finding[] = [];
    let durability = {};
    for (const [index, how] of failures.entries()) {
      const title = `a zone with two of five nodes ${how}`;
      if (scale.only?.test(title) === false) {
        continue;
      }
      scale.logProgress(title);
      // A new cluster each time, so that every node leads its share.
      await using cluster = await startCluster(
        scale,
        ensemble,
        `failure${index}-`,
        failoverPartitions,
        zones,
      );
      durability = cluster.durability;
      const value = median(await measureOutages(cluster, how));
      findings.push({ what: `${title}: median outage`, value, unit: 's', atMost: targets[how] });
    }
    findings.push(...(await measureSlowDisks(scale, ensemble)));
    return { rows: [], findings, durability };
  });
}

/**
 * Makes a zone fail and sends single messages to the partitions that it led, through the other
 * nodes. Returns the outages in seconds. An outage ends when a message that was sent after the
 * failure is confirmed.
 */
async function measureOutages(cluster: BenchBroker, how: Failure) {
  const queues = await queuePerPartition(cluster);
  const map = await inSync(cluster.client);
  const victims = map.nodes.filter((node) => isInLostZone(node, map)).map(({ name }) => name);
  const urls = cluster.processes
    .filter(({ name }) => !victims.includes(name))
    .map(({ url }) => url);
  const sendUntilConfirmed = async (queue: string): Promise<number> => {
    const since = performance.now();
    for (
      let attempt = 0;
      !(await sendOnce(urls[attempt % urls.length]!, queue, cluster.token).catch(() => false));
      attempt++
    ) {
      if (performance.now() - since > timeoutMs) {
        throw new Error(`${queue} refused sends for ${timeoutMs} ms`);
      }
      await sleep(10);
    }
    return (performance.now() - since) / 1000;
  };
  await Promise.all([...queues.values()].map(sendUntilConfirmed));
  for (const victim of cluster.processes.filter(({ name }) => victims.includes(name))) {
    if (how === 'frozen') {
      victim.freeze();
    } else {
      void victim.end('SIGKILL');
    }
  }
  const led = map.partitions.filter(
    ({ partition, leader }) => victims.includes(leader) && queues.has(partition),
  );
  return Promise.all(led.map(({ partition }) => sendUntilConfirmed(queues.get(partition)!)));
}

/** Creates one queue in each partition and returns their names by partition. */
async function queuePerPartition({ client }: BenchBroker): Promise<ReadonlyMap<number, string>> {
  const found = new Map<number, string>();
  for (let index = 0; found.size < failoverPartitions; index++) {
    const name = `outage-${index}`;
    await createQueues(client, [name]);
    found.set((await client.queues.info(name)).partition, name);
  }
  return found;
}

/** Sends one message without the SDK's retries. Returns whether it was confirmed. */
async function sendOnce(url: string, queue: string, token: string): Promise<boolean> {
  const { statusCode, body } = await request(url + queuePaths.messages(queue), {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: '{"messages":[{"payload":"x"}]}',
  });
  await body.dump();
  return statusCode === 201;
}

const few = 8;
const idleRounds = 3;

export const partitions: Benchmark = {
  name: 'partitions',
  asks: 'How soon a cluster of many partitions serves, and the cost of idle partitions',
  run: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      const least = await observe(ensemble, few, scale);
      const most = await observe(ensemble, scale.partitions, scale);
      const eachCosts = (most.idle - least.idle) / (scale.partitions - few);
      const findings: Finding[] = [
        {
          what: `${scale.partitions} partitions, from start to serving`,
          value: most.startSeconds,
          unit: 's',
        },
        { what: 'after a restart', value: most.restartSeconds, unit: 's', atMost: 5 },
        {
          what: 'an idle partition, all three replicas',
          value: eachCosts,
          unit: '% of a core',
          atMost: 0.01,
        },
      ];
      return { rows: [], findings, durability: most.durability };
    }),
};

async function observe(ensemble: ZooKeeperEnsemble, partitions: number, scale: Scale) {
  scale.logProgress(`a new cluster with ${partitions} partitions`);
  const startedAt = performance.now();
  await using cluster = await startCluster(scale, ensemble, `of${partitions}x`, partitions);
  const startSeconds = (performance.now() - startedAt) / 1000;
  const idle = await idleLoad(cluster, scale.seconds);
  await Promise.all(cluster.processes.map((node) => node.end('SIGTERM')));
  const stoppedAt = performance.now();
  await Promise.all(cluster.processes.map((node) => node.start()));
  await inSync(cluster.client);
  return {
    startSeconds,
    restartSeconds: (performance.now() - stoppedAt) / 1000,
    idle,
    durability: cluster.durability,
  };
}

/**
 * The idle load in % of a core. It is the lowest of several rounds, because new nodes are still
 * busy at first.
 */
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
