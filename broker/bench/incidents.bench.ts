import { setTimeout as sleep } from 'node:timers/promises';
import type { Incident } from '../../proto/shared/diagnosis/incidents/incident-types.ts';
import { type BenchBroker, startBroker } from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { readThreadTimes, sumTimes } from './harness/measure.ts';

const atOnce = 50;
const minuteMs = 60_000;
/** The measured time. The rate of the comparisons is steady in its second half. */
const minutes = 6;

async function forEach(queues: readonly string[], act: (queue: string) => Promise<unknown>) {
  for (let start = 0; start < queues.length; start += atOnce) {
    await Promise.all(queues.slice(start, start + atOnce).map(act));
  }
}

/** Gives each queue usual work, and then a flood of one project. No queue is late yet. */
async function flood({ client: { messages } }: BenchBroker, queues: readonly string[]) {
  const send = (queue: string, length: number, project?: string) =>
    messages.send(
      Array.from({ length }, (_, id) => ({ queue, payload: { id, project: project ?? `p${id}` } })),
    );
  const work = async (queue: string) => {
    await send(queue, 10);
    const received = await messages.receive(queue, { max: 10 });
    await messages.settle(queue, { ack: received.map(({ lease }) => lease) });
  };

  for (let round = 0; round < 4; round++) {
    await forEach(queues, work);
    await sleep(3_000);
  }
  await forEach(queues, (queue) => send(queue, 300, 'wonka'));
}

/** The CPU time of all threads of the node in a period without requests, in percent of a core. */
async function shareOfCore({ processes }: BenchBroker, ms: number): Promise<number> {
  const cpuMs = () => sumTimes(readThreadTimes([processes[0]!.pid])) / 1_000;
  const before = cpuMs();
  await sleep(ms);
  return (100 * (cpuMs() - before)) / ms;
}

/** Resolves with the time at which so many incidents are stored, or the measurement ends. */
async function untilRecorded({ client }: BenchBroker, count: number): Promise<number> {
  const endAt = Date.now() + minutes * minuteMs;
  while (Date.now() < endAt && (await client.incidents({ limit: 1 })).total < count) {
    await sleep(5_000);
  }
  return Date.now();
}

async function run(scale: Scale): Promise<BenchResult> {
  await using node = await startBroker(scale);
  const names = Array.from({ length: scale.queues }, (_, n) => `q-${n}`);
  const late = names.slice(0, scale.queues / 10);
  scale.logProgress(`creating ${names.length} queues, and flooding ${late.length} of them`);
  await createQueues(node.client, names);
  await forEach(late, (queue) => node.client.queues.update(queue, { lateAfterMs: 0 }));
  await flood(node, late);

  await sleep(minuteMs / 4); // The node is still busy with checkpoints.
  const idle = await shareOfCore(node, minuteMs / 2);

  const lateAt = Date.now();
  await forEach(late, (queue) => node.client.queues.update(queue, { lateAfterMs: 1_000 }));
  const recorded = untilRecorded(node, late.length);
  const shares: number[] = [];
  for (let minute = 1; minute <= minutes; minute++) {
    shares.push(await shareOfCore(node, minuteMs));
    scale.logProgress(`minute ${minute}: ${shares.at(-1)!.toFixed(1)} % of a core`);
  }

  const records: Incident[] = [];
  await forEach(late, async (queue) =>
    records.push(...(await node.client.queues.incidents(queue))),
  );
  const findings: Finding[] = [
    {
      what: `${names.length} queues, none late, soon after the floods`,
      value: idle,
      unit: '% of a core',
    },
    {
      what: `${late.length} of them late: the worst minute, above that`,
      value: Math.max(...shares) - idle,
      unit: '% of a core',
      atMost: 5,
    },
    { what: 'until all have a record', value: ((await recorded) - lateAt) / 1_000, unit: 's' },
    ...findingsOf(records, late.length, lateAt),
  ];
  return { rows: [], findings, durability: node.durability };
}

function findingsOf(records: readonly Incident[], queues: number, lateAt: number): Finding[] {
  const examined = records.filter(({ findings }) => findings);
  if (records.length < queues || examined.length === 0) {
    throw new Error(
      `${records.length} queues have a record, and ${examined.length} have findings.`,
    );
  }

  const measuredMs = Date.now() - lateAt;
  const lately = examined.filter(
    ({ examinedAt }) => Date.parse(examinedAt) > lateAt + measuredMs / 2,
  );
  const leftMs = ((queues - examined.length) * measuredMs) / 2 / lately.length;
  const bytes = (queues * JSON.stringify(examined).length) / examined.length;
  return [
    {
      what: 'until all have findings, at this rate',
      value: (measuredMs + leftMs) / 1_000,
      unit: 's',
    },
    { what: 'all records with their findings, as JSON', value: bytes / 1_000, unit: 'KB' },
  ];
}

export const incidents: Benchmark = {
  name: 'incidents',
  asks: 'What does the node spend on 1,000 queues that turn late together?',
  run,
};
