import { lacksDiskSpace } from '../../../../proto/limits.ts';
import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import type { PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView } from './controller-view.ts';
import { liveMembersOf } from './move-limiter.ts';

type Observed = Omit<ControllerView, 'pausedSince'>;

interface Timer {
  readonly since: number;
  /** When the leader began to report the replica as not paused. Undefined while it is paused. */
  readonly resumedAt?: number | undefined;
}

/**
 * Times the replicas that are paused for lack of space (docs/internals/replication.md, rule 67). A
 * timer ends when its replica joins the in-sync set, or has been copying for `resumedAfterMs`. A
 * shorter gap proves nothing: a new leader learns of a pause only from the follower's next hello.
 */
export class PausedReplicaTimers {
  /** Partition → node → timer. */
  readonly #timers = new Map<number, ReadonlyMap<string, Timer>>();

  /** Updates the timers from the latest reports, and returns those of the paused replicas. */
  update(view: Observed, now: number): ControllerView['pausedSince'] {
    const pausedSince = new Map<number, Map<string, number>>();

    for (const [partition, { record }] of view.records) {
      const reported = reportedAsPaused(view, partition, record, now);
      const timers = advance(view, record, this.#timers.get(partition), reported, now);
      this.#timers.set(partition, timers);

      const paused = [...timers].filter(
        ([node]) => view.nodes.has(node) && reported?.includes(node),
      );
      if (paused.length > 0) {
        pausedSince.set(partition, new Map(paused.map(([node, { since }]) => [node, since])));
      }
    }
    return pausedSince;
  }
}

/** Returns the next timers of a partition's replicas. */
function advance(
  view: Observed,
  record: PartitionRecord,
  before: ReadonlyMap<string, Timer> | undefined,
  reported: readonly string[] | undefined,
  now: number,
): Map<string, Timer> {
  const members = liveMembersOf(view, record);
  const timers = new Map<string, Timer>();

  for (const node of record.replicas.filter((replica) => !members.includes(replica))) {
    const timer = before?.get(node);
    if (reported?.includes(node)) {
      timers.set(node, { since: timer?.since ?? now });
    } else if (timer !== undefined) {
      const isCopying = reported !== undefined && view.nodes.has(node);
      const resumedAt = isCopying ? (timer.resumedAt ?? now) : undefined;
      timers.set(node, { since: timer.since, resumedAt });
    }
  }

  const hasEnded = ({ resumedAt = now }: Timer) => now - resumedAt >= view.settings.resumedAfterMs;
  return new Map([...timers].filter(([, timer]) => !hasEnded(timer)));
}

/** The nodes that lack the space to follow a partition. Undefined without a recent report. */
function reportedAsPaused(
  { reports, freeBytes, settings }: Observed,
  partition: number,
  { leader, replicas }: PartitionRecord,
  now: number,
): readonly string[] | undefined {
  // No leader pauses the catalog. And a follower says no hello while its disk is too full to delete
  // a cancelled snapshot.
  const full = replicas.filter((node) => lacksDiskSpace(freeBytes.get(node) ?? Infinity));
  if (partition === catalogPartition) {
    return full;
  }

  const report = leader === undefined ? undefined : reports.get(leader);
  if (report === undefined || now - report.at > settings.reportMaxAgeMs) {
    return undefined;
  }
  return [...full, ...(report.paused?.get(partition) ?? [])];
}
