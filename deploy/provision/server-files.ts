// The files that each server should have, as they follow from the laptop's files.

import type { ClusterCredentials } from './check-certificate-trust.ts';
import { PreflightError } from './errors.ts';
import { isSingle, type ServerCluster, zooKeeperIdOf, zooKeepersOf } from './inspect-cluster.ts';
import { passwordPlaceholder, type Server } from './inspect-server.ts';
import { deployPath, readText, sha256 } from './read-local-files.ts';
import { sqliteUrl } from './server-list.ts';
import {
  heldLevelIn,
  lowestLevel,
  settingIn,
  settingsForNode,
  templatePath,
  withHeldLevel,
  withSetting,
} from './settings-file.ts';

export interface ServerFile {
  readonly path: string;
  readonly content: Uint8Array | string;
  readonly mode: '600' | '644';
  /** The service that must restart to read the file. */
  readonly service?: 'chasqui' | 'zookeeper';
}

export const settingsPath = '/etc/chasqui/chasqui.env';
export const secretPath = '/etc/chasqui/cluster.secret';
export const firewallPath = '/etc/chasqui/firewall.nft';
/** It is outside /etc/chasqui, which the node's user cannot read. */
const storeCaPath = '/usr/local/share/chasqui/store-ca.pem';
const units = '/etc/systemd/system';

const mariadbLogin = `mysql://chasqui_node:${passwordPlaceholder}@localhost/`;

/** The files that a server lacks, or has with other contents. */
export const changedFiles = (server: Server, files: readonly ServerFile[]): ServerFile[] =>
  files.filter(({ path, content }) => server.checksums.get(path) !== sha256(content));

/**
 * The node's database in its server's own MariaDB. A node keeps the database that it has: an
 * operator may have loaded a dump under another name.
 */
export function mariadbDatabaseOf({ settings }: Server): string {
  const url = settingIn(settings, 'STORE') ?? '';
  const name = url.startsWith(mariadbLogin) ? url.slice(mariadbLogin.length) : '';
  return /^[\w-]+$/.test(name) ? name : 'chasqui_node';
}

export const storeUrlOf = (server: Server): string =>
  server.storeUrl ?? `${mariadbLogin}${mariadbDatabaseOf(server)}`;

/** The store that a server's node has now. */
export const installedStoreUrlOf = ({ settings }: Server): string =>
  settingIn(settings, 'STORE') ?? sqliteUrl;

/** The lowest feature level that a reachable server holds. */
export const heldLevelOf = ({ servers }: ServerCluster): number | undefined =>
  lowestLevel(servers.map(({ settings }) => heldLevelIn(settings)));

/**
 * The settings of a server's node. `template` is the operator's chasqui.env. @throws PreflightError
 */
export function serverSettingsOf(cluster: ServerCluster, server: Server, template: string): string {
  let text = settingsForNode(template, server);

  const port = /^https:\/\/[^:,]+:(\d+)/.exec(settingIn(text, 'LISTEN') ?? '')?.[1];
  if (port === undefined) {
    throw new PreflightError(
      `CHASQUI_NODE_LISTEN in ${templatePath(cluster.directory)} must start with https://HOST:PORT. Begin with a copy of deploy/chasqui.env.`,
    );
  }

  text = withSetting(text, 'ADVERTISE', `https://${server.address}:${port}`);
  text = withSetting(text, 'COORDINATOR', coordinatorOf(cluster, server));
  text = withSetting(text, 'STORE', storeUrlOf(server));
  if (server.storeCa !== undefined) {
    text = withSetting(text, 'STORE_CA', storeCaPath);
  }

  // A new server holds the level too, so that the hold outlives the others.
  const isNew = server.settings === undefined;
  return withHeldLevel(text, isNew ? heldLevelOf(cluster) : heldLevelIn(server.settings));
}

function coordinatorOf(cluster: ServerCluster, { settings }: Server): string | undefined {
  // The private address of an unreachable server is unknown.
  if (cluster.unreachable.length > 0) {
    return settingIn(settings, 'COORDINATOR');
  }

  const hosts = zooKeepersOf(cluster).map(({ host }) => host);
  return isSingle(cluster) ? 'standalone:' : `zookeeper://${hosts.join(',')}/chasqui`;
}

/** The files that the node reads at its start, apart from its settings. */
export function nodeFiles(
  { name, storeCa }: Server,
  credentials: ClusterCredentials,
): ServerFile[] {
  const { certificate, key } = credentials.nodes.get(name)!;
  const secrets = Object.entries({
    [secretPath]: credentials.secret,
    '/etc/chasqui/ca.pem': credentials.ca,
    '/etc/chasqui/node.pem': certificate,
    '/etc/chasqui/node.key.pem': key,
  });

  const files = secrets.map<ServerFile>(([path, content]) => ({
    path,
    content,
    mode: '600',
    service: 'chasqui',
  }));
  if (storeCa !== undefined) {
    files.push({ path: storeCaPath, content: storeCa, mode: '644', service: 'chasqui' });
  }
  return files;
}

/**
 * The firewall, which lets only the listed servers reach ZooKeeper and the peer port. Listening on
 * the private address is not enough, because the provider forwards the public address to it.
 */
export function firewallFiles({ servers }: ServerCluster, settings: string): ServerFile[] {
  const peerPort = /:(\d+)$/.exec(settingIn(settings, 'PEER_LISTEN') ?? '')?.[1] ?? '7471';
  const rules = `table inet chasqui
delete table inet chasqui
table inet chasqui {
  chain input {
    type filter hook input priority filter
    iif lo accept
    ip saddr { ${servers.map(({ host }) => host).join(',')} } accept
    tcp dport { 2181, 2888, 3888, ${peerPort} } drop
  }
}
`;

  return [
    { path: firewallPath, content: rules, mode: '600' },
    unitFile('chasqui-firewall.service', `${units}/chasqui-firewall.service`),
    unitFile('nftables-drop-in.conf', `${units}/nftables.service.d/chasqui.conf`),
  ];
}

export function zooKeeperFiles(cluster: ServerCluster, server: Server): ServerFile[] {
  if (zooKeeperIdOf(cluster, server) === undefined) {
    return [];
  }

  const shared = readText(deployPath('zoo.cfg')).replace(/^server\..*\n?/gm, '');
  const members = zooKeepersOf(cluster).map(({ host }, at) => `server.${at + 1}=${host}:2888:3888`);
  const lines = [shared.trimEnd(), `clientPortAddress=${server.host}`, ...members];
  const content = `${lines.join('\n')}\n`;

  return [
    { path: '/opt/zookeeper/conf/zoo.cfg', content, mode: '644', service: 'zookeeper' },
    { ...unitFile('zookeeper.service', `${units}/zookeeper.service`), service: 'zookeeper' },
  ];
}

const unitFile = (name: string, path: string): ServerFile => ({
  path,
  content: readText(deployPath(`provision/server/${name}`)),
  mode: '644',
});
