import { setTimeout as sleep } from 'node:timers/promises';
import { request } from 'undici';
import { queuePaths } from '../../../proto/http/paths.ts';
import { type BenchBroker, inSync, startCluster, withBenchZooKeeper } from '../bench-broker.ts';
import { createQueues } from '../create-queues.ts';
import { median } from '../measure.ts';
import type { Finding, Question } from '../question.ts';

const partitions = 12;
/** Target outages in seconds. For a frozen node it is a ZooKeeper session timeout plus one second. */
const targets = { killed: 3, frozen: 11 };
/** The bench fails if a partition refuses sends for this long. */
const timeoutMs = 30_000;

/** A killed node's connections close at once, those of a frozen node stay open. A controller must be replaced first. */
const failures = [
  { nodes: 3, isController: false, how: 'killed' },
  { nodes: 3, isController: true, how: 'killed' },
  { nodes: 2, isController: false, how: 'killed' },
  { nodes: 2, isController: true, how: 'killed' },
  { nodes: 3, isController: false, how: 'frozen' },
  { nodes: 3, isController: true, how: 'frozen' },
] as const;

export const failover: Question = {
  name: 'failover',
  asks: 'How long a partition refuses sends after its leader or a follower is killed or frozen',
  answer: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      const findings: Finding[] = [];
      let durability = {};
      for (const [index, failure] of failures.entries()) {
        const { nodes, isController, how } = failure;
        const title = `${nodes} nodes, ${isController ? 'the controller' : 'a node'} ${how}`;
        scale.note(title);
        // A new cluster each time, so that every node leads its share. It must confirm sends with one node down.
        const plan = { name: `failure${index}-`, nodes, minInSync: nodes - 1, partitions };
        await using cluster = await startCluster(scale, ensemble, plan);
        durability = cluster.durability;
        for (const [role, outages] of Object.entries(await measureOutages(cluster, failure))) {
          if (outages.length === 0) continue;
          const what = `${title}, which ${role}: outage`;
          findings.push({ what: `${what}, median`, value: median(outages), unit: 's', atMost: targets[how] });
          findings.push({ what: `${what}, longest`, value: Math.max(...outages), unit: 's' });
        }
      }
      return { rows: [], findings, durability };
    }),
};

/**
 * Makes one node fail while single messages go to every partition through the other nodes. Returns the outages in
 * seconds, by the failed node's role. An outage ends when a message that was sent after the failure is confirmed.
 */
async function measureOutages(cluster: BenchBroker, { isController, how }: (typeof failures)[number]) {
  const queues = await queuePerPartition(cluster);
  const map = await inSync(cluster.client);
  const victim = cluster.processes.find(({ name }) => (name === map.controller) === isController)!;
  const urls = cluster.processes.filter((node) => node !== victim).map(({ url }) => url);
  const sendUntilConfirmed = async (queue: string): Promise<number> => {
    const since = performance.now();
    for (let turn = 0; !(await send(urls[turn % urls.length]!, queue, cluster.token).catch(() => false)); turn++) {
      if (performance.now() - since > timeoutMs) throw new Error(`${queue} refused sends for ${timeoutMs} ms`);
      await sleep(10);
    }
    return (performance.now() - since) / 1000;
  };
  await Promise.all([...queues.values()].map(sendUntilConfirmed));
  if (how === 'frozen') victim.freeze();
  else void victim.end('SIGKILL');
  const outages: Record<'led' | 'followed', number[]> = { led: [], followed: [] };
  const measured = [...queues].map(async ([partition, queue]) => {
    const { leader } = map.partitions.find((each) => each.partition === partition)!;
    outages[leader === victim.name ? 'led' : 'followed'].push(await sendUntilConfirmed(queue));
  });
  await Promise.all(measured);
  return outages;
}

/** Creates one queue in each partition and returns their names by partition. */
async function queuePerPartition({ client }: BenchBroker): Promise<ReadonlyMap<number, string>> {
  const found = new Map<number, string>();
  for (let index = 0; found.size < partitions; index++) {
    const name = `outage-${index}`;
    await createQueues(client, [name]);
    found.set((await client.queues.info(name)).partition, name);
  }
  return found;
}

/** Sends one message without the SDK's retries. Returns whether it was confirmed. */
async function send(url: string, queue: string, token: string): Promise<boolean> {
  const { statusCode, body } = await request(url + queuePaths.messages(queue), {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: '{"messages":[{"payload":"x"}]}',
  });
  await body.dump();
  return statusCode === 201;
}
