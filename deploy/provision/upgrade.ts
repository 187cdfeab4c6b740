// Upgrades the servers, goes back, or makes an upgrade final.
//
// An old release cannot read what a higher feature level stores. So an upgrade first writes the
// current level into the settings of every server, which holds it there. Each server keeps its old
// release, with the unit, and its old settings. A rollback puts them back, and `finalize` deletes
// them before it ends the hold. Each command continues where an interrupted run has stopped.
import { setTimeout as sleep } from 'node:timers/promises';
import { minFeatureLevel } from '../../proto/log/feature-level.ts';
import { hasExpiredCertificate, servesClients } from './check-certificate-trust.ts';
import { checkServersAndData } from './check-servers.ts';
import { PreflightError, ProvisionError } from './errors.ts';
import { ownArchive, ownVersion } from './find-install-archives.ts';
import { requireInstalled, type ServerCluster } from './inspect-cluster.ts';
import type { Server } from './inspect-server.ts';
import {
  checkSettings,
  haveSettingsChanged,
  putSettings,
  replaceSettings,
} from './install-on-server.ts';
import { isOlder, isTooOld, oldestRelease } from './release-versions.ts';
import { base64 } from './remote-shell.ts';
import { recordStarted } from './report-stopped-services.ts';
import {
  awaitListening,
  awaitReady,
  awaitReplicas,
  restart,
  restartChangedNodes,
  stop,
} from './restart-and-await-nodes.ts';
import { heldLevelOf } from './server-files.ts';
import {
  differencesBetween,
  heldLevelIn,
  holdKey,
  lowestLevel,
  readTemplate,
  settingIn,
  templatePath,
  withHeldLevel,
  withSetting,
} from './settings-file.ts';
import {
  installedDirectory,
  isSameRelease,
  oldDirectory,
  requireReleaseSpace,
  stagedDirectory,
  stageRelease,
  unpackCommand,
} from './stage-release.ts';
import { confirm, namesOf, printForServer } from './terminal.ts';

/** The settings that say where a node and its data are. They may have changed since the upgrade. */
const locationKeys = [
  'NAME',
  'ZONE',
  'LISTEN',
  'ADVERTISE',
  'PEER_LISTEN',
  'PEER_ADVERTISE',
  'COORDINATOR',
  'STORE',
  'STORE_CA',
];

const restoring = 'To go back with a backup, see docs/upgrading.md#going-back.';

/** How long the feature level may take to rise. */
const risingMs = 60_000;

export async function upgrade(cluster: ServerCluster): Promise<void> {
  requireInstalled(cluster);
  checkServersAndData(cluster);
  const { servers } = cluster;

  const newer = servers.find(({ release }) => isOlder(ownVersion(), release!.version));
  if (newer !== undefined) {
    throw new PreflightError(
      `${newer.name} runs release ${newer.release!.version}, which is newer than ${ownVersion()}. To go back, use the command rollback.`,
    );
  }

  requireEarlierUpgradeFinal(cluster);

  const archives = new Map(servers.map((server) => [server, ownArchive(server)]));
  const outdated = servers.filter((one) => one.release!.checksum !== archives.get(one)!.checksum);
  // An upgrade that has failed or was interrupted may have left a node stopped.
  requireServing(
    servers.filter((one) => one.oldSettings === undefined || hasExpiredCertificate(one)),
  );
  if (outdated.length === 0 && servers.every(servesClients)) {
    console.log(`All servers have this build of release ${ownVersion()}.`);
    return;
  }

  for (const server of outdated) {
    await stageRelease(server, archives.get(server)!);
    await checkSettings(server, server.settings!, stagedDirectory);
  }

  const level = await holdLevel(cluster);
  await replaceReleases(servers, outdated, async (server) => {
    printForServer(server, `upgrading from ${server.release!.version} to ${ownVersion()}`);
    await server.remote.step('install_staged_release');
  }).catch(withAdvice('The command rollback goes back to the old release.'));

  console.log(`All servers run release ${ownVersion()}, and hold the feature level at ${level}.`);
  console.log('When you trust it, run the command finalize. Until then, rollback goes back.');
}

export async function rollBack(cluster: ServerCluster): Promise<void> {
  requireInstalled(cluster);
  checkServersAndData(cluster);
  await requireWayBack(cluster);
  const { servers } = cluster;

  const oldSettings = new Map<Server, string>();
  for (const server of servers) {
    const source =
      server.oldSettings === undefined ? await lendOldRelease(servers, server) : server;
    if (source === undefined) {
      continue;
    }
    const settings = withLocationOf(server.settings!, source.oldSettings!);
    await checkSettings(server, settings, source.oldRelease ? oldDirectory : installedDirectory);
    if (source.oldRelease !== undefined || haveSettingsChanged(server, settings)) {
      oldSettings.set(server, settings);
    }
  }

  await replaceReleases(servers, [...oldSettings.keys()], async (server) => {
    printForServer(server, 'going back to the old release');
    await server.remote.step('install_old_release');
    // The hold ends only now, when the node can no longer start with the new release.
    await restoreSettings(server, oldSettings.get(server)!);
  });

  // Until here, an interrupted rollback finds the old settings on every server.
  for (const server of servers) {
    await server.remote.step('forget_old_release');
  }
  console.log('All servers have the release and the settings from before the upgrade.');
}

