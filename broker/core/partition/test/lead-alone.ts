import { GroupFold } from '../../group/group-fold.ts';
import { type AppendedEntries, PartitionLog } from '../../log/partition-log.ts';
import type { PartitionEffect } from '../partition-input.ts';
import { QueuePartition } from '../queue-partition.ts';

export interface LeadAlone {
  /** Takes the entry that begins the leader epoch. */
  readonly store: (batch: AppendedEntries) => void;
  readonly deadMax?: number;
  readonly sliceMax?: number;
  readonly log?: PartitionLog<GroupFold>;
}

/** A leader of the next leader epoch, the only replica: its first entry is stored and committed at once. */
export function leadAlone(
  now: number,
  { store, log = new PartitionLog(new GroupFold()), ...options }: LeadAlone,
): { partition: QueuePartition; effects: PartitionEffect[] } {
  log.beginLeaderEpoch(log.leaderEpoch + 1, now);
  store(log.takeBatch()!);
  log.advance(log.logEnd, () => {});
  const partition = new QueuePartition(log, options);
  return { partition, effects: partition.becomeLeader(now) };
}

/** A copy of a log of which every entry is committed. */
export function replayed(entries: Iterable<Uint8Array>, leaderEpoch: number): PartitionLog<GroupFold> {
  const log = new PartitionLog(new GroupFold());
  let offset = 0;
  for (const bytes of entries) log.replay(offset++, bytes);
  log.leaderEpoch = leaderEpoch;
  return log;
}
