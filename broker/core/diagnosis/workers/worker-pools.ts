// The sets of workers that can share a problem, and their names.
import {
  isNamedWorker,
  type WorkerIdentity,
  workerHostOf,
  workerLabel,
} from '../../../../proto/shared/diagnosis/worker-name.ts';

/** One worker, or several that have a name, a host or the start of either in common. */
export interface WorkerPool<Worker> {
  readonly name: string;
  readonly members: ReadonlySet<Worker>;
}

/** A name is cut at its first separators only. */
const prefixesMax = 6;

/**
 * Lists each worker, and the workers of each name, of each host, and of each start of a name or
 * host. The processes that have ended on a host are a pool too, because a crash loop may run beside
 * healthy workers. If two pools have the same members, the first has the more exact name.
 */
export function poolsOf<Worker extends WorkerIdentity & { readonly isConnected?: boolean }>(
  workers: readonly Worker[],
): WorkerPool<Worker>[] {
  const byName = Map.groupBy(workers, workerLabel);
  const labelOf = (worker: Worker) => {
    const name = workerLabel(worker);
    const isAmbiguous =
      isNamedWorker(worker) && worker.process !== undefined && byName.get(name)!.length > 1;
    return isAmbiguous ? `${name} (${worker.process})` : name;
  };
  const shared: [string, Worker[]][] = [...byName];
  for (const [host, own] of Map.groupBy(workers, workerHostOf)) {
    if (host === undefined) {
      continue;
    }
    shared.push([host, own]);
    const ended = own.filter(({ isConnected }) => isConnected === false);
    if (ended.length < own.length) {
      shared.push([host, ended]);
    }
  }
  shared.push(...byPrefix(workers));
  return [
    ...workers.map((worker) => ({ name: labelOf(worker), members: new Set([worker]) })),
    ...shared
      .filter(([, own]) => own.length > 1)
      .map(([name, own]) => ({ name, members: new Set(own) })),
  ];
}

/** Groups workers by each start of their names and hosts, the longest start first. */
function byPrefix<Worker extends WorkerIdentity>(workers: readonly Worker[]): [string, Worker[]][] {
  const pools = new Map<string, Worker[]>();
  for (const worker of workers) {
    const names = [isNamedWorker(worker) ? worker.consumer : '', workerHostOf(worker) ?? ''];
    for (const prefix of new Set(names.flatMap(prefixesOf))) {
      pools.getOrInsert(prefix, []).push(worker);
    }
  }
  return [...pools].sort(([a], [b]) => b.length - a.length);
}

/** The starts of a name: `api-…` and `api-7d9f4-…` for `api-7d9f4-x2k`. */
const prefixesOf = (name: string): string[] =>
  Array.from(name.matchAll(/[-_.@]/g), ({ index }) => `${name.slice(0, index + 1)}…`).slice(
    0,
    prefixesMax,
  );

/** The fewest pools that together have exactly these workers. */
export function coveringPools<Worker>(
  workers: ReadonlySet<Worker>,
  pools: readonly WorkerPool<Worker>[],
): WorkerPool<Worker>[] {
  const left = new Set(workers);
  const cover: WorkerPool<Worker>[] = [];
  for (const pool of pools.toSorted((a, b) => b.members.size - a.members.size)) {
    if (![...pool.members].every((worker) => left.has(worker))) {
      continue;
    }
    cover.push(pool);
    for (const worker of pool.members) {
      left.delete(worker);
    }
  }
  return cover;
}