export async function finalize(cluster: ServerCluster, isYes: boolean): Promise<void> {
  requireInstalled(cluster);
  checkServersAndData(cluster);
  const { servers, directory } = cluster;
  const holding = servers.filter(({ settings }) => heldLevelIn(settings) !== undefined);

  // Otherwise only restarts are left, and an interrupted run may have begun one.
  if (holding.length > 0 || servers.some(({ oldSettings }) => oldSettings !== undefined)) {
    requireServing(servers);
  }
  requireOneRelease(servers);
  if (heldLevelIn(readTemplate(directory)) !== undefined) {
    throw new PreflightError(
      `first remove CHASQUI_NODE_${holdKey} from ${templatePath(directory)}.`,
    );
  }

  if (holding.length > 0) {
    const question = `Make release ${servers[0]!.release!.version} final? Afterwards, only a backup from before leads back to the old release.`;
    await confirm(question, isYes);
  }

  for (const server of servers) {
    await server.remote.step('forget_old_release');
  }
  for (const server of holding) {
    await editSettings(server, withSetting(server.settings!, holdKey, undefined));
  }
  await restartChangedNodes(servers);
  await awaitReplicas(servers[0]!, servers);

  console.log(
    `The upgrade is final. The feature level is ${await awaitHighestLevel(servers[0]!)}.`,
  );
}

/** The release before `oldestRelease` to which a rollback would go back, if there is one. */
const tooOldWayBack = ({ servers }: ServerCluster): string | undefined =>
  servers.flatMap(({ oldRelease }) => oldRelease?.version ?? []).find(isTooOld);

/** A new node refuses a hold below the minimum level, and peers of a release that is too old. */
function requireEarlierUpgradeFinal(cluster: ServerCluster): void {
  const oldVersion = tooOldWayBack(cluster);
  if (oldVersion !== undefined) {
    throw new PreflightError(
      `The upgrade from release ${oldVersion} is not final. First run the command finalize.`,
    );
  }

  const heldLevel = heldLevelOf(cluster);
  if (heldLevel !== undefined && heldLevel < minFeatureLevel) {
    throw new PreflightError(
      `The servers hold the feature level at ${heldLevel}, and release ${ownVersion()} needs ${minFeatureLevel}. First run the command finalize.`,
    );
  }
}

async function requireWayBack(cluster: ServerCluster): Promise<void> {
  const oldVersion = tooOldWayBack(cluster);
  if (oldVersion !== undefined) {
    throw new PreflightError(
      `To go back to release ${oldVersion}, run rollback with the provision.sh of ${oldestRelease}.`,
    );
  }

  const oldLevel = lowestLevel(cluster.servers.map((server) => server.oldLevel));
  if (oldLevel === undefined) {
    throw new PreflightError(`There is no upgrade to undo, or it is final. ${restoring}`);
  }
  if (cluster.servers.every(({ oldRelease }) => oldRelease === undefined)) {
    return;
  }

  const level = await currentLevelOf(cluster);
  if (level === undefined || level > oldLevel) {
    throw new PreflightError(
      `The feature level was not held at ${oldLevel}, so the old release may refuse the data. ${restoring}`,
    );
  }
}

/** The cluster's feature level. If no node serves, it is at most the held one. */
async function currentLevelOf(cluster: ServerCluster): Promise<number | undefined> {
  const serving = cluster.servers.find(servesClients);
  return serving === undefined ? heldLevelOf(cluster) : (await readLevels(serving)).current;
}

function requireServing(servers: readonly Server[]): void {
  const unhealthy = servers.filter((server) => !servesClients(server));
  if (unhealthy.length > 0) {
    throw new PreflightError(
      `No node serves on ${namesOf(unhealthy)}. First run this script without a command, or undo a failed upgrade with rollback.`,
    );
  }
}

function requireOneRelease(servers: readonly Server[]): void {
  const versions = servers.map(({ release }) => release!.version);
  if (new Set(versions).size > 1) {
    const releases = servers.map(({ name }, at) => `${name} runs ${versions[at]}`);
    throw new PreflightError(
      `${releases.join(', ')}. First finish with upgrade, or go back with rollback.`,
    );
  }
}

const withAdvice = (advice: string) => (error: unknown) => {
  throw error instanceof ProvisionError ? new ProvisionError(`${error.message}\n${advice}`) : error;
};

