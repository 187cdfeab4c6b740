import { crc32 } from 'node:zlib';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import {
  type StorageAdapter,
  StorageError,
  type StorageIdentity,
} from '../../../storage-adapters/storage-adapter.ts';
import { aloneTimeline, recoveryEpochAbove } from '../../core/cluster/recovery/cluster-timeline.ts';
import { emptyMetadata } from '../../core/cluster/recovery/member-metadata.ts';
import { replicasOf, StoreMetadata } from '../store/store-metadata.ts';
import type { BaseNodeOptions } from './join-cluster.ts';

/**
 * Prepares a store for a single node, and returns its identity after that. A store that may have
 * gone back in time begins a new timeline.
 */
export async function prepareStandaloneStore(
  identity: StorageIdentity,
  basics: BaseNodeOptions,
): Promise<StorageIdentity> {
  const { loss } = identity;
  refuseUnfinishedCopy(identity);
  if (loss !== undefined) {
    basics.acceptLoss?.(loss);
  }

  const wasMember = await leaveCluster(identity, basics);
  const goingBack = StoreMetadata.ofGoingBack(basics.storage);
  const isMarked = (await goingBack.read(identity)) === true;
  if (!wasMember && !isMarked && loss === undefined && !basics.isStoreAccepted) {
    return identity;
  }

  const renewed = await beginTimeline(basics.storage, identity);
  if (isMarked) {
    await goingBack.write(false);
  }
  await basics.storage.forgetLoss?.();
  return renewed;
}

/**
 * Raises the epochs of all partitions as a recovery does, so that leaders recognise positions from
 * before.
 */
async function beginTimeline(
  storage: StorageAdapter,
  identity: StorageIdentity,
): Promise<StorageIdentity> {
  const replicas = replicasOf(identity);
  if (replicas.length === 0) {
    return identity;
  }
  const leaderEpoch = recoveryEpochAbove(
    Math.max(...replicas.map(({ currentEpoch }) => currentEpoch)),
  );
  const noRows = { streams: [], entries: [], crcs: [] };
  await storage.append(
    replicas.map(({ partition, end }) => ({ partition, baseOffset: end, leaderEpoch, ...noRows })),
  );
  const raised = identity.partitions.map((state) =>
    replicas.includes(state) ? { ...state, currentEpoch: leaderEpoch } : state,
  );
  return { ...identity, partitions: raised };
}

/**
 * Lets a store run as a single node. A member's store needs the operator's word, unless it is a
 * backup. Afterwards its old cluster refuses it. Resolves with whether the store was a member.
 */
async function leaveCluster(
  identity: StorageIdentity,
  { storage, acceptAlone }: BaseNodeOptions,
): Promise<boolean> {
  const stored = StoreMetadata.ofMember(storage);
  const metadata =
    (await stored.read(identity)) ??
    (stored.isDamaged ? { ...emptyMetadata, place: '' } : undefined);
  if (metadata?.place === undefined) {
    return false;
  }
  const code = crc32(`${metadata.storageId} ${metadata.bootSequence}`)
    .toString(16)
    .padStart(8, '0');
  const cluster = metadata.place === '' ? 'a cluster' : `the cluster at ${metadata.place}`;
  const reason = `This store is a member of ${cluster}, and cannot return there once it has run alone`;
  if (!metadata.isBackup) {
    acceptAlone?.(reason, code);
  }
  await stored.write({ ...emptyMetadata, history: aloneTimeline });
  return true;
}

/**
 * Throws if the store has log entries but no catalog, which `storage copy` copies last. Only for a
 * single node, which has no peer to fetch the catalog from.
 */
export function refuseUnfinishedCopy(identity: StorageIdentity): void {
  const partitions = replicasOf(identity);
  const isThere = partitions.some(
    ({ partition, end }) => partition === catalogPartition && end > 0,
  );
  if (isThere || partitions.every(({ end }) => end === 0)) {
    return;
  }
  throw new StorageError(
    'invalid',
    'The store is a copy that was not finished: run chasqui storage copy again.',
  );
}
