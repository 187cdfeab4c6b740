// The words about moves and lagging replicas that `cluster status`, the waiting commands and the
// screen share.
import { isStalled, remainingBytesOf } from '../../../proto/shared/replica-catch-up.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { listText } from '../../../proto/shared/text/join-words.ts';
import type { Cluster } from '../../client/client.ts';
import {
  bytesText,
  commaCountText,
  shortDurationText,
  thousandsText,
} from '../../text/number-text.ts';

type Partition = Cluster['partitions'][number];
type Replica = Partition['replicas'][number];

/** An open move of a partition. */
export interface PartitionMove {
  readonly partition: number;
  /** The nodes that give up their replica. Empty if the move only adds replicas. */
  readonly from: readonly string[];
  /** The nodes that the move waits for. When all are in sync, the whole target. */
  readonly to: readonly string[];
  /** The replicas that must still catch up. */
  readonly awaited: readonly Replica[];
}

export function moveOf({ partition, replicas, target }: Partition): PartitionMove | undefined {
  if (target === undefined) {
    return undefined;
  }

  const from = replicas.map(({ node }) => node).filter((node) => !target.includes(node));
  const awaited = target
    .map((node) => replicas.find((replica) => replica.node === node) ?? { node, inSync: false })
    .filter(({ inSync }) => !inSync);
  const to = awaited.length > 0 ? awaited.map(({ node }) => node) : target;
  return { partition, from, to, awaited };
}

export const movesOf = ({ partitions }: Cluster): PartitionMove[] =>
  partitions.flatMap((partition) => moveOf(partition) ?? []);

/** Formats the nodes of a move: `from n1 to n4`. */
export const moveNodesText = ({ from, to }: PartitionMove): string =>
  `${from.length > 0 ? `from ${listText(from)} ` : ''}to ${listText(to)}`;

/** The replicas that catch up outside a move, for each running node that has any. */
export function laggingReplicas({ nodes, partitions }: Cluster): Map<string, Replica[]> {
  const running = new Set(nodes.filter(({ live }) => live).map(({ name }) => name));
  const lagging = partitions
    .filter(({ target }) => target === undefined)
    .flatMap(({ replicas }) => replicas)
    .filter(({ node, inSync, catchUp }) => !inSync && running.has(node) && !catchUp?.stopped);
  return Map.groupBy(lagging, ({ node }) => node);
}

/**
 * Formats the progress of one replica: `12 MiB of 80 MiB left`, or its lag in entries while the
 * bytes are unknown. Empty if the replica is in sync, or nothing is known.
 */
export function replicaProgressText(replica: Replica): string {
  if (replica.catchUp?.stopped === 'diverged') {
    return 'diverged';
  }
  return replica.inSync ? '' : withStall(amountText(replica), [replica]);
}

function amountText({ lag, catchUp }: Replica): string {
  const { remainingBytes, totalBytes } = catchUp ?? {};
  if (remainingBytes === undefined) {
    return lag ? `${thousandsText(lag)} behind` : '';
  }
  return `${bytesText(remainingBytes)}${totalBytes ? ` of ${bytesText(totalBytes)}` : ''} left`;
}

/** Formats the data that some lagging replicas must still copy together: `12 MiB left`. */
export function remainingText(replicas: readonly Replica[]): string {
  if (replicas.length === 0) {
    return 'all copied';
  }

  const bytes = remainingBytesOf(replicas.map(({ catchUp }) => catchUp));
  return withStall(bytes === undefined ? 'progress unknown' : `${bytesText(bytes)} left`, replicas);
}

/**
 * Formats the data that some moves have left, or names the nodes without which they cannot go on.
 */
export function moveProgressText({ nodes }: Cluster, moves: readonly PartitionMove[]): string {
  const awaited = moves.flatMap((move) => move.awaited);
  const absent = nodes
    .filter(({ name, live }) => !live && awaited.some(({ node }) => node === name))
    .map(({ name }) => name);
  return absent.length > 0 ? `waiting for ${listText(absent)} to return` : remainingText(awaited);
}

/** Adds to a text that a replica is stopped, or else the longest stall, if any is stalled. */
function withStall(text: string, replicas: readonly Replica[]): string {
  const [reason] = replicas.flatMap(({ catchUp }) => catchUp?.stopped ?? []);
  if (reason !== undefined) {
    return [text, reason].filter(Boolean).join(', ');
  }

  const stalled = replicas.flatMap(({ catchUp }) => catchUp ?? []).filter(isStalled);
  if (stalled.length === 0) {
    return text;
  }

  const longestMs = Math.max(...stalled.map(({ stalledMs }) => stalledMs));
  return [text, `stalled for ${shortDurationText(longestMs)}`].filter(Boolean).join(', ');
}

/** Says which nodes still keep replicas that have moved away. Undefined if none reports any. */
export function keptReplicasText({ nodes }: Cluster): string | undefined {
  const keepers = nodes.filter(({ movedReplicas }) => movedReplicas);
  if (keepers.length === 0) {
    return undefined;
  }

  const count = sumOf(keepers, ({ movedReplicas = 0 }) => movedReplicas);
  const perNode = keepers.map(({ name, movedReplicas }) => `${movedReplicas} on ${name}`);
  return `${commaCountText(count, 'moved replica')} not deleted yet: ${listText(perNode)}`;
}
