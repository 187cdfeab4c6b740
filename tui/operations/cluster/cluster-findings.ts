// The causes in a cluster's status, as `cluster status` and the screen show them. The rules and the
// words are those of `chasqui why`.

import type { ClusterHealth } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { diskFullRow } from '../../../proto/shared/diagnosis/cluster/disk-causes.ts';
import { divergedReplicaRow } from '../../../proto/shared/diagnosis/cluster/diverged-replicas.ts';
import {
  describeCause,
  type FoundCause,
  findNodeCauses,
} from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import { healthProblemRows } from '../../../proto/shared/diagnosis/cluster/unhealthy-node-causes.ts';
import type { Cluster } from '../../client/client.ts';

export interface ClusterFinding {
  /** The `kind` of the cause in `chasqui why`. */
  readonly cause: string;
  readonly kind: 'node' | 'link' | 'waiting' | 'partitions' | 'coordinator' | 'zones' | 'token';
  /** The node that the finding is about. Empty if it is about none. */
  readonly node: string;
  /** The title, the details and the advice, as sentences. */
  readonly text: string;
  /** A few words, such as `n1 cut off`. */
  readonly short: string;
  readonly isSevere: boolean;
}

/** The `kind` of each cause's finding, unless it is `node`. */
const kinds: Readonly<Record<string, ClusterFinding['kind']>> = {
  node_cut_off: 'link',
  link_broken: 'link',
  no_leader: 'partitions',
  not_enough_copies: 'partitions',
  copies_missing: 'partitions',
  coordinator: 'coordinator',
  token_expires: 'token',
  zone_risk: 'zones',
  zone_missing: 'zones',
  coordinator_zone_risk: 'zones',
};

/** The causes of each status, because the screen needs them several times for each frame. */
const knownCauses = new WeakMap<Cluster, readonly FoundCause[]>();

/** Finds the causes in a cluster's status, the worst first. */
export function causesIn(cluster: Cluster): readonly FoundCause[] {
  return knownCauses.getOrInsertComputed(cluster, () => findNodeCauses(healthOf(cluster)));
}

export function findingOf(found: FoundCause): ClusterFinding {
  const { row, facts, nodes } = found;
  const { title, details = [], advice, severity } = describeCause(found, true);
  return {
    cause: row.cause,
    kind: facts.waiting ? 'waiting' : (kinds[row.cause] ?? 'node'),
    node: nodes[0] ?? '',
    text: [`${title}.`, ...details, advice].join(' '),
    short: row.short?.(facts) ?? (row.state ? `${nodes.join('/')} ${row.state}` : title),
    isSevere: severity === 'failure',
  };
}

/** The causes that replace the state of a running node. */
const rowsOfState = [divergedReplicaRow, diskFullRow, ...healthProblemRows];

/** The worst health problem of one node, if it has any. */
export function healthProblemOf(cluster: Cluster, name: string) {
  const found = causesIn(cluster).find(
    ({ row, nodes }) => rowsOfState.includes(row) && nodes.includes(name),
  );
  return found && { ...findingOf(found), state: found.row.state! };
}

function healthOf({ partitions, bridged = [], ...cluster }: Cluster): ClusterHealth {
  return {
    ...cluster,
    partitions: partitions.map(({ replicas, divergedAfterMove = [], ...partition }) => ({
      ...partition,
      replicas: replicas.map(({ node }) => node),
      inSync: replicas.filter(({ inSync }) => inSync).map(({ node }) => node),
      catchUps: [
        ...replicas.flatMap(({ node, catchUp }) => (catchUp ? { ...catchUp, node } : [])),
        ...divergedAfterMove.map((node) => ({ node, stalledMs: 0, stopped: 'diverged' as const })),
      ],
    })),
    bridged,
  };
}
