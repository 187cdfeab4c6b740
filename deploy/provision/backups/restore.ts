// Restores a set onto the same servers or fresh ones.
//
// Until the nodes stop, a failure leaves a running cluster as it is. From then on, a drop-in keeps
// each node from starting until all stores are restored. No step depends on what an earlier run has
// done, so running the command again completes an interrupted restore.
import { createReadStream } from 'node:fs';
import { relativeText } from '../../../tui/text/numbers.ts';
import { installServers, type Plan, planChanges } from '../apply.ts';
import { ownArchive } from '../archives.ts';
import { type Cluster, isSingle, openCluster, requireAllServers } from '../cluster.ts';
import { Failure, Refusal } from '../errors.ts';
import type { Server } from '../inspect.ts';
import { awaitListening, awaitReplicas, restart } from '../nodes.ts';
import { installedDirectory, storageTool } from '../releases.ts';
import { readServerList } from '../server-list.ts';
import {
  heldLevelIn,
  lowestLevel,
  settingIn,
  withHeldLevel,
  withHoldAtLeast,
} from '../settings.ts';
import { confirm, namesOf, say } from '../terminal.ts';
import { findSet } from './backup-directory.ts';
import type { BackupFile } from './backup-file.ts';
import { type BackupSet, defaultDirectory, verifySet } from './backup-set.ts';
import { Progress } from './progress.ts';
import { recover, resetZooKeeper } from './recover.ts';
import { requireServerRoom } from './room.ts';
import { together, unlessHung } from './tasks.ts';
import { closingTogether, WorkDirectory } from './work-directory.ts';

const blockPath = '/etc/systemd/system/chasqui.service.d/unfinished-restore.conf';
const blockText = `# provision.sh is restoring a backup. If that was interrupted, run its command restore again.
[Unit]
AssertPathExists=!${blockPath}
`;

/** Ctrl-C simply ends the process. The servers then delete their temporary files. */
const { signal } = new AbortController();

/** Node name → its verified file. */
type Files = ReadonlyMap<string, BackupFile>;

export async function restore(
  listFile: string,
  directory: string | undefined,
  isYes: boolean,
): Promise<void> {
  const set = findSet(directory ?? defaultDirectory);
  requireSameNames(listFile, set);
  const files = await verifiedFiles(set);

  const cluster = await openCluster(listFile);
  requireAllServers(cluster);
  const level = Math.max(...[...files.values()].map(({ featureLevel }) => featureLevel));
  const plan = withHold(planChanges(cluster), set, level);
  for (const server of cluster.servers) {
    await requireLevel(server, level);
    await requireServerRoom(server, files.get(server.name)!.bytes);
  }
  await confirm(questionText(set, cluster), isYes);

  const works = cluster.servers.map((server) => new WorkDirectory(server));
  await using _works = closingTogether(works);
  await uploadFiles(works, files);
  await install(plan, works);

  try {
    await replaceStores(works);
    await startCluster(plan);
  } catch (error) {
    throw new Failure(
      `${(error as Error).message}\nThe restore is unfinished. Run this command again to complete it.`,
    );
  }
  reportSuccess(plan, set);
}

function requireSameNames(listFile: string, set: BackupSet): void {
  const listed = readServerList(listFile).map(({ name }) => name);
  const saved = set.files.map(({ node }) => node);

  if (listed.toSorted().join() !== saved.toSorted().join()) {
    throw new Refusal(
      `${set.path} has the nodes ${saved.join(', ')}, and ${listFile} has ${listed.join(', ')}. List one server for each node of the backup, under its old name.`,
    );
  }
}

async function verifiedFiles(set: BackupSet): Promise<Files> {
  using progress = new Progress();
  try {
    const files = await verifySet(set, { signal, progress });
    return new Map(files.map((file) => [file.node, file]));
  } catch (error) {
    throw new Refusal(`${(error as Error).message}\nNothing was changed. Name another set.`);
  }
}

/**
 * Keeps the level that was held at the time of the backup, beside a hold of the servers. A hold
 * below the set's own `level` would promise a way back that no longer exists.
 */
function withHold(plan: Plan, { heldLevel }: BackupSet, level: number): Plan {
  const servers = plan.servers.map((one) => ({
    ...one,
    settings: withHoldAtLeast(withHeldLevel(one.settings, heldLevel), level),
  }));
  return { ...plan, servers };
}

