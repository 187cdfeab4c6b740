import type { NodeSettings, RunningNode } from '../../../broker/main.ts';
import { unlessAborted } from '../../client/internal.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';

/** Describes a running node. */
export interface ServingNode {
  readonly addresses: readonly string[];
  readonly data: string;
  readonly pid: number;
  readonly registration?: NodeSettings['registration'];
  /** Set only if the store has no user. */
  readonly lacksUsers?: true;
  /** Set only if the store has no admin. */
  readonly lacksAdmin?: true;
  /** Set only if the data directory has an admin's session. */
  readonly localAdmin?: true;
  /** The name of the client connection (context) that was saved for the node. */
  readonly context?: string;
  /** Whether the node was already running, started by another process. */
  readonly attached?: boolean;
}

/**
 * Runs a node in this process. Yields its addresses once it serves. Ends after a clean shutdown,
 * which the first interrupt or `stop` begins. @throws CommandError if the node cannot start or
 * fails
 */
export async function* runNode(
  settings: NodeSettings,
  { signal, shell }: CommandContext,
  stop?: AbortSignal,
): AsyncGenerator<ServingNode, void, undefined> {
  const { releaseStartMemory, startNode } = await import('../../../broker/main.ts');
  const stopped = stop === undefined ? signal : AbortSignal.any([signal, stop]);
  let node: RunningNode | undefined;
  // Listen before the start: a reload may arrive while the node is not serving yet.
  const stopReloading = shell.onReload(() => node?.renewCertificates());
  let failure: Error | undefined;
  try {
    node = await startNode(settings, undefined, stopped).catch((error: unknown) => {
      if (!stopped.aborted) {
        throw toStartError(error);
      }
      if (settings.isAttended) {
        throw error;
      }
      // A standby, or a node that waits for its database, may never serve. Its stop is clean too.
      return undefined;
    });
    if (node === undefined) {
      return;
    }
    releaseStartMemory(settings);
    yield {
      addresses: node.addresses,
      data: settings.data,
      pid: process.pid,
      registration: settings.registration,
      ...(!node.hadUsers && { lacksUsers: true }),
      ...(!node.hadAdmin && { lacksAdmin: true }),
      ...(settings.localAdmin && { localAdmin: true }),
    };
    failure = await unlessAborted(node.failed, stopped).catch(() => undefined);
  } finally {
    stopReloading();
    await node?.close();
  }
  if (failure !== undefined) {
    throw new CommandError('node_failed', `The node cannot go on: ${failure.message}`);
  }
}

/** Converts an error from starting a node or opening its store to a CommandError. */
function toStartError(error: unknown): unknown {
  // Errors are matched by name, because broker classes are not imported here.
  const { name, code, reason, message } = error as {
    name?: string;
    code?: string;
    reason?: string;
    message: string;
  };
  if (name === 'StorageError' && code === 'in_use') {
    return new CommandError('data_in_use', message, { cause: error });
  }
  if (name === 'StorageError' && code === 'invalid') {
    return new CommandError('usage', message, { cause: error });
  }
  if (name === 'AbortError') {
    return error;
  }
  if (name === 'RecoveryRefusal') {
    return new CommandError('recovery_refused', message);
  }
  if (name === 'StoreRefusal') {
    return new CommandError('store_refused', message);
  }
  if (name === 'SettingError' || name === 'ZooKeeperUrlError' || name === 'PluginError') {
    return new CommandError('usage', message);
  }
  if (name === 'PeerNetworkError' || name === 'ListenError') {
    return new CommandError(reason === 'address_in_use' ? reason : 'usage', message);
  }
  return new CommandError('node_failed', message, { cause: error });
}

/**
 * Awaits an operation on a node's database. Its errors get the same words as those of a starting
 * node.
 */
export async function withStartErrors<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    const { name, code, message } = error as Error & { code?: string };
    // A backup may run out of space while its node is well.
    if (name === 'StorageError' && code === 'full') {
      throw new CommandError('storage_full', message, { cause: error });
    }
    throw toStartError(error);
  }
}
