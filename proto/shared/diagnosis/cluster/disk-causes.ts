// The causes for a disk that fills up. cause-definition.ts explains a row.

import { isLowOnSpace, lacksDiskSpace, limits } from '../../../limits.ts';
import { catalogPartition } from '../../../log/partition-hash.ts';
import { partitionsStoppedOn, replacedAfterMs } from '../../replica-catch-up.ts';
import { listText } from '../../text/join-words.ts';
import { type Advice, type ClusterHealth, defineNodeCause } from '../cause-definition.ts';
import { formatCount } from '../format-text.ts';
import { partitionListText } from './stalled-replicas.ts';
import { checkNodesAdvice } from './unhealthy-node-causes.ts';

type ClusterNode = ClusterHealth['nodes'][number];
type Partition = ClusterHealth['partitions'][number];

/** A disk is low below this free space. */
const lowDiskBytes = 1e9;

/** The facts about the things that fill a disk besides the store's messages. */
type Fillers = {
  /** `on`, or `blocks_deletes` if the disk has no space for the entries that a deletion logs. */
  binaryLog?: string | undefined;
  binaryLogBytes?: number | undefined;
  /** Set only if other files are the reason, so that a purge is no cure. */
  otherBytes?: number | undefined;
};

const fillerFacts = {
  binaryLog: 'public',
  binaryLogBytes: 'public',
  otherBytes: 'public',
} as const;

function fillersOf({ disk }: ClusterNode): Fillers {
  if (disk === undefined) {
    return {};
  }

  const { totalBytes, freeBytes, reusableBytes, usedBytes, isBelowFloor, binaryLogBytes } = disk;
  const binaryLog = isBelowFloor ? 'blocks_deletes' : 'on';
  if (disk.hasBinaryLog && binaryLogBytes === undefined) {
    return { binaryLog };
  }

  const logBytes = binaryLogBytes ?? 0;
  const otherBytes = totalBytes - freeBytes - reusableBytes - usedBytes - logBytes;
  const isStoreSmall = usedBytes < Math.min(otherBytes, limits.freeBytesReserve);
  return {
    ...(disk.hasBinaryLog && { binaryLog, binaryLogBytes }),
    ...(otherBytes > logBytes && (isBelowFloor || isStoreSmall) && { otherBytes }),
  };
}

const sizeWords = (bytes: number): string => `${formatCount(Math.round(bytes / 2 ** 20))} MiB`;

function fillerWords({ binaryLog, binaryLogBytes, otherBytes }: Fillers): string[] {
  const logSize = binaryLogBytes === undefined ? 'is on it' : `takes ${sizeWords(binaryLogBytes)}`;
  const sentences = [
    otherBytes !== undefined &&
      `Files other than the store take ${sizeWords(otherBytes)}, so purging messages frees little.`,
    binaryLog !== undefined && `The database's binary log ${logSize}.`,
    binaryLog === 'blocks_deletes' && 'Deletions grow that log, so the node has stopped them.',
  ];
  return sentences.filter((sentence) => sentence !== false);
}

/** The advice on how to free space. `hint` follows the advice to purge a backlog. */
function freeSpaceAdvice({ binaryLog, otherBytes, blocked }: Partial<FullDisk>, hint = ''): string {
  const spaceAdvice =
    otherBytes === undefined && blocked === undefined
      ? `Enlarge the disk, or consume or purge a backlog.${hint}`
      : 'Enlarge the disk, or delete other files from it.';
  if (binaryLog === undefined) {
    return spaceAdvice;
  }

  const sql = 'FLUSH BINARY LOGS; PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 SECOND;';
  return `${spaceAdvice} Unless a replica or backup of the database needs the binary log, run "${sql}" as its root user.`;
}

/** Whether every data partition of a node could move to another node that has space for it. */
function canBeDrained({ name, draining }: ClusterNode, cluster: ClusterHealth): boolean {
  const others = cluster.nodes.filter(
    (other) => other.live && !other.cutOff && !other.draining && !isLowOnSpace(other.freeBytes),
  );
  const hasTarget = ({ replicas, catchUps }: Partition) => {
    // The missing bytes are the only known part of the replica's size.
    const bytes = catchUps?.find(({ node }) => node === name)?.remainingBytes ?? 0;
    return others.some(
      ({ name: other, freeBytes = Infinity }) =>
        !replicas.includes(other) && !lacksDiskSpace(freeBytes - 2 * bytes),
    );
  };

  const held = cluster.partitions.filter(
    ({ partition, replicas }) => partition !== catalogPartition && replicas.includes(name),
  );
  return !draining && held.length > 0 && held.every(hasTarget);
}

