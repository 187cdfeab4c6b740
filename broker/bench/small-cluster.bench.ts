import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sumOf } from '../../proto/shared/sum.ts';
import { type Chasqui, connect } from '../../tui/client/client.ts';
import type { NodeSettings } from '../main.ts';
import { slowly, waitUntil } from '../test/rig/wait-until.ts';
import {
  account,
  BenchProcess,
  clusterSettings,
  logIn,
  nodeSettings,
  queue,
  withBenchZooKeeper,
} from './bench-broker.ts';
import type { Benchmark, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { Latency, readThreadTimes, sumTimes } from './harness/measure.ts';
import { short, whole } from './harness/report.ts';
import { textPayload } from './harness/traffic.ts';
import { throttle } from './overload/throttle.ts';
import { loadStarter, nameOfCheckout } from './rivals/chasqui.ts';

const share = 0.1;
const perSecond = 10;
/** The time before the rest is measured, and the length of that measurement. */
const restMs = 20_000;
/** Each question costs a throttled node a noticeable part of its time. */
const rarely = { ...slowly, everyMs: 3_000 };

const titles = {
  formed: 'seconds until all replicas are in sync',
  firstElections: 'changes of leader until then',
  rest: '% of a core for each node at rest',
  elections: 'changes of leader after that',
  failed: 'failed sends',
  p50: 'p50 of a send, ms',
  p99: 'p99 of a send, ms',
};

type Stats = Partial<Record<keyof typeof titles, string>>;

export const smallCluster: Benchmark = {
  name: 'small-cluster',
  asks: 'Three nodes with a tenth of a core each, at 10 messages per second (needs ZooKeeper)',
  async run(scale) {
    const sides = [{ name: 'Chasqui', Process: BenchProcess, stats: {} as Stats }];
    for (const directory of scale.against ?? []) {
      const { BenchProcess: Process } = await loadStarter(directory);
      sides.push({ name: nameOfCheckout(directory), Process, stats: {} });
    }

    const remarks = [
      `One sender and one worker ran for ${scale.seconds} s, with this commit's SDK.`,
    ];
    await withBenchZooKeeper(async (ensemble) => {
      for (const [index, { name, Process, stats }] of sides.entries()) {
        scale.logProgress(`${name}: the cluster starts`);
        const settings = clusterSettings(ensemble, `small${index}n`);
        await measureCluster(Process, settings, scale, stats).catch((error: Error) =>
          remarks.push(`${name} did not finish: ${error.message}`),
        );
      }
    });

    const lines = Object.entries(titles).map(([key, title]) => [
      title,
      ...sides.map(({ stats }) => stats[key as keyof Stats] ?? 'unknown'),
    ]);
    const table = [['', ...sides.map(({ name }) => name)], ...lines];
    return { rows: [], findings: [], table, remarks, durability: { store: 'sqlite' } };
  },
};

/** Runs a throttled cluster. It fills `stats` step by step, because the cluster may collapse. */
async function measureCluster(
  Process: typeof BenchProcess,
  settings: readonly Partial<NodeSettings>[],
  { seconds, logProgress }: Scale,
  stats: Stats,
): Promise<void> {
  using data = mkdtempDisposableSync(join(tmpdir(), 'chasqui-'));
  await using stack = new AsyncDisposableStack();
  const nodes = settings.map((own) => new Process(nodeSettings(join(data.path, own.node!), own)));

  const since = performance.now();
  await Promise.all(nodes.map((node) => startThrottled(node, stack)));
  const urls = nodes.map(({ url }) => url);
  const client = stack.use(await waitUntil('a user is logged in', () => enter(urls), rarely));
  const isInSync = async () => (await client.cluster()).underReplicated === 0;
  await waitUntil('all replicas are in sync', isInSync, rarely);
  stats.formed = whole((performance.now() - since) / 1_000);

  const firstElections = await countElections(client);
  stats.firstElections = whole(firstElections);
  await createQueues(client, [queue]);
  stats.rest = short(await percentAtRest(nodes));

  logProgress(`sending for ${seconds} s`);
  Object.assign(stats, await sendSteadily(client, seconds));
  stats.elections = whole((await countElections(client)) - firstElections);
}

function startThrottled(node: BenchProcess, stack: AsyncDisposableStack): Promise<void> {
  const started = node.start();
  stack.defer(() => node.end('SIGKILL'));
  stack.use(throttle(node.pid, share));
  return started;
}

/** Registers the user, and connects as that user. It can be repeated after a timeout. */
async function enter(nodes: readonly string[]): Promise<Chasqui> {
  await using anonymous = await connect({ nodes });
  // An earlier attempt may have succeeded. The login shows that.
  await anonymous.users.register(account).catch(() => {});
  return (await logIn(nodes, account)).client;
}

/** The number of changes of leader in all partitions, since the cluster was created. */
async function countElections(client: Chasqui): Promise<number> {
  const { partitions } = await waitUntil('a node responds', () => client.cluster(), rarely);
  return sumOf(partitions, ({ leaderEpoch }) => leaderEpoch - 1);
}

async function percentAtRest(nodes: readonly BenchProcess[]): Promise<number> {
  const cpuMs = () => sumTimes(readThreadTimes(nodes.map(({ pid }) => pid))) / 1_000;
  await sleep(restMs);

  const before = cpuMs();
  await sleep(restMs);
  return (100 * (cpuMs() - before)) / (restMs * nodes.length);
}

/** Sends at a fixed rate beside a worker, however late the responses are. */
async function sendSteadily(client: Chasqui, seconds: number): Promise<Stats> {
  const jobs = client.queue(queue);
  const stop = new AbortController();
  const working = jobs.work(() => {}, { concurrency: 20, signal: stop.signal });
  // Its error is thrown below.
  working.catch(() => {});

  const latency = new Latency();
  const sends: Promise<unknown>[] = [];
  let failed = 0;
  const since = performance.now();
  while (sends.length < seconds * perSecond) {
    const dueAt = since + (sends.length * 1_000) / perSecond;
    await sleep(Math.max(0, dueAt - performance.now()));
    const sent = jobs.send({ payload: textPayload }).catch(() => failed++);
    sends.push(sent.then(() => latency.add(dueAt)));
  }

  await Promise.all(sends);
  stop.abort();
  await working;

  const { p50Ms, p99Ms } = latency.percentiles();
  return {
    failed: `${whole(failed)} of ${whole(sends.length)}`,
    p50: whole(p50Ms!),
    p99: whole(p99Ms!),
  };
}
