import type { AbsentNodes, Coordinator, RegisteredNodes } from '../../coordinator/coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import type { ProposalOutcome } from '../../core/cluster/replica/replica-inputs-and-effects.ts';

/** The knowledge and the operations that `setDraining` needs. */
export interface DrainDependencies {
  readonly nodes: RegisteredNodes;
  readonly absent: AbsentNodes;
  readonly coordinator: Pick<Coordinator, 'setDraining' | 'propose'>;
  /** Reads the record of every partition; undefined if the coordinator does not respond. */
  readonly readAll: () => Promise<ReadonlyMap<number, VersionedRecord> | undefined>;
  /** Returns a new unique id for a proposal. */
  readonly nonce: () => string;
}

/**
 * The most rounds of proposals. The coordinator refuses one if the partition's record has changed
 * meanwhile.
 */
const triesMax = 5;

/** Starts or cancels the drain of a node, which may be down. Rejects with `BrokerError`. */
export async function setDraining(
  node: string,
  isDraining: boolean,
  tools: DrainDependencies,
): Promise<void> {
  const { nodes, absent, coordinator } = tools;
  const isDown = absent.has(node);
  if (!isDown && !nodes.has(node)) {
    throw new BrokerError('node_not_found');
  }
  if (isDraining && !isDown && nodes.size === 1) {
    throw new BrokerError('node_alone');
  }
  const outcome = await new Promise<ProposalOutcome>((resolve) =>
    coordinator.setDraining(node, isDraining, resolve),
  );
  if (outcome === 'refused') {
    throw new BrokerError('node_not_found');
  }
  if (outcome === 'unknown') {
    throw new BrokerError('outcome_unknown');
  }
  if (isDraining && isDown) {
    await dropReplicas(node, tools);
  }
}

/**
 * Removes a node that is down from the partitions that do not need it
 * (docs/internals/replication.md, rule 27), even if no other node can take its replicas. The
 * controller replaces the node everywhere else, and cancels the moves to it.
 */
async function dropReplicas(
  node: string,
  { coordinator, readAll, nonce }: DrainDependencies,
): Promise<void> {
  const isNeedless = ({ replicas, inSync, target }: PartitionRecord) =>
    replicas.includes(node) &&
    !target?.includes(node) &&
    inSync.every((member) => member.node !== node);
  const drop = ([partition, { version, record }]: [number, VersionedRecord]) => {
    const replicas = record.replicas.filter((other) => other !== node);
    const proposal = { version, record: { ...record, replicas, nonce: nonce() }, alive: [] };
    return new Promise<ProposalOutcome>((resolve) =>
      coordinator.propose(partition, proposal, resolve),
    );
  };
  for (let tries = 0; tries < triesMax; tries++) {
    const records = await readAll();
    if (records === undefined) {
      break;
    }
    const outcomes = await Promise.all(
      [...records].filter(([, { record }]) => isNeedless(record)).map(drop),
    );
    if (outcomes.every((outcome) => outcome === 'done')) {
      return;
    }
  }
  throw new BrokerError('outcome_unknown');
}
