import { backoffMs } from '../../backoff.ts';
import {
  isMember,
  type PartitionRecord,
  type VersionedRecord,
} from '../replica/partition-record.ts';
import type { Proposal } from '../replica/replica-inputs-and-effects.ts';
import { undecidedMs } from '../replica/replica-settings.ts';
import type { ControllerDecision, ControllerView, DecisionReason } from './controller-view.ts';
import {
  candidatesOf,
  electLeader,
  isHealthy,
  type LiveNodes,
  type LogReport,
  needsLeader,
  proposeLeader,
} from './elect-leader.ts';
import { lostNodesOf } from './lost-nodes.ts';
import { isPaused, MoveLimiter, weakestFirst } from './move-limiter.ts';
import { beginMove, endMove, leadFromTarget } from './move-replicas.ts';
import { placeReplicas } from './place-replicas.ts';
import { assignInitialLeaders } from './preferred-leaders.ts';
import { awaitsFirstReports, nodesWithSuspicion } from './suspected-nodes.ts';
import {
  hasSameNodes,
  placementOf,
  usableNodes,
  type WantedReplicas,
  wantedReplicas,
} from './wanted-replicas.ts';

/** The controller's input for choosing one partition's leader and replicas. */
interface PartitionView {
  readonly partition: number;
  readonly versioned: VersionedRecord;
  /** Live nodes, each marked if this partition's in-sync replicas suspect that it has failed. */
  readonly nodes: LiveNodes;
  readonly nonce: string;
}

/**
 * Returns the leader and replica changes to propose now, at most one per partition. Repeated calls
 * converge on a leader for every partition, replicas on live nodes, and an even load
 * (docs/internals/replication.md, rules 5 to 7, 27, 43, 53, 67 and 68).
 */
export function reconcile(view: ControllerView, now: number): ControllerDecision[] {
  const decisions = newPartitions(view);
  const wanted = wantedReplicas(view, now);
  const slots = new MoveLimiter(view);
  for (const [partition, versioned] of weakestFirst(view)) {
    const nodes = nodesWithSuspicion(view, partition, versioned.record, now);
    const state = { partition, versioned, nodes, nonce: `${view.nonce}:${partition}` };
    if (mustWaitForReports(view, state, now)) {
      continue;
    }
    const decision =
      election(view, state) ??
      moveEnd(view, state, wanted.get(partition), now) ??
      move(state, wanted.get(partition), slots) ??
      raiseMinInSync(view, state);
    if (decision !== undefined) {
      decisions.push(decision);
    }
  }
  if (decisions.length === 0 && !awaitsFirstReports(view, now)) {
    decisions.push(...preferredElections(view, now));
  }
  return decisions;
}

/**
 * Assigns a leader and replicas to new partitions. All replicas start in sync, because they are all
 * empty.
 */
function newPartitions(view: ControllerView): ControllerDecision[] {
  const { partitions, copies, minInSync } = view.cluster;
  const nodes = usableNodes(view);
  const missing = Array.from({ length: partitions + 1 }, (_, id) => id).filter(
    (id) => !view.records.has(id),
  );
  if (missing.length === 0 || nodes.length < minInSync) {
    return [];
  }
  const current = placementOf(view);
  for (const id of missing) {
    current.set(id, []);
  }
  const placed = placeReplicas({
    nodes,
    replicationFactor: copies,
    partitions: current,
    zones: view.zones,
  });
  const ordered = assignInitialLeaders(placed, nodes);
  return missing.map((id) => decisionOf(id, 'creation', firstRecord(view, id, ordered.get(id)!)));
}

function firstRecord(
  { nodes, cluster, nonce }: ControllerView,
  partition: number,
  replicas: readonly string[],
): Proposal {
  const alive = replicas.map((node) => ({ node, incarnation: nodes.get(node)!.incarnation }));
  const record: PartitionRecord = {
    leader: replicas[0],
    leaderIncarnation: alive[0]!.incarnation,
    leaderEpoch: 1,
    inSync: replicas.map((node) => ({ node, storageId: nodes.get(node)!.storageId })),
    replicas,
    target: undefined,
    minInSync: cluster.minInSync,
    minInSyncWanted: cluster.minInSync,
    nonce: `${nonce}:${partition}`,
  };
  return { version: 0, record, alive };
}

function election(
  view: ControllerView,
  { partition, versioned, nodes, nonce }: PartitionView,
): ControllerDecision | undefined {
  // The partition number itself would spread badly: one node often leads every second partition.
  const rotation = Math.floor(partition / 2);
  const proposal = electLeader(versioned, nodes, nonce, logsOf(view, partition), rotation);
  if (proposal === undefined) {
    return undefined;
  }
  const { leader, leaderIncarnation } = versioned.record;
  const before = leader === undefined ? undefined : nodes.get(leader);
  if (before?.incarnation !== leaderIncarnation || before === undefined) {
    return decisionOf(partition, 'election', proposal);
  }
  if (before.isSuspected) {
    return decisionOf(partition, 'suspicion', proposal);
  }
  return decisionOf(partition, 'drain', proposal, leader);
}

/**
 * Whether a leader election must wait for more replicas to report their log ends, after a node or
 * the controller has started (docs/internals/replication.md, rule 6).
 */
function mustWaitForReports(
  view: ControllerView,
  { partition, versioned, nodes }: PartitionView,
  now: number,
) {
  const { record } = versioned;
  if (record.inSync.length === 1 || !needsLeader(record, nodes)) {
    return false;
  }
  const candidates = candidatesOf(record, nodes).map(({ node }) => node);
  const hasReported = (node: string) => view.reports.get(node)?.logs.has(partition);
  const isNew = (node: string) => now - view.liveSince.get(node)! < view.settings.logsWithinMs;
  // A candidate may have a rolled-back disk that looks sound to the coordinator. Fewer than
  // `minInSync` disks may be lost, so the longest of that many logs has every committed entry.
  return candidates.filter(hasReported).length < record.minInSync && candidates.some(isNew);
}

