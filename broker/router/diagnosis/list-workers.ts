import { workerName } from '../../../proto/shared/diagnosis/worker-name.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import {
  hasLeft,
  type MergedWorker,
  mergeWorkerReports,
} from '../../core/diagnosis/workers/merge-worker-reports.ts';
import type { RoutingTarget } from '../catalog-service.ts';
import type { AttemptCounts, ConsumerView, WorkerView } from '../lists/view-types.ts';

/** Reads the counts of a group's workers from the leaders of its partitions. */
export async function gatherWorkers(target: RoutingTarget): Promise<readonly MergedWorker[]> {
  const reports = await target.askAll((port) =>
    port.query({ type: 'workers', group: target.record.id }),
  );
  return mergeWorkerReports(reports).workers;
}

/** Describes each worker. The one with the most failures comes first. */
export function workerViews(workers: readonly MergedWorker[], now: number): WorkerView[] {
  const views = workers.map((worker) => {
    const { consumer, user, process, lastAt } = worker;
    const identity = { name: workerName(worker), consumer, user, process };
    return { ...identity, ...attemptCounts([worker]), lastAt, hasLeft: hasLeft(worker, now) };
  });
  return views.sort((a, b) => b.failures - a.failures || a.name.localeCompare(b.name));
}

/** Adds to each consumer the counts of all workers that have its name. */
export function withAttempts(
  consumers: readonly ConsumerView[],
  workers: readonly MergedWorker[],
): ConsumerView[] {
  const keyOf = ({ user, consumer }: Pick<MergedWorker, 'user' | 'consumer'>) =>
    `${user}/${consumer}`;
  const byName = Map.groupBy(workers, keyOf);
  return consumers.map((view) => {
    const own = byName.get(keyOf(view));
    if (own === undefined) {
      return view;
    }
    const processes = own.flatMap(({ process, isConnected }) => (isConnected && process) || []);
    return { ...view, ...attemptCounts(own), processes };
  });
}

function attemptCounts(workers: readonly MergedWorker[]): AttemptCounts {
  const acks = sumOf(workers, (worker) => worker.acks);
  const failures = sumOf(workers, (worker) => worker.failures);
  const meanRunMs =
    acks + failures > 0
      ? Math.round(sumOf(workers, ({ runMs }) => runMs) / (acks + failures))
      : undefined;
  return { acks, failures, meanRunMs, since: Math.min(...workers.map(({ since }) => since)) };
}
