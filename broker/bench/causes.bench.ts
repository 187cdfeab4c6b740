import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { limits } from '../../proto/limits.ts';
import { sumOf } from '../../proto/sum.ts';
import type { BrokerCause } from '../../tui/client/client.ts';
import { type BenchBroker, startBroker } from './bench-broker.ts';
import { createQueues } from './create-queues.ts';
import { median, readThreadTimes, sumTimes } from './measure.ts';
import type { Answer, Finding, Question, Scale } from './question.ts';

const program = join(
  import.meta.dirname,
  '..',
  '..',
  'tui',
  `main${extname(import.meta.filename)}`,
);
const atOnce = 100;

/** Leaves `count` messages in each queue waiting for a retry, all with one cause. */
async function failMessages(
  { client: { messages } }: BenchBroker,
  queues: readonly string[],
  count: number,
) {
  const fail = async (queue: string) => {
    await messages.send(Array.from({ length: count }, () => ({ queue, payload: 1 })));
    const received = await messages.receive(queue, { max: count });
    const nack = received.map(({ lease, id }) => ({
      lease,
      error: `smtp 421 try later: ${id}`,
      delayMs: 3_600_000,
    }));
    await messages.settle(queue, { nack });
  };
  for (let start = 0; start < queues.length; start += atOnce) {
    await Promise.all(queues.slice(start, start + atOnce).map(fail));
  }
}

/**
 * Gives each queue a consumer that falls behind. Each gets a series of readings, as far as its
 * partition has room.
 */
async function fallBehind({ client }: BenchBroker, queues: readonly string[]): Promise<void> {
  const delay = async (queue: string) => {
    await client.messages.send([1, 2].map((payload) => ({ queue, payload })));
    const [first] = await client.messages.receive(queue, { max: 2, leaseMs: 3_600_000 });
    await client.messages.settle(queue, { ack: [first!.lease] });
  };
  for (let start = 0; start < queues.length; start += atOnce) {
    await Promise.all(queues.slice(start, start + atOnce).map(delay));
  }
}

/**
 * The CPU time of the node and of this process's ended children, in ms. A busy machine hardly
 * changes it.
 */
function cpuMs({ processes }: BenchBroker): number {
  const stat = readFileSync('/proc/self/stat', 'latin1');
  const [userTicks, systemTicks] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14);
  return (
    10 * (Number(userTicks) + Number(systemTicks)) +
    sumTimes(readThreadTimes([processes[0]!.pid])) / 1_000
  );
}

/**
 * Times the whole command, with its start. Fails unless it names this many queues. A queue may have
 * two causes.
 */
async function runCommand(
  node: BenchBroker,
  queues: number,
): Promise<{ ms: number; cpuMs: number }> {
  const env = {
    CHASQUI_URL: node.url,
    CHASQUI_TOKEN: node.token,
    CHASQUI_CONFIG_DIR: join(node.folder, 'config'),
  };
  const args = [program, 'why', '--json', '--timeout', '2m'];
  const cpuBefore = cpuMs(node);
  const since = performance.now();
  const { stdout } = await promisify(execFile)(process.execPath, args, { env });
  const times = { ms: performance.now() - since, cpuMs: cpuMs(node) - cpuBefore };
  const causes: BrokerCause[] = JSON.parse(`[${stdout.trim().split('\n')}]`);
  const found = sumOf(causes, (cause) => cause.queues);
  if (found < queues) {
    throw new Error(`chasqui why named ${found} queues instead of ${queues}.`);
  }
  return times;
}

/** Times several runs. The first reads the errors, and later runs find them in a cache. */
async function timeCommand(
  node: BenchBroker,
  what: string,
  queues: number,
  scale: Scale,
): Promise<Finding[]> {
  await pause(2_000 * scale.seconds); // The node is still busy with checkpoints.
  const first = await runCommand(node, queues);
  const later: (typeof first)[] = [];
  for (let round = 0; round < scale.peerRounds; round++) {
    later.push(await runCommand(node, queues));
  }
  const runs = { 'first run': first, 'median of later runs': median(later, ({ ms }) => ms) };
  return Object.entries(runs).flatMap(([run, times]) => [
    { what: `${what}: ${run}`, value: times.ms, unit: 'ms', atMost: 2_000 },
    { what: `${what}: ${run}, CPU of node and command`, value: times.cpuMs, unit: 'ms' },
  ]);
}

async function answer(scale: Scale): Promise<Answer> {
  await using node = await startBroker(scale);
  const length = Math.min(10 * scale.queues, limits.queuesMax) - 1;
  const names = Array.from({ length }, (_, n) => `q-${String(n).padStart(6, '0')}`);
  scale.note(`creating ${length} queues`);
  // `why` names a queue without consumers only once it is late.
  await createQueues(node.client, names, { lateAfterMs: 1 });
  const few = Math.min(120, scale.queues);
  await failMessages(node, names.slice(0, few), 12);
  const findings = await timeCommand(node, `${few} queues fail`, few, scale);
  await failMessages(node, names.slice(few, scale.queues), 1);
  findings.push(...(await timeCommand(node, `${scale.queues} queues fail`, scale.queues, scale)));
  for (let start = scale.queues; start < length; start += atOnce) {
    await node.client.messages.send(
      names.slice(start, start + atOnce).map((queue) => ({ queue, payload: 1 })),
    );
  }
  findings.push(
    ...(await timeCommand(node, 'all other queues also lack consumers', length, scale)),
  );
  await fallBehind(node, names.slice(scale.queues, 2 * scale.queues));
  findings.push(
    ...(await timeCommand(node, `${scale.queues} of these fall behind`, length, scale)),
  );
  return { rows: [], findings, durability: node.durability };
}

export const causes: Question = {
  name: 'causes',
  asks: 'How long does chasqui why take with 100,000 queues?',
  answer,
};
