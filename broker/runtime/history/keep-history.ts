import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { NodeRuntime } from '../node-runtime.ts';
import type { Answers } from '../queries/partition-query.ts';
import { type Clock, pause, withinTime } from '../time/clock.ts';
import { decodeHistory, encodeHistory, type PartitionHistory, RecordingFold } from './partition-history.ts';
import { bytesOf, halve } from './series.ts';

const trimMs = 10_000;
/** The most memory for the history of all replicas on a node. */
const bytesMax = 48_000_000;
/** A replica asks its leader for the history so often, with pauses and timeouts of so many ms. */
const asking = { times: 120, pauseMs: 250, timeoutMs: 5_000 };

/**
 * Keeps the history of a node's replicas across restarts. `close` saves it in the data folder. After a crash or a snapshot,
 * a replica in a cluster fetches its leader's. The node works without either, and shows a gap.
 */
export async function keepHistory(runtime: NodeRuntime, clock: Clock, data: string) {
  const file = join(data, 'history.bin');
  const saved = await readFile(file)
    .then((bytes) => new Map<string, Uint8Array>(deserialize(bytes)))
    .catch(() => new Map<string, Uint8Array>());
  // A node of a cluster may load a replica before its catalog.
  const clusterId = () => (runtime.membership.clusterIdentity ?? runtime.cluster)?.id;
  const folds = new Map<string, RecordingFold>();
  const closed = new AbortController();
  const histories = () => Array.from(folds.values(), ({ history }) => history);
  const stopTrimming = clock.every(trimMs, async () => {
    for (const fold of folds.values()) fold.trimHistory(clock.now());
    while (!closed.signal.aborted && shortenLargest(histories())) await pause(runtime.after, 1, closed.signal);
  });
  const fetchHistory = historyFetcher(runtime, closed.signal);
  let removed: Promise<void> | undefined;

  const partitionLoaded = (partition: number): void => {
    const log = runtime.runner(partition)?.log;
    if (!(log?.fold instanceof RecordingFold)) return;
    const key = `${clusterId()} ${partition}`;
    const history = decodeHistory(saved.get(key) ?? new Uint8Array());
    // The store may have been replaced by a backup.
    const fits = history !== undefined && history.end >= log.highWatermark && history.end <= log.logEnd;
    if (fits) log.fold.history = history;
    // After a crash the file would be outdated.
    removed ??= rm(file, { force: true }).catch(() => {});
    saved.delete(key);
    folds.set(key, log.fold);
    // Without a checkpoint the replica replays, and so counts, the whole log.
    const isWhole = fits || log.highWatermark === 0;
    if (!isWhole && !runtime.membership.isAlone) void fetchHistory(partition, log.fold);
  };
  runtime.addHooks({ partitionLoaded });

  const close = async (): Promise<void> => {
    stopTrimming();
    closed.abort();
    if (removed === undefined) return;
    await removed;
    // A start that failed early has not loaded all replicas.
    const copies = new Map([...saved].filter(([key]) => key.startsWith(`${clusterId()} `)));
    for (const [key, { history }] of folds)
      copies.set(key, encodeHistory({ ...history, stoppedAt: history.stoppedAt ?? clock.now() }));
    await writeFile(`${file}.new`, serialize(copies), { mode: 0o600 })
      .then(() => rename(`${file}.new`, file))
      .catch(() => rm(`${file}.new`, { force: true }).catch(() => {}));
  };
  return { close };
}

/** Halves the period of the largest history, unless all of them fit in `room` bytes. The dropped time is a gap. */
export function shortenLargest(histories: readonly PartitionHistory[], room = bytesMax): boolean {
  const sizes = histories.map(({ byId }) => [...byId.values()].reduce((sum, series) => sum + bytesOf(series), 0));
  if (sizes.reduce((sum, size) => sum + size, 0) <= room) return false;
  const largest = histories[sizes.indexOf(Math.max(...sizes))]!;
  largest.since = halve(largest.total, largest.byId, largest.since);
  return true;
}

/**
 * Returns a function that fetches a replica's history from its leader. Hundreds of replicas take turns in lanes, or they
 * would slow a start. The default number need not wait, because a replica that leads before its turn keeps a gap.
 */
export function historyFetcher(runtime: NodeRuntime, signal: AbortSignal, lanes = 40) {
  const lastTurns = new Map<number, Promise<unknown>>();
  /** Asks once. Resolves with whether the replica needs no further turn. */
  const ask = async (partition: number, fold: RecordingFold): Promise<boolean> => {
    const runner = runtime.runner(partition);
    if (signal.aborted || runner?.isServing || runner?.log.fold !== fold) return true;
    // A call without a known leader would ask the coordinator, which is busy while a cluster starts.
    if (runtime.membership.leaders.of(partition) === undefined) return false;
    const call = { type: 'query', partition, query: { type: 'totals', copy: true } } as const;
    let answer: Answers['totals'] | undefined;
    await fold.adopt(runner.log.highWatermark, async () => {
      const asked = runtime.membership.calls.askLeader(partition, call) as Promise<Answers['totals']>;
      answer = await withinTime(runtime.after, asking.timeoutMs, asked, signal).catch(() => undefined);
      return answer?.copy;
    });
    return answer !== undefined;
  };
  return async (partition: number, fold: RecordingFold): Promise<void> => {
    for (let times = 0; times < asking.times; times++) {
      const earlier = lastTurns.get(partition % lanes);
      const turn = earlier?.then(() => ask(partition, fold)) ?? ask(partition, fold);
      lastTurns.set(partition % lanes, turn);
      if (await turn) return;
      await pause(runtime.after, asking.pauseMs, signal);
    }
  };
}
