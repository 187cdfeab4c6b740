import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Pool } from 'undici';
import { clusterPaths, queuePaths } from '../../proto/http/paths.ts';
import { makeDevCertificates } from '../admin/dev-certificates.ts';
import type { NodeSettings } from '../main.ts';
import { type BenchBroker, nodeSettings, openSession, queue, startBroker } from './bench-broker.ts';
import type { Benchmark, BenchResult, Finding, Row, Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { measure, median, sumTimes, type WorkResult } from './harness/measure.ts';
import { textPayload } from './harness/traffic.ts';

const many = 500;
const single = 10;
/** A rate limit so high that calls are counted but never refused. */
const rateLimit = 1_000_000;
const slicesPerSecond = 50;

/** One connection to a node with or without TLS or a rate limit. */
interface Guarded {
  readonly name: string;
  readonly call: (path: string, body: string) => Promise<unknown>;
}

type Work = (guarded: Guarded) => Promise<WorkResult>;

const sendOne = JSON.stringify({ messages: [{ payload: textPayload }] });
const sendMany = JSON.stringify({
  messages: Array.from({ length: many }, () => ({ payload: textPayload })),
});
const receiveMany = JSON.stringify({ max: many, waitMs: 0 });

const works: Readonly<Record<string, Work>> = {
  'one message a call': async ({ call }) => {
    for (let sent = 0; sent < single; sent++) {
      await call(queuePaths.messages(queue), sendOne);
    }
    return { messages: single };
  },
  'send, receive and ack 500 a call': async ({ call }) => {
    await call(queuePaths.messages(queue), sendMany);
    const { messages } = (await call(queuePaths.receive(queue), receiveMany)) as {
      messages: { lease: string }[];
    };
    await call(
      queuePaths.settle(queue),
      JSON.stringify({ ack: messages.map(({ lease }) => lease) }),
    );
    return { messages: messages.length };
  },
};

/**
 * All nodes run in one process, so they share compiled code and garbage collection. They alternate
 * in short time slices, and each slice is compared with that of the plain node, so other load
 * affects both. A second plain node shows the precision of the measurement.
 */
async function run(scale: Scale): Promise<BenchResult> {
  await using node = await startBroker({ ...scale, profileFolder: undefined });
  const kinds = await startKinds(node);
  const slices = Math.ceil(slicesPerSecond * scale.seconds * scale.rounds);
  const findings: Finding[] = [];
  const rows: Row[] = [];
  for (const what of Object.keys(works)) {
    scale.logProgress(what);
    const measured = await runAlternately(node, kinds, what, slices);
    rows.push(...measured.map((each) => median(each, cpuOf)));
    findings.push(...compared(kinds, measured, what));
  }
  const read = await measure(node, 'the metrics are read', () => readMetrics(node.url, slices));
  // Converts µs per read to % of a core at one read per second.
  findings.push({
    what: 'a monitor that reads the metrics every second',
    value: cpuOf(read) / 10_000,
    unit: '% of a core',
  });
  return { rows, findings, durability: node.durability };
}

async function startKinds(node: BenchBroker): Promise<readonly Guarded[]> {
  const { folder } = node;
  const made = makeDevCertificates({
    directory: folder,
    nodes: ['bench'],
    hosts: ['127.0.0.1'],
    now: Date.now(),
  });
  const tls = { ...made.nodes.get('bench')!, ca: made.ca };
  const others: Readonly<Record<string, Partial<NodeSettings>>> = {
    'the same again': {},
    'a limit for each user': { rateLimit },
    TLS: { tls, listen: ['https://127.0.0.1:0'] },
  };
  const kinds = [connected(node, 'in the clear', node.url, node.token)];
  for (const [name, options] of Object.entries(others)) {
    const ca = options.tls && readFileSync(made.ca, 'utf8');
    const url = await node.processes[0]!.ask(
      'startBeside',
      nodeSettings(join(folder, name), options),
    );
    const { client, token } = await openSession([url], ca);
    await createQueues(client, [queue]);
    await client.close();
    kinds.push(connected(node, name, url, token, ca));
  }
  return kinds;
}

function connected(
  node: BenchBroker,
  name: string,
  url: string,
  token: string,
  ca?: string,
): Guarded {
  const pool = new Pool(url, { connections: 1, connect: ca === undefined ? {} : { ca } });
  node.defer(() => pool.close());
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const call = async (path: string, body: string) => {
    const response = await pool.request({ method: 'POST', path, headers, body });
    if (response.statusCode >= 300) {
      throw new Error(`${path}: ${response.statusCode} ${await response.body.text()}`);
    }
    return response.body.json();
  };
  return { name, call };
}

/**
 * Measures each node slice by slice, in alternating order. An extra tenth of the slices warms up
 * first.
 */
async function runAlternately(
  node: BenchBroker,
  kinds: readonly Guarded[],
  what: string,
  slices: number,
): Promise<Row[][]> {
  const rows = kinds.map((): Row[] => []);
  for (let slice = -Math.ceil(slices / 10); slice < slices; slice++) {
    const order = [...kinds.entries()];
    for (const [index, kind] of slice % 2 === 0 ? order : order.reverse()) {
      const row = await measure(node, `${kind.name}: ${what}`, () => works[what]!(kind));
      if (slice >= 0) {
        rows[index]!.push(row);
      }
    }
  }
  return rows;
}

/**
 * Compares the CPU time of the main thread only. Storage does the same work for all nodes and would
 * add noise.
 */
function compared(
  kinds: readonly Guarded[],
  [plain, ...others]: readonly Row[][],
  what: string,
): Finding[] {
  const whole = sumTimes(median(plain!, cpuOf).nodeMicros);
  return others.map((rows, index) => {
    const { name } = kinds[index + 1]!;
    const more = rows.map(
      ({ nodeMicros }, slice) => nodeMicros.main - plain![slice]!.nodeMicros.main,
    );
    const value = 1 + median(more) / whole;
    const finding = {
      what: `${name}, ${what}: the node's CPU, with : without`,
      value,
      unit: '×',
    } as const;
    // Only the rate limit has a target. Encryption may cost CPU.
    return name.startsWith('a limit') ? { ...finding, atMost: 1.05 } : finding;
  });
}

async function readMetrics(url: string, times: number): Promise<WorkResult> {
  const pool = new Pool(url, { connections: 1 });
  for (let read = 0; read < times; read++) {
    const { body } = await pool.request({ method: 'GET', path: clusterPaths.metrics });
    await body.dump();
  }
  await pool.close();
  return { messages: times };
}

/** The node's CPU time per message, in µs. */
const cpuOf = ({ nodeMicros }: Row) => sumTimes(nodeMicros);

export const guards: Benchmark = {
  name: 'guards',
  asks: 'The cost of TLS, of a rate limit and of reading the metrics',
  run,
};
