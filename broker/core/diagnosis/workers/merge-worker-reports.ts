// Joins the attempt histories that the leaders of a group's partitions have.

import { workerKey } from '../../../../proto/shared/diagnosis/worker-name.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { WorkerReport } from '../attempts/attempt-history.ts';
import type { RecordedAttempt, RecordedCause } from '../attempts/group-attempts.ts';

/** The totals of one worker in all partitions. */
export type MergedWorker = WorkerReport['workers'][number];

/** An attempt, as a test needs it. */
export interface Trial
  extends Pick<RecordedAttempt<MergedWorker>, 'worker' | 'cause' | 'count' | 'endedAt'> {
  /** The number of the worker's acked attempts just before this one that the record has dropped. */
  readonly droppedAcks: number;
  /**
   * Whether the worker has failed with this message or this delivery before. Such a failure is no
   * new evidence.
   */
  readonly isRepeat: boolean;
}

export interface MergedWorkers {
  readonly workers: readonly MergedWorker[];
  readonly rounds: readonly (readonly Trial[])[];
  /** The trials of all rounds, oldest first. */
  readonly trials: readonly Trial[];
  /** The partitions' reports on each cause, by the cause's id. */
  readonly causes: ReadonlyMap<string, readonly RecordedCause[]>;
  /** The trials up to this date are a sample. */
  readonly droppedUntil: number;
}

/**
 * A worker that polls is invisible between its calls, so it counts as present for this long after
 * an attempt.
 */
const graceMs = 5_000;

export const hasLeft = ({ isConnected, lastAt }: MergedWorker, now: number): boolean =>
  !isConnected && now - lastAt >= graceMs;

export const messagesIn = (trials: readonly Trial[]): number => sumOf(trials, ({ count }) => count);

export function mergeWorkerReports(reports: readonly WorkerReport[]): MergedWorkers {
  const merged = new Map<string, MergedWorker>();
  const parts = reports.flatMap(({ workers }) => workers);
  for (const [key, same] of Map.groupBy(parts, workerKey)) {
    merged.set(key, sumOfParts(same));
  }
  const rounds = reports.flatMap(({ workers, recent }) => {
    const trialOf = trialMaker(workers.map((worker) => merged.get(workerKey(worker))!));
    return recent?.rounds.map((round) => round.map(trialOf)) ?? [];
  });
  const causes = reports.flatMap(({ recent }) => recent?.causes ?? []);
  return {
    workers: [...merged.values()],
    rounds,
    trials: rounds.flat().sort((a, b) => a.endedAt - b.endedAt),
    causes: Map.groupBy(causes, ({ id }) => id),
    droppedUntil: Math.max(
      ...reports.map(({ recent }) => recent?.droppedUntil ?? Number.NEGATIVE_INFINITY),
    ),
  };
}

function sumOfParts(parts: readonly MergedWorker[]): MergedWorker {
  const active = parts.filter(({ acks, failures }) => acks + failures > 0);
  return {
    ...parts[0]!,
    since: Math.min(...parts.map(({ since }) => since)),
    lastAt: Math.max(...(active.length > 0 ? active : parts).map(({ lastAt }) => lastAt)),
    acks: sumOf(parts, ({ acks }) => acks),
    failures: sumOf(parts, ({ failures }) => failures),
    runMs: sumOf(parts, ({ runMs }) => runMs),
    isConnected: parts.some(({ isConnected }) => isConnected),
  };
}

/**
 * Makes a function that turns the attempts of one partition into trials. It must get them in their
 * order.
 */
function trialMaker(workers: readonly MergedWorker[]): (attempt: RecordedAttempt<number>) => Trial {
  const seen = workers.map(() => ({
    acks: 0,
    offsets: new Set<number>(),
    deliveries: new Set<number>(),
  }));
  return ({ worker, cause, count, offset, startedAt, endedAt, acksBefore }) => {
    const own = seen[worker]!;
    const droppedAcks = acksBefore - own.acks;
    const isRepeat =
      cause !== undefined && (own.offsets.has(offset) || own.deliveries.has(startedAt));
    own.acks = cause === undefined ? acksBefore + 1 : acksBefore;
    if (cause !== undefined) {
      own.offsets.add(offset);
      own.deliveries.add(startedAt);
    }
    return { worker: workers[worker]!, cause, count, endedAt, droppedAcks, isRepeat };
  };
}
