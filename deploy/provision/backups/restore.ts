// Restores a set onto any servers.
//
// Until the nodes stop, a failure leaves a running cluster as it is. From then on, a block keeps
// each node from starting until its turn. No step depends on what an earlier run has done, so
// running the command again completes an interrupted restore.
//
// The nodes with a file start first, and bring the cluster back. The emptied nodes follow, because
// on their own they would create a new cluster.
import { minFeatureLevel } from '../../../proto/log/feature-level.ts';
import { installServers, type ProvisionPlan, planChanges } from '../apply-changes.ts';
import { checkServers } from '../check-servers.ts';
import { PreflightError, ProvisionError } from '../errors.ts';
import { ownArchive, ownVersion } from '../find-install-archives.ts';
import { isSingle, openCluster, requireAllServers } from '../inspect-cluster.ts';
import type { Server } from '../inspect-server.ts';
import { checkSettings, haveSettingsChanged, replaceSettings } from '../install-on-server.ts';
import { isOlder } from '../release-versions.ts';
import { base64 } from '../remote-shell.ts';
import { recordStarted, recordStopped, stoppedText } from '../report-stopped-services.ts';
import {
  awaitListening,
  awaitReady,
  awaitReplicas,
  restart,
  start,
  stop,
} from '../restart-and-await-nodes.ts';
import { readServerList } from '../server-list.ts';
import {
  heldLevelIn,
  lowestLevel,
  nodeSettingsOnly,
  settingIn,
  withHeldLevel,
  withHoldAtLeast,
} from '../settings-file.ts';
import { installedDirectory } from '../stage-release.ts';
import { namesOf, printForServer } from '../terminal.ts';
import { findSet } from './backup-directory.ts';
import { defaultDirectory } from './backup-set.ts';
import { blockNode, unblockNode } from './block-node-start.ts';
import { confirmRestore } from './confirm-restore.ts';
import { requireServerSpace } from './free-space.ts';
import { examineStore, getsNewStore, type OldStore } from './inspect-replaced-store.ts';
import { runInParallel } from './parallel-tasks.ts';
import { ServerProgress } from './progress-line.ts';
import { recoverCluster, resetZooKeeper } from './rebuild-zookeeper-records.ts';
import { openSet, type RestorableSet } from './restorable-set.ts';
import { uploadFiles } from './upload-restore-files.ts';
import { closeInParallel, WorkDirectory } from './work-directory.ts';

/** Ctrl-C simply ends the process. The servers then delete their temporary files. */
const { signal } = new AbortController();

export async function restoreSet(
  listFile: string,
  directory: string | undefined,
  isYes: boolean,
): Promise<void> {
  const set = await verifySet(findSet(directory ?? defaultDirectory), listFile);

  const cluster = await openCluster(listFile);
  requireAllServers(cluster);
  checkServers(cluster);
  const plan = withHold(planChanges(cluster), set);

  const stores = new Map<Server, OldStore>();
  for (const serverPlan of plan.servers) {
    const { server } = serverPlan;
    requireLevel(server, set);

    const old = await examineStore(serverPlan);
    await requireServerSpace(server, fileOf(set, server)?.bytes ?? 0, old.bytes);
    stores.set(server, old);
  }
  await confirmRestore(set, stores, isYes);

  const works = cluster.servers.map((server) => new WorkDirectory(server));
  await using _works = closeInParallel(works);
  await uploadFiles(works, set.files, signal);
  await install(plan, works);

  await replaceStores(works).catch(async (error: Error) => {
    throw (await resumeIfUnchanged(works)) ? abandoned(error) : unfinished(error);
  });
  await startCluster(plan, set).catch((error: Error) => {
    throw unfinished(error);
  });
  reportSuccess(plan, set);
}

const fileOf = ({ files }: RestorableSet, { name }: Server) =>
  files.find(({ node }) => node === name);

const abandoned = ({ message }: Error) =>
  new ProvisionError(
    `${message}\nNo store has changed, so the nodes run again with their old data.`,
  );

const unfinished = ({ message }: Error) =>
  new ProvisionError(
    `${message}\nThe restore is unfinished. ${stoppedText()} Run this command again to complete it.`,
  );

async function verifySet(path: string, listFile: string): Promise<RestorableSet> {
  const listed = readServerList(listFile).map(({ name }) => name);
  using progress = new ServerProgress();
  return await openSet(path, listed, { signal, progress });
}

type SetLevels = Pick<RestorableSet, 'heldLevel'> & {
  readonly files: readonly { readonly featureLevel: number }[];
};

/** The feature level of the restored data. A starting node raises older data to the minimum. */
const levelOf = ({ files }: SetLevels): number =>
  Math.max(minFeatureLevel, ...files.map(({ featureLevel }) => featureLevel));

/**
 * Keeps the level that was held at the time of the backup, beside a hold of the servers. A hold
 * below the level of the restored data would promise a way back that no longer exists.
 */
export function withHold(plan: ProvisionPlan, set: SetLevels): ProvisionPlan {
  const servers = plan.servers.map((one) => ({
    ...one,
    settings: withHoldAtLeast(withHeldLevel(one.settings, set.heldLevel), levelOf(set)),
  }));
  return { ...plan, servers };
}

/**
 * Checks that the server's release can open the set. The laptop's release has verified it, and each
 * release that this script manages opens the minimum level.
 *
 * @throws PreflightError
 */
