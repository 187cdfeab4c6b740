// Runs the same jobs with and without a result, each on a node of its own.

import { type Chasqui, ChasquiError } from '../../../tui/client/client.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { type BenchBroker, memoryOf, queue, startBroker } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { Latency, measure, sumTimes, type WorkResult } from '../harness/measure.ts';
import { consumers, keepSending, max, textPayload } from '../harness/traffic.ts';
import type { Feature } from './feature.ts';

const result = { status: 'done', url: 'https://files.example/thumbnails/0123456789abcdef.jpg' };

/** The number of old jobs whose ends are read. They are spread evenly over all jobs. */
const readsMax = 500;
/** The reads stop after this time, because each one without a result searches the history. */
const readSeconds = 2;

/** Sends, receives and acks the jobs. The latency is that of an ack call. */
async function runJobs(client: Chasqui, jobs: number, hasResults: boolean, sampledIds: string[]) {
  const latency = new Latency();
  const sampleEvery = Math.ceil(jobs / readsMax);
  let unsent = jobs;
  let acked = 0;

  const receiveAndAck = async (count: number) => {
    const deliveries = await client.messages.receive(queue, { max: count, waitMs: 5_000 });
    const leases = deliveries.map(({ lease }) => lease);
    const request = hasResults
      ? { ackWithResult: leases.map((lease) => ({ lease, result })) }
      : { ack: leases };
    const since = performance.now();
    await client.messages.settle(queue, request);
    latency.add(since);
    sampledIds.push(...deliveries.filter(() => acked++ % sampleEvery === 0).map(({ id }) => id));
    return deliveries.length;
  };
  const runBatches = async () => {
    while (unsent > 0) {
      let open = Math.min(max, unsent);
      unsent -= open;
      await client
        .queue(queue)
        .send(Array.from({ length: open }, () => ({ payload: textPayload })));
      while (open > 0) {
        open -= await receiveAndAck(open);
      }
    }
  };
  await Promise.all(Array.from({ length: consumers }, runBatches));
  return { messages: jobs, latency: latency.percentiles() };
}

/** Reads the end of a job. Only a job without a result may have been forgotten. */
async function readEnd(client: Chasqui, id: string, hasResults: boolean): Promise<void> {
  try {
    await client.messages.ended(id);
  } catch (error) {
    if (hasResults || !(error instanceof ChasquiError && error.code === 'result_gone')) {
      throw error;
    }
  }
}

/** Restarts the node. Returns the time from its start to the response about an old job, in ms. */
async function timeRestart({ processes }: BenchBroker, readOldEnd: () => Promise<void>) {
  await processes[0]!.end('SIGTERM');
  const since = performance.now();
  await processes[0]!.start();
  await readOldEnd();
  return performance.now() - since;
}

/** Lets all results expire at once. The latency is that of single sends in the meantime. */
async function expireResults(client: Chasqui, jobs: number): Promise<WorkResult> {
  const latency = new Latency();
  const isEmpty = async () => {
    for (let sent = 0; sent < 20; sent++) {
      const since = performance.now();
      await client.queue(queue).send({ payload: textPayload });
      latency.add(since);
    }
    const { results } = await client.queues.previewUpdate(queue, { keepResultsMs: 1_000 });
    return results === undefined;
  };
  await client.queues.update(queue, { keepResultsMs: 1_001 });
  await waitUntil('all results have expired', isEmpty, { deadlineMs: 120_000 });
  return { messages: jobs, latency: latency.percentiles() };
}

async function measureJobs(jobs: number, scale: Scale, hasResults: boolean) {
  await using broker = await startBroker(scale, [{ logLevel: 'error' }]);
  const { client, durability } = broker;
  const title = `${jobs} jobs ${hasResults ? 'with' : 'without'} results`;
  scale.logProgress(title);
  await client.queues.update(queue, { keepResultsMs: 86_400_000 });
  await runJobs(client, Math.min(jobs, scale.warmUp), false, []);

  const ids: string[] = [];
  const memoryBefore = await memoryOf(broker);
  const work = await measure(broker, title, () => runJobs(client, jobs, hasResults, ids));
  const memory = (await memoryOf(broker)) - memoryBefore;
  const read = (index: number) => readEnd(client, ids[index]!, hasResults);
  const reads = await keepSending(read, {
    inFlight: 1,
    messages: ids.length,
    seconds: readSeconds,
  });
  const restartMs = await timeRestart(broker, () => read(0));
  const expiry = await measure(broker, `${title}, expiry`, () => expireResults(client, jobs));

  const values: Record<string, number> = {
    'jobs per second': work.perSecond,
    'node CPU, µs per job': sumTimes(work.nodeMicros),
    [`ack of ${max}, p99 ms`]: work.p99Ms!,
    'added memory, MB': memory / 1024,
    "read an old job's end, p50 ms": reads.latency.p50Ms!,
    "read an old job's end, p99 ms": reads.latency.p99Ms!,
    'restart, ms': restartMs,
    'expiry of all, ms': (1_000 * jobs) / expiry.perSecond,
    'send during the expiry, p99 ms': expiry.p99Ms!,
  };
  return { values, durability };
}

export const keptResults: Feature = {
  name: 'results',
  unit: 'jobs',
  sizeAt: ({ backlog }) => backlog,
  async measure(jobs, scale) {
    const plain = await measureJobs(jobs, scale, false);
    const { values, durability } = await measureJobs(jobs, scale, true);
    const comparisons = Object.entries(values).map(([what, value]) => ({
      what,
      without: plain.values[what]!,
      with: value,
    }));
    return { comparisons, durability };
  },
};
