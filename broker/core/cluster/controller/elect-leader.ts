import {
  type InSyncMember,
  isMember,
  type LivenessCondition,
  type PartitionRecord,
  type VersionedRecord,
} from '../replica/partition-record.ts';
import type { Proposal } from '../replica/replica-inputs-and-effects.ts';

/** A node as the coordinator knows it. */
export interface LiveNode {
  readonly incarnation: string;
  readonly storageId: string;
  /** The node should give up leadership. */
  readonly isDraining: boolean;
  /** The node is registered, but other nodes cannot reach it. */
  readonly isSuspected: boolean;
}

export type LiveNodes = ReadonlyMap<string, LiveNode>;

/**
 * The reported end of a replica's log. Elections prefer the most advanced log, which discards the
 * fewest entries.
 */
export interface LogReport {
  readonly lastEpoch: number;
  readonly end: number;
}

/**
 * Proposes the in-sync replica with the most advanced log as leader, or no leader if none is live
 * (docs/internals/replication.md, rules 5 and 6). Returns undefined if nothing needs to change.
 */
export function electLeader(
  { version, record }: VersionedRecord,
  nodes: LiveNodes,
  nonce: string,
  reports: ReadonlyMap<string, LogReport> = new Map(),
  rotation = 0,
): Proposal | undefined {
  if (!needsLeader(record, nodes)) {
    return undefined;
  }
  const candidates = candidatesOf(record, nodes);
  // Among equal logs the preferred replica wins, then the member chosen by `rotation`. Varying
  // `rotation` spreads the partitions of a failed node.
  candidates.unshift(...candidates.splice(rotation % (candidates.length || 1)));
  const isPreferred = ({ node }: InSyncMember) => Number(node === record.replicas[0]);
  candidates.sort((a, b) => isPreferred(b) - isPreferred(a));
  if (candidates.length === 0) {
    return isGone(record, nodes) ? withoutLeader(version, record, nonce) : undefined;
  }
  const leader = candidates.reduce((best, candidate) =>
    isAhead(candidate, best, reports) ? candidate : best,
  );
  const { node } = leader;
  const { incarnation } = nodes.get(node)!;
  const sound = { version, record: { ...record, inSync: soundMembers(record, nodes, leader) } };
  return proposeLeader(sound, { node, incarnation }, nonce);
}

export function needsLeader(record: PartitionRecord, nodes: LiveNodes): boolean {
  const { leader, inSync } = record;
  if (leader === undefined || isGone(record, nodes)) {
    return true;
  }
  const { isSuspected, isDraining } = nodes.get(leader)!;
  return (
    isSuspected ||
    (isDraining && inSync.some((member) => member.node !== leader && isElectable(member, nodes)))
  );
}

/** Whether the partition's leader process is no longer registered with the coordinator. */
export function isGone(
  { leader, leaderIncarnation }: PartitionRecord,
  nodes: ReadonlyMap<string, Pick<LiveNode, 'incarnation'>>,
): boolean {
  return leader !== undefined && nodes.get(leader)?.incarnation !== leaderIncarnation;
}

/**
 * Returns the in-sync replicas that may lead. A draining node is included only when no other can.
 */
export function candidatesOf({ inSync }: PartitionRecord, nodes: LiveNodes): InSyncMember[] {
  const electable = inSync.filter((member) => isElectable(member, nodes));
  return electable.length > 0 ? electable : inSync.filter((member) => isHealthy(member, nodes));
}

/** Whether a replica's node is registered with the same store, and is not suspected of failure. */
export function isHealthy({ node, storageId }: InSyncMember, nodes: LiveNodes): boolean {
  return nodes.get(node)?.storageId === storageId && !nodes.get(node)!.isSuspected;
}

function isElectable({ node, storageId }: InSyncMember, nodes: LiveNodes): boolean {
  const live = nodes.get(node);
  return (
    live !== undefined && live.storageId === storageId && !live.isDraining && !live.isSuspected
  );
}

/** Returns the in-sync set without failed members, but keeps at least `minInSync`. */
function soundMembers(
  { inSync, minInSync }: PartitionRecord,
  nodes: LiveNodes,
  leader: InSyncMember,
): InSyncMember[] {
  const live = inSync.filter((member) => member === leader || isHealthy(member, nodes));
  const gone = inSync.filter((member) => !live.includes(member));
  return [...live, ...gone.slice(0, Math.max(0, minInSync - live.length))];
}

function isAhead(
  candidate: InSyncMember,
  best: InSyncMember,
  reports: ReadonlyMap<string, LogReport>,
): boolean {
  const mine = reports.get(candidate.node);
  const others = reports.get(best.node);
  if (mine === undefined) {
    return false;
  }
  return others === undefined || compareLogs(mine, others) > 0;
}

/**
 * Compares two logs by the epoch of their last entry, then by length. Positive if the first is
 * newer.
 */
export function compareLogs(one: LogReport, other: LogReport): number {
  return one.lastEpoch - other.lastEpoch || one.end - other.end;
}

function withoutLeader(version: number, record: PartitionRecord, nonce: string): Proposal {
  return {
    version,
    record: { ...record, leader: undefined, leaderIncarnation: undefined, nonce },
    alive: [],
  };
}

/**
 * Proposes `node` as a partition's leader for the next epoch. It must be in sync, or committed
 * entries could be lost. `nonce` is the proposal's unique id.
 */
export function proposeLeader(
  { version, record }: VersionedRecord,
  { node, incarnation }: LivenessCondition,
  nonce: string,
): Proposal {
  const leaderEpoch = record.leaderEpoch + 1;
  const led: PartitionRecord = {
    ...record,
    leader: node,
    leaderIncarnation: incarnation,
    leaderEpoch,
    nonce,
  };
  return { version, record: led, alive: [{ node, incarnation }] };
}

/**
 * Proposes the leader that an operator chose. It also becomes the preferred replica, so the
 * controller does not undo the choice. Returns undefined if the node is draining or not in sync.
 */
export function proposeChosenLeader(
  { version, record }: VersionedRecord,
  node: string,
  { storageId, incarnation, isDraining }: Omit<LiveNode, 'isSuspected'>,
  nonce: string,
): Proposal | undefined {
  if (isDraining || !isMember(record.inSync, { node, storageId })) {
    return undefined;
  }
  const preferred = (nodes: readonly string[]) =>
    nodes.includes(node) ? [node, ...nodes.filter((other) => other !== node)] : nodes;
  const { replicas, target } = record;
  const wished = { ...record, replicas: preferred(replicas), target: target && preferred(target) };
  return proposeLeader({ version, record: wished }, { node, incarnation }, nonce);
}
