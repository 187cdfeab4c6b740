// Backs all servers up to the laptop. It changes no settings, and restarts nothing.
import { open } from 'node:fs/promises';
import { sumOf } from '../../../proto/sum.ts';
import { bytesText, relativeText } from '../../../tui/text/numbers.ts';
import { type Cluster, requireAllServers, requireNoRestore } from '../cluster.ts';
import { Failure, Refusal } from '../errors.ts';
import { inspect, type Server } from '../inspect.ts';
import { storageTool } from '../releases.ts';
import { heldLevelOf } from '../server-files.ts';
import { readServerList } from '../server-list.ts';
import { namesOf } from '../terminal.ts';
import { DraftSet, listSets } from './backup-directory.ts';
import { type BackupSet, defaultDirectory, fileIn, verifyFiles } from './backup-set.ts';
import { Progress } from './progress.ts';
import { requireLaptopRoom } from './room.ts';
import { together, unlessHung } from './tasks.ts';
import { closingTogether, WorkDirectory } from './work-directory.ts';

/** How long a server of an older release may take to receive the laptop's archive. */
const unpackingMs = 1_800_000;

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

  const cluster = await openBackedUpCluster(listFile, signal, connections.signal);
  using draft = new DraftSet(directory);
  requireLaptopRoom(directory, 0);

  const tools = new Map<Server, string>();
  for (const server of cluster.servers) {
    const task = { name: server.name, what: 'unpacking', signal, patienceMs: unpackingMs };
    tools.set(server, await unlessHung(task, () => storageTool(server)));
  }

  using progress = new Progress();
  const run = { path: draft.path, signal, progress };
  const begunAt = await fetchFiles(tools, directory, run);

  const files = await verifyFiles(draft.path, cluster.names, run);
  const heldLevel = heldLevelOf(cluster);
  return draft.publish({ begunAt, cluster: files[0]!.cluster!.id, heldLevel, files });
}

/** Like `openCluster` with a time limit, for servers that all have a node. @throws Refusal */
async function openBackedUpCluster(
  listFile: string,
  signal: AbortSignal,
  disconnect: AbortSignal,
): Promise<Cluster> {
  const list = readServerList(listFile);
  const found = [];
  for (const listed of list) {
    const task = { name: listed.name, what: 'the inspection', signal };
    found.push(await unlessHung(task, () => inspect(listed, disconnect)));
  }

  const cluster = {
    names: list.map(({ name }) => name),
    servers: found.filter((server) => 'remote' in server),
    unreachable: found.filter((server) => 'reason' in server),
  };
  requireAllServers(cluster);
  requireNoRestore(cluster);

  const fresh = cluster.servers.filter(({ release, settings }) => !release || !settings);
  if (fresh.length > 0) {
    throw new Refusal(`Chasqui is not set up on ${namesOf(fresh)}.`);
  }
  return cluster;
}

/** Backs up each server with its tool, and copies the files. Resolves to the time of the start. */
async function fetchFiles(
  tools: ReadonlyMap<Server, string>,
  directory: string,
  run: Run,
): Promise<string> {
  const works = [...tools.keys()].map((server) => new WorkDirectory(server));
  await using _works = closingTogether(works);

  const onAll = <T>(what: string, step: Step<T>) =>
    together(works, run.signal, (work, signal) =>
      unlessHung({ name: work.server.name, what, signal }, (signal, onProgress) =>
        step(work, { ...run, signal }, onProgress),
      ),
    );

  // Everything slow comes before the start, so that the snapshots are close in time.
  await onAll('the preparation', (work) => work.chooseStore(work.server.settings!));
  const begunAt = new Date().toISOString();
  const sizes = await onAll('the backup', (work, run, onProgress) =>
    writeFile(work, tools.get(work.server)!, run, onProgress),
  );

  requireLaptopRoom(directory, sumOf(sizes, Number));
  await onAll('the copy', (work, run, onProgress) =>
    copyFile(work, sizes[works.indexOf(work)]!, run, onProgress),
  );
  return begunAt;
}

type Step<T> = (work: WorkDirectory, run: Run, onProgress: () => void) => Promise<T>;

/** Writes the backup file on its server, and resolves to its size. */
async function writeFile(
  work: WorkDirectory,
  tool: string,
  { signal, progress }: Run,
  onProgress: () => void,
): Promise<number> {
  let written = 0;
  await work.runStorageCommand(tool, 'backup', signal, (bytes) => {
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
  size: number,
  { path, signal, progress }: Run,
  onProgress: () => void,
): Promise<void> {
  const { name } = work.server;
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
