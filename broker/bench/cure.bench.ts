import { setTimeout as sleep } from 'node:timers/promises';
import { limits } from '../../proto/limits.ts';
import { adviceOf } from '../../proto/shared/diagnosis/advice.ts';
import type { Chasqui, ReceivedMessage } from '../../tui/client/client.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { startCluster, withBenchZooKeeper } from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding } from './harness/benchmark.ts';

const jobMs = 10;
const slots = 8;
/** The flood takes the workers about a minute. */
const floodSize = 50_000;
const othersEveryMs = 20;
const calmMs = 45_000;
const floodedMs = 10_000;
/** The time in which the others that have waited behind the flood are done. */
const catchUpMs = 3_000;
const curedMs = 20_000;

interface Build {
  readonly project: number;
  readonly sentAt: number;
}

/** Sends the builds of many projects at a steady rate, until it is disposed of. */
function sendOthers(client: Chasqui, queue: string): Disposable {
  let sent = 0;
  const timer = setInterval(() => {
    sent += 1;
    const payload = { project: sent % 50, sentAt: performance.now() };
    // Only the end of the benchmark interrupts a send.
    client.messages.send([{ queue, payload }]).catch(() => {});
  }, othersEveryMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

async function sendFlood(client: Chasqui, queue: string): Promise<void> {
  for (let sent = 0; sent < floodSize; sent += limits.batchMessagesMax) {
    const payload = { project: 88213, sentAt: performance.now() };
    await client.messages.send(
      Array.from({ length: limits.batchMessagesMax }, () => ({ queue, payload })),
    );
  }
}

/** Waits until `why` offers to postpone, and returns the words of that command. */
function offerFor(client: Chasqui, name: string): Promise<readonly string[]> {
  const check = async () => {
    const verdict = await client.queues.why(name, { compare: true });
    const advice = verdict.map((one) => adviceOf(one, { noun: 'queue', name }, undefined, verdict));
    return advice.map(({ repair }) => repair?.command).find((words) => words?.[1] === 'postpone');
  };
  return waitUntil('why offers to postpone', check, { everyMs: 1_000, deadlineMs: 60_000 });
}

/** Floods a queue, follows the advice of `why`, and measures the time after it. */
async function cureFlood(client: Chasqui, name: string, prefetch: number) {
  await client.queues.create({ name, lateAfterMs: 5_000 });
  const queue = client.queue<Build>(name);

  let seen = { busyMs: 0, longestWaitMs: 0 };
  const build = async (message: ReceivedMessage<Build>) => {
    const payload = message.json();
    const since = performance.now();
    if (payload.project !== 88213) {
      seen.longestWaitMs = Math.max(seen.longestWaitMs, since - payload.sentAt);
    }
    await sleep(jobMs);
    seen.busyMs += performance.now() - since;
  };
  const worker = queue.work(build, { concurrency: slots, prefetch });
  using _others = sendOthers(client, name);

  const observe = async (ms: number) => {
    seen = { busyMs: 0, longestWaitMs: 0 };
    await sleep(ms);
    return { busy: (100 * seen.busyMs) / (slots * ms), longestWaitMs: seen.longestWaitMs };
  };

  await sleep(calmMs);
  await sendFlood(client, name);
  const flooded = await observe(floodedMs);

  const command = await offerFor(client, name);
  const search = command[command.indexOf('--search') + 1]!;
  await queue.postpone(search, { whenIdle: command.includes('--when-idle') });
  await sleep(catchUpMs);
  const cured = await observe(curedMs);
  await worker.stop();

  const what = `with a prefetch of ${prefetch}`;
  const findings: Finding[] = [
    {
      what: `${what}: longest wait of the others`,
      value: cured.longestWaitMs,
      unit: 'ms',
      atMost: 5_000,
    },
    { what: `${what}: workers busy before the rule`, value: flooded.busy, unit: '%' },
    { what: `${what}: workers busy with the rule`, value: cured.busy, unit: '%', atLeast: 90 },
  ];
  return { findings, remark: `The advice was: ${command.join(' ')}` };
}

export const cure: Benchmark = {
  name: 'cure',
  asks: 'After a flood of jobs of 10 ms, how long do the others wait with the advice of why, and how busy are the workers?',
  run: (scale): Promise<BenchResult> =>
    withBenchZooKeeper(async (ensemble) => {
      await using cluster = await startCluster(scale, ensemble, 'cure');
      const plain = await cureFlood(cluster.client, 'builds', 0);
      const prefetching = await cureFlood(cluster.client, 'prefetched', 2 * slots);

      const findings = [...plain.findings, ...prefetching.findings];
      const remarks = [plain.remark, prefetching.remark, 'Messages have about 45 bytes.'];
      return { rows: [], findings, remarks, durability: cluster.durability };
    }),
};