export function requireLevel(server: Server, set: SetLevels): void {
  const { name, release } = server;
  if (release === undefined) {
    // The server gets this archive, so it must have the laptop's release.
    ownArchive(server);
  } else if (levelOf(set) > minFeatureLevel && isOlder(release.version, ownVersion())) {
    throw new PreflightError(
      `The backup has feature level ${levelOf(set)}, which is too new for release ${release.version} on ${name}. Run upgrade and finalize first, or take fresh servers.`,
    );
  }
}

/**
 * Installs what the plain run would, and starts nothing. A node keeps its settings for now, because
 * the new ones may name a store that is not restored yet.
 */
async function install(plan: ProvisionPlan, works: readonly WorkDirectory[]): Promise<void> {
  // A fresh server that reboots would start an empty node.
  for (const server of plan.cluster.servers.filter(({ data }) => data === 'none')) {
    await blockNode(server);
  }

  const servers = plan.servers.map((one) => ({
    ...one,
    settings: one.server.settings ?? one.settings,
  }));
  await installServers({ ...plan, servers });

  for (const [index, { server, settings }] of plan.servers.entries()) {
    if (haveSettingsChanged(server, settings)) {
      await checkSettings(server, settings, installedDirectory);
    }
    await works[index]!.prepare(settings);
  }
}

async function replaceStores(works: readonly WorkDirectory[]): Promise<void> {
  const servers = works.map(({ server }) => server);
  await runInParallel(servers, signal, blockNode);
  await runInParallel(servers, signal, (server) => stop(server));

  await runInParallel(works, signal, async (work, signal) => {
    printForServer(work.server, 'restoring its store');
    await work.runStorageCommand('restore', signal);
    await work.server.remote.step('unmark_first_node');
    await work.close();
  });
}

/**
 * After a failure, starts the nodes again if that is certainly safe. Resolves to whether it did.
 */
async function resumeIfUnchanged(works: readonly WorkDirectory[]): Promise<boolean> {
  const servers = works.map(({ server }) => server);

  // An earlier run may have replaced a store.
  if (servers.some((server) => server.isRestoreUnfinished || getsNewStore(server))) {
    return false;
  }

  try {
    await runInParallel(works, signal, requireUnchangedStore);
    await runInParallel(servers, signal, unblockNode);

    const running = servers.filter(({ isRunning }) => isRunning);
    await runInParallel(running, signal, start);
    await runInParallel(running, signal, awaitListening);
    return true;
  } catch {
    return false;
  }
}

async function requireUnchangedStore(work: WorkDirectory): Promise<void> {
  const { remote, settings = '' } = work.server;
  await work.close();
  await remote.step('require_unchanged_store', base64(nodeSettingsOnly(settings)), await work.path);
}

async function startCluster(
  { cluster, servers: plans }: ProvisionPlan,
  set: RestorableSet,
): Promise<void> {
  for (const { server, settings } of plans) {
    if (server.settings !== undefined && haveSettingsChanged(server, settings)) {
      await replaceSettings(server, settings, { isRecorded: true });
    }
  }
  await resetZooKeeper(cluster);

  const restored = cluster.servers.filter((server) => fileOf(set, server) !== undefined);
  await startNodes(restored);

  // The store of a single node starts a cluster by itself.
  if (isSingle(cluster) || set.files[0]!.membership.place === undefined) {
    await awaitReady(restored[0]!);
  } else {
    const coordinator = settingIn(plans[0]!.settings, 'COORDINATOR')!;
    await whileNoneServes(restored, () =>
      recoverCluster(restored, coordinator, set.missing.length > 0),
    );
  }
  await startNodes(cluster.servers.filter((server) => !restored.includes(server)));

  for (const { server, settings } of plans) {
    await awaitReplicas(server, cluster.servers);
    printForServer(server, `ready at ${settingIn(settings, 'ADVERTISE')}`);
  }
}

async function startNodes(servers: readonly Server[]): Promise<void> {
  await runInParallel(servers, signal, unblockNode);
  await runInParallel(servers, signal, (server) => restart(server));
  await runInParallel(servers, signal, awaitListening);
}

/** Reports running nodes as stopped until `work` has succeeded. */
async function whileNoneServes(servers: readonly Server[], work: () => Promise<void>) {
  for (const server of servers) {
    recordStopped(server, 'chasqui');
  }
  await work();
  for (const server of servers) {
    recordStarted(server, 'chasqui');
  }
}

function reportSuccess({ servers }: ProvisionPlan, { path }: RestorableSet): void {
  console.log(`Restored ${path}. Users and passwords are those of the backup. Log in again:`);
  const url = settingIn(servers[0]!.settings, 'ADVERTISE');
  console.log(`  chasqui login admin --url ${url} --ca certs/ca.pem`);

  const withData = servers
    .map(({ server }) => server)
    .filter((server) => server.data !== 'none' && !getsNewStore(server));
  if (withData.length > 0) {
    console.log(
      `The old data stays in /var/lib/chasqui/chasqui.db.before-* on ${namesOf(withData)}, until you delete it.`,
    );
  }

  const heldLevel = lowestLevel(servers.map(({ settings }) => heldLevelIn(settings)));
  if (heldLevel !== undefined) {
    console.log(`The feature level stays held at ${heldLevel}, until the command finalize.`);
  }
}
