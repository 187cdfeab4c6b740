import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { controllerSettings } from '../../core/cluster/controller/controller-view.ts';
import type { ModelCoordinator } from '../replication/model-coordinator.ts';
import { calmProfile } from '../replication/replica-profile.ts';
import { BusyQueue, copyingBytesPerSecond, scaledMegabyte } from './busy-queue.ts';
import type { AuditedCluster } from './checks/audited.ts';
import type { ModelPeerNetwork } from './model-peer-network.ts';
import type { Profile } from './profile.ts';
import type { Random } from './random.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { SimulationOptions } from './simulation-types.ts';
import { busyQueueName } from './world.ts';

interface GrowingCluster extends AuditedCluster {
  readonly profile: Profile;
  readonly coordinator: ModelCoordinator;
  readonly peers: ModelPeerNetwork;
  isServing(nodes: readonly SimulatedNode[]): boolean;
  pass(what: string | (() => string), isDone: () => boolean, atMostMs?: number): Promise<void>;
}

/** The time in which the moves must finish. One snapshot takes 8 s at most. */
const finishMs = 60_000;

/** Whether a seed adds, drains or replaces a node while its clients send. */
export function movesUnderLoad(seed: number, options: SimulationOptions): boolean {
  const { cluster, change, disaster, restores, diskMishap } = options;
  return cluster === true && seed % 10 === 7 && !change && !disaster && !restores && !diskMishap;
}

/**
 * Gives a profile a spare node and a short history, and removes the faults that may delay a move.
 */
export function forMovesUnderLoad(profile: Profile): Profile {
  return {
    ...profile,
    nodes: 4,
    latecomers: 1,
    copies: 3,
    controller: { ...controllerSettings, drainReplicasAfterMs: 1_000 },
    historyBytes: 4 * scaledMegabyte,
    checkpointEntries: Math.min(profile.checkpointEntries, 15),
    storage: { ...profile.storage, writeMs: 2, readMs: 1, slowRead: 0, readRows: 4 },
    network: calmProfile.network,
    calls: { ...profile.calls, brokenSnapshot: 0 },
    coordinator: calmProfile.coordinator,
    faultEveryMs: 0,
    producers: profile.producers.slice(0, 1),
    consumers: profile.consumers.slice(0, 1),
    clientMs: 100,
    durationMs: 1_000,
  };
}

/**
 * Adds the spare node, and may drain or replace another one. Reports `stuck` unless all moves
 * finish while clients still send (docs/internals/replication.md, rule 52).
 */
export async function moveUnderLoad(simulation: GrowingCluster, random: Random): Promise<void> {
  const { nodes, coordinator, peers, profile } = simulation;
  const spare = nodes.get('n4')!;
  const leaving = nodes.get(random.pick(['n2', 'n3']))!;
  const kind = random.pick(['added', 'drained', 'replaced']);

  const queue = new BusyQueue(simulation, nodes.get('n1')!);
  await simulation.wait('a backlog', queue.create(random.between(80, 200)));
  const sending = queue.keepSending(random.between(4, 10));

  simulation.count(`node ${kind} under load`);
  peers.speeds.limit(spare.name, copyingBytesPerSecond);
  await simulation.wait('the spare node', spare.start());
  if (kind === 'replaced') {
    leaving.crash(true);
    await simulation.pass('the loss is noticed', () => !isMember(simulation, leaving));
  }
  if (kind !== 'added') {
    coordinator.drain(leaving.name, true);
  }

  const busyPartition = partitionOfQueue(busyQueueName, profile.partitions);
  const balancedAt = simulation.time.now + 5_000;
  const hasBegun = () =>
    kind === 'added'
      ? simulation.time.now > balancedAt
      : simulation.isReplica(spare.name, busyPartition);
  const isDone = () => hasBegun() && simulation.isServing([spare]);
  await simulation.pass('moves that finish while clients send', isDone, finishMs);

  queue.messagesPerSecond = 0;
  await simulation.wait('the last sends', sending);
  peers.speeds.limit(spare.name, Number.POSITIVE_INFINITY);
}

function isMember({ coordinator }: GrowingCluster, { name }: SimulatedNode): boolean {
  const members = [...coordinator.now.records.values()].flatMap(({ record }) => record.inSync);
  return members.some(({ node }) => node === name);
}