/** Checks that the server's release can open a set of this feature level. @throws Refusal */
async function requireLevel(server: Server, level: number): Promise<void> {
  if (server.release === undefined) {
    // The server gets the laptop's own release, which has verified the set.
    ownArchive(server);
    return;
  }

  const module = await server.remote.run(
    `cat ${installedDirectory}/dist/proto/log/feature-level.js`,
  );
  const supported = Number(/supportedFeatureLevel = (\d+)/.exec(module)?.[1]);
  if (Number.isNaN(supported) || level > supported) {
    throw new Refusal(
      `The backup has feature level ${level}, and release ${server.release.version} on ${server.name} opens at most ${supported}. Run upgrade and finalize first, or take fresh servers.`,
    );
  }
}

function questionText({ path, begunAt }: BackupSet, { servers }: Cluster): string {
  const time = `${begunAt.slice(0, 16).replace('T', ' ')} UTC`;
  return [
    `The backup ${path} was made ${relativeText(begunAt, Date.now())}, at ${time}.`,
    'All later messages, users and queues are lost, and messages that were acked since then come back.',
    'Old servers that are not in the list must be off, and stay off.',
    `Stop ${namesOf(servers)}, and replace their data with this backup?`,
  ].join('\n');
}

async function uploadFiles(works: readonly WorkDirectory[], files: Files): Promise<void> {
  using progress = new Progress();

  await together(works, signal, async (work, signal) => {
    const { name } = work.server;
    const { path, bytes, sha256 } = files.get(name)!;

    await unlessHung({ name, what: 'the upload', signal }, (signal, onProgress) => {
      const file = createReadStream(path);
      const counted = file.map((chunk) => {
        onProgress();
        progress.showShare(name, 'uploading', file.bytesRead, bytes);
        return chunk;
      });
      return work.upload(counted, signal);
    });

    if ((await work.fileChecksum(signal)) !== sha256) {
      throw new Failure(`${name}: the uploaded file differs from ${path}. No node was stopped.`);
    }
  });
}

/** Installs what the plain run would, and starts nothing. */
async function install(plan: Plan, works: readonly WorkDirectory[]): Promise<void> {
  // A fresh server that reboots would start an empty node.
  for (const server of plan.cluster.servers.filter(({ data }) => data === 'none')) {
    await blockNode(server);
  }
  await installServers(plan);

  for (const [index, { server, settings }] of plan.servers.entries()) {
    await works[index]!.prepare(await storageTool(server), settings);
  }
}

async function blockNode({ remote }: Server): Promise<void> {
  await remote.step('put_file', blockPath, '644', Buffer.from(blockText).toString('base64'), '');
  await remote.run('systemctl daemon-reload');
}

async function unblockNode({ remote }: Server): Promise<void> {
  await remote.run(`rm ${blockPath}; sync --file-system /etc; systemctl daemon-reload`);
}

async function replaceStores(works: readonly WorkDirectory[]): Promise<void> {
  const servers = works.map(({ server }) => server);
  await together(servers, signal, blockNode);
  await together(servers, signal, (server) => server.remote.step('stop', 'chasqui'));

  await together(works, signal, async (work, signal) => {
    say(work.server, 'restoring its store');
    await work.runStorageCommand('restore', signal);
    await work.server.remote.step('unmark_first_node');
    await work.close();
  });
}

async function startCluster({ cluster, servers: plans }: Plan): Promise<void> {
  const { servers } = cluster;
  await resetZooKeeper(cluster);

  await together(servers, signal, unblockNode);
  await together(servers, signal, (server) => restart(server));
  await together(servers, signal, awaitListening);

  if (!isSingle(cluster)) {
    await recover(cluster, settingIn(plans[0]!.settings, 'COORDINATOR')!);
  }
  for (const { server, settings } of plans) {
    await awaitReplicas(server, servers);
    say(server, `ready at ${settingIn(settings, 'ADVERTISE')}`);
  }
}

function reportSuccess({ servers }: Plan, { path }: BackupSet): void {
  console.log(`Restored ${path}. Users and passwords are those of the backup. Log in again:`);
  const url = settingIn(servers[0]!.settings, 'ADVERTISE');
  console.log(`  chasqui login admin --url ${url} --ca certs/ca.pem`);

  const withData = servers.map(({ server }) => server).filter(({ data }) => data !== 'none');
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