const isFull = ({ freeBytes = Infinity }: ClusterNode): boolean => lacksDiskSpace(freeBytes);

const countPaused = ({ name }: ClusterNode, { partitions }: ClusterHealth): number =>
  partitionsStoppedOn(name, 'paused', partitions).length;

function blockedBy({ name }: ClusterNode, { partitions }: ClusterHealth): string | undefined {
  const blocked = partitionsStoppedOn(name, 'paused', partitions).filter(
    ({ tooFewCopies }) => tooFewCopies,
  );
  return listText(blocked.map(({ partition }) => partition)) || undefined;
}

type FullDisk = Fillers & {
  node: string;
  /** Set only above the minimum, where the backlog of the paused replicas is the reason. */
  freeBytes?: number | undefined;
  /** The number of paused replicas. */
  paused?: number;
  replacedAfterMs?: number;
  /** The partitions that cannot commit without a paused replica, not even an ack or a purge. */
  blocked?: string | undefined;
  /** The node's name, if a drain would help. */
  spare?: string;
};

function fullDiskFacts(node: ClusterNode, cluster: ClusterHealth): FullDisk {
  const paused = countPaused(node, cluster);
  const { otherBytes, ...binaryLog } = fillersOf(node);
  return {
    node: node.name,
    ...binaryLog,
    ...(isFull(node) ? { otherBytes } : { freeBytes: node.freeBytes }),
    blocked: blockedBy(node, cluster),
    ...(paused > 0 && { paused }),
    ...(paused > 0 && !node.draining && { replacedAfterMs }),
    ...(canBeDrained(node, cluster) && { spare: node.name }),
  };
}

function pausedWords(paused: number | undefined, afterMs: number | undefined): string[] {
  if (paused === undefined) {
    return [];
  }

  const count = paused === 1 ? '1 replica is' : `${formatCount(paused)} replicas are`;
  const words = `${count} paused, and will catch up when the backlog is gone or fits.`;
  if (afterMs === undefined) {
    return [words];
  }
  const minutes = afterMs / 60_000;
  return [`${words} After ${minutes} minutes, a paused replica moves to a node with room, if any.`];
}

export const diskFullRow = defineNodeCause({
  cause: 'disk_full',
  severity: 'failure',
  meaning:
    "A node's [disk](../troubleshooting.md#the-disk-is-full) has no room for new messages, or for the backlog that its replicas must copy.",
  find: (cluster) =>
    cluster.nodes
      .filter((node) => isFull(node) || countPaused(node, cluster) > 0)
      .map((node) => fullDiskFacts(node, cluster)),
  facts: {
    node: 'public',
    freeBytes: 'public',
    paused: 'public',
    replacedAfterMs: 'public',
    blocked: 'public',
    spare: 'public',
    ...fillerFacts,
  },
  title: ({ node, freeBytes }) =>
    `The disk of ${node} is ${freeBytes === undefined ? 'full' : 'too full for the backlog'}`,
  state: 'disk full',
  details: ({ paused, replacedAfterMs, blocked, ...fillers }) => [
    ...fillerWords(fillers),
    ...pausedWords(paused, replacedAfterMs),
    ...(blocked ? [`Meanwhile, acks and purges fail in ${partitionListText(blocked)}.`] : []),
  ],
  advise(facts): Advice {
    // That event exists only for a disk below the minimum.
    const hint =
      facts.freeBytes === undefined ? " The cluster's events name the largest backlog." : '';
    const spaceAdvice = freeSpaceAdvice(facts, hint);
    const drain = facts.spare
      ? ` Other nodes have room, so an admin can also run: chasqui cluster drain ${facts.spare}`
      : '';
    return { ...checkNodesAdvice(spaceAdvice + drain), alsoLook: ['cluster', 'events'] };
  },
  breaks: 'disk',
});

export const diskLowRow = defineNodeCause({
  cause: 'disk_low',
  severity: 'warning',
  meaning: `A node's disk has less than ${lowDiskBytes / 1e9} GB free.`,
  find: (cluster) =>
    cluster.nodes.flatMap((node) => {
      const { name, freeBytes = Infinity } = node;
      const isLow = freeBytes < lowDiskBytes && !isFull(node) && countPaused(node, cluster) === 0;
      return isLow ? [{ node: name, freeBytes, ...fillersOf(node) }] : [];
    }),
  facts: { node: 'public', freeBytes: 'public', ...fillerFacts },
  title: ({ node }) => `${node} is low on disk space`,
  state: 'low on disk',
  details: (facts) => [`Only ${sizeWords(facts.freeBytes)} are free.`, ...fillerWords(facts)],
  advise: (facts) => checkNodesAdvice(freeSpaceAdvice(facts)),
});
