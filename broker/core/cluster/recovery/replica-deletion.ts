import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { namesNode, type PartitionRecord } from '../replica/partition-record.ts';
import type { CoordinatorView } from './store-admission.ts';

/** A replica in a node's store, and the node's knowledge of the cluster. */
export interface StoredReplica {
  readonly node: string;
  readonly partition: number;
  readonly record: PartitionRecord;
  /** The cluster's replication factor. */
  readonly replicationFactor: number;
  /** The registered nodes. */
  readonly nodes: CoordinatorView['nodes'];
}

/**
 * Whether a partition's record allows a node to delete its replica (docs/internals/replication.md,
 * rule 58). The caller must still prove that the record is current.
 */
export function mayDeleteReplica(replica: StoredReplica): boolean {
  const { node, partition, record, replicationFactor, nodes } = replica;
  const liveMembers = record.inSync.filter(
    (member) => nodes.get(member.node)?.storageId === member.storageId,
  );

  return (
    partition !== catalogPartition &&
    !namesNode(record, node) &&
    record.target === undefined &&
    liveMembers.length >= Math.max(replicationFactor, record.replicas.length)
  );
}
