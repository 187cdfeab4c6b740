import { isMember, type VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import type { EventLog } from '../events/event-log.ts';
import type { PeerCalls } from '../membership/peer-call-client.ts';
import { ignoreFullDisk } from '../store/group-commit-journal.ts';
import { type After, sleepOn } from '../time/clock.ts';
import type { MemberStore } from './store-with-member-metadata.ts';

interface ReplaceDependencies {
  readonly name: string;
  readonly store: MemberStore;
  readonly calls: Pick<PeerCalls, 'describe'>;
  readonly events: Pick<EventLog, 'record'>;
  readonly after: After;
  /** Reads the partition's current record. */
  read(): Promise<VersionedRecord | undefined>;
  isClosed(): boolean;
}

const askAgainMs = 250;

/**
 * Waits until a doubtful replica can be used (docs/internals/replication.md, rule 22). It is
 * deleted once an in-sync replica on another node leads the partition. It is kept as it is if a
 * recovery has chosen it.
 */
export async function replaceDoubtfulReplica(
  partition: number,
  tools: ReplaceDependencies,
): Promise<void> {
  const { name, store, events, after, read, isClosed } = tools;
  const { floor = 0, end = 0 } = (await store.storage.readState(partition)) ?? {};
  while (end > 0) {
    const versioned = await read();
    if (
      versioned &&
      isMember(versioned.record.inSync, { node: name, storageId: store.storageId })
    ) {
      break;
    }
    const isElsewhere =
      versioned !== undefined && (await isLedElsewhere(partition, versioned, tools));
    if (isClosed()) {
      return;
    }
    if (isElsewhere && (await store.removeIfPossible(partition, after))) {
      const reason = `its replica was doubtful, and is fetched from ${versioned.record.leader}`;
      events.record('log_cut', { partition, entries: end - floor, reason });
      break;
    }
    await sleepOn(after, askAgainMs);
  }
  // If the disk is full, a later write of the metadata catches up.
  const doubtful = store.metadata.doubtful.filter((other) => other !== partition);
  await store.save({ doubtful, ...(end > 0 && { backupAt: undefined }) }).catch(ignoreFullDisk);
}

async function isLedElsewhere(
  partition: number,
  { record }: VersionedRecord,
  { name, calls }: ReplaceDependencies,
) {
  if (record.leader === undefined || record.leader === name) {
    return false;
  }
  const { led = [] } = (await calls.describe(record.leader)) ?? {};
  return led.some((one) => one.partition === partition && one.leaderEpoch === record.leaderEpoch);
}
