// The causes for partitions that lack a leader or replicas, and the operator's choices about the
// safety of data. cause-definition.ts explains a row.

import { plannedReplicas } from '../../replica-catch-up.ts';
import { listText } from '../../text/join-words.ts';
import { type ClusterHealth, defineNodeCause } from '../cause-definition.ts';
import { partitionListText } from './stalled-replicas.ts';
import { checkNodesAdvice } from './unhealthy-node-causes.ts';

type Partition = ClusterHealth['partitions'][number];

/** The worst problem of a partition that has `complete` in-sync replicas on running nodes. */
export function partitionProblemOf(
  partition: Omit<Partition, 'replicas' | 'inSync'> & { readonly replicas: readonly unknown[] },
  complete: number,
  replicationFactor: number | undefined,
) {
  if (partition.leader === '') {
    return 'without a leader';
  }
  if (complete < partition.minInSync || partition.tooFewCopies) {
    return 'below min in sync';
  }
  return complete < plannedReplicas(partition, replicationFactor) ? 'missing a replica' : undefined;
}

export const refusesWrites = (lack: string | undefined): boolean =>
  lack === 'without a leader' || lack === 'below min in sync';

/** The rule of a row that gets only the partitions whose lack no other cause explains. */
const findUnexplained = ({ partitions }: ClusterHealth) =>
  partitions.length === 0 ? [] : [{ partitions: listText(partitions.map((one) => one.partition)) }];

/** Lists the partitions whose members have all given up their stores. */
function lostIn({ partitions }: ClusterHealth): string | undefined {
  const lost = partitions.filter(({ replicas, inSync }) => replicas.length > 0 && !inSync.length);
  return listText(lost.map(({ partition }) => partition)) || undefined;
}

const awaitReplicas = () =>
  checkNodesAdvice('Wait until the replicas have caught up, and stop no node until then.');

// The next two rows have the ids of the queues' rows, so the affected queues are listed under them.

export const noLeaderRow = defineNodeCause({
  cause: 'no_leader',
  severity: 'failure',
  meaning: 'Partitions have no leader for no known reason.',
  find: (cluster) => findUnexplained(cluster).map((facts) => ({ ...facts, lost: lostIn(cluster) })),
  facts: { partitions: 'public', lost: 'public' },
  identity: () => 'no_leader',
  title: () => 'No leader',
  short: () => 'no leader',
  details: ({ partitions }) => [`Nothing is sent or received in ${partitionListText(partitions)}.`],
  advise: ({ lost }) =>
    checkNodesAdvice(
      lost
        ? `No in-sync replica of ${partitionListText(lost)} is left. Run chasqui cluster recover, which shows its plan first.`
        : 'Wait a few seconds for the election. If it takes longer, check the nodes.',
    ),
});

export const tooFewReplicasRow = defineNodeCause({
  cause: 'not_enough_copies',
  severity: 'failure',
  meaning: 'Partitions have too few in-sync replicas for no known reason.',
  find: findUnexplained,
  facts: { partitions: 'public' },
  identity: () => 'not_enough_copies',
  title: () => 'Not enough replicas',
  short: () => 'sends refused',
  details: ({ partitions }) => [`Sends are refused in ${partitionListText(partitions)}.`],
  advise: awaitReplicas,
});

export const replicasMissingRow = defineNodeCause({
  cause: 'copies_missing',
  severity: 'warning',
  meaning: 'Partitions are missing a replica, as after a restart, with no other known cause.',
  find: findUnexplained,
  facts: { partitions: 'public' },
  title: () => 'Replicas are missing',
  short: () => 'replicas missing',
  details: ({ partitions }) => [
    `Not all replicas are in sync in ${partitionListText(partitions)}.`,
  ],
  advise: awaitReplicas,
});

/** A risk to the data that the operator has chosen. It is a harmless fact, and no cause. */
export function chosenRisk({
  storage,
  copies,
  nodes,
}: Pick<ClusterHealth, 'storage' | 'copies' | 'nodes'>): string | undefined {
  if (storage?.kind === 'memory') {
    return 'Your data is only in memory';
  }
  // A node serves with weak settings only under --accept-weak-durability.
  if (storage?.durability.weak !== undefined) {
    return "Your data may not survive a power cut with the database's settings";
  }
  return (copies ?? nodes.length) === 1
    ? 'Your data has one replica: it survives a crash, but not the loss of the disk'
    : undefined;
}
