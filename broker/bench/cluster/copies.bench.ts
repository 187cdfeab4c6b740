import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from '../../../tui/client/client.ts';
import { startBroker, startCluster, withBenchZooKeeper } from '../bench-broker.ts';
import { createQueues } from '../create-queues.ts';
import { median, sumTimes } from '../measure.ts';
import type { Finding, Question, Row } from '../question.ts';
import { type ComparedTraffic, compareTraffic, rowsOf } from '../traffic.ts';

const queue = 'orders';

export const copies: Question = {
  name: 'copies',
  asks: 'The cost of replication: send, receive + ack and single sends, on one node and on three',
  answer: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      // All three run the whole time, so that each is measured beside the idle others.
      await using alone = await startBroker(scale);
      await using three = await startCluster(scale, ensemble, { name: 'three' });
      await using two = await startCluster(scale, ensemble, { name: 'two', copies: 2 });
      const sides = {
        alone: { ...alone, title: 'one node' },
        three: { ...three, title: '3 nodes, 2 of 3 copies' },
        two: { ...two, title: '3 nodes, 2 of 2 copies' },
      };
      for (const { client } of Object.values(sides)) await createQueues(client, [queue]);
      const findings = [await measureSync(alone.folder, 1), await measureSync(alone.folder, 3)];
      const compared = await compareTraffic(sides, queue, scale);
      for (const side of ['three', 'two'] as const)
        findings.push(...replicationCosts(side, sides[side].title, compared));
      return { rows: rowsOf(compared), findings, durability: alone.durability };
    }),
};

type Side = 'alone' | 'three' | 'two';

function replicationCosts(side: Side, title: string, { send, receive, single }: ComparedTraffic<Side>): Finding[] {
  const ratio = (what: string, value: number): Finding => ({ what: `${what}, ${title} : one node`, value, unit: '×' });
  return [
    { what: `send, ${title}`, value: send[side].perSecond, unit: '/s', atLeast: 22_000 },
    ratio('send', send[side].perSecond / send.alone.perSecond),
    { what: `receive + ack, ${title}`, value: receive[side].perSecond, unit: '/s', atLeast: 50_000 },
    ratio('receive + ack', receive[side].perSecond / receive.alone.perSecond),
    { what: `one at a time, p50, ${title}`, value: single[side].p50Ms!, unit: 'ms', atMost: 2 },
    ratio('one at a time, p50', single[side].p50Ms! / single.alone.p50Ms!),
  ];
}

/** The median time to write and sync 4 KiB, in several files in parallel. No message can be confirmed faster. */
async function measureSync(folder: string, files: number): Promise<Finding> {
  const times: number[] = [];
  const writeFile = async (_: unknown, index: number) => {
    await using file = await open(join(folder, `sync-${index}`), 'w');
    for (let sync = 0; sync < 101; sync++) {
      const since = performance.now();
      await file.write(Buffer.alloc(4_096, 1));
      await file.datasync();
      times.push(performance.now() - since);
    }
  };
  await Promise.all(Array.from({ length: files }, writeFile));
  return { what: `the disk syncs 4 KiB, ${files} at once, p50`, value: median(times), unit: 'ms' };
}

export const forward: Question = {
  name: 'forward',
  asks: 'The cost of calling a node that does not lead the queue',
  answer: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      await using cluster = await startCluster(scale, ensemble, { name: 'three' });
      const { client, token, processes } = cluster;
      await createQueues(client, [queue]);
      const { partition } = await client.queues.info(queue);
      const { leader } = (await client.cluster()).partitions.find((each) => each.partition === partition)!;
      const through = async (title: string, leads: boolean) => {
        const { url } = processes.find(({ name }) => (name === leader) === leads)!;
        return { ...cluster, title, client: cluster.use(await connect({ nodes: url, token, learnNodes: false })) };
      };
      const sides = { leader: await through('by the leader', true), other: await through('by another node', false) };
      const compared = await compareTraffic(sides, queue, scale);
      const { send, receive, single } = compared;
      const findings = [...forwardingCosts('send', send), ...forwardingCosts('receive + ack', receive)];
      const value = single.other.p50Ms! - single.leader.p50Ms!;
      findings.push({ what: 'one at a time, p50: another node − leader', value, unit: 'ms' });
      return { rows: rowsOf(compared), findings, durability: cluster.durability };
    }),
};

function forwardingCosts(work: string, { leader, other }: Readonly<Record<'leader' | 'other', Row>>): Finding[] {
  const micros = sumTimes(other.nodeMicros) - sumTimes(leader.nodeMicros);
  return [
    { what: `${work}, another node : leader`, value: other.perSecond / leader.perSecond, unit: '×', atLeast: 0.7 },
    { what: `${work}, CPU of all nodes for a message, another node − leader`, value: micros, unit: 'µs' },
  ];
}
