import { type Durations, secondsOf } from './durations.ts';
import { groupNeighbours } from './group-neighbours.ts';
import { importsFile } from './list-imports.ts';
import type { TestFile } from './list-test-files.ts';
import type { Job } from './run-pool.ts';

/** The files that share one process, with their needs and their recorded time. */
export interface PlannedJob extends Omit<Job, 'run'> {
  readonly files: readonly TestFile[];
  readonly seconds: number;
}

/**
 * The number of jobs that run at once: three on two cores, because tests also wait for disks and
 * timeouts. With more, nodes get so little CPU that their clients may take them for dead.
 */
export const jobsAtOnce = (cores: number): number => Math.ceil(1.5 * Math.min(cores, 4));

function importsRig({ program, tier }: TestFile, name: string): boolean {
  return tier !== 'quick' && importsFile(program, `broker/test/rig/${name}.ts`);
}

export const runsCluster = (file: TestFile): boolean => importsRig(file, 'cluster/with-zookeeper');

function networkOf(file: TestFile): Job['network'] {
  if (importsRig(file, 'network/network-namespaces')) {
    return 'changes';
  }
  return importsRig(file, 'http/with-browser') ? 'steady' : undefined;
}

/**
 * Returns the jobs in the order in which they should start. Clusters come first, because they run
 * one at a time. Slow jobs come before quick ones, which then keep the cores busy until the end.
 */
export function planJobs(files: readonly TestFile[], durations: Durations): PlannedJob[] {
  const jobs = groupNeighbours(files).map((group) => ({
    files: group,
    seconds: secondsOf(group, durations),
    isCluster: runsCluster(group[0]!),
    network: networkOf(group[0]!),
  }));
  return jobs.sort((a, b) => Number(b.isCluster) - Number(a.isCluster) || b.seconds - a.seconds);
}

/** Computes how long a run of these jobs takes on two cores, if each takes its recorded time. */
export function expectedSeconds(jobs: readonly PlannedJob[]): number {
  // The clusters follow each other in the first lane. Each other job takes the next free lane.
  const lanes = new Array<number>(jobsAtOnce(2)).fill(0);
  for (const { seconds, isCluster } of jobs) {
    const lane = isCluster ? 0 : lanes.indexOf(Math.min(...lanes));
    lanes[lane]! += seconds;
  }
  return Math.max(...lanes);
}
