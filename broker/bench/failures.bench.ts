import { setTimeout as sleep } from 'node:timers/promises';
import { limits } from '../../proto/limits.ts';
import { type BenchBroker, startBroker } from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { readThreadTimes, sumTimes } from './harness/measure.ts';

interface Workload {
  readonly what: string;
  readonly deadLetters: number;
  /** The number of messages in one request. */
  readonly batch: number;
  /** The fields that give a payload its size. */
  readonly filler: object;
}

/** Every third payment succeeds. */
const currencyOf = (n: number): string => (n % 3 === 1 ? 'EUR' : 'JPY');

/** Sends payments, rejects those in yen and acks the others. */
async function failPayments(
  { client }: BenchBroker,
  queue: string,
  { deadLetters, batch, filler }: Workload,
) {
  const { messages } = client;
  for (let from = 0; from < 1.5 * deadLetters; from += batch) {
    const payloads = Array.from({ length: batch }, (_, n) => ({
      currency: currencyOf(from + n),
      ...filler,
    }));
    await messages.send(payloads.map((payload) => ({ queue, payload })));
    const received = await messages.receive(queue, { max: batch });
    const { JPY = [], EUR = [] } = Object.groupBy(received, (_, n) => currencyOf(from + n));
    const reject = JPY.map(({ lease, id }) => ({
      lease,
      reason: `the amount of ${id} is not valid`,
    }));
    await messages.settle(queue, { ack: EUR.map(({ lease }) => lease), reject });
  }
}

async function measure(scale: Scale, workload: Workload) {
  const { what } = workload;
  await using node = await startBroker(scale);
  scale.logProgress(`making ${what}`);
  await createQueues(node.client, ['payments']);
  await failPayments(node, 'payments', workload);
  await sleep(2_000 * scale.seconds); // The node is still busy with checkpoints.
  const times: number[] = [];
  const cpuTimes: number[] = [];
  const cpuMs = () => sumTimes(readThreadTimes([node.processes[0]!.pid])) / 1_000;
  const remarks = new Set<string>();
  await node.processes[0]!.ask('timeTurns');
  for (let round = 0; round < scale.peerRounds; round++) {
    const cpuBefore = cpuMs();
    const since = performance.now();
    const reasons = await node.client.queues.why('payments', { compare: true });
    times.push(performance.now() - since);
    cpuTimes.push(cpuMs() - cpuBefore);
    const cause = reasons.flatMap(({ causes = [] }) => causes)[0]!;
    remarks.add(`${cause.sentence} ${cause.shared[0]?.sentence ?? cause.note}`);
  }
  const longestTick = Number(await node.processes[0]!.ask('longestTurn'));
  const findings: Finding[] = [
    { what: `${what}: slowest call`, value: Math.max(...times), unit: 'ms', atMost: 1_000 },
    {
      what: `${what}: most CPU time of the node for a call`,
      value: Math.max(...cpuTimes),
      unit: 'ms',
    },
    { what: `${what}: longest turn`, value: longestTick, unit: 'ms', atMost: 50 },
  ];
  return { findings, remarks: [...remarks], durability: node.durability };
}

async function run(scale: Scale): Promise<BenchResult> {
  const item = { sku: 'a-1000', count: 2, note: 'x'.repeat(60) };
  const items = new Array(
    Math.floor((limits.payloadBytesMax - 100) / (JSON.stringify(item).length + 1)),
  ).fill(item);
  const small = await measure(scale, {
    what: `${scale.backlog} dead letters`,
    deadLetters: scale.backlog,
    batch: limits.batchMessagesMax,
    filler: { customer: { id: 4711, country: 'PE' }, items: [item] },
  });
  const large = await measure(scale, {
    what: 'payloads of 4 MiB',
    deadLetters: 8 * scale.peerRounds,
    batch: 1,
    filler: { items },
  });
  return {
    rows: [],
    findings: [...small.findings, ...large.findings],
    remarks: [...small.remarks, ...large.remarks],
    durability: small.durability,
  };
}

export const failures: Benchmark = {
  name: 'failures',
  asks: 'How long does queue why take with a million dead letters, and with large payloads?',
  run,
};
