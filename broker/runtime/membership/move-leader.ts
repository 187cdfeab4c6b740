import type { RegisteredNodes } from '../../coordinator/coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { proposeChosenLeader } from '../../core/cluster/controller/elect-leader.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import type {
  Proposal,
  ProposalOutcome,
} from '../../core/cluster/replica/replica-inputs-and-effects.ts';

/** The operations that `moveLeader` needs for one partition. */
export interface MoveLeaderDependencies {
  readonly nodes: () => RegisteredNodes;
  /**
   * Reads the partition's current leader and replicas; undefined if the coordinator does not
   * respond.
   */
  readonly read: () => Promise<VersionedRecord | undefined>;
  /** Lets the leader write its leases to the log, and then proposes its successor. */
  readonly handOver: (leader: string, proposal: Proposal) => Promise<ProposalOutcome>;
  /** Returns a new unique id for a proposal to change the partition's leader. */
  readonly nonce: () => string;
}

/**
 * The most attempts to move a partition's leader. The coordinator refuses one if the partition's
 * metadata has changed meanwhile, for example because a replica caught up.
 */
const triesMax = 5;

/** Makes `node` the leader, unless it already is. Rejects with `BrokerError`. */
export async function moveLeader(node: string, change: MoveLeaderDependencies): Promise<void> {
  for (let tries = 0; tries < triesMax; tries++) {
    const versioned = await change.read();
    if (versioned === undefined) {
      break;
    }
    const outcome = await tryToMove(node, versioned, change);
    if (outcome === 'done') {
      return;
    }
    if (outcome === 'unknown') {
      throw new BrokerError('outcome_unknown');
    }
  }
  throw new BrokerError('partition_unavailable', {
    detail: 'The leader cannot be changed at the moment; try again.',
  });
}

async function tryToMove(
  node: string,
  versioned: VersionedRecord,
  change: MoveLeaderDependencies,
): Promise<ProposalOutcome> {
  const nodes = change.nodes();
  const live = nodes.get(node);
  if (live === undefined) {
    throw new BrokerError('node_not_found');
  }
  const { leader = '', leaderIncarnation } = versioned.record;
  const incarnation = nodes.get(leader)?.incarnation;
  // Only the controller replaces a dead leader, because it waits for replicas that may have longer
  // logs.
  if (incarnation === undefined || incarnation !== leaderIncarnation) {
    throw new BrokerError('partition_unavailable');
  }
  if (leader === node) {
    return 'done';
  }
  const proposal = proposeChosenLeader(versioned, node, live, change.nonce());
  if (proposal === undefined) {
    throw new BrokerError('not_in_sync');
  }
  const alive = [...proposal.alive, { node: leader, incarnation }];
  return change.handOver(leader, { ...proposal, alive });
}
