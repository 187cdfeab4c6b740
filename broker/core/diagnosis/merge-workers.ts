import { workerKey } from '../../../proto/diagnosis/worker-name.ts';
import type { Trial, WorkerReport } from './worker-counts.ts';

/** The attempts of one worker in all partitions. A cause may occur once for each partition. */
export type Worker = WorkerReport['workers'][number];

export interface MergedWorkers {
  readonly workers: readonly Worker[];
  readonly rounds: readonly (readonly Trial<Worker>[])[];
}

/** A worker that polls is invisible between its calls, so it counts as present for this long after an attempt. */
const graceMs = 5_000;

export const hasLeft = ({ isConnected, lastAt }: Worker, now: number): boolean =>
  !isConnected && now - lastAt >= graceMs;

export const sumOf = <Item>(items: readonly Item[], amountOf: (item: Item) => number): number =>
  items.reduce((sum, item) => sum + amountOf(item), 0);

/** Adds up the reports of a group's partitions. */
export function mergeWorkers(reports: readonly WorkerReport[]): MergedWorkers {
  const merged = new Map<string, Worker>();
  const parts = reports.flatMap(({ workers }) => workers);
  for (const [key, same] of Map.groupBy(parts, workerKey)) {
    const active = same.filter(({ acks, failures }) => acks + failures > 0);
    merged.set(key, {
      ...same[0]!,
      since: Math.min(...same.map(({ since }) => since)),
      lastAt: Math.max(...(active.length > 0 ? active : same).map(({ lastAt }) => lastAt)),
      acks: sumOf(same, ({ acks }) => acks),
      failures: sumOf(same, ({ failures }) => failures),
      runMs: sumOf(same, ({ runMs }) => runMs),
      causes: same.flatMap(({ causes }) => causes),
      isConnected: same.some(({ isConnected }) => isConnected),
    });
  }
  const rounds = reports.flatMap(({ workers, rounds }) => {
    const own = workers.map((worker) => merged.get(workerKey(worker))!);
    return rounds.map((round) => round.map((trial) => ({ ...trial, worker: own[trial.worker]! })));
  });
  return { workers: [...merged.values()], rounds };
}
