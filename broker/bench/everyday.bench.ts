// The work that most users have, in short alternating rounds beside RabbitMQ.
import { setTimeout as sleep } from 'node:timers/promises';
import { clusterSettings, queue, startBroker, withBenchZooKeeper } from './bench-broker.ts';
import { besideDiagnosis } from './everyday/beside-diagnosis.ts';
import type { Case, Metric, Side } from './everyday/case.ts';
import { clusterCases, clusterSize } from './everyday/cluster-cases.ts';
import { singleNodeCases } from './everyday/single-node-cases.ts';
import type { Benchmark, BenchResult, Scale } from './harness/benchmark.ts';
import { Latency, median } from './harness/measure.ts';
import { short, whole } from './harness/report.ts';
import { keepSending } from './harness/traffic.ts';
import { loadStarter, nameOfCheckout } from './rivals/chasqui.ts';
import { findProgram } from './rivals/rival.ts';
import { chasqui, connectTo, rabbitMq } from './steady/contenders.ts';
import { payload, sendAtRate, withWorker } from './steady/load.ts';
import { usualRate } from './steady/rate-rows.ts';
import { type Entrant, singleNodes } from './steady.bench.ts';

const rival = 'RabbitMQ';

export const everyday: Benchmark = {
  name: 'everyday',
  asks: 'A steady rate, lone sends, large messages, bulk work nearby and an idle cluster, as ratios to RabbitMQ',
  async run(scale) {
    const isChosen = ({ title }: Case) => scale.only?.test(title) !== false;
    const ofOne = [...singleNodeCases, besideDiagnosis].filter(isChosen);
    const ofThree = clusterCases.filter(isChosen);

    const parts: Part[] = [];
    if (ofOne.length > 0) {
      parts.push(await compare(await singleNodes(scale), ofOne, scale));
    }
    if (ofThree.length > 0) {
      parts.push(await compareClusters(ofThree, scale));
    }

    const names = parts[0]?.names ?? [];
    const ratios = names.includes(rival)
      ? names.slice(0, -1).map((name) => `${name} : ${rival}`)
      : [];
    const table = [['', ...names, ...ratios, 'goal'], ...parts.flatMap(({ lines }) => lines)];
    const remarks = [
      'Each value and each ratio is the median of the rounds. Jobs have 1 KiB, and ZooKeeper is not counted.',
      ...(names.includes(rival) ? [] : [`${rival} needs rabbitmq-server in PATH.`]),
    ];
    return { rows: [], findings: [], table, remarks, durability: parts[0]?.durability ?? {} };
  },
};

/** The lines of the table for one set of brokers. */
interface Part extends Pick<BenchResult, 'durability'> {
  readonly names: readonly string[];
  readonly lines: readonly string[][];
}

function compareClusters(cases: readonly Case[], scale: Scale): Promise<Part> {
  return withBenchZooKeeper(async (ensemble) => {
    const entrants: Entrant[] = [];
    for (const directory of [undefined, ...(scale.against ?? [])]) {
      const starter = directory === undefined ? { startBroker } : await loadStarter(directory);
      const nodes = clusterSettings(ensemble, `c${entrants.length}n`);
      entrants.push({
        name: directory === undefined ? 'Chasqui' : nameOfCheckout(directory),
        start: chasqui(scale, (slowed) => starter.startBroker(slowed, nodes), directory),
      });
    }
    entrants.push({ name: rival, start: rabbitMq(clusterSize), program: 'rabbitmq-server' });
    return compare(entrants, cases, scale);
  });
}

/** Starts the installed brokers, and runs each case on them alternately. */
async function compare(
  entrants: readonly Entrant[],
  cases: readonly Case[],
  scale: Scale,
): Promise<Part> {
  await using stack = new AsyncDisposableStack();
  const sides: Side[] = [];
  for (const { name, start, program } of entrants) {
    if (program === undefined || findProgram(program) !== undefined) {
      scale.logProgress(`starting ${name}`);
      const broker = await start(stack);
      sides.push({ name, ...broker, calls: stack.use(await connectTo(broker.address, queue)) });
      await warmUp(sides.at(-1)!, scale);
    }
  }

  const lines: string[][] = [];
  for (const one of cases) {
    scale.logProgress(one.title);
    const rounds = await runAlternately(one, sides, scale);
    lines.push(...one.metrics.map((_, at) => lineOf(one, at, rounds)));
  }
  return { names: sides.map(({ name }) => name), lines, durability: sides[0]!.durability! };
}

/** Runs the rounds of a case, and returns each side's values for each round. */
async function runAlternately(one: Case, sides: readonly Side[], scale: Scale) {
  const { warmUpRounds = 0 } = one;
  const rounds = new Map(sides.map((side) => [side, [] as number[][]]));
  for (let round = 0; round < warmUpRounds + scale.peerRounds; round++) {
    // Every other round is reversed, because a broker that still tidies up slows down the next one.
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
      const values = await one.run(side, `${one.title}, ${side.name}`, scale);
      if (round >= warmUpRounds) {
        rounds.get(side)!.push(values);
      }
    }
  }
  return rounds;
}

/** Does enough jobs to fill Chasqui's history, and to compile the code for each kind of traffic. */
async function warmUp({ calls }: Side, { warmUp, seconds }: Scale): Promise<void> {
  await withWorker(calls, async (send) => {
    await keepSending(() => send(payload), { inFlight: 100, messages: 1.4 * warmUp });
    await keepSending(() => send(payload), { inFlight: 2, seconds });
    await sendAtRate(send, usualRate, sleep(2_000 * seconds), new Latency());
  });
}

/** Formats the metric with the index `at`: the brokers' values, their ratios and the goal. */
function lineOf(one: Case, at: number, rounds: ReadonlyMap<Side, readonly number[][]>): string[] {
  const metric = one.metrics[at]!;
  const series = [...rounds.values()].map((own) => own.flatMap((values) => values[at] ?? []));
  const theirs = [...rounds.keys()].at(-1)!.name === rival ? series.at(-1) : undefined;
  const ratios = (theirs === undefined ? [] : series.slice(0, -1)).map((own) =>
    theirs!.map((value, round) => own[round]! / value),
  );

  const cells = [...series, ...ratios].map((values) => medianText(values));
  return [`${one.title}: ${metric.name}`, ...cells, goalText(metric, ratios[0] ?? [])];
}

function medianText(values: readonly number[]): string {
  if (values.length === 0) {
    return '';
  }
  const value = median(values);
  return value < 100 ? short(value) : whole(value);
}

function goalText({ atLeast, atMost }: Metric, ratios: readonly number[]): string {
  if ((atLeast ?? atMost) === undefined || ratios.length === 0) {
    return '';
  }
  const ratio = median(ratios);
  const isMet = ratio >= (atLeast ?? ratio) && ratio <= (atMost ?? ratio);
  return `${atLeast === undefined ? `≤ ${atMost}` : `≥ ${atLeast}`}: ${isMet ? 'met' : 'missed'}`;
}
