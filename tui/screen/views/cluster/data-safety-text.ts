import type { Cluster } from '../../../../proto/http/cluster.ts';
import { divergedReplicaRow } from '../../../../proto/shared/diagnosis/cluster/diverged-replicas.ts';
import {
  chosenRisk,
  refusesWrites,
} from '../../../../proto/shared/diagnosis/cluster/replica-causes.ts';
import { listText } from '../../../../proto/shared/text/join-words.ts';
import { causesIn } from '../../../operations/cluster/cluster-findings.ts';
import { commaCountText } from '../../../text/number-text.ts';
import { inSyncReplicas, partitionsByTrouble } from './classify-partition-health.ts';

/** One sentence that says whether the data is safe, and its colour. */
export interface DataSafety {
  readonly text: string;
  readonly token: 'ok' | 'muted' | 'warn' | 'danger';
}

const absences = ['node_down', 'node_stopped'];

/** The causes that the sentence names, so that they need no line of their own. */
export const causesOfSafety = [...absences, 'no_leader', 'not_enough_copies', 'copies_missing'];

/** Says how many replicas the data has, and adds the causes that reduce that number. */
export function dataSafetyOf(cluster: Cluster): DataSafety {
  const keepers = causesIn(cluster).flatMap(({ row, nodes }) =>
    row === divergedReplicaRow ? nodes : [],
  );
  if (keepers.length > 0) {
    const text = `✖ Your data is at risk: some confirmed messages are only on ${listText(keepers)}.`;
    return { text, token: 'danger' };
  }

  const [worstLack] = partitionsByTrouble(cluster)[0] ?? [];
  const replicaCounts = cluster.partitions.map((partition) => inSyncReplicas(cluster, partition));
  const fewest = Math.min(...replicaCounts);
  const chosen = fewest > 0 ? chosenRisk(cluster) : undefined;
  const state = chosen ?? replicaCountText(replicaCounts, fewest);
  const withClause = (clause: string) =>
    `${state}, ${chosen || fewest < 2 ? 'and' : 'but'} ${clause}.`;

  if (cluster.refusingSends || refusesWrites(worstLack)) {
    return { text: `✖ ${withClause('sends are refused')}`, token: 'danger' };
  }

  const absent = causesIn(cluster)
    .filter(({ row, facts }) => absences.includes(row.cause) && !facts.waiting)
    .map(({ row, facts }) => `${facts.node} is ${row.state}`);
  if (absent.length > 0 || worstLack === 'missing a replica') {
    return { text: `! ${withClause(listText(absent) || 'replicas are missing')}`, token: 'warn' };
  }
  return chosen ? { text: `○ ${state}.`, token: 'muted' } : { text: `✔ ${state}.`, token: 'ok' };
}

function replicaCountText(replicaCounts: readonly number[], fewest: number): string {
  const worst = replicaCounts.filter((count) => count === fewest).length;
  const have = `${commaCountText(worst, 'partition')} ${worst === 1 ? 'has' : 'have'}`;
  if (fewest === 0) {
    return `Data is unavailable: ${have} no complete replica on a running node`;
  }
  if (fewest === 1) {
    return `Your data is at risk: ${have} only one complete replica on a running node`;
  }
  return `Your data is safe: every message is on ${worst < replicaCounts.length ? 'at least ' : ''}${fewest} nodes`;
}
