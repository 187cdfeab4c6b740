import type { NodeAnnouncement, WaitReason } from '../../core/cluster/recovery/store-admission.ts';

const keepAside =
  'Its data is kept whole. To join empty, stop the node, run chasqui storage set-aside, and start the node again.';
const recover = 'If it is gone for good, start all nodes and run chasqui cluster recover.';
const movePage = 'docs/cluster.md#move-to-another-zookeeper';

export const moveText = `To move the cluster instead, stop all nodes, delete the old path, start them at the new one, and recover: see ${movePage}.`;

export const fullText =
  'The disk is full, so this store cannot take part in the recovery. Free some space.';

/** The line for a store whose old replicas of revived partitions cannot be written into a file. */
export function notKeptText(partitions: readonly number[], failure: string): string {
  return `This store has old replicas of revived partitions (${partitions.join(', ')}), and cannot keep them in a file in the data directory. ${failure.replace(/\.?$/, '.')} The node keeps retrying. ${keepAside}`;
}

export const catalogText =
  'This store was restored, is empty or has failed, so the node waits for a leader of the catalog. If no node has a sound store, as after a restore of the whole cluster, start all nodes and run chasqui cluster recover.';

/** The line for a node whose catalog has no leader, because these members are all down. */
export const awaitedMembersText = (nodes: readonly string[]): string =>
  `The node waits for a leader of the catalog. Start ${nodes.join(' or ')}, whose replica of it is in sync. If no such replica can return, start all other nodes and run chasqui cluster recover.`;

/** The line for a restored store where the usual advice would harm, or undefined. */
export function restoredText(
  reason: WaitReason,
  coordinatorUrl: string,
  joinedAt: string | undefined,
): string | undefined {
  const whole = 'To restore the whole cluster, start all nodes and run chasqui cluster recover.';
  if (reason === 'leftOut') {
    return `The cluster at ${coordinatorUrl} went on without this store, which was restored or has failed. ${whole} Only if other nodes still serve the cluster: stop this node, run chasqui storage set-aside, and start it again.`;
  }
  if (reason !== 'missing') {
    return undefined;
  }
  const repair = `Only to repair one node of the cluster that runs at ${joinedAt}, correct --coordinator.`;
  return `ZooKeeper has no cluster at ${coordinatorUrl}, and this store was restored, or has failed. ${whole}${joinedAt && joinedAt !== coordinatorUrl ? ` ${repair}` : ''}`;
}

/** The reasons that can last while other nodes use the cluster. The others end at the next poll. */
const lastingReasons: readonly WaitReason[] = ['leftOut', 'older', 'foreign'];

/** The line of each node that waits for an operator, by name. The lines have no address. */
export function waitTextsByNode(announcements: readonly NodeAnnouncement[]): Map<string, string> {
  return new Map(
    announcements.flatMap(({ node, reason }) =>
      reason && lastingReasons.includes(reason) ? [[node, waitReasonText(reason)]] : [],
    ),
  );
}

/**
 * The one line that tells the operator why a node waits at the coordinator `coordinatorUrl`, and
 * what to do.
 */
export function waitReasonText(
  reason: WaitReason,
  coordinatorUrl?: string,
  joinedAt?: string,
): string {
  const at = coordinatorUrl === undefined ? '' : ` at ${coordinatorUrl}`;
  const isElsewhere = joinedAt && joinedAt !== coordinatorUrl;
  const member = `a member of one${isElsewhere ? `, which it joined at ${joinedAt}` : ''}`;
  const move = isElsewhere ? ` To move the cluster here, see ${movePage}.` : '';
  switch (reason) {
    case 'missing':
      return `ZooKeeper has no cluster${at}, and this store is ${member}. Correct --coordinator, or bring ZooKeeper's data back. ${recover}${move}`;
    case 'older':
      return `The records${at} are older than this store. Bring ZooKeeper's newest data back. ${recover}`;
    case 'foreign':
      return `ZooKeeper has another cluster${at}, and this store is ${member}. Correct --coordinator, or give the other cluster its own path.`;
    case 'leftOut':
      return `The cluster${at} went on without this store, which may hold messages that the cluster lacks. ${keepAside}`;
    case 'othersWait':
      return `ZooKeeper has no cluster${at}, and members of one wait there. See their logs for what to do.`;
    case 'recovering':
      return `chasqui cluster recover runs${at}. The node continues when the recovery is finished.`;
  }
}
