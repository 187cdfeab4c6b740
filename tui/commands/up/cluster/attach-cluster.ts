import { isProcessAlive } from '../../../client/internal.ts';
import type { CommandContext } from '../../command.ts';
import { CommandError } from '../../command-error.ts';
import { isNodeReady } from '../find-local-node.ts';
import { pollUntil } from '../poll-until.ts';
import {
  type ClusterClaim,
  type ClusterFile,
  type ClusterProcess,
  claimCluster,
  readLiveClusterFile,
  type ServingCluster,
} from './cluster-file.ts';

/** How long to wait for another `chasqui up` process to start its cluster. */
const startingMs = 60_000;
/** How long to wait for leftover nodes and ZooKeeper to exit. */
const endingMs = 30_000;

export interface RunningCluster extends ServingCluster {
  /** Process id of the `chasqui up` command that runs the cluster. */
  readonly pid: number;
}

/**
 * Waits for the cluster that runs on this data directory. If there is none, claims the directory
 * for a new one.
 * @throws CommandError `data_in_use`
 */
export async function attachOrClaim(
  data: string,
  context: CommandContext,
): Promise<RunningCluster | ClusterClaim> {
  const claimed = await claimCluster(data);
  if (claimed.kind === 'held') {
    return whenServing(data, claimed.clusterFile, context);
  }
  // If leftover processes do not exit, cluster.json keeps listing them for the next `up`.
  await untilGone(claimed.leftBehind, context);
  await claimed.claim.beginAnew();
  return claimed.claim;
}

/**
 * Finds the cluster that another process runs on this data directory. @throws CommandError
 * `data_in_use`
 */
export async function findRunningCluster(
  data: string,
  context: CommandContext,
): Promise<RunningCluster | undefined> {
  const clusterFile = await readLiveClusterFile(data);
  return clusterFile && whenServing(data, clusterFile, context);
}

async function whenServing(
  data: string,
  held: ClusterFile,
  { signal, note }: CommandContext,
): Promise<RunningCluster> {
  if (held.serving === undefined) {
    note(`process ${held.pid} starts a cluster on this data directory: waiting for it`);
  }
  const isDecided = async (): Promise<RunningCluster | 'gone' | undefined> => {
    const now = await readLiveClusterFile(data);
    if (now === undefined) {
      return 'gone';
    }
    const ready = await Promise.all((now.serving?.nodes ?? []).map(isNodeReady));
    return ready.includes(true) ? { pid: now.pid, ...now.serving! } : undefined;
  };
  const decided = await pollUntil(isDecided, { deadlineMs: startingMs, signal });
  if (decided !== undefined && decided !== 'gone') {
    return decided;
  }
  const what =
    decided === 'gone'
      ? 'has just ended: try again'
      : 'has it, and no node serves; end it, or remove cluster.json there if it is something else';
  throw new CommandError('data_in_use', `${data} is in use: process ${held.pid} ${what}.`);
}

/** Waits until the child processes of a killed `chasqui up` command have exited. */
async function untilGone(
  processes: readonly ClusterProcess[],
  { signal, note }: CommandContext,
): Promise<void> {
  const left = () => processes.filter(({ pid }) => isProcessAlive(pid));
  const text = () =>
    left()
      .map(({ name, pid }) => `${name} (process ${pid})`)
      .join(', ');
  if (left().length === 0) {
    return;
  }
  note(`waiting for processes of an earlier start to exit: ${text()}`);
  const gone = await pollUntil(async () => left().length === 0 || undefined, {
    deadlineMs: endingMs,
    signal,
  });
  if (gone === undefined) {
    throw new CommandError(
      'data_in_use',
      `Processes of an earlier start still run: ${text()}. Stop them first.`,
    );
  }
}
