// Backs the servers up to the laptop. It changes no settings, and restarts nothing.
//
// A server that fails at any step is left out, and the others go on. If the remaining files
// suffice, they become a partial set, and the command still fails.
import { rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { sumOf } from '../../../proto/shared/sum.ts';
import { bytesText } from '../../../tui/text/number-text.ts';
import { checkReleases } from '../check-servers.ts';
import { PreflightError, ProvisionError } from '../errors.ts';
import {
  openCluster,
  requireInstalled,
  requireNoRestore,
  type ServerCluster,
} from '../inspect-cluster.ts';
import { inspect, type Server } from '../inspect-server.ts';
import { RemoteCommandError } from '../remote-shell.ts';
import { interruptingSignals } from '../report-stopped-services.ts';
import { heldLevelOf } from '../server-files.ts';
import { judgeFiles, missingFileText, type NodeWithoutFile } from './backup-coverage.ts';
import { DraftSet, listSets } from './backup-directory.ts';
import { type BackupSet, backupPathIn, defaultDirectory, verifyFiles } from './backup-set.ts';
import { requireLaptopSpace } from './free-space.ts';
import { describeSet, recordBackup } from './last-backup-record.ts';
import { runWithWatchdog } from './parallel-tasks.ts';
import { ServerProgress } from './progress-line.ts';
import { closeInParallel, WorkDirectory } from './work-directory.ts';

interface Run {
  readonly draft: DraftSet;
  readonly signal: AbortSignal;
  readonly progress: ServerProgress;
  /** The nodes that were left out so far. */
  readonly missing: LeftOutNode[];
}

interface LeftOutNode extends NodeWithoutFile {
  /** Whether the backup could not even begin on its server. */
  readonly isUnusable?: boolean;
}

/** A backup file that is still on its server. */
interface WrittenFile {
  readonly work: WorkDirectory;
  readonly bytes: number;
  readonly cluster: string | undefined;
}

export async function backUp(listFile: string, directory = defaultDirectory): Promise<void> {
  const interrupted = new AbortController();
  for (const name of interruptingSignals) {
    const text = `${name} has stopped the backup. It has stopped no service.`;
    process.once(name, () => interrupted.abort(new ProvisionError(text)));
  }

  const missing: LeftOutNode[] = [];
  const set = await writeSet(listFile, directory, interrupted.signal, missing).catch((error) => {
    const { message } = (interrupted.signal.reason ?? error) as Error;
    const ending = `The backup has failed. ${lastSetText(directory)}`;
    throw errorOf(missing, `${message}\n${ending}`, error instanceof PreflightError);
  });

  const nodes = set.files.map(({ node }) => node).join(', ');
  const size = bytesText(sumOf(set.files, ({ bytes }) => bytes));
  console.log(`Backed up ${nodes} to ${set.path}, ${size}, and verified it.`);

  if (missing.length > 0) {
    const ending = `The set ${set.path} is partial, but suffices for a restore. Fix the cause, and back up again.`;
    throw errorOf(missing, ending, false);
  }
}

/** The error of a run. As in all commands, a server that cannot be used gives the exit code 2. */
function errorOf(missing: readonly LeftOutNode[], ending: string, isRefusal: boolean): Error {
  const text = [...missing.map(missingFileText), ending].join('\n');
  const isServerDown = missing.some(({ isUnusable }) => isUnusable);
  return isRefusal || isServerDown ? new PreflightError(text) : new ProvisionError(text);
}

function lastSetText(directory: string): string {
  const [set] = listSets(directory);
  return set === undefined
    ? `${directory} has no good set.`
    : `The last good set is ${describeSet(set)}.`;
}

async function writeSet(
  listFile: string,
  directory: string,
  signal: AbortSignal,
  missing: LeftOutNode[],
): Promise<BackupSet> {
  // An ssh that hangs would keep this process alive.
  const connections = new AbortController();
  using _connections = { [Symbol.dispose]: () => connections.abort() };

  const cluster = await openCluster(listFile, (listed) => {
    const task = { name: listed.name, what: 'the inspection', signal };
    const inspection = runWithWatchdog(task, () => inspect(listed, connections.signal));
    return inspection.catch((error) => ({ ...listed, reason: reasonOf(error, listed, signal) }));
  });
  const servers = usableServers(cluster, missing);

  using draft = new DraftSet(directory);
  using progress = new ServerProgress();
  const run = { draft, signal, progress, missing };
  const { begunAt, nodes } = await fetchFiles(servers, run);

  const files = await keepSufficientFiles(nodes, run);
  const partial = missing.length > 0 ? { missing: missing.map(({ node }) => node) } : undefined;
  const heldLevel = heldLevelOf(cluster);
  const manifest = { begunAt, cluster: files[0]!.cluster!.id, heldLevel, files, partial };

  progress.clear();
  const set = draft.publish(manifest, Date.now());

  await recordOnServers(servers, set, signal);
  return set;
}

/** The servers that can be backed up. The others are added to `missing`. @throws PreflightError */
function usableServers(cluster: ServerCluster, missing: LeftOutNode[]): Server[] {
  checkReleases(cluster);
  requireNoRestore(cluster);
  const usable = cluster.servers.filter(({ release, settings }) => release && settings);
  if (usable.length === 0) {
    requireInstalled(cluster);
  }

  for (const { name, login, reason } of cluster.unreachable) {
    missing.push({ node: name, reason: `Cannot use ${login}: ${reason}`, isUnusable: true });
  }
  for (const { name } of cluster.servers.filter((server) => !usable.includes(server))) {
    missing.push({ node: name, reason: 'Chasqui is not set up there.', isUnusable: true });
  }
  return usable;
}

/** Backs up each server, and copies the files. Resolves to the start's time, and their nodes. */
async function fetchFiles(servers: readonly Server[], run: Run) {
  const works = servers.map((server) => new WorkDirectory(server));
  await using _works = closeInParallel(works);

  // Each server is prepared before the start, so that the snapshots are close in time.
  const prepared = await onEach(works, run, 'the preparation', prepare);
  const begunAt = new Date().toISOString();
  const written = await onEach(prepared, run, 'the backup', writeFile);

  freeUpSpace(written, run);
  const sources = written.map(({ work }) => work);
  return { begunAt, nodes: await onEach(sources, run, 'the copy', copyFile) };
}

function freeUpSpace(files: readonly WrittenFile[], { draft, missing, progress }: Run): void {
  const clusters = files.flatMap(({ cluster }) => cluster ?? []);
  for (const cluster of clusters) {
    draft.requireCluster(cluster);
  }

  const [cluster] = clusters;
  if (cluster !== undefined) {
    const isPartial = missing.length > 0 || clusters.length < files.length;
    progress.clear();
    draft.freeUpSpace({ cluster, bytes: sumOf(files, ({ bytes }) => bytes), isPartial });
  }
}

/** Verifies the draft's files, and deletes those that are left out. @throws ProvisionError */
async function keepSufficientFiles(nodes: readonly string[], run: Run) {
  const { draft, missing } = run;
  const verified = await verifyFiles(draft.path, nodes, run);
  const judged = judgeFiles({ ...verified, missing: [...missing, ...verified.missing] });

  missing.splice(0, missing.length, ...judged.missing);
  for (const { node } of missing) {
    rmSync(backupPathIn(draft.path, node), { force: true });
  }

  if (judged.shortage !== undefined) {
    throw new ProvisionError(`The files do not suffice for a restore. ${judged.shortage}`);
  }
  return judged.files;
}

/** Runs a step on all servers at once. Resolves to the results of those on which it succeeds. */
async function onEach<T>(
  works: readonly WorkDirectory[],
  run: Run,
  what: string,
  step: (work: WorkDirectory, run: Run, onProgress: () => void) => Promise<T>,
): Promise<T[]> {
  const attempt = async (work: WorkDirectory): Promise<T[]> => {
    const { name } = work.server;
    try {
      const result = await runWithWatchdog(
        { what, name, signal: run.signal },
        (signal, onProgress) => step(work, { ...run, signal }, onProgress),
      );
      return [result];
    } catch (error) {
      run.missing.push({ node: name, reason: reasonOf(error, work.server, run.signal) });
      void work.close();
      return [];
    }
  };
  return (await Promise.all(works.map(attempt))).flat();
}

/** Describes the failure of one server. After an interruption, it throws instead. */
function reasonOf(error: unknown, { name }: Pick<Server, 'name'>, signal: AbortSignal): string {
  signal.throwIfAborted();
  const text = error instanceof RemoteCommandError ? error.reason : (error as Error).message;
  return text.replace(`${name}: `, '');
}

async function prepare(work: WorkDirectory): Promise<WorkDirectory> {
  await work.prepare(work.server.settings!);
  return work;
}

async function writeFile(
  work: WorkDirectory,
  { signal, progress }: Run,
  onProgress: () => void,
): Promise<WrittenFile> {
  let written = 0;
  const notes = await work.runStorageCommand('backup', signal, (bytes) => {
    if (bytes !== written) {
      written = bytes;
      onProgress();
    }
    progress.show(work.server.name, `writing ${bytesText(bytes)}`);
  });

  // A new set displaces older ones, so it takes no file that may lack messages.
  const [warning] = /^.* is read-only\b.*/m.exec(notes) ?? [];
  if (warning !== undefined) {
    throw new ProvisionError(warning);
  }
  return { work, bytes: await work.fileSize(signal), cluster: await work.fileCluster(signal) };
}

/** Copies a server's file into the draft, and resolves to the server's name. */
async function copyFile(
  work: WorkDirectory,
  { draft, signal, progress }: Run,
  onProgress: () => void,
): Promise<string> {
  const { name } = work.server;
  const size = await work.fileSize(signal);
  await using file = await open(backupPathIn(draft.path, name), 'wx', 0o600);

  let copied = 0;
  await work.download(async (chunk) => {
    // Other programs may fill the disk meanwhile.
    requireLaptopSpace(draft.path, size - copied);
    await file.writeFile(chunk);

    copied += chunk.length;
    onProgress();
    progress.showShare(name, 'copying', copied, size);
  }, signal);

  if (copied !== size) {
    throw new ProvisionError(`The copy has ${copied} bytes, and the backup has ${size}.`);
  }
  await file.sync();
  return name;
}

/** Records a set on the servers that it has a file of. The set is good also if that fails. */
async function recordOnServers(
  servers: readonly Server[],
  set: BackupSet,
  signal: AbortSignal,
): Promise<void> {
  const saved = servers.filter(({ name }) => set.files.some(({ node }) => node === name));
  const record = (server: Server) =>
    runWithWatchdog({ name: server.name, what: 'the record', signal }, () =>
      recordBackup(server, set),
    );
  await Promise.allSettled(saved.map(record));
}