function logsOf({ reports }: ControllerView, partition: number): ReadonlyMap<string, LogReport> {
  const logs = new Map<string, LogReport>();
  for (const [node, report] of reports) {
    const log = report.logs.get(partition);
    if (log !== undefined) {
      logs.set(node, log);
    }
  }
  return logs;
}

/**
 * Takes the next step of a move whose new replicas are in sync. The leader changes first. The old
 * one stays a follower for a while, to learn whether its last requests were committed.
 */
function moveEnd(
  view: ControllerView,
  state: PartitionView,
  wanted: WantedReplicas | undefined,
  now: number,
): ControllerDecision | undefined {
  const { partition, versioned, nodes, nonce } = state;
  if (versioned.record.target === undefined) {
    return undefined;
  }

  // A lost node without a redirect has no replacement.
  const irreplaceable = wanted?.reason === 'redirect' ? [] : lostNodesOf(view, partition, now);
  const paused = irreplaceable.filter((node) => isPaused(view, partition, node));
  const end = endMove(versioned, nodes, nonce, paused);
  if (end === undefined) {
    return undefined;
  }

  const { leader, inSync } = versioned.record;
  const node = end.record.leader!;
  if (node === leader) {
    const changedAt = view.leadership.get(partition)?.at ?? Number.NEGATIVE_INFINITY;
    const mustWait = end.record.inSync.length < inSync.length && now - changedAt < undecidedMs;
    return mustWait ? undefined : decisionOf(partition, 'moved', end);
  }

  // A draining node would give the lead back to an old replica, so that the move never ended.
  const { isDraining, incarnation } = nodes.get(node)!;
  const proposal = isDraining ? end : leadFromTarget(versioned, { node, incarnation }, nonce);
  return decisionOf(partition, 'moved', proposal, leader);
}

function move(
  state: PartitionView,
  wanted: WantedReplicas | undefined,
  slots: MoveLimiter,
): ControllerDecision | undefined {
  if (wanted === undefined) {
    return undefined;
  }
  const { partition, versioned, nonce } = state;
  const { record } = versioned;
  const isMoving = record.target !== undefined;
  if (isMoving && wanted.reason !== 'redirect') {
    return undefined;
  }

  if (!isMoving && hasSameNodes(wanted.replicas, record.replicas)) {
    const proposal = {
      ...versioned,
      record: { ...record, replicas: wanted.replicas, nonce },
      alive: [],
    };
    return decisionOf(partition, 'order', proposal);
  }

  const proposal = beginMove(versioned, wanted.replicas, nonce, wanted.standIn);
  return slots.take(partition, proposal.record)
    ? decisionOf(partition, wanted.reason, proposal)
    : undefined;
}

/**
 * Raises a partition's minimum of in-sync replicas to the cluster's setting, once the partition can
 * lose a member and still have that many (docs/internals/replication.md, rule 47). Never lowers it.
 */
function raiseMinInSync(
  view: ControllerView,
  state: PartitionView,
): ControllerDecision | undefined {
  const { partition, versioned, nodes, nonce } = state;
  const { record } = versioned;
  const { minInSync } = view.cluster;
  if (record.minInSyncWanted >= minInSync || record.target !== undefined) {
    return undefined;
  }
  const healthy = record.inSync.filter((member) => isHealthy(member, nodes));
  if (healthy.length <= minInSync) {
    return undefined;
  }
  const raised = { ...record, minInSync, minInSyncWanted: minInSync, nonce };
  return decisionOf(partition, 'minInSync', { ...versioned, record: raised, alive: [] });
}

/** Proposes moving the leadership of a few partitions back to their preferred replica. */
function preferredElections(view: ControllerView, now: number): ControllerDecision[] {
  const decisions: ControllerDecision[] = [];
  for (const [partition, versioned] of [...view.records].sort(([a], [b]) => a - b)) {
    const { record } = versioned;
    const node = record.replicas[0]!;
    const live = view.nodes.get(node);
    if (node === record.leader || record.leader === undefined || live === undefined) {
      continue;
    }
    const { storageId, incarnation } = live;
    if (!isMember(record.inSync, { node, storageId }) || !isSettled(view, partition, now)) {
      continue;
    }
    const { isSuspected, isDraining } = nodesWithSuspicion(view, partition, record, now).get(node)!;
    if (isSuspected || isDraining) {
      continue;
    }
    const proposal = proposeLeader(versioned, { node, incarnation }, `${view.nonce}:${partition}`);
    decisions.push(decisionOf(partition, 'preferred', proposal, record.leader));
    if (decisions.length === view.settings.preferredMax) {
      break;
    }
  }
  return decisions;
}

/**
 * Whether partition `id` has kept its leader long enough to move to the preferred one. The wait has
 * a backoff.
 */
function isSettled(
  { leadership, settings: { preferAfterMs } }: ControllerView,
  id: number,
  now: number,
) {
  const changes = leadership.get(id);
  return (
    changes === undefined ||
    now - changes.at >= backoffMs(preferAfterMs, changes.inARow, 256 * preferAfterMs)
  );
}

function decisionOf(
  partition: number,
  reason: DecisionReason,
  proposal: Proposal,
  handsOver?: string,
): ControllerDecision {
  return { partition, reason, proposal, handsOver };
}
