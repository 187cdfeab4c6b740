// Backs all servers up to the laptop. It changes no settings, and restarts nothing.
import { open } from 'node:fs/promises';
import { sumOf } from '../../../proto/sum.ts';
import { bytesText, relativeText } from '../../../tui/text/numbers.ts';
import { openCluster, requireInstalled } from '../cluster.ts';
import { Failure, Refusal } from '../errors.ts';
import { inspect, type Server } from '../inspect.ts';
import { storageTool } from '../releases.ts';
import { heldLevelOf } from '../server-files.ts';
import { DraftSet, listSets } from './backup-directory.ts';
import { type BackupSet, defaultDirectory, fileIn, verifyFiles } from './backup-set.ts';
import { Progress } from './progress.ts';
import { requireLaptopRoom } from './room.ts';
import { type Task, together, unlessHung } from './tasks.ts';
import { closingTogether, WorkDirectory } from './work-directory.ts';

/** How long the preparation may take. It uploads the archive to servers of an older release. */
const preparationMs = 1_200_000;

interface Run {
  /** The directory of the new set. */
  readonly path: string;
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

export async function backUp(listFile: string, directory = defaultDirectory): Promise<void> {
  const interrupted = new AbortController();
  for (const name of ['SIGHUP', 'SIGINT', 'SIGTERM']) {
    process.once(name, () => interrupted.abort(new Failure(`${name} has stopped the backup.`)));
  }

  try {
    const { path, files } = await writeSet(listFile, directory, interrupted.signal);
    const nodes = files.map(({ node }) => node).join(', ');
    const size = bytesText(sumOf(files, ({ bytes }) => bytes));
    console.log(`Backed up ${nodes} to ${path}, ${size}, and verified it.`);
  } catch (error) {
    const { message } = (interrupted.signal.reason ?? error) as Error;
    const text = `${message}\nThe backup has failed. ${lastSetText(directory)}`;
    throw error instanceof Refusal ? new Refusal(text) : new Failure(text);
  }
}

function lastSetText(directory: string): string {
  const [set] = listSets(directory);
  return set === undefined
    ? `${directory} has no good set.`
    : `The last good set is ${set.path}, made ${relativeText(set.begunAt, Date.now())}.`;
}

async function writeSet(
  listFile: string,
  directory: string,
  signal: AbortSignal,
): Promise<BackupSet> {
  // An ssh that hangs would keep this process alive.
  const connections = new AbortController();
  using _connections = { [Symbol.dispose]: () => connections.abort() };

  const cluster = await openCluster(listFile, (listed) => {
    const task = { name: listed.name, what: 'the inspection', signal };
    return unlessHung(task, () => inspect(listed, connections.signal));
  });
  requireInstalled(cluster);

  using draft = new DraftSet(directory);
  requireLaptopRoom(directory, 0);

  using progress = new Progress();
  const run = { path: draft.path, signal, progress };
  const begunAt = await fetchFiles(cluster.servers, directory, run);

  const files = await verifyFiles(draft.path, cluster.names, run);
  const heldLevel = heldLevelOf(cluster);
  return draft.publish({ begunAt, cluster: files[0]!.cluster!.id, heldLevel, files });
}

/** Backs up each server, and copies the files. Resolves to the time of the start. */
async function fetchFiles(
  servers: readonly Server[],
  directory: string,
  run: Run,
): Promise<string> {
  const works = servers.map((server) => new WorkDirectory(server));
  await using _works = closingTogether(works);

  // Everything slow comes before the start, so that the snapshots are close in time.
  await onAll(works, run, { what: 'the preparation', patienceMs: preparationMs }, prepare);
  const begunAt = new Date().toISOString();
  const sizes = await onAll(works, run, { what: 'the backup' }, writeFile);

  requireLaptopRoom(
    directory,
    sumOf(sizes, (size) => size),
  );
  await onAll(works, run, { what: 'the copy' }, copyFile);
  return begunAt;
}

/** Runs a step on all servers at once. If it fails or hangs on one, it stops on all. */
function onAll<T>(
  works: readonly WorkDirectory[],
  run: Run,
  task: Pick<Task, 'what' | 'patienceMs'>,
  step: (work: WorkDirectory, run: Run, onProgress: () => void) => Promise<T>,
): Promise<T[]> {
  return together(works, run.signal, (work, signal) =>
    unlessHung({ ...task, name: work.server.name, signal }, (signal, onProgress) =>
      step(work, { ...run, signal }, onProgress),
    ),
  );
}

async function prepare(work: WorkDirectory): Promise<void> {
  const { server } = work;
  await work.prepare(await storageTool(server), server.settings!);
}

/** Writes the backup file on its server, and resolves to its size. */
async function writeFile(
  work: WorkDirectory,
  { signal, progress }: Run,
  onProgress: () => void,
): Promise<number> {
  let written = 0;
  await work.runStorageCommand('backup', signal, (bytes) => {
    if (bytes !== written) {
      written = bytes;
      onProgress();
    }
    progress.show(work.server.name, `writing ${bytesText(bytes)}`);
  });
  return work.fileSize(signal);
}

async function copyFile(
  work: WorkDirectory,
  { path, signal, progress }: Run,
  onProgress: () => void,
): Promise<void> {
  const { name } = work.server;
  const size = await work.fileSize(signal);
  await using file = await open(fileIn(path, name), 'wx', 0o600);

  let copied = 0;
  await work.download(async (chunk) => {
    // Other programs may fill the disk meanwhile.
    requireLaptopRoom(path, size - copied);
    await file.writeFile(chunk);

    copied += chunk.length;
    onProgress();
    progress.showShare(name, 'copying', copied, size);
  }, signal);

  if (copied !== size) {
    throw new Failure(`${name}: the copy has ${copied} bytes, and the backup has ${size}.`);
  }
  await file.sync();
}
