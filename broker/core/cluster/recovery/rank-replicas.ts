import { compareLogs, type LogReport } from '../controller/elect-leader.ts';
import type { ReplicaReport, ReportedEpoch } from './store-report-types.ts';

/** The offset up to which two replicas of a partition are equal. */
export function commonEnd(one: ReplicaReport, other: ReplicaReport): number {
  let shared = 0;
  while (isSameEpoch(one.epochs[shared], other.epochs[shared])) {
    shared += 1;
  }
  if (shared === 0) {
    return 0;
  }
  return Math.min(
    one.epochs[shared]?.startOffset ?? one.end,
    other.epochs[shared]?.startOffset ?? other.end,
  );
}

function isSameEpoch(one: ReportedEpoch | undefined, other: ReportedEpoch | undefined): boolean {
  if (one === undefined || other === undefined) {
    return false;
  }
  const mayBeSameEntry = one.crc === undefined || other.crc === undefined || one.crc === other.crc;
  return (
    one.leaderEpoch === other.leaderEpoch && one.startOffset === other.startOffset && mayBeSameEntry
  );
}

/** Whether `replica` has every entry that any of `all` proves to be committed. */
export function hasAllCommitted(replica: ReplicaReport, all: readonly ReplicaReport[]): boolean {
  return all.every((other) => commonEnd(replica, other) >= provenEnd(other));
}

/**
 * The offset below which a replica is certainly committed. A leader appends more only after its
 * first entry is.
 */
function provenEnd({ epochs, end, committed }: ReplicaReport): number {
  const served = epochs.findLast(
    ({ startOffset }, index) => (epochs[index + 1]?.startOffset ?? end) > startOffset + 1,
  );
  return Math.max(committed, served === undefined ? 0 : served.startOffset + 1);
}

/**
 * Sorts the intact replicas of a partition, the best first: the newest log, as in an election
 * (docs/internals/replication.md, rule 35). An epoch whose leader never served does not count. That
 * leader may have been elected from outdated records.
 */
export function rankReplicas<T extends ReplicaReport>(all: readonly T[], minInSync: number): T[] {
  const ranked = all
    .filter(({ content }) => content !== undefined)
    .map((replica) => ({
      replica,
      isComplete: hasAllCommitted(replica, all),
      served: servedTail(replica, all, minInSync),
    }));
  ranked.sort(
    (a, b) =>
      Number(b.isComplete) - Number(a.isComplete) ||
      compareLogs(b.served, a.served) ||
      compareLogs(b.replica, a.replica),
  );
  return ranked.map(({ replica }) => replica);
}

/**
 * The end of a log without its last epochs, as far as these have only a first entry that may be
 * uncommitted.
 */
function servedTail(
  replica: ReplicaReport,
  all: readonly ReplicaReport[],
  minInSync: number,
): LogReport {
  let { end } = replica;
  for (const { leaderEpoch, startOffset } of replica.epochs.toReversed()) {
    const holders = all.filter((other) => commonEnd(replica, other) > startOffset);
    const isServed =
      holders.length >= minInSync || holders.some((holder) => provenEnd(holder) > startOffset);
    if (isServed) {
      return { lastEpoch: leaderEpoch, end };
    }
    end = startOffset;
  }
  return { lastEpoch: 0, end: 0 };
}
