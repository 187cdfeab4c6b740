// The plain run, which makes the servers match the laptop's files.
//
// It first inspects all servers and checks everything. Then it installs the files that differ, and
// each file marks its service as changed. Last, it starts services: those that serve nobody start
// together, and those that serve restart one at a time. The markers are on the servers, so the next
// run finishes an interrupted one.
import { safeLines } from '../../tui/text/safe-text.ts';
import { lastBackupText } from './backups/last-backup-record.ts';
import {
  type ClusterCredentials,
  hasExpiredCertificate,
  needsNoNewTrust,
  servesClients,
} from './check-certificate-trust.ts';
import { checkServersAndData } from './check-servers.ts';
import { prepareCredentials } from './credentials.ts';
import { ProvisionError } from './errors.ts';
import { chasquiArchive, ownVersion, zooKeeperArchive } from './find-install-archives.ts';
import {
  requireAllServers,
  requireNoRestore,
  type ServerCluster,
  unreachableText,
  zooKeepersOf,
} from './inspect-cluster.ts';
import type { Server } from './inspect-server.ts';
import {
  haveSettingsChanged,
  installNodeFiles,
  installServer,
  type ServerPlan,
} from './install-on-server.ts';
import {
  awaitListening,
  awaitReady,
  awaitReplicas,
  restart,
  restartChangedNodes,
  runCheckStep,
} from './restart-and-await-nodes.ts';
import {
  changedFiles,
  firewallFiles,
  heldLevelOf,
  nodeFiles,
  serverSettingsOf,
  settingsPath,
  zooKeeperFiles,
} from './server-files.ts';
import { readTemplate, settingIn } from './settings-file.ts';
import { namesOf, printForServer } from './terminal.ts';

export interface ProvisionPlan {
  readonly cluster: ServerCluster;
  readonly credentials: ClusterCredentials;
  readonly servers: readonly ServerPlan[];
}

export async function applyChanges(cluster: ServerCluster): Promise<void> {
  requireNoRestore(cluster);
  if (cluster.servers.every(({ data }) => data === 'none')) {
    requireAllServers(cluster);
  }

  checkServersAndData(cluster);
  const plan = planChanges(cluster);
  if (cluster.unreachable.length > 0) {
    await applyPartly(plan);
    return;
  }

  await installServers(plan);
  await startZooKeeper(cluster);
  await startNodes(cluster.servers);

  await Promise.all(cluster.servers.map((server) => awaitReplicas(server, [server])));
  mentionBackup(cluster);
  for (const { server, settings } of plan.servers) {
    printForServer(server, `ready at ${settingIn(settings, 'ADVERTISE')}`);
  }
  mentionUpgrade(cluster);
}

/** Compares the laptop's files with the servers, and changes no server. @throws PreflightError */
export function planChanges(cluster: ServerCluster): ProvisionPlan {
  const template = readTemplate(cluster.directory);

  for (const server of cluster.servers.filter(({ release }) => release === undefined)) {
    chasquiArchive(server);
  }
  if (zooKeepersOf(cluster).some(({ hasZooKeeper }) => !hasZooKeeper)) {
    zooKeeperArchive(cluster);
  }

  const credentials = prepareCredentials(cluster.servers);
  const servers = cluster.servers.map((server) => {
    const settings = serverSettingsOf(cluster, server, template);
    return {
      server,
      settings,
      nodeFiles: changedFiles(server, nodeFiles(server, credentials)),
      firewallFiles: changedFiles(server, firewallFiles(cluster, settings)),
      zooKeeperFiles: changedFiles(server, zooKeeperFiles(cluster, server)),
    };
  });
  return { cluster, credentials, servers };
}

/** Installs programs and files on all servers. It starts no node. */
export async function installServers({ cluster, servers }: ProvisionPlan): Promise<void> {
  for (const plan of servers) {
    await installServer(cluster, plan);
  }
}

