import {
  describeCause,
  type FoundCause,
  findNodeCauses,
  nodeRows,
} from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { CauseSubject } from './cause-collector.ts';

export interface NodeCause extends FoundCause {
  readonly subject: CauseSubject;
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
    // These causes rank before those of a verdict.
    const rank = nodeRows.indexOf(found.row) - nodeRows.length;
    return { ...found, subject: { ...describeCause(found, isAdmin), rank } };
  });
}
