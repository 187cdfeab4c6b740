// The words about sick nodes that `cluster status` and the screen show. They come from the rows of
// `chasqui why`.
import type { ClusterHealth } from '../../proto/diagnosis/cause-row.ts';
import { detailsOf, type FoundCause, findNodeCauses } from '../../proto/diagnosis/node-causes.ts';
import { sicknessRows } from '../../proto/diagnosis/sick-nodes.ts';
import type { Cluster } from '../client/client.ts';

/** A cause that lies in a running node or in its links, in words. */
export interface SickNode {
  readonly nodes: readonly string[];
  /** A few words for a list of nodes, such as `slow store`. */
  readonly state: string;
  /** The title, the measurements and the missing copies, as sentences. */
  readonly text: string;
  readonly isSevere: boolean;
}

/** Lists the sick nodes of a cluster, the worst first. */
export function sickNodes(cluster: Cluster): SickNode[] {
  if (cluster.nodes.every(({ problems }) => problems === undefined)) {
    return [];
  }
  const found = findNodeCauses(healthOf(cluster));
  return found.filter(({ row }) => sicknessRows.includes(row)).map(inWords);
}

/** The worst sickness of one node, if it has any. */
export const sicknessOf = (cluster: Cluster, name: string): SickNode | undefined =>
  sickNodes(cluster).find(({ nodes }) => nodes.includes(name));

function inWords(found: FoundCause): SickNode {
  const { row, facts, nodes } = found;
  const text = [`${row.title(facts)}.`, ...detailsOf(found)].join(' ');
  return { nodes, state: row.state!, text, isSevere: row.severity === 'failure' };
}

function healthOf({ nodes, partitions, ...cluster }: Cluster): ClusterHealth {
  return {
    ...cluster,
    nodes: nodes.map((node) => ({ ...node, freeBytes: node.freeBytes })),
    partitions: partitions.map(({ replicas, ...partition }) => ({
      ...partition,
      replicas: replicas.map(({ node }) => node),
      inSync: replicas.filter(({ inSync }) => inSync).map(({ node }) => node),
    })),
    bridged: [],
  };
}