export async function startZooKeeper(cluster: ServerCluster): Promise<void> {
  const servers = zooKeepersOf(cluster);

  for (const server of servers) {
    if (!(await runCheckStep(server, 'zookeeper_serves', server.host))) {
      await restart(server, 'zookeeper');
    }
  }

  const advice = 'The servers must reach each other on the ports 2181, 2888 and 3888.';
  for (const server of servers) {
    if (await runCheckStep(server, 'has_changed', 'zookeeper')) {
      await restart(server, 'zookeeper');
    }
    await server.remote.step('await', 'zookeeper', `zookeeper_serves ${server.host}`, advice);
  }
}

async function startNodes(servers: readonly Server[]): Promise<void> {
  // If the empty nodes started first, they would create a cluster without the single node's data.
  const first = servers.find(({ data }) => data === 'single' && servers.length > 1);
  if (first !== undefined) {
    await restart(first);
    await awaitReady(first);
    await first.remote.step('unmark_first_node');
  }

  // A node cannot verify a peer whose certificate has expired, so these cannot wait for each other.
  for (const server of await idleNodesAmong(servers.filter((server) => server !== first))) {
    await restart(server);
    await awaitListening(server);
  }
  await Promise.all(servers.map(awaitReady));

  await restartChangedNodes(servers);
}

/** The servers whose nodes served no clients when the command began, and still serve none. */
async function idleNodesAmong(servers: readonly Server[]): Promise<Server[]> {
  const idle: Server[] = [];
  for (const server of servers.filter((server) => !servesClients(server))) {
    if (hasExpiredCertificate(server) || !(await runCheckStep(server, 'node_is_ready'))) {
      idle.push(server);
    }
  }
  return idle;
}

/**
 * The plain run while a server is unreachable. The cluster may not survive a second missing node,
 * so this only repairs nodes that serve no clients. Then it fails with the remaining work.
 */
async function applyPartly({ cluster, credentials, servers }: ProvisionPlan): Promise<never> {
  const idle = await idleNodesAmong(cluster.servers);
  const remaining: string[] = [];

  for (const plan of servers) {
    const { server } = plan;
    const canRepair = server.data === 'member' && needsNoNewTrust(server, credentials);

    if (idle.includes(server) && canRepair) {
      await installNodeFiles(plan);
      await restart(server);
      await awaitListening(server);
    } else {
      remaining.push(...workOf(plan));
    }
  }

  mentionBackup(cluster);
  const down = namesOf(cluster.unreachable);
  const lines = [
    ...cluster.unreachable.map(unreachableText),
    'No node that serves clients was restarted. Left to do:',
    ...cluster.unreachable.map(({ name }) => `  ${name}: everything, because it was not checked`),
    ...remaining.map((work) => `  ${work}`),
    "  all servers: any change of the firewall and of ZooKeeper's list",
    `Start ${down}, or put a fresh server into its line of the list. Then run this command again.`,
  ];
  throw new ProvisionError(lines.join('\n'));
}

/** Describes the changes that a server's node still needs. */
function workOf({ server, settings, nodeFiles }: ServerPlan): string[] {
  if (server.data === 'none') {
    return [`${server.name}: install and start everything`];
  }

  const paths = nodeFiles.map(({ path }) => path);
  if (haveSettingsChanged(server, settings)) {
    paths.push(settingsPath);
  }

  if (paths.length > 0) {
    return [`${server.name}: update ${paths.join(', ')}, and restart chasqui`];
  }
  return server.changedServices.map((service) => `${server.name}: restart ${service}`);
}

function mentionBackup(cluster: ServerCluster): void {
  if (cluster.servers.some(({ data }) => data !== 'none')) {
    console.log(safeLines(lastBackupText(cluster)));
  }
}

function mentionUpgrade(cluster: ServerCluster): void {
  const heldLevel = heldLevelOf(cluster);
  const others = cluster.servers.filter(
    ({ release }) => release && release.version !== ownVersion(),
  );

  if (others.length > 0) {
    console.log(
      `This is release ${ownVersion()}, and another one runs on ${namesOf(others)}. Only the command upgrade replaces it.`,
    );
  }
  if (heldLevel !== undefined) {
    console.log(`The feature level stays held at ${heldLevel}, until the command finalize.`);
  }
}
