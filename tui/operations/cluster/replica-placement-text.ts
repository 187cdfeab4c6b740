// The nodes that hold the partitions of a queue, subscription or topic.
import type { StopReason } from '../../../proto/shared/replica-catch-up.ts';
import type { Cluster } from '../../client/client.ts';
import type { ReportedNode } from './cluster-report.ts';

type Partition = Cluster['partitions'][number];

/** A queue, or else a subscription or topic. */
export type Partitioned =
  { readonly partition: number } | { readonly partitions: readonly number[] };

/**
 * The state of a node's replica of a partition. While a partition moves, replicas are `arriving`
 * and `leaving`.
 */
export type ReplicaSyncState =
  | 'leader'
  | 'in sync'
  | 'catching up'
  | StopReason
  | 'down'
  | 'stopped'
  | 'arriving'
  | 'leaving'
  | 'none';

/** The states in which a node's replica neither counts nor catches up. */
export const missingStates = ['down', 'stopped', 'paused', 'diverged'] as const;

export const isReplicaMissing = (
  state: ReplicaSyncState,
): state is (typeof missingStates)[number] => missingStates.some((missing) => missing === state);

export function replicaSyncState(
  { leader, replicas, target }: Partition,
  node: ReportedNode,
): ReplicaSyncState {
  const { name, live, intermittent, stopped } = node;
  const replica = replicas.find(({ node }) => node === name);
  const isWanted = target?.includes(name);
  if (replica === undefined) {
    return isWanted ? 'arriving' : 'none';
  }
  if (!live && !intermittent) {
    return stopped ? 'stopped' : 'down';
  }
  if (leader === name) {
    return 'leader';
  }
  if (replica.catchUp?.stopped !== undefined) {
    return replica.catchUp.stopped;
  }
  if (isWanted === false) {
    return 'leaving';
  }
  if (replica.inSync) {
    return 'in sync';
  }
  return isWanted ? 'arriving' : 'catching up';
}

export const partitionsOf = (thing: Partitioned): readonly number[] =>
  'partition' in thing ? [thing.partition] : thing.partitions;

/** Names the nodes with a replica of these partitions, and any trouble: `n1, n2 (down), n3`. */
export function replicasText({ nodes }: Cluster, partitions: readonly Partition[]): string {
  const names = nodes.flatMap((node) => {
    const states = partitions
      .map((each) => replicaSyncState(each, node))
      .filter((state) => state !== 'none');
    if (states.length === 0) {
      return [];
    }
    const trouble = states.find((state) => state !== 'leader' && state !== 'in sync');
    return trouble === undefined ? node.name : `${node.name} (${trouble})`;
  });
  return names.join(', ') || 'unknown';
}

/** Sums up some partitions: `partitions 3-5: leaders n1, n2; replicas n1, n2, n3`. */
export function placementText(cluster: Cluster | undefined, numbers: readonly number[]): string {
  const subject = `${numbers.length === 1 ? 'partition' : 'partitions'} ${rangesText(numbers)}`;
  return `${subject}: ${nodesText(cluster, numbers)}`;
}

/** Describes each set of partitions that have the same leader and replicas. */
export function placementTexts(cluster: Cluster | undefined, numbers: readonly number[]): string[] {
  const alike = Map.groupBy(ascending(numbers), (number) => nodesText(cluster, [number]));
  return Array.from(alike.values(), (set) => placementText(cluster, set));
}

function nodesText(cluster: Cluster | undefined, numbers: readonly number[]): string {
  const partitions = numbers.flatMap((number) => cluster?.partitions[number] ?? []);
  if (cluster === undefined || partitions.length < numbers.length) {
    return 'leader and replicas unknown';
  }
  return `${leadersText(partitions)}; replicas ${replicasText(cluster, partitions)}`;
}

function leadersText(partitions: readonly Partition[]): string {
  const led = partitions.filter(({ leader }) => leader !== '');
  if (led.length === 0) {
    return 'no leader';
  }

  const names = [...new Set(led.map(({ leader }) => leader))].sort();
  const text = `${names.length === 1 ? 'leader' : 'leaders'} ${names.join(', ')}`;
  const leaderless = partitions.length - led.length;
  return leaderless === 0 ? text : `${text}; ${leaderless} without a leader`;
}

const ascending = (numbers: readonly number[]): number[] => numbers.toSorted((a, b) => a - b);

/** Formats numbers with their runs joined: `1-3, 7`. */
function rangesText(numbers: readonly number[]): string {
  // The numbers of a run all have the same distance from their index.
  const runs = Map.groupBy(ascending(numbers), (number, index) => number - index);
  return Array.from(runs.values(), (run) =>
    run.length === 1 ? run[0] : `${run[0]}-${run.at(-1)}`,
  ).join(', ');
}
