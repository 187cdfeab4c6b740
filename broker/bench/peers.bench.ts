import {
  type BenchBroker,
  clusterSettings,
  startBroker,
  startCluster,
  withBenchZooKeeper,
} from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding, Row, Scale } from './harness/benchmark.ts';
import { type Measured, median } from './harness/measure.ts';
import { bullMq, bullMqOnPostgres } from './rivals/bull-mq.ts';
import { chasquiCalls, otherCheckout } from './rivals/chasqui.ts';
import { type Calls, findProgram, type Rival, type Send, startRival } from './rivals/rival.ts';
import { mosquitto, rabbitMq, redis } from './rivals/rivals.ts';
import {
  firstSends,
  producerCount,
  type Side,
  type Workload,
  workloads,
} from './rivals/workloads.ts';

export const peers: Benchmark = {
  name: 'peers',
  asks: 'The same work on Chasqui, BullMQ, RabbitMQ, Redis and Mosquitto, in turns',
  async run(scale) {
    await using node = await startBroker(scale);
    const checkouts = (scale.against ?? []).map((directory) => otherCheckout(directory, scale));
    return await compare(
      node,
      [...checkouts, bullMq, bullMqOnPostgres, rabbitMq(1), redis, mosquitto],
      scale,
    );
  },
};

export const clusterPeers: Benchmark = {
  name: 'peers',
  asks: 'The same work on three nodes of Chasqui and three of RabbitMQ, in turns',
  run: (scale) =>
    withBenchZooKeeper(async (ensemble) => {
      await using cluster = await startCluster(scale, ensemble, 'three');
      const checkouts = (scale.against ?? []).map((directory, index) =>
        otherCheckout(directory, scale, clusterSettings(ensemble, `other${index}x`)),
      );
      const { findings, ...result } = await compare(cluster, [...checkouts, rabbitMq(3)], scale);
      return { ...result, findings: findings.map(({ atLeast: _, ...finding }) => finding) };
    }),
};

/**
 * Measures Chasqui and the installed rivals alternately. Rows and ratios are the medians of the
 * rounds.
 */
async function compare(
  chasqui: BenchBroker,
  rivals: readonly Rival[],
  scale: Scale,
): Promise<BenchResult> {
  await using stack = new AsyncDisposableStack();
  const isChosen = (name: string) => scale.only?.test(name) !== false;
  const sides = new Map<string, Side>();
  /** The rows of each round, by work and broker. */
  const rounds = new Map(
    [firstSends, ...workloads].map((work) => [work, new Map<string, Row[]>()]),
  );
  const run = async (work: Workload, name: string, side: Side, counts = true) => {
    const title = `${work.title}, ${name}`;
    if ((work.needs && side[work.needs] === undefined) || !isChosen(title)) {
      return;
    }
    const row = await work.run(side, title, scale.seconds);
    if (counts) {
      rounds.get(work)!.set(name, [...(rounds.get(work)!.get(name) ?? []), row]);
    }
  };
  const add = async (name: string, calls: Calls, { processes, profileFolder }: Measured) => {
    const side = { ...calls, processes, profileFolder, producers: [] as Send[] };
    await run(firstSends, name, side);
    while (calls.openProducer && side.producers.length < producerCount) {
      side.producers.push(await calls.openProducer());
    }
    sides.set(name, side);
  };
  await add('Chasqui', chasquiCalls(chasqui, stack), chasqui);
  const remarks: string[] = [];
  for (const rival of rivals.filter(({ name }) =>
    workloads.some(({ title }) => isChosen(`${title}, ${name}`)),
  )) {
    if (findProgram(rival.program) === undefined) {
      remarks.push(`${rival.name} is not installed. On Debian: apt-get install ${rival.package}`);
      continue;
    }
    scale.logProgress(`starting ${rival.name}`);
    const started = stack.use(await startRival(rival));
    await add(rival.name, started, started);
    remarks.push(`${rival.name} confirms a message that is ${rival.confirms}.`);
  }
  for (let round = 0; round <= scale.peerRounds; round++) {
    scale.logProgress(round === 0 ? 'warming up' : `round ${round} of ${scale.peerRounds}`);
    // Every other round is reversed, because a broker that still tidies up slows down the next one.
    const order = round % 2 === 0 ? [...sides].reverse() : [...sides];
    for (const work of workloads) {
      for (const [name, side] of order) {
        await run(work, name, side, round > 0);
      }
    }
  }
  const rows = [...rounds].flatMap(([work, bySide]) =>
    [...bySide.values()].map((own) => median(own, (row) => speedOf(row, work))),
  );
  const findings = [...rounds].flatMap(([work, bySide]) => ratiosOf(work, bySide));
  return { rows, findings, remarks, durability: chasqui.durability };
}

const speedOf = (row: Row, { isTimed }: Workload): number =>
  isTimed ? 1 / row.p50Ms! : row.perSecond;

function ratiosOf(work: Workload, bySide: ReadonlyMap<string, readonly Row[]>): Finding[] {
  const ours = bySide.get('Chasqui');
  return [...bySide].slice(ours ? 1 : bySide.size).map(([name, theirs]) => {
    const value = median(
      ours!.map((row, round) => speedOf(row, work) / speedOf(theirs[round]!, work)),
    );
    const atLeast = work.aims[name];
    return {
      what: `${work.title}, Chasqui's speed : ${name}'s`,
      value,
      unit: '×',
      ...(atLeast && { atLeast }),
    };
  });
}
