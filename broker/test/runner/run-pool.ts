export interface Job {
  /**
   * Whether the job runs a real cluster. Its nodes have real timeouts, so only one runs at a time.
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

/** Starts the jobs in order. A job that must wait for its turn lets later jobs pass. */
export async function runPool(jobs: readonly Job[], jobsAtOnce: number): Promise<void> {
  const waiting = [...jobs];
  const running = new Set<Job>();
  const mayStart = ({ isCluster, network }: Job): boolean => {
    const others = [...running];
    if (isCluster && others.some((other) => other.isCluster)) {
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
  await Promise.all(Array.from({ length: jobsAtOnce }, runLane));
}
