import type { Cluster } from '../../../../proto/http/cluster.ts';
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
  'missing a copy': 'A copy is missing. Messages still flow.',
};
const lowDiskBytes = 1024 ** 3;

/** The problems of a cluster or a single node, the severe ones first. */
export function clusterProblems(cluster: Cluster): ClusterProblem[] {
  const problems: ClusterProblem[] = [];
  if (!cluster.coordinatorReachable) {
    const text = 'Not reachable: a node that fails is not replaced.';
    problems.push({ about: 'coordinator', text, short: 'no coordinator', isSevere: true, select: '' });
  }
  for (const node of cluster.nodes as ClusterNode[]) {
    const { name, live, stopped } = node;
    const add = (short: string, text: string, isSevere = true) =>
      problems.push({ about: `node ${name}`, text, short: `${name} ${short}`, isSevere, select: name });
    const { freeBytes: free, full } = diskOf(cluster, node);
    if (stopped) add('stopped', 'Stopped: it was shut down on purpose.');
    else if (!live) add('down', 'Down: it does not answer.');
    else if (full) add('disk full', 'Disk full: new messages are refused.');
    else if (free < lowDiskBytes) add('low on disk', `Only ${bytesText(free)} of disk space is free.`, false);
  }
  for (const [trouble, partitions] of partitionsByTrouble(cluster)) {
    if (trouble === 'moving') continue;
    const about = counted(partitions.length, 'partition');
    const select = `partition ${partitions[0]!.partition}`;
    const isSevere = trouble !== 'missing a copy';
    problems.push({ about, text: troubleTexts[trouble], short: `${about} ${trouble}`, isSevere, select });
  }
  return problems.sort((a, b) => Number(b.isSevere) - Number(a.isSevere));
}
