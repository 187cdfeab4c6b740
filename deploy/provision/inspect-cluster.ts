import { dirname } from 'node:path';
import { PreflightError } from './errors.ts';
import { inspect, type Server, sshCheckCommand, type UnreachableServer } from './inspect-server.ts';
import { recordStopped } from './report-stopped-services.ts';
import { readServerList } from './server-list.ts';
import { namesOf } from './terminal.ts';

/** The servers of a list. One server is a single node, without ZooKeeper. */
export interface ServerCluster {
  /** The directory of the list, which also has the operator's settings. */
  readonly directory: string;
  /** The names of all listed servers, in the list's order. */
  readonly names: readonly string[];
  /** The servers that the laptop reaches. */
  readonly servers: readonly Server[];
  readonly unreachable: readonly UnreachableServer[];
}

const zooKeeperServers = 3;

/** Reads the list, and inspects each server. It changes nothing. @throws PreflightError */
export async function openCluster(
  listFile: string,
  inspectServer = inspect,
): Promise<ServerCluster> {
  const list = readServerList(listFile);

  const servers: Server[] = [];
  const unreachable: UnreachableServer[] = [];
  // One at a time, because ssh may ask the operator about a new host key.
  for (const listed of list) {
    const found = await inspectServer(listed);
    if ('remote' in found) {
      servers.push(found);
    } else {
      unreachable.push(found);
    }
  }

  for (const server of servers.filter(({ data, isRunning }) => data !== 'none' && !isRunning)) {
    recordStopped(server, 'chasqui');
  }
  return {
    directory: dirname(listFile),
    names: list.map(({ name }) => name),
    servers,
    unreachable,
  };
}

export const unreachableText = (server: UnreachableServer): string =>
  `cannot use ${server.login} (${server.name}): ${server.reason}`;

/** @throws PreflightError if a server is unreachable */
export function requireAllServers({ unreachable }: ServerCluster): void {
  if (unreachable.length > 0) {
    const lines = unreachable.map(unreachableText);
    const advice = `Start ${namesOf(unreachable)}, or correct the list. This must work: ${sshCheckCommand(unreachable[0]!)}`;
    throw new PreflightError([...lines, advice].join('\n'));
  }
}

/** @throws PreflightError if a restore was interrupted */
export function requireNoRestore({ servers }: ServerCluster): void {
  const server = servers.find(({ isRestoreUnfinished }) => isRestoreUnfinished);
  if (server !== undefined) {
    throw new PreflightError(
      `A restore was interrupted on ${server.name}. Run the command restore again.`,
    );
  }
}

/** @throws PreflightError unless all servers are reachable and set up */
export function requireInstalled(cluster: ServerCluster): void {
  requireAllServers(cluster);
  requireNoRestore(cluster);

  const fresh = cluster.servers.filter(({ release, settings }) => !release || !settings);
  if (fresh.length > 0) {
    throw new PreflightError(
      `Chasqui is not set up on ${namesOf(fresh)}. First run this script without a command.`,
    );
  }
}

export const isSingle = ({ names }: ServerCluster): boolean => names.length === 1;

/** The id of the ZooKeeper on a server. Undefined if none runs there. */
export function zooKeeperIdOf(cluster: ServerCluster, { name }: Server): number | undefined {
  const position = cluster.names.indexOf(name) + 1;
  return isSingle(cluster) || position > zooKeeperServers ? undefined : position;
}

/** The reachable servers that run ZooKeeper. */
export const zooKeepersOf = (cluster: ServerCluster): Server[] =>
  cluster.servers.filter((server) => zooKeeperIdOf(cluster, server) !== undefined);