/** Saves each server's settings for a rollback, and holds the level. Resolves to that level. */
async function holdLevel(cluster: ServerCluster): Promise<number> {
  const current = await currentLevelOf(cluster);
  if (current === undefined) {
    throw new PreflightError(
      'No node serves, so the feature level is unknown. First start the nodes.',
    );
  }

  // The first new node raises a lower level, and the installed release supports that too.
  const level = Math.max(current, minFeatureLevel);
  for (const server of cluster.servers) {
    await server.remote.step('keep_old_settings', String(level));

    const settings = withHeldLevel(server.settings!, level);
    if (haveSettingsChanged(server, settings)) {
      printForServer(server, `holding the feature level at ${level}`);
      await editSettings(server, settings);
    }
  }
  return level;
}

/** Changes the hold in a server's settings. Edits by hand stay, and still count as such. */
const editSettings = (server: Server, settings: string): Promise<void> =>
  putSettings(server, settings, { isRecorded: server.areSettingsRecorded });

/**
 * Stops each node of `outdated`, calls `replace`, and starts the node again. A node that serves
 * clients stops only while all nodes are healthy and all replicas are in sync.
 */
async function replaceReleases(
  servers: readonly Server[],
  outdated: readonly Server[],
  replace: (server: Server) => Promise<void>,
): Promise<void> {
  const replaceOn = async (server: Server) => {
    await stop(server);
    await replace(server);
    await server.remote.step('restart', 'chasqui');
    recordStarted(server, 'chasqui');
    await awaitListening(server);
  };

  for (const server of servers.filter((server) => !servesClients(server))) {
    if (outdated.includes(server)) {
      await replaceOn(server);
    } else if (!server.isRunning) {
      await restart(server);
      await awaitListening(server);
    }
  }
  for (const server of outdated.filter(servesClients)) {
    await awaitReplicas(server, servers);
    await replaceOn(server);
    await awaitReady(server);
  }

  // A node that has kept its release may still have new settings.
  await restartChangedNodes(servers);
  await awaitReplicas(servers[0]!, servers);
}

/** Gives old settings the node's current addresses and store. */
const withLocationOf = (current: string, old: string): string =>
  locationKeys.reduce((text, key) => withSetting(text, key, settingIn(current, key)), old);

async function restoreSettings(server: Server, settings: string): Promise<void> {
  const withoutHold = (text: string) => withSetting(text, holdKey, undefined);
  const others = differencesBetween(withoutHold(server.settings!), withoutHold(settings));

  if (others.length === 0) {
    await editSettings(server, settings);
  } else {
    await replaceSettings(server, settings, { isRecorded: false });
  }
}

/**
 * Copies the old release to a server that was set up after the upgrade. Resolves to the server that
 * lent it, or to undefined if the server has the old release installed.
 */
async function lendOldRelease(
  servers: readonly Server[],
  server: Server,
): Promise<Server | undefined> {
  const upgraded = servers.filter(({ oldRelease, oldSettings }) => oldRelease && oldSettings);
  const isNew = upgraded.some(({ release }) => isSameRelease(release, server.release));
  if (!isNew) {
    return undefined;
  }

  const lender = upgraded.find(({ processor }) => processor === server.processor);
  if (lender === undefined) {
    throw new PreflightError(
      `${server.name} was set up after the upgrade, and no server has the old release for its processor. Remove it from the cluster first.`,
    );
  }

  requireReleaseSpace(server);
  printForServer(server, `copying the old release from ${lender.name}`);
  const packing = lender.remote.spawn(`tar -czf - -C ${oldDirectory} .`);
  await Promise.all([
    lender.remote.untilDone(packing),
    server.remote.feed(unpackCommand(oldDirectory), packing.stdout),
  ]);
  await server.remote.step('finish_unpacking', oldDirectory, lender.oldRelease!.checksum ?? '');

  const settings = withLocationOf(server.settings!, lender.oldSettings!);
  await server.remote.step('put_old_settings', base64(settings), String(lender.oldLevel));
  return lender;
}

/** The cluster's feature level, and the highest one that all its running nodes offer. */
async function readLevels({ remote }: Server): Promise<{ current: number; offered: number }> {
  const status: { featureLevel: number; nodes: { featureLevel?: number }[] } = JSON.parse(
    await remote.step('cluster_status'),
  );
  const offers = status.nodes.flatMap(({ featureLevel }) => featureLevel ?? []);
  return { current: status.featureLevel, offered: Math.min(...offers) };
}

async function awaitHighestLevel(server: Server): Promise<number> {
  const deadline = Date.now() + risingMs;
  for (;;) {
    const { current, offered } = await readLevels(server);
    if (current >= offered) {
      return current;
    }
    if (Date.now() > deadline) {
      throw new ProvisionError(
        `The hold has ended, but the feature level stays at ${current}. chasqui cluster status names the nodes that it waits for.`,
      );
    }
    await sleep(1_000);
  }
}
