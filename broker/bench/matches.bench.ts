import { setTimeout as sleep } from 'node:timers/promises';
import { limits } from '../../proto/limits.ts';
import { type BenchBroker, memoryOf, startBroker } from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { readThreadTimes, sumTimes } from './harness/measure.ts';

const search = 'json.project:88213';
const isMatch = (n: number) => n % 5 > 0;

/** Sends builds, of which four in five match. With `delayMs`, those are delayed. */
async function sendBuilds({ client }: BenchBroker, count: number, delayMs?: number): Promise<void> {
  await createQueues(client, ['builds']);
  for (let from = 0; from < count; from += limits.batchMessagesMax) {
    const numbers = Array.from(
      { length: Math.min(limits.batchMessagesMax, count - from) },
      (_, n) => from + n,
    );
    const builds = numbers.map((n) => {
      const payload = {
        project: isMatch(n) ? 88213 : n % 1_000,
        commit: n.toString(16).padStart(40, 'a'),
      };
      return { queue: 'builds', payload, ...(isMatch(n) && delayMs && { delayMs }) };
    });
    await client.messages.send(builds);
  }
}

/**
 * Times a command, which returns the number of messages that it has changed. That must be the
 * number of matches.
 */
async function timed(
  { processes }: BenchBroker,
  { backlog }: Scale,
  what: string,
  run: () => Promise<number>,
): Promise<Finding[]> {
  const node = processes[0]!;
  const cpuSeconds = () => sumTimes(readThreadTimes([node.pid])) / 1e6;
  await node.ask('timeTurns');
  const cpuBefore = cpuSeconds();
  const since = performance.now();
  const count = await run();
  const seconds = (performance.now() - since) / 1_000;
  if (count !== backlog - Math.ceil(backlog / 5)) {
    throw new Error(`${what} has changed ${count} messages`);
  }
  return [
    { what: `${what}: time`, value: seconds, unit: 's', atMost: 60 },
    { what: `${what}: CPU time of the node`, value: cpuSeconds() - cpuBefore, unit: 's' },
    {
      what: `${what}: longest turn`,
      value: Number(await node.ask('longestTurn')),
      unit: 'ms',
      atMost: 50,
    },
  ];
}

async function memoryOfDelayed(scale: Scale): Promise<number> {
  await using node = await startBroker(scale);
  await sendBuilds(node, scale.backlog, limits.postponeMsDefault);
  await sleep(2_000 * scale.seconds);
  return await memoryOf(node);
}

async function run(scale: Scale): Promise<BenchResult> {
  scale.logProgress(`sending ${scale.backlog} messages, twice`);
  const delayed = await memoryOfDelayed(scale);
  await using node = await startBroker(scale);
  await sendBuilds(node, scale.backlog);
  await sleep(2_000 * scale.seconds); // The node is still busy with checkpoints.
  const queue = node.client.queue('builds');
  const findings = await timed(node, scale, 'postpone, with its count', async () => {
    await queue.countMatches(search);
    return (await queue.postpone(search)).rule!.count;
  });
  findings.push(
    { what: 'memory with the matches delayed', value: delayed, unit: 'KB' },
    { what: 'memory with the matches postponed', value: await memoryOf(node), unit: 'KB' },
    ...(await timed(
      node,
      scale,
      'retry --postponed',
      async () => (await queue.retry({ postponed: true })).retried,
    )),
    ...(await timed(node, scale, 'delete --search', async () => {
      return (await queue.deleteMatches(await queue.countMatches(search))).deleted;
    })),
  );
  return { rows: [], findings, durability: node.durability };
}

export const matches: Benchmark = {
  name: 'matches',
  asks: 'How long do postpone, its undo and delete --search take with a million messages, of which 80 % match?',
  run,
};
