import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { join } from 'node:path';
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { Row, ThreadTimes } from './benchmark.ts';

/** The result of a measured piece of work. */
export interface WorkResult {
  readonly messages: number;
  readonly latency?: Percentiles | undefined;
}

type Percentiles = Pick<Row, 'p50Ms' | 'p99Ms'>;

/** Latencies in constant memory, to three digits. */
export class Latency {
  readonly #histogram: RecordableHistogram = createHistogram({
    lowest: 1,
    highest: 60_000_000,
    figures: 3,
  });

  /** Records the time elapsed since the `performance.now()` value `since`. */
  add(since: number): void {
    this.#histogram.record(Math.max(1, Math.round((performance.now() - since) * 1000)));
  }

  percentiles(): Percentiles {
    const ms = (percent: number) => this.#histogram.percentile(percent) / 1000;
    return { p50Ms: ms(50), p99Ms: ms(99) };
  }
}

/** The nodes whose CPU time is measured together. */
export interface Measured {
  readonly processes: readonly {
    pid: number;
    name: string;
    ask(request: 'startProfile' | 'stopProfile'): Promise<string>;
  }[];
  readonly profileFolder: string | undefined;
}

/**
 * Runs `body` and measures its speed and cost. This process counts as the client. With a profile
 * directory it also writes CPU profiles, which makes the results worse.
 */
export async function measure(
  nodes: Measured,
  work: string,
  body: () => Promise<WorkResult>,
): Promise<Row> {
  const { processes, profileFolder: directory } = nodes;
  if (directory === undefined) {
    return row(nodes, work, body);
  }
  const stopProfile = await startProfile();
  await Promise.all(processes.map((node) => node.ask('startProfile')));
  const measured = await row(nodes, work, body);
  const profiles = new Map([['client', await stopProfile()]]);
  for (const node of processes) {
    profiles.set(node.name, await node.ask('stopProfile'));
  }
  mkdirSync(directory, { recursive: true });
  for (const [side, profile] of profiles) {
    writeFileSync(join(directory, `${work.replaceAll(/\W+/g, '-')}.${side}.cpuprofile`), profile);
  }
  return measured;
}

async function row(
  { processes }: Measured,
  work: string,
  body: () => Promise<WorkResult>,
): Promise<Row> {
  const pids = processes.map(({ pid }) => pid);
  const before = { nodes: readServerTimes(pids), client: readThreadTimes([process.pid]) };
  const since = performance.now();
  const { messages, latency } = await body();
  const seconds = (performance.now() - since) / 1000;
  const after = { nodes: readServerTimes(pids), client: readThreadTimes([process.pid]) };
  const micros = (thread: keyof ThreadTimes) =>
    (after.nodes[thread] - before.nodes[thread]) / messages;
  return {
    work,
    perSecond: messages / seconds,
    ...latency,
    clientMicros: (sumTimes(after.client) - sumTimes(before.client)) / messages,
    nodeMicros: { main: micros('main'), writer: micros('writer'), others: micros('others') },
  };
}

/**
 * Starts profiling the main thread. The returned function stops it and gives the text of a
 * `.cpuprofile` file.
 */
export async function startProfile(): Promise<() => Promise<string>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.start');
  return async () => {
    const { profile } = await session.post('Profiler.stop');
    session.disconnect();
    return JSON.stringify(profile);
  };
}

export function median<T>(values: readonly T[], by: (value: T) => number = Number): T {
  return values.toSorted((a, b) => by(a) - by(b))[values.length >> 1]!;
}

/** Reads the CPU time of processes from `/proc`, which costs them nothing. */
export function readThreadTimes(pids: readonly number[]): ThreadTimes {
  const times = { main: 0, writer: 0, others: 0 };
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      // The first number in `schedstat` is the CPU time in ns.
      times[roleOf(pid, thread)] +=
        Number.parseFloat(readQuietly(`/proc/${pid}/task/${thread}/schedstat`)) / 1000;
    }
  }
  return times;
}

/** Measures a process's share of a core during `work`, in percent. */
export async function cpuShare(pid: number, work: () => Promise<unknown>): Promise<number> {
  const cpuMs = () => sumTimes(readThreadTimes([pid])) / 1000;
  const before = { cpuMs: cpuMs(), at: performance.now() };
  await work();
  return (100 * (cpuMs() - before.cpuMs)) / (performance.now() - before.at);
}

/**
 * Reads the CPU time of servers. Their child processes count as `others`: PostgreSQL has one for
 * each connection.
 */
function readServerTimes(pids: readonly number[]): ThreadTimes {
  const times = readThreadTimes(pids);
  return {
    ...times,
    others: times.others + sumOf(pids, readChildrenMicros),
  };
}

function readChildrenMicros(pid: number): number {
  const children = readQuietly(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? [];
  const running = children.map(
    (child) => Number.parseFloat(readQuietly(`/proc/${child}/schedstat`)) / 1000,
  );
  // The fields 16 and 17 of `stat` have the time of the children that have ended, in ticks of 10
  // ms.
  const fields = readQuietly(`/proc/${pid}/stat`)
    .replace(/^.*\) /, '')
    .split(' ');
  const ended = fields.slice(13, 15).map((ticks) => Number(ticks) * 10_000);
  return sumOf([...running, ...ended]);
}

/** Reads the resident memory of a process. */
export function readKilobytes(pid: number): number {
  return Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]);
}

export function sumTimes({ main, writer, others }: ThreadTimes): number {
  return main + writer + others;
}

function roleOf(pid: number, thread: string): keyof ThreadTimes {
  if (Number(thread) === pid) {
    return 'main';
  }
  return readQuietly(`/proc/${pid}/task/${thread}/comm`).startsWith('sqlite-writer')
    ? 'writer'
    : 'others';
}

/**
 * Reads a file of a thread that may have ended meanwhile. The little time that it used is then
 * lost.
 */
function readQuietly(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '0';
  }
}

/**
 * Times the ticks of the event loop in CPU time, which other programs do not change. The result
 * returns the longest, in ms.
 */
export function timeTicks(): () => number {
  let last = process.threadCpuUsage();
  let longestMicros = 0;
  const timer = setInterval(() => {
    const { user, system } = process.threadCpuUsage(last);
    longestMicros = Math.max(longestMicros, user + system);
    last = process.threadCpuUsage();
  }, 1);
  return () => {
    clearInterval(timer);
    return longestMicros / 1_000;
  };
}
