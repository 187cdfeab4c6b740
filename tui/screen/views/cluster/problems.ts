import type { ClusterReport } from '../../../operations/cluster-report.ts';
import { bytesText, counted } from '../../../text/numbers.ts';
import { type ClusterNode, diskOf, partitionsByTrouble } from './health.ts';

export interface ClusterProblem {
  /** The thing that has the problem, such as `node n3`. */
  readonly about: string;
  readonly text: string;
  /** A few words for the top line, such as `n3 down`. */
  readonly short: string;
  readonly isSevere: boolean;
  /** The node or `partition N` that the cluster view should select. */
  readonly select: string;
}

const troubleTexts = {
  'without a leader': 'No leader: messages cannot be sent or received.',
  'with too few copies': 'Not enough copies: new messages are refused.',
  'missing a copy': 'A copy is missing.',
};
const lowDiskBytes = 1024 ** 3;

function troubleOfNode(
  cluster: ClusterReport,
  node: ClusterNode,
): [string, string, isSevere?: boolean] | undefined {
  const { freeBytes: free, full } = diskOf(cluster, node);
  const isExplained = cluster.findings?.some(
    (each) => each.kind === 'link' && each.node === node.name,
  );
  if (node.intermittent) {
    return undefined;
  }
  if (node.cutOff) {
    return isExplained ? undefined : ['cut off', 'Cut off: it runs, but apart from the cluster.'];
  }
  if (node.waiting) {
    return undefined; // A finding gives its reason.
  }
  if (node.stopped) {
    return ['stopped', 'Stopped: it was shut down on purpose.'];
  }
  if (!node.live) {
    return ['down', 'Down: it does not answer.'];
  }
  if (full) {
    return ['disk full', 'Disk full: new messages are refused.'];
  }
  return free < lowDiskBytes
    ? ['low on disk', `Only ${bytesText(free)} of disk space is free.`, false]
    : undefined;
}

/** The problems of a cluster or a single node, the severe ones first. */
export function clusterProblems(cluster: ClusterReport): ClusterProblem[] {
  const problems = (cluster.findings ?? []).map(
    ({ kind, node, text, short, isSevere }): ClusterProblem => {
      return { about: node === '' ? kind : `node ${node}`, text, short, isSevere, select: node };
    },
  );
  if (!cluster.coordinatorReachable) {
    const text = 'Not reachable: if a node fails, partitions with a copy on it refuse sends.';
    problems.push({
      about: 'coordinator',
      text,
      short: 'no coordinator',
      isSevere: true,
      select: '',
    });
  }
  for (const node of cluster.nodes) {
    const { name } = node;
    const [short, text, isSevere = true] = troubleOfNode(cluster, node) ?? [];
    if (text) {
      problems.push({
        about: `node ${name}`,
        text,
        short: `${name} ${short}`,
        isSevere,
        select: name,
      });
    }
  }
  for (const [trouble, partitions] of partitionsByTrouble(cluster)) {
    if (trouble === 'moving') {
      continue;
    }
    const about = counted(partitions.length, 'partition');
    const select = `partition ${partitions[0]!.partition}`;
    const isSevere = trouble !== 'missing a copy';
    problems.push({
      about,
      text: troubleTexts[trouble],
      short: `${about} ${trouble}`,
      isSevere,
      select,
    });
  }
  return problems.sort((a, b) => Number(b.isSevere) - Number(a.isSevere));
}
