// The cost of exhausted keys. Each key has had one job, and has another one waiting. Without the
// limit, those wait behind a delay instead. The measured jobs have keys of their own.
import { limits } from '../../../proto/limits.ts';
import type { QueueClient } from '../../../tui/client/client.ts';
import { memoryOf, startBroker } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { Latency, readThreadTimes, sumTimes } from '../harness/measure.ts';
import type { Feature } from './feature.ts';

const hourMs = 3_600_000;

async function sendToKeys(queue: QueueClient, prefix: string, count: number, delayMs = 0) {
  for (let from = 0; from < count; from += limits.batchMessagesMax) {
    const length = Math.min(limits.batchMessagesMax, count - from);
    const keys = Array.from({ length }, (_, n) => `${prefix}-${from + n}`);
    await queue.send(keys.map((key) => ({ key, payload: 1, delayMs })));
  }
}

/** Receives and acks in batches until no message is left. Returns the latency of the receives. */
async function workOff(queue: QueueClient, max: number): Promise<Latency> {
  const latency = new Latency();
  for (;;) {
    const since = performance.now();
    const messages = await queue.receiveBatch({ max });
    latency.add(since);
    if (messages.length === 0) {
      return latency;
    }
    await Promise.all(messages.map((message) => message.ack()));
  }
}

async function measureQueue(keys: number, scale: Scale, isLimited: boolean) {
  await using node = await startBroker(scale);
  const options = isLimited ? { ratePerKey: '1/h' } : ({ fairBy: 'key' } as const);
  await node.client.queues.create({ name: 'calls', ...options });
  const queue = node.client.queue('calls');
  const process = node.processes[0]!;
  const cpuMicros = () => sumTimes(readThreadTimes([process.pid]));

  await sendToKeys(queue, 'used', keys);
  const beforeFirst = cpuMicros();
  await workOff(queue, limits.receiveMax);
  const firstMicros = (cpuMicros() - beforeFirst) / keys;
  await sendToKeys(queue, 'used', keys, isLimited ? 0 : hourMs);
  const kilobytes = await memoryOf(node);

  const jobs = Math.ceil(scale.backlog / 500);
  await sendToKeys(queue, 'other', jobs);
  const beforeOthers = cpuMicros();
  const { p99Ms } = (await workOff(queue, 1)).percentiles();
  const otherMicros = (cpuMicros() - beforeOthers) / jobs;

  const stoppedAt = performance.now();
  await process.end('SIGTERM');
  await process.start();
  await queue.info();
  const values = {
    'the first job of a key, µs of CPU': firstMicros,
    'a job of another key, µs of CPU': otherMicros,
    'its receive, p99 ms': p99Ms!,
    'memory, MB': kilobytes / 1024,
    'a clean restart, ms': performance.now() - stoppedAt,
  };
  return { values: Object.entries(values), durability: node.durability };
}

export const ratePerKey: Feature = {
  name: 'rate-per-key',
  unit: 'exhausted keys',
  sizeAt: ({ backlog }) => backlog / 10,
  async measure(keys, scale) {
    const without = await measureQueue(keys, scale, false);
    const { values, durability } = await measureQueue(keys, scale, true);
    const comparisons = values.map(([what, value], at) => ({
      what,
      without: without.values[at]![1],
      with: value,
    }));
    return { comparisons, durability };
  },
};
