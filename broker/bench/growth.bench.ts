import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Chasqui } from '../../tui/client/client.ts';
import { type Operator, withOperator } from '../test/recovery/with-operator.ts';
import { atExit, inSync, logIn, openSession, withBenchZooKeeper } from './bench-broker.ts';
import {
  CheckedTraffic,
  payloadPrefix,
  queueCount,
  type TimedSend,
  topicPartitions,
} from './growth/checked-traffic.ts';
import { type Growth, growCluster, oldNodes, type Period } from './growth/grow-cluster.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { short, whole } from './harness/report.ts';

const backlogPayloadBytes = 16 * 1024;
const steadyPayloadBytes = 256;
const errorsShown = 5;

export const growth: Benchmark = {
  name: 'growth',
  asks: 'A cluster grows from three nodes to six, with a backlog and steady traffic (needs ZooKeeper)',
  run: (scale) => withOperator((operator) => foundAndMeasure(operator, scale), withBenchZooKeeper),
};

async function foundAndMeasure(operator: Operator, scale: Scale): Promise<BenchResult> {
  using _cleanUp = atExit(() => {
    void operator.stop(operator.names, 'SIGKILL');
    rmSync(operator.directory, { recursive: true, force: true, maxRetries: 3 });
  });
  const password = randomUUID();
  const passwordFile = join(operator.directory, 'admin.password');
  writeFileSync(passwordFile, password);
  await operator.start(oldNodes, '--admin-password-file', passwordFile);

  const nodes = oldNodes.map((name) => operator.node(name).address);
  await using client = (await openSession(nodes)).client;
  await using admin = (await logIn(nodes, { username: 'admin', password })).client;
  const result = await measure(operator, client, admin, scale);

  await scale.keepRunning?.(result, [
    ...operator.names.map(
      (name) => `${name}  ${operator.node(name).address}  ${operator.data(name)}`,
    ),
    `The user admin has the password ${password}`,
    `Options that name the cluster: ${operator.access.join(' ')}`,
    `Each payload begins with "${payloadPrefix}".`,
  ]);
  return result;
}

async function measure(
  operator: Operator,
  client: Chasqui,
  admin: Chasqui,
  scale: Scale,
): Promise<BenchResult> {
  const { backlogMegabytes, sendsPerSecond, seconds, logProgress } = scale;
  const { storage } = await inSync(admin);
  const backlog = new CheckedTraffic(client, 'backlog', backlogPayloadBytes);
  const steady = new CheckedTraffic(client, 'steady', steadyPayloadBytes);
  await backlog.create();
  await steady.create();

  logProgress(`sending a backlog of ${backlogMegabytes} MB`);
  await backlog.fill(backlogMegabytes * 1e6);

  const stop = new AbortController();
  const sending = steady.sendSteadily(sendsPerSecond, stop.signal);
  const consuming = steady.consume(sending);
  await sleep(seconds * 1_000);
  const grown = await growCluster(operator, admin, scale).finally(() => stop.abort());
  const { moves, deletions, disk } = grown;
  const sends = await sending;

  logProgress('receiving all messages');
  const lost = (await consuming) + (await backlog.consume());
  const failures = [...backlog.failures, ...steady.failures];
  return {
    rows: [],
    findings: [
      { what: 'time until the moves end', value: (moves.to - moves.from) / 1_000, unit: 's' },
      { what: "the machine's CPU use during the moves", value: grown.cpuPercent, unit: '%' },
      ...waits('before the growth', sends, { from: 0, to: moves.from }),
      ...waits('during the moves', sends, moves),
      ...waits('during the deletions', sends, deletions),
      ...waits('in the whole run', sends, { from: 0, to: Date.now() }),
    ],
    table: diskTable(disk),
    remarks: [
      `Failed sends: ${failures.length}. Failed acks: ${backlog.failedAcks + steady.failedAcks}. Lost messages: ${lost}.`,
      ...[...new Set(failures)].slice(0, errorsShown),
      `Backlog: ${whole(backlogMegabytes)} MB in random payloads of ${backlogPayloadBytes / 1024} KiB. Steady traffic: ${whole(sends.length)} sends, ${sendsPerSecond} per second.`,
      `Each has ${queueCount} queues and a topic with ${topicPartitions} partitions.`,
    ],
    durability: { store: storage.kind, ...storage.durability },
  };
}

/** Returns the p99 and the longest wait of the sends that were due in a period. */
function waits(when: string, sends: readonly TimedSend[], { from, to }: Period): Finding[] {
  const within = sends.filter(({ dueAt }) => dueAt >= from && dueAt <= to);
  const sorted = within.map(({ waitedMs }) => waitedMs).sort((a, b) => a - b);
  const quantile = (share: number) => sorted[Math.ceil(sorted.length * share) - 1] ?? Number.NaN;
  return [
    { what: `a send ${when}, p99`, value: quantile(0.99), unit: 'ms' },
    { what: `a send ${when}, longest wait`, value: quantile(1), unit: 'ms', atMost: 2_000 },
  ];
}

function diskTable({ before, moved, deleted }: Growth['disk']): string[][] {
  const rows = oldNodes.map((name, index) => {
    const sizes = [before, moved, deleted].map((bytes) => `${whole(bytes[index]! / 1e6)} MB`);
    return [name, ...sizes, short(deleted[index]! / before[index]!)];
  });
  const headings = [
    'disk use',
    'before',
    'after the moves',
    'after the deletions',
    'of before (aim ≤ 0.6)',
  ];
  return [headings, ...rows];
}
