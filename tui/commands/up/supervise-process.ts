/** A running server process. */
interface Running {
  /** Resolves when the process has exited, for any reason. */
  readonly ended: Promise<void>;
  endReason(): string | undefined;
  /** Whether the process has exited on request, for example by `chasqui down`. */
  wasStopped?(): boolean;
  stop(): Promise<void>;
}

interface RestartHooks<R extends Running> {
  /** Restarts the server at its old address. Rejects on failure or abort. */
  readonly startAgain: (signal: AbortSignal) => Promise<R>;
  readonly hasEnded: (why: string) => void;
  readonly servesAgain?: (running: R) => void;
  readonly isGivenUp: (why: string) => void;
  /** A clock in ms, for tests. */
  readonly now?: () => number;
}

export interface SupervisedProcess<R extends Running> {
  /** The supervised server's current process. It changes at each restart. */
  readonly running: R;
  /** Stops the process without restarting it. */
  stop(): Promise<void>;
  /** Ends the supervision and leaves the process running. */
  leave(): void;
}

/**
 * A supervised process that exits within this time of its start counts towards the crash loop
 * limit.
 */
const soonMs = 60_000;
const soonMax = 5;

/**
 * Throws the reason why an ended process stays down, if there is one. `soon` counts its early exits
 * in a row.
 */
function requireRestartable(ended: Running, soon: number): void {
  if (ended.wasStopped?.()) {
    throw new Error(ended.endReason());
  }
  if (soon > soonMax) {
    throw new Error(`it ended ${soon} times: ${ended.endReason()}`);
  }
}

/** Restarts a process whenever it exits unexpectedly. */
export function superviseProcess<R extends Running>(
  first: R,
  keeping: RestartHooks<R>,
): SupervisedProcess<R> {
  const { hasEnded, isGivenUp, now = () => performance.now(), servesAgain, startAgain } = keeping;
  const stopping = new AbortController();
  let running = first;
  const keep = async (): Promise<void> => {
    for (let soon = 0; ;) {
      const since = now();
      await running.ended;
      if (stopping.signal.aborted) {
        return;
      }
      soon = now() - since < soonMs ? soon + 1 : 0;
      requireRestartable(running, soon);
      hasEnded(running.endReason() ?? '');
      running = await startAgain(stopping.signal);
      if (stopping.signal.aborted) {
        return running.stop();
      }
      servesAgain?.(running);
    }
  };
  const kept = keep().catch((error: Error) => {
    if (!stopping.signal.aborted) {
      isGivenUp(error.message);
    }
  });
  return {
    get running() {
      return running;
    },
    leave: () => stopping.abort(),
    async stop() {
      stopping.abort();
      await running.stop();
      await kept;
    },
  };
}
