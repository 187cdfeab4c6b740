import type { Cluster } from '../../../../proto/http/cluster.ts';
import { isStalled } from '../../../../proto/shared/replica-catch-up.ts';
import {
  keptReplicasText,
  laggingReplicas,
  moveNodesText,
  moveProgressText,
  movesOf,
  remainingText,
} from '../../../operations/cluster/move-progress-text.ts';
import { type Line, paragraph, span, wrapFacts } from '../../terminal/styled-line.ts';

/**
 * The lines above the map about open moves, nodes that catch up, and moved replicas that are not
 * deleted yet. They take at most `rowsMax` rows.
 */
export function moveLines(cluster: Cluster, width: number, rowsMax: number): Line[] {
  const kept = keptReplicasText(cluster);
  const keptLines = kept === undefined ? [] : paragraph(kept, width, 'muted');

  const facts = progressFacts(cluster);
  let lines = wrapFacts(facts, width);
  for (let shown = facts.length - 1; shown > 0 && lines.length > rowsMax; shown--) {
    const more = [span(`${facts.length - shown} more`, 'muted')];
    lines = wrapFacts([...facts.slice(0, shown), more], width);
  }

  return [...lines, ...keptLines].slice(0, rowsMax);
}

function progressFacts(cluster: Cluster): Line[] {
  const moves = movesOf(cluster).map((move, index) => {
    const { partition, awaited } = move;
    const subject = index === 0 ? `Moving partition ${partition}` : partition;
    const token = awaited.some(({ catchUp }) => isStalled(catchUp)) ? 'warn' : 'accent';
    return [span(`${subject} ${moveNodesText(move)}: ${moveProgressText(cluster, [move])}`, token)];
  });
  const catchUps = Array.from(laggingReplicas(cluster), ([node, replicas]) => [
    span(`${node} catches up: ${remainingText(replicas)}`, 'warn'),
  ]);
  return [...moves, ...catchUps];
}
