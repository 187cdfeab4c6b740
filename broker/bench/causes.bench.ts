import { execFile } from 'node:child_process';
import { extname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { limits } from '../../proto/limits.ts';
import type { BrokerCause } from '../../tui/client/client.ts';
import { type BenchBroker, startBroker } from './bench-broker.ts';
import { createQueues } from './create-queues.ts';
import type { Answer, Finding, Question, Scale } from './question.ts';

const program = join(import.meta.dirname, '..', '..', 'tui', `main${extname(import.meta.filename)}`);
const atOnce = 100;

/** Leaves `count` messages in each queue waiting for a retry, all with one cause. */
async function failMessages({ client: { messages } }: BenchBroker, queues: readonly string[], count: number) {
  const fail = async (queue: string) => {
    await messages.send(Array.from({ length: count }, () => ({ queue, payload: 1 })));
    const received = await messages.receive(queue, { max: count });
    const nack = received.map(({ lease, id }) => ({ lease, error: `smtp 421 try later: ${id}`, delayMs: 3_600_000 }));
    await messages.settle(queue, { nack });
  };
  for (let start = 0; start < queues.length; start += atOnce)
    await Promise.all(queues.slice(start, start + atOnce).map(fail));
}

/** Times the whole command, with its start. The first run reads the errors, and later runs find them in a cache. */
async function timeCommand(node: BenchBroker, what: string, queues: number, scale: Scale): Promise<Finding[]> {
  await pause(2_000 * scale.seconds); // The node is still busy with checkpoints.
  const env = { CHASQUI_URL: node.url, CHASQUI_TOKEN: node.token, CHASQUI_CONFIG_DIR: join(node.folder, 'config') };
  const times: number[] = [];
  for (let round = 0; round <= scale.peerRounds; round++) {
    const since = performance.now();
    const { stdout } = await promisify(execFile)(process.execPath, [program, 'why', '--json'], { env });
    times.push(performance.now() - since);
    const causes: BrokerCause[] = JSON.parse(`[${stdout.trim().split('\n')}]`);
    const found = causes.reduce((sum, cause) => sum + cause.queues, 0);
    if (found !== queues) throw new Error(`chasqui why named ${found} queues instead of ${queues}.`);
  }
  const [first, ...later] = times;
  const median = later.sort((a, b) => a - b)[later.length >> 1]!;
  return [
    { what: `${what}: first run`, value: first!, unit: 'ms', atMost: 2_000 },
    { what: `${what}: median of later runs`, value: median, unit: 'ms', atMost: 2_000 },
  ];
}

async function answer(scale: Scale): Promise<Answer> {
  await using node = await startBroker(scale);
  const length = Math.min(10 * scale.queues, limits.queuesMax) - 1;
  const names = Array.from({ length }, (_, n) => `q-${String(n).padStart(6, '0')}`);
  scale.note(`creating ${length} queues`);
  await createQueues(node.client, names);
  const few = Math.min(120, scale.queues);
  await failMessages(node, names.slice(0, few), 12);
  const findings = await timeCommand(node, `${few} queues fail`, few, scale);
  await failMessages(node, names.slice(few, scale.queues), 1);
  findings.push(...(await timeCommand(node, `${scale.queues} queues fail`, scale.queues, scale)));
  for (let start = scale.queues; start < length; start += atOnce)
    await node.client.messages.send(names.slice(start, start + atOnce).map((queue) => ({ queue, payload: 1 })));
  findings.push(...(await timeCommand(node, 'all other queues also lack consumers', length, scale)));
  return { rows: [], findings, durability: node.durability };
}

export const causes: Question = {
  name: 'causes',
  asks: 'How long does chasqui why take with 100,000 queues?',
  answer,
};
