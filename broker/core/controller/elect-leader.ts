import {
  isMember,
  type Liveness,
  type Member,
  type PartitionRecord,
  type VersionedRecord,
} from '../replica/partition-record.ts';
import type { Proposal } from '../replica/replica-input.ts';

/** A node as the coordinator knows it. */
export interface LiveNode {
  readonly incarnation: string;
  readonly storageId: string;
  /** Is to give up what it leads. */
  readonly isDraining: boolean;
  /** Registered, but others cannot reach it. */
  readonly isSuspected: boolean;
}

export type LiveNodes = ReadonlyMap<string, LiveNode>;

/** How far a member's log goes, when it said so: among the members any may lead, the one that has most wastes least. */
export interface LogReport {
  readonly lastEpoch: number;
  readonly end: number;
}

/**
 * A new leader out of the in-sync set, when the old one is gone; nobody, when no member lives: never one that is not in
 * sync (reliability.md §2.2). Among equal logs the preferred replica leads, else the member whose `turn` it is: with another
 * turn for each partition several nodes share what one has led. Undefined: nothing is to be changed.
 */
export function electLeader(
  { version, record }: VersionedRecord,
  nodes: LiveNodes,
  nonce: string,
  reports: ReadonlyMap<string, LogReport> = new Map(),
  turn = 0,
): Proposal | undefined {
  if (!needsLeader(record, nodes)) return undefined;
  const candidates = candidatesOf(record, nodes);
  candidates.unshift(...candidates.splice(turn % (candidates.length || 1)));
  const isPreferred = ({ node }: Member) => Number(node === record.replicas[0]);
  candidates.sort((a, b) => isPreferred(b) - isPreferred(a));
  if (candidates.length === 0) return isGone(record, nodes) ? withoutLeader(version, record, nonce) : undefined;
  const leader = candidates.reduce((best, candidate) => (isAhead(candidate, best, reports) ? candidate : best));
  const { node } = leader;
  const { incarnation } = nodes.get(node)!;
  const sound = { version, record: { ...record, inSync: soundMembers(record, nodes, leader) } };
  return leadBy(sound, { node, incarnation }, nonce);
}

/**
 * Whether it is too early to elect: one whose disk lost what it acknowledged may be among the candidates, or the only one up to
 * now. Fewer than `minInSync` disks are lost, so of so many that said how far their logs go the longest has everything (§2.9).
 */
export function isElectionEarly(
  { record }: VersionedRecord,
  nodes: LiveNodes,
  { hasReported, isNew }: Readonly<Record<'hasReported' | 'isNew', (node: string) => boolean>>,
): boolean {
  if (record.inSync.length === 1 || !needsLeader(record, nodes)) return false;
  const candidates = candidatesOf(record, nodes).map(({ node }) => node);
  return candidates.filter(hasReported).length < record.minInSync && candidates.some(isNew);
}

function needsLeader(record: PartitionRecord, nodes: LiveNodes): boolean {
  const { leader, inSync } = record;
  if (leader === undefined || isGone(record, nodes)) return true;
  const { isSuspected, isDraining } = nodes.get(leader)!;
  return isSuspected || (isDraining && inSync.some((member) => member.node !== leader && isElectable(member, nodes)));
}

/** The process that was elected lives no more. */
function isGone({ leader, leaderIncarnation }: PartitionRecord, nodes: LiveNodes): boolean {
  return leader !== undefined && nodes.get(leader)?.incarnation !== leaderIncarnation;
}

/** A draining node leads only when nobody else can. */
function candidatesOf({ inSync }: PartitionRecord, nodes: LiveNodes): Member[] {
  const electable = inSync.filter((member) => isElectable(member, nodes));
  if (electable.length > 0) return electable;
  return inSync.filter(
    ({ node, storageId }) => nodes.get(node)?.storageId === storageId && !nodes.get(node)!.isSuspected,
  );
}

function isElectable({ node, storageId }: Member, nodes: LiveNodes): boolean {
  const live = nodes.get(node);
  return live !== undefined && live.storageId === storageId && !live.isDraining && !live.isSuspected;
}

/** Those who are gone leave, but no more than `minInSync` allows. */
function soundMembers({ inSync, minInSync }: PartitionRecord, nodes: LiveNodes, leader: Member): Member[] {
  const isLive = (member: Member) => {
    const live = nodes.get(member.node);
    return member === leader || (live?.storageId === member.storageId && !live.isSuspected);
  };
  const live = inSync.filter(isLive);
  const gone = inSync.filter((member) => !live.includes(member));
  return [...live, ...gone.slice(0, Math.max(0, minInSync - live.length))];
}

function isAhead(candidate: Member, best: Member, reports: ReadonlyMap<string, LogReport>): boolean {
  const mine = reports.get(candidate.node);
  const others = reports.get(best.node);
  if (mine === undefined) return false;
  if (others === undefined) return true;
  if (mine.lastEpoch !== others.lastEpoch) return mine.lastEpoch > others.lastEpoch;
  return mine.end > others.end;
}

function withoutLeader(version: number, record: PartitionRecord, nonce: string): Proposal {
  return { version, record: { ...record, leader: undefined, leaderIncarnation: undefined, nonce }, alive: [] };
}

/** The record with this process as leader, in the next leader epoch. It must be one of a member: others lack what is committed. */
export function leadBy({ version, record }: VersionedRecord, { node, incarnation }: Liveness, nonce: string): Proposal {
  const leaderEpoch = record.leaderEpoch + 1;
  const led: PartitionRecord = { ...record, leader: node, leaderIncarnation: incarnation, leaderEpoch, nonce };
  return { version, record: led, alive: [{ node, incarnation }] };
}

/**
 * An operator's wish: this node leads, and is preferred from now on, so that the controller does not undo it. Undefined when
 * it cannot: it drains, or its store lacks what is committed.
 */
export function chooseLeader(
  { version, record }: VersionedRecord,
  node: string,
  { storageId, incarnation, isDraining }: Omit<LiveNode, 'isSuspected'>,
  nonce: string,
): Proposal | undefined {
  if (isDraining || !isMember(record.inSync, { node, storageId })) return undefined;
  const preferred = (nodes: readonly string[]) =>
    nodes.includes(node) ? [node, ...nodes.filter((other) => other !== node)] : nodes;
  const { replicas, target } = record;
  const wished = { ...record, replicas: preferred(replicas), target: target && preferred(target) };
  return leadBy({ version, record: wished }, { node, incarnation }, nonce);
}
