// The share of a node's CPU time that goes to measuring waits and run times. Two builds differ by
// more than that from run to run, so the measuring is timed alone, and set against the node's time
// for whole jobs.
import { PartitionTimings } from '../core/diagnosis/trends/group-timings.ts';
import { type BenchBroker, queue, startBroker } from './bench-broker.ts';
import type { Benchmark, Finding, Scale } from './harness/benchmark.ts';
import { readThreadTimes, sumTimes } from './harness/measure.ts';

const workers = Array.from({ length: 32 }, (_, n) => ({
  user: 'bench',
  consumer: 'bench',
  process: `web-${n}:4127`,
}));

/**
 * The node's CPU time for one message that is sent, received and acked in batches of a size, in µs.
 */
async function jobMicros(
  { client, processes }: BenchBroker,
  batch: number,
  scale: Scale,
): Promise<number> {
  const messages = Array.from({ length: batch }, () => ({ queue, payload: 1 }));
  const runFor = async (seconds: number) => {
    let count = 0;
    const until = performance.now() + 1_000 * seconds;
    const work = async () => {
      do {
        await client.messages.send(messages);
        const received = await client.messages.receive(queue, { max: batch });
        if (received.length > 0) {
          await client.messages.settle(queue, { ack: received.map(({ lease }) => lease) });
        }
        count += received.length;
      } while (performance.now() < until);
    };
    await Promise.all(workers.map(work));
    return count;
  };
  const nodeMicros = () => sumTimes(readThreadTimes([processes[0]!.pid]));
  await runFor(scale.seconds);
  const before = nodeMicros();
  const count = await runFor(scale.seconds);
  return (nodeMicros() - before) / count;
}

/**
 * The CPU time of a leader's timings for one such message, in µs. The workers take turns, which is
 * the costly case.
 */
function timingMicros(batch: number, count: number): number {
  const timings = new PartitionTimings();
  const before = process.cpuUsage();
  for (let now = 0; now < count / batch; now++) {
    const lease = { ...workers[now % workers.length]!, grantedAt: now };
    for (let n = 0; n < batch; n++) {
      timings.of(1)?.arrived(1, n > 0, now);
    }
    timings.of(1)?.recordContact(lease, now);
    const own = timings.leased(1, lease, 0, now);
    for (let n = 0; n < batch; n++) {
      own.started(1);
    }
    timings.of(1)?.recordContact(workers[(now + 1) % workers.length]!, now);
    for (let n = 0; n < batch; n++) {
      own.recordContact(lease, now);
      own.finished(lease, true, now + 1);
    }
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}

export const timings: Benchmark = {
  name: 'timings',
  asks: 'How much of the CPU time of a job does a node spend on measuring waits and run times?',
  async run(scale) {
    await using node = await startBroker(scale);
    const findings: Finding[] = [];
    for (const batch of [1, 100]) {
      const value =
        timingMicros(batch, 200_000 * scale.seconds) / (await jobMicros(node, batch, scale));
      findings.push({
        what: `timings : whole job, in batches of ${batch}`,
        value: 100 * value,
        unit: '%',
        atMost: 3,
      });
    }
    return { rows: [], findings, durability: node.durability };
  },
};
