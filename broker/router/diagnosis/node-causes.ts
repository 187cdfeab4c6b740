// Finds the causes that lie in nodes, links, disks, memory and ZooKeeper, and the queues' problems
// that follow from them.
import { type NodeRow, shownFacts } from '../../../proto/diagnosis/cause-row.ts';
import { detailsOf, findNodeCauses, nodeRows } from '../../../proto/diagnosis/node-causes.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { idOf, type Subject } from './cause-list.ts';

export interface NodeCause extends Pick<NodeRow, 'breaks'> {
  readonly subject: Subject;
  /** The nodes in which the cause lies. */
  readonly nodes: readonly string[];
}

/**
 * Finds the causes in a node's view of its cluster. That node cannot reach the `bridged` nodes, but
 * its peers can.
 */
export function nodeCauses(
  view: ClusterView,
  bridged: readonly string[],
  isAdmin: boolean,
): NodeCause[] {
  return findNodeCauses({ ...view, bridged }).map((found) => {
    const { row, nodes } = found;
    const facts = shownFacts(row, found.facts, isAdmin);
    const details = detailsOf({ ...found, facts });
    const subject: Subject = {
      id: idOf(row.identity?.(found.facts) ?? `${row.cause} ${nodes}`),
      kind: row.cause,
      title: row.title(facts),
      ...(details.length > 0 && { details }),
      advice: row.advise(facts).text,
      facts,
      // These causes rank before those of a verdict.
      rank: nodeRows.indexOf(row) - nodeRows.length,
      severity: row.severity,
    };
    return { subject, nodes, ...(row.breaks && { breaks: row.breaks }) };
  });
}

/**
 * Chooses the causes that explain why a partition has no leader, too few copies or no disk space.
 */
export function blamedFor(
  causes: readonly NodeCause[],
  replicas: readonly string[],
  lacksDisk: boolean,
): NodeCause[] {
  const near = causes.filter(({ nodes }) => nodes.some((node) => replicas.includes(node)));
  const {
    node = [],
    disk = [],
    network = [],
  } = Object.groupBy(near, ({ breaks }) => breaks ?? 'nothing');
  if (lacksDisk) {
    return disk;
  }
  return node.length + disk.length > 0 ? [...node, ...disk] : network;
}
