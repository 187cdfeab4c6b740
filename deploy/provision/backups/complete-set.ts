// Decides whether the backup files of some nodes have all messages of their cluster.
//
// A file that has a partition may still lack its messages: the replica may lag, be paused on a full
// disk, or have moved away. Only an in-sync replica has all confirmed messages. Each store notes
// the in-sync sets that its node has seen, so the files themselves say which replicas count.
import { newestRecords } from '../../../broker/core/recovery/member-note.ts';
import { nodesIn } from '../../../broker/core/recovery/survey-stores.ts';
import { isMember, type VersionedRecord } from '../../../broker/core/replica/partition-record.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { BackupFile } from './backup-file.ts';

export type JudgedFile = Pick<BackupFile, 'node' | 'cluster' | 'note' | 'replicas'>;

/** Returns the reason why these files are no complete backup, or undefined if they are. */
export function reasonAgainstSet(files: readonly JudgedFile[]): string | undefined {
  return reasonAgainstOrigin(files) ?? reasonAgainstReplicas(files);
}

const isOfCluster = ({ note }: JudgedFile) => note.place !== undefined;

/** Checks that the files are those of their nodes, in one cluster and on one timeline. */
function reasonAgainstOrigin(files: readonly JudgedFile[]): string | undefined {
  const first = files[0]!;

  for (const file of files) {
    const { node, cluster, note } = file;
    if (cluster === undefined) {
      return `The store of ${node} is empty.`;
    }
    if (files.length > 1 && !isOfCluster(file)) {
      return `The store of ${node} is that of a single node.`;
    }
    if (isOfCluster(file) && note.node !== node) {
      return `The store of ${node} is that of the node ${note.node}.`;
    }
    if (cluster.id !== first.cluster?.id) {
      return `The stores of ${first.node} and ${node} belong to different clusters.`;
    }
    if (note.history.id !== first.note.history.id) {
      return `The stores of ${first.node} and ${node} are on different timelines: one has missed a recovery.`;
    }
  }
  return undefined;
}

function reasonAgainstReplicas(files: readonly JudgedFile[]): string | undefined {
  const records = newestRecords(files.map(({ note }) => Object.entries(note.records)));

  // An unlisted node may know of newer in-sync sets.
  const unlisted = nodesIn(records).find((name) => !files.some(({ node }) => node === name));
  if (unlisted !== undefined) {
    return `The cluster has replicas on ${unlisted}, which the list lacks. Add its line, or drain it.`;
  }

  for (let partition = 0; partition <= files[0]!.cluster!.partitions; partition++) {
    if (!files.some((file) => hasAllMessages(file, partition, records.get(partition)))) {
      const name = partition === catalogPartition ? 'the catalog' : `partition ${partition}`;
      return `No store has an in-sync replica of ${name}. chasqui why names the cause.`;
    }
  }
  return undefined;
}

function hasAllMessages(
  file: JudgedFile,
  partition: number,
  newest: VersionedRecord | undefined,
): boolean {
  const { note, replicas } = file;
  if (!replicas.includes(partition) || note.doubtful.includes(partition)) {
    return false;
  }
  if (!isOfCluster(file)) {
    return true;
  }

  // The node's own record counts too: the replica may have caught up only after its backup began.
  const records = [newest, note.records[partition]];
  return records.every((versioned) => isMember(versioned?.record.inSync ?? [], note));
}
