// The cause for replicas that have confirmed messages which their leaders lack
// (docs/internals/replication.md, rule 70). cause-definition.ts explains a row.

import { catalogPartition } from '../../../log/partition-hash.ts';
import { partitionsStoppedOn } from '../../replica-catch-up.ts';
import { listText } from '../../text/join-words.ts';
import { type ClusterHealth, defineNodeCause } from '../cause-definition.ts';
import { partitionListText } from './stalled-replicas.ts';
import { checkNodesAdvice } from './unhealthy-node-causes.ts';

/** Whether a node's replica of the catalog has diverged. The node then counts as cut off. */
export const hasDivergedCatalog = (name: string, { partitions }: ClusterHealth): boolean =>
  partitionsStoppedOn(name, 'diverged', partitions).some(
    ({ partition }) => partition === catalogPartition,
  );

type Partition = ClusterHealth['partitions'][number];

type Divergence = {
  /** The node that has kept the confirmed messages. */
  node: string;
  leaders: string;
  partitions: string;
  /** The diverged partitions, without the catalog. */
  dataPartitions?: string | undefined;
  catalog?: string;
  drainFirst?: string;
  /** The running nodes that follow the leaders' logs. */
  others?: string | undefined;
  /** The members that are down, and may still take over without a loss. */
  startFirst?: string | undefined;
};

const listOf = (items: readonly (string | number)[]): string | undefined =>
  listText([...new Set(items)]) || undefined;

function findDiverged(cluster: ClusterHealth): Divergence[] {
  return cluster.nodes.flatMap(({ name }) => {
    const diverged = partitionsStoppedOn(name, 'diverged', cluster.partitions);
    if (diverged.length === 0) {
      return [];
    }

    const numbers = diverged.map(({ partition }) => partition);
    const isOnlyMember = cluster.partitions.some(({ inSync }) => inSync.join() === name);
    return {
      node: name,
      leaders: listOf(diverged.map(({ leader }) => leader).sort())!,
      partitions: listText(numbers),
      dataPartitions: listOf(numbers.filter((partition) => partition !== catalogPartition)),
      ...(hasDivergedCatalog(name, cluster) && { catalog: 'diverged' }),
      ...(isOnlyMember && { drainFirst: name }),
      others: listOf(
        diverged.flatMap((partition) => nodesWithLeaderLog(partition, cluster)).sort(),
      ),
      startFirst: listOf(diverged.flatMap((one) => awaitedMembers(name, one, cluster)).sort()),
    };
  });
}

/** The running nodes that have the leader's log. Every node follows the catalog. */
function nodesWithLeaderLog(partition: Partition, { nodes }: ClusterHealth): string[] {
  const follows = (name: string) =>
    partition.partition === catalogPartition || partition.replicas.includes(name);
  const hasDiverged = (name: string) =>
    partitionsStoppedOn(name, 'diverged', [partition]).length > 0;

  const running = nodes.filter(({ live }) => live).map(({ name }) => name);
  return running.filter((name) => follows(name) && !hasDiverged(name));
}

/** The members that are down while the leader has committed nothing of its own, and cannot. */
function awaitedMembers(name: string, partition: Partition, { nodes }: ClusterHealth): string[] {
  const { divergedFrom } = partition.catchUps!.find(({ node }) => node === name)!;
  if (divergedFrom !== undefined || !partition.tooFewCopies) {
    return [];
  }
  return partition.inSync.filter((member) => !nodes.some((one) => one.name === member && one.live));
}

/** The steps for the nodes that a recovery has left out. The cluster may refuse their stores. */
const rejoinWords = (others: string): string =>
  `Then start ${others}. If a node says that the cluster went on without its store, stop it, run chasqui storage set-aside on it, and start it again.`;

const recoverWords = 'run chasqui cluster recover, and accept the loss as it says';

/** The advice while a member can still take over. */
function waitWords({ startFirst, others = 'the other nodes' }: Partial<Divergence>): string {
  return `Start ${startFirst}, which may take over without a loss. If that is impossible, stop ${others}, ${recoverWords}. ${rejoinWords(others)}`;
}

/** The advice for two logs that both have committed entries of their own. */
function choiceWords(facts: Partial<Divergence>): string {
  const { node = 'the node', leaders = 'the leader', others = 'the other nodes' } = facts;
  const { dataPartitions, catalog, drainFirst } = facts;
  const losses = [
    dataPartitions && `the confirmed messages of ${partitionListText(dataPartitions)}`,
    catalog && 'the users, permissions and queues',
  ];
  const lost = losses.filter(Boolean).join(', and ') || 'the confirmed messages';

  return [
    drainFirst &&
      `Drain it with chasqui cluster drain ${node} --wait, because some partitions have no other replica.`,
    'Stop it, and save its store with chasqui storage backup. Then choose one log.',
    `To keep the log of ${leaders}, run chasqui storage renew on ${node}, and start it.`,
    `That loses ${lost} that only ${node} may have. You can resend messages from the saved store.`,
    `To keep the log of ${node}, stop ${others}, start ${node}, ${recoverWords}.`,
    'That loses what was confirmed since the store went back.',
    rejoinWords(others),
    drainFirst && `After either choice, run chasqui cluster drain ${node} --undo.`,
  ]
    .filter(Boolean)
    .join(' ');
}

export const divergedReplicaRow = defineNodeCause({
  cause: 'replica_diverged',
  severity: 'failure',
  meaning:
    'A node has confirmed messages that their leader lacks, because [a store has gone back](../troubleshooting.md#a-store-has-gone-back). `node` is the sound one.',
  find: findDiverged,
  facts: {
    node: 'public',
    leaders: 'public',
    partitions: 'public',
    dataPartitions: 'public',
    catalog: 'public',
    drainFirst: 'public',
    others: 'public',
    startFirst: 'public',
  },
  title: ({ node, leaders }) => `${node} has confirmed messages that are missing on ${leaders}`,
  state: 'diverged',
  details: ({ node, partitions, catalog }) => [
    `Another node's store has gone back, as after restoring a disk image. Both logs of ${partitionListText(partitions)} are kept.`,
    ...(catalog ? [`The catalog differs too, so ${node} serves no clients.`] : []),
  ],
  advise(facts) {
    const next = facts.startFirst ? waitWords(facts) : choiceWords(facts);
    return checkNodesAdvice(`Delete nothing on ${facts.node ?? 'the node'}. ${next}`);
  },
  breaks: 'node',
});
