import { startBroker, startCluster, withBenchZooKeeper } from './bench-broker.ts';
import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { whole } from './harness/report.ts';
import { loadStarter, nameOfCheckout } from './rivals/chasqui.ts';
import { findProgram } from './rivals/rival.ts';
import { BacklogRows } from './steady/backlog-rows.ts';
import {
  bullMq,
  type Contender,
  chasqui,
  rabbitMq,
  type StartContender,
} from './steady/contenders.ts';
import { measureRates } from './steady/rate-rows.ts';
import { ResultTable } from './steady/result-table.ts';

/** A broker to start. A rival needs the `program` of its server. */
export interface Entrant {
  readonly name: string;
  readonly start: StartContender;
  readonly program?: string;
}

/** One node of this checkout, one of each checkout in `--against`, and one of RabbitMQ. */
export async function singleNodes(scale: Scale): Promise<Entrant[]> {
  const entrants: Entrant[] = [{ name: 'Chasqui', start: chasqui(scale, startBroker) }];
  for (const directory of scale.against ?? []) {
    const starter = await loadStarter(directory);
    entrants.push({
      name: nameOfCheckout(directory),
      start: chasqui(scale, starter.startBroker, directory),
    });
  }
  entrants.push({ name: 'RabbitMQ', start: rabbitMq(1), program: 'rabbitmq-server' });
  return entrants;
}

export const steady: Benchmark = {
  name: 'steady',
  asks: 'Latency at a fixed rate, on slow disks and beside a backlog, with memory and disk space, beside RabbitMQ and BullMQ',
  async run(scale) {
    const entrants = await singleNodes(scale);
    entrants.push({ name: 'BullMQ', start: bullMq, program: 'redis-server' });
    return compareSteady(entrants, scale, { hasBacklog: true });
  },
};

export const clusterSteady: Benchmark = {
  name: 'steady',
  asks: 'Latency at a fixed rate and on slow disks, on three nodes of Chasqui and three of RabbitMQ',
  run: (scale) =>
    withBenchZooKeeper((ensemble) => {
      const ours = {
        name: 'Chasqui',
        start: chasqui(scale, (slowed) => startCluster(slowed, ensemble, 'three')),
      };
      const theirs = { name: 'RabbitMQ', start: rabbitMq(3), program: 'rabbitmq-server' };
      return compareSteady([ours, theirs], scale, { hasBacklog: false });
    }),
};

/**
 * Starts the installed brokers, and measures the rows that `--only` asks for. The first broker is
 * Chasqui.
 */
export async function compareSteady(
  entrants: readonly Entrant[],
  scale: Scale,
  { hasBacklog }: { readonly hasBacklog: boolean },
): Promise<BenchResult> {
  await using stack = new AsyncDisposableStack();
  const remarks = [
    'Messages have 1 KiB, and a worker acks each. A latency lasts from when a send is due to its confirmation.',
  ];
  const contenders: Contender[] = [];
  for (const { name, start, program } of entrants) {
    if (program !== undefined && findProgram(program) === undefined) {
      remarks.push(`${name} needs ${program} in PATH.`);
    } else {
      contenders.push({ name, ...(await start(stack)) });
    }
  }
  const results = new ResultTable(scale.only);
  await measureRates(contenders, scale, results);
  if (hasBacklog) {
    remarks.push(
      `The backlog has ${whole(scale.backlog)} messages. The sends beside it go to another queue.`,
    );
    for (const broker of contenders) {
      await new BacklogRows(broker, scale, results).measure();
    }
  }
  const table = results.table(contenders.map(({ name }) => name));
  return { rows: [], findings: [], table, remarks, durability: contenders[0]!.durability! };
}
