// The cause for moves and lagging replicas that do not gain on their leaders. cause-definition.ts
// explains a row.

import { isStalled, remainingBytesOf, stalledAfterMs } from '../../replica-catch-up.ts';
import { listText } from '../../text/join-words.ts';
import { type ClusterHealth, defineNodeCause } from '../cause-definition.ts';
import { formatAge } from '../format-text.ts';
import { checkNodesAdvice } from './unhealthy-node-causes.ts';

/** Names a `listText` of partitions: `partition 3`, or `partitions 3 and 5`. */
export const partitionListText = (list: string): string =>
  `${list.includes(' ') ? 'partitions' : 'partition'} ${list}`;

/** Finds the nodes with stalled replicas. `moves` lists those partitions that move to the node. */
function findStalled({ partitions }: ClusterHealth) {
  const stalled = partitions.flatMap(({ partition, target, catchUps = [] }) =>
    catchUps.filter(isStalled).map((catchUp) => ({ ...catchUp, partition, target })),
  );
  const listOf = (some: typeof stalled) => listText(some.map(({ partition }) => partition));

  return Array.from(
    Map.groupBy(stalled, ({ node }) => node),
    ([node, replicas]) => ({
      node,
      partitions: listOf(replicas),
      moves: listOf(replicas.filter(({ target }) => target?.includes(node))) || undefined,
      stalledMs: Math.min(...replicas.map(({ stalledMs }) => stalledMs)),
      remainingBytes: remainingBytesOf(replicas),
    }),
  );
}

export const stalledReplicaRow = defineNodeCause({
  cause: 'replica_stalled',
  severity: 'warning',
  meaning: `A [move](../cluster.md#watch-a-move) or a lagging replica has not gained on its leader for ${stalledAfterMs / 1_000} s, for no known reason.`,
  find: findStalled,
  facts: {
    node: 'public',
    partitions: 'public',
    moves: 'public',
    stalledMs: 'public',
    remainingBytes: 'public',
  },
  title: ({ node, partitions, moves }) =>
    moves === partitions
      ? `The move of ${partitionListText(partitions)} to ${node} is stalled`
      : `${node} does not catch up in ${partitionListText(partitions)}`,
  state: 'stalled',
  details: ({ node, stalledMs, remainingBytes }) => [
    `The replica is no closer to its leader than it was ${formatAge(stalledMs)} ago.`,
    remainingBytes === undefined
      ? `${node} runs, but its progress is unknown. Its log may say why.`
      : `${node} runs, so messages probably arrive faster than it copies them.`,
  ],
  advise: () =>
    checkNodesAdvice(
      'Slow down the senders until the node has caught up, or give it a faster network or disk.',
    ),
});
