// The cause for replicas that have confirmed messages which their leaders lack
// (docs/internals/replication.md, rule 70). cause-row.ts explains a row.

import { stoppedOn } from '../catch-up.ts';
import { catalogPartition } from '../log/partition-hash.ts';
import { listText } from '../text/list-words.ts';
import { type ClusterHealth, nodeRow } from './cause-row.ts';
import { checkNodes } from './sick-nodes.ts';
import { partitionsWords } from './stalled-replicas.ts';

/** Whether a node's replica of the catalog has diverged. The node then counts as cut off. */
export const hasDivergedCatalog = (name: string, { partitions }: ClusterHealth): boolean =>
  stoppedOn(name, 'diverged', partitions).some(({ partition }) => partition === catalogPartition);

/** Finds the nodes with diverged replicas. `node` is the one that has kept the confirmed messages. */
function findDiverged(cluster: ClusterHealth) {
  return cluster.nodes.flatMap(({ name }) => {
    const diverged = stoppedOn(name, 'diverged', cluster.partitions);
    if (diverged.length === 0) {
      return [];
    }

    const leaders = new Set(diverged.map(({ leader }) => leader));
    const isOnlyMember = cluster.partitions.some(({ inSync }) => inSync.join() === name);
    return {
      node: name,
      leaders: listText([...leaders].sort()),
      partitions: listText(diverged.map(({ partition }) => partition)),
      ...(hasDivergedCatalog(name, cluster) && { catalog: 'diverged' }),
      ...(isOnlyMember && { drainFirst: name }),
    };
  });
}

export const divergedReplicaRow = nodeRow({
  cause: 'replica_diverged',
  severity: 'failure',
  meaning:
    'A node has confirmed messages that their leader lacks, because [a store has gone back](../troubleshooting.md#a-store-has-gone-back). `node` is the sound one.',
  find: findDiverged,
  facts: {
    node: 'public',
    leaders: 'public',
    partitions: 'public',
    catalog: 'public',
    drainFirst: 'public',
  },
  title: ({ node, leaders }) => `${node} has confirmed messages that are missing on ${leaders}`,
  state: 'diverged',
  details: ({ node, partitions, catalog }) => [
    `Another node's store has gone back, as after restoring a disk image. Both logs of ${partitionsWords(partitions)} are kept.`,
    ...(catalog ? [`The catalog differs too, so ${node} serves no clients.`] : []),
  ],
  advise({ node = 'the node', drainFirst }) {
    const drain = drainFirst ? ' Drain it, because some partitions have no other replica.' : '';
    return checkNodes(
      `Delete nothing on ${node}.${drain} Stop it, save its store with chasqui storage backup, run chasqui storage renew, and start it. Then resend the missing messages from the saved store.`,
    );
  },
  breaks: 'node',
});
