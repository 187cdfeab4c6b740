/** A replica as the in-sync set names it: a node and its store. */
export interface InSyncMember {
  readonly node: string;
  /** The identity of the store. It changes whenever acknowledged entries may be gone. */
  readonly storageId: string;
}

/**
 * The coordinator's record of a partition: the only authority on its leader and in-sync set. It
 * changes only by compare-and-set (docs/internals/replication.md, rule 1).
 */
export interface PartitionRecord {
  readonly leader: string | undefined;
  /**
   * Identifies the run of the process that was elected leader. A restarted process never resumes
   * its old epoch.
   */
  readonly leaderIncarnation: string | undefined;
  readonly leaderEpoch: number;
  /** The replicas that have every committed entry. The set never shrinks below `minInSync`. */
  readonly inSync: readonly InSyncMember[];
  readonly replicas: readonly string[];
  /** While the partition is being reassigned: the nodes that will hold its replicas. */
  readonly target: readonly string[] | undefined;
  readonly minInSync: number;
  /**
   * The configured minimum of in-sync replicas. The enforced minimum rises to it as replicas catch
   * up.
   */
  readonly minInSyncWanted: number;
  /**
   * The unique id of the last change to a partition's assignment. It ties the coordinator's
   * response to the request.
   */
  readonly nonce: string;
}

/** A partition's leader and replicas, with the version number that a compare-and-set checks. */
export interface VersionedRecord {
  readonly version: number;
  readonly record: PartitionRecord;
}

/**
 * A node's process that must still be registered for the coordinator to accept a change of a
 * partition.
 */
export interface LivenessCondition {
  readonly node: string;
  readonly incarnation: string;
}

export function isMember(
  members: readonly InSyncMember[],
  { node, storageId }: InSyncMember,
): boolean {
  return members.some((member) => member.node === node && member.storageId === storageId);
}

/**
 * The members that can lead now or after their return. A node that is registered with another store
 * has given up the member's store (docs/internals/replication.md, rule 22).
 */
export function remainingMembers(
  { inSync }: PartitionRecord,
  registered: ReadonlyMap<string, { readonly storageId: string }>,
): InSyncMember[] {
  return inSync.filter(({ node, storageId }) => {
    const store = registered.get(node);
    return store === undefined || store.storageId === storageId;
  });
}

/** Whether a record names the node anywhere: as leader, member, replica or target of a move. */
export function namesNode(record: PartitionRecord, name: string): boolean {
  const { leader, inSync, replicas, target = [] } = record;
  return [leader, ...inSync.map(({ node }) => node), ...replicas, ...target].includes(name);
}

/** Merges two sets of replicas. A node with two storage ids counts as two members. */
export function unionOfMembers(
  first: readonly InSyncMember[],
  second: readonly InSyncMember[],
): InSyncMember[] {
  return [...first, ...second.filter((member) => !isMember(first, member))];
}
