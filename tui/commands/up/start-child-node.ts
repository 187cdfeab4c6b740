import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { extname, join } from 'node:path';
import { CommandError } from '../command-error.ts';
import type { ServeSettings } from '../serve/node-options.ts';
import { withNodeSettings } from '../serve/v8-and-malloc-settings.ts';
import { stayMessage } from '../serve/watch-parent-process.ts';
import { NodeLog } from './node-log.ts';
import { serveArguments, serveEnvironment } from './serve-arguments.ts';

/** A node in a process of its own. */
export interface ChildNode {
  readonly address: string;
  /** The REST address, then the addresses of other protocols. */
  readonly addresses: readonly string[];
  readonly pid: number;
  /** Resolves when the process has exited, for any reason. */
  readonly ended: Promise<void>;
  /** Stops the node cleanly and waits for it to exit. */
  stop(): Promise<void>;
  /** Lets the node keep running after this process exits. */
  release(): Promise<void>;
  /** The reason why the node exited. Undefined while it runs. */
  endReason(): string | undefined;
  /** Whether the node has exited on request. */
  wasStopped(): boolean;
}

interface StartChildOptions {
  readonly signal: AbortSignal;
  /** Called as soon as the process exists, even if it then fails to start. */
  readonly spawned?: (pid: number) => void;
  /** Called every second while the node waits for its cluster's records, with the reason. */
  readonly waits?: (reason: string) => void;
}

/** Time between SIGTERM and SIGKILL. A clean stop takes less. */
export const stopMs = 15_000;

/**
 * Starts `chasqui serve` and waits until it is ready. The node exits when our IPC channel closes,
 * even after kill -9. It gets its own process group, so Ctrl-C at the terminal does not reach it.
 * @throws CommandError `node_failed` with the node's error, or the reason of the signal
 */
export async function startChildNode(
  settings: ServeSettings,
  { signal, spawned, waits }: StartChildOptions,
): Promise<ChildNode> {
  const log = new NodeLog(settings.data);
  const program = join(import.meta.dirname, '..', '..', `main${extname(import.meta.filename)}`);
  const { execArgv, env } = withNodeSettings({ execArgv: [], env: serveEnvironment(settings) });
  const child = spawn(
    process.execPath,
    [...execArgv, program, ...serveArguments(settings), '--stop-with-parent'],
    {
      env,
      stdio: ['ignore', log.descriptor, log.descriptor, 'ipc'],
      detached: true,
    },
  );
  log.close();
  if (child.pid !== undefined) {
    spawned?.(child.pid);
  }
  const ended = once(child, 'exit').then(() => {});
  const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const stop = async (): Promise<void> => {
    if (hasEnded()) {
      return;
    }
    child.kill('SIGTERM');
    const killTimer = setTimeout(() => child.kill('SIGKILL'), stopMs);
    await ended;
    clearTimeout(killTimer);
  };
  const release = async (): Promise<void> => {
    if (hasEnded()) {
      return;
    }
    await new Promise((sent) => child.send(stayMessage, sent));
    child.disconnect();
    child.unref();
  };
  const logPoller = waits && setInterval(() => reportWaiting(log, waits), 1_000);
  const serving = Promise.race([once(child, 'message', { signal }), ended]).finally(() =>
    clearInterval(logPoller),
  );
  const first = await serving.catch(async (error: unknown) => {
    await stop();
    throw signal.aborted ? signal.reason : error;
  });
  if (first === undefined) {
    throw new CommandError('node_failed', exitReason(log));
  }
  const [{ addresses }] = first as [{ readonly addresses: readonly string[] }];
  const wasStopped = (): boolean => child.exitCode === 0;
  const endReason = (): string | undefined => {
    if (wasStopped()) {
      return 'it was stopped';
    }
    return hasEnded() ? exitReason(log, child.signalCode) : undefined;
  };
  return {
    address: addresses[0]!,
    addresses,
    pid: child.pid!,
    ended,
    stop,
    release,
    endReason,
    wasStopped,
  };
}

function reportWaiting(log: NodeLog, waits: (reason: string) => void): void {
  const [, reason] =
    /"event":"node_waits","reason":("(?:[^"\\]|\\.)*")/.exec(log.tail().reverse().join()) ?? [];
  if (reason !== undefined) {
    waits(JSON.parse(reason));
  }
}

/**
 * Finds the reason for a node's exit in its log. A killed node logs none, so the signal is named
 * instead.
 */
function exitReason(log: NodeLog, signal: NodeJS.Signals | null = null): string {
  const tail = log.tail();
  const said = tail
    .findLast((line) => line.startsWith('chasqui: '))
    ?.replace(/^chasqui: (.*) \(\w+\)$/, '$1');
  const more = `see ${log.file}`;
  if (said === undefined && signal !== null) {
    return `${signal} ended it (${more})`;
  }
  return said === undefined
    ? `The node exited without an error message; ${more}: ${tail.join(' / ')}`
    : `${said} (${more})`;
}
