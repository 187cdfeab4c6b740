// Decides whether the backup files of some nodes *suffice*: whether they have all confirmed
// messages of their cluster.
//
// A file that has a partition may still lack its messages: the replica may lag, be paused on a full
// disk, or have moved away. Only an in-sync replica has all confirmed messages. Each store records
// the in-sync sets that its node has seen, so the files themselves say which replicas count.
//
// A node without a file may have seen newer in-sync sets. But each confirmed message is on at least
// `minInSync` nodes, so a file has it if fewer are missing (docs/internals/replication.md, rule
// 36).

import { nodesIn } from '../../../broker/core/cluster/recovery/combine-store-reports.ts';
import { newestRecords } from '../../../broker/core/cluster/recovery/member-metadata.ts';
import {
  isMember,
  type VersionedRecord,
} from '../../../broker/core/cluster/replica/partition-record.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { BackupFile } from './verify-backup-file.ts';

export type JudgedFile = Pick<BackupFile, 'node' | 'cluster' | 'membership' | 'replicas'>;

/** A node that has no usable file. */
export interface NodeWithoutFile {
  readonly node: string;
  /** One or more sentences. */
  readonly reason: string;
}

export interface FileSelection<File> {
  readonly files: readonly File[];
  readonly missing: readonly NodeWithoutFile[];
}

export interface FileJudgement<File> extends FileSelection<File> {
  /** The reason why the files do not suffice. Undefined if they do. */
  readonly shortage: string | undefined;
}

export const missingFileText = ({ node, reason }: NodeWithoutFile): string =>
  `${node} is left out. ${reason}`;

/** Leaves out the files that a recovery cannot use, and judges the others. */
export function judgeFiles<File extends JudgedFile>(
  found: FileSelection<File>,
): FileJudgement<File> {
  const files: File[] = [];
  const missing = [...found.missing];
  for (const file of found.files) {
    const reason = reasonAgainstFile(file, found.files);
    if (reason === undefined) {
      files.push(file);
    } else {
      missing.push({ node: file.node, reason });
    }
  }

  const records = newestRecords(files.map(({ membership }) => Object.entries(membership.records)));
  for (const node of nodesIn(records)) {
    if (![...files, ...missing].some((known) => known.node === node)) {
      const reason = 'It has replicas, and the list lacks it. Add its line, or drain it.';
      missing.push({ node, reason });
    }
  }

  const shortage = reasonAgainstOrigin(files) ?? reasonAgainstReplicas({ files, missing }, records);
  return { files, missing, shortage };
}

const isOfCluster = ({ membership }: JudgedFile) => membership.place !== undefined;

function reasonAgainstFile(file: JudgedFile, all: readonly JudgedFile[]): string | undefined {
  const { node, cluster, membership } = file;
  if (cluster === undefined) {
    return 'Its store is empty.';
  }
  if (isOfCluster(file) && membership.node !== node) {
    return `Its store is that of the node ${membership.node}.`;
  }

  const isNewer = (other: JudgedFile) =>
    other.cluster?.id === cluster.id &&
    other.membership.history.recoveries > membership.history.recoveries;
  return all.some(isNewer) ? 'Its store has missed a recovery.' : undefined;
}

/** Checks that the files are of one cluster and on one timeline. */
function reasonAgainstOrigin(files: readonly JudgedFile[]): string | undefined {
  const [first] = files;
  if (first === undefined) {
    return 'No file is usable.';
  }

  for (const file of files) {
    const { node, cluster, membership } = file;
    if (files.length > 1 && !isOfCluster(file)) {
      return `The store of ${node} is that of a single node.`;
    }
    if (cluster!.id !== first.cluster!.id) {
      return `The stores of ${first.node} and ${node} belong to different clusters.`;
    }
    if (membership.history.id !== first.membership.history.id) {
      return `The stores of ${first.node} and ${node} are on different timelines.`;
    }
  }
  return undefined;
}

function reasonAgainstReplicas(
  { files, missing }: FileSelection<JudgedFile>,
  records: ReadonlyMap<number, VersionedRecord>,
): string | undefined {
  for (let partition = 0; partition <= files[0]!.cluster!.partitions; partition++) {
    const name = partition === catalogPartition ? 'the catalog' : `partition ${partition}`;
    const newest = records.get(partition);

    // A doubtful replica may have lost the only other copy of a missing node's messages.
    const doubtful = files.filter(({ membership }) => membership.doubtful.includes(partition));
    const lost = [...missing, ...doubtful].map(({ node }) => node).sort();
    if (missing.length > 0 && newest !== undefined && lost.length >= newest.record.minInSync) {
      return `Confirmed entries of ${name} may be only on ${lost.join(', ')}.`;
    }

    if (!files.some((file) => hasAllMessages(file, partition, newest))) {
      return `No file has an in-sync replica of ${name}.`;
    }
  }
  return undefined;
}

function hasAllMessages(
  file: JudgedFile,
  partition: number,
  newest: VersionedRecord | undefined,
): boolean {
  const { membership, replicas } = file;
  if (!replicas.includes(partition) || membership.doubtful.includes(partition)) {
    return false;
  }
  if (!isOfCluster(file)) {
    return true;
  }

  // The node's own record counts too: the replica may have caught up only after its backup began.
  const records = [newest, membership.records[partition]];
  return records.every((versioned) => isMember(versioned?.record.inSync ?? [], membership));
}
