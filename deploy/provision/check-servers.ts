// Refuses a list that would damage what runs on the servers.

import { PreflightError } from './errors.ts';
import { isSingle, type ServerCluster, zooKeeperIdOf } from './inspect-cluster.ts';
import type { Server } from './inspect-server.ts';
import { oldestRelease } from './release-versions.ts';
import { firewallPath, installedStoreUrlOf, settingsPath, storeUrlOf } from './server-files.ts';
import { refuseDuplicates, withoutLogin } from './server-list.ts';
import { settingIn } from './settings-file.ts';

const privateNetworks = /^(?:10|192\.168|172\.(?:1[6-9]|2\d|3[01]))\./;

const tooOldText = `/opt/chasqui is older than release ${oldestRelease}. First run upgrade and finalize with the provision.sh of ${oldestRelease}.`;

/**
 * Checks that the servers can run the listed broker, whatever data they have. @throws
 * PreflightError
 */
export function checkServers(cluster: ServerCluster): void {
  const { servers } = cluster;
  for (const server of servers) {
    const reason = addressProblem(cluster, server) ?? programProblem(cluster, server);
    refuse(server, reason);
  }
  refuseDuplicates(
    servers,
    ({ host }) => host,
    (at) => `two servers have the private address ${at}.`,
  );

  const member = servers.find(({ data }) => data === 'member');
  if (member !== undefined && isSingle(cluster)) {
    throw new PreflightError(`${member.name} belongs to a cluster. List all its servers.`);
  }
}

/** Like `checkServers`, and also checks that each node keeps its data. @throws PreflightError */
export function checkServersAndData(cluster: ServerCluster): void {
  checkServers(cluster);
  checkOneBroker(cluster);
  for (const server of cluster.servers) {
    refuse(server, dataProblem(server));
  }
}

/** @throws PreflightError if this script does not manage the release of a server */
export function checkReleases({ servers }: ServerCluster): void {
  for (const server of servers) {
    refuse(server, server.isReleaseTooOld ? tooOldText : undefined);
  }
}

function refuse({ location, name }: Server, reason: string | undefined): void {
  if (reason !== undefined) {
    throw new PreflightError(`${location}: ${name}: ${reason}`);
  }
}

function addressProblem(
  cluster: ServerCluster,
  { host, privateAddress }: Server,
): string | undefined {
  if (host === '') {
    return `it has no ${privateAddress ?? 'default route'} on its interfaces. Give its address with private=ADDRESS.`;
  }
  if (privateNetworks.test(host) || privateAddress !== undefined || isSingle(cluster)) {
    return undefined;
  }
  return `${host} is a public address, and ZooKeeper does not encrypt. Add private=ADDRESS, in a network that you trust.`;
}

function programProblem(cluster: ServerCluster, server: Server): string | undefined {
  if (server.packages.includes('chasqui')) {
    return 'the Debian package chasqui uses the same service and directories. Take a server without it.';
  }
  if (server.isReleaseTooOld) {
    return tooOldText;
  }
  if (isSingle(cluster)) {
    return undefined;
  }

  // The firewall's rules are the first file that the script writes.
  const isOurs = server.checksums.has(firewallPath);
  if (!isOurs && (server.data === 'member' || server.hasZooKeeper || server.hasZooKeeperData)) {
    return 'it has a ZooKeeper that was set up by hand. Use provision.sh NAME ADDRESS for this cluster.';
  }

  const id = server.zooKeeperId;
  if (id !== undefined && Number(id) !== zooKeeperIdOf(cluster, server)) {
    return `it is ZooKeeper's server ${id}, so it must stay server ${id} of the list.`;
  }
  return undefined;
}

function checkOneBroker(cluster: ServerCluster): void {
  const singles = cluster.servers.filter(({ data }) => data === 'single');
  const member = cluster.servers.find(({ data }) => data === 'member');

  const [first, second] = member === undefined ? singles : [...singles, member];
  if (first !== undefined && second !== undefined) {
    throw new PreflightError(
      `${first.name} and ${second.name} are separate brokers, and their data cannot be merged. List only one of them.`,
    );
  }
}

function dataProblem(server: Server): string | undefined {
  const { data, settings, name } = server;
  if (data === 'none' || settings === undefined) {
    return undefined;
  }

  const oldName = settingIn(settings, 'NAME') ?? name;
  if (oldName !== name) {
    return `this server has the data of the node ${oldName}. Keep that name in the list.`;
  }

  const oldStore = withoutLogin(installedStoreUrlOf(server));
  const newStore = withoutLogin(storeUrlOf(server));
  if (oldStore === newStore) {
    return undefined;
  }
  return [
    `its store is ${oldStore}, but the list names ${newStore}.`,
    'To keep the data where it is, name that store in the list: as mariadb, sqlite or a file with its URL.',
    `Only if you have moved the data, change CHASQUI_NODE_STORE in the server's ${settingsPath}.`,
    'If the old store is lost, see docs/backups.md#restore-the-servers.',
  ].join(' ');
}
