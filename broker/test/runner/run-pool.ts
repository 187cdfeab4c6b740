export interface Job {
  /**
   * Whether the job runs a real cluster. Its nodes have real timeouts, so only a few clusters share
   * the machine.
   */
  readonly isCluster: boolean;
  /**
   * Whether the job adds network interfaces to the machine, or needs them to stay as they are. The
   * two kinds never run together, because Chromium fails all its open requests when an interface
   * comes or goes.
   */
  readonly network?: 'changes' | 'steady' | undefined;
  run(): Promise<void>;
}

/**
 * How many jobs run at once. The numbers are fixed, so that every run puts the same load on the
 * machine.
 */
export interface PoolSize {
  readonly jobs: number;
  readonly clusters: number;
}

/** Starts the jobs in order. A job that must wait for its turn lets later jobs pass. */
export async function runPool(jobs: readonly Job[], size: PoolSize): Promise<void> {
  const waiting = [...jobs];
  const running = new Set<Job>();
  const mayStart = ({ isCluster, network }: Job): boolean => {
    const others = [...running];
    if (isCluster && others.filter((other) => other.isCluster).length >= size.clusters) {
      return false;
    }
    return network === undefined || others.every((other) => (other.network ?? network) === network);
  };
  // A lane ends when no waiting job may start. The lanes whose jobs hold those back then take them.
  const runLane = async () => {
    for (;;) {
      const index = waiting.findIndex(mayStart);
      if (index < 0) {
        return;
      }
      const job = waiting.splice(index, 1)[0]!;
      running.add(job);
      await job.run();
      running.delete(job);
    }
  };
  await Promise.all(Array.from({ length: size.jobs }, runLane));
}
