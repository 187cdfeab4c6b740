export interface Job {
  /** Whether the job runs a real cluster. Its nodes have real timeouts, so only a few clusters share the machine. */
  readonly isCluster: boolean;
  run(): Promise<void>;
}

/** How many jobs run at once. The numbers are fixed, so that every run puts the same load on the machine. */
export interface PoolSize {
  readonly jobs: number;
  readonly clusters: number;
}

/** Starts the jobs in order. A cluster that must wait for its turn lets later jobs pass. */
export async function runPool(jobs: readonly Job[], size: PoolSize): Promise<void> {
  const waiting = [...jobs];
  let clusters = 0;
  // A lane ends when only clusters wait. The lanes that run clusters then take those.
  const runLane = async () => {
    for (;;) {
      const index = waiting.findIndex(({ isCluster }) => !isCluster || clusters < size.clusters);
      if (index < 0) return;
      const job = waiting.splice(index, 1)[0]!;
      clusters += Number(job.isCluster);
      await job.run();
      clusters -= Number(job.isCluster);
    }
  };
  await Promise.all(Array.from({ length: size.jobs }, runLane));
}
