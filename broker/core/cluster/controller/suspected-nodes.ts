import { lacksDiskSpace, limits } from '../../../../proto/limits.ts';
import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import { backoffMs } from '../../backoff.ts';
import { isMember, type PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView, NodeReport, Suspicion } from './controller-view.ts';
import { isGone, type LiveNode, type LiveNodes } from './elect-leader.ts';
import { isInMinority, peerGroups, type Zones } from './zones.ts';

const longestBackoffMs = 60_000;
/** The free space with which a node relieves a full leader. The margin prevents flapping. */
const relievingBytes = limits.freeBytesReserve + 8 * 1024 * 1024;

type NamedReport = [node: string, report: NodeReport];

/**
 * Returns the live nodes, marking the ones that a partition's in-sync replicas (members) suspect of
 * failure. A node is suspected when no reporting member reaches it, or when it leads and reports
 * that it cannot commit. Reports of an isolated member are ignored. A wrong suspicion is safe
 * (docs/internals/replication.md, rule 7). A node with a full disk, a slow store or a broken link
 * counts as draining.
 */
export function nodesWithSuspicion(
  view: ControllerView,
  partition: number,
  record: PartitionRecord,
  now: number,
): LiveNodes {
  const maySuspect =
    isCalm(view, partition, now) && !isDeadlockedPair(view, partition, record, now);
  const isWitness = (report: NamedReport) =>
    !isApartFrom([...view.nodes.keys()], report, view.zones);
  const reports = maySuspect ? reportsOfMembers(view, record, now) : [];
  const replicas = record.replicas.filter((node) => view.nodes.has(node));
  const witnesses = reports.filter(isWitness);
  const witnessesOf = (node: string): NamedReport[] => {
    const members = witnesses.filter(([from]) => from !== node);
    if (
      members.length === 0 ||
      !members.every((report) => isApartFrom(replicas, report, view.zones))
    ) {
      return members;
    }
    // These members reach most nodes, but not most replicas. The problem may be their own, so all
    // nodes are asked.
    return freshReports(view, now).filter((report) => report[0] !== node && isWitness(report));
  };
  const asSeen = ([node, live]: [string, Omit<LiveNode, 'isSuspected'>]): [string, LiveNode] => {
    const others = witnessesOf(node);
    const isUnreachable =
      others.length > 0 && others.every(([, { unreachable }]) => unreachable.has(node));
    const isStuck =
      node === record.leader &&
      reports.some(([from, report]) => from === node && report.cannotCommit.has(partition));
    const isDraining = live.isDraining || mustNotLead(view, node, now, record.leader);
    return [node, { ...live, isDraining, isSuspected: isUnreachable || isStuck }];
  };
  return new Map([...view.nodes].map(asSeen));
}

/** Whether a node reaches less than half of the others among these nodes, or of their zones. */
function isApartFrom(
  nodes: readonly string[],
  [node, { unreachable }]: NamedReport,
  zones: Zones,
): boolean {
  return unreachable.size > 0 && isInMinority(peerGroups(node, nodes, zones), unreachable);
}

/**
 * Whether a node is reported to have a full disk, a slow store or a broken link. A disk counts as
 * full until it has twice the minimum, but not beside a `leader` that refuses sends.
 */
export function mustNotLead(
  view: ControllerView,
  node: string,
  now: number,
  leader?: string,
): boolean {
  const isLeaderFull = lacksDiskSpace(view.freeBytes.get(leader ?? '') ?? Infinity);
  const relievesLeader = isLeaderFull && (view.freeBytes.get(node) ?? 0) >= relievingBytes;
  const isUnfit = ({ isFull }: NodeReport) => isFull && !relievesLeader;

  return freshReports(view, now, view.settings.mustNotLeadMs).some(
    ([from, report]) => report.mustNotLead?.has(node) || (from === node && isUnfit(report)),
  );
}

/**
 * Whether a new node or controller has not had its first reports. They may say that a node must not
 * lead, or has no space.
 */
export function awaitsFirstReports(
  { nodes, reports, liveSince, settings }: ControllerView,
  now: number,
): boolean {
  return [...nodes.keys()].some(
    (node) => !reports.has(node) && now - liveSince.get(node)! < settings.logsWithinMs,
  );
}

/**
 * Whether the only two nodes cannot reach each other, and an election would not help the partition.
 * It helps only a node that can commit alone, and that has won the catalog: the other node is about
 * to be cut off (rule 42).
 */
function isDeadlockedPair(
  view: ControllerView,
  partition: number,
  record: PartitionRecord,
  now: number,
): boolean {
  if (view.nodes.size !== 2) {
    return false;
  }
  const [lonely] =
    freshReports(view, now).find(([, { unreachable }]) => unreachable.size > 0) ?? [];
  if (lonely === undefined) {
    return false;
  }
  const catalog = view.records.get(catalogPartition)?.record;
  return record.minInSync > 1 || (partition !== catalogPartition && catalog?.leader !== lonely);
}

/**
 * Whether a partition's election backoff is over. Without it, the halves of a split network would
 * lead in turns.
 */
function isCalm(view: ControllerView, partition: number, now: number): boolean {
  const suspicions = earlierSuspicions(view, partition);
  const last = suspicions.at(-1);
  if (last === undefined) {
    return true;
  }
  const { suspicionBackoffMs } = view.settings;
  return now - last.at >= backoffMs(suspicionBackoffMs, suspicions.length - 1, longestBackoffMs);
}

/**
 * Returns the suspicions of earlier leaders that count towards a partition's election backoff. A
 * suspicion stops counting when the session of that leader ends, because it was correct.
 */
export function earlierSuspicions(view: ControllerView, partition: number): Suspicion[] {
  const { leaderEpoch } = view.records.get(partition)!.record;
  return (view.suspicions.get(partition) ?? []).filter(
    ({ record }) => record.leaderEpoch < leaderEpoch && !isGone(record, view.nodes),
  );
}

function reportsOfMembers(
  view: ControllerView,
  { inSync }: PartitionRecord,
  now: number,
): NamedReport[] {
  const isOfMember = ([node]: NamedReport) =>
    isMember(inSync, { node, storageId: view.nodes.get(node)!.storageId });
  return freshReports(view, now).filter(isOfMember);
}

function freshReports(
  view: ControllerView,
  now: number,
  ageMs = view.settings.reportMaxAgeMs,
): NamedReport[] {
  return [...view.reports].filter(([node, { at }]) => view.nodes.has(node) && now - at <= ageMs);
}
