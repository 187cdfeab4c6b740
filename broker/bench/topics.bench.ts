import type { NodeSettings } from '../main.ts';
import { clusterSettings, withBenchZooKeeper } from './bench-broker.ts';
import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { sumTimes } from './harness/measure.ts';
import { short } from './harness/report.ts';
import { loadCheckout, thisCheckout } from './rivals/chasqui.ts';
import { findProgram } from './rivals/rival.ts';
import { startChasqui, startRabbit, type TopicBroker } from './topics/brokers.ts';
import {
  measureRoute,
  type RouteCosts,
  setUpInTime,
  type Workload,
} from './topics/measure-route.ts';

/** The rows. The heaviest come last, because a broker keeps the subscriptions of earlier rows. */
const workloads: readonly Workload[] = [
  { title: 'a queue', kind: 'queue', name: 'jobs', consumers: 1, perSecond: 20 },
  { title: '1 subscription', kind: 'topic', name: 'one', consumers: 1, perSecond: 20 },
  { title: 'a wildcard', kind: 'wildcard', name: 'any', consumers: 1, perSecond: 20 },
  { title: 'an MQTT session', kind: 'mqtt', name: 'meters', consumers: 1, perSecond: 100 },
  { title: '100 subscriptions', kind: 'topic', name: 'some', consumers: 100, perSecond: 2 },
  { title: '1,000 subscriptions', kind: 'topic', name: 'many', consumers: 1_000, perSecond: 0.5 },
];

const columns = ['work', 'msgs/s', 'CPU ms', 'p50 ms', 'p99 ms', 'syncs'];

const legend = [
  'CPU ms: the CPU time of all nodes for one delivery, including their cost at rest, without ZooKeeper.',
  "p50, p99: the delay from the send to a consumer's handler. Each subscription has one worker, and all share one client.",
  "syncs: the transactions of one node's log for each published message.",
  "The wildcard is the filter's first level. The MQTT session is persistent, at QoS 1. RabbitMQ uses quorum queues.",
];

/** A broker to start. `stack` stops it and removes its data. */
interface Entrant {
  readonly name: string;
  start(stack: AsyncDisposableStack): Promise<TopicBroker>;
}

export const topics: Benchmark = {
  name: 'topics',
  asks: 'CPU time and delay of a delivery to subscriptions and to an MQTT session, beside RabbitMQ',
  run: (scale) => compare(scale, 1, () => [{}]),
};

export const clusterTopics: Benchmark = {
  name: 'topics',
  asks: `${topics.asks}, on three nodes`,
  run: (scale) =>
    withBenchZooKeeper((ensemble) => {
      let clusters = 0;
      return compare(scale, 3, () => clusterSettings(ensemble, `topics${++clusters}x`));
    }),
};

/** Runs one broker at a time, because an idle cluster would take CPU time from the measured one. */
async function compare(
  scale: Scale,
  nodes: number,
  newSettings: () => readonly Partial<NodeSettings>[],
): Promise<BenchResult> {
  const remarks = [...legend];
  const others = await Promise.all((scale.against ?? []).map(loadCheckout));
  const entrants = [thisCheckout, ...others].map<Entrant>((checkout) => ({
    name: checkout.name,
    start: (stack) => startChasqui(stack, checkout, scale, newSettings()),
  }));
  if (findProgram('rabbitmq-server') === undefined) {
    remarks.push('RabbitMQ needs rabbitmq-server in PATH.');
  } else {
    entrants.push({ name: 'RabbitMQ', start: (stack) => startRabbit(stack, nodes) });
  }

  const lines = new Map(workloads.map((workload) => [workload, [] as string[][]]));
  let durability: BenchResult['durability'] | undefined;
  for (const { name, start } of entrants) {
    await using stack = new AsyncDisposableStack();
    let starting: Promise<TopicBroker> | undefined;
    for (const workload of workloads) {
      const title = `${workload.title}, ${name}`;
      if (scale.only?.test(title) === false) {
        continue;
      }

      const line = [title, `${workload.perSecond}`];
      try {
        starting ??= setUpInTime(start(stack));
        const broker = await starting;
        durability ??= broker.durability;
        line.push(...cellsOf(await measureRoute(broker, workload, title, scale.seconds)));
      } catch (error) {
        line.push('failed', '', '', '');
        remarks.push(`${title}: ${(error as Error).message}`);
      }
      lines.get(workload)!.push(line);
      scale.logProgress(line.join('  '));
    }
  }

  const table = [columns, ...[...lines.values()].flat()];
  return { rows: [], findings: [], table, remarks, durability: durability ?? {} };
}

function cellsOf({ nodeMicros, p50Ms, p99Ms, syncs }: RouteCosts): string[] {
  const values = [sumTimes(nodeMicros) / 1_000, p50Ms, p99Ms, syncs];
  return values.map((value) => (value === undefined ? '' : short(value)));
}
