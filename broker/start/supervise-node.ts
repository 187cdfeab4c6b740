import type { Router } from '../router/router-interface.ts';

export interface RunningNode {
  /** The URLs that the node listens on, with the actual ports. */
  readonly addresses: readonly string[];
  /**
   * Direct access to the broker, for code in the same process. A node that rejoins its cluster gets
   * a new one.
   */
  readonly router: Router;
  /** Whether any user existed when the node began to serve. */
  readonly hadUsers: boolean;
  /** Whether an enabled admin existed when the node began to serve. */
  readonly hadAdmin: boolean;
  /** Stops the node: ends long-polls, finishes pending writes and closes the store. Idempotent. */
  close(): Promise<void>;
  /**
   * Reloads the certificates now and logs the result. They are also reloaded when their files
   * change.
   */
  renewCertificates(): void;
  /** Resolves after a fatal error. The node then stops responding and must be closed. */
  readonly failed: Promise<Error>;
}

interface Restarts {
  /** Whether the node starts again after this error, instead of ending. */
  isCurable(error: unknown): boolean;
  /** Starts the node at these addresses. `after` is the error that ended its last run. */
  start(
    listen: readonly string[],
    signal: AbortSignal | undefined,
    after: unknown,
  ): Promise<RunningNode>;
}

/**
 * Starts a node, and starts it again in this process after each curable error, at the same
 * addresses.
 */
export async function superviseNode(
  listen: readonly string[],
  signal: AbortSignal | undefined,
  restarts: Restarts,
) {
  const start = async (
    ...[addresses, stop, first]: Parameters<Restarts['start']>
  ): Promise<RunningNode> => {
    for (let after = first; ;) {
      try {
        return await restarts.start(addresses, stop, after);
      } catch (error) {
        if (stop?.aborted || !restarts.isCurable(error)) {
          throw error;
        }
        after = error;
      }
    }
  };
  let node = await start(listen, signal, undefined);
  const closing = new AbortController();
  let restarting: Promise<unknown> = Promise.resolve();
  const restart = async (error: Error) => {
    await node.close();
    node = await start(withPorts(listen, node.addresses), closing.signal, error);
  };
  const failure = async (): Promise<Error> => {
    for (;;) {
      const error = await node.failed;
      if (closing.signal.aborted || !restarts.isCurable(error)) {
        return error;
      }
      restarting = restart(error).catch((refusal: Error) => refusal);
      const refusal = (await restarting) as Error | undefined;
      if (refusal !== undefined) {
        return closing.signal.aborted ? new Promise(() => {}) : refusal;
      }
    }
  };
  return {
    get addresses() {
      return node.addresses;
    },
    get router() {
      return node.router;
    },
    hadUsers: node.hadUsers,
    hadAdmin: node.hadAdmin,
    failed: failure(),
    renewCertificates: () => node.renewCertificates(),
    async close() {
      closing.abort();
      await restarting;
      await node.close();
    },
  } satisfies RunningNode;
}

/** Replaces port 0 in each address with the port that the system chose for it. */
function withPorts(listen: readonly string[], actual: readonly string[]): string[] {
  const open = actual.flatMap((address) => URL.parse(address) ?? []);
  return listen.map((address) => {
    const url = new URL(address);
    const index = open.findIndex(({ protocol }) => protocol === url.protocol);
    const [opened] = index < 0 ? [] : open.splice(index, 1);
    if (url.port === '0' && opened !== undefined) {
      url.port = opened.port;
    }
    return url.port === new URL(address).port ? address : url.href;
  });
}
