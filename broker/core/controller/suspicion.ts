import { backoffMs } from '../backoff.ts';
import { isMember, type PartitionRecord } from '../replica/partition-record.ts';
import type { ControllerView, NodeReport } from './controller-view.ts';
import type { LiveNode, LiveNodes } from './elect-leader.ts';

const longestBackoffMs = 60_000;

/**
 * Returns the live nodes, marking the ones that a partition's in-sync replicas (members) suspect of failure. A node is
 * suspected when no reporting member reaches it, or when it leads and reports that it cannot commit. Reports of an
 * isolated member are ignored. A wrong suspicion is safe (docs/replication.md, rule 7). A node with a wrong clock or a
 * full disk counts as draining.
 */
export function nodesAsSeen(view: ControllerView, partition: number, record: PartitionRecord, now: number): LiveNodes {
  const reports = isCalm(view, partition, now) ? reportsOfMembers(view, record, now) : [];
  const peersOf = (node: string) => [...view.nodes.keys()].filter((other) => other !== node);
  const witnesses = reports.filter(([node, { unreachable }]) => !isCutOff(peersOf(node), unreachable));
  const asSeen = ([node, live]: [string, Omit<LiveNode, 'isSuspected'>]): [string, LiveNode] => {
    const others = witnesses.filter(([from]) => from !== node);
    const isUnreachable = others.length > 0 && others.every(([, { unreachable }]) => unreachable.has(node));
    const isStuck =
      node === record.leader && reports.some(([from, report]) => from === node && report.cannotCommit.has(partition));
    const isDraining = live.isDraining || mustNotLead(view, node, now);
    return [node, { ...live, isDraining, isSuspected: isUnreachable || isStuck }];
  };
  return new Map([...view.nodes].map(asSeen));
}

function mustNotLead({ reports, settings }: ControllerView, node: string, now: number): boolean {
  const report = reports.get(node);
  return (report?.isClockOff || report?.isFull) === true && now - report!.at <= settings.reportMaxAgeMs;
}

/** Whether a partition's election backoff is over. Without it, the halves of a split network would lead in turns. */
function isCalm({ leadership, settings }: ControllerView, partition: number, now: number): boolean {
  const history = leadership.get(partition);
  if (history === undefined) return true;
  return now - history.at >= backoffMs(settings.suspicionBackoffMs, history.inARow, longestBackoffMs);
}

function reportsOfMembers(view: ControllerView, { inSync }: PartitionRecord, now: number): [string, NodeReport][] {
  return [...view.reports].filter(([node, { at }]) => {
    const live = view.nodes.get(node);
    if (live === undefined || !isMember(inSync, { node, storageId: live.storageId })) return false;
    return now - at <= view.settings.reportMaxAgeMs;
  });
}

/** Whether a node reaches less than half of its `peers`, the other nodes. Always false in a cluster of two. */
export function isCutOff(peers: readonly string[], unreachable: { has(node: string): boolean }): boolean {
  return peers.length > 1 && peers.filter((peer) => unreachable.has(peer)).length * 2 > peers.length;
}
