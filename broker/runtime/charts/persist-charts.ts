import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { NodeRuntime } from '../node-runtime.ts';
import type { QueryResults } from '../queries/partition-query-types.ts';
import { chartCopyQuery } from '../queries/piggybacked-queries.ts';
import { type Clock, sleepOn, withinTime } from '../time/clock.ts';
import {
  ChartedPartitionState,
  decodeCharts,
  encodeCharts,
  type PartitionCharts,
} from './partition-charts.ts';
import { dropOlderHalf, seriesBytes } from './time-series.ts';

const trimMs = 10_000;
/** The most memory for the chart data of all replicas on a node. */
const bytesMax = 48_000_000;
/**
 * A replica asks its leader for the chart data so often, with delays and timeouts of so many ms.
 */
const asking = { times: 120, delayMs: 250, timeoutMs: 5_000 };

/**
 * Keeps the chart data of a node's replicas across restarts. `close` saves it in the data
 * directory. After a crash or a snapshot, a replica in a cluster fetches its leader's. The node
 * works without either, and shows a gap.
 */
export async function persistCharts(runtime: NodeRuntime, clock: Clock, data: string) {
  const file = join(data, 'history.bin');
  const saved = await readFile(file)
    .then((bytes) => new Map<string, Uint8Array>(deserialize(bytes)))
    .catch(() => new Map<string, Uint8Array>());
  // A node of a cluster may load a replica before its catalog.
  const clusterId = () => (runtime.membership.clusterIdentity ?? runtime.cluster)?.id;
  const states = new Map<string, ChartedPartitionState>();
  const closed = new AbortController();
  const allCharts = () => Array.from(states.values(), ({ charts }) => charts);
  const keyOf = (partition: number) => `${clusterId()} ${partition}`;

  /** Drops the chart data of the replicas that have moved away. */
  const dropRetired = () => {
    const hosted = new Set(runtime.queueRunners.map(({ partition }) => keyOf(partition)));
    for (const key of [...states.keys(), ...saved.keys()].filter((one) => !hosted.has(one))) {
      states.delete(key);
      saved.delete(key);
    }
  };

  const stopTrimming = clock.every(trimMs, async () => {
    if (runtime.notServing === undefined) {
      dropRetired();
    }
    if (clock.doubtMs === 0) {
      for (const state of states.values()) {
        state.trimCharts(clock.now());
      }
    }
    while (!closed.signal.aborted && shortenLargest(allCharts())) {
      await sleepOn(runtime.after, 1, closed.signal);
    }
  });
  const fetchCharts = chartsFetcher(runtime, closed.signal);
  let removed: Promise<void> | undefined;

  const partitionLoaded = (partition: number): void => {
    const log = runtime.runner(partition)?.log;
    if (!(log?.state instanceof ChartedPartitionState)) {
      return;
    }
    const key = keyOf(partition);
    const charts = decodeCharts(saved.get(key) ?? new Uint8Array());
    // The store may have been replaced by a backup.
    const fits =
      charts !== undefined && charts.end >= log.highWatermark && charts.end <= log.logEnd;
    if (fits) {
      log.state.charts = charts;
    }
    // After a crash the file would be outdated.
    removed ??= rm(file, { force: true }).catch(() => {});
    saved.delete(key);
    states.set(key, log.state);
    // Without a checkpoint the replica replays, and so counts, the whole log.
    const isWhole = fits || log.highWatermark === 0;
    if (!isWhole && !runtime.membership.isAlone) {
      void fetchCharts(partition, log.state);
    }
  };
  runtime.addHooks({ partitionLoaded });

  const close = async (): Promise<void> => {
    stopTrimming();
    closed.abort();
    if (removed === undefined) {
      return;
    }
    await removed;
    // A start that failed early has not loaded all replicas.
    const copies = new Map([...saved].filter(([key]) => key.startsWith(`${clusterId()} `)));
    for (const [key, { charts }] of states) {
      copies.set(key, encodeCharts({ ...charts, stoppedAt: charts.stoppedAt ?? clock.now() }));
    }
    await writeFile(`${file}.new`, serialize(copies), { mode: 0o600 })
      .then(() => rename(`${file}.new`, file))
      .catch(() => rm(`${file}.new`, { force: true }).catch(() => {}));
  };
  return { close };
}

/**
 * Halves the period of the replica with the most chart data, unless all of it fits in `capacity`
 * bytes. The dropped time is a gap.
 */
export function shortenLargest(
  allCharts: readonly PartitionCharts[],
  capacity = bytesMax,
): boolean {
  const sizes = allCharts.map(({ byId }) => sumOf([...byId.values()], seriesBytes));
  if (sumOf(sizes) <= capacity) {
    return false;
  }
  const largest = allCharts[sizes.indexOf(Math.max(...sizes))]!;
  largest.since = dropOlderHalf(largest.total, largest.byId, largest.since);
  return true;
}

/**
 * Returns a function that fetches a replica's chart data from its leader. Hundreds of replicas take
 * turns in lanes, or they would slow a start. The default number need not wait, because a replica
 * that leads before its fetch keeps a gap.
 */
export function chartsFetcher(runtime: NodeRuntime, signal: AbortSignal, lanes = 40) {
  const lastAttempts = new Map<number, Promise<unknown>>();
  /** Asks once. Resolves with whether the replica needs no further attempt. */
  const ask = async (partition: number, state: ChartedPartitionState): Promise<boolean> => {
    const runner = runtime.runner(partition);
    if (signal.aborted || runner?.isServing || runner?.log.state !== state) {
      return true;
    }
    // A call without a known leader would ask the coordinator, which is busy while a cluster
    // starts.
    if (runtime.membership.leaders.of(partition) === undefined) {
      return false;
    }
    const call = { type: 'query', partition, query: chartCopyQuery } as const;
    let result: QueryResults['totals'] | undefined;
    await state.adopt(runner.log.highWatermark, async () => {
      const asked = runtime.membership.calls.askLeader(partition, call) as Promise<
        QueryResults['totals']
      >;
      result = await withinTime(runtime.after, asking.timeoutMs, asked, signal).catch(
        () => undefined,
      );
      return result?.copy;
    });
    return result !== undefined;
  };
  return async (partition: number, state: ChartedPartitionState): Promise<void> => {
    for (let times = 0; times < asking.times; times++) {
      const earlier = lastAttempts.get(partition % lanes);
      const attempt = earlier?.then(() => ask(partition, state)) ?? ask(partition, state);
      lastAttempts.set(partition % lanes, attempt);
      if (await attempt) {
        return;
      }
      await sleepOn(runtime.after, asking.delayMs, signal);
    }
  };
}
