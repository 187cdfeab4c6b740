import type { RegisteredNodes } from '../../cluster/coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { chooseLeader } from '../../core/controller/elect-leader.ts';
import type { VersionedRecord } from '../../core/replica/partition-record.ts';
import type { Proposal, ProposalOutcome } from '../../core/replica/replica-input.ts';

/** Of one partition: what a change of its leader needs from the node that was asked for it. */
export interface LeaderChange {
  readonly nodes: () => RegisteredNodes;
  /** As it is now; undefined when nobody can say. */
  readonly read: () => Promise<VersionedRecord | undefined>;
  /** Asks a leader for its leases; resolves when it has written them down, or when that takes too long. */
  readonly handOver: (leader: string) => Promise<unknown>;
  readonly propose: (proposal: Proposal) => Promise<ProposalOutcome>;
  /** A new one each time. */
  readonly nonce: () => string;
}

/** The record may change meanwhile, say because a copy has come into sync: then it is looked at anew, so often at most. */
const triesMax = 5;

/** Lets this node lead; nothing happens when it does already. Rejects with `BrokerError`. */
export async function moveLeader(node: string, change: LeaderChange): Promise<void> {
  for (let tries = 0; tries < triesMax; tries++) {
    const versioned = await change.read();
    if (versioned === undefined) break;
    const outcome = await tryToMove(node, versioned, change);
    if (outcome === 'done') return;
    if (outcome === 'unknown') throw new BrokerError('outcome_unknown');
  }
  throw new BrokerError('partition_unavailable', { detail: 'The leader cannot be changed at the moment; try again.' });
}

async function tryToMove(node: string, versioned: VersionedRecord, change: LeaderChange): Promise<ProposalOutcome> {
  const nodes = change.nodes();
  const live = nodes.get(node);
  if (live === undefined) throw new BrokerError('node_not_found');
  const { leader = '', leaderIncarnation } = versioned.record;
  const incarnation = nodes.get(leader)?.incarnation;
  // To elect one is the controller's: it waits for those who may have more.
  if (incarnation === undefined || incarnation !== leaderIncarnation) throw new BrokerError('partition_unavailable');
  if (leader === node) return 'done';
  const proposal = chooseLeader(versioned, node, live, change.nonce());
  if (proposal === undefined) throw new BrokerError('not_in_sync');
  await change.handOver(leader);
  return change.propose({ ...proposal, alive: [...proposal.alive, { node: leader, incarnation }] });
}
