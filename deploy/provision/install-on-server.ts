// Installs programs and files on a server. Nothing here starts or restarts a node.
import { chasquiArchive, zooKeeperArchive } from './find-install-archives.ts';
import { isSingle, type ServerCluster, zooKeeperIdOf } from './inspect-cluster.ts';
import type { Server } from './inspect-server.ts';
import { base64, shellQuote } from './remote-shell.ts';
import { mariadbDatabaseOf, type ServerFile, settingsPath } from './server-files.ts';
import { differencesBetween, nodeSettingsOnly } from './settings-file.ts';
import { installedDirectory, unpackRelease } from './stage-release.ts';
import { printForServer } from './terminal.ts';

/** The changes that one server needs. */
export interface ServerPlan {
  readonly server: Server;
  /** The node's settings, whether they have changed or not. */
  readonly settings: string;
  readonly nodeFiles: readonly ServerFile[];
  readonly firewallFiles: readonly ServerFile[];
  readonly zooKeeperFiles: readonly ServerFile[];
}

export async function installServer(cluster: ServerCluster, plan: ServerPlan): Promise<void> {
  const { server } = plan;
  const { remote } = server;
  const zooKeeperId = zooKeeperIdOf(cluster, server);

  await installPackages(server, zooKeeperId !== undefined);
  await putFiles(server, plan.firewallFiles);
  await remote.step('enable_firewall');

  if (server.release === undefined) {
    printForServer(server, `installing ${installedDirectory}`);
    await unpackRelease(server, chasquiArchive(server), installedDirectory);
  }
  await remote.step('install_libraries', installedDirectory);

  if (server.storeUrl === undefined) {
    await remote.step('configure_mariadb', mariadbDatabaseOf(server));
  }
  if (zooKeeperId !== undefined) {
    await installZooKeeper(cluster, plan, zooKeeperId);
  }

  if (server.data === 'single' && !isSingle(cluster)) {
    await remote.step('mark_first_node');
  }
  await installNodeFiles(plan);
  await remote.step('enable_node');
}

async function installPackages(server: Server, runsZooKeeper: boolean): Promise<void> {
  const wanted = ['curl', 'nftables'];
  if (server.storeUrl === undefined) {
    wanted.push('mariadb-server');
  }
  if (runsZooKeeper) {
    wanted.push('default-jre-headless');
  }

  const missing = wanted.filter((name) => !server.packages.includes(name));
  if (missing.length > 0) {
    printForServer(server, `installing ${missing.join(' ')}`);
    await server.remote.step('install_packages', ...missing);
  }
}

async function installZooKeeper(
  cluster: ServerCluster,
  { server, zooKeeperFiles }: ServerPlan,
  id: number,
): Promise<void> {
  if (!server.hasZooKeeper) {
    printForServer(server, 'installing /opt/zookeeper');
    await unpackRelease(server, zooKeeperArchive(cluster), '/opt/zookeeper');
  }

  await putFiles(server, zooKeeperFiles);
  await server.remote.step('enable_zookeeper', String(id));
}

/** Installs the node's secret, certificates and settings. They apply at its next restart. */
export async function installNodeFiles({ server, settings, nodeFiles }: ServerPlan): Promise<void> {
  await putFiles(server, nodeFiles);

  if (haveSettingsChanged(server, settings)) {
    await checkSettings(server, settings, installedDirectory);
    await replaceSettings(server, settings, { isRecorded: true });
  }
}

async function putFiles(server: Server, files: readonly ServerFile[]): Promise<void> {
  if (files.length === 0) {
    return;
  }

  const replaced = files.filter(({ path }) => server.checksums.has(path));
  if (replaced.length > 0) {
    printForServer(server, `updating ${replaced.map(({ path }) => path).join(', ')}`);
  }

  const calls = files.map(({ path, mode, content, service = '' }) =>
    ['put_file', ...[path, mode, base64(content), service].map(shellQuote)].join(' '),
  );
  await server.remote.run(calls.join('\n'));
}

export const haveSettingsChanged = (server: Server, settings: string): boolean =>
  server.settings === undefined || differencesBetween(server.settings, settings).length > 0;

/** Fails if the release in `directory` would refuse to start with these settings. */
export async function checkSettings(
  { remote }: Server,
  settings: string,
  directory: string,
): Promise<void> {
  await remote.step('check_settings', directory, base64(nodeSettingsOnly(settings)));
}

interface SettingsOrigin {
  /** Whether the new settings follow from the laptop's files alone. */
  readonly isRecorded: boolean;
}

/** Replaces a server's settings. Those that somebody else may have written are saved first. */
export async function replaceSettings(
  server: Server,
  settings: string,
  origin: SettingsOrigin,
): Promise<void> {
  if (server.settings !== undefined) {
    if (!server.areSettingsRecorded) {
      const copy = await server.remote.step('save_settings');
      printForServer(
        server,
        `saved ${settingsPath} as ${copy.trim()}, because it may have edits by hand`,
      );
    }
    const differences = differencesBetween(server.settings, settings);
    printForServer(server, `updating ${settingsPath}: ${differences.join(', ')}`);
  }

  await putSettings(server, settings, origin);
}

export async function putSettings(
  { remote }: Server,
  settings: string,
  { isRecorded }: SettingsOrigin,
): Promise<void> {
  await remote.step('put_settings', base64(settings), isRecorded ? 'recorded' : '');
}
