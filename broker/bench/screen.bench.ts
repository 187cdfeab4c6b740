import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { limits } from '../../proto/limits.ts';
import { type BenchBroker, queue, startBroker } from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { cpuShare, readThreadTimes } from './harness/measure.ts';
import { escapeKey, homeText, openScreen } from './open-screen.ts';

type Screen = Awaited<ReturnType<typeof openScreen>>;

/** The first queue is selected. All failing queues have the same severity, so the name decides. */
const firstQueue = /▸[^\n]*q-000000/;
const queuesText = /▸[^\n]*q-000000[\s\S]*╭ q-000000/;

/**
 * One round of keys, each with the text that shows its result. Steps without a name only lead to
 * the next.
 */
const steps: readonly (readonly [name: string, keys: string, expected?: RegExp])[] = [
  ['j', 'j', / 2 of /],
  ['PgDn', '\x1b[6~', / \d\d of /],
  ['G', 'G', / ([\d,]{3,}) of \1 /],
  ['g', 'g', firstQueue],
  ['s', 's', /Sort by/],
  ['Enter on another order', 'j\r', /▸[^\n]*orders/],
  ['', 's', /Sort by/],
  ['Enter on another order', 'k\r', firstQueue],
  ['', '/', /is:dead/],
  ['a letter of a filter', 'o', /▸[^\n]*orders/],
  ['Esc from a filter', escapeKey, / of [\d,]{3,}/],
  ['', 'g', firstQueue],
  ['the colon key', ':', /Go to/],
  ['a name after the colon key', 'q-000042', /queue q-000042/],
  ['', escapeKey, /q quit/],
  ['0, to home', '0', /▸[^\n]*smtp 421[\s\S]*╭ Topics/],
  ['j and k on the incidents', 'j', /▸[^\n]*smtp 550/],
  ['j and k on the incidents', 'k', /▸[^\n]*smtp 421/],
  // Tab may change only the colours of two borders.
  ['Tab on home', '\t'],
  ['Tab on home', '\t'],
  ['1, to the queues', '1', queuesText],
];

async function keyFindings(
  screen: Screen,
  pids: readonly number[],
  rounds: number,
): Promise<Finding[]> {
  const samples: { name: string; ms: number; cpuMs: number }[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const [name, keys, expected] of steps) {
      await sleep(100);
      if (name !== '' && expected?.test(screen.shown())) {
        throw new Error(`The result of "${name}" shows before its key.`);
      }
      const before = readThreadTimes(pids).main;
      const ms = await screen.press(keys, expected);
      if (name !== '') {
        samples.push({ name, ms, cpuMs: (readThreadTimes(pids).main - before) / 1000 });
      }
    }
  }
  const p95 = (values: number[]) =>
    values.sort((a, b) => a - b)[Math.ceil(0.95 * values.length) - 1]!;
  return [['all keys', samples] as const, ...Map.groupBy(samples, ({ name }) => name)].flatMap(
    ([name, own]): Finding[] => [
      { what: `${name}: p95`, value: p95(own.map(({ ms }) => ms)), unit: 'ms', atMost: 60 },
      {
        what: `${name}: p95 of the CPU of screen and node`,
        value: p95(own.map(({ cpuMs }) => cpuMs)),
        unit: 'ms',
      },
    ],
  );
}

/** Sends and acks 1,000 messages a second. */
async function runTraffic({ client: { messages } }: BenchBroker, seconds: number): Promise<void> {
  const since = performance.now();
  for (let sent = 0; sent < seconds * 1_000; sent += 100) {
    await messages.send(
      Array.from({ length: 100 }, (_, n) => ({
        queue,
        payload: { order: sent + n, customer: 'Ada' },
      })),
    );
    await sleep(Math.max(0, since + sent + 100 - performance.now()));
    await messages.settle(queue, {
      ack: (await messages.receive(queue, { max: 100 })).map(({ lease }) => lease),
    });
  }
}

async function idleFindings(screen: Screen, seconds: number): Promise<Finding[]> {
  const findings: Finding[] = [];
  const views = [
    ['queues', '1', queuesText],
    ['home', '0', homeText],
  ] as const;
  for (const [name, keys, expected] of views) {
    await screen.press(keys, expected);
    await sleep(1_000 * seconds);
    const value = await cpuShare(screen.pid, () => sleep(5_000 * seconds));
    findings.push({ what: `${name} while nothing changes`, value, unit: '% of a core', atMost: 3 });
  }
  return findings;
}

async function loadFindings(
  screen: Screen,
  node: BenchBroker,
  seconds: number,
): Promise<Finding[]> {
  const memory = () => Number(readFileSync(`/proc/${screen.pid}/statm`, 'latin1').split(' ')[1]);
  const findings: Finding[] = [];
  const views = [
    ['home', '0', homeText],
    ['map in motion', 'F', /^(?![\s\S]*╭ Topics)[\s\S]*╭ Flow/],
    ['queues', ':queue orders\r', /▸[^\n]*orders[\s\S]*╭ orders/],
    ['the feed', 'f', /Live feed of/],
  ] as const;
  for (const [name, keys, expected] of views) {
    await screen.press(keys, expected);
    await runTraffic(node, seconds);
    const before = memory();
    const value = await cpuShare(screen.pid, () => runTraffic(node, 3 * seconds));
    findings.push(
      { what: `${name}, 1,000 messages a second`, value, unit: '% of a core', atMost: 20 },
      { what: `${name}: memory after ${3 * seconds} s`, value: memory() / before, unit: '×' },
    );
  }
  return findings;
}

/** Fails one message in each of these queues. Every tenth has another error. */
async function failQueues({ client }: BenchBroker, names: readonly string[]): Promise<void> {
  const fail = async (name: string, index: number): Promise<void> => {
    await client.queue(name).send({ payload: { to: 'ada@example.test' } });
    const [message] = await client.queue(name).receiveBatch({ max: 1 });
    await message!.nack({
      error: index % 10 === 0 ? 'smtp 550 no such user' : 'smtp 421 try later',
      delayMs: 3_600_000,
    });
  };
  for (let from = 0; from < names.length; from += 50) {
    await Promise.all(names.slice(from, from + 50).map(fail));
  }
}

async function run(scale: Scale): Promise<BenchResult> {
  await using node = await startBroker(scale);
  const count = Math.min(10 * scale.queues, limits.queuesMax) - 1;
  scale.logProgress(`creating ${count} queues`);
  const names = Array.from({ length: count }, (_, n) => `q-${String(n).padStart(6, '0')}`);
  await createQueues(node.client, names);
  await failQueues(node, names.slice(0, Math.max(100, Math.ceil(count / 100))));
  // The node is still busy with the checkpoints of the new queues.
  await sleep(4_000 * scale.seconds);
  using screen = await openScreen(node, 'queues');
  await screen.press('', firstQueue);
  scale.logProgress('measuring');
  const keys = await keyFindings(screen, [screen.pid, node.processes[0]!.pid], 7 * scale.rounds);
  const idle = await idleFindings(screen, scale.seconds);
  return {
    rows: [],
    findings: [...keys, ...idle, ...(await loadFindings(screen, node, scale.seconds))],
    durability: node.durability,
  };
}

export const screen: Benchmark = {
  name: 'screen',
  asks: 'How soon the screen shows the result of a key among 100,000 queues, of which 1,000 fail, and its CPU at rest and under traffic',
  run,
};
